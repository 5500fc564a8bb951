// Encodes and decodes commands and replies.
#include "sim/hosting/library/library_command.h"

#include "core/base/bytes.h"
#include "core/server/session_command.h"

namespace wavetank {
namespace {

SessionCommandKind session_kind(RequestKind kind) {
    if (kind == RequestKind::OpenSession) return SessionCommandKind::Open;
    if (kind == RequestKind::KeepAlive) return SessionCommandKind::KeepAlive;
    if (kind == RequestKind::CloseSession) return SessionCommandKind::Close;
    return SessionCommandKind::Command;
}

}  // namespace

std::string encode(const LibraryCommand& command) {
    Encoder out;
    out.u64(command.request).u64(static_cast<uint64_t>(command.time.nanos));
    if (command.is_question) out.u8(0);
    return out.rest(command.body).take();
}

std::optional<LibraryCommand> decode_library_command(std::string_view bytes) {
    Decoder in(bytes);
    LibraryCommand command;
    command.request = in.u64();
    command.time = Instant{static_cast<int64_t>(in.u64())};
    command.body = in.rest();
    if (!in.ok() || command.body.empty()) return std::nullopt;
    command.is_question = command.body[0] == 0;
    if (command.is_question) command.body.remove_prefix(1);
    if (!command.is_question && !decode_session_command(command.body)) return std::nullopt;
    return command;
}

Payload command_of(const ClientRequest& request) {
    SessionCommand command;
    command.kind = session_kind(request.kind);
    command.client = request.client;
    command.unacknowledged = request.unacknowledged;
    if (command.kind != SessionCommandKind::Open) command.session = request.session;
    if (command.kind == SessionCommandKind::Command) {
        command.sequence = request.sequence;
        command.body = request.body.bytes();
    }
    return encode_session_command(command);
}

// Compare Replica::answer.
ClientReply reply_of(const ReplicatedState& state, const SessionCommand& command, LogIndex index) {
    ClientReply reply;
    if (command.kind == SessionCommandKind::Open) reply.session = SessionId(index.value());
    if (command.kind == SessionCommandKind::KeepAlive &&
        !state.sessions().contains(command.session)) {
        reply.status = ReplyStatus::SessionExpired;
    }
    if (command.kind != SessionCommandKind::Command) return reply;
    const auto known = state.sessions().find(command.session, command.sequence);
    switch (known.verdict) {
        case SessionTable::Lookup::Verdict::Repeated:
            reply.body = *known.reply;
            break;
        case SessionTable::Lookup::Verdict::New:    // too many replies are stored
        case SessionTable::Lookup::Verdict::Stale:  // nobody waits for the reply
            reply.status = ReplyStatus::Busy;
            break;
        case SessionTable::Lookup::Verdict::Other:
            reply.status = ReplyStatus::Refused;
            break;
        case SessionTable::Lookup::Verdict::NoSession:
            reply.status = ReplyStatus::SessionExpired;
            break;
    }
    return reply;
}

std::string encode_library_reply(const ClientReply& reply) {
    return Encoder()
        .u8(static_cast<uint8_t>(reply.status))
        .u64(reply.session.value())
        .rest(reply.body)
        .take();
}

std::optional<ClientReply> decode_library_reply(std::string_view bytes) {
    Decoder in(bytes);
    ClientReply reply;
    const uint8_t status = in.u8();
    reply.status = static_cast<ReplyStatus>(status);
    reply.session = SessionId(in.u64());
    reply.body = in.rest();
    if (!in.ok() || status > static_cast<uint8_t>(ReplyStatus::Refused)) return std::nullopt;
    return reply;
}

}  // namespace wavetank
