// How much is new in a search. The state of a run is described by its coverage probes
// (core/base/sometimes.h): each two that were reached in the same run are one combination. If runs
// hardly reach new combinations any more, the same search will hardly find new bugs.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/record/run_record.h"

namespace wavetank {

class Novelty {
 public:
    // True if the run has reached a new combination.
    bool add(const RunRecord& record) {
        ++runs_;
        const std::vector<std::string>& reached = record.sometimes_reached;  // sorted
        for (std::size_t i = 0; i < reached.size(); ++i) {
            for (std::size_t j = i + 1; j < reached.size(); ++j) {
                if (++times_[{reached[i], reached[j]}] == 1) new_at_.push_back(runs_);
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
        return static_cast<uint64_t>(std::count_if(
            times_.begin(), times_.end(), [](const auto& each) { return each.second == 1; }));
    }

 private:
    uint64_t runs_ = 0;
    std::map<std::pair<std::string, std::string>, uint64_t> times_;
    std::vector<uint64_t> new_at_;  // the number of the run, for each combination
};

}  // namespace wavetank
