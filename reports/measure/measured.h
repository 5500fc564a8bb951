// The results of `wavetank measure` as values. A cell is one scenario with one combination of
// settings, run with many seeds. Nothing here depends on the machine, or on the order in which runs
// end. Other files of this folder write the results as tables, data and plots.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "reports/limits.h"
#include "reports/measure/estimate.h"
#include "reports/session.h"
#include "reports/throughput/change.h"
#include "reports/throughput/throughput_comparison.h"
#include "sim/figures/figures.h"

namespace wavetank {

struct MeasuredCell {
    std::vector<std::string> coordinates;  // one for each dimension; empty if it has no such one
    std::string file;
    // What `bench` calls this cluster and its clients. The title is the scenario's.
    ThroughputCell load;
    bool only_puts_at_once = false;  // as the clients of `bench` do by default
    StepFigures of_steps;
    std::vector<std::string> limits;  // parse_figure_limit accepts them
    std::vector<KnownFailure> known;
    Duration operation_timeout;
    std::vector<std::string> warnings;  // about its settings
    std::string not_run_because;        // empty: it was run

    uint64_t first_seed = 1;
    uint64_t planned = 0;  // runs
    VerdictCounts verdicts;
    uint64_t with_figures = 0;  // the others have ended before their faults did
    uint64_t made_again = 0;    // those of them whose figures are of a second run, without oracles
    FigureValues values;
    uint64_t with_known_failure = 0;
    std::vector<Requirement> requirements;  // besides its runs and limits
    std::set<std::string> gaps;             // see RunRecord::figures_gap

    // Of the runs that did not pass, a failed one if there is any, with the lowest seed.
    struct Problem {
        uint64_t seed = 0;
        Verdict verdict = Verdict::Fail;
        std::string words;
    };
    std::optional<Problem> problem;
    std::string selection;  // the arguments with which `run` makes its runs

    uint64_t runs() const { return verdicts.passed + verdicts.failed + verdicts.unknown; }
    // Nothing if the figure has no value.
    std::optional<Estimate> estimate_of(const std::string& figure,
                                        const Statistic& statistic) const;
};

struct Measured {
    std::string program = "wavetank";
    std::string title;
    std::string story;
    std::vector<std::string> dimensions;  // "scenario", "variant", paths of settings, "system"
    std::vector<FigureChoice> figures;    // those to show
    bool in_detail = false;               // every figure with all its statistics
    std::vector<MeasuredCell> cells;
    StepFigures of_steps = {};  // of all cells
    KnownFailures known = {};
    std::string build = {};  // of Wavetank, and of what else was measured
    Comparison comparison = {};
    bool by_servers = false;  // show the rows of measured_rows.h instead of the figures
    std::optional<NamedThroughput> real = {};  // results of `bench`, for these rows

    FigureFacts facts_of(const std::string& figure) const { return figure_facts(figure, of_steps); }
};

// A limit is Unknown if it is not broken, but values of some runs are missing.
std::vector<JudgedLimit> judged_limits(const MeasuredCell& cell);

// True if the figures cover all runs that were planned, and all their faults.
bool has_all_figures(const MeasuredCell& cell);

// The runs of each cell as one row, each of its limits, its other requirements, and the losses.
std::vector<Requirement> results_of(const Measured& measured);

// Of all runs and limits.
Verdict verdict_of(const Measured& measured);

// What a reader of the figures must know about this cell, in sentences without a full stop.
std::vector<std::string> remarks_of(const Measured& measured, const MeasuredCell& cell);

// For headers and keys: "election_timeout_max" for "options.election_timeout_max".
std::string short_dimension(const std::string& dimension);
// "5 servers, etcd". Dimensions in `left_out` are not named. May be empty.
std::string name_of(const Measured& measured, const MeasuredCell& cell,
                    const std::vector<std::size_t>& left_out = {});
// "median latency of writes (ms)".
std::string title_of_figure(const std::string& figure, const StepFigures& of_steps);
// "seeds 1..1000".
std::string seeds_text(const Measured& measured);

}  // namespace wavetank
