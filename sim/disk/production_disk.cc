// Keeps the storage and its model in step, and draws where a crash interrupts the storage.
#include "sim/disk/production_disk.h"

#include <algorithm>
#include <iterator>
#include <vector>

#include "core/base/hash.h"

namespace wavetank {
namespace {

// A plain commit is a write and a sync. One with a snapshot has twice as many calls, and a new file
// of the log or a checkpoint adds many more.
constexpr uint64_t kCallsOfCommits[] = {2, 4, 8, 24};
constexpr uint64_t kCallsOfStart = 24;

bool has_several_parts(const Write& write) {
    const bool parts[] = {write.hard_state.has_value(),    !write.pieces.empty(),
                          write.snapshot.has_value(),      write.compaction.has_value(),
                          write.truncate_from.has_value(), !write.append.empty()};
    return std::count(std::begin(parts), std::end(parts), true) > 1;
}

}  // namespace

ProductionDisk::ProductionDisk(const Setup& setup)
    : NodeDisk(setup),
      host_({.server = setup.server,
             .seed = draw(ChanceKind::SqliteDisk, 0),
             .log_files = setup.quality.storage == StorageKind::LogFiles,
             .powersafe_overwrite = setup.quality.powersafe_overwrite,
             .report = setup.report,
             .trace = setup.trace,
             .sizes = setup.sizes},
            setup.initial, setup.snapshot) {}

std::optional<Recovered> ProductionDisk::open() {
    SqliteHost::Found found = host_.recover(contents_);
    state_ = found.state;
    if (!found.recovered.ok() || found.state != DiskState::Sound) return std::nullopt;
    return std::move(found.recovered.value());
}

void ProductionDisk::submit(Write& write) {
    host_.submit(write);
    contents_.submit(write);
}

WriteId ProductionDisk::sync(std::size_t count) {
    WriteId last;
    if (!host_.sync(count)) return last;
    for (std::size_t i = 0; i < count; ++i) last = contents_.sync_one();
    host_.compare(contents_);
    return last;
}

std::optional<EntryRange> ProductionDisk::read_entries(LogIndex first, uint32_t count) {
    return host_.read_entries(first, count);
}

std::optional<Payload> ProductionDisk::read_snapshot(LogIndex index, Payload::Part part) {
    return host_.read_snapshot(index, part);
}

// Writes with several parts are rare, so most crashes that can fall into one of them do.
void ProductionDisk::draw_interruption(uint64_t bits, SqliteHost::Crash& crash) const {
    enum Choice : uint64_t { Aims, Target, Whole, More, Length, Call, InStart, CallOfStart };
    const auto choose = [bits](Choice choice, uint64_t count) {
        return below(mix(bits, choice), count);
    };
    const std::vector<Write>& queue = host_.queue();
    std::vector<std::size_t> targets;
    for (std::size_t i = 0; i < queue.size(); ++i) {
        if (has_several_parts(queue[i])) targets.push_back(i);
    }
    std::size_t target = crash.whole;
    if (!targets.empty() && choose(Aims, 4) > 0) {
        target = targets[choose(Target, targets.size())];
        crash.whole = choose(Whole, target + 1);
    }
    if (target < queue.size()) {
        crash.writes_of_next = target + 1 - crash.whole + choose(More, queue.size() - target);
    }
    const uint64_t calls = kCallsOfCommits[choose(Length, std::size(kCallsOfCommits))];
    crash.calls_of_next = 1 + choose(Call, calls);
    if (choose(InStart, host_.commit_failed() ? 2 : 6) == 0) {
        crash.calls_of_start = 1 + choose(CallOfStart, kCallsOfStart);
    }
}

// The first few writes are complete, and the commit of the next ones is interrupted.
void ProductionDisk::crash(const Crash& crash) {
    SqliteHost::Crash drawn;
    if (quality_.on_crash != CrashRule::LoseAll) {
        const uint64_t bits = draw(ChanceKind::CrashSurvivors, crash.ordinal);
        drawn.whole = below(bits, contents_.pending() + 1);
        drawn.sealing = crash.sealing;
    }
    const CrashCause cause = crash.cause.value_or(drawn_crash_cause(
        quality_.on_crash, draw(ChanceKind::ProcessOnly, crash.ordinal), host_.commit_failed()));
    drawn.process_only = cause == CrashCause::Kill;
    if (quality_.on_crash == CrashRule::Torn) {
        draw_interruption(draw(ChanceKind::SqliteCrash, crash.ordinal), drawn);
    }
    state_ = host_.crash(drawn, contents_);
}

void ProductionDisk::wipe() {
    NodeDisk::wipe();
    host_.wipe();
}

// The model cannot say what a command makes of damage that nobody has noticed, so that is undone.
bool ProductionDisk::run(const DiskCommand& command) {
    if (command.start != StoreStart::Again) {
        host_.erase();
    } else if (host_.is_damaged()) {
        host_.wipe(durable_state(), durable_snapshot());
    }
    return run_on(host_, command);
}

std::optional<Error> ProductionDisk::change(const Change& change) {
    if (auto error = NodeDisk::change(change)) return error;
    const auto* source = dynamic_cast<const ProductionDisk*>(change.source);
    if (change.source != nullptr && source == nullptr) return std::nullopt;
    if (!change.server_runs) host_.close();
    const Result<DiskState> state =
        host_.change(change.what, contents_, source != nullptr ? &source->host_ : nullptr);
    if (!state.ok()) return state.error();
    if (state.value() != DiskState::Sound) state_ = state.value();
    return std::nullopt;
}

}  // namespace wavetank
