// Collects the pieces of one snapshot.
#include "core/backup/download.h"

#include "core/base/hash.h"
#include "core/env/backup_messages.h"

namespace wavetank {

Download::Request Download::next() const {
    if (!confirmed_) return {RequestKind::ConfirmIndex, ""};
    return {RequestKind::ReadSnapshot,
            encode(SnapshotPieceRequest{.at_least = *confirmed_, .offset = state_.data.size()})};
}

std::optional<Error> Download::take(std::string_view reply) {
    const Error wrong{"the server sends a reply that does not fit the request"};
    if (!confirmed_) {
        confirmed_ = decode_confirmed_index(reply);
        return confirmed_ ? std::nullopt : std::optional(wrong);
    }
    const std::optional<SnapshotPieceReply> piece = decode_snapshot_piece_reply(reply);
    if (!piece || piece->last.index < *confirmed_ || piece->bytes == 0) return wrong;
    if (piece->last != state_.last || piece->bytes != bytes_ || piece->digest != digest_) {
        const bool is_first = state_.data.empty();
        state_ = {.application = piece->application, .last = piece->last};
        bytes_ = piece->bytes;
        digest_ = piece->digest;
        if (!is_first) return std::nullopt;
    }
    if (piece->data.empty() || piece->data.size() > bytes_ - state_.data.size()) return wrong;
    state_.data.append(piece->data);
    if (!done() || hash_bytes(state_.data) == digest_) return std::nullopt;
    state_.data.clear();
    return Error{"the snapshot has arrived, but does not fit its digest"};
}

}  // namespace wavetank
