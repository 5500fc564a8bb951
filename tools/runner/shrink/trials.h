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

#include "core/process/signal_guard.h"
#include "reports/seed_set.h"
#include "tools/runner/runner.h"
#include "tools/runner/shrink/demands.h"
#include "tools/runner/shrink/reduce.h"
#include "tools/runner/shrink/same_failure.h"

namespace wavetank {

struct TrialLimits {
    Duration budget = seconds(60);  // after the failing run, in real time
    // Gets figures() from time to time, and an empty text at the end.
    std::function<void(const std::string&)> show = [](const std::string&) {};
};

class Trials {
 public:
    // Other runs are compared with this failure of `original`, until the time is over. Runs that
    // have not ended then have no record. Only setups that demand no more are tried (demands.h).
    // `runner` must outlive the trials.
    Trials(Runner& runner, const Setup& original, const RunRecord& failure, TrialLimits limits);

    const Engine& engine() const { return runner_.engine(); }
    // The record of the run; a crash is one, too. It has no finding if the time is over.
    RunRecord record_of(const Setup& setup, uint64_t seed, bool with_story = false);
    // From now on, an attempt must be a test for the same failure. It keeps the premise
    // (demands.h), and if it is tried alone, our own core must pass it as it passes `original`:
    // with all of a few seeds, or with one of them. UNKNOWN is no pass.
    void want_only_tests(const Setup& original, const RunRecord& failure);
    // Runs these seeds as `wavetank run` does, until the time is over.
    void run_seeds(const Setup& setup, const SeedSet& seeds,
                   const std::function<void(const RunOutcome&)>& done);
    bool is_same_failure(const RunRecord& record) const { return failure_.matches(record); }
    // The first failing seed of each attempt, whichever worker is faster; see Trial. Runs end
    // after `last_event`.
    std::vector<std::optional<uint64_t>> try_all(const std::vector<Attempt>& attempts,
                                                 uint64_t last_event = UINT64_MAX);

    // The text of a scenario that `work` makes in a process of its own. Nothing if it crashed or
    // did not finish in time.
    std::optional<std::string> text_from_worker(const std::function<std::string()>& work);

    int signal() const { return runner_.signal(); }  // that ended the runs; or zero
    bool time_is_over() const { return cannot_run_ || signal() != 0 || time_left() <= Duration{}; }
    Duration time_left() const;
    std::string figures() const;  // "431 runs in 5.2 s"
    void clear_progress() const { limits_.show(""); }

 private:
    using Clock = std::chrono::steady_clock;

    void make_runs(
        const std::vector<Setup>& setups, const std::vector<RunTask>& tasks,
        const OneRunOptions& options, const std::function<void(const RunOutcome&)>& done,
        const std::function<bool(const RunTask&)>& wanted = [](const RunTask&) { return true; });
    bool own_core_passes(Setup setup);  // with some seeds
    Duration timeout() const { return std::max(seconds(1), limits_.budget / 4); }  // of an attempt

    // A signal between two batches of runs ends the next one, and not the process.
    const SignalGuard signals_{SignalGuard::Second::Ends};
    Runner& runner_;
    const TrialLimits limits_;
    const SameFailure failure_;
    const SetupFilter demands_no_more_;
    SetupFilter keeps_premise_ = [](const Setup&) { return true; };
    const uint64_t events_max_;
    const Clock::time_point started_ = Clock::now();
    uint64_t passes_min_ = 0;  // see want_only_tests()
    uint64_t runs_ = 0;
    bool cannot_run_ = false;  // no worker could be started
};

}  // namespace wavetank
