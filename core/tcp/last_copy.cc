// Clients are sent on to other servers; operators get the reason.
#include "core/tcp/last_copy.h"

#include <algorithm>

#include "core/env/backup_messages.h"

namespace wavetank {

ClientReply LastCopy::answer(const ClientRequest& request) {
    using enum RequestKind;
    const RequestKind kind = request.kind;
    if (kind != Status && kind != TakeSnapshot && kind != ReadSnapshot)
        return {request.client, request.request, ReplyStatus::NotLeader, {}, {}, {}};
    const std::optional<std::string> piece =
        kind == ReadSnapshot ? piece_for(request) : std::nullopt;
    return {request.client,
            request.request,
            piece ? ReplyStatus::Ok : ReplyStatus::Refused,
            {},
            {},
            piece.value_or(why_)};
}

std::optional<std::string> LastCopy::piece_for(const ClientRequest& request) {
    const auto wanted = decode_snapshot_piece_request(request.body.bytes());
    if (!wanted || committed_ < wanted->at_least) return std::nullopt;
    if (!last_) {
        last_ = replica_.save_all(saved_);
        digest_ = hash_bytes(saved_);
    }
    if (!last_ || last_->index < wanted->at_least) return std::nullopt;
    const uint64_t offset = std::min<uint64_t>(wanted->offset, saved_.size());
    return encode(SnapshotPieceReply{
        .application = replica_.replica().machine().chosen_name(),
        .last = *last_,
        .bytes = saved_.size(),
        .digest = digest_,
        .data = std::string_view(saved_).substr(offset, Sizes().backup_piece_bytes)});
}

}  // namespace wavetank
