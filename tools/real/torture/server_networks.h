// ServerNetworks: a network namespace for each server, with its own addresses, and real links:
//
//   10.77.0.N        server N for clients, over a bridge; this process is 10.77.0.254
//   10.78.K.1, .2    the two ends of the K-th link, one for each pair of servers: a veth pair
//
// Servers are numbered by their positions, from 1. A link is cut by setting it down. So a cut
// always affects both directions, and a connection over this link gets no data, or an error that
// there is no route.
//
// Everything is in a private network namespace. This process enters it and does not leave it. The
// namespace has no name that others could see, does not change the host's network, and disappears
// with the last process in it. Servers are started in such a way that the kernel kills them when
// this process ends. Needs root, and the program `ip` of iproute2.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/base/result.h"
#include "core/config/deployment.h"
#include "tools/relay/cuts.h"

namespace wavetank {

// The error starts with this text if the system does not allow namespaces.
inline constexpr const char* kNoNamespaces = "no network namespaces here: ";

class ServerNetworks {
 public:
    static constexpr uint32_t kServersMax = 16;  // the number of a link must fit into a byte
    // Requires at most kServersMax servers, and that this process has one thread.
    static Result<std::unique_ptr<ServerNetworks>> make(uint32_t servers);
    ~ServerNetworks();
    ServerNetworks(const ServerNetworks&) = delete;
    ServerNetworks& operator=(const ServerNetworks&) = delete;

    // The addresses of servers 1, 2, ... for clients, and for server `from`.
    Deployment for_clients(Deployment deployment) const;
    Deployment seen_by(uint32_t from, Deployment deployment) const;

    // Calls `what` in that server's namespace. Processes that it starts stay there.
    std::optional<Error> inside(ServerId server, const std::function<std::optional<Error>()>& what);

    // Cuts these links in both directions; all others work afterwards.
    std::optional<Error> cut_exactly(const Cuts& cuts);

 private:
    // The positions of two servers, the lower one first.
    using Pair = std::pair<uint32_t, uint32_t>;

    explicit ServerNetworks(uint32_t servers) : servers_(servers) {}
    std::optional<Error> enter_new(int* name);
    std::optional<Error> build();
    std::optional<Error> ip_inside(uint32_t server, const std::vector<std::string>& lines);
    std::string path_of(uint32_t server) const;
    uint32_t number_of(Pair pair) const;

    uint32_t servers_;
    int home_ = -1;           // an open file that refers to the namespace of this process
    std::vector<int> names_;  // the same for the servers
    std::set<Pair> down_;
};

}  // namespace wavetank
