// Makes the runs of `wavetank measure`: every scenario with every combination of settings, on every
// system, with many seeds. The oracles judge each run. Its figures are added to those of its cell,
// and then it is forgotten, so the memory does not grow with the number of seeds.
//
// A broken rule ends a run. It is then made again without oracles, only for its figures. Otherwise
// a table would lack the worst runs, or a whole Raft with a known bug.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "reports/measure/measured.h"
#include "tools/runner/runner.h"
#include "tools/runner/selection.h"
#include "tools/runner/varied_scenarios.h"

namespace wavetank {

struct MeasuredSystem {
    std::string name;
    Runner* runner = nullptr;  // must outlive the measuring
};

struct MeasureRequest {
    std::vector<LoadedScenario> scenarios;
    ScenarioChanges changes = {};
    std::vector<MeasuredSystem> systems = {};  // at least one
    // These replace what the scenarios say, if they are not empty.
    struct Seeds {
        uint64_t first = 1;
        uint64_t count = 1;
    };
    std::optional<Seeds> seeds = {};
    std::vector<std::string> variants = {};  // the names of those to run
    std::vector<std::string> figures = {};   // for parse_figure_choice, or "all"
    // In addition to those of the scenarios.
    std::vector<std::string> limits = {};
    KnownOptions known = {};
    bool strict_known = false;
    bool strict_notes = false;
};

class Measuring {
 public:
    // Makes no run. The error says what is wrong with the request.
    static Result<Measuring> plan(const MeasureRequest& request);

    uint64_t planned() const;
    const Measured& so_far() const { return measured_; }
    // `progress` gets the verdicts so far. After a signal, the result has the runs that have ended.
    Result<Measured> run(const std::function<void(const VerdictCounts&)>& progress);

 private:
    struct Job {
        Runner* runner = nullptr;
        std::vector<Selected> scenario;  // only one
        Tally tally;
        const Setup& setup() const { return scenario.front().setup.value(); }
    };

    std::optional<Error> add_cells(const MeasureRequest& request, LoadedScenario scenario);
    std::optional<Error> choose_figures(const MeasureRequest& request);
    RunJob job_of(const RunTask& task) const;
    std::optional<Error> run_on(Runner& runner, const std::function<void()>& progress);
    void take(RunOutcome outcome);

    Measured measured_;
    std::vector<Job> jobs_;  // one for each cell
    // Runs to make again. The `file` of these tasks is that of their cell plus the number of cells.
    std::vector<RunTask> again_;
    bool has_usual_figures_ = false;
    VerdictCounts verdicts_;
};

}  // namespace wavetank
