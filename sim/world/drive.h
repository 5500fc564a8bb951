// The time that the disk of a node takes. It works on one write after another, and can be slow or
// hang. Each write ends with a DiskDone event; what it stores is left to the server.
#pragma once

#include <cstdint>

#include "sim/disk/disk_change.h"
#include "sim/disk/disk_quality.h"
#include "sim/kernel/event_queue.h"

namespace wavetank {

class World;

class Drive {
 public:
    Drive(World& world, uint32_t position, const DiskQuality& quality);

    // Draws the time for a write of this size, if no other write is under way.
    Duration time_of(uint64_t bytes);
    // The part of that time which depends on the size.
    Duration transfer_time_of(uint64_t bytes) const;
    bool has_rate() const { return bytes_per_second_ != 0; }
    // When the next write can begin.
    Instant free_at() const;
    void occupy_until(Instant done) { busy_until_ = done; }
    // A DiskDone event follows at this time, or later if the disk hangs.
    void finish_at(Instant done);
    // How many writes or syncs it was given.
    uint64_t syncs() const { return syncs_; }
    // The same as finish_at for a DiskIdle event.
    void remind_at(Instant at);
    // Draws the time for a seal, which takes as long as a write.
    Duration time_of_seal();
    // Events that were asked for until now are ignored.
    void on_crash(uint32_t incarnation);

    // After a stall no write ends, whether the server runs or not. After the release all do, in
    // order.
    void stall() { stalled_ = true; }
    void release();
    bool stalled() const { return stalled_; }
    // To be called for each DiskDone and DiskIdle event. True if it is kept until the release.
    bool holds(EventKind kind);

    // How often a stall has kept a write waiting, and how often the server has met an error.
    uint64_t stalled_writes() const { return stalled_writes_; }
    uint64_t errors() const { return errors_; }
    void on_error() { ++errors_; }

    // For the writes that begin from now on.
    void set_standing(const DiskQuality& quality);
    void slow_down(const DiskChange& change);
    // False if it was not slow.
    bool mend();
    // Until then writes take longer than usual, also those that began before the disk was repaired.
    Instant slow_until() const { return slow_until_; }

 private:
    World& world_;
    const uint32_t position_;
    DiskQuality standing_;
    LatencySampler latency_;
    uint64_t bytes_per_second_;  // 0: unlimited
    uint32_t incarnation_ = 0;
    Instant busy_until_;
    Instant slow_until_;
    bool stalled_ = false;
    uint32_t held_writes_ = 0;  // writes that are finished except for the stall
    bool held_reminder_ = false;
    uint64_t writes_ = 0;  // ordinals of draws
    uint64_t seals_ = 0;
    uint64_t syncs_ = 0;
    uint64_t stalled_writes_ = 0;
    uint64_t errors_ = 0;
};

}  // namespace wavetank
