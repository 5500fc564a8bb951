// The commands in log entries: commands for the state machine, named by session and sequence, those
// that open, keep alive and close sessions (thesis 6.3), and those that set the limits of sessions.
//
// Format (core/base/bytes.h):
//   u8 kind (SessionCommandKind), u64 client, u64 session, u64 sequence, u64 unacknowledged,
//   rest body
// The highest bit of `client`, which no client's id has, is `has_limits`.
// Only a Command has a sequence above zero, and only a Command and SetLimits have a body. Invalid
// bytes change nothing, on any server.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "core/base/ids.h"
#include "core/base/payload.h"

namespace wavetank {

enum class SessionCommandKind : uint8_t {
    Command = 1,  // `body` is for the state machine; with a request id (core/env/request_id.h) it
                  // opens its session itself
    Open,         // opens a session, whose id is the index of this entry
    KeepAlive,
    Close,
    SetLimits,  // `body` has the limits that hold from this entry on (session_limits.h)
};

struct SessionCommand {
    SessionCommandKind kind = SessionCommandKind::Command;
    ClientId client;              // the sender; only for people who read logs
    SessionId session;            // zero in Open and SetLimits
    uint64_t sequence = 0;        // Command: its number in the session, from 1
    uint64_t unacknowledged = 0;  // the replies to all smaller sequences can be dropped
    std::string_view body;        // refers to the payload from which it was decoded
    bool has_limits = false;      // see Command
};
Payload encode_session_command(const SessionCommand& command);
std::optional<SessionCommand> decode_session_command(std::string_view bytes);

}  // namespace wavetank
