// The fields that messages have gained since release b4c874ca, which refuses them.
#pragma once

#include "core/raft/messages.h"

namespace wavetank {

// A server sends a message like this until the other one has greeted it (core/tcp/greetings.h).
inline void clear_newer_fields(Message& message) {
    if (auto* append = std::get_if<AppendEntries>(&message)) append->time = {};
    if (auto* reply = std::get_if<PreVoteReply>(&message)) reply->longer_log = false;
}

}  // namespace wavetank
