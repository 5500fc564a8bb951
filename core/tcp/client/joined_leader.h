// JoinedLeader: lets a client reach a leader that has joined the cluster after the client's list of
// servers was written. When a server names such a leader, the client asks that server for the
// address (core/tcp/roster/roster_messages.h). Sessions know only their own list, so their requests
// are redirected while that server leads.
#pragma once

#include <functional>
#include <map>
#include <set>

#include "core/base/time.h"
#include "core/env/client_messages.h"
#include "core/tcp/sockets/address.h"

namespace wavetank {

class JoinedLeader {
 public:
    struct Setup {
        std::map<ServerId, Address> listed;  // the servers that sessions know
        ClientId client;                     // for our own requests; no lane has it
        std::function<void(ServerId, const ClientRequest&)> send;
        // Requests to this server go to this address from now on.
        std::function<void(ServerId, const Address&)> connect;
    };
    explicit JoinedLeader(Setup setup) : setup_(std::move(setup)), addresses_(setup_.listed) {}

    // The server to which a request for `server` is sent.
    ServerId route(ServerId server, RequestKind kind) const;
    // Call it for each reply to a lane, with the server that the lane has asked.
    void on_reply(ServerId from, const ClientReply& reply, Instant now);
    // Call it for each reply that is for no lane.
    void on_other_reply(const ClientReply& reply);
    // This server has left a request unanswered. It may be zero.
    void on_silence(ServerId server);

 private:
    const Setup setup_;
    std::map<ServerId, Address> addresses_;  // the listed ones and those that were learned
    std::set<ServerId> silent_;
    ServerId leader_;  // not zero: it leads, and is not listed
    uint64_t requests_ = 0;
    Instant next_question_;
};

}  // namespace wavetank
