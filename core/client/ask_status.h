// What one server reports about itself and the cluster.
#pragma once

#include <optional>

#include "core/base/ids.h"
#include "core/client/session.h"
#include "core/env/administration.h"

namespace wavetank {

// Requires that `server` is one of the session's servers. Returns nothing if the server does not
// answer in time. From now on the session asks this server first, and does not follow hints to
// other servers. Suspends.
std::optional<ServerStatus> ask_status(ClientSession& session, ServerId server);

// True if it has applied all entries that the leader had when it gave this status.
bool has_caught_up(const ServerStatus& member, const ServerStatus& leader);

}  // namespace wavetank
