// The client's side of core/tcp/roster/roster_messages.h.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "core/service/deployed.h"
#include "core/tcp/roster/roster_messages.h"

namespace wavetank {

struct RosterAnswer {
    ReplyStatus status = ReplyStatus::NotLeader;
    std::optional<RosterReply> roster;
    std::string why;  // of a refusal
    bool refused() const {
        return status == ReplyStatus::Refused || status == ReplyStatus::Forbidden;
    }
};
using RosterAnswers = std::map<ServerId, RosterAnswer>;

// Sends the request once to each of `servers.servers`, all at the same time. Returns when all have
// answered, when the time is over, or when an answer is `enough`.
RosterAnswers ask_servers(const ClientLoop::Setup& servers, const RosterRequest& request,
                          Duration patience,
                          const std::function<bool(const RosterReply&)>& enough = {});
RosterAnswer ask_server(ClientLoop::Setup servers, ServerId server, const RosterRequest& request,
                        Duration patience);
// The reply of the leader with the highest term; null if no leader has replied.
const RosterReply* leader_in(const RosterAnswers& answers);

// Sets the address of a server. A new one is a spare.
void place_server(Deployment& deployment, ServerId id, const Address& address);
// The deployment with the servers that have joined by discovery, as far as running servers know
// them. Takes at most a second.
Deployed with_joined_servers(Deployed deployed);
// The status of a server that may be one of these; nothing if it is unknown or does not answer.
std::optional<ServerStatus> status_of_joined(const Deployed& deployed, ServerId server,
                                             Duration patience);

}  // namespace wavetank
