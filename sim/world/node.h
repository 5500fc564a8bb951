// A simulated host with its clock, its timer, its drive and one server (hosted_server.h). A node
// can crash between any two of its actions: before an event, before its write reaches the disk,
// between two messages, or at the end.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/application/application.h"
#include "core/applications/key_value/kv.h"
#include "core/base/inlining.h"
#include "core/server/replica.h"
#include "core/server/session_limits.h"
#include "sim/kernel/event_queue.h"
#include "sim/kernel/node_clock.h"
#include "sim/storage/memory_storage.h"
#include "sim/world/conditions.h"
#include "sim/world/drive.h"
#include "sim/world/hosted_server.h"
#include "sim/world/processor.h"

namespace wavetank {

class World;

class Node {
 public:
    struct Setup;
    using MakeServer = std::function<std::unique_ptr<HostedServer>(World&, Node&, const Setup&)>;
    struct Setup {
        uint32_t position = 0;
        Options options;
        ClockQuality clock;
        DiskQuality disk;
        std::optional<ProcessorQuality> processor;
        SessionLimits sessions;
        MakeMachine machine = make_machine<KvMachine>;
        Recovered initial;
        Payload snapshot;  // content of its snapshot, if there is one
        MakeServer server = own_server;
        bool witness = false;
        uint32_t socket_buffer_bytes = kSocketBufferBytes;
    };
    static std::unique_ptr<HostedServer> own_server(World& world, Node& node, const Setup& setup);

    Node(World& world, const Setup& setup);
    Node(const Node&) = delete;
    Node& operator=(const Node&) = delete;

    ServerId id() const { return options_.id; }
    uint32_t position() const { return position_; }
    const Options& options() const { return options_; }
    const Capabilities& capabilities() const { return capabilities_; }
    bool running() const { return running_; }
    bool paused() const { return paused_; }
    // True if the node runs, is not paused, and its writes become durable.
    bool working() const { return running_ && !paused_ && !drive_.stalled(); }
    // The same, but false for the witness of another Raft. If it has the newest entries, a majority
    // that needs its vote can elect no leader.
    bool serves() const { return working() && machine_use() != MachineUse::None; }
    // Facts that every Raft implementation can provide. Requires running().
    ServerFacts facts() const { return server_->facts(); }
    ServerFacts latest_facts() const { return server_->latest_facts(); }
    bool has_shown_state() const { return server_->has_shown_state(); }
    std::optional<Instant> last_message() const {
        return running_ ? server_->last_message() : std::nullopt;
    }
    Term last_term() const { return server_->last_term(); }
    ServerId known_leader() const { return server_->known_leader(); }
    bool is_new_leader() const { return server_->is_new_leader(); }
    // Digest of its state machine and sessions. Requires running().
    uint64_t machine_digest() const { return server_->machine_digest(); }
    // These require Capabilities::shows_core; the first also running().
    const Replica& replica() const;
    const MemoryStorage& storage() const;
    const MemoryStorage& saved_storage() const;
    // The limits that it sets for all servers when it leads.
    const SessionLimits& session_limits() const { return sessions_; }
    // Takes effect when the server starts.
    void set_session_limits(const SessionLimits& limits) { sessions_ = limits; }
    NodeClock& clock() { return clock_; }
    const NodeClock& clock() const { return clock_; }
    int64_t standing_drift_ppm() const { return standing_drift_ppm_; }
    uint32_t incarnation() const { return incarnation_; }

