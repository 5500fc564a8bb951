// The possible values of one key, as small numbers. A number stands for a string of bytes, and the
// bytes stay in the history. Values that no operation asks for cannot be distinguished, so they all
// have the number kOther.
//
// With appends, a value can matter only if some value that is asked for begins with it. So its
// bytes are already in the history and need not be built. The values that are asked for are sorted,
// and those that begin with a given value are a range. An append narrows this range by binary
// search. If the range is empty, the value is kOther, whatever is appended later. So a chain of n
// appends takes n numbers and not n^2 bytes, and equal hashes never lead to a wrong result.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace wavetank::linearizability {

using ValueId = uint32_t;
constexpr ValueId kAbsent = 0;            // the key does not exist
constexpr ValueId kOther = 1;             // the key exists, with a value that no operation asks for
constexpr ValueId kNoValue = UINT32_MAX;  // the result of an operation that is not possible

// In quotes. A long value is shortened, first by its padding, and then has its size.
std::string quoted_value(std::string_view value);

class ValueTable {
 public:
    ValueTable();

    // Returns the number of these bytes. The memory of `bytes` must outlive the table.
    ValueId intern(std::string_view bytes);

    // Must be called before the functions below. `asked` has the values that some operation asks
    // for, or absent, in any order, possibly with duplicates.
    void prepare_appends(std::vector<ValueId> asked);

    // Returns `value`, or kOther if no value that is asked for begins with it.
    ValueId of_interest(ValueId value);

    // Returns the number of `value` followed by `suffix`. An absent value counts as "".
    ValueId append(ValueId value, ValueId suffix);

    // True if `whole` begins with `value`. Absent is a prefix of everything, and only absent is a
    // prefix of absent. Requires that `whole` is asked for.
    bool is_prefix(ValueId value, ValueId whole);

    // True if `whole` begins with `value` followed by `suffix`. Requires that `whole` begins with
    // `value`.
    bool continues(ValueId value, ValueId suffix, ValueId whole) const;

    // Empty for kAbsent and kOther.
    std::string_view bytes(ValueId value) const { return entries_[value].bytes; }
    // Text for the reader: the value in quotes, shortened if it is long, or a description.
    std::string describe(ValueId value) const;

    std::size_t size() const { return entries_.size(); }
    std::size_t memory_bytes() const;

 private:
    struct Entry {
        std::string_view bytes;
        uint64_t hash = 0;  // hash_bytes(bytes)
        // The range of asked_ that begins with this value. Computed when it is first needed.
        bool has_range = false;
        uint32_t first = 0;
        uint32_t last = 0;  // exclusive
    };
    struct Appended {
        ValueId value = kNoValue;  // kNoValue if this place is free
        ValueId suffix = 0;
        ValueId result = 0;
    };
    struct Range {
        uint32_t first;
        uint32_t last;
    };

    Range narrowed(Range range, std::size_t offset, std::string_view suffix) const;
    const Entry& ranged(ValueId value);
    ValueId append_anew(ValueId value, ValueId suffix);
    void grow_appended();

    std::vector<Entry> entries_;
    std::vector<ValueId> by_bytes_;   // hash table with open addressing; kNoValue: free
    std::vector<ValueId> asked_;      // sorted by bytes
    std::vector<Appended> appended_;  // the same: earlier results of `append`
    std::size_t appended_count_ = 0;
};

}  // namespace wavetank::linearizability
