// The pieces of one snapshot from a leader to a follower (core/quorum/snapshot_transfer.h),
// followed by the messages alone. The leader first asks how much the follower has, and continues
// there. It sends pieces of the full size, in order, as many as are allowed in flight. That number
// begins at one, doubles with each answer that is about as fast as the fastest, and halves with a
// slow one.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/inlining.h"
#include "core/raft/options.h"
#include "core/raft/output.h"

namespace wavetank {

// After this many maximum election timeouts without progress, a transfer no longer delays others.
constexpr int64_t kTimeoutsOfStandstill = 10;

class PieceFlow {
 public:
    PieceFlow() = default;
    PieceFlow(const SnapshotMeta& snapshot, Instant now)
        : index_(snapshot.index()), bytes_(snapshot.bytes), moved_at_(now) {}

    LogIndex index() const { return index_; }
    uint64_t next() const { return next_; }
    Instant moved_at() const { return moved_at_; }
    // The size of the piece that is due now; zero if none is.
    WAVETANK_RARE uint64_t next_piece(const Options& options) const;
    // Describes the message if it is not the one that is due; otherwise empty.
    std::string on_send(const Send& send, const Options& options, Instant now);
    // False if the answer says nothing new.
    WAVETANK_RARE bool on_answer(const InstallSnapshotReply& reply, const Options& options,
                                 Instant now);

 private:
    LogIndex index_;
    uint64_t bytes_ = 0;
    uint64_t acknowledged_ = 0;
    uint64_t next_ = 0;
    bool asks_ = true;  // it waits to hear how much the follower has
    Instant moved_at_;
    uint64_t allowed_ = 1;  // pieces in flight
    uint64_t timed_ = 0;    // the end of the piece whose round trip counts; zero: none
    Instant timed_at_;
    Duration fastest_;
};

}  // namespace wavetank
