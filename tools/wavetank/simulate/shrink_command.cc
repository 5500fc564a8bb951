// `wavetank shrink`.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "core/base/output_file.h"
#include "core/base/streams/inert_output.h"
#include "core/base/text.h"
#include "core/process/signal_guard.h"
#include "reports/causes.h"
#include "reports/reproduction.h"
#include "tools/runner/shrink/shrink.h"
#include "tools/wavetank/base/output_kinds.h"
#include "tools/wavetank/simulate/commands.h"
#include "tools/wavetank/simulate/executable_options.h"
#include "tools/wavetank/simulate/runner_options.h"
#include "tools/wavetank/simulate/selection_options.h"

namespace wavetank {
namespace {

struct ShrinkRequest {
    ChosenRun run;
    std::string file;
    Duration budget = TrialLimits().budget;
};

Result<ShrinkRequest> read_shrink_request(const Arguments& given) {
    ShrinkRequest request;
    Result<ChosenRun> run = read_chosen_run(given);
    if (!run.ok()) return run.error();
    request.run = std::move(run.value());
    request.file = option::kTo.text(given);
    option::kDuration.read(given, &request.budget);
    return request;
}

// The command that runs the small scenario.
std::string command_for(const Runner& runner, const std::string& file) {
    std::string command = fmt::format("{} run {}", runner.options().program, path_word(file));
    if (!runner.engine().system().empty()) command += " " + words_of(runner.engine().system());
    return command;
}

Result<int> run_shrink(const Program& program, const Arguments& arguments, Runner& runner) {
    Result<ShrinkRequest> request = read_shrink_request(arguments);
    if (!request.ok()) return request.error();
    const std::string& file = request.value().file;
    const auto selected = load_selection(runner, request.value().run.selection);
    if (!selected.ok()) {
        program.err << selected.error().message << "\n";
        return kExitUsage;
    }
    const Result<Selected> scenario = the_scenario(selected.value(), &request.value().run);
    if (!scenario.ok()) return scenario.error();
    if (std::error_code other; !std::filesystem::equivalent(file, scenario.value().file, other)) {
        if (auto error = refuse_other_kind("--to", file, OutputKind::ShrunkScenario)) return *error;
    }
    std::optional<std::string> unwritable = file.empty() ? std::nullopt : make_folder_of(file);
    if (!unwritable && !file.empty()) unwritable = check_writable(file);
    if (unwritable) {
        program.err << *unwritable << "\n";
        return kExitNotWritten;
    }
    const uint64_t seed = *request.value().run.seed;
    const Setup setup = setup_of(runner.engine(), scenario.value(), seed);

    const SignalGuard signals(SignalGuard::Second::Ends);  // until the result is written
    const SmallestScenario smallest =
        shrink(runner, scenario.value(), seed, shown_trials(program, request.value().budget));
    const int code = runner.signal() != 0 ? kExitSignal + runner.signal() : kExitPassed;
    if (smallest.text.empty()) {
        if (code != kExitPassed) return code;
        const Finding* unknown = main_finding(smallest.original);
        if (unknown == nullptr && first_known(smallest.original) != nullptr) {
            program.err << fmt::format(
                "seed {} has only a known failure; to shrink that, leave out --known-failure, or "
                "give --set known_failure=\n",
                seed);
            return kExitFailed;
        }
        program.err << fmt::format(
            "seed {} does not fail{}\n", seed,
            unknown == nullptr ? "" : "; its verdict is unknown: " + printable(unknown->message));
        return kExitFailed;
    }
    const std::vector<std::string_view> lines = lines_of(smallest.text);
    const auto is_content = [](std::string_view line) { return !line.starts_with('#'); };
    program.err << fmt::format(
        "from {} to {} lines, {}\n", lines_of(runner.engine().print(setup)).size(),
        std::count_if(lines.begin(), lines.end(), is_content), smallest.figures);
    program.err << fmt::format("the file has {}, and takes about {} on one core\n",
                               counted(smallest.runs, "seed", "seeds"), rounded(smallest.time));
    if (smallest.is_cut_short) {
        program.err << (code == kExitPassed
                            ? "the time ran out; a longer --duration may find a smaller scenario\n"
                            : "interrupted; a smaller scenario may exist\n");
    }
    if (file.empty()) {
        InertOutput::as(OutputFormat::Textproto, program.out) << smallest.text << std::flush;
        return code;
    }
    if (const auto problem = write_whole(file, smallest.text)) {
        // The search may have taken long.
        InertOutput::as(OutputFormat::Textproto, program.out) << smallest.text << std::flush;
        program.err << *problem << "\n";
        return kExitNotWritten;
    }
    program.out << "run it with:\n  " << command_for(runner, file) << std::endl;
    return code;
}

}  // namespace

constexpr CommandRow kShrinkRows[] = {
    row::text(R"(usage: wavetank shrink SCENARIO --seed N [OPTIONS]
       wavetank shrink --swarm --seed N [OPTIONS]
       wavetank shrink FAILURE_FOLDER [OPTIONS]

Finds the smallest scenario that fails like this run, with its random faults as
steps. It is a regression test, with enough seeds. FAILURE_FOLDER is a folder of
'run --out'. The seed may also precede the scenario, without --seed.

)"),
    row::output(option::kTo, "write the scenario to this file instead of printing it"),
    row::option(option::kDuration, "TIME", "the time limit of the search; default: 1m"),
    row::option(option::kJobs, "N", "use N processes; default: the number of cores"),
    row::as_for_run(option::kSystem),
    row::as_for_run(option::kUpgrade),
    row::like(kExecutableOptions),
    row::as_for_run(option::kNoConformance),
    row::as_for_run(option::kCheckDeterminism),
    row::as_for_run(option::kMatrix),
    row::as_for_run(option::kRow),
    row::as_for_run(option::kSet),
    row::as_for_run(option::kTimeout),
    row::as_for_run(option::kKnownFailure),
    row::as_for_run(option::kEndAtKnown),
    row::text(R"(
examples:
  wavetank shrink --swarm --seed 267
  wavetank shrink out/leader_crash-seed-7 --to lost_write.textproto

exit code: 0 the scenario was found, 1 the run does not fail, or the application
breaks its contract, 64 wrong usage or file, 74 the file could not be written,
130 Ctrl-C, with the smallest scenario so far
)"),
    row::unlisted(option::kSwarm),
    row::unlisted(option::kSeed),
};

constexpr CommandTable kShrinkCommand{
    .name = "shrink",
    .summary = "find the smallest scenario that fails in the same way",
    .rows = kShrinkRows,
    .run = [](const Program& program, const Arguments& arguments) {
        return run_with_runner(program, arguments, run_shrink);
    }};

}  // namespace wavetank
