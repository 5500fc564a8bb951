// Resource bounds: what a server stores and sends stays within its options.
//
//   - One AppendEntries carries at most entries_per_message_max entries and bytes_per_message_max
//     bytes. A single larger entry is sent alone.
//   - Before a follower acknowledges them, a leader sends it at most window_messages_max messages
//     with entries. It sends the next one only if the unacknowledged ones have less than
//     window_bytes_max. The count begins anew after a rejection, and where a message does not
//     continue the one before it.
//   - A leader accepts commands only while at most uncommitted_bytes_max bytes are uncommitted, or
//     none are, and at most open_proposals_max entries. Its own count of these bytes is correct.
//   - A server begins to write a snapshot when it has applied as many entries as the snapshot
//     policy says. The count begins anew at each sign of a snapshot: a piece of it, the whole, or
//     progress in sending one. Entries that are applied while a snapshot is in progress do not
//     count.
//   - After a snapshot the log becomes as short as the policy says. A leader may keep the entries
//     that a peer needs next, if that peer has answered recently.
//   - Only log_memory_entries of the applied entries stay in memory, and no compacted ones, except
//     for the rest of a chunk of the log.
//   - Open proposals, waiting reads and writes in progress stay within their limits, and so do the
//     entries that the host must apply at once.
//   - No message stays deferred when all writes are done, except the server's own vote in a past
//     candidacy.
//
// Evidence: the messages, the log, and the payload sizes as first seen. The core's own counters are
// not used as evidence; they are checked. Known bugs of this kind: F01, F02, F08 (scenarios/bugs).
#pragma once

#include "core/base/inlining.h"
#include "sim/check/shadow/fifo.h"
#include "sim/check/shadow/shadow.h"
#include "sim/check/shadow/since_start.h"
#include "sim/observe/findings.h"
#include "sim/observe/observation.h"

namespace wavetank {

class BoundOracle {
 public:
    // Both outlive the oracle.
    BoundOracle(Shadow& shadow, Findings& findings);

    // Notes replies that a leader receives: after a rejection it may begin a new stream of
    // messages.
    WAVETANK_OUTLINE void before_step(const ServerShadow& server, const Observation& now);
    // The step has changed the log or the commit index of a leader. `server` is still as before the
    // step.
    WAVETANK_OUTLINE void leader_moved(const ServerShadow& server, const Observation& now,
                                       EntryId last_before);
    // The server issues a write with a snapshot or pieces of one. `server` is still as before the
    // step.
    WAVETANK_RARE void snapshot_written(const ServerShadow& server, const Write& write);
    // The server has a newer snapshot than before the step.
    WAVETANK_RARE void snapshot_taken(const ServerShadow& server, const Observation& now);
    // Called after a step that applied entries or began a snapshot.
    WAVETANK_OUTLINE void judge_snapshots(const ServerShadow& server, const Observation& now);
    // Called only if the step applied entries.
    void judge_memory(const ServerShadow& server, const Observation& now);
    struct Open {
        std::size_t proposals;
        std::size_t reads;
    };
    void after_step(const ServerShadow& server, const Observation& now, const Open& open);
    void disk_moved(const ServerShadow& server, const Observation& now);
    // Requires that `from` leads.
    void on_send(const ServerShadow& from, const ServerShadow& to, const Send& send);
    void on_match(const ServerShadow& leader, const ServerShadow& peer, LogIndex match);

 private:
    // The messages with entries that a leader has sent to a peer, and that are not acknowledged.
    struct Stream {
        Term term;
        uint64_t epoch = 0;    // the replication epoch; a peer that joins again begins a new one
        LogIndex begin;        // prev_log_index of its first message
        LogIndex end;          // last index of its last message
        LogIndex match;        // acknowledged up to here
        Fifo<LogIndex> ends;   // last indexes of the unacknowledged messages
        bool refused = false;  // rejected by the peer: the next message may begin anew
    };
    // A moment in true time and by the leader's clock. That clock may be stopped or set.
    struct Moment {
        static constexpr Instant kNever{INT64_MIN / 2};
        Instant at = kNever;
        Instant local = kNever;
    };
    // What the snapshot policy depends on.
    struct Policy {
        LogIndex sign;  // last applied index when it was last seen to work on a snapshot
        // True if the server took its newest snapshot itself: it counts entries from there. After a
        // start, or after a leader's snapshot, it may count from any index, so that the servers do
        // not all take snapshots at the same time.
        bool counts_from_snapshot = false;
        bool asked = false;         // an operator has requested a snapshot
        bool awaits_slice = false;  // its host brings that in a later turn
        Moment read;                // by a backup
    };
    // What a leader knows of a peer in its current term.
    struct Peer {
        Term term;
        LogIndex match;  // acknowledged up to here
        Moment answered;
        uint64_t epoch = 0;  // the replication epoch; a peer that joins again begins a new one
        LogIndex snapshot;   // the index of the snapshot that is being sent
        uint64_t snapshot_bytes = 0;
        Moment snapshot_moved;
        Moment loads;  // since then it may be loading the snapshot that it has received
    };
    Peer& peer_of(const ServerShadow& leader, const ServerShadow& peer);
    uint64_t bytes_up_to(const ServerShadow& server, LogIndex index) const {
        return shadow_.tree[server.memory.log.find(index)].bytes;
    }
    WAVETANK_RARE void on_snapshot_reply(const ServerShadow& leader, ServerId from,
                                         const InstallSnapshotReply& reply);
    // True if `when` is at most `timeouts` maximum election timeouts ago.
    bool lately(const ServerShadow& server, const Moment& when, int64_t timeouts) const;
    bool sends_snapshot(const ServerShadow& server);
    LogIndex needed_by_peers(const ServerShadow& leader);
    // True while the server takes, writes or sends a snapshot, or cannot take one: the next one
    // waits.
    bool has_snapshot_in_hand(const ServerShadow& server, const Observation& now);
    // The step has begun to take a snapshot.
    void judge_cause(const ServerShadow& server, const Observation& now, const Policy& policy);
    bool is_due(const ServerShadow& server, const Observation& now, LogIndex from) const;
    WAVETANK_RARE void report_excess(const ServerShadow& server, uint64_t count, uint64_t limit,
                                     const char* what);
    void judge_size(const ServerShadow& from, const Send& send, LogIndex prev, uint64_t count);

    Shadow& shadow_;
    Findings& findings_;
    ByPair<Stream> streams_;
    ByPair<Peer> peers_;
    SinceStart<Policy> policies_;
};

}  // namespace wavetank
