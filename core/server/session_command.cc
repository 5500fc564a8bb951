// Encoding of the commands in log entries.
#include "core/server/session_command.h"

#include "core/base/bytes.h"

namespace wavetank {

constexpr uint64_t kHasLimitsBit = uint64_t{1} << 63;

Payload encode_session_command(const SessionCommand& command) {
    const uint64_t client = command.client.value() | (command.has_limits ? kHasLimitsBit : 0);
    const auto head = packed(static_cast<uint8_t>(command.kind), client, command.session.value(),
                             command.sequence, command.unacknowledged);
    return Payload::copy_of({head.data(), head.size()}, command.body);
}

std::optional<SessionCommand> decode_session_command(std::string_view bytes) {
    Decoder decoder(bytes);
    const uint8_t kind = decoder.u8();
    if (kind < static_cast<uint8_t>(SessionCommandKind::Command) ||
        kind > static_cast<uint8_t>(SessionCommandKind::SetLimits)) {
        return std::nullopt;
    }
    SessionCommand command;
    command.kind = static_cast<SessionCommandKind>(kind);
    const uint64_t client = decoder.u64();
    command.client = ClientId(client & ~kHasLimitsBit);
    command.has_limits = (client & kHasLimitsBit) != 0;
    command.session = SessionId(decoder.u64());
    command.sequence = decoder.u64();
    command.unacknowledged = decoder.u64();
    command.body = decoder.rest();
    if (!decoder.finished()) return std::nullopt;
    const bool for_machine = command.kind == SessionCommandKind::Command;
    if (for_machine != (command.sequence > 0)) return std::nullopt;
    const bool has_body = for_machine || command.kind == SessionCommandKind::SetLimits;
    if (!has_body && !command.body.empty()) return std::nullopt;
    return command;
}

}  // namespace wavetank
