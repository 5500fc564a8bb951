// Which runs `wavetank run` makes, and in which order. The seeds that files name come first. Then
// each seed of the range is run with all scenarios, so a search that is stopped early has covered
// every scenario.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "reports/seed_set.h"
#include "tools/runner/selection.h"
#include "tools/runner/workers/worker_process.h"

namespace wavetank {

struct ChosenSeeds {
    enum class Kind : uint8_t {
        Default,  // those of each scenario; the first of `range` if it has none
        Only,     // `range`
        Range,    // `range`, and those that the files name
    };
    Kind kind = Kind::Default;
    SeedSet range = {1, 1};  // it may have gaps
};

class RunPlan {
 public:
    RunPlan(const std::vector<Selected>& scenarios, const ChosenSeeds& seeds);

    uint64_t size() const { return size_; }
    uint64_t handed_out() const { return handed_out_; }
    bool contains(const RunTask& task) const;
    // The seeds that files name, and that the range does not have. After `time_is_up`, the range
    // is the part that was run.
    std::set<uint64_t> extra_seeds() const;

    // Nothing after the last run. If the time is up, the range ends after the present seed, so that
    // the same range can be run again.
    std::optional<RunTask> next(bool time_is_up);

 private:
    bool is_in_range(uint64_t seed) const {
        return seeds_.position_of(seed).value_or(range_) < range_;
    }

    const uint64_t scenarios_;
    const SeedSet seeds_;
    uint64_t range_ = 0;                             // the number of them that are run
    std::set<std::pair<uint32_t, uint64_t>> named_;  // scenario and seed
    std::vector<RunTask> waiting_;  // the named runs that were not handed out, the next one last
    uint64_t size_ = 0;
    uint64_t handed_out_ = 0;
    uint64_t place_ = 0;  // among the runs of the range
};

}  // namespace wavetank
