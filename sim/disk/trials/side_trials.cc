#include "sim/disk/trials/side_trials.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>

#include "core/backup/founding.h"
#include "core/base/hash.h"
#include "sim/disk/recovered_difference.h"
#include "sim/observe/differences.h"

namespace wavetank {
namespace {

// About the number of calls that change the disk.
constexpr uint64_t kCallsOfPlainStart = 16;
constexpr uint64_t kCallsOfMove = 48;
constexpr uint64_t kCallsOfRecovery = 16;

}  // namespace

SideTrial::SideTrial(Setup setup, const SimDisk::Contents& files)
    : setup_(std::move(setup)),
      disk_(setup_.seed, {.short_writes = true, .garbage = true}),
      vfs_(disk_, fmt::format("wavetank_trial_{}", fmt::ptr(&disk_))) {
    disk_.replace_contents(files);
}

Result<Recovered> SideTrial::start(const Settings& settings) {
    const Opened opened = setup_.open(disk_, vfs_.name(), settings);
    if (!opened.ok()) return opened.error();
    return opened.value()->recover();
}

bool SideTrial::interrupt(uint64_t calls, const std::function<void()>& work) {
    disk_.list_calls_in(&calls_);
    disk_.die_after(1 + below(mix(setup_.seed, 1), calls), SimDisk::Counted::Changes);
    work();
    const bool is_complete = !disk_.dead();
    disk_.crash();
    disk_.list_calls_in(nullptr);
    return is_complete;
}

std::optional<StorageDefect> SideTrial::judge(const std::string& trial,
                                              const Result<Recovered>& found,
                                              const Recovered& expected) const {
    if (found.ok() && same(found.value(), expected)) return std::nullopt;
    StorageDefect defect{.what = "fails a trial on a copy of its disk: " + trial + ", it ",
                         .written = words_of_state(expected)};
    if (found.ok()) {
        defect.what += "starts with another state; the difference is in: " +
                       differing_parts({.found = found.value(), .written = expected});
        defect.found = words_of_state(found.value()) + differences(found.value(), expected);
    } else {
        defect.what += "refuses the disk: " + found.error().message;
    }
    if (!calls_.empty()) defect.written += fmt::format("; the trial {}", fmt::join(calls_, ", "));
    return defect;
}

std::optional<StorageDefect> SideTrial::lose_file(const std::string& name) {
    (void)disk_.remove(name);
    const Result<Recovered> found = start(setup_.settings);
    if (!found.ok()) return std::nullopt;
    return judge("without the file " + name.substr(name.rfind('/') + 1), found, setup_.written);
}

// The operator may take the new setting back before the second start.
std::optional<StorageDefect> SideTrial::interrupt_start(bool moves_log) {
    Settings first = setup_.settings;
    first.log_files ^= moves_log;
    const std::string work = !moves_log        ? "a start"
                             : first.log_files ? "the move of its log into files"
                                               : "the move of its log into the database";
    std::optional<Result<Recovered>> found;
    if (interrupt(moves_log ? kCallsOfMove : kCallsOfPlainStart, [&] { found = start(first); })) {
        if (auto defect = judge("in " + work, found.value(), setup_.written)) return defect;
    }
    const Settings& second = below(mix(setup_.seed, 2), 2) == 0 ? first : setup_.settings;
    return judge("after a power cut in " + work, start(second), setup_.written);
}

std::optional<StorageDefect> SideTrial::interrupt_recovery() {
    const Recovered& old = setup_.written;
    Opened opened = setup_.open(disk_, vfs_.name(), setup_.settings);
    const Result<Recovered> before = opened.ok() ? opened.value()->recover() : opened.error();
    if (auto defect = judge("before a disaster recovery", before, old)) return defect;
    const NewCluster cluster{.number = setup_.settings.cluster + 1,
                             .members = Configuration::of_voters({setup_.server}),
                             .after_term = old.hard_state.current_term};
    const SavedState state{.last = {.index = old.base.index.plus(old.entries.size()),
                                    .term = old.hard_state.current_term},
                           .data = std::string(1 + below(mix(setup_.seed, 2), 4096), 's')};
    std::optional<Error> error;
    const bool is_complete = interrupt(kCallsOfRecovery, [&] {
        error = found(*opened.value(), setup_.server, cluster, state);
        opened.value().reset();
    });
    if (is_complete && error) return judge("in a disaster recovery", *error, old);
    const char* trial = "after a power cut in a disaster recovery";
    const Result<Recovered> founder = start({cluster.number, setup_.settings.log_files});
    if (founder.ok() || !error) return judge(trial, founder, founder_of(cluster, state));
    return judge(trial, start(setup_.settings), old);
}

}  // namespace wavetank
