// Watches: a client waits at a server until the answer to a query changes (ClientRequest::
// known_answer). The server must answer as soon as its state gives another answer. So while a
// client waits, the answer that it has must be the present one. This is checked at the end of the
// run, when the cluster rests.
//
// Evidence: requests as they reach a server, replies as they leave it, and the answers of a fresh
// state machine that has applied as much of the log as the server (replies.h).
#pragma once

#include <map>
#include <vector>

#include "core/application/machine.h"
#include "core/env/client_messages.h"
#include "sim/observe/findings.h"

namespace wavetank {

class Watches {
 public:
    void on_request(ServerId server, const ClientRequest& request);
    void on_reply(ServerId server, const ClientReply& reply);
    void on_crash(ServerId server) { servers_.erase(server); }
    // The server rests, and has applied the log up to here. Without this, it is not judged.
    void on_rest(ServerId server, LogIndex applied) { servers_[server].applied = applied; }
    // `fresh` has applied the log up to `index`.
    void judge(const Machine& fresh, LogIndex index, Findings& findings) const;

 private:
    struct Server {
        std::vector<ClientRequest> waiting;  // one for each client
        LogIndex applied;
    };
    std::map<ServerId, Server> servers_;
};

}  // namespace wavetank
