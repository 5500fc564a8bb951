// `wavetank run`: checks the request, and loads the scenarios.
#include <fmt/format.h>

#include "core/base/output_file.h"
#include "core/base/streams/inert_output.h"
#include "core/base/text.h"
#include "scenarios/generate/matrix.h"
#include "scenarios/language/parse.h"
#include "scenarios/language/warnings.h"
#include "tools/wavetank/base/json_output.h"
#include "tools/wavetank/base/report_stand_ins.h"
#include "tools/wavetank/simulate/commands.h"
#include "tools/wavetank/simulate/report_files.h"
#include "tools/wavetank/simulate/run_request.h"
#include "tools/wavetank/simulate/run_session.h"
#include "tools/wavetank/simulate/runner_options.h"

namespace wavetank {
namespace {

Result<int> print_scenario(const Program& program, const Runner& runner, const RunRequest& request,
                           const SelectedScenarios& selected) {
    const bool drawn = !selected.scenarios[0].setup;
    const uint64_t seeds = drawn ? request.seeds.size() : 1;
    if (selected.scenarios.size() != 1 || seeds != 1) {
        return Error{
            fmt::format("--print-scenario is for a single one, but there are {}; "
                        "choose one {}",
                        std::max<uint64_t>(seeds, selected.scenarios.size()),
                        drawn                      ? "--seed"
                        : request.selection.matrix ? "--row"
                                                   : "file")};
    }
    const Selected& scenario = selected.scenarios[0];
    const Setup setup = setup_of(runner.engine(), scenario, request.seeds[0]);
    const std::string text = runner.engine().print(setup);
    ScenarioOrigin origin = origin_of(scenario.text.value_or(text));
    // Without its command, the file would pass on Wavetank's own Raft.
    if (setup.system.is_executable()) {
        origin.system.clear();
        origin.executable = setup.system.executable;
        origin.upgrade = setup.system.upgrade;
    }
    InertOutput::as(OutputFormat::Textproto, program.out)
        << with_origin(text, origin, setup.is_edited);
    return kExitPassed;
}

// Settings that cannot work may be the reason why a scenario does not pass.
std::string warnings_of_only(const std::vector<Selected>& scenarios) {
    const std::optional<Setup>& setup = scenarios[0].setup;
    if (scenarios.size() != 1 || !setup) return "";
    std::string text;
    for (const std::string& warning : setup_warnings(*setup)) text += "warning: " + warning + "\n";
    return text;
}

std::string help_of_factors() {
    constexpr std::size_t kFactorWidth = 55;
    std::string factors;
    for (const MatrixFactor& factor : matrix_factors()) {
        const std::vector<std::string> lines = wrapped(factor.words, kFactorWidth);
        factors += fmt::format("  {:<22} {}\n", factor.name, lines.at(0));
        for (std::size_t i = 1; i < lines.size(); ++i) {
            factors += fmt::format("  {:<22} {}\n", "", lines[i]);
        }
    }
    return factors;
}

Result<int> run(const Program& program, const Arguments& arguments, Runner& runner,
                const JsonOut& json_out) {
    if (option::kReal.in(arguments) && !runner.engine().system().real)
        return Error{"--real is for the command `run` of a program that has real servers"};
    Result<RunRequest> request = read_run_request(arguments);
    if (!request.ok()) return request.error();
    auto selected = load_selection(runner, request.value().selection);
    if (!selected.ok()) {
        program.err << selected.error().message << "\n";
        return kExitUsage;
    }
    const uint64_t runs = RunPlan(selected.value().scenarios, chosen_seeds(request.value())).size();
    if (request.value().print_scenario) {
        return print_scenario(program, runner, request.value(), selected.value());
    }
    if (!request.value().trace_file.empty() && runs != 1) {
        return Error{
            fmt::format("--trace is for a single run, but there are {}; choose one "
                        "scenario and one --seed",
                        runs)};
    }
    request.value().json_out = json_out;
    const std::string& failures = request.value().out_directory;
    std::optional<std::string> problem = failures.empty() ? std::nullopt : make_folder(failures);
    if (!problem) problem = begin_reports(arguments, failures);
    if (problem) {
        program.err << *problem << "\n";
        return kExitUsage;
    }
    const std::string warnings = warnings_of_only(selected.value().scenarios);
    const int code =
        RunSession(program, runner, std::move(request.value()), std::move(selected.value())).run();
    if (code == kExitFailed || code == kExitUnknown) program.err << warnings;
    return code;
}

Result<int> run_with_output(const Program& program, const Arguments& arguments) {
    const auto command = [&](const Program& shown, const JsonOut& json_out) {
        return run_with_runner(shown, arguments,
                               [&](const Program&, const Arguments&, Runner& runner) {
                                   return run(shown, arguments, runner, json_out);
                               });
    };
    return prints_only_json(arguments) ? run_without_text(program, command) : command(program, {});
}

}  // namespace

constexpr CommandRow kRunRows[] = {
    row::text(R"(usage: wavetank run SCENARIO... [OPTIONS]
       wavetank run --swarm [OPTIONS]

Runs and checks scenarios. SCENARIO is a path, or a file or folder of the
library (leader_crash, elections). --swarm generates one from each seed.

)"),
    row::option(option::kSystem, "LIBRARY", "test your own Raft; 'wavetank new system' starts one"),
    row::option(option::kExec, "COMMAND",
                "test your server as it is shipped (docs/executables.md)"),
    row::option(option::kSeed, "N", "only this seed; default: the file's seeds, or 1"),
    row::option(option::kSeeds, "18,30..50", "these plus the file's seeds; fresh: 1000 new seeds"),
    row::option(option::kFilter, "TEXT", "only the scenarios with this text in their names"),
    row::option(option::kDuration, "TIME", "start new runs for this long, such as 30s, 10m or 8h"),
    row::option(option::kStopOnFailure, "", "start no more runs after the first failure"),
    row::option(option::kDetails, "", "print all figures and findings"),
    row::option(option::kOut, "DIR", "write a folder for each run that did not pass"),
    row::output(option::kJunit, "write JUnit XML for a CI system", unless_scenario),
    row::output(option::kHtml, "write a page with all runs, which links to these folders",
                unless_scenario),
    row::text(R"(
examples:
  wavetank run leader_crash --seed 7
  wavetank run scenarios/library --seeds 1..100 --junit out/junit.xml
)"),
    row::more(),
    row::text("\nmore options:\n"),
    row::option(option::kExclude, "TEXT",
                "skip scenarios with this text in their names. Like --filter, it is repeatable and "
                "accepts * and ?"),
    row::option(option::kKnownFailure, "RULE",
                "or 'RULE: PART OF ITS MESSAGE': this failure is expected, and the run continues; "
                "may be repeated. Also available as a scenario field; see docs/ci.md"),
    row::option(option::kEndAtKnown, "",
                "end a run at a known failure, so that it causes no further failures"),
    row::option(option::kStrictKnown, "", "fail if a known failure does not occur in any run"),
    row::option(option::kStrictNotes, "",
                "the verdict is unknown if there is advice, such as that the random faults leave "
                "clients no time"),
    row::option(option::kStrictSkipped, "",
                "the verdict is unknown if the system cannot run all of a scenario in a folder; a "
                "file that you name is always required"),
    row::option(option::kSet, "PATH=VALUE",
                "change a setting of the scenarios, such as servers=5; 'wavetank measure "
                "--help=all' shows all forms"),
    row::option(option::kVary, "PATH=A,B,...",
                "run them with each of these values; several --vary: with each combination"),
    row::option(option::kMatrix, "SCENARIO...",
                "run each scenario with option combinations that cover every pair of values. A "
                "scenario keeps its own loss if it has matrix { leave_out: \"loss\" }"),
    row::option(option::kReal, "",
                "run the scenarios on real processes, with TCP and real disks, one run at a time; "
                "see docs/real-runs.md"),
    row::option(option::kHosts, "A,B,C", "with --real: on these hosts, over ssh"),
    row::option(option::kDir, "DIR",
                "with --real: the folder for the servers' data; default: the temporary folder"),
    row::option(option::kUpgrade, "NEW",
                "with --system or --exec: a rolling upgrade; each server runs this library or "
                "command after its first restart, and the recovery restarts the others one by one"),
    row::option(
        option::kClient, "KIND:PORT",
        "with --exec: the protocol of its clients, which is line, etcd, http or maelstrom; default "
        "line:27000"),
    row::option(option::kClientExec, "COMMAND",
                "with --exec: your program that runs beside each server, listens on the port of "
                "--client, and speaks the server's own protocol"),
    row::option(option::kHttp, "NAME=TEXT",
                "with --client http: a request or an answer, such as 'read=GET /kv/{key}' or "
                "'value=200 {value}'; may be repeated"),
    row::option(option::kStatus, "PATTERN",
                "with --exec: a line of its log, such as 'became {role} at term {term}'; may be "
                "repeated"),
    row::option(option::kSetup, "COMMAND",
                "with --exec: your command that runs first, and is repeated until it succeeds. "
                "This and the next three may be repeated; see docs/workloads.md"),
    row::option(option::kWorkload, "COMMAND",
                "with --exec: your command that runs during the faults, until the file "
                "/run/recovered exists; the exit status 0 passes, 2 cannot tell, and 1 fails"),
    row::option(option::kFault, "COMMAND",
                "with --exec: an operator's command, which the swarm runs at random moments for "
                "the server {ip}"),
    row::option(option::kCheck, "COMMAND",
                "with --exec: your command that runs after the recovery, and is judged like a "
                "workload"),
    row::option(option::kRead, "DIR",
                "a real folder that an executable may read, besides the current one and its "
                "runtime; may be repeated"),
    row::option(option::kNoConformance, "",
                "check only safety and liveness, not conformance to Wavetank's own Raft; for Raft "
                "variants (docs/checks.md)"),
    row::option(option::kRow, "N", "only this row of the matrix"),
    row::option(option::kPrintScenario, "", "print the chosen scenario as a file, and run nothing"),
    row::option(
        option::kCheckDeterminism, "",
        "repeat each run, also in a new process, and fail with the first event that differs"),
    row::option(option::kJobs, "N", "number of worker processes; default: number of cores"),
    row::option(option::kTimeout, "TIME",
                "wall-clock limit per run; default 120s, and 15m for an executable. At the limit, "
                "a run that is stuck in one event fails, and a slow run is unknown"),
    row::option(option::kShard, "I/N", "divide the seeds into N equal parts, and run only part I"),
    row::option(option::kMerge, "DIR",
                "run nothing; read the results of all parts, which --json wrote to DIR/*.json. If "
                "runs are missing, the verdict is unknown"),
    row::option(option::kCoverage, "", "also print how many runs reached each rare code path"),
    row::option(option::kQuiet, "",
                "print only the verdict, the notes, a line for each failing file, and a command "
                "for each cause"),
    row::option(option::kKeep, "N",
                "--out keeps only the N shortest runs of each cause, or all, and moves older "
                "folders to DIR/earlier"),
    row::option(option::kJunitFlavor, "F",
                "strict (default), or gitlab: with file names and output"),
    row::output(option::kJson, "also write the results as JSON; - prints only that",
                unless_scenario),
    row::output(option::kTrace, "write every event as a line of JSON; only for one run",
                unless_scenario),
    row::output(
        option::kDigests,
        "write a line \"scenario seed digest\" for each run, to compare two builds with diff",
        unless_scenario),
    row::text(R"(
--details prints the lines "verdict ..." and "digest ..." last, for scripts. For
a scenario in a folder that --out wrote, the default is the seed that failed. If
SCENARIO is -, it is read from standard input.

factors of the matrix:
)"),
    row::text(help_of_factors),
    row::text(R"(
more examples:
  wavetank run --swarm --duration 10m --seeds fresh
  wavetank run --swarm --duration 10m --seeds 5000..
  wavetank run my.textproto --seeds 1..50 --check-determinism
  wavetank run --swarm --seed 17 --print-scenario > seventeen.textproto
  wavetank run --matrix scenarios/library/general --seeds 1..20
  wavetank run out/my-seed-17

exit code: 0 passed, 1 failed, 2 unknown (and no failure), 64 wrong usage or
file, 74 passed, but a report could not be written, 130 Ctrl-C
)"),
    row::unlisted(option::kSwarm),
    row::conflict(option::kSeed, option::kSeeds),
    row::conflict(option::kDetails, option::kQuiet),
    row::needs(option::kKeep, option::kOut, ", in which the folders are kept"),
    row::needs(option::kHosts, option::kReal),
    row::needs(option::kDir, option::kReal),
    row::conflict(option::kMerge, option::kDuration),
    row::conflict(option::kMerge, option::kCoverage),
    row::conflict(option::kMerge, option::kTrace),
    row::conflict(option::kReal, option::kSwarm),
    row::conflict(option::kReal, option::kMatrix),
    row::conflict(option::kReal, option::kSystem),
    row::conflict(option::kReal, option::kExec),
    row::conflict(option::kReal, option::kUpgrade),
    row::conflict(option::kReal, option::kCheckDeterminism),
    row::conflict(option::kReal, option::kDigests),
    row::conflict(option::kReal, option::kCoverage),
    row::conflict(option::kReal, option::kMerge),
};

constexpr CommandTable kRunCommand{.name = "run",
                                   .summary = "run scenarios with many seeds, and check every run",
                                   .rows = kRunRows,
                                   .run = run_with_output};

}  // namespace wavetank
