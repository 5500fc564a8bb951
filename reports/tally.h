// The one place that judges a command. Runs report findings and what they have not done; all
// outputs only print what is decided here.
//
//   FAIL     A run or a requirement has broken a rule, and no known failure covers that.
//   UNKNOWN  Otherwise, if a run was not judged, or a requirement is open.
//   PASS     Otherwise.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "reports/known_failures.h"
#include "reports/limits.h"
#include "reports/requirement.h"
#include "reports/unmet_in_runs.h"

namespace wavetank {

struct Judgement {
    Verdict verdict;
    std::vector<Requirement> requirements;
};
// `missing_runs` says why some runs were not made, or is empty. That, and a known failure that
// must occur and is gone, become requirements of the kind Runs.
Judgement judge(const VerdictCounts& runs, std::vector<Requirement> requirements,
                const std::string& missing_runs, const KnownFailures& known);

// Follows the requirements of some scenarios through their runs, which may come in any order.
class Tally {
 public:
    struct Options {
        bool requires_advice = false;   // --strict-notes
        bool requires_skipped = false;  // --strict-skipped
        bool is_shard = false;          // --merge judges its limits
        bool is_one_run = false;        // what other seeds could show is only listed
        bool has_time_limit = false;    // so a limit gets no further seeds
        bool is_one_seed = false;       // the seeds that files name are only tried as further ones
        bool is_real = false;           // its times depend on the machine
    };
    struct Scenario {
        std::string name;
        std::string file;
        bool is_named = true;           // otherwise it is one of a folder
        std::set<uint64_t> seeds = {};  // that must be run
        std::vector<FigureLimit> limits = {};
        uint64_t seeds_of_limits = 0;
        std::vector<KnownFailure> known = {};
        // The scenario whose limits are for this variant. The command does not run it itself.
        std::optional<uint32_t> variant_of = {};
        uint64_t situations_min = 1;  // see SampleSetup
    };
    Tally(const Options& options, std::vector<Scenario> scenarios);

    void add(uint32_t scenario, const RunRecord& record);

    // The further runs that could show an open requirement; none after a failure. Ask again when
    // all of them were added.
    struct Run {
        uint32_t scenario;
        uint64_t seed;
    };
    std::vector<Run> wanted() const;
    // No report lists such a run, so it gets a row if it does not pass. `command` repeats it.
    void add_wanted(uint32_t scenario, const RunRecord& record, const std::string& command);

    // Adds to the row of a broken limit how to see its worst run.
    using ExplainLimit = std::function<void(uint32_t scenario, LimitTally::Judged* limit)>;
    // `is_whole`: no run is missing. Limits that are known failures are counted in `known`.
    std::vector<Requirement> requirements(bool is_whole, KnownFailures* known,
                                          const ExplainLimit& explain = nullptr) const;

 private:
    struct Followed {
        Scenario scenario;  // with the seeds that were not run yet
        LimitTally limits;
        UnmetInRuns unmet = {};
        uint64_t runs = 0;
        std::set<uint64_t> low_seeds = {};        // those that were run, and could be wanted
        std::optional<Requirement> problem = {};  // of a wanted run
        uint64_t seed_of_problem = 0;
    };
    uint64_t runs_wanted(const Followed& each) const;
    void add_unmet(const Followed& each, std::vector<Requirement>* rows) const;

    Options options_;
    std::vector<Followed> all_;
    bool has_failed_ = false;
};

}  // namespace wavetank
