// Draws the times of a disk, and puts its events into the world's queue.
#include "sim/world/drive.h"

#include <algorithm>
#include <utility>

#include "sim/kernel/bandwidth.h"
#include "sim/world/world.h"

namespace wavetank {

Drive::Drive(World& world, uint32_t position, const DiskQuality& quality)
    : world_(world),
      position_(position),
      standing_(quality),
      latency_(quality.write),
      bytes_per_second_(quality.bytes_per_second) {}

Duration Drive::time_of(uint64_t bytes) {
    const uint64_t bits = world_.chance().draw(ChanceKind::DiskLatency, position_, writes_++);
    return latency_.sample(bits) + transfer_time_of(bytes);
}

Duration Drive::transfer_time_of(uint64_t bytes) const {
    return has_rate() ? transfer_time(bytes, bytes_per_second_) : Duration{};
}

Duration Drive::time_of_seal() {
    return latency_.sample(world_.chance().draw(ChanceKind::SealLatency, position_, seals_++));
}

Instant Drive::free_at() const {
    return std::max(busy_until_, world_.now());
}

void Drive::finish_at(Instant done) {
    ++syncs_;
    if (ServerWatcher* watcher = world_.watcher()) [[unlikely]]
        watcher->on_sync(position_);
    world_.push(done, {EventKind::DiskDone, position_, incarnation_});
}

void Drive::remind_at(Instant at) {
    world_.push(at, {EventKind::DiskIdle, position_, incarnation_});
}

void Drive::on_crash(uint32_t incarnation) {
    incarnation_ = incarnation;
    held_writes_ = 0;
    held_reminder_ = false;
}

bool Drive::holds(EventKind kind) {
    if (kind == EventKind::DiskIdle) {
        held_reminder_ = stalled_;
    } else if (stalled_) {
        ++held_writes_;
        ++stalled_writes_;
    }
    return stalled_;
}

void Drive::release() {
    stalled_ = false;
    if (std::exchange(held_reminder_, false)) remind_at(world_.now());
    // One after another, each with its own duration.
    Instant done = world_.now();
    syncs_ -= held_writes_;  // they were counted before
    for (; held_writes_ > 0; --held_writes_) {
        done = done + time_of(0);
        finish_at(done);
    }
    busy_until_ = std::max(busy_until_, done);
}

void Drive::set_standing(const DiskQuality& quality) {
    standing_ = quality;
    latency_ = LatencySampler(quality.write);
    bytes_per_second_ = quality.bytes_per_second;
}

void Drive::slow_down(const DiskChange& change) {
    slow_until_ = Instant::never();
    if (change.write) latency_ = LatencySampler(*change.write);
    if (change.bytes_per_second > 0) bytes_per_second_ = change.bytes_per_second;
}

bool Drive::mend() {
    if (slow_until_ != Instant::never()) return false;
    slow_until_ = busy_until_;
    set_standing(standing_);
    return true;
}

}  // namespace wavetank
