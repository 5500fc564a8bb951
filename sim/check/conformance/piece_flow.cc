// Counts bytes and measures round trips by the leader's clock.
#include "sim/check/conformance/piece_flow.h"

#include <fmt/format.h>

#include <algorithm>

namespace wavetank {

uint64_t PieceFlow::next_piece(const Options& options) const {
    const uint64_t piece = options.snapshot_piece_bytes;
    const uint64_t open = next_ - acknowledged_;
    const uint64_t most = std::min<uint64_t>(allowed_, options.window_messages_max);
    const bool fits =
        open == 0 || (open + piece <= options.window_bytes_max && open <= (most - 1) * piece);
    return asks_ || !fits ? 0 : std::min(piece, bytes_ - next_);
}

std::string PieceFlow::on_send(const Send& send, const Options& options, Instant now) {
    const auto& install = std::get<InstallSnapshot>(send.message);
    const uint64_t size = std::max<uint64_t>(install.data.size(), send.bytes_to_fetch);
    if (size == 0) {
        asks_ = true;
        timed_ = 0;
        return "";
    }
    const uint64_t due = next_piece(options);
    if (size != due || install.offset != next_) {
        return fmt::format(
            "{} bytes of its snapshot from byte {} on; {} bytes from byte {} on are due", size,
            install.offset, due, next_);
    }
    next_ += size;
    if (timed_ == 0) {
        timed_ = next_;
        timed_at_ = now;
    }
    return "";
}

bool PieceFlow::on_answer(const InstallSnapshotReply& reply, const Options& options, Instant now) {
    const bool news = reply.next_offset > acknowledged_;
    if (reply.index != index_ || reply.next_offset > bytes_ || (!news && !asks_)) return false;
    asks_ = false;
    acknowledged_ = reply.next_offset;
    if (!news) {  // the rest was lost
        next_ = acknowledged_;
        allowed_ = 1;
        return true;
    }
    next_ = std::max(next_, acknowledged_);
    moved_at_ = now;
    if (timed_ == 0 || timed_ > acknowledged_) return true;
    timed_ = 0;
    const Duration took = now - timed_at_;
    if (fastest_ == Duration{} || took < fastest_) fastest_ = took;
    const bool slow = took - fastest_ > options.election_timeout_min / 4;
    constexpr uint64_t kMost = uint64_t{1} << 31;
    allowed_ = std::clamp(slow ? allowed_ / 2 : allowed_ * 2, uint64_t{1}, kMost);
    return true;
}

}  // namespace wavetank
