// Relay: listens at one address for each ordered pair of servers, and forwards data to the second
// server, unless the link is cut. It has one thread. The number of connections for each pair is
// limited, and with it the memory.
//
// It accepts commands from everybody who can open its control socket, which is a Unix socket that
// only its owner can use. control.h describes the commands.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/base/time.h"
#include "core/tcp/operator_log.h"
#include "core/tcp/sockets/address.h"
#include "tools/relay/cuts.h"

namespace wavetank {

class Relay {
 public:
    struct Route {
        Link link;       // the server that connects here, and the one to which it wants to connect
        Address listen;  // an IP address, not a name
        Address target;
    };
    struct Setup {
        std::vector<Route> routes;
        // The path of its control socket; an old socket at this path is replaced. Empty: none.
        std::string control;
        Duration delay = {};  // of all data, in each direction
        // Admitted besides this user and root (core/tcp/sockets/local_users.h).
        std::set<std::string> users = {};
        std::set<std::string> groups = {};
        OperatorLog log = [](const std::string&) {};
    };
    // Starts to listen. The error names the address.
    static Result<std::unique_ptr<Relay>> make(const Setup& setup);
    virtual ~Relay() = default;

    // Forwards data until `stop`.
    virtual void run() = 0;
    // Can be called from any thread, also before `run`.
    virtual void stop() = 0;
};

}  // namespace wavetank
