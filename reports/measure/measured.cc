// Judges limits, and puts doubts about a cell into words.
#include "reports/measure/measured.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include <fmt/ranges.h>
#include "core/base/text.h"
#include "reports/throughput/throughput_table.h"
#include "sim/setup/limits.h"

namespace wavetank {
namespace {

// The number of runs that have a value for this figure. A step has one in every run that ends.
uint64_t runs_with(const MeasuredCell& cell, const std::string& figure) {
    const FigureKind kind = figure_facts(figure, cell.of_steps).kind;
    const std::string of_run =
        kind == FigureKind::OfOperation ? figure.substr(0, figure.find('_')) + "_max" : figure;
    const auto found = cell.values.find(of_run);
    if (found == cell.values.end()) return 0;
    return kind == FigureKind::OfStep ? cell.with_figures : found->second.count();
}

// As `bench` has it: more than 3 % of the measured time behind.
bool is_behind_rate(const MeasuredCell& cell) {
    const std::optional<Estimate> backlog = cell.estimate_of("backlog", {});
    const std::optional<Estimate> time = cell.estimate_of("measured_time", {});
    return backlog && time && backlog->value > 0.03 * time->value;
}

// Clients get their answers in bursts, and one more or less then changes the throughput by 5 %.
bool is_too_short(const MeasuredCell& cell) {
    const std::optional<Estimate> time = cell.estimate_of("measured_time", {});
    return std::ranges::any_of(std::array{"write_p50", "read_p50"}, [&](const char* figure) {
        const std::optional<Estimate> latency = cell.estimate_of(figure, {});
        return time && latency && time->value < 20 * latency->value;
    });
}

std::string problem_words(const MeasuredCell& cell, const MeasuredCell::Problem& problem) {
    const VerdictCounts others{.failed = cell.verdicts.failed, .unknown = cell.verdicts.unknown};
    return fmt::format("of {}, {}; seed {}: {}", counted(cell.runs(), "run", "runs"),
                       to_string(others), problem.seed, problem.words);
}

std::vector<std::string> remarks_on_scenario(const MeasuredCell& cell) {
    std::vector<std::string> remarks = cell.warnings;
    for (const Requirement& row : cell.requirements) remarks.push_back(row.message);
    remarks.insert(remarks.end(), cell.gaps.begin(), cell.gaps.end());
    if (cell.with_known_failure > 0)
        remarks.push_back(counted(cell.with_known_failure, "run", "runs") + " had a known failure");
    for (const JudgedLimit& limit : judged_limits(cell)) {
        if (limit.verdict() == Verdict::Unknown) remarks.push_back(limit.message);
    }
    return remarks;
}

}  // namespace

std::optional<Estimate> MeasuredCell::estimate_of(const std::string& figure,
                                                  const Statistic& statistic) const {
    const auto found = values.find(figure);
    if (found == values.end()) return std::nullopt;
    return estimate(found->second, figure_facts(figure, of_steps), statistic);
}

std::vector<JudgedLimit> judged_limits(const MeasuredCell& cell) {
    std::vector<JudgedLimit> judged;
    for (const std::string& text : cell.limits) {
        const FigureLimit limit = parse_figure_limit(text, cell.of_steps).value();
        const bool has_gap = !cell.gaps.empty() && limit.facts.kind != FigureKind::OfStep;
        JudgedLimit& result = judged.emplace_back(judge_limit(
            limit, {cell.values, runs_with(cell, limit.figure) == cell.planned,
                    has_gap ? *cell.gaps.begin()
                            : doubt_about_latency(limit, cell.values, cell.operation_timeout)}));
        accept_if_known(cell.known, &result);
    }
    return judged;
}

// With only one figure, the measured time was zero.
bool has_all_figures(const MeasuredCell& cell) {
    return runs_with(cell, "measured_time") >= cell.planned && cell.values.size() > 1 &&
           cell.gaps.empty();
}

std::vector<Requirement> results_of(const Measured& measured) {
    std::vector<Requirement> results;
    for (const MeasuredCell& cell : measured.cells) {
        const std::string own = name_of(measured, cell);
        const std::string name = measured.title + (own.empty() ? "" : ", " + own);
        using enum Requirement::State;
        Requirement runs{RequirementKind::OfRuns,
                         name,
                         cell.file,
                         "runs",
                         cell.verdicts.failed > 0                              ? Broken
                         : cell.verdicts.unknown > 0 || !has_all_figures(cell) ? Open
                         : cell.with_known_failure > 0                         ? Waived
                                                                               : Met,
                         fmt::to_string(fmt::join(remarks_of(measured, cell), "; "))};
        if (cell.problem)
            runs.command = fmt::format("{} run {} --seed {}", shell_quoted(measured.program),
                                       cell.selection, cell.problem->seed);
        results.push_back(std::move(runs));
        for (const JudgedLimit& limit : judged_limits(cell))
            results.push_back(result_of(limit, name, cell.file));
        for (Requirement row : cell.requirements) {
            row.scenario = name;
            results.push_back(std::move(row));
        }
    }
    for (Requirement& row : loss_requirements(measured.comparison))
        results.push_back(std::move(row));
    return results;
}

Verdict verdict_of(const Measured& measured) {
    return judge({}, results_of(measured), "", measured.known).verdict;
}

std::vector<std::string> remarks_of(const Measured& measured, const MeasuredCell& cell) {
    if (!cell.not_run_because.empty()) return {"not run: " + cell.not_run_because};
    std::vector<std::string> remarks = remarks_on_scenario(cell);
    if (cell.runs() < cell.planned) {
        remarks.push_back(
            fmt::format("interrupted after {} of {} runs", cell.runs(), cell.planned));
    }
    if (cell.problem) remarks.push_back(problem_words(cell, *cell.problem));
    if (cell.made_again > 0) {
        remarks.push_back(
            fmt::format("the figures include {} that broke a rule, made again without checks",
                        counted(cell.made_again, "run", "runs")));
    }
    if (cell.with_figures < cell.runs()) {
        remarks.push_back(fmt::format("{} ended early, and {} not in the figures",
                                      counted(cell.runs() - cell.with_figures, "run", "runs"),
                                      cell.runs() - cell.with_figures == 1 ? "is" : "are"));
    }
    if (cell.values.size() == 1) {
        remarks.emplace_back(
            "nothing was measured: the faults ended before the warm-up did, or before there was a "
            "leader");
        return remarks;
    }
    for (const FigureChoice& choice : measured.figures) {
        const uint64_t runs = runs_with(cell, choice.figure);
        if (runs == 0 || runs == cell.with_figures) continue;
        remarks.push_back(fmt::format("only {} of {} runs have a value of {}", runs,
                                      cell.with_figures, choice.figure));
        break;
    }
    if (is_behind_rate(cell)) {
        remarks.emplace_back("too slow for this rate: latencies grew until the end");
    } else if (cell.load.messages == 0 && is_too_short(cell) &&  // a burst is meant to be short
               std::ranges::count(measured.figures, "throughput", &FigureChoice::figure) > 0) {
        remarks.emplace_back(
            "the measured time is less than 20 latencies, so the throughput is rough; set a longer "
            "duration");
    }
    const std::optional<Estimate> unanswered = cell.estimate_of("unanswered", {std::nullopt});
    const auto is_latency = [](const FigureChoice& choice) {
        return choice.figure.starts_with("read_") || choice.figure.starts_with("write_");
    };
    if (unanswered && unanswered->value > 0 && std::ranges::any_of(measured.figures, is_latency)) {
        remarks.push_back(fmt::format(
            "operations without an answer ({} a run) count with the time that they waited",
            number_text(unanswered->value, 2)));
    }
    return remarks;
}

std::string short_dimension(const std::string& dimension) {
    constexpr std::string_view kUsual = "options.";
    std::string name = dimension;
    for (auto at = name.find(kUsual); at != std::string::npos; at = name.find(kUsual, at)) {
        const bool begins_path = at == 0 || name[at - 1] == ':';
        if (begins_path) name.erase(at, kUsual.size());
        if (!begins_path) ++at;
    }
    return name;
}

std::string name_of(const Measured& measured, const MeasuredCell& cell,
                    const std::vector<std::size_t>& left_out) {
    std::string name;
    for (std::size_t i = 0; i < measured.dimensions.size(); ++i) {
        const std::string& dimension = measured.dimensions[i];
        if (std::ranges::count(left_out, i) > 0 || cell.coordinates[i].empty()) continue;
        if (dimension == "servers") {
            name += (name.empty() ? "" : ", ") + cell.coordinates[i] + " servers";
            continue;
        }
        const bool is_name = dimension == "scenario" || dimension == "variant" ||
                             dimension == "system" || dimension.contains(':');
        name += (name.empty() ? "" : ", ") + (is_name ? "" : short_dimension(dimension) + " ") +
                cell.coordinates[i];
    }
    return name;
}

std::string title_of_figure(const std::string& figure, const StepFigures& of_steps) {
    const FigureFacts facts = figure_facts(figure, of_steps);
    std::string words = facts.kind == FigureKind::OfStep ? figure : facts.words;
    std::replace(words.begin(), words.end(), '_', ' ');
    return *facts.unit == '\0' ? words : fmt::format("{} ({})", words, facts.unit);
}

std::string seeds_text(const Measured& measured) {
    const MeasuredCell& first = measured.cells.front();
    const auto differs = [&](const MeasuredCell& cell) { return cell.planned != first.planned; };
    if (std::ranges::any_of(measured.cells, differs)) return "the seeds of each scenario";
    if (first.planned == 1) return fmt::format("seed {}", first.first_seed);
    return fmt::format("seeds {}..{}", first.first_seed, first.first_seed + first.planned - 1);
}

}  // namespace wavetank
