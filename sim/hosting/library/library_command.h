// What a library's server (library_server.h) takes for a client's command, and for its reply. For
// the library, both are only bytes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/payload.h"
#include "core/env/client_messages.h"
#include "core/server/replicated_state.h"

namespace wavetank {

// Format: u64 request, u64 time, then a session command. A question has a zero instead of that, and
// then the text of the query.
struct LibraryCommand {
    uint64_t request = 0;  // number that is unique in the run
    Instant time;  // when the server received it; replaces the time of an entry of our own log
    bool is_question = false;
    std::string_view body;
};
std::string encode(const LibraryCommand& command);
std::optional<LibraryCommand> decode_library_command(std::string_view bytes);

// The command for the log that carries out this request of a client.
Payload command_of(const ClientRequest& request);

// The reply to a command that was just applied at `index`.
ClientReply reply_of(const ReplicatedState& state, const SessionCommand& command, LogIndex index);
std::string encode_library_reply(const ClientReply& reply);  // without its address
std::optional<ClientReply> decode_library_reply(std::string_view bytes);

}  // namespace wavetank
