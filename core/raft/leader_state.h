// What only a leader has. It begins anew with each leadership, and ends with it as a whole, so
// nothing of an earlier one can be left over.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/base/ids.h"
#include "core/base/ring.h"
#include "core/base/time.h"
#include "core/quorum/configuration.h"
#include "core/quorum/progress.h"
#include "core/raft/backlog.h"

namespace wavetank {

// A pending read: our own (`ticket`), or a request of a follower (`from`; its context is in
// `ticket`).
struct WaitingRead {
    uint64_t ticket = 0;
    ServerId from;  // zero: our own
    uint64_t round = 0;
    LogIndex index;
    friend bool operator==(const WaitingRead&, const WaitingRead&) = default;
};
// A requested membership change that this leader carries out.
struct ChangeUnderWay {
    uint64_t ticket = 0;
    Configuration::Members target;
    bool catching_up = false;  // the new voters are still learners
    uint32_t round = 0;        // of catching up (thesis 4.2.1)
    LogIndex round_end;
    Instant round_began;
    // Only servers that have confirmed this ReadIndex round have answered since the request. Zero:
    // earlier answers count, too.
    uint64_t asked_round = 0;
    friend bool operator==(const ChangeUnderWay&, const ChangeUnderWay&) = default;
};
struct TransferUnderWay {
    uint64_t ticket = 0;
    ServerId target;
    Instant give_up;
    bool asked = false;  // TimeoutNow was sent
    bool own = false;    // of an interim leader; nobody waits for its result
    friend bool operator==(const TransferUnderWay&, const TransferUnderWay&) = default;
};

struct LeaderState {
    // Data about each member, by slot (our own slot is unused), followed by those of removed
    // servers, which still receive entries until `departing_until`, so that they learn about their
    // removal. Quorums only count the slots of members.
    std::vector<Progress> progress;
    std::vector<ServerId> departing;
    Instant departing_until = Instant::never();
    uint64_t epochs = 0;  // number of replication epochs started in this term
    // The newest entry that gives a peer its vote back when it is committed (no_vote.cc).
    LogIndex vote_after;

    Instant heartbeat_deadline;
    Instant quorum_deadline;  // next check of the quorum and of our own disk
    // What the next drain does: send a message to every peer; the same, because followers wait for
    // the commit index; check for all peers whether entries can be sent.
    bool heartbeat_due = false;
    bool commit_due = false;
    bool entries_to_send = false;
    // The only peer whose window or position has changed since the last drain; only that peer can
    // need entries. If there are several, `entries_to_send` is set instead.
    std::optional<std::size_t> moved_slot;

    uint64_t uncommitted_bytes = 0;  // payload bytes of the entries in (commit, last]
    RecentBytes committed_lately;
    std::optional<ChangeUnderWay> change;
    std::optional<TransferUnderWay> transfer;

    // Lease: nothing is committed before this time (see lease.cc). `deferred_until` is in true time
    // if `deferred_by_clock`, otherwise in the time of the core. Nothing: commits are not deferred.
    std::optional<Instant> deferred_until;
    bool deferred_by_clock = false;

    // Linearizable reads. Each broadcast that confirms the leadership has a round number. It is
    // unique, because numbers are never reused within a term, and replies of other terms are
    // ignored.
    uint64_t round = 0;
    bool round_wanted = false;
    std::vector<WaitingRead> early_reads;  // these wait for the first commit of our term
    Ring<WaitingRead> pending_reads;       // these wait for their round; oldest first

    friend bool operator==(const LeaderState&, const LeaderState&) = default;
};

}  // namespace wavetank
