// Watches: a client waits at a server until the answer to a query changes (ClientRequest::
// known_answer). The server must answer as soon as its state gives another answer. So while a
// client waits, the answer that it has must be the present one. This is checked after each event in
// which the server's state has changed. A watch begins as a read, and counts from the moment in
// which the server has applied the log up to the confirmed index of that read.
//
// Evidence: requests as they reach a server, their reads in its core, replies as they leave it, and
// the answers of the server's own state machine, which replies.h judges.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "core/application/machine.h"
#include "core/env/client_messages.h"
#include "sim/observe/findings.h"

namespace wavetank {

class Watches {
 public:
    void on_request(ServerId server, const ClientRequest& request);
    // The core of the server gets a Read, for the request that has just arrived.
    void on_read(ServerId server, uint64_t ticket);
    void on_confirmed(ServerId server, uint64_t ticket, LogIndex index);
    void on_reply(ServerId server, const ClientReply& reply);
    void on_crash(ServerId server) { servers_.erase(server); }
    // The server has handled an event, and its `machine` has applied the log up to `index`.
    void judge(ServerId server, const Machine& machine, LogIndex index, Findings& findings);

 private:
    struct Watch {
        ClientRequest request;
        uint64_t ticket = 0;                  // of its read; 0 until the core has got that
        std::optional<LogIndex> confirmed;    // the index of its read
        std::optional<LogIndex> judged = {};  // at this applied index
    };
    struct Server {
        std::vector<Watch> waiting;   // one for each client
        bool last_was_watch = false;  // the newest request is the last of `waiting`
    };
    std::map<ServerId, Server> servers_;
};

}  // namespace wavetank
