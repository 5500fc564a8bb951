// A hunt: runs new seeds for a given time, and keeps each failure. For each new cause it writes a
// small scenario and a page. Another hunt in the same folder continues.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "reports/ci/overview.h"
#include "reports/session.h"
#include "tools/runner/hunt/earlier_causes.h"
#include "tools/runner/hunt/hunt_results.h"
#include "tools/runner/hunt/novelty.h"
#include "tools/runner/hunt/variations.h"
#include "tools/runner/runner.h"
#include "tools/runner/shrink/trials.h"
#include "tools/runner/wanted_runs.h"

namespace wavetank {

struct HuntOptions {
    Duration budget = seconds(600);
    uint64_t causes = 5;  // new ones, after which it stops
    bool guided = false;  // requires the swarm
    TrialLimits shrinking = {};
    KnownFailures known = {};  // they are counted, but not stored
    Tally::Options tally = {};
};

// What a hunt shows while it searches.
struct HuntDisplay {
    std::function<void(const VerdictCounts&)> progress;
    std::function<void(const Finding&)> new_cause;
    std::function<void()> clear;
};

class Hunt {
 public:
    // Runs the small scenarios of earlier causes. `runner` and `results` must outlive the hunt.
    Hunt(Runner& runner, HuntResults& results, std::vector<Selected> scenarios,
         HuntOptions options);

    // Explains each new cause before the search continues, so that nothing is missing if it is
    // ended from outside. A signal ends it (Runner::signal). An error if results would be lost.
    std::optional<Error> run(const HuntDisplay& display);

    const Novelty& novelty() const { return novelty_; }
    const std::set<std::string>& passing() const { return earlier_.passing; }
    const VerdictCounts& counts() const { return counts_; }
    const KnownFailures& known() const { return known_failures_; }
    // Of this search, after the further runs that they need. To be called once, before known().
    Result<std::vector<Requirement>> requirements();
    // The counts of this search, for each scenario.
    const std::vector<Overview::ScenarioRow>& rows() const { return rows_; }
    const std::vector<Selected>& scenarios() const { return scenarios_; }
    // All stored failures, except those that are known now, and those of passing().
    std::vector<FailedSeeds> failures();
    // Empty if the scenario has no file, or is not one of this hunt.
    std::string file_of(const std::string& scenario) const;

 private:
    using Clock = std::chrono::steady_clock;

    bool is_over() const;
    RunTask next_task();
    std::optional<Error> search(const HuntDisplay& display);
    std::optional<Error> explain();
    void take(RunOutcome outcome, const HuntDisplay& display);
    uint64_t runs() const { return counts_.passed + counts_.failed + counts_.unknown; }

    Runner& runner_;
    HuntResults& results_;
    const std::vector<Selected> scenarios_;
    const HuntOptions options_;
    Tally tally_ = tally_of(scenarios_, options_.tally);
    const uint64_t first_;  // other machines search elsewhere; guided: below kVariedSeeds
    EarlierCauses earlier_;
    const Clock::time_point started_ = Clock::now();
    std::vector<RunTask> named_;  // the seeds that files name, until they are run
    VerdictCounts counts_;
    KnownFailures known_failures_ = options_.known;
    std::vector<Overview::ScenarioRow> rows_;
    std::map<std::string, bool> follows_known_;  // by cause: in all runs of this search
    std::map<uint32_t, Requirement> unjudged_;   // by scenario: its first such run
    std::set<std::string> causes_;
    std::size_t known_ = 0;  // causes of earlier hunts
    Novelty novelty_;
    Variations variations_;
    bool varies_ = false;  // the last task was meant to be a variation
    uint64_t next_ = 0;
    bool lost_ = false;  // a result could not be written
};

// The page that belongs to the small scenario in this file.
std::string page_of_cause(const std::string& file);
// Writes that page for each cause that has none yet.
std::optional<Error> write_pages_of_causes(Runner& runner, HuntResults& results);

}  // namespace wavetank
