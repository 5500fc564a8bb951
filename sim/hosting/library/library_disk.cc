#include "sim/hosting/library/library_disk.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/hash.h"

namespace wavetank {

std::optional<uint64_t> LibraryDisk::start() {
    next_sync_ = free_at_ = world_.now();
    has_failed_ = false;
    if (!fails(changes_bits_, DiskError::Damage)) return std::nullopt;
    return world_.chance().draw(ChanceKind::LibraryDisk, start_.id - 1, node_.starts());
}

// Unless a scenario asks for it, the cache keeps no data of wt_write, whose contract says that a
// start reads only what is durable. Nor does it keep the data of a failed sync, which Linux may
// evict.
LibraryDisk::Crash LibraryDisk::crash() {
    const uint64_t bits =
        mix(world_.chance().draw(ChanceKind::LibraryDisk, start_.id - 1, 0), node_.starts());
    const CrashCause cause =
        node_.crash_cause().value_or(drawn_crash_cause(on_crash_, bits, has_failed_));
    const bool keeps_cache =
        cause == CrashCause::Kill && (node_.crash_cause() || !(writes_by_host_ || has_lost_sync_));
    has_lost_sync_ &= keeps_cache;
    return {.kills_process = cause == CrashCause::Kill, .keeps_cache = keeps_cache};
}

void LibraryDisk::change(const DiskChange& change) {
    if (change.kind == DiskChangeKind::Fail) errors_.set(change.errors);
    if (change.kind == DiskChangeKind::Fill)
        errors_.set({.write = true, .fault = change.errors.fault});
    is_full_ =
        change.kind == DiskChangeKind::Fill || (is_full_ && change.kind == DiskChangeKind::Rot);
    if (change.kind == DiskChangeKind::Rot) changes_bits_ = true;
    if (change.kind == DiskChangeKind::Mend) {
        errors_.set({});
        changes_bits_ = false;
    }
    if (change.kind == DiskChangeKind::Lose) {
        is_lost_ = true;
        if (world_.observer() != nullptr) world_.observer()->on_wiped(node_.id());
    }
}

// Decides at the time of the call, because a library that waits for a sync is told its result
// before that time has passed.
bool LibraryDisk::fails(bool by_fault, DiskError error) {
    if (!by_fault) return false;
    const bool first = !std::exchange(has_failed_, true);
    if (!start_.has_ended) world_.on_library_disk_error(node_.id(), error, first);
    return true;
}

LibraryDisk::Sync LibraryDisk::plan_sync(Instant at) {
    const uint64_t bytes = std::exchange(unsynced_bytes_, 0);
    const Duration takes = node_.drive().time_of(bytes);
    if (next_sync_ <= at) {
        next_sync_ = std::max(free_at_, at);
        free_at_ = next_sync_ + takes;
    }
    return {.done = free_at_, .bytes = bytes};
}

void LibraryDisk::plan_again(Sync* sync, Instant old_end_before) {
    if (sync->done != old_end_before) {  // otherwise it is done together with the last one
        next_sync_ = free_at_;
        free_at_ = next_sync_ + node_.drive().time_of(sync->bytes);
    }
    sync->done = free_at_;
}

void LibraryDisk::begin(const Sync& sync) {
    syncing_.push_back(sync);
    syncing_.back().members_shown = world_.member_history().shown(node_.id());
    const Instant done = std::max(world_.now(), sync.done);
    node_.drive().occupy_until(done);
    node_.drive().finish_at(done);
}

LibraryDisk::Sync LibraryDisk::end_oldest_sync() {
    CHECK(is_syncing());
    const Sync sync = syncing_.front();
    syncing_.pop_front();
    if (world_.tracing()) {
        world_.trace({TraceKind::Durable, node_.id(), {}},
                     sync.fails ? "a sync fails" : "a sync is done");
    }
    if (!sync.fails) world_.member_history().on_durable(node_.id(), sync.members_shown);
    has_lost_sync_ |= sync.fails;
    return sync;
}

}  // namespace wavetank
