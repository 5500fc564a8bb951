// A simulated host with its clock, its disk and, while it runs, one server. The node is the
// Environment of that server. A node can crash between any two of its actions: before an event,
// before its write reaches the disk, between two messages, or at the end. Its disk can hang, be
// damaged, or be replaced by an empty one (node_disk.cc).
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "core/application/application.h"
#include "core/applications/key_value/kv.h"
#include "core/env/environment.h"
#include "core/server/replica.h"
#include "core/server/session_limits.h"
#include "sim/disk/disk_change.h"
#include "sim/disk/sqlite_host.h"
#include "sim/kernel/event_queue.h"
#include "sim/kernel/node_clock.h"
#include "sim/storage/memory_storage.h"
#include "sim/world/conditions.h"
#include "sim/world/server_facts.h"
#include "sim/world/system_library.h"

namespace wavetank {

class LibraryServer;
class World;

class Node final : public Environment {
 public:
    struct Setup {
        uint32_t position = 0;
        Options options;
        ClockQuality clock;
        DiskQuality disk;
        SessionLimits sessions;
        MakeMachine machine = make_machine<KvMachine>;
        Recovered initial;
        Payload snapshot;     // content of its snapshot, if there is one
        Libraries libraries;  // an implementation of somebody else
        bool witness = false;
    };
    Node(World& world, const Setup& setup);
    ~Node() override;
    Node(const Node&) = delete;
    Node& operator=(const Node&) = delete;

    ServerId id() const { return options_.id; }
    const Options& options() const { return options_; }
    bool running() const { return replica_.has_value() || library_runs(); }
    bool paused() const { return paused_; }
    // True if the node runs, is not paused, and its writes become durable.
    bool working() const { return running() && !paused_ && !disk_stalled_; }
    // Facts that every Raft implementation can provide. Requires running().
    ServerFacts facts() const;
    // Digest of its state machine and sessions. Requires running().
    uint64_t machine_digest() const;
    // The server itself, for code that describes this project's own Raft. Requires running(), and
    // !of_library().
    const Replica& replica() const { return *replica_; }
    bool of_library() const { return library_ != nullptr; }
    // The limits that it sets for all servers when it leads.
    const SessionLimits& session_limits() const { return sessions_; }
    // Takes effect when the server starts.
    void set_session_limits(const SessionLimits& limits) { sessions_ = limits; }
    const MemoryStorage& storage() const { return storage_; }
    const MemoryStorage& saved_storage() const { return saved_; }
    NodeClock& clock() { return clock_; }
    const NodeClock& clock() const { return clock_; }
    int64_t standing_drift_ppm() const { return standing_drift_ppm_; }
    uint32_t incarnation() const { return incarnation_; }

    // Requires !running(). Returns false if the server does not start because of its disk.
    [[nodiscard]] bool start();
    // How often the server has started.
    uint32_t starts() const { return starts_; }
    // Requires running().
    void crash();
    // The node crashes at its next event, at a point that is drawn from the seed.
    void mark_for_crash() { marked_for_crash_ = true; }
    bool marked_for_crash() const { return marked_for_crash_; }
    void pause() { paused_ = true; }
    void resume() { paused_ = false; }
    // Requires !running() and !of_library(). The node then has an empty disk, and starts as a new
    // server that waits to be added.
    void wipe();
    bool may_lead() const { return options_.priority > 0; }
    // A witness has priority 0 instead of its own. Requires !running() and !of_library().
    void set_witness(bool witness);
    bool is_witness() const { return witness_; }
    // After a stall no write becomes durable, whether the server runs or not. After the release all
    // do, in order.
    void stall_disk() { disk_stalled_ = true; }
    void release_disk();
    bool disk_stalled() const { return disk_stalled_; }
    // Until then writes take longer than usual, also those that began before the disk was repaired.
    Instant disk_slow_until() const { return disk_slow_until_; }
    // Requires !running() for RollBack, Restore, Clone and Lose. For Clone, `other` is the source.
    // Without SQLite some changes have no effect (needs_sqlite). Returns an error if the given
    // place does not exist (Rot).
    std::optional<Error> change_disk(const DiskChange& change, const Node* other);
    bool keeps_sqlite() const { return sqlite_ != nullptr; }
    // The calls that fail now, for servers without SQLite.
    const SimDisk::Errors& disk_errors() const { return errors_; }
    // A server of a library that starts now reads some changed bits.
    bool disk_changes_bits() const { return changes_bits_; }
    // True for a server of a library that has gone on after an error of its disk.
    bool goes_on_after_error() const;
    // At the end of the run: checks that the disk holds no more than the server needs.
    void check_leftovers() {
        if (sqlite_ && running()) sqlite_->check_leftovers();
    }
    // As far as it is known: damage may be found only at the next start.
    DiskState disk_state() const { return disk_state_; }
    // The server of a library that has lost its disk never starts again (replacements.h).
    bool lost_for_good() const { return of_library() && disk_state_ == DiskState::Lost; }
    // To be called after a change of the clock, because the deadline is now at another true time.
    // If the clock was set back, the deadline is due at once.
    void rearm(bool set_back = false);

