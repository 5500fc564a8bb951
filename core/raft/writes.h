// The ledger of durable writes. It records which changes of term, vote, log and snapshot were given
// to storage, with which WriteId, and which of them are durable. It answers the question on which
// Raft's safety depends: *after which write is everything durable that this message acknowledges?*
//
// Writes complete in order: Written{upto} covers all writes up to `upto`. So a late completion of a
// write that was overwritten in the meantime (the ABA race of designs with callbacks) cannot be
// mistaken for that of a newer one.
#pragma once

#include <optional>
#include <vector>

#include "core/base/sizes.h"
#include "core/raft/durable.h"
#include "core/raft/log.h"

namespace wavetank {

class WriteLedger {
 public:
    // Everything recovered from disk is durable.
    explicit WriteLedger(LogIndex recovered_last) : unissued_from_(recovered_last.next()) {}

    void hard_state_changed() { hard_state_unissued_ = true; }
    // The entries from `from` on were removed from the log. Call this before new entries are
    // appended there.
    void truncated(LogIndex from);
    // The next piece of a snapshot has arrived.
    void piece_came(SnapshotPiece piece) {
        CHECK(!snapshot_waiting());
        pieces_.push_back(std::move(piece));
    }
    // Total size of the pieces that are not issued yet.
    uint64_t piece_bytes() const;
    // A complete snapshot is not issued yet. Until it is, no piece of another one may be added.
    bool snapshot_waiting() const { return snapshot_.has_value(); }
    // The pieces are a complete snapshot of our own. It may come with a compaction.
    void snapshot_taken(const SnapshotMeta& snapshot, const std::optional<Compaction>& compaction);
    // The pieces are a complete snapshot from a leader. It has replaced the whole log, which agreed
    // with the leader's log, and so with the snapshot, before index `differs_from`.
    void log_replaced(const SnapshotMeta& snapshot, LogIndex differs_from);

    // Moves everything that is not issued yet into `write`, with the next id; entries that would
    // take too long follow in later writes. Leaves write.id zero if there is nothing to write, or
    // if too many writes are in flight.
    struct Source {
        const HardState& hard_state;
        const Log& log;
        uint64_t entry_bytes_max = Sizes().write_bytes;
    };
    void issue(const Source& source, uint32_t in_flight_max, Write& write);
    // True if issue() has something to write, for a log up to `last`.
    bool anything_unissued(LogIndex last) const {
        return hard_state_unissued_ || truncation_unissued_ || unissued_from_ <= last ||
               !pieces_.empty() || snapshot_;
    }
    // The id of the write that will contain the changes that are not issued yet.
    WriteId next_id() const { return issued_.next(); }

    // Storage reports all writes up to `upto` as done. Returns false, and does nothing, for an id
    // that was never issued.
    [[nodiscard]] bool written(WriteId upto);

    // The highest index up to which the present log is durable.
    LogIndex durable_index() const;

    // The write after which the current hard state, and the log up to `upto`, are durable; zero if
    // they already are. If some of it is not issued yet, this is the next write with a part of it:
    // when that write is done, call this again.
    WriteId covering(LogIndex upto) const;
    bool issued(WriteId id) const { return id && id <= issued_; }
    // True if all writes up to `id` are durable.
    bool done(WriteId id) const { return id <= done_; }
    bool any_in_flight() const { return !in_flight_.empty(); }

    friend bool operator==(const WriteLedger&, const WriteLedger&) = default;

 private:
    struct InFlight {
        WriteId id;
        bool hard_state = false;
        LogIndex first;  // the lowest index that it changes; kNoIndex if none
        friend bool operator==(const InFlight&, const InFlight&) = default;
    };
    static constexpr LogIndex kNoIndex{UINT64_MAX};

    std::vector<InFlight> in_flight_;  // oldest first
    WriteId issued_;                   // the newest id issued
    WriteId done_;                     // the newest id known to be durable
    LogIndex unissued_from_;           // entries from here on are not in any write yet
    LogIndex truncation_unissued_;     // the lowest index removed and not issued yet; zero: none
    bool hard_state_unissued_ = false;
    std::vector<SnapshotPiece> pieces_;
    std::optional<SnapshotMeta> snapshot_;
    std::optional<Compaction> compaction_;  // only with a snapshot
    LogIndex replaced_from_ = kNoIndex;     // of the unissued snapshot, if it replaces the log
};

}  // namespace wavetank
