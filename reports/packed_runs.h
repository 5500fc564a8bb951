// PackedRuns: runs that passed, in about 120 bytes each instead of some kilobytes. Names and lists
// of checks are stored once, and numbers as varints. So a session can have a million runs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "reports/run_entry.h"

namespace wavetank {

class PackedRuns {
 public:
    void add(RunEntry entry);
    // By scenario, file and seed.
    void sort();
    std::size_t size() const { return places_.size(); }
    RunEntry operator[](std::size_t position) const;

 private:
    using Origin = std::tuple<std::string, std::string, std::string>;  // scenario, file, selection
    struct Place {
        uint64_t seed;
        uint32_t origin;
        uint32_t block;
        uint32_t offset;
    };

    std::vector<Origin> origins_;
    std::map<Origin, uint32_t> origin_numbers_;
    std::vector<std::vector<Check>> checks_;
    std::map<uint64_t, uint32_t> check_numbers_;  // by digest
    std::vector<std::string> words_;              // of the evidence
    std::map<std::string, uint32_t> word_numbers_;
    // No large array, because its growth would need the memory twice.
    std::deque<Place> places_;
    std::vector<std::string> blocks_;
};

// Equal for equal lists.
uint64_t digest_of(const std::vector<Check>& checks);

}  // namespace wavetank
