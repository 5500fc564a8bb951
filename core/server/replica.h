// Replica: one server. It runs the Raft core, the state machine and the sessions, and communicates
// only through its Environment. All inputs go through `handle`, so a run can be recorded and
// replayed there.
//
// Writes: a client's command is proposed here, or forwarded to the leader. The client gets the
// reply when the core reports that the command is committed, and its entry is applied *here*. The
// core also reports if a write can have no effect any more, or if its outcome will remain unknown.
// The replica reports nothing else to clients; in particular, the loss of leadership alone does not
// mean that a write has failed. A copy of a command that waits in the leader's log gets no entry,
// but waits for that one. Reads: answered from the state machine when the index given by the
// core is applied.
//
// A snapshot contains the state at one entry, while later entries are applied: the state is marked,
// and saved in slices when the core requests them.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>

#include "core/application/machine.h"
#include "core/base/bytes_hash.h"
#include "core/base/inlining.h"
#include "core/env/administration.h"
#include "core/env/environment.h"
#include "core/raft/raft.h"
#include "core/server/pending_commands.h"
#include "core/server/replicated_state.h"
#include "core/server/session_limits.h"
#include "core/server/waiting.h"

namespace wavetank {

class Replica {
 public:
    struct Setup {
        Options options;
        Recovered recovered;
        uint64_t seed = 0;
        SessionLimits sessions;  // this server sets them when it leads
    };
    // `environment` must outlive the replica.
    Replica(Environment& environment, Setup setup, std::unique_ptr<Machine> machine);

    // Loads the recovered snapshot, and sets the first deadline. Call this once, before anything
    // else.
    void start();
    // Code other than this replica may also propose, read, change members or transfer the
    // leadership through `handle`. It must use tickets of kTicketsOfOthers or more, and gets the
    // results from the core's output, through the tracer.
    static constexpr uint64_t kTicketsOfOthers = uint64_t{1} << 63;
    void handle(const Input& input);
    void request(const ClientRequest& request);
    // True if a snapshot or an entry could not be read back, or if the core has detected two
    // histories (Raft::forked). Then the replica does nothing any more, and the host must stop the
    // server.
    bool stuck() const { return stuck_; }
    // True if it is stuck because this release cannot load the snapshot.
    bool snapshot_refused() const { return snapshot_refused_; }
    // For a host that receives many inputs and requests at once. Those between `hold` and `release`
    // are stepped one by one, but their output is handled together at `release`. So they share one
    // write, and one message to each follower. The tracer sees each input, and then one step with
    // Wake. `hold` requires that the replica is not held, `release` that it is.
    void hold();
    void release();
    // Begins a snapshot of the present state, for an operator. False if another snapshot is being
    // taken or transferred, or if nothing was applied since the last one.
    bool take_snapshot();
    // For a server that has lost its disk: applies the rest of its log, committed or not, and saves
    // the state. Returns the last entry in it, if there is one. The replica may be stuck then.
    std::optional<LogBase> save_all(std::string& out);

    ServerStatus status() const;
    const Raft& raft() const { return raft_; }
    const SessionTable& sessions() const { return state_.sessions(); }
    // Digest of the state machine and the sessions together.
    const Machine& machine() const { return state_.machine(); }
    uint64_t machine_digest() const { return state_.digest(); }
    bool taking_snapshot() const { return snapshot_ != nullptr; }
    // How often the disk has reported that writes are durable.
    uint64_t commits() const { return commits_; }

 private:
    struct WaitingWrite {
        ClientId client;
        uint64_t request = 0;
        SessionCommandKind kind = SessionCommandKind::Command;
        SessionId session;
        uint64_t sequence = 0;
    };
    struct WaitingRead {
        ClientId client;
        uint64_t request = 0;
        Payload question;
        uint64_t known_answer = 0;  // not zero: a watch; see ClientRequest
        bool of_index = false;      // RequestKind::ConfirmIndex
    };
    struct WaitingOperator {
        ClientId client;
        uint64_t request = 0;
        bool adds_voters = false;
    };
    // A snapshot that is being taken.
    struct Snapshot {
        LogIndex index;
        std::string saved;  // output of the state; the core has received everything before `taken`
        std::size_t taken = 0;
        uint64_t bytes = 0;  // number of bytes that the core has received
        BytesHash hash;      // of these bytes
        bool all_saved = false;
    };

    // A request that needs a new snapshot, and waits until the size of the state is known.
    struct Sizing {
        ClientRequest request;
        uint64_t bytes = 0;  // so far
    };

