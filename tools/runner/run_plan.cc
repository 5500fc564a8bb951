// A named seed that is also in the range is run once.
#include "tools/runner/run_plan.h"

namespace wavetank {

RunPlan::RunPlan(const std::vector<Selected>& scenarios, const ChosenSeeds& seeds)
    : scenarios_(scenarios.size()), seeds_(seeds.range) {
    using Kind = ChosenSeeds::Kind;
    if (seeds.kind != Kind::Default) range_ = seeds_.size();
    for (uint32_t file = 0; file < scenarios.size() && seeds.kind != Kind::Only; ++file) {
        std::vector<uint64_t> own = default_seeds(scenarios[file]);
        if (seeds.kind == Kind::Range)
            own.insert(own.end(), scenarios[file].seeds.begin(), scenarios[file].seeds.end());
        if (seeds.kind == Kind::Default && own.empty()) own = {seeds_[0]};
        for (const uint64_t seed : own) named_.emplace(file, seed);
    }
    size_ = range_ * scenarios_;
    for (auto run = named_.rbegin(); run != named_.rend(); ++run) {
        waiting_.push_back({.file = run->first, .seed = run->second});
        if (!is_in_range(run->second)) ++size_;
    }
}

bool RunPlan::contains(const RunTask& task) const {
    return is_in_range(task.seed) || named_.contains({task.file, task.seed});
}

std::set<uint64_t> RunPlan::extra_seeds() const {
    std::set<uint64_t> seeds;
    for (const auto& [file, seed] : named_) {
        if (range_ > 0 && !is_in_range(seed)) seeds.insert(seed);
    }
    return seeds;
}

std::optional<RunTask> RunPlan::next(bool time_is_up) {
    if (!waiting_.empty()) {
        const RunTask task = waiting_.back();
        waiting_.pop_back();
        ++handed_out_;
        return task;
    }
    while (place_ < range_ * scenarios_) {
        if (time_is_up && place_ > 0 && place_ % scenarios_ == 0) {
            range_ = place_ / scenarios_;
            break;
        }
        const RunTask task{.file = static_cast<uint32_t>(place_ % scenarios_),
                           .seed = seeds_[place_ / scenarios_]};
        ++place_;
        if (named_.contains({task.file, task.seed})) continue;
        ++handed_out_;
        return task;
    }
    return std::nullopt;
}

}  // namespace wavetank
