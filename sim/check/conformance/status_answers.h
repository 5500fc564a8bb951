// Oracle of status answers: what a server tells an operator about itself and the cluster is true
// and complete.
//
// Its term, role, leader, log, snapshot and members equal those in the shadow. The digest of its
// machine is the one that the log leads to. A leader reports the match_index of every other member.
// This includes learners, and servers that a membership change adds or removes.
//
// Evidence: the answer as it leaves the server, and the shadow as after the last step. Numbers that
// only the server itself can count are not compared: commits and syncs of its disk, and its
// sessions.
#pragma once

#include <optional>

#include "core/env/administration.h"
#include "core/env/client_messages.h"
#include "sim/check/conformance/leaders.h"
#include "sim/check/shadow/shadow.h"
#include "sim/observe/findings.h"

namespace wavetank {

class StatusOracle {
 public:
    // All outlive the oracle. Without `leaders`, the progress of peers is not compared.
    StatusOracle(Shadow& shadow, Findings& findings, const LeaderOracle* leaders)
        : shadow_(shadow), findings_(findings), leaders_(leaders) {}

    void on_request(ServerId server, const ClientRequest& request) {
        if (request.kind == RequestKind::Status) {
            asked_ = Asked{server, request.client, request.request};
        }
    }
    // `dies`: the server crashes in this turn, which the oracle of leaders does not follow.
    void on_reply(ServerId server, const ClientReply& reply, bool dies = false) {
        if (asked_ && *asked_ == Asked{server, reply.client, reply.request}) judge(reply, dies);
    }

 private:
    // The last status request. A server answers it at once.
    struct Asked {
        ServerId server;
        ClientId client;
        uint64_t request = 0;
        friend bool operator==(const Asked&, const Asked&) = default;
    };
    void judge(const ClientReply& reply, bool dies);
    void judge_numbers(const ServerShadow& server, const ServerStatus& said);
    void judge_peers(const ServerShadow& server, const ServerStatus& said);
    ServerId leader_known_to(const ServerShadow& server, ServerId said) const;

    Shadow& shadow_;
    Findings& findings_;
    const LeaderOracle* leaders_;
    std::optional<Asked> asked_;
};

}  // namespace wavetank
