// How much is new in a search. The state of a run is described by its coverage probes
// (core/base/sometimes.h): each two that were reached in the same run are one combination. If runs
// hardly reach new combinations any more, the same search will hardly find new bugs.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <unordered_map>
#include <vector>

#include "sim/record/run_record.h"

namespace wavetank {

class Novelty {
 public:
    // True if the run has reached a new combination.
    bool add(const RunRecord& record) {
        ++runs_;
        reached_.clear();
        for (const std::string& probe : record.sometimes_reached) {
            reached_.push_back(numbers_.try_emplace(probe, numbers_.size()).first->second);
        }
        std::sort(reached_.begin(), reached_.end());
        times_.resize(numbers_.size() * numbers_.size() / 2);
        for (std::size_t j = 1; j < reached_.size(); ++j) {
            uint8_t* const row = times_.data() + reached_[j] * (reached_[j] - 1) / 2;
            for (std::size_t i = 0; i < j; ++i) {
                uint8_t& times = row[reached_[i]];
                if (times == 0) new_at_.push_back(runs_);
                if (times < 2) ++times;
            }
        }
        return !new_at_.empty() && new_at_.back() == runs_;
    }
    uint64_t runs() const { return runs_; }
    // The number of new combinations in each of `parts` equal parts of the search.
    std::vector<uint64_t> curve(uint64_t parts) const {
        std::vector<uint64_t> counts(parts);
        for (const uint64_t run : new_at_) ++counts[(run - 1) * parts / runs_];
        return counts;
    }
    // Those that only one run has reached. Their number, divided by that of the runs, estimates how
    // many new ones the next run reaches (Good and Turing, 1953).
    uint64_t seen_once() const {
        return static_cast<uint64_t>(std::count(times_.begin(), times_.end(), 1));
    }

 private:
    uint64_t runs_ = 0;
    std::unordered_map<std::string, std::size_t> numbers_;  // of the probes
    // How often each combination was reached, up to 2: a row for each probe, with the lower ones.
    std::vector<uint8_t> times_;
    std::vector<std::size_t> reached_;  // by the present run
    std::vector<uint64_t> new_at_;      // the number of the run, for each combination
};

}  // namespace wavetank
