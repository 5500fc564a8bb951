// Clusters that are announced on the local network (core/discovery): the value "find:NAME" of
// --cluster.
#pragma once

#include <string>
#include <string_view>

#include "core/config/deployment.h"
#include "core/discovery/message.h"
#include "core/discovery/search.h"

namespace wavetank {

inline constexpr std::string_view kFindPrefix = "find:";

// The only cluster with this name or number.
Result<FoundCluster> find_announced(const std::string& word);
Deployment deployment_of(const Announcement& about);

// The deployment as announced under this name, or with this number. It has the servers and their
// addresses, but no options. An error if there is none, if there are several, or if the cluster
// uses TLS and we have no certificates. Without TLS, anybody on the network can make it lead to
// other servers.
Result<Deployment> find_deployment(const std::string& word, bool has_certificates);
// What this server announces.
Announcement announcement_of(const Deployment& deployment, ServerId server);

}  // namespace wavetank