    // An event for this node. Requires running() and not paused().
    void on_input(const Input& input);
    void on_request(const ClientRequest& request);
    void on_bytes(ServerId from, std::string_view message);
    void take_snapshot();  // requires of_library()
    void on_deadline(Instant at);
    void on_disk_done();
    void on_disk_idle();

    // For a server of a library
    void send_bytes(ServerId to, std::string_view message);
    // The time that the next sync takes, if it makes this number of bytes durable.
    Duration sync_time(uint64_t bytes);
    // on_disk_done follows at this time, or later if the disk hangs.
    void begin_sync(Instant done);

    // Environment
    ClockReading now() override;
    void set_deadline(Instant deadline) override;
    void send(Send& send) override;
    void reply(ClientReply reply) override;
    void write(Write& write) override;
    std::optional<EntryRange> read_entries(LogIndex first, uint32_t count) override;
    std::optional<Payload> read_snapshot(LogIndex index, Payload::Part part) override;
    void stepped(const Raft& raft, const Input& input, const Output& output) override;
    void applied(const Applied& what) override;
    void restored(const SnapshotMeta& snapshot, uint64_t machine_digest) override;

 private:
    // What still leaves a node that crashes in this step.
    struct BeforeCrash {
        bool write = true;
        uint64_t sends = UINT64_MAX;
    };
    bool library_runs() const;
    template <class Handle>
    void handle_or_die(Handle handle);
    void stop(const char* why);
    void on_write_failed();
    void look_for_damage();
    std::optional<Recovered> recover();
    void arm_seal();
    Duration time_of(const Write& write);
    MemoryStorage::Survivors draw_survivors();
    SqliteHost::Crash draw_sqlite_crash();

    World& world_;
    const uint32_t position_;
    Options options_;
    const uint32_t own_priority_;
    bool witness_ = false;
    SessionLimits sessions_;
    const MakeMachine make_machine_;
    NodeClock clock_;
    const int64_t standing_drift_ppm_;
    const Duration clock_error_;  // error bound given to the server; ClockReading::kUnknown: none
    MemoryStorage storage_;
    std::unique_ptr<SqliteHost> sqlite_;  // holds the same state; null: the server uses storage_
    DiskState disk_state_ = DiskState::Sound;
    MemoryStorage saved_;  // what was durable at saved_at_
    Instant saved_at_;
    const DiskQuality standing_disk_;
    LatencySampler disk_latency_;
    uint64_t disk_bytes_per_second_;          // 0: unlimited
    std::optional<Replica> replica_;          // null while it is down
    std::unique_ptr<LibraryServer> library_;  // null: the server is our own core

    bool paused_ = false;
    bool marked_for_crash_ = false;
    bool dies_now_ = false;  // crashes at the end of the present event
    BeforeCrash before_crash_;
    uint32_t incarnation_ = 0;
    uint32_t starts_ = 0;

    Instant deadline_ = Instant::never();  // on the node's clock
    Instant armed_at_ = Instant::never();  // true time of the queued event that checks it
    SimDisk::Errors errors_;               // of a memory storage; disks with SQLite fail themselves
    bool changes_bits_ = false;            // a server of a library that starts reads wrong data
    bool read_failed_ = false;             // the server knows it, and stops at once
    bool write_failed_ = false;            // the server knows it, and stops soon
    bool disk_stalled_ = false;
    uint32_t held_writes_ = 0;  // writes that are finished except for the stall
    Instant disk_busy_until_;
    Instant disk_slow_until_;
    uint64_t disk_ordinal_ = 0;
    Instant disk_idle_since_;  // later if a write is under way; only for disks with SQLite
    bool seal_armed_ = false;  // an event that checks it is queued
    bool sealing_ = false;     // a seal is being written, and is durable at that event
    bool seal_held_ = false;   // that event came while the disk was stalled
    uint64_t seal_ordinal_ = 0;
    uint64_t crash_ordinal_ = 0;
};

// Several lines: role, term, log, progress, disk.
std::string words_of_state(const Node& node);

}  // namespace wavetank
