// Adds errors and the draws of a crash to a MemoryStorage.
#include "sim/disk/memory_disk.h"

#include "core/base/failed_check.h"

namespace wavetank {

std::optional<Recovered> MemoryDisk::open() {
    if (errors_.read_fails()) return std::nullopt;
    Result<Recovered> found = contents_.recover();
    // A memory storage is never damaged. If its content does not verify, the server has written it
    // so.
    CHECK_CORE(found.ok());
    // The model does not give out the pieces of an unfinished snapshot.
    if (!found.value().partial)
        replay_.emplace(other_storage("in a replay: "), found.value(), durable_snapshot());
    return std::move(found.value());
}

void MemoryDisk::submit(Write& write) {
    if (replay_) replay_->submit(write);
    contents_.submit(write);
}

WriteId MemoryDisk::sync(std::size_t count) {
    WriteId last;
    if (errors_.write_fails() || errors_.sync_fails()) return last;
    for (std::size_t i = 0; i < count; ++i) last = contents_.sync_one();
    if (replay_) replay_->commit(count, contents_);
    return last;
}

std::optional<EntryRange> MemoryDisk::read_entries(LogIndex first, uint32_t count) {
    const bool fails = errors_.read_fails();
    read_failed_ |= fails;
    return fails ? std::nullopt : contents_.read_entries(first, count);
}

std::optional<Payload> MemoryDisk::read_snapshot(LogIndex index, Payload::Part part) {
    const bool fails = errors_.read_fails();
    read_failed_ |= fails;
    return fails ? std::nullopt : contents_.read_snapshot(index, part);
}

void MemoryDisk::crash(const Crash& crash) {
    if (replay_) replay_->finish(contents_);
    replay_.reset();
    read_failed_ = false;
    const std::size_t pending = contents_.pending();
    MemoryStorage::Survivors survivors;
    if (crash.cause == CrashCause::Kill) {
        survivors.whole = pending;
    } else if (quality_.on_crash != CrashRule::LoseAll && pending > 0) {
        survivors.whole = below(draw(ChanceKind::CrashSurvivors, crash.ordinal), pending + 1);
    }
    if (quality_.on_crash == CrashRule::Torn && survivors.whole < pending) {
        const uint64_t bits = draw(ChanceKind::CrashParts, crash.ordinal);
        survivors.parts = below(bits, contents_.parts(survivors.whole) + 1);
    }
    const std::pair synced(contents_.hard_state(), contents_.last_index());
    contents_.crash(survivors);
    if (survivors.whole + survivors.parts == 0)
        CHECK(synced == std::pair(contents_.hard_state(), contents_.last_index()));
}

std::optional<Error> MemoryDisk::change(const Change& change) {
    if (change.what.kind == DiskChangeKind::Fail) errors_.set(change.what.errors);
    if (change.what.kind == DiskChangeKind::Mend) errors_.set({});
    return NodeDisk::change(change);
}

}  // namespace wavetank
