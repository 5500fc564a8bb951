// The disk of a node: what a server finds on it, what a crash leaves, and simulated faults.
#include <fmt/format.h>

#include <algorithm>

#include "core/base/check.h"
#include "core/storage/sqlite_storage.h"
#include "sim/disk/write_size.h"
#include "sim/kernel/bandwidth.h"
#include "sim/world/library_server.h"
#include "sim/world/node.h"
#include "sim/world/world.h"

namespace wavetank {

// The state from which the server starts, or nothing if it does not start.
std::optional<Recovered> Node::recover() {
    const bool for_good = disk_state_ == DiskState::Outdated || disk_state_ == DiskState::Lost ||
                          disk_state_ == DiskState::Forked;
    if (for_good) return std::nullopt;
    if (errors_.read) return std::nullopt;
    if (!sqlite_) {
        Result<Recovered> found = storage_.recover();
        // A memory storage is never damaged. If its content does not verify, the server has written
        // it so.
        CHECK(found.ok());
        return std::move(found.value());
    }
    SqliteHost::Found found = sqlite_->recover(storage_);
    disk_state_ = found.state;
    if (!found.recovered.ok() || found.state != DiskState::Sound) return std::nullopt;
    return std::move(found.recovered.value());
}

std::optional<Error> Node::change_disk(const DiskChange& change, const Node* other) {
    if (facts_of(change.kind).needs_stop) CHECK(!running());
    switch (change.kind) {
        case DiskChangeKind::Slow:
            disk_slow_until_ = Instant::never();
            if (change.write) disk_latency_ = LatencySampler(*change.write);
            if (change.bytes_per_second > 0) disk_bytes_per_second_ = change.bytes_per_second;
            if (library_) library_->on_disk_speed();
            return std::nullopt;
        case DiskChangeKind::Mend:
            errors_ = {};
            changes_bits_ = false;
            if (disk_slow_until_ != Instant::never()) break;
            disk_slow_until_ = disk_busy_until_;
            disk_latency_ = LatencySampler(standing_disk_.write);
            disk_bytes_per_second_ = standing_disk_.bytes_per_second;
            if (library_) library_->on_disk_speed();
            break;
        case DiskChangeKind::Lose:
            disk_state_ = DiskState::Lost;
            if (library_ && world_.observer() != nullptr) world_.observer()->on_wiped(id());
            break;
        case DiskChangeKind::Save:
            saved_ = storage_;
            saved_.crash({});
            saved_at_ = world_.now();
            break;
        case DiskChangeKind::Restore:
            storage_ = saved_;
            disk_state_ = DiskState::Sound;
            if (world_.observer() != nullptr) {
                world_.observer()->on_disk_restored(change.loses_nothing ? Instant::never()
                                                                         : saved_at_);
            }
            break;
        case DiskChangeKind::Fail:
            if (!sqlite_) errors_ = change.errors;
            break;
        case DiskChangeKind::Fill:
            if (library_) errors_ = {.write = true};
            break;
        case DiskChangeKind::Rot:
            changes_bits_ = library_ != nullptr;
            break;
        default:
            break;  // it only changes files
    }
    if (!sqlite_ || (other != nullptr && !other->sqlite_)) return std::nullopt;
    if (!running()) sqlite_->close();
    const Result<DiskState> state =
        sqlite_->change(change, storage_, other != nullptr ? other->sqlite_.get() : nullptr);
    if (!state.ok()) {
        return Error{fmt::format("disk of server {}: {}", id().value(), state.error().message)};
    }
    if (state.value() != DiskState::Sound) disk_state_ = state.value();
    return std::nullopt;
}

// The time for a write if no other write is under way.
Duration Node::time_of(const Write& write) {
    return sync_time(disk_bytes_per_second_ == 0 ? 0 : bytes_of(write));
}

Duration Node::sync_time(uint64_t bytes) {
    const uint64_t bits = world_.chance().draw(ChanceKind::DiskLatency, position_, disk_ordinal_++);
    const Duration latency = disk_latency_.sample(bits);
    if (disk_bytes_per_second_ == 0) return latency;
    return latency + transfer_time(bytes, disk_bytes_per_second_);
}

void Node::begin_sync(Instant done) {
    disk_busy_until_ = std::max(world_.now(), done);
    world_.push(disk_busy_until_, {EventKind::DiskDone, position_, incarnation_});
}

void Node::wipe() {
    CHECK(!running());
    CHECK(!of_library());
    storage_ = MemoryStorage(Recovered{});
    if (sqlite_) sqlite_->wipe();
    disk_state_ = DiskState::Sound;
    if (world_.observer() != nullptr) world_.observer()->on_wiped(id());
}

// The disk is idle from now on, unless a write is under way.
void Node::arm_seal() {
    if (!sqlite_) return;
    disk_idle_since_ = world_.now();
    if (seal_armed_ || !sqlite_->seal_due()) return;
    seal_armed_ = true;
    world_.push(disk_idle_since_ + SqliteStorage::kIdleBeforeSeal,
                {EventKind::DiskIdle, position_, incarnation_});
}

// Like the storage worker of a real server: after some idle time the disk is sealed, which takes as
// long as a write. New writes wait for it.
void Node::on_disk_idle() {
    seal_held_ = disk_stalled_;
    if (disk_stalled_) return;
    if (sealing_) {
        seal_armed_ = sealing_ = false;
        if (!sqlite_->seal()) stop("cannot write to its disk");
        return;
    }
    seal_armed_ = storage_.pending() == 0;  // otherwise scheduled again after the write
    if (!seal_armed_) return;
    Instant next = disk_idle_since_ + SqliteStorage::kIdleBeforeSeal;
    if (next <= world_.now()) {
        sealing_ = true;
        const uint64_t ordinal = seal_ordinal_++;
        const uint64_t bits = world_.chance().draw(ChanceKind::SealLatency, position_, ordinal);
        next = disk_busy_until_ = world_.now() + disk_latency_.sample(bits);
    }
    world_.push(next, {EventKind::DiskIdle, position_, incarnation_});
}

void Node::release_disk() {
    disk_stalled_ = false;
    if (seal_held_) world_.push(world_.now(), {EventKind::DiskIdle, position_, incarnation_});
    seal_held_ = false;
    // One after another, each with its own duration.
    Instant done = world_.now();
    for (; held_writes_ > 0; --held_writes_) {
        const uint64_t bits =
            world_.chance().draw(ChanceKind::DiskLatency, position_, disk_ordinal_++);
        done = done + disk_latency_.sample(bits);
        world_.push(done, {EventKind::DiskDone, position_, incarnation_});
    }
    disk_busy_until_ = std::max(disk_busy_until_, done);
}

MemoryStorage::Survivors Node::draw_survivors() {
    const uint64_t ordinal = crash_ordinal_++;
    const std::size_t pending = storage_.pending();
    if (standing_disk_.on_crash == CrashRule::LoseAll || pending == 0) return {};
    MemoryStorage::Survivors survivors;
    survivors.whole =
        below(world_.chance().draw(ChanceKind::CrashSurvivors, position_, ordinal), pending + 1);
    if (standing_disk_.on_crash == CrashRule::Torn && survivors.whole < pending) {
        const uint64_t bits = world_.chance().draw(ChanceKind::CrashParts, position_, ordinal);
        survivors.parts = below(bits, storage_.parts(survivors.whole) + 1);
    }
    return survivors;
}

// The first few transactions of SQLite are complete, and the next one is interrupted.
SqliteHost::Crash Node::draw_sqlite_crash() {
    const uint64_t ordinal = crash_ordinal_++;
    if (standing_disk_.on_crash == CrashRule::LoseAll) return {};
    const uint64_t bits = world_.chance().draw(ChanceKind::CrashSurvivors, position_, ordinal);
    SqliteHost::Crash crash{below(bits, storage_.pending() + 1), std::nullopt, sealing_};
    crash.process_only =
        below(world_.chance().draw(ChanceKind::ProcessOnly, position_, ordinal), 3) == 0;
    if (standing_disk_.on_crash == CrashRule::Torn) {
        // A commit to the log's files needs two calls, and some more if a new file begins.
        const uint64_t calls = standing_disk_.storage == StorageKind::LogFiles ? 6 : 20;
        crash.calls_of_next =
            below(world_.chance().draw(ChanceKind::SqliteCrash, position_, ordinal), calls);
    }
    return crash;
}

}  // namespace wavetank
