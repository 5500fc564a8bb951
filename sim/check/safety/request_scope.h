// Request scope: an operator's request changes only what it names.
//
//   - A leader changes the members only for a request, or to leave a joint configuration.
//   - On the way, each server has its former role or the requested one. A future voter may be a
//     learner first. So a server whose role the request keeps has it in every configuration.
//   - During a transfer to a named server, the leader asks no other one to take over.
//
// Evidence: the bytes of the requests, the leader's log, and its messages.
#pragma once

#include <optional>
#include <variant>
#include <vector>

#include "core/base/inlining.h"
#include "core/env/client_messages.h"
#include "sim/check/shadow/shadow.h"
#include "sim/check/shadow/since_start.h"
#include "sim/observe/findings.h"
#include "sim/observe/observation.h"

namespace wavetank {

class RequestScope {
 public:
    // Both outlive the oracle.
    RequestScope(Shadow& shadow, Findings& findings)
        : shadow_(shadow), findings_(findings), servers_(shadow) {}

    void on_request(ServerId server, const ClientRequest& request);
    // Called when the shadow shows the state after the step.
    void on_step(const ServerShadow& server, const Observation& now) {
        if (now.role != Role::Leader) return;
        const MemoryShadow& memory = server.memory;
        const bool configures = memory.changed && shadow_.tree[memory.log.last()].configuration !=
                                                      memory.before.configuration;
        if (configures || servers_[server].any) follow(server, now);
    }

 private:
    struct Open {
        uint64_t ticket = 0;  // zero: the core has not got it yet
        Term term;
        std::optional<Configuration> members;  // none: a transfer
        ServerId target;
    };
    struct Asked {
        std::optional<Open> arrived;
        std::vector<Open> open;
        bool any = false;
    };
    WAVETANK_RARE void follow(const ServerShadow& leader, const Observation& now);
    void judge_members(const ServerShadow& leader, const EntryTree::Placed& next);
    void judge_successor(const ServerShadow& leader, ServerId asked);

    Shadow& shadow_;
    Findings& findings_;
    SinceStart<Asked> servers_;
};

}  // namespace wavetank