    // Requires !running(). Returns false if the server does not start because of its disk.
    [[nodiscard]] bool start();
    // How often the server has started.
    uint32_t starts() const { return starts_; }
    Instant started_at() const { return started_at_; }
    // For how long it has run, after all its starts together.
    Duration uptime() const;
    // Requires running().
    WAVETANK_RARE void crash();
    // The node crashes at its next event, at a point that is drawn from the seed.
    void mark_for_crash() { marked_for_crash_ = true; }
    bool marked_for_crash() const { return marked_for_crash_; }
    // Of its next crash; nothing if the server is to draw it.
    void set_crash_cause(std::optional<CrashCause> cause) { crash_cause_ = cause; }
    std::optional<CrashCause> crash_cause() const { return crash_cause_; }
    void pause() { server_->set_paused(paused_ = true); }
    void resume() { server_->set_paused(paused_ = false); }
    // Requires !running() and Capabilities::starts_empty. The node then has an empty disk, and
    // starts as a new server that waits to be added.
    void wipe();
    // For an operator. Requires !running() and Capabilities::shows_core. No observer is told.
    NodeDisk& disk();
    MachineUse machine_use() const { return server_->machine_use(); }
    bool may_lead() const { return options_.priority > 0 && machine_use() != MachineUse::None; }
    // A witness has priority 0 instead of its own. Requires !running().
    void set_witness(bool witness);
    bool is_witness() const { return witness_; }
    uint32_t own_priority() const { return own_priority_; }
    Drive& drive() { return drive_; }
    const Drive& drive() const { return drive_; }
    bool disk_stalled() const { return drive_.stalled(); }
    Instant disk_slow_until() const { return drive_.slow_until(); }
    // Requires !running() for RollBack, Restore, Clone and Lose. For Clone, `other` is the source.
    // Without Capabilities::has_files some changes have no effect. Returns an error if the given
    // place does not exist (Rot).
    std::optional<Error> change_disk(const DiskChange& change, Node* other);
    bool goes_on_after_error() const { return running_ && server_->goes_on_after_error(); }
    bool has_connection_to(ServerId peer) const {
        return running_ && server_->has_connection_to(peer);
    }
    std::string most_frequent_message() const {
        return running_ ? server_->most_frequent_message() : "";
    }
    std::string deadlock() { return running_ && !paused_ ? server_->deadlock() : std::string(); }
    void check_leftovers() {
        if (running_) server_->check_leftovers();
    }
    // As far as it is known: damage may be found only at the next start.
    DiskState disk_state() const { return server_->disk_state(); }
    // Such a server never starts again (replacements.h).
    bool lost_for_good() const {
        return !capabilities_.starts_empty && disk_state() == DiskState::Lost;
    }
    // To be called after a change of the clock, because the deadline is now at another true time.
    // If the clock was set back, the deadline is due at once.
    void rearm(bool set_back = false);
    // Several lines: role, term, log, progress, disk.
    std::string describe() const { return server_->describe(); }

    // An event for this node. Requires running() and not paused().
    void on_message(const PeerMessage& message);
    void on_request(const ClientRequest& request);
    void take_snapshot();
    void on_disk_idle();
    // For a Deadline or DiskDone event: false if it is no input for the server, or not yet.
    bool is_input(const QueuedEvent& event);
    void on_deadline();
    void on_disk_done();

    // Null if it handles each input alone and at once.
    Processor* processor() { return processor_ ? &*processor_ : nullptr; }
    // Handles one turn. `next_input` passes an input to one of the functions above, and returns
    // false if none is left. It is not called any more if the server crashes or stops.
    void take_turn(const std::function<bool()>& next_input);

    // --- For its server ---
    ClockReading now() const;
    // One deadline on the node's clock; a later call replaces it.
    void set_deadline(Instant deadline);
    Instant deadline() const { return deadline_; }
    // False if the node crashes before this leaves it. Each call of `message_leaves` counts.
    bool write_leaves() const { return before_crash_.write; }
    bool message_leaves();
    void reply(ClientReply reply);
    // The node crashes at the end of the present event.
    void crash_after_event() { dies_now_ = true; }

 private:
    // What still leaves a node that crashes in this step.
    struct BeforeCrash {
        bool write = true;
        uint64_t sends = UINT64_MAX;
    };
    template <class Handle>
    void handle_or_die(Handle handle);
    WAVETANK_RARE void crash_in_event();
    // Returns false if `why` is null, and does nothing then.
    bool stop_if(const char* why);

    World& world_;
    const uint32_t position_;
    Options options_;
    const uint32_t own_priority_;
    bool witness_ = false;
    SessionLimits sessions_;
    NodeClock clock_;
    const int64_t standing_drift_ppm_;
    const Duration clock_error_;  // error bound given to the server; ClockReading::kUnknown: none
    Drive drive_;
    std::optional<Processor> processor_;

    bool running_ = false;
    bool paused_ = false;
    bool marked_for_crash_ = false;
    std::optional<CrashCause> crash_cause_;
    bool in_turn_ = false;
    const char* stops_after_turn_ = nullptr;  // why
    bool dies_now_ = false;                   // crashes at the end of the present event
    BeforeCrash before_crash_;
    uint32_t incarnation_ = 0;  // the number of its crashes
    uint32_t starts_ = 0;
    Instant started_at_;
    Duration earlier_uptime_;

    Instant deadline_ = Instant::never();  // on the node's clock
    Instant armed_at_ = Instant::never();  // true time of the queued event that checks it

    std::unique_ptr<HostedServer> server_;  // last, because it uses the node until its end
    Capabilities capabilities_;
};

}  // namespace wavetank
