// A link of TCP connections inside the node, with one request at a time on each.
#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <string>

#include "core/system/wavetank_system.h"
#include "sim/hosting/exec/client_protocol.h"
#include "sim/hosting/exec/server_link.h"
#include "sim/hosting/sealed/sealed_process.h"

namespace wavetank {

class ClientConnections final : public ServerLink {
 public:
    struct Server {
        uint32_t id;
        uint16_t port;
    };
    using IsGivenUp = std::function<bool(uint64_t request)>;
    // `node` and `protocol` outlive it. Its sockets end with the node.
    ClientConnections(ProcessHost& node, const ClientProtocol& protocol, Server server,
                      OnAnswer on_answer, IsGivenUp is_given_up)
        : node_(node),
          protocol_(protocol),
          server_(server),
          on_answer_(std::move(on_answer)),
          is_given_up_(std::move(is_given_up)) {}

    bool ask(uint64_t request, const wt_operation& operation) override;
    bool exchange() override;

 private:
    struct Connection {
        int socket;
        std::string server;    // "address:port"
        uint64_t request = 0;  // zero: it is free
        int kind = 0;
        std::string unsent = {};
        std::string received = {};
    };
    template <class... Arguments>
    long call(long number, Arguments... arguments);
    bool connect();
    void make_room();
    // False if the connection is of no further use.
    bool exchange(Connection& connection);

    ProcessHost& node_;
    const ClientProtocol& protocol_;
    Server server_;
    OnAnswer on_answer_;
    IsGivenUp is_given_up_;
    std::list<Connection> connections_;  // the one that has waited longest is first
};

}  // namespace wavetank
