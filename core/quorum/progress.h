// Progress: what a leader knows about one peer (paper figure 2: nextIndex, matchIndex), and how
// fast it may send to it. In `Probe` the leader does not know yet where the logs agree, and sends
// one message at a time. In `Replicate` it sends entries without waiting for acknowledgements,
// within a window of messages and bytes.
#pragma once

#include <cstdint>
#include <vector>

#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/quorum/snapshot_transfer.h"

namespace wavetank {

// The unanswered AppendEntries messages with entries: a bounded ring buffer, oldest first.
class InflightWindow {
 public:
    struct Limits {
        uint32_t messages_max = 0;
        uint64_t bytes_max = 0;
        friend bool operator==(const Limits&, const Limits&) = default;
    };
    explicit InflightWindow(Limits limits) : limits_(limits) {}

    // A message with entries up to `last` and `bytes` of payloads was sent. Requires !full().
    void add(LogIndex last, uint64_t bytes);
    // All entries up to `match` were acknowledged.
    void acknowledged(LogIndex match);
    void clear();

    // A single message may exceed the byte limit.
    bool full() const { return count_ >= limits_.messages_max || bytes_ >= limits_.bytes_max; }
    uint32_t count() const { return count_; }
    uint64_t bytes() const { return bytes_; }
    friend bool operator==(const InflightWindow& a, const InflightWindow& b);

 private:
    struct Sent {
        LogIndex last;
        uint64_t bytes = 0;
        friend bool operator==(const Sent&, const Sent&) = default;
    };
    const Sent& at(uint32_t position) const {
        return ring_[(start_ + position) & (ring_.size() - 1)];
    }
    void grow();

    Limits limits_;
    std::vector<Sent> ring_;  // size is a power of two, at most the smallest one >= messages_max
    uint32_t start_ = 0;
    uint32_t count_ = 0;
    uint64_t bytes_ = 0;  // sum over the ring
};

enum class ProgressState : uint8_t {
    Probe,      // one message at a time, until it is known where the logs agree
    Replicate,  // sends without waiting for acknowledgements
    Snapshot,   // the entries that it needs are no longer in the log, so it gets the snapshot
};

struct Progress {
    explicit Progress(InflightWindow::Limits limits) : inflight(limits) {}

    // The highest index up to which the peer's durable log is known to equal the leader's. Starts
    // at 0 and is increased by acknowledgements. It never decreases within a term, unless the peer
    // reports that it has no vote (core/raft/no_vote.cc).
    LogIndex match_index;

    // The next entry to send. Always match_index < next_index <= last index + 1. In Replicate it is
    // ahead of the acknowledgements; a rejection or a loss moves it back.
    LogIndex next_index;

    ProgressState state = ProgressState::Probe;

    // Probe only: a message was sent. The next one follows an answer or a heartbeat.
    bool probe_sent = false;

    // Replicate only: messages with entries that are not answered yet.
    InflightWindow inflight;

    // Snapshot only: the transfer, and the number of transfers since the peer last followed the
    // log.
    SnapshotTransfer transfer;
    uint32_t transfers_begun = 0;

    // The peer is catching up: it must reach this entry; zero: it has caught up. Until
    // `kept_until`, the log keeps the entries that it needs. `behind` is the number of entries that
    // it lacked when catches_up_to was set.
    LogIndex catches_up_to;
    Instant kept_until;
    uint64_t behind = 0;

    // A new number each time that this peer becomes a member during this leadership, or reports
    // that it has no vote. Every message contains this number, and the answer repeats it. So
    // acknowledgements from before the peer was removed and added again, perhaps with an empty
    // disk, do not count (known bug R14, scenarios/bugs).
    uint64_t epoch = 0;

    // False: the peer has said that it has no vote, with the number `no_vote`. It counts in no
    // quorum until it has the log up to `vote_after`, and answers that it has a vote again
    // (core/raft/no_vote.cc).
    bool votes = true;
    uint64_t no_vote = 0;
    LogIndex vote_after;
    // True if its priority is zero, which every acknowledgement says.
    bool never_leads = false;

    // When the peer last answered in the current term. Used by check-quorum (thesis 6.2).
    Instant last_contact;
    // The same for answers that show that the peer keeps up: it lacks no old entry.
    Instant last_progress;

    // The newest read round that the peer has confirmed (thesis 6.4). Never decreases within a
    // term.
    uint64_t acknowledged_round = 0;

    bool may_send_entries() const {
        if (state == ProgressState::Replicate) return !inflight.full();
        return state == ProgressState::Probe && !probe_sent;
    }
    // An acknowledgement up to `match` arrived. False if it contained nothing new.
    bool acknowledge(LogIndex match);
    // Starts to probe again at `next`. Requires next > match_index.
    void probe_from(LogIndex next);
    // Starts to send a snapshot. Requires that its index > match_index.
    void send_snapshot(const SnapshotTransfer& snapshot);
    // The logs agree up to match_index, so from now on entries are sent without waiting.
    void follow_log();

    friend bool operator==(const Progress&, const Progress&) = default;
};

}  // namespace wavetank
