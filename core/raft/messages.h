// The messages of the protocol as plain structs (paper figure 2; pre-vote: thesis 9.6). Comments
// say what each field guarantees, because acknowledging more than was verified is the most common
// bug of real implementations. Replies repeat what they answer, so they need not arrive in the
// order of the requests: the network may lose, repeat and reorder messages.
#pragma once

#include <variant>

#include "core/base/ids.h"
#include "core/raft/entry.h"
#include "core/raft/snapshot.h"

namespace wavetank {

// "Would you vote for me in `term`?" Changes nothing at the voter.
struct PreVote {
    Term term;  // the term in which the sender would campaign: its current term + 1
    LogIndex last_log_index;
    Term last_log_term;
    bool two_voters = false;  // see RequestVote
    friend bool operator==(const PreVote&, const PreVote&) = default;
};

struct PreVoteReply {
    Term term;           // the voter's current term; a refused sender with a lower term adopts it
    Term campaign_term;  // repeats PreVote::term
    bool granted = false;
    bool longer_log = false;  // the voter's log ends after that of the sender
    friend bool operator==(const PreVoteReply&, const PreVoteReply&) = default;
};

// Sent when the candidate's term and its vote for itself are durable.
struct RequestVote {
    Term term;
    LogIndex last_log_index;
    Term last_log_term;
    bool transfer =
        false;  // the leader asked for this campaign, so it may be deposed (thesis 3.10)
    // Another number for each start of the candidate. A server that has lost its disk may campaign
    // in a term for the second time, and must not count votes that it got the first time.
    uint64_t start = 0;
    // The sender and the receiver are the only voters. Then the receiver may vote even if it has
    // lost its disk (no_vote.cc says why).
    bool two_voters = false;
    friend bool operator==(const RequestVote&, const RequestVote&) = default;
};

// A grant is sent when the voter's term and vote are durable.
struct RequestVoteReply {
    Term term;
    bool granted = false;
    uint64_t start = 0;  // granted: repeats RequestVote::start
    friend bool operator==(const RequestVoteReply&, const RequestVoteReply&) = default;
};

// Without entries, this is the heartbeat.
struct AppendEntries {
    Term term;
    LogIndex prev_log_index;
    Term prev_log_term;
    LogIndex leader_commit;  // may be above prev + n: the receiver uses the smaller one
    uint64_t round = 0;  // newest read round of this leadership, echoed by the reply (thesis 6.4)
    EntryRange entries;  // the first one is at prev_log_index + 1
    uint64_t epoch = 0;  // of replication to this peer, echoed by the reply; see Progress::epoch
    // Digest of the sender's log up to prev_log_index (Log::chain_at); zero: not in memory. It can
    // only differ although the terms are equal if servers were restored from wrong copies
    // (fork.cc).
    uint64_t prev_chain = 0;
    // The receiver has acknowledged the log up to here in this term and epoch. If it does not
    // have these entries, its disk was replaced by an older copy (no_vote.cc).
    LogIndex acknowledged;
    // Not zero: the receiver, which said AppendEntriesReply::no_vote with this number, has a vote
    // from now on.
    uint64_t gives_vote = 0;
    // The time that an entry would get now (log_clock.h); zero: the sender does not say.
    Instant time = {};
    friend bool operator==(const AppendEntries&, const AppendEntries&) = default;
};

// Success guarantees that the sender's *durable* log equals the leader's up to match_index. That is
// exactly prev + n of the answered AppendEntries, never more. The reply to an AppendEntries or
// InstallSnapshot of an earlier term contains only the term: when the reply arrives, its receiver
// may be the leader again, in the current term. Then it must not take the reply for an answer to a
// request of this term. The reply to a message that is still arriving has only the term, too.
struct AppendEntriesReply {
    Term term;
    bool success = false;
    LogIndex match_index;     // success: prev + n
    LogIndex rejected_index;  // rejection: the prev that did not match
    // Rejection: the logs agree at most up to here. If it is above rejected_index, the log begins
    // after this index, and earlier entries cannot be compared any more.
    LogIndex hint_index;
    Term hint_term;      // term of the follower's entry there
    uint64_t round = 0;  // repeats AppendEntries::round; also set in a rejection of the same term
    uint64_t epoch = 0;  // repeats that of the answered AppendEntries or InstallSnapshot
    // Not zero: the sender has no vote, and must not count in any quorum (no_vote.cc).
    uint64_t no_vote = 0;
    bool never_leads = false;  // success: the sender's priority is zero
    bool only_term() const { return !success && !rejected_index && !hint_index; }
    friend bool operator==(const AppendEntriesReply&, const AppendEntriesReply&) = default;
};

// A piece of the leader's snapshot (paper section 7). An empty piece is a question: the reply says
// how many bytes of this snapshot are on the receiver's disk. Each transfer starts with it, so it
// continues where it was, even if one side has restarted. The question is repeated if there is no
// progress. When the whole snapshot is durable, the receiver answers with an AppendEntriesReply
// that matches meta.index.
struct InstallSnapshot {
    Term term;
    SnapshotMeta meta;
    uint64_t offset = 0;  // position of `data` in the snapshot
    Payload data;
    uint64_t epoch = 0;
    friend bool operator==(const InstallSnapshot&, const InstallSnapshot&) = default;
};

struct InstallSnapshotReply {
    Term term;
    LogIndex index;            // repeats meta.index
    uint64_t next_offset = 0;  // all bytes before this are durable at the sender of this reply
    uint64_t epoch = 0;
    friend bool operator==(const InstallSnapshotReply&, const InstallSnapshotReply&) = default;
};

// "Campaign at once" (thesis 3.10, leadership transfer).
struct TimeoutNow {
    Term term;
    friend bool operator==(const TimeoutNow&, const TimeoutNow&) = default;
};

// A follower asks its leader for the index for which a read must wait (thesis 6.4). Each context is
// used only once in the lifetime of the cluster.
struct ReadIndex {
    Term term;
    uint64_t context = 0;
    friend bool operator==(const ReadIndex&, const ReadIndex&) = default;
};
struct ReadIndexReply {
    Term term;
    uint64_t context = 0;
    bool ok = false;
    LogIndex index;
    bool by_lease = false;
    friend bool operator==(const ReadIndexReply&, const ReadIndexReply&) = default;
};

// A follower forwards a proposal to its leader. `entries` contains the commands; their indexes and
// terms have no meaning. If the message is repeated, the commands are appended again, and sessions
// make sure that they are carried out once.
struct ForwardProposal {
    Term term;
    uint64_t context = 0;
    EntryRange entries;
    friend bool operator==(const ForwardProposal&, const ForwardProposal&) = default;
};
// Accepted: the leader of `term` has appended the commands, starting at `index`.
struct ForwardProposalReply {
    Term term;
    uint64_t context = 0;
    bool accepted = false;
    LogIndex index;
    friend bool operator==(const ForwardProposalReply&, const ForwardProposalReply&) = default;
};

using Message = std::variant<PreVote, PreVoteReply, RequestVote, RequestVoteReply, AppendEntries,
                             AppendEntriesReply, InstallSnapshot, InstallSnapshotReply, TimeoutNow,
                             ReadIndex, ReadIndexReply, ForwardProposal, ForwardProposalReply>;

// The name as in the paper.
const char* name_of(const Message& message);

}  // namespace wavetank
