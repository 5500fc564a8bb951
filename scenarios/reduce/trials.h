// Repeated runs of variants of a scenario, in worker processes, because a run may abort. They
// answer: does this one fail in the same way?
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "scenarios/reduce/reduce.h"
#include "scenarios/run/engine.h"
#include "scenarios/run/worker_pool.h"
#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

struct TrialLimits {
    Duration budget = seconds(60);  // from look_for() on, in real time
    uint32_t jobs = 1;
};

class Trials {
 public:
    Trials(const Program& program, const TrialLimits& limits)
        : program_(program), limits_(limits) {}

    // The record of the run, made up to this event; a crash is one, too.
    RunRecord record_of(const Setup& setup, uint64_t seed, uint64_t last_event = UINT64_MAX);
    // From now on, other runs are compared with this failure, until the time is over. Runs that
    // have not ended then have no record. Only setups that are `wanted` are tried.
    using Wanted = std::function<bool(const Setup&)>;
    void look_for(const RunRecord& failure, Wanted wanted = {});
    // If the servers are those of a library, and our own core passes this scenario, our own core
    // shows from now on what a correct program can do: an attempt that is tried alone does not
    // count if our own core fails it.
    void compare_with_own_core(const Setup& setup);
    // The first failing seed of each attempt, whichever worker is faster; see Trial. Runs end
    // after `last_event`.
    std::vector<std::optional<uint64_t>> try_all(const std::vector<Attempt>& attempts,
                                                 uint64_t last_event = UINT64_MAX);

    // Does other work in a process of its own. Nothing if it crashed or did not finish in time.
    std::optional<RunRecord> apart(const std::function<RunRecord()>& work);

    // The fewest answers that clients got in a run since the last call.
    uint64_t take_fewest_answers() { return std::exchange(fewest_answers_, UINT64_MAX); }
    int signal() const { return signal_; }  // that ended the runs; or zero
    bool time_is_over() const { return interrupted_ || time_left() <= Duration{}; }
    Duration time_left() const;
    std::string figures() const;  // "431 runs in 5.2 s"
    void clear_progress() const;

 private:
    using Clock = std::chrono::steady_clock;

    void make_runs(
        const std::vector<Setup>& setups, const std::vector<RunTask>& tasks, uint64_t last_event,
        Duration timeout, const std::function<void(const TaskResult&)>& done,
        const std::function<bool(const RunTask&)>& wanted = [](const RunTask&) { return true; });
    bool own_core_passes(Setup setup);  // with some seeds
    Duration timeout() const { return std::max(seconds(1), limits_.budget / 4); }  // of an attempt
    void show_progress();

    const Program& program_;
    const TrialLimits limits_;
    const Clock::time_point started_ = Clock::now();
    std::optional<Clock::time_point> search_started_;
    bool has_control_ = false;  // see compare_with_own_core()
    std::string cause_;
    Wanted wanted_;
    uint64_t events_max_ = UINT64_MAX;
    uint64_t runs_ = 0;
    uint64_t fewest_answers_ = UINT64_MAX;
    bool waits_for_one_ = false;  // and has not said so yet
    bool interrupted_ = false;
    int signal_ = 0;
};

}  // namespace wavetank
