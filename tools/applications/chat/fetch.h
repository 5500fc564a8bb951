// Carries the records of a link (links.h) from one real cluster to another. It keeps no state of
// its own, so it may be killed at any time, and run several times at once.
#pragma once

#include "tools/applications/chat/blocking_client.h"

namespace wavetank::chat {

// `from` is only read.
struct Direction {
    BlockingClient& from;
    BlockingClient& to;
};

// Whether this cluster has a link to `peer`.
Result<bool> has_link(BlockingClient& cluster, uint64_t peer);
// Gives `to` a link to `from`, unless it has one, or `from` is no chat that knows links.
std::optional<Error> make_link(Direction direction);
// Carries all records that wait. Returns how many messages were new.
Result<uint64_t> fetch_waiting(Direction direction);
// Carries records as they come, until there is an error. Calls `works` after each success.
Error fetch_forever(Direction direction, const std::function<void()>& works);

}  // namespace wavetank::chat
