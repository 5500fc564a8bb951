// A command that does not have one of these options gets its default.
#include "tools/wavetank/simulate/runner_options.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <thread>

#include "core/base/text.h"
#include "reports/result.h"
#include "tools/runner/executable/system_file.h"
#include "tools/wavetank/base/build_info.h"
#include "tools/wavetank/base/json_output.h"
#include "tools/wavetank/base/option_names.h"
#include "tools/wavetank/simulate/executable_options.h"
#include "tools/wavetank/simulate/progress_line.h"

namespace wavetank {
namespace {

constexpr Duration kExecutableTimeout = seconds(900);

enum class RunnerUse : uint8_t { Judges, Shows };

Result<RunnerOptions> read_runner_options(const Program& program, const Arguments& arguments,
                                          RunnerUse use) {
    RunnerOptions options{
        .program = program.name,
        .build = build_info(),
        .machine = program.machine,
        .jobs = std::max(1U, std::thread::hardware_concurrency()),
        .waits_for_slow_runs = use == RunnerUse::Shows && !option::kTimeout.in(arguments),
        .check_determinism = option::kCheckDeterminism.in(arguments),
        .conformance = !option::kNoConformance.in(arguments)};
    option::kJobs.read(arguments, &options.jobs);
    option::kTimeout.read(arguments, &options.timeout);
    if (!option::kTimeout.in(arguments)) options.timeout_of_executables = kExecutableTimeout;
    if (use == RunnerUse::Shows) return options;
    options.on_long_run = [&program](Duration timeout) {
        program.err << fmt::format(
            "the run has not ended yet; it is stopped after {} (--timeout)\n", to_string(timeout));
    };
    return options;
}

Result<SystemSetup> read_system(const Program& program, const Arguments& arguments) {
    if (auto both = exclusive(arguments, option::kSystem, option::kExec)) return *both;
    const Result<Executable> executable = read_executable(arguments);
    if (!executable.ok()) return executable.error();
    if (!option::kSystem.in(arguments) && !option::kExec.in(arguments)) {
        if (option::kUpgrade.in(arguments)) return Error{"--upgrade needs --system or --exec"};
        return SystemSetup{.executable = executable.value()};
    }
    if (!program.examples.empty()) {
        return Error{fmt::format("--{} is only for the key-value store of `wavetank`",
                                 option::kExec.in(arguments) ? "exec" : "system")};
    }
    Duration timeout = kRunTimeout;
    option::kTimeout.read(arguments, &timeout);
    // A file may add its client and patterns, so the trial run comes later (saved_failures.h).
    if (option::kExec.in(arguments))
        return SystemSetup{.upgrade = option::kUpgrade.text(arguments),
                           .executable = executable.value()};
    LibraryPaths paths{.library = option::kSystem.text(arguments)};
    if (option::kUpgrade.in(arguments)) paths.upgrade = option::kUpgrade.text(arguments);
    if (paths.library.empty()) return Error{"--system is empty; give a library"};
    if (paths.upgrade == "") return Error{"--upgrade is empty; give a library"};
    return load_system_file(paths, executable.value(), timeout);
}

// Returns the exit code.
int print_broken_contract(const Program& program, const Finding& broken) {
    program.out << verdict_word(broken.verdict(), program.out_has_colour)
                << (broken.verdict() == Verdict::Fail
                        ? "  the application breaks the rules for replication"
                        : "  the check of the application did not finish")
                << "; nothing was simulated\n";
    const std::string message = printable(broken.message);
    for (const std::string_view line : lines_of(message)) {
        for (const std::string& part : wrapped(line, text_columns(program) - 6)) {
            program.out << "      " << part << "\n";
        }
    }
    return exit_code(broken.verdict());
}

Result<int> with_runner(const Program& program, const Arguments& arguments,
                        const CommandFunction& command, RunnerUse use) {
    const Result<RunnerOptions> options = read_runner_options(program, arguments, use);
    if (!options.ok()) return options.error();
    const Result<SystemSetup> system = read_system(program, arguments);
    if (!system.ok()) return system.error();
    Runner runner(*program.engine, options.value());
    const bool is_given = !system.value().empty() || system.value().executable != Executable();
    if (auto error = refuse_options(system.value().executable);
        error && (program.engine->system().real || !program.examples.empty()))
        return *error;
    if ((is_given || !options.value().conformance) && !program.engine->system().real)
        runner.use_system(system.value());
    const std::optional<Finding> broken =
        use == RunnerUse::Judges ? runner.check_application() : std::nullopt;
    if (runner.signal() != 0) return kExitSignal + runner.signal();
    if (!broken) return command(program, arguments, runner);
    return print_broken_contract(program, *broken);
}

}  // namespace

Result<int> run_with_runner(const Program& program, const Arguments& arguments,
                            const CommandFunction& command) {
    return with_runner(program, arguments, command, RunnerUse::Judges);
}

Result<int> run_with_runner_and_json(const Program& program, const Arguments& arguments,
                                     CommandWithJson command) {
    return run_with_json(program, arguments, [&](const Program& shown, std::string* json) {
        return run_with_runner(shown, arguments,
                               [&](const Program&, const Arguments&, Runner& runner) {
                                   return command(shown, arguments, runner, json);
                               });
    });
}

Result<int> show_with_runner(const Program& program, const Arguments& arguments,
                             const CommandFunction& command) {
    return with_runner(program, arguments, command, RunnerUse::Shows);
}

TrialLimits shown_trials(const Program& program, Duration budget, const char* interruption) {
    const auto line =
        std::make_shared<ProgressLine>(program.err, program.err_is_terminal, 0, budget);
    const auto show = [line, budget, interruption](const std::string& figures) {
        if (figures.empty()) return line->clear();
        line->show(fmt::format("searching: {} of at most {}; Ctrl-C {}", figures, rounded(budget),
                               interruption));
    };
    return {.budget = budget, .show = show};
}

}  // namespace wavetank
