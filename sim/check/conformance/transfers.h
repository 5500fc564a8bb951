// Oracle of snapshot transfers: a leader keeps what a follower needs until the follower has it.
//
// While a leader sends its snapshot to a follower, and the follower makes progress, the leader
// takes no new snapshot. Otherwise the transfer would have to begin anew, and might never end. When
// the snapshot has arrived, the leader also keeps the log after it, until the follower has the
// entries that existed by then. Both rules hold only for followers that make progress. After ten
// election timeouts without progress, the leader no longer waits for a follower (Raft::standstill).
// Both rules hold for members only.
//
// A leader sends at most snapshot_transfers_max snapshots at the same time, and pieces within the
// limits of its options. It asks again how much has arrived only after two heartbeat intervals
// without progress, because the transfer stops until the answer. But then it does ask: however slow
// the peer was before, its patience has a limit.
//
// Evidence: the messages of the transfer and their answers, and the beginning of the leader's log.
#pragma once

#include "core/base/inlining.h"
#include "sim/check/shadow/shadow.h"
#include "sim/observe/findings.h"
#include "sim/observe/observation.h"

namespace wavetank {

class TransferOracle {
 public:
    // Both outlive the oracle.
    TransferOracle(Shadow& shadow, Findings& findings)
        : shadow_(shadow), findings_(findings), transfers_(shadow.servers().size()) {}

    // Notes an answer of a follower in the step's input. `server` is still as before the step.
    WAVETANK_OUTLINE void before_step(const ServerShadow& server, const Observation& now);
    // Requires that `from` leads.
    void on_send(const ServerShadow& from, const ServerShadow& to, const Send& send);
    void on_match(const ServerShadow& leader, const ServerShadow& peer, LogIndex match);
    // Another configuration is in force on the leader since this step.
    WAVETANK_RARE void members_changed(const ServerShadow& leader);
    // The server has a newer snapshot than before the step. `server` is still as before the step.
    WAVETANK_RARE void snapshot_taken(const ServerShadow& server, const Observation& now);

 private:
    // A transfer from one leader to one follower. Times are by the leader's clock.
    struct Transfer {
        Term term;
        uint64_t epoch = 0;      // the replication epoch; a peer that joins again begins a new one
        LogIndex snapshot;       // last index of the snapshot in transfer; zero if there is none
        uint64_t bytes = 0;      // acknowledged bytes of it
        Instant moved;           // when it began or last made progress
        Instant asked;           // when the leader last asked how much has arrived
        Instant answered;        // when the peer last said how much
        Instant overdue;         // since when the leader should have asked again; zero: it need not
        LogIndex catches_up_to;  // index to reach after the snapshot; zero if it has caught up
        Instant arrived;
        LogIndex match;
        // The peer has no vote, so the leader may have begun anew. Its next message shows that.
        bool may_have_ended = false;
    };

    WAVETANK_RARE void judge_message(const ServerShadow& from, const Send& send,
                                     const InstallSnapshot& install, const Transfer& known);
    WAVETANK_RARE void judge_patience(const ServerShadow& from, const Send& send, Transfer& known);
    void judge_count(const ServerShadow& leader);

    Shadow& shadow_;
    Findings& findings_;
    ServerId begun_by_;  // has just begun a transfer that is not judged yet
    ByPair<Transfer> transfers_;
};

}  // namespace wavetank
