#include "core/env/backup_messages.h"

#include "core/base/bytes.h"
#include "core/raft/log_base_bytes.h"

namespace wavetank {

std::string encode_confirmed_index(LogIndex index) {
    return Encoder().u64(index.value()).take();
}

std::optional<LogIndex> decode_confirmed_index(std::string_view bytes) {
    Decoder in(bytes);
    const LogIndex index(in.u64());
    return in.finished() ? std::optional(index) : std::nullopt;
}

std::string encode(const SnapshotPieceRequest& request) {
    return Encoder().u64(request.at_least.value()).u64(request.offset).take();
}

std::optional<SnapshotPieceRequest> decode_snapshot_piece_request(std::string_view bytes) {
    Decoder in(bytes);
    const SnapshotPieceRequest request{.at_least = LogIndex(in.u64()), .offset = in.u64()};
    return in.finished() ? std::optional(request) : std::nullopt;
}

std::string encode(const SnapshotPieceReply& reply) {
    Encoder out;
    put_log_base(out.bytes(reply.application), reply.last);
    return out.u64(reply.bytes).u64(reply.digest).rest(reply.data).take();
}

std::optional<SnapshotPieceReply> decode_snapshot_piece_reply(std::string_view bytes) {
    Decoder in(bytes);
    const SnapshotPieceReply reply{.application = std::string(in.bytes()),
                                   .last = read_log_base(in),
                                   .bytes = in.u64(),
                                   .digest = in.u64(),
                                   .data = in.rest()};
    return in.finished() ? std::optional(reply) : std::nullopt;
}

std::string encode(const FolderReply& reply) {
    return Encoder()
        .bytes(kAskForFolder)
        .bytes(reply.origin)
        .u8(reply.is_lost ? 1 : 0)
        .rest(encode(reply.status))
        .take();
}

std::optional<FolderReply> decode_folder_reply(std::string_view bytes) {
    Decoder in(bytes);
    if (in.bytes() != kAskForFolder) return std::nullopt;
    const std::string origin(in.bytes());
    const bool is_lost = in.u8() != 0;
    const std::optional<ServerStatus> status = decode_server_status(in.rest());
    return status ? std::optional(FolderReply{origin, is_lost, *status}) : std::nullopt;
}

std::string encode(const ChainsRequest& request) {
    return Encoder().bytes("chains").u64(request.earlier.value()).u64(request.later.value()).take();
}

std::optional<ChainsRequest> decode_chains_request(std::string_view bytes) {
    Decoder in(bytes);
    if (in.bytes() != "chains") return std::nullopt;
    const ChainsRequest request{.earlier = LogIndex(in.u64()), .later = LogIndex(in.u64())};
    return in.finished() ? std::optional(request) : std::nullopt;
}

std::string encode(const ChainsReply& reply) {
    return Encoder().u64(reply.earlier).u64(reply.later).u32(reply.founders).take();
}

std::optional<ChainsReply> decode_chains_reply(std::string_view bytes) {
    Decoder in(bytes);
    const ChainsReply reply{.earlier = in.u64(), .later = in.u64(), .founders = in.u32()};
    return in.finished() ? std::optional(reply) : std::nullopt;
}

}  // namespace wavetank
