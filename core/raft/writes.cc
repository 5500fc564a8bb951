// Issuing writes, and finding the write on which a message depends.
#include "core/raft/writes.h"

#include <algorithm>
#include <utility>

namespace wavetank {

void WriteLedger::truncated(LogIndex from) {
    if (from >= unissued_from_) return;  // storage has never received the removed entries
    unissued_from_ = from;
    truncation_unissued_ = truncation_unissued_ ? std::min(truncation_unissued_, from) : from;
}

uint64_t WriteLedger::piece_bytes() const {
    uint64_t bytes = 0;
    for (const SnapshotPiece& piece : pieces_) bytes += piece.data.size();
    return bytes;
}

void WriteLedger::snapshot_taken(const SnapshotMeta& snapshot,
                                 const std::optional<Compaction>& compaction) {
    CHECK(!snapshot_ || snapshot_->index() < snapshot.index());
    // Our own snapshot contains only applied entries, and these are durable. So an earlier snapshot
    // from a leader was issued before.
    CHECK(replaced_from_ == kNoIndex);
    snapshot_ = snapshot;
    if (compaction) compaction_ = compaction;
}

void WriteLedger::log_replaced(const SnapshotMeta& snapshot, LogIndex differs_from) {
    CHECK(!snapshot_ || snapshot_->index() < snapshot.index());
    compaction_ = Compaction{snapshot.last, true};
    // Entries that were not issued yet never will be: they become durable with the snapshot.
    replaced_from_ = std::min({replaced_from_, differs_from, unissued_from_});
    unissued_from_ = snapshot.index().next();
    snapshot_ = snapshot;
    truncation_unissued_ = LogIndex();
}

void WriteLedger::issue(const Source& source, uint32_t in_flight_max, Write& write) {
    const LogIndex last = source.log.last_index();
    const bool entries = unissued_from_ <= last;
    if (!anything_unissued(last)) return;
    if (in_flight_.size() >= in_flight_max) return;

    issued_ = issued_.next();
    write.id = issued_;
    InFlight record{issued_, hard_state_unissued_, kNoIndex};
    if (hard_state_unissued_) write.hard_state = source.hard_state;
    if (truncation_unissued_) {
        write.truncate_from = truncation_unissued_;
        record.first = truncation_unissued_;
    }
    if (entries) {
        record.first = std::min(record.first, unissued_from_);
        for (uint64_t room = source.entry_bytes_max; unissued_from_ <= last && room > 0;) {
            write.append.push_back(source.log.range(unissued_from_, {UINT32_MAX, room}));
            unissued_from_ = write.append.back().last_index().next();
            room -= std::min(room, write.append.back().payload_bytes());
        }
    }
    std::swap(write.pieces, pieces_);
    if (snapshot_) {
        write.snapshot = std::exchange(snapshot_, std::nullopt);
        write.compaction = std::exchange(compaction_, std::nullopt);
        record.first = std::min(record.first, std::exchange(replaced_from_, kNoIndex));
    }
    in_flight_.push_back(record);
    hard_state_unissued_ = false;
    truncation_unissued_ = LogIndex();
}

bool WriteLedger::written(WriteId upto) {
    if (upto > issued_) return false;
    if (upto <= done_) return true;
    done_ = upto;
    const auto still_open = std::find_if(in_flight_.begin(), in_flight_.end(),
                                         [&](const InFlight& w) { return w.id > upto; });
    in_flight_.erase(in_flight_.begin(), still_open);
    return true;
}

LogIndex WriteLedger::durable_index() const {
    LogIndex first_open = std::min(unissued_from_, replaced_from_);
    for (const InFlight& write : in_flight_) first_open = std::min(first_open, write.first);
    return first_open.previous();
}

WriteId WriteLedger::covering(LogIndex upto) const {
    if (hard_state_unissued_ || upto >= unissued_from_ || upto >= replaced_from_) {
        return issued_.next();
    }
    for (auto write = in_flight_.rbegin(); write != in_flight_.rend(); ++write) {
        if (write->hard_state || write->first <= upto) return write->id;
    }
    return WriteId();
}

}  // namespace wavetank
