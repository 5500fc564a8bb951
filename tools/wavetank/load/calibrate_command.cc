// `wavetank calibrate`: the times of this machine as settings for scenarios.
#include <fmt/format.h>

#include <filesystem>

#include "core/base/output_file.h"
#include "core/base/text.h"
#include "core/process/temporary_folder.h"
#include "scenarios/language/settings.h"
#include "tools/throughput/calibration.h"
#include "tools/throughput/machine.h"
#include "tools/throughput/sitting.h"
#include "tools/throughput/wavetank_system.h"
#include "tools/wavetank/base/end_by_signal.h"
#include "tools/wavetank/base/output_kinds.h"
#include "tools/wavetank/load/commands.h"

namespace wavetank {
namespace {

Result<int> run_calibrate(const Program& program, const Arguments& arguments) {
    if (!arguments.words.empty()) {
        return Error{fmt::format("'{}' belongs to no option", arguments.words[0])};
    }
    Duration duration = kCalibrationTime;
    option::kDuration.read(arguments, &duration);
    const Result<TemporaryFolder> folder = TemporaryFolder::make(
        "bench", option::kDir.in(arguments) ? option::kDir.text(arguments) : ".");
    if (!folder.ok()) return folder.error();
    const std::string directory = folder.value().path();
    bench::LocalWavetank servers(
        {.program = std::filesystem::read_symlink("/proc/self/exe").string(),
         .directory = directory,
         .examples = program.examples});
    const EndBySignal signals(program.err, directory, "nothing was written");
    const Result<std::vector<std::string>> settings =
        bench::calibrate({*program.engine, servers, directory, duration, program.err});
    if (!settings.ok()) {
        program.err << settings.error().message << "\n";
        return kExitFailed;
    }
    std::string text = fmt::format("{} and bench cluster --calibration FILE.\n", kCalibrationTitle);
    text += fmt::format("{}{}\n", kSettingsVersionMark, kSettingsVersion);
    for (const auto& [name, words] : bench::machine_conditions()) {
        text += fmt::format("# {}: {}\n", name, words);
    }
    for (const std::string& setting : settings.value()) text += setting + "\n";
    program.out << text << std::flush;
    const auto problem =
        option::kTo.in(arguments) ? write_whole(option::kTo.text(arguments), text) : std::nullopt;
    if (problem) program.err << *problem << "\n";
    return problem ? kExitNotWritten : kExitPassed;
}

}  // namespace

constexpr CommandRow kCalibrateRows[] = {
    row::text(R"(usage: wavetank calibrate [OPTIONS]

Measures the timings that the simulator needs to model this machine: a disk
sync, and a server's CPU time per event-loop turn, sync,
message and byte. Prints them as scenario settings. It starts real clusters of
three and seven servers, and needs an idle machine for about a minute.

)"),
    row::output(option::kTo, "write the settings to this file"),
    row::option(option::kDir, "DIR",
                "the folder for the servers' data, which selects the disk to measure; default: the "
                "current folder"),
    row::option(option::kDuration, "TIME", "how long each load lasts; default 1s"),
    row::text(R"(
examples:
  wavetank calibrate --to here.settings
  wavetank measure throughput --set @here.settings --vary servers=3,5,7
  wavetank bench cluster --delay 2ms --predict --calibration here.settings

exit code: 0 measured, 1 the servers did not work, 64 wrong usage, 74 the file
could not be written
)"),
};

constexpr CommandTable kCalibrateCommand{
    .name = "calibrate",
    .summary = "measure this machine, so that the simulator can model it",
    .rows = kCalibrateRows,
    .run = run_calibrate};

}  // namespace wavetank
