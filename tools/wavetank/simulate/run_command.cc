// `wavetank run`: checks the request, and loads the scenarios.
#include <fmt/format.h>

#include "core/base/text.h"
#include "reports/stored/failure_folder.h"
#include "scenarios/language/warnings.h"
#include "tools/wavetank/simulate/commands.h"
#include "tools/wavetank/simulate/run_request.h"
#include "tools/wavetank/simulate/run_session.h"
#include "tools/wavetank/simulate/runner_options.h"

namespace wavetank {
namespace {

// Returns nothing if all reports can be written. Checked first, so that an error does not appear
// only after the last run.
std::optional<std::string> try_reports(const RunRequest& request) {
    std::optional<std::string> problem;
    if (!request.out_directory.empty()) problem = make_folder(request.out_directory);
    for (const std::string* path :
         {&request.reports.junit_file, &request.reports.html_file, &request.json_file,
          &request.trace_file, &request.digests_file}) {
        if (!problem) problem = try_report(*path);
    }
    return problem;
}

Result<int> print_scenario(const Program& program, const RunRequest& request,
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
    program.out << program.engine->print(
        setup_of(*program.engine, selected.scenarios[0], request.seeds[0]));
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

constexpr const char* kRunHelp = R"(usage: wavetank run SCENARIO... [OPTIONS]
       wavetank run --swarm [OPTIONS]

Runs scenarios with many seeds and checks every run. SCENARIO is the name of a
scenario or folder of the library (leader_crash, elections), or a path. --swarm
makes a random scenario from each seed.

  --seed N           only this seed; default: those that the file names, or 1
  --seeds 18,30..50  these, and those of the file; fresh: 1000 new seeds
  -k, --filter TEXT  only the scenarios with this text in their names
  --for TIME         start new runs for this time, such as 30s, 10m or 8h
  --stop-on-failure  start no more runs after the first failure
  --details          print all figures and findings
  --out DIR          write a folder for each run that did not pass
  --junit FILE       write JUnit XML for a CI system
  --html FILE        write a page with all runs, which links to these folders

examples:
  wavetank run leader_crash --seed 7
  wavetank run scenarios/library --seeds 1..100 --junit out/junit.xml
)";

Result<int> run(const Program& program, const Arguments& arguments, Runner& runner) {
    Result<RunRequest> request = read_run_request(arguments);
    if (!request.ok()) return request.error();
    auto selected = load_selection(*program.engine, request.value().selection);
    if (!selected.ok()) {
        program.err << selected.error().message << "\n";
        return kExitUsage;
    }
    const uint64_t runs = RunPlan(selected.value().scenarios, chosen_seeds(request.value())).size();
    if (request.value().print_scenario) {
        return print_scenario(program, request.value(), selected.value());
    }
    if (!request.value().trace_file.empty() && runs != 1) {
        return Error{
            fmt::format("--trace is for a single run, but there are {}; choose one "
                        "scenario and one --seed",
                        runs)};
    }
    if (const auto problem = try_reports(request.value())) {
        program.err << *problem << "\n";
        return kExitUsage;
    }
    const std::string warnings = warnings_of_only(selected.value().scenarios);
    const int code =
        RunSession(program, runner, std::move(request.value()), std::move(selected.value())).run();
    if (code == kExitFailed || code == kExitUnknown) program.err << warnings;
    return code;
}

}  // namespace

const Subcommand kRunCommand{
    .name = "run",
    .summary = "run scenarios with many seeds, and check every run",
    .options =
        "system= upgrade= no-conformance swarm matrix row= print-scenario seed= seeds= shard= "
        "set=+ vary=+ merge= jobs= "
        "timeout= for= "
        "stop-on-failure filter=+ exclude=+ known-failure=+ end-at-known strict-known keep= html= "
        "check-determinism coverage details quiet out= junit= junit-flavor= json= trace= digests=",
    .run = [](const Program& program,
              const Arguments& arguments) { return run_with_runner(program, arguments, run); },
    .help = kRunHelp,
    .more_help = more_run_help};

}  // namespace wavetank
