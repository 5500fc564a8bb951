// One lane for each server, without retries.
#include "core/service/joining/roster_client.h"

#include <algorithm>

namespace wavetank {
namespace {

constexpr Duration kLookPatience = seconds(1);

// True if this server follows a leader, and has the addresses of all members.
bool is_complete(const RosterReply& reply) {
    const std::vector<ServerId>& members = reply.status.configuration.all();
    return reply.status.leader && reply.status.configuration.contains(reply.status.server) &&
           std::all_of(members.begin(), members.end(),
                       [&](ServerId id) { return reply.servers.contains(id); });
}

}  // namespace

RosterAnswers ask_servers(const ClientLoop::Setup& servers, const RosterRequest& request,
                          Duration patience,
                          const std::function<bool(const RosterReply&)>& enough) {
    RosterAnswers answers;
    const auto loop = ClientLoop::make(servers);
    for (const auto& [id, address] : servers.servers) {
        loop->add([&, server = id](ClientLoop::Lane& lane) {
            lane.send(server, {.client = lane.id(),
                               .request = 1,
                               .kind = RequestKind::Status,
                               .body = Payload::copy_of(encode(request))});
            const std::optional<ClientReply> reply = lane.receive(lane.now() + patience);
            if (!reply) return;
            RosterAnswer& answer = answers[server];
            answer.status = reply->status;
            answer.roster = decode_roster_reply(reply->body);
            if (answer.refused()) answer.why = reply->body;
            if (answer.roster && enough && enough(*answer.roster)) loop->stop();
        });
    }
    loop->run();
    return answers;
}

RosterAnswer ask_server(ClientLoop::Setup servers, ServerId server, const RosterRequest& request,
                        Duration patience) {
    std::erase_if(servers.servers, [&](const auto& each) { return each.first != server; });
    return ask_servers(servers, request, patience)[server];
}

const RosterReply* leader_in(const RosterAnswers& answers) {
    const RosterReply* leader = nullptr;
    for (const auto& [id, answer] : answers) {
        if (!answer.roster || answer.roster->status.role != Role::Leader) continue;
        if (leader == nullptr || leader->status.term < answer.roster->status.term) {
            leader = &*answer.roster;
        }
    }
    return leader;
}

void place_server(Deployment& deployment, ServerId id, const Address& address) {
    for (DeployedServer& server : deployment.servers) {
        if (server.id != id) continue;
        server.host = address.host;
        server.port = address.port;
        return;
    }
    deployment.servers.push_back({.id = id,
                                  .host = address.host,
                                  .port = address.port,
                                  .role = DeployedRole::Spare,
                                  .priority = deployment.options.priority});
}

Deployed with_joined_servers(Deployed deployed) {
    const RosterAnswers answers = ask_servers(client_setup(deployed, [](const std::string&) {}), {},
                                              kLookPatience, is_complete);
    for (const auto& [asked, answer] : answers) {
        if (!answer.roster) continue;
        for (const auto& [id, server] : answer.roster->servers) {
            const bool answered = answers.contains(id) && answers.at(id).roster;
            if (!server.joined || answered) continue;
            if (server.reached || deployed.find(id) == nullptr) {
                place_server(deployed, id, server.address);
            }
        }
    }
    return deployed;
}

std::optional<ServerStatus> status_of_joined(const Deployed& deployed, ServerId server,
                                             Duration patience) {
    const Deployed all = with_joined_servers(deployed);
    if (all.find(server) == nullptr) return std::nullopt;
    return status_of(all, server, patience);
}

}  // namespace wavetank