    WAVETANK_OUTLINE WAVETANK_FLATTEN void step(const Input& input);
    WAVETANK_OUTLINE WAVETANK_FLATTEN void settle(const Input& input);
    void drain(const Input& input);
    void send(Send& send);
    WAVETANK_RARE bool fetch_entries(Send& send);
    WAVETANK_RARE bool fetch_piece(Send& send);
    WAVETANK_RARE void restore(const SnapshotMeta& meta);
    std::optional<std::string> read_snapshot(const SnapshotMeta& meta);
    void apply(const Entry& entry);
    WAVETANK_OUTLINE WAVETANK_FLATTEN void apply_committed();
    WAVETANK_OUTLINE WAVETANK_FLATTEN void prefetch_committed() const;
    void set_session_limits();
    Instant time_due() const;
    WAVETANK_OUTLINE void advance_time();
    bool time_is_old() const;
    WAVETANK_OUTLINE void refresh_time();

    // replica_clients.cc
    void read(const ClientRequest& request);
    WAVETANK_FLATTEN void write(const ClientRequest& request);
    void propose(const ClientRequest& request, SessionCommandKind kind);
    LogIndex pending_index(CommandName name);
    WAVETANK_OUTLINE bool is_pending(const ForwardProposal& forwarded);
    WAVETANK_RARE void answer_copies();
    WAVETANK_OUTLINE void take_proposed();
    WAVETANK_OUTLINE void take_outcomes();
    WAVETANK_OUTLINE void take_reads();
    LogIndex index_to_read(const WaitingRead& read, LogIndex confirmed);
    void answer_due_writes(bool just_applied);
    std::string query(const WaitingRead& read) const;
    WAVETANK_OUTLINE void answer_due_reads();
    WAVETANK_OUTLINE void give_up_reads();
    void watch(WaitingRead read);
    WAVETANK_OUTLINE void answer_watches();
    void answer(const WaitingWrite& write, LogIndex index, bool just_applied);
    void answer_command(const WaitingWrite& write, bool just_applied);
    // Replies to a request, or to the stored data of one.
    template <class Request>
    void reply(const Request& to, ReplyStatus status, std::string body = {},
               SessionId opened = {}) {
        environment_.reply(
            ClientReply{to.client, to.request, status, raft_.leader(), opened, std::move(body)});
    }

    // replica_administration.cc
    void change_members(const ClientRequest& request);
    void transfer(const ClientRequest& request);
    WAVETANK_OUTLINE void answer_operators();

    // replica_snapshots.cc
    WAVETANK_RARE void write_slice();
    WAVETANK_RARE void give_up_snapshot();
    void read_for_backup(const ClientRequest& request);
    void ask_for_snapshot(const ClientRequest& request);
    WAVETANK_RARE void size_slice();
    void give_up_sizing();
    void begin_asked_snapshot(const ClientRequest& request);

    Environment& environment_;
    Raft raft_;
    Output output_;
    ReplicatedState state_;
    const bool is_timed_ = state_.machine().queries_see_time();
    const SessionLimits session_limits_;  // from the options of this server
    // The proposal that sets these limits, and its term; see set_session_limits.
    struct {
        Term term;
        uint64_t ticket = 0;
    } limits_proposal_;
    Instant due_ = Instant::never();  // state_.entry_due()
    Instant time_tried_{INT64_MIN};   // log time at which advance_time may propose again
    Term time_tried_in_;
    Instant stepped_at_;                    // on the local clock, like the next one
    Instant applied_at_;                    // of the last entry
    LogIndex applied_;                      // the last entry contained in the state
    std::optional<SliceWanted> slice_due_;  // the core waits for this slice
    std::unique_ptr<Snapshot> snapshot_;    // null if none is being taken
    std::unique_ptr<Sizing> sizing_;  // never together with `snapshot_`: both freeze the state

    uint64_t commits_ = 0;
    uint64_t next_ticket_ = 1;
    uint64_t proposing_ = 0;  // our proposals whose ProposeDone must come with the next drain
    Waiting<WaitingWrite> writes_;
    PendingCommands pending_;
    Waiting<WaitingWrite> copies_;  // of pending commands; only while this server leads
    Waiting<WaitingRead> reads_;
    std::deque<WaitingRead> watches_;  // the client already has their present answer
    Waiting<WaitingOperator>
        operator_requests_;  // from operators; the core allows one of each kind at a time

    // Used between hold and release: `undrained_` means that something was stepped.
    bool held_ = false;
    bool undrained_ = false;
    bool stuck_ = false;
    bool snapshot_refused_ = false;
};

}  // namespace wavetank
