// Judges limits over the values of many runs, in the same way for `run`, `hunt` and `measure`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "reports/known_failures.h"
#include "reports/requirement.h"
#include "sim/figures/figures.h"

namespace wavetank {

struct JudgedLimit {
    std::string text;
    Requirement::State state = Requirement::State::Open;  // Waived: it is a known failure
    std::optional<uint64_t> value = {};
    std::string message = {};
    bool needs_more_seeds = false;

    Verdict verdict() const { return verdict_of(state); }
    bool is_known() const { return state == Requirement::State::Waived; }
};
struct LimitEvidence {
    const FigureValues& values;
    bool is_complete = false;  // each run that was asked for has given its values
    std::string doubt = {};    // why they may be too good; empty: they are not
};
JudgedLimit judge_limit(const FigureLimit& limit, const LimitEvidence& evidence);
// Lets a broken limit pass if it is one of these failures.
void accept_if_known(const std::vector<KnownFailure>& known, JudgedLimit* limit);
Requirement result_of(const JudgedLimit& limit, const std::string& scenario,
                      const std::string& file);

// The limits of one scenario that no single run can judge, with the values of its runs so far.
class LimitTally {
 public:
    // The limits are written for so many `seeds`. Fewer can show that one holds, but not break it.
    LimitTally(std::string scenario, std::string file, const std::vector<FigureLimit>& limits,
               std::vector<KnownFailure> known, uint64_t seeds = 0);

    void add(const RunRecord& record);

    // True if the rest of these seeds is needed to judge a limit.
    bool lacks_seeds() const;

    struct Judged {
        Requirement row;
        // If it is broken: a limit on each value, and the seed that breaks that one the most.
        std::string limit_of_run;
        uint64_t worst_seed = 0;
        bool needs_more_seeds = false;  // for enough values
    };
    // `is_whole`: no run is missing. Known failures are counted in `known`.
    std::vector<Judged> judge(bool is_whole, KnownFailures* known) const;

 private:
    struct Values {
        FigureLimit limit;
        uint64_t runs = 0;  // with a value
        uint64_t worst = 0;
        uint64_t worst_seed = 0;
    };
    JudgedLimit judge_one(const Values& each, bool is_whole) const;
    bool lacks_seeds(const JudgedLimit& judged) const;

    std::string scenario_;
    std::string file_;
    std::vector<KnownFailure> known_;
    uint64_t seeds_;
    std::vector<Values> limits_;
    FigureValues values_;
    uint64_t runs_ = 0;
    bool has_unknown_run_ = false;
};

}  // namespace wavetank
