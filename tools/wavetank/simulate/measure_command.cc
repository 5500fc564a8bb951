// `wavetank measure`: runs scenarios over a grid of settings, and prints and draws their figures.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <list>
#include <sstream>

#include "core/process/subprocess.h"
#include "core/text/text_file.h"
#include "reports/measure/measured_change.h"
#include "reports/measure/measured_data.h"
#include "reports/measure/measured_plot.h"
#include "reports/measure/measured_rows.h"
#include "reports/measure/measured_tables.h"
#include "reports/results/result_file.h"
#include "tools/runner/executable/executable_trial.h"
#include "tools/runner/executable/saved_executable.h"
#include "tools/runner/executable/system_file.h"
#include "tools/runner/measure/measuring.h"
#include "tools/runner/saved_failures.h"
#include "tools/runner/simulation_engine.h"
#include "tools/wavetank/base/json_output.h"
#include "tools/wavetank/base/output_kinds.h"
#include "tools/wavetank/base/plot_file.h"
#include "tools/wavetank/base/report_stand_ins.h"
#include "tools/wavetank/simulate/baseline_options.h"
#include "tools/wavetank/simulate/commands.h"
#include "tools/wavetank/simulate/executable_options.h"
#include "tools/wavetank/simulate/progress_line.h"
#include "tools/wavetank/simulate/run_request.h"
#include "tools/wavetank/simulate/runner_options.h"

