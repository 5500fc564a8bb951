// `wavetank hunt`: new seeds for a given time. Another hunt in the same folder continues.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <set>

#include "core/base/text.h"
#include "reports/causes.h"
#include "reports/checks.h"
#include "reports/ci/overview_page.h"
#include "reports/reproduction.h"
#include "reports/result.h"
#include "sim/record/oracles.h"
#include "tools/runner/hunt/search.h"
#include "tools/runner/saved_failures.h"
#include "tools/wavetank/base/json_output.h"
#include "tools/wavetank/base/report_stand_ins.h"
#include "tools/wavetank/simulate/commands.h"
#include "tools/wavetank/simulate/executable_options.h"
#include "tools/wavetank/simulate/progress_line.h"
#include "tools/wavetank/simulate/report_files.h"
#include "tools/wavetank/simulate/runner_options.h"
#include "tools/wavetank/simulate/selection_options.h"

namespace wavetank {
namespace {

struct HuntRequest {
    Selection selection;
    HuntOptions options;
    std::string folder = "hunt";
    std::vector<std::string> others;  // to merge
    CiReports reports;
    std::string* json = nullptr;  // receives the result, if that is wanted
};

Result<HuntRequest> read_hunt_request(const Arguments& given) {
    HuntRequest request;
    Arguments with_swarm = given;
    if (given.words.empty()) with_swarm.options[option::kSwarm.name] = {""};
    Result<Selection> selection = read_selection(with_swarm, given.words);
    if (!selection.ok()) return selection.error();
    request.selection = std::move(selection.value());
    if (auto error = read_ci_reports(given, &request.reports)) return *error;
    request.options.guided = option::kGuided.in(given);
    if (request.options.guided && !request.selection.swarm) {
        return Error{
            "--guided varies the scenarios of the swarm; it cannot be used with a SCENARIO"};
    }
    if (option::kOut.in(given)) request.folder = option::kOut.text(given);
    if (option::kMergeAll.in(given)) request.others = option::kMergeAll.all(given);
    option::kDuration.read(given, &request.options.budget);
    option::kCauses.read(given, &request.options.causes);
    return request;
}

constexpr uint64_t kCurveParts = 10;
constexpr uint64_t kRunsForEstimates = 200;  // with fewer, almost everything is new

// Good and Turing: the share of what was seen once estimates the share of what is unseen.
std::string chance_of_more(const std::vector<KnownCause>& causes, uint64_t runs) {
    const auto once = static_cast<uint64_t>(std::count_if(
        causes.begin(), causes.end(), [](const KnownCause& known) { return known.runs == 1; }));
    if (once == 0) return fmt::format("a chance of less than 1 in {}", runs);
    return fmt::format("a chance of about {} in {}", once, runs);
}

// Whether a longer search of the same kind would reach more.
void print_novelty(const Program& program, const Novelty& novelty) {
    if (novelty.runs() < kRunsForEstimates) return;
    program.out << fmt::format(
        "\n      new combinations of rare code paths, in each tenth of this search:\n"
        "        {}\n      the next 100 runs: about {} more\n",
        fmt::join(novelty.curve(kCurveParts), " "), 100 * novelty.seen_once() / novelty.runs());
}

Overview::CauseRow row_of(const Runner& runner, const Hunt& hunt, const KnownCause& known) {
    Overview::CauseRow row{
        .key = known.cause,
        .oracle = known.oracle,
        .runs = known.runs,
        .shortest = fmt::format("{}, seed {}",
                                label_of(hunt.file_of(known.scenario), known.scenario), known.seed),
        .message = first_line_of(known.message)};
    if (known.file.empty()) return row;
    const SystemSetup system = runner.engine().system();
    row.command = fmt::format("{} run {}{}", shell_quoted(runner.options().program),
                              path_word(known.file), system.empty() ? "" : " " + words_of(system));
    const std::string page = page_of_cause(known.file);
    if (std::filesystem::exists(page)) row.pages.push_back({"its small scenario", page});
    return row;
}

// A cause of an earlier hunt counts like a failed run.
Overview overview_of(const Runner& runner, const Hunt& hunt, const std::vector<KnownCause>& causes,
                     const std::vector<FailedSeeds>& failures, uint64_t runs,
                     const Session& session) {
    const char* missing = session.interrupted ? "interrupted"
                          : runs == 0         ? "no run was judged"
                                              : "";
    Judgement judgement =
        judge({.failed = causes.size()}, session.requirements, missing, hunt.known());
    Overview overview{.verdict = judgement.verdict,
                      .headline = fmt::format("{} in {}", counted(causes.size(), "cause", "causes"),
                                              counted(runs, "run", "runs")),
                      .notes = hunt.known().lines(),
                      .scenarios = hunt.rows(),
                      .requirements = std::move(judgement.requirements)};
    uint64_t broken = 0;
    for (const Requirement& row : overview.requirements) {
        const bool is_broken = row.state == Requirement::State::Broken;
        if (row.kind == RequirementKind::OfRuns)
            overview.headline += is_broken ? "; a known failure is gone" : "; " + row.message;
        if (row.kind == RequirementKind::OfSeed && is_broken)
            overview.headline += "; a further run fails";
        if (row.kind == RequirementKind::OfLimit && is_broken) ++broken;
    }
    if (broken > 0)
        overview.headline += "; " + counted(broken, "limit is broken", "limits are broken");
    for (const KnownCause& known : causes) overview.causes.push_back(row_of(runner, hunt, known));
    overview.add(failures);
    for (Overview::ScenarioRow& row : overview.scenarios) {
        row.counts.failed = 0;  // those of earlier hunts count too
        for (const FailedSeeds& failed : row.failed) row.counts.failed += failed.runs;
    }
    return overview;
}

void print_cause(const Program& program, const Overview::CauseRow& cause, bool only_one) {
    const auto print = [&](const std::string& text) {
        for (const std::string& line : wrapped(text, text_columns(program) - 6)) {
            program.out << "      " << line << "\n";
        }
    };
    program.out << "\n";
    print(words_of_rule(cause.oracle, cause.verdict));
    print(cause.message);
    print(fmt::format("{}: {}; the shortest is {}", cause.oracle,
                      counted(cause.runs, "run", "runs"), cause.shortest));
    // A cluster that does not work names no defect, and no run tells whether it has one of its own.
    if (cause.oracle == kLivenessRule && !only_one) print("It may follow from another cause.");
    if (!cause.command.empty()) program.out << "        " << cause.command << "\n";
    for (const Overview::Link& page : cause.pages) {
        program.out << fmt::format("        {} shows it in a browser\n", page.path);
    }
}

// `stored`: the number of causes in the folder.
void print_results(const Program& program, const Overview& overview, const Hunt& hunt,
                   std::size_t stored) {
    program.out << verdict_word(overview.verdict, program.out_has_colour) << "  "
                << overview.headline << "\n";
    for (const Overview::CauseRow& cause : overview.causes)
        print_cause(program, cause, overview.causes.size() == 1);
    const std::size_t passing = hunt.passing().size();
    const std::size_t known = stored - std::min(stored, overview.causes.size() + passing);
    for (const auto& [count, words] :
         {std::pair{passing, "This program now passes"}, {known, "The known failures now cover"}}) {
        if (count == 0) continue;
        program.out << fmt::format("\n      {} {} of an earlier hunt.\n", words,
                                   counted(count, "cause", "causes"));
    }
}

std::optional<Error> run_with_progress(const Program& program, Hunt& hunt, Duration budget) {
    ProgressLine progress(program.err, program.err_is_terminal, 0, budget);
    return hunt.run({.progress = [&](const VerdictCounts& counts) { progress.show(counts); },
                     .new_cause =
                         [&](const Finding& finding) {
                             progress.line(fmt::format(
                                 "{}: a new cause; looking for a small scenario", finding.oracle));
                         },
                     .clear = [&] { progress.clear(); }});
}

std::string hunt_json(const Overview& overview, const std::vector<KnownCause>& causes,
                      uint64_t runs, const VerdictCounts& counts) {
    nlohmann::json all{{"version", kCommandJsonVersion},    {"verdict", name_of(overview.verdict)},
                       {"summary", overview.headline},      {"runs", runs},
                       {"unknown_runs", counts.unknown},    {"causes", nlohmann::json::array()},
                       {"limits", nlohmann::json::array()}, {"left_out", nlohmann::json::array()}};
    for (const KnownCause& cause : causes) {
        all["causes"].push_back({{"oracle", printable(cause.oracle)},
                                 {"message", printable(cause.message)},
                                 {"runs", cause.runs},
                                 {"scenario", printable(cause.scenario)},
                                 {"seed", std::to_string(cause.seed)},
                                 {"file", printable(cause.file)}});
    }
    for (const Requirement& result : overview.requirements) {
        if (result.kind == RequirementKind::OfRuns) continue;
        all[result.kind == RequirementKind::OfFile    ? "left_out"
            : result.kind == RequirementKind::OfLimit ? "limits"
                                                      : "notes"]
            .push_back({{"file", printable(result.file)},
                        {"name", printable(result.name)},
                        {"verdict", outcome_of(result)},
                        {"message", printable(result.message)}});
    }
    return all.dump(1) + "\n";
}

// Writes the reports, prints the result, and returns the exit code.
int report_hunt(const Program& program, const Runner& runner, const HuntRequest& request,
                Hunt& hunt, HuntResults& results, Session session) {
    const uint64_t runs = results.runs();
    const VerdictCounts& counts = hunt.counts();
    std::vector<KnownCause> causes = results.causes();
    const std::vector<FailedSeeds> failures = hunt.failures();
    if (const auto& error = results.read_error()) {
        program.err << error->message << "\n";
        return kExitNotWritten;
    }
    const std::size_t stored = causes.size();
    std::erase_if(causes, [&](const KnownCause& known) {
        return std::ranges::count(failures, known.cause, &FailedSeeds::cause) == 0;
    });
    Overview overview = overview_of(runner, hunt, causes, failures, runs, session);
    if (!session.system.empty()) overview.headline += "; with " + printable(session.system);
    overview.origin = origin_of(session);
    session.known = hunt.known();
    const CiReports& reports = request.reports;
    std::optional<std::string> problem;
    write_report(reports.junit_file, &problem, [&](std::ostream& out) {
        write_junit(out, session, overview, reports.junit_flavor);
    });
    write_report(reports.html_file, &problem, [&](std::ostream& out) {
        write_overview_page(out, overview, reports.html_file, stories_of(hunt.scenarios()));
    });
    if (request.json != nullptr) *request.json = hunt_json(overview, causes, runs, counts);
    print_results(program, overview, hunt, stored);
    if (program.out_width == 0) program.out << build_line(session);
    if (runs >= kRunsForEstimates) {
        program.out << fmt::format("\n      another cause in the next run: {}\n",
                                   chance_of_more(causes, runs));
    }
    print_novelty(program, hunt.novelty());
    const std::string lines = overview.notes + failure_lines(failures) +
                              result_lines(overview.requirements) +
                              note_lines(overview.requirements);
    if (!lines.empty()) program.out << "\n" << lines;
    if (problem) program.err << *problem << "\n";
    return problem && overview.verdict == Verdict::Pass ? kExitNotWritten
                                                        : exit_code(overview.verdict);
}

// The causes in the folder are tried again with their own Rafts, before and after each merge.
std::optional<Error> merge_others(Runner& runner, HuntResults& results,
                                  const std::vector<std::string>& others) {
    for (std::size_t i = 0;; ++i) {
        std::vector<LoadedScenario> files;
        for (const KnownCause& known : results.causes())
            files.push_back({.file = known.file, .text = known.text});
        if (auto error = apply_libraries(runner, &files, false)) return error;
        if (i == others.size()) return std::nullopt;
        const std::set<std::string> outdated = try_earlier_causes(runner, results, {}).passing;
        if (auto error = results.merge(others[i], outdated)) return error;
    }
}

Result<int> run_hunt(const Program& program, const Arguments& arguments, Runner& runner,
                     std::string* json) {
    Result<HuntRequest> request = read_hunt_request(arguments);
    if (!request.ok()) return request.error();
    request.value().json = json;
    const auto selected = load_selection(runner, request.value().selection);
    if (!selected.ok()) {
        program.err << selected.error().message << "\n";
        return kExitUsage;
    }
    if (!runner.libraries_of_files().empty())
        return Error{"these files are for several Rafts; give --system, or hunt them separately"};
    if (const auto problem = begin_reports(arguments, request.value().folder))
        return Error{*problem};
    Session session = session_from_now(runner);
    Result<HuntResults> results = HuntResults::open(request.value().folder);
    if (!results.ok()) {
        program.err << results.error().message << "\n";
        return kExitNotWritten;
    }
    if (auto error = merge_others(runner, results.value(), request.value().others)) return *error;
    HuntOptions options = request.value().options;
    options.shrinking = shown_trials(program, TrialLimits().budget, "leaves it to the next hunt");
    options.known = selected.value().known;
    options.known.set(option::kStrictKnown.in(arguments) ? KnownFailures::WhenGone::Fail
                                                         : KnownFailures::WhenGone::Tell);
    options.tally = {.requires_advice = option::kStrictNotes.in(arguments),
                     .requires_skipped = request.value().selection.strict_skipped,
                     .has_time_limit = true};
    Hunt hunt(runner, results.value(), selected.value().scenarios, options);
    const bool searches = request.value().others.empty();
    const std::optional<Error> lost = searches ? run_with_progress(program, hunt, options.budget)
                                               : write_pages_of_causes(runner, results.value());
    if (lost) {
        program.err << lost->message << "\n";
        return kExitNotWritten;
    }
    session.requirements = selected.value().skipped;
    for (const Requirement& row : session.requirements) {
        if (!results.value().add_problem(row)) return results.value().problem();
    }
    if (!searches) session.requirements.clear();  // they are among the problems
    Result<std::vector<Requirement>> rows =
        searches ? hunt.requirements() : results.value().problems();
    if (!rows.ok()) return rows.error();
    session.interrupted = runner.signal() != 0;
    std::ranges::move(rows.value(), std::back_inserter(session.requirements));
    const int code =
        report_hunt(program, runner, request.value(), hunt, results.value(), std::move(session));
    if (selected.value().unfit > 0)
        program.out << selected.value().unfit_words << "; 'run --details' says what they need\n";
    program.out << selected.value().left_out;
    return runner.signal() != 0 ? kExitSignal + runner.signal() : code;
}

}  // namespace

constexpr CommandRow kHuntRows[] = {
    row::text(R"(usage: wavetank hunt [SCENARIO...] [OPTIONS]

Searches for bugs with new seeds, for example overnight. Without SCENARIO, each
seed generates a random scenario (the swarm). Failures are grouped by cause.
Each cause gets a small scenario that reproduces it, and an HTML page.

)"),
    row::option(option::kDuration, "TIME", "how long to search; default: 10m"),
    row::option(option::kCauses, "N", "stop after N different causes; default: 5"),
    row::option(option::kOut, "DIR", "results folder, extended by later hunts; default: hunt"),
    row::option(option::kMergeAll, "DIR", "do not search; add the results of DIR (repeatable)"),
    row::option(option::kGuided, "", "half of the runs mutate a run that reached new states"),
    row::option(option::kJobs, "N", "use N processes; default: the number of cores"),
    row::output(option::kJunit, "write JUnit XML", unless_scenario),
    row::output(option::kHtml, "write a page with all causes", unless_scenario),
    row::option(option::kSystem, "LIBRARY", "as for 'run'; give each library its own --out"),
    row::text(R"(
examples:
  wavetank hunt --duration 8h
  wavetank hunt leader_crash --duration 5m --causes 1
)"),
    row::more(),
    row::text("\nmore options:\n"),
    kJsonRow,
    row::as_for_run(option::kUpgrade),
    row::like(kExecutableOptions),
    row::as_for_run(option::kNoConformance),
    row::as_for_run(option::kSet),
    row::as_for_run(option::kTimeout),
    row::as_for_run(option::kFilter),
    row::as_for_run(option::kExclude),
    row::as_for_run(option::kKnownFailure),
    row::as_for_run(option::kEndAtKnown),
    row::as_for_run(option::kStrictKnown),
    row::as_for_run(option::kStrictNotes),
    row::as_for_run(option::kStrictSkipped),
    row::as_for_run(option::kJunitFlavor),
    row::text(R"(
Shrinking and explaining each new cause takes up to an extra minute. A known
failure is counted, but is not reported as a cause.

exit code: 0 no run failed, and the scenarios of earlier causes pass; 1 there
are causes; 2 a run was not judged, or something was not tested; 64 wrong
usage; 74 the folder cannot be used, or a report could not be written
)"),
};

constexpr CommandTable kHuntCommand{
    .name = "hunt",
    .summary = "search for bugs with new seeds, and save the failures",
    .rows = kHuntRows,
    .run = [](const Program& program, const Arguments& arguments) {
        return run_with_runner_and_json(program, arguments, run_hunt);
    }};

}  // namespace wavetank
