// EDN is the text format of Jepsen's histories. It has numbers, names, strings, vectors, lists,
// sets, maps, tagged values, comments and values that #_ discards. Values are read one by one, so a
// long history need not be in memory as a whole. The input may come from any source, so the size of
// a value is limited. JSON has a part of these values, so the same reader serves it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"

namespace wavetank {

struct Edn {
    enum class Type : uint8_t { Atom, String, Sequence, Map, Set };
    Type type = Type::Atom;
    std::string text;        // of an atom (":read", "4", "nil") or a string
    std::vector<Edn> items;  // elements of a sequence; for a map: key, value, key, value, ...
    std::string tag;         // "#inst", or empty

    bool is_nil() const { return type == Type::Atom && (text == "nil" || text.empty()); }
    // The value of a keyword in a map; null if there is none.
    const Edn* find(std::string_view keyword) const;
};
// Returns the value as EDN, in one line. Equal values give the same text: numbers have one
// spelling, and the elements of sets and maps are sorted.
std::string to_string(const Edn& value);
// Returns the string in quotes, with escapes.
std::string edn_string(std::string_view text);
// Returns the same text for values that differ in EDN, but that a client may have meant as equal:
// 1, 1.0 and "1", or :a and "a".
std::string without_type(const Edn& value);

class EdnReader {
 public:
    static constexpr int kDepthMax = 32;
    static constexpr uint32_t kPartsMax = 10'000;  // in one value

    enum class Syntax : uint8_t { Edn, Json };  // null of JSON becomes nil

    // `text` must outlive the reader. Its lines end with "\n".
    explicit EdnReader(std::string_view text, Syntax syntax = Syntax::Edn)
        : rest_(text), is_json_(syntax == Syntax::Json) {}

    // If the text is a single vector or list, next() then reads its elements. Must be called first.
    void enter();
    // Returns nothing at the end. An error begins with its line. After an error the reader cannot
    // be used any more.
    Result<std::optional<Edn>> next();
    // The line of the value that next() returned last.
    uint64_t line() const { return value_line_; }
    // The text after that value.
    std::string_view rest() const { return rest_; }

 private:
    void skip_blanks();
    std::optional<Error> skip_discarded(int depth);
    void take(std::size_t bytes);
    Error error(const std::string& what) const;
    std::optional<Error> read(Edn& value, int depth);
    std::optional<Error> read_atom(Edn& value, int depth);
    std::optional<Error> read_items(Edn& value, Edn::Type type, int depth);
    std::optional<Error> read_string(Edn& value);

    std::string_view rest_;
    bool is_json_;
    uint64_t line_ = 1;
    uint64_t value_line_ = 1;
    char closing_ = 0;  // of the vector or list that enter() has opened
    bool ended_ = false;
    uint32_t parts_ = 0;  // in the present value
};

}  // namespace wavetank
