// The output of a Raft core: what the host must do. The caller owns the Output and reuses it, so
// that its vectors keep their memory. Messages in it may always be sent at once, because everything
// that they acknowledge is already durable.
#pragma once

#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/raft/durable.h"
#include "core/raft/messages.h"

namespace wavetank {

struct Send {
    Send() = default;
    template <class What>
    Send(ServerId receiver, What&& what, uint32_t entries = 0, uint32_t bytes = 0)
        : to(receiver),
          message(std::forward<What>(what)),
          entries_to_fetch(entries),
          bytes_to_fetch(bytes) {}

    ServerId to;
    Message message;
    // Data that the host must add to the message from its storage, because the core does not have
    // it in memory: this many entries after prev_log_index in an AppendEntries, or this many bytes
    // from `offset` on in an InstallSnapshot. If storage does not have the data any more, the host
    // does not send the message; for the core it is then a lost message. At most one of the two is
    // not zero.
    uint32_t entries_to_fetch = 0;
    uint32_t bytes_to_fetch = 0;
    friend bool operator==(const Send&, const Send&) = default;
};

enum class ProposeStatus : uint8_t {
    Accepted,   // appended by this leader; it is not known yet whether it will be committed
    NotLeader,  // certainly not appended
    Busy,       // certainly not appended: too much is uncommitted, or the leader hands over
    Forwarded,  // sent to the leader
    Invalid,    // it contains no commands
};
struct ProposeDone {
    uint64_t ticket = 0;
    ProposeStatus status = ProposeStatus::NotLeader;
    LogIndex index;  // Accepted: index of the first command
    friend bool operator==(const ProposeDone&, const ProposeDone&) = default;
};

// The outcome of a proposal that was Accepted or Forwarded.
enum class OutcomeKind : uint8_t {
    Committed,  // all commands are committed, the first one at `index`, the others after it
    Lost,       // other entries are committed in its place: it never takes effect
    Unknown,    // it, or a part of it, may or may not be committed; this server will never know
};
struct Outcome {
    uint64_t ticket = 0;
    OutcomeKind kind = OutcomeKind::Unknown;
    LogIndex index;
    friend bool operator==(const Outcome&, const Outcome&) = default;
};

enum class ChangeStatus : uint8_t {
    Done,           // the new configuration is committed
    NotLeader,      // nothing was done
    Busy,           // nothing was done: a change or transfer is under way, or this leader has not
                    // committed an entry of its own term yet
    Invalid,        // nothing was done: not a possible set of members
    CatchUpFailed,  // new voters stayed learners: too slow
    Unknown,        // the leadership was lost in the meantime
};
struct ChangeDone {
    uint64_t ticket = 0;
    ChangeStatus status = ChangeStatus::NotLeader;
    friend bool operator==(const ChangeDone&, const ChangeDone&) = default;
};

enum class TransferStatus : uint8_t {
    Done,       // the target was asked to campaign, and this server has stepped down
    NotLeader,  // nothing was done
    Busy,       // nothing was done: another transfer is under way, or this leader has not committed
                // an entry of its own term yet
    Invalid,    // nothing was done: the target is no voter that may lead, or is this server
    TimedOut,   // this server continues to lead
    Unknown,    // the leadership was lost before the target was asked
};
struct TransferDone {
    uint64_t ticket = 0;
    TransferStatus status = TransferStatus::NotLeader;
    friend bool operator==(const TransferDone&, const TransferDone&) = default;
};

struct ReadDone {
    uint64_t ticket = 0;
    bool ok = false;  // false: this server is not the leader (any more); ask another one
    LogIndex index;   // ok: answer the read when this index is applied
    bool by_lease = false;
    friend bool operator==(const ReadDone&, const ReadDone&) = default;
};

// Events, as values: the core never writes logs. The simulator's oracles check every event.
struct BecameFollower {
    Term term;
    ServerId leader;
    friend bool operator==(const BecameFollower&, const BecameFollower&) = default;
};
struct BecamePreCandidate {
    Term term;
    friend bool operator==(const BecamePreCandidate&, const BecamePreCandidate&) = default;
};
struct BecameCandidate {
    Term term;
    friend bool operator==(const BecameCandidate&, const BecameCandidate&) = default;
};
struct BecameLeader {
    Term term;
    friend bool operator==(const BecameLeader&, const BecameLeader&) = default;
};
enum class StepDownReason : uint8_t {
    HigherTerm,
    QuorumLost,
    WriteFailed,
    DiskStalled,
    Removed,
    Forked,  // see HistoryForked
};
struct SteppedDown {
    Term term;  // the term in which it was the leader
    StepDownReason reason;
    friend bool operator==(const SteppedDown&, const SteppedDown&) = default;
};
struct Committed {
    Term term;
    LogIndex index;
    friend bool operator==(const Committed&, const Committed&) = default;
};
// A message that no correct server sends. It was ignored.
enum class RefuseReason : uint8_t {
    NotMember,         // a vote request from outside the configuration, or from ourselves
    TwoLeaders,        // AppendEntries of our own term while we lead it
    BadEntries,        // entries with a later term than the message, or with decreasing terms
    BeyondLog,         // an acknowledgement of entries we do not have
    BadTerm,           // term zero, or one so high that no later one could follow
    BadIndex,          // an index that is too high for any log
    LeaderRewrites,    // a leader has changed entries that it had sent in the same term
    Corrupt,           // a payload that does not match its digest
    BadSnapshot,       // inconsistent meta data, or pieces that do not match it
    BadConfiguration,  // an entry of this kind without a valid configuration
};
struct Refused {
    ServerId from;
    RefuseReason reason;
    friend bool operator==(const Refused&, const Refused&) = default;
};
// There are two histories of this cluster (see fork.cc). `leader` has the entry at `there`, which
// cannot be in one log with this server's entry at `here`. If indexes and terms are equal, the
// entries differ in their content. This server has stopped.
struct HistoryForked {
    ServerId leader;
    LogIndex here;
    Term here_term;
    LogIndex there;
    Term there_term;
    friend bool operator==(const HistoryForked&, const HistoryForked&) = default;
};
// This server's disk was replaced by an older copy: the server has acknowledged the log up to
// `acknowledged` to `leader`, but does not have all of it (see no_vote.cc). It has no vote
// until it has caught up. If `acknowledged` is zero, the disk was made for a new cluster, but
// `leader` is a server that shows that the cluster is not new.
struct EntriesLost {
    ServerId leader;
    LogIndex acknowledged;
    friend bool operator==(const EntriesLost&, const EntriesLost&) = default;
};
// At a leader: `peer` has reported that it has lost entries. Its earlier acknowledgements do not
// count any more.
struct PeerLostEntries {
    ServerId peer;
    LogIndex acknowledged;
    friend bool operator==(const PeerLostEntries&, const PeerLostEntries&) = default;
};
// Another configuration is in use now, because an entry was appended or truncated, or because of a
// snapshot.
struct ConfigurationChanged {
    LogIndex index;  // of its entry; zero: the initial configuration of the cluster
    friend bool operator==(const ConfigurationChanged&, const ConfigurationChanged&) = default;
};
struct SnapshotInstalled {
    LogIndex index;
    friend bool operator==(const SnapshotInstalled&, const SnapshotInstalled&) = default;
};
// The log now begins after `index`.
struct Compacted {
    LogIndex index;
    friend bool operator==(const Compacted&, const Compacted&) = default;
};
using Event = std::variant<BecameFollower, BecamePreCandidate, BecameCandidate, BecameLeader,
                           SteppedDown, Committed, Refused, HistoryForked, EntriesLost,
                           PeerLostEntries, ConfigurationChanged, SnapshotInstalled, Compacted>;

struct SliceWanted {
    LogIndex index;  // the state after this entry was applied; at the first slice, that is the
                     // present state
    uint64_t offset =
        0;  // total size of the previous slices; zero: start again, and drop any earlier ones
    friend bool operator==(const SliceWanted&, const SliceWanted&) = default;
};

// What the host learns at a drain: the answers to its requests, and events. Usually there is none.
struct News {
    bool any = false;  // false: all lists are empty
    std::vector<ProposeDone> proposed;
    std::vector<Outcome> outcomes;
    std::vector<ChangeDone> changes;
    std::vector<TransferDone> transfers;
    std::vector<ReadDone> reads;
    std::vector<Event> events;

