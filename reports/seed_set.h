// SeedSet: seeds in ascending order, stored as ranges, such as 18,25,100..200.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace wavetank {

class SeedSet {
 public:
    SeedSet() = default;
    SeedSet(uint64_t first, uint64_t last) { add(first, last); }

    // Requires first <= last, and that no range which was added before begins after `first`.
    void add(uint64_t first, uint64_t last);

    uint64_t size() const;
    // Requires position < size().
    uint64_t operator[](uint64_t position) const;
    std::optional<uint64_t> position_of(uint64_t seed) const;
    // The seeds at the positions from `begin` up to `end`, which is not included.
    SeedSet part(uint64_t begin, uint64_t end) const;
    // As `--seeds` takes them.
    std::string text() const;

 private:
    struct Span {
        uint64_t first;
        uint64_t last;
        uint64_t before;  // the number of seeds in earlier ranges
    };
    std::vector<Span> ranges_;
};

}  // namespace wavetank
