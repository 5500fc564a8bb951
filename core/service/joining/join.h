// The start of a server with `--cluster find:NAME`. An announcement only says whom to ask. The
// addresses and options come from the servers themselves, over TLS if there are certificates. Later
// starts use the copy in the data directory, and need no other server.
#pragma once

#include <optional>

#include "core/service/service.h"

namespace wavetank {

bool starts_by_discovery(const ServeRequest& request);
// The cluster, with this server at its address. Changes nothing, here or in the cluster.
Result<Deployment> discover_deployment(const ServeRequest& request);
// Asks the leader for the id and the address. Does nothing if the server has a database.
std::optional<Error> ask_for_admission(const ServeRequest& request, const Deployment& deployment);

}  // namespace wavetank