    void add(const ProposeDone& done) { add_to(proposed, done); }
    void add(const Outcome& outcome) { add_to(outcomes, outcome); }
    void add(const ChangeDone& done) { add_to(changes, done); }
    void add(const TransferDone& done) { add_to(transfers, done); }
    void add(const ReadDone& done) { add_to(reads, done); }
    void add(const Event& event) { add_to(events, event); }
    void swap(News& other) {
        std::swap(any, other.any);
        proposed.swap(other.proposed);
        outcomes.swap(other.outcomes);
        changes.swap(other.changes);
        transfers.swap(other.transfers);
        reads.swap(other.reads);
        events.swap(other.events);
    }
    void clear() {
        any = false;
        proposed.clear();
        outcomes.clear();
        changes.clear();
        transfers.clear();
        reads.clear();
        events.clear();
    }
    friend bool operator==(const News&, const News&) = default;

 private:
    template <class What>
    void add_to(std::vector<What>& list, const What& what) {
        any = true;
        list.push_back(what);
    }
};

struct Output : News {
    Write write;              // for the storage; write.id is zero if there is nothing to write
    std::vector<Send> sends;  // for the network, at any time after this
    // Before applying entries, load the state machine and the sessions from this snapshot, which is
    // durable.
    std::optional<SnapshotMeta> restore;
    LogIndex apply_from;  // apply these committed and durable entries, apply_from..apply_upto;
    LogIndex apply_upto;  // none if apply_upto < apply_from
    bool more_to_apply = false;  // call drain again after that
    // Save the next slice of our own snapshot, and pass it to step as SnapshotSlice. Given once for
    // each slice.
    std::optional<SliceWanted> slice_wanted;
    // Call step(now, Wake{}) when this server's clock shows this time, or when it is set back.
    Instant deadline;

    void clear() {
        if (any) News::clear();
        if (write.id) write.clear();
        sends.clear();
        restore.reset();
        apply_from = LogIndex(1);
        apply_upto = LogIndex(0);
        more_to_apply = false;
        slice_wanted.reset();
    }
    friend bool operator==(const Output&, const Output&) = default;
};

}  // namespace wavetank
