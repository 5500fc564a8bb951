// The disk of a library's server: its faults, and the time that its syncs take. The bytes are in
// the file system of its Linux (library_linux.h).
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <utility>

#include "sim/disk/disk_change.h"
#include "sim/disk/disk_quality.h"
#include "sim/disk/failing_calls.h"
#include "sim/hosting/library/library_start.h"
#include "sim/world/world.h"

namespace wavetank {

class LibraryDisk {
 public:
    LibraryDisk(World& world, Node& node, const LibraryStart& start, CrashRule on_crash)
        : world_(world), node_(node), start_(start), on_crash_(on_crash) {}

    // Returns a number if the server reads a changed byte in this start (FileSystem::damage).
    std::optional<uint64_t> start();
    // How the server goes down, and what its files see of that.
    struct Crash {
        bool kills_process;  // otherwise its connections are not closed
        bool keeps_cache;
    };
    Crash crash();
    CrashRule crash_rule() const { return on_crash_; }

    // --- Faults ---
    void change(const DiskChange& change);
    bool is_lost() const { return is_lost_; }
    bool is_full() const { return is_full_; }
    // True if a call has failed since the last start, or the server has read changed bits.
    bool has_failed() const { return has_failed_; }
    // Each of these decides about one call, for a server that can be told of its failure.
    bool fails_read() { return fails(errors_.read_fails(), DiskError::Read); }
    bool fails_write() { return fails(errors_.write_fails(), DiskError::Write); }
    bool fails_sync() { return fails(errors_.sync_fails(), DiskError::Sync); }
    // The same for a server that has ended, whose calls have no effect.
    bool would_fail_sync() { return errors_.sync_fails(); }

    // --- Syncs ---
    void add_unsynced(uint64_t bytes) { unsynced_bytes_ += bytes; }
    void on_write(bool is_by_host) {
        has_written_ = true;
        writes_by_host_ |= is_by_host;
    }
    // True if the server has written since it was last shown to the oracles.
    bool take_written() { return std::exchange(has_written_, false); }
    bool has_unsynced() const { return unsynced_bytes_ > 0; }
    bool is_syncing() const { return !syncing_.empty(); }

    struct Sync {
        Instant done;
        uint64_t bytes;                      // that it makes durable
        std::optional<uint64_t> token = {};  // nothing: the server waits for it
        bool fails = false;
        bool is_of_linux = false;    // otherwise of wt_host
        uint64_t members_shown = 0;  // MemberHistory::shown when it begins
    };
    // For all unsynced bytes. The library's code runs ahead of the world, so `at` may be later than
    // now. Syncs begin and end in the order of their plans.
    Sync plan_sync(Instant at);
    // The speed has changed. Call this for each planned sync in their order, with the end that the
    // one before had in the old plan. Requires keep_until for the one that has begun.
    void plan_again(Sync* sync, Instant old_end_before);
    void keep_until(Instant done) { free_at_ = done; }
    void begin(const Sync& sync);
    Sync end_oldest_sync();
    // The server is down.
    void forget_syncs() {
        syncing_.clear();
        unsynced_bytes_ = 0;
    }

 private:
    bool fails(bool by_fault, DiskError error);

    World& world_;
    Node& node_;
    const LibraryStart& start_;
    const CrashRule on_crash_;

    FailingCalls errors_;        // the calls that fail now
    bool changes_bits_ = false;  // a server that starts now reads some changed bits
    bool is_full_ = false;
    bool is_lost_ = false;  // for good
    bool has_failed_ = false;
    bool writes_by_host_ = false;  // the server has ever called wt_write
    bool has_lost_sync_ = false;   // one has failed since the last power cut

    bool has_written_ = false;
    uint64_t unsynced_bytes_ = 0;
    // The last sync begins at next_sync_ and is done at free_at_. All that are asked for before it
    // begins are done together with it.
    Instant next_sync_;
    Instant free_at_;
    std::deque<Sync> syncing_;  // those that have begun
};

}  // namespace wavetank