namespace wavetank {
namespace measure_command {
namespace {

std::string help_of_figures() {
    std::string figures;
    for (const FigureFacts& figure : kFigures) {
        figures += fmt::format("  {:<20}  {}\n", figure.name, title_of_figure(figure.name, {}));
    }
    return figures;
}

struct Format {
    const char* name;
    std::string (*render)(const Measured&);  // null for the text, which needs a width
};
constexpr Format kFormats[] = {{"text", nullptr},
                               {"markdown", measured_markdown},
                               {"csv", measured_csv},
                               {"json", measured_json}};

struct Output {
    const Format* format = kFormats;
    std::string plot;  // empty: none
    PlotKind kind = PlotKind::Fitting;
    CiReports reports = {};
};

Result<Output> read_output(const Arguments& given) {
    Output output{.plot = option::kPlot.text(given)};
    if (option::kFormat.in(given)) {
        const auto is_it = [&](const Format& format) {
            return option::kFormat.text(given) == format.name;
        };
        output.format = std::find_if(std::begin(kFormats), std::end(kFormats), is_it);
    }
    if (output.format == std::end(kFormats)) {
        return Error{fmt::format("--format is '{}'; it can be text, markdown, csv or json",
                                 option::kFormat.text(given))};
    }
    if (option::kKind.text(given) == "cumulative") output.kind = PlotKind::Cumulative;
    if (option::kKind.text(given) == "curve") output.kind = PlotKind::Curve;
    if (option::kKind.in(given) && (output.kind == PlotKind::Fitting || !option::kPlot.in(given))) {
        return Error{"--kind is cumulative or curve, and needs --plot"};
    }
    const auto render = output.format->render;
    if (option::kBeside.in(given) && (render == measured_csv || render == measured_json)) {
        return Error{
            "CSV and JSON have only the simulated figures, so leave out --beside; `bench show` "
            "prints the real ones"};
    }
    if (auto error = read_ci_reports(given, &output.reports)) return *error;
    if (!option::kPlot.in(given)) return output;
    if (auto error = check_plot_file(output.plot)) return *error;
    return output;
}

// The values of --system, which the runner of our core must not see.
constexpr ListOption kLibraries{"libraries"};

// The values of an option that may be repeated, each of which may be a list.
std::vector<std::string> listed(const Arguments& given, const ListOption& option) {
    std::vector<std::string> words;
    for (const std::string& list : option.all(given)) {
        std::istringstream stream(list + ",");
        for (std::string word; std::getline(stream, word, ',');) words.push_back(word);
    }
    return words;
}

Result<MeasureRequest> read_request(const Arguments& given) {
    if (given.words.empty())
        return Error{"which scenario? Give a name such as failover, or a file"};
    MeasureRequest request{.scenarios = {},
                           .changes = read_changes(given),
                           .variants = option::kVariant.all(given),
                           .figures = listed(given, option::kFigure),
                           .limits = option::kLimit.all(given)};
    const Result<KnownOptions> known = read_known(given);
    if (!known.ok()) return known.error();
    request.known = known.value();
    request.strict_known = option::kStrictKnown.in(given);
    SeedRange seeds;
    option::kSeed.read(given, &seeds.first);
    seeds.last = seeds.first;
    if (read_number("", option::kSeeds.text(given), {.min = 2}).ok()) {
        return Error{fmt::format("write --seeds 1..{0} for {0} seeds, or --seed {0} for one",
                                 option::kSeeds.text(given))};
    }
    if (auto error = read_option(given, option::kSeeds.name, &seeds)) return *error;
    if (seeds.last - seeds.first >= kRunsMax) {
        return Error{fmt::format("--seeds are too many; at most {} at once", kRunsMax)};
    }
    if (option::kSeed.in(given) || option::kSeeds.in(given)) {
        request.seeds = {.first = seeds.first, .count = seeds.last - seeds.first + 1};
    }
    return request;
}

// Another Raft, with the runner of its runs.
struct Library {
    Library(const SystemSetup& system, const Runner& like)
        : engine(make_machine<KvMachine>, system, like.engine().conformance()),
          runner(engine, like.options()) {}
    SimulationEngine engine;
    Runner runner;
};

// "student" for "build/libstudent.so", and "libraft" for "libraft_adapter.so".
std::string name_of_library(const std::string& path) {
    constexpr std::string_view kEnding = "_adapter";
    std::string name = std::filesystem::path(path).stem().string();
    if (name.ends_with(kEnding)) return name.substr(0, name.size() - kEnding.size());
    return name.starts_with("lib") && name.size() > 3 ? name.substr(3) : name;
}

// That of the files, with the options that `given` has; nothing if there is none.
Result<std::optional<SystemSetup>> executable_to_measure(const SystemSetup& given,
                                                         const std::vector<LoadedScenario>& files,
                                                         Duration timeout) {
    std::optional<SystemSetup> untried;
    for (const LoadedScenario& file : files) {
        ScenarioOrigin origin = origin_of(file.text);
        if (given.is_executable()) origin = with_block_of_system(origin, file.file);
        if (origin.executable.command.empty()) continue;
        const Result<SystemSetup> own = with_options(origin, given);
        if (!own.ok()) return Error{printable("'" + file.file + "' " + own.error().message)};
        if (untried && untried->executable != own.value().executable)
            return Error{"these files have different executables; measure them separately"};
        untried = own.value();
    }
    if (!untried && !given.is_executable()) return untried;
    const auto system = load_executable(untried.value_or(given).executable, "", timeout);
    if (!system.ok()) return system.error();
    return std::optional(system.value());
}

Result<Runner*> add_library(const Program& program, const std::string& path, const Runner& core,
                            std::list<Library>* libraries) {
    if (!program.examples.empty())
        return Error{"--system is only for the key-value store of `wavetank`"};
    if (path.empty()) return Error{"--system is empty; give a library"};
    // With --exec, the other options describe that command.
    Executable options = core.engine().system().executable;
    if (!options.command.empty()) options = {.folders = options.folders};
    const Result<SystemSetup> system =
        load_system_file({.library = path, .upgrade = std::nullopt}, options);
    if (!system.ok()) return system.error();
    return &libraries->emplace_back(system.value(), core).runner;
}

// The server that this command starts, with the clients of --exec.
Result<Runner*> add_command(Arguments given, const std::string& command,
                            const std::vector<LoadedScenario>& files, const Runner& core,
                            std::list<Library>* libraries) {
    given.options[option::kExec.name] = {command};
    const Result<Executable> executable = read_executable(given);
    if (!executable.ok()) return executable.error();
    const auto system =
        executable_to_measure({.executable = executable.value()}, files, core.options().timeout);
    if (!system.ok()) return system.error();
    return &libraries->emplace_back(system.value().value(), core).runner;
}

// Two versions of the user's Raft are compared with each other, and not with our core.
std::optional<Error> leave_out_core(const BaselineOptions& baseline,
                                    std::vector<MeasuredSystem>* systems) {
    if (!baseline.is_command && !is_system_file(baseline.path)) return std::nullopt;
    std::erase_if(*systems,
                  [](const auto& each) { return each.runner->engine().system().empty(); });
    if (!systems->empty()) return std::nullopt;
    return Error{printable(fmt::format(
        "--baseline '{}' needs --system or --exec, for the Raft that is compared with it",
        baseline.path))};
}

// Without --system, the libraries of saved failures take its place.
Result<std::vector<MeasuredSystem>> read_systems(const Program& program, const Arguments& given,
                                                 const std::vector<LoadedScenario>& files,
                                                 Runner& core, std::list<Library>* libraries) {
    std::vector<std::string> paths = listed(given, kLibraries);
    for (const LoadedScenario& file : files) {
        const ScenarioOrigin origin = origin_of(file.text);
        if (auto error = apply_checks(core, origin, file.file)) return *error;
        if (!origin.upgrade.empty()) return Error{"measure cannot repeat a run with --upgrade"};
        if (origin.system.empty() || kLibraries.in(given) || option::kExec.in(given)) continue;
        const Result<std::string> path = find_library(origin.system, origin, file.file);
        if (!path.ok()) return path.error();
        if (std::ranges::count(paths, path.value()) == 0) paths.push_back(path.value());
    }
    std::vector<MeasuredSystem> systems;
    if (!option::kNoCore.in(given)) {
        const bool is_core = !option::kExec.in(given);
        systems.push_back(
            {"wavetank", is_core ? &core : &libraries->emplace_back(SystemSetup(), core).runner});
    }
    const SystemSetup options = core.engine().system();
    const bool is_replaced = kLibraries.in(given) && !options.is_executable();
    const auto executable = is_replaced
                                ? std::optional<SystemSetup>()
                                : executable_to_measure(options, files, core.options().timeout);
    if (!executable.ok()) return executable.error();
    if (auto error = refuse_options(options.executable);
        error && !executable.value() && paths.empty())
        return *error;
    if (const std::optional<SystemSetup>& system = executable.value())
        systems.push_back({"executable", &libraries->emplace_back(*system, core).runner});
    for (const std::string& path : paths) {
        const Result<Runner*> runner = add_library(program, path, core, libraries);
        if (!runner.ok()) return runner.error();
        const std::string name = name_of_library(path);
        const bool is_used = std::ranges::count(systems, name, &MeasuredSystem::name) > 0;
        systems.push_back({is_used ? path : name, runner.value()});
    }
    if (systems.empty()) return Error{"--no-core needs --system or --exec"};
    return systems;
}

// A library or an application has no commit that Wavetank knows, so a digest of its bytes names it.
std::string build_text(const Program& program, const std::vector<MeasuredSystem>& systems) {
    std::string text = to_string(systems.front().runner->options().build);
    for (const auto& [name, runner] : systems) {
        const bool is_core = runner->engine().system().empty();
        if (is_core && program.examples.empty()) continue;
        text += fmt::format("; {} {}", is_core ? "application" : name,
                            digest_text(runner->digest_of_tested()));
    }
    return text;
}

Result<Measured> measure_with_progress(const Program& program, const Arguments& given,
                                       const MeasureRequest& request, Measuring& measuring) {
    if (const auto problem = begin_reports(given, "")) return Error{*problem};
    ProgressLine progress(program.err, program.err_is_terminal, measuring.planned(), {});
    Result<Measured> measured =
        measuring.run([&](const VerdictCounts& counts) { progress.show(counts); });
    progress.clear();
    if (measured.ok()) measured.value().build = build_text(program, request.systems);
    return measured;
}

// The JSON of another build for the same runs. It gets our files, and not those of its own library.
Result<std::string> json_of_build(const std::string& program, const Arguments& given,
                                  const std::vector<LoadedScenario>& files) {
    Arguments passed = given;
    for (const char* own :
         {option::kBaseline.name, option::kLossMax.name, option::kFormat.name, option::kPlot.name,
          option::kKind.name, option::kByServers.name, option::kBeside.name, option::kJson.name,
          option::kJunit.name, option::kJunitFlavor.name})
        passed.options.erase(own);
    std::vector<std::string> words = {program, "measure", "--json=-"};
    for (const auto& [name, values] : passed.options) {
        const std::string spelled = name == kLibraries.name ? option::kSystems.name : name;
        for (const std::string& value : values)
            words.push_back("--" + spelled + (value.empty() ? "" : "=" + value));
    }
    for (const LoadedScenario& file : files) words.push_back(file.file);
    if (const auto problem = begin_reports(given, "")) return Error{*problem};
    const Result<ProgramResult> ended = run_to_end({.setup = {.words = words, .tied = true}});
    if (!ended.ok()) return ended.error();
    if (ended.value().code <= kExitUnknown) return ended.value().output;
    return Error{fmt::format("its `measure` ended with the exit code {}", ended.value().code)};
}

// Reads the table of --baseline, or makes it with the scenarios of `request`.
Result<std::string> json_of_baseline(const Program& program, const Arguments& given,
                                     const BaselineOptions& baseline, MeasureRequest request,
                                     const Runner& core) {
    if (!baseline.program.empty()) return json_of_build(baseline.program, given, request.scenarios);
    if (!baseline.is_command && !is_system_file(baseline.path))
        return read_text_file(baseline.path, {.name = "results", .bytes_max = 1 << 28});
    std::list<Library> libraries;
    const Result<Runner*> runner =
        baseline.is_command ? add_command(given, baseline.path, request.scenarios, core, &libraries)
                            : add_library(program, baseline.path, core, &libraries);
    if (!runner.ok()) return runner.error();
    request.systems = {
        {baseline.is_command ? "executable" : name_of_library(baseline.path), runner.value()}};
    Result<Measuring> measuring = Measuring::plan(request);
    if (!measuring.ok()) return measuring.error();
    const Result<Measured> measured =
        measure_with_progress(program, given, request, measuring.value());
    if (runner.value()->signal() != 0) return Error{"its runs were interrupted"};
    return measured.ok() ? Result<std::string>(measured_json(measured.value())) : measured.error();
}

// An empty table without --baseline.
Result<StoredTable> read_baseline(const Program& program, const Arguments& given,
                                  const BaselineOptions& baseline, const MeasureRequest& request,
                                  const Runner& core) {
    if (baseline.path.empty()) return StoredTable();
    const Result<std::string> json = json_of_baseline(program, given, baseline, request, core);
    Result<StoredTable> table = json.ok() ? parse_measured_json(json.value()) : json.error();
    if (!table.ok()) {
        const std::string kept = baseline.path + kKeptTableEnding;
        return Error{printable("--baseline " + baseline.path + ": " + table.error().message +
                               (is_table(kept) ? "; an earlier table is in " + kept : ""))};
    }
    if (table.value().build.empty()) table.value().build = baseline.build;
    return table;
}

// The results of `bench` that --beside names.
Result<std::optional<NamedThroughput>> read_real(const Arguments& given, const Measured& planned) {
    if (!option::kBeside.in(given)) return std::optional<NamedThroughput>();
    const std::string file = option::kBeside.text(given);
    Result<ThroughputSession> session = bench::read_result_file(file);
    if (!session.ok()) return Error{"--beside: " + session.error().message};
    if (has_a_load_of(session.value(), planned))
        return std::optional(NamedThroughput{file, std::move(session.value())});
    const ThroughputCell& load = planned.cells.front().load;
    return Error{printable(fmt::format(
        "--beside: '{}' has none of the simulated loads. This measures the first one: bench "
        "cluster --servers {} --payload {} --concurrency {}{}{}",
        file, load.servers, load.payload_bytes, load.concurrency,
        load.messages > 0 ? fmt::format(" --messages {}", load.messages) : "",
        load.rate > 0 ? fmt::format(" --rate {}", load.rate) : ""))};
}

// Returns the exit code.
int report(const Program& program, const Measured& measured, const Output& output,
           Session session) {
    const bool is_text = output.format == kFormats;
    program.out << (is_text ? measured_text(measured, text_columns(program))
                            : output.format->render(measured));
    (is_text ? program.out : program.err)
        << measured_verdict(measured, is_text && program.out_has_colour) << std::flush;
    session.requirements = results_of(measured);
    session.known = measured.known;
    std::optional<std::string> problem;
    write_report(output.reports.junit_file, &problem, [&](std::ostream& out) {
        write_junit(out, session, output.reports.junit_flavor);
    });
    if (problem) program.err << *problem << "\n";
    const Verdict verdict = verdict_of(measured);
    const int code = problem && verdict == Verdict::Pass ? kExitNotWritten : exit_code(verdict);
    if (output.plot.empty()) return code;
    const PlotSource source{
        .script =
            [&](const std::string& name) { return measured_plot(measured, output.kind, name); },
        .page = [&](const std::string& figure) { return measured_page(measured, figure); }};
    const std::optional<Error> error = draw_plot(program, output.plot, source);
    if (error) program.err << error->message << "\n";
    return error && code == kExitPassed ? kExitNotWritten : code;
}

Result<int> measure_and_report(const Program& program, const Arguments& arguments, Runner& runner,
                               std::string* json) {
    Result<MeasureRequest> request = read_request(arguments);
    if (!request.ok()) return request.error();
    const Result<Output> output = read_output(arguments);
    if (!output.ok()) return output.error();
    const Result<BaselineOptions> baseline = read_baseline_options(arguments);
    if (!baseline.ok()) return baseline.error();
    Result<LoadedScenarios> loaded = load_scenarios(runner.engine(), arguments.words);
    if (loaded.ok()) request.value().scenarios = std::move(loaded.value().scenarios);
    std::list<Library> libraries;
    const auto systems =
        read_systems(program, arguments, request.value().scenarios, runner, &libraries);
    if (!systems.ok()) return systems.error();
    request.value().systems = systems.value();
    if (auto error = leave_out_core(baseline.value(), &request.value().systems);
        error && loaded.ok())
        return *error;
    request.value().strict_notes = option::kStrictNotes.in(arguments);
    Result<Measuring> measuring = loaded.ok() ? Measuring::plan(request.value()) : loaded.error();
    if (!measuring.ok()) {
        program.err << measuring.error().message << "\n";
        return kExitUsage;
    }
    const auto real = read_real(arguments, measuring.value().so_far());
    if (!real.ok()) return real.error();
    const auto before =
        read_baseline(program, arguments, baseline.value(), request.value(), runner);
    if (!before.ok()) return before.error();
    const Session session = session_from_now(runner);
    Result<Measured> measured =
        measure_with_progress(program, arguments, request.value(), measuring.value());
    if (!measured.ok()) return measured.error();
    measured.value().in_detail = option::kDetails.in(arguments);
    measured.value().by_servers = option::kByServers.in(arguments);
    measured.value().real = real.value();
    if (const BaselineOptions& old = baseline.value(); !old.path.empty())
        measured.value().comparison =
            changes_since(before.value(), old.path, measured.value(), old.loss_max);
    if (json != nullptr) *json = measured_json(measured.value());
    const int code = report(program, measured.value(), output.value(), session);
    for (const MeasuredSystem& system : systems.value()) {
        if (system.runner->signal() != 0) return kExitSignal + system.runner->signal();
    }
    return code;
}

// Adds what --by-servers stands for, as far as the user has not chosen it.
void add_defaults_by_servers(Arguments* arguments) {
    if (arguments->words.empty()) arguments->words = {"message_count", "payload_size"};
    const auto chooses_servers = [&](const ListOption& option) {
        return std::ranges::any_of(option.all(*arguments), [](const std::string& each) {
            return (":" + each.substr(0, each.find('=')) + ":").contains(":servers:");
        });
    };
    if (!chooses_servers(option::kVary) && !chooses_servers(option::kSet))
        arguments->options[option::kVary.name].emplace_back("servers=3,5,7,13");
    arguments->options[option::kFigure.name] = {"throughput"};
}

// The first runner is that of our core, so it must not see --system.
Result<int> run_with_core(const Program& program, const Arguments& given) {
    Arguments arguments = given;
    if (option::kByServers.in(given)) add_defaults_by_servers(&arguments);
    if (auto system = arguments.options.extract(option::kSystems.name)) {
        arguments.options[kLibraries.name] = system.mapped();
    }
    return run_with_runner_and_json(program, arguments, measure_and_report);
}

}  // namespace
}  // namespace measure_command

constexpr CommandRow kMeasureRunsRows[] = {
    row::text(R"(usage: wavetank measure SCENARIO... [OPTIONS]
       wavetank measure --by-servers    (throughput of 3, 5, 7 and 13 servers)

Runs scenarios in the simulator with many seeds, and prints figures such as
throughput, latency and failover time. Every run is checked. The same command
gives the same table on every machine. The library has failover, throughput,
three_regions and figure_16 for this (docs/measure.md).

)"),
    row::option(option::kSet, "PATH=VALUE", "change a setting of the scenario; may be repeated"),
    row::option(option::kVary, "PATH=A,B,...",
                "print a row for each value, or for each combination"),
    row::option(option::kSeeds, "A..B", "the seeds; default: from the file, or 1..100"),
    row::option(option::kFigure, "LIST", "the figures to show: throughput,write_p99,..., or all"),
    row::option(option::kLimit, "'F.p99 < X'", "fail unless this holds, as in 'outage.max < 1s'"),
    row::option(option::kSystems, "LIBRARY", "also measure this Raft library; may be repeated"),
    row::option(option::kBaseline, "FILE", "compare with stored JSON, a library or another build"),
    row::output(option::kPlot, "plot the figures: .svg, .pdf, .png or .html"),
    row::text(R"(
examples:
  wavetank measure failover --vary servers=3,5,9 --plot failover.svg
  wavetank measure throughput --vary network.latency=1ms,10ms --set servers=5
)"),
    row::more(),
    row::like(kExecutableOptions),
    row::text("\nmore options:\n"),
    row::option(option::kLossMax, "PERCENT",
                "with --baseline: FAIL if a figure is worse by more than this, and UNKNOWN if the "
                "seeds cannot tell"),
    row::option(option::kByServers, "",
                "show the throughput with a column for 3, 5, 7 and 13 servers, as `bench` does; "
                "without a SCENARIO, in the message-count table and the payload table"),
    row::option(option::kBeside, "FILE",
                "with --by-servers: also show the real figures of the same loads, from this result "
                "file of `bench cluster`"),
    row::option(option::kFormat, "NAME", "text (default), markdown, csv or json"),
    row::option(option::kSeed, "N", "only this seed"),
    row::option(option::kVariant, "NAME", "only this variant of the file; may be repeated"),
    row::option(option::kDetails, "", "show every figure with median, mean, p99 and maximum"),
    row::option(option::kKind, "KIND",
                "with --plot: only cumulative distributions (cumulative), or only figures against "
                "the first varied setting (curve)"),
    row::option(option::kNoCore, "", "with --system: omit Wavetank's own Raft"),
    row::output(option::kJunit,
                "write JUnit XML: a test for the runs of each row, and one for each limit",
                unless_scenario),
    kJsonRow,
    row::as_for_run(option::kJunitFlavor),
    row::as_for_run(option::kKnownFailure),
    row::as_for_run(option::kEndAtKnown),
    row::as_for_run(option::kStrictKnown),
    row::as_for_run(option::kStrictNotes),
    row::as_for_run(option::kJobs),
    row::as_for_run(option::kTimeout),
    row::as_for_run(option::kNoConformance),
    row::as_for_run(option::kCheckDeterminism),
    row::text(R"(
settings:
  servers=5                         any field of docs/scenario-reference.md
  options.heartbeat_interval=20ms   in a block; strings need no quotes
  network.latency=2ms               a constant time instead of a distribution
  'disk.write={ uniform { max: "1ms" } }'   a whole block
  'step[3].after=1s'                the third one; step[NAME] by label or name
  'link[+]={ ... }'                 append a block
  nemesis=                          clear this field
  @FILE                             settings from a file, one per line
  --vary A:B=1:2,3:4                two settings that change together

figures, from the end of the warm-up until the faults end:
)"),
    row::text(measure_command::help_of_figures),
    row::text(R"(  NAME                  what a step measures: a time, a metric, or a fraction

A figure has a value for each seed. read_latency and write_latency have one for
each operation of all seeds. FIGURE.median, .mean, .min, .max, .p99, .p99.9 and
so on are statistics of these values.

exit code: 0 all runs passed and all limits hold, 1 a run or a limit failed, 2
unknown, 64 wrong usage or file, 74 a file could not be written, 130 Ctrl-C
)"),
    row::conflict(option::kSeed, option::kSeeds),
    row::conflict(option::kByServers, option::kDetails),
    row::conflict(option::kByServers, option::kFigure),
    row::conflict(option::kByServers, option::kKind),
    row::needs(option::kBeside, option::kByServers),
    row::needs(option::kLossMax, option::kBaseline),
};

constexpr CommandTable kMeasureRunsCommand{
    .name = "measure",
    .summary = "simulate a cluster, and show throughput, latency, failover",
    .rows = kMeasureRunsRows,
    .run = measure_command::run_with_core};

}  // namespace wavetank
