#include "sim/disk/trials/side_trials.h"

#include <fmt/ranges.h>

#include "core/base/hash.h"
#include "sim/disk/recovered_difference.h"
#include "sim/disk/sim_vfs.h"
#include "sim/observe/differences.h"

namespace wavetank {
namespace {

// About the number of calls that change the disk.
constexpr uint64_t kCallsOfPlainStart = 16;
constexpr uint64_t kCallsOfMove = 48;

std::optional<StorageDefect> judge_trial(const std::string& trial, const Result<Recovered>& found,
                                         const Recovered& written) {
    StorageDefect defect{.what = "fails a trial on a copy of its disk: " + trial,
                         .written = words_of_state(written)};
    if (!found.ok()) {
        defect.what += ", it refuses the disk: " + found.error().message;
        return defect;
    }
    const std::string parts = differing_parts({.found = found.value(), .written = written});
    if (parts.empty()) return std::nullopt;
    defect.what += ", it starts with another state; the difference is in: " + parts;
    defect.found = words_of_state(found.value()) + differences(found.value(), written);
    return defect;
}

}  // namespace

std::optional<StorageDefect> try_lost_file(const SideTrial& trial, const std::string& name) {
    SimDisk disk(trial.seed);
    disk.replace_contents(trial.files);
    (void)disk.remove(name);
    const SimVfs vfs(disk, "wavetank_trial");
    const Result<Recovered> found = trial.start(disk, vfs.name(), trial.log_files);
    if (!found.ok()) return std::nullopt;
    return judge_trial("without the file " + name, found, trial.written);
}

std::optional<StorageDefect> try_interrupted_start(const SideTrial& trial, bool moves_log) {
    std::vector<std::string> calls;
    SimDisk disk(trial.seed, {.short_writes = true, .garbage = true});
    disk.replace_contents(trial.files);
    const SimVfs vfs(disk, "wavetank_trial");
    const std::string work = moves_log ? "the move of its log" : "a start";
    disk.list_calls_in(&calls);
    disk.die_after(1 + below(mix(trial.seed, 1), moves_log ? kCallsOfMove : kCallsOfPlainStart),
                   SimDisk::Counted::Changes);
    const Result<Recovered> first = trial.start(disk, vfs.name(), trial.log_files != moves_log);
    auto defect = disk.dead() ? std::nullopt : judge_trial("in " + work, first, trial.written);
    if (defect) return defect;
    disk.crash();
    disk.list_calls_in(nullptr);
    // The operator may take the new setting back.
    const bool log_files = trial.log_files != (moves_log && below(mix(trial.seed, 2), 2) == 0);
    defect = judge_trial("after a power cut in " + work, trial.start(disk, vfs.name(), log_files),
                         trial.written);
    if (defect) defect->written += fmt::format("; the trial {}", fmt::join(calls, ", "));
    return defect;
}

}  // namespace wavetank
