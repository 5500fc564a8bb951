// One round: report the address, update the copy, and ask for a vote if that is due.
#include "core/service/joining/joined_server.h"

#include <fmt/format.h>

namespace wavetank {
namespace {

constexpr Duration kReportPatience = seconds(1);
constexpr std::size_t kLoggedMax = 100;

// Takes everything but the servers from the first server that has an operator's file.
void follow_settings(const RosterAnswers& answers, Deployment& copy) {
    for (const auto& [id, answer] : answers) {
        if (!answer.roster || !answer.roster->has_file) continue;
        Result<Deployment> theirs = parse_deployment(answer.roster->settings, "");
        if (!theirs.ok()) continue;  // of a newer release
        theirs.value().servers = copy.servers;
        theirs.value().tls = copy.tls;
        copy = std::move(theirs.value());
        for (DeployedServer& server : copy.servers) server.priority = copy.options.priority;
        return;
    }
}

}  // namespace

JoinedServer::JoinedServer(Setup setup)
    : setup_(std::move(setup)),
      stage_(setup_.files.stage()),
      was_member_(stage_ == JoinStage::Asked && setup_.had_log) {}

Deployment JoinedServer::report(const Deployment& current, Deployment copy) {
    ClientLoop::Setup caller =
        client_setup({current, setup_.credentials}, [](const std::string&) {});
    const RosterRequest request{.kind = RosterRequest::Kind::Introduce,
                                .server = setup_.self,
                                .address = caller.servers.at(setup_.self)};
    const RosterAnswers answers = ask_servers(caller, request, kReportPatience);
    for (const auto& [id, answer] : answers) {
        if (!answer.refused()) continue;
        log_once(fmt::format("server {} refuses our address: {}", id.value(), answer.why));
    }
    follow_servers(answers, copy);
    follow_settings(answers, copy);
    const RosterReply* leader = leader_in(answers);
    if (leader == nullptr) return copy;
    if (joining()) {
        become_voter(caller, request, leader->status);
    } else if (!leader->status.configuration.contains(setup_.self)) {
        log_once(fmt::format("this server was removed; only `client member add {}` adds it again",
                             setup_.self.value()));
    }
    return copy;
}

// The address of a server that answers us never changes by what others say.
void JoinedServer::follow_servers(const RosterAnswers& answers, Deployment& copy) const {
    std::set<ServerId> needed = {setup_.self};
    for (const auto& [asked, answer] : answers) {
        if (!answer.roster) continue;
        needed.insert(asked);
        for (const auto& [id, server] : answer.roster->servers) {
            if (!server.reached && !answer.roster->status.configuration.contains(id)) continue;
            needed.insert(id);
            if (id == setup_.self || (answers.contains(id) && answers.at(id).roster)) continue;
            if (server.reached || copy.find(id) == nullptr) place_server(copy, id, server.address);
        }
    }
    const RosterReply* leader = leader_in(answers);
    if (leader == nullptr) return;
    std::erase_if(copy.servers, [&](const DeployedServer& server) {
        return !needed.contains(server.id) && !leader->status.configuration.contains(server.id);
    });
}

void JoinedServer::become_voter(const ClientLoop::Setup& caller, RosterRequest request,
                                const ServerStatus& leader) {
    const bool is_member = leader.configuration.contains(setup_.self);
    if (was_member_ && !is_member) {
        enter(JoinStage::Over);
        return;
    }
    was_member_ = is_member;
    if (!leader.configuration.is_voter(setup_.self)) {
        if (stage_ == JoinStage::Admitted && !enter(JoinStage::Asked)) return;
        request.kind = RosterRequest::Kind::Promote;
        const RosterAnswer answer = ask_server(caller, leader.server, request, kReportPatience);
        if (answer.refused()) log_once("not a voter yet, and trying again: " + answer.why);
        if (answer.status != ReplyStatus::Ok) return;
        was_member_ = true;
    } else if (leader.configured_at > leader.commit) {
        return;  // another leader may still undo it
    }
    if (enter(JoinStage::Over)) setup_.log("this server has joined the cluster as a voter");
}

bool JoinedServer::enter(JoinStage stage) {
    const std::optional<Error> problem = setup_.files.save(stage);
    if (problem) log_once(problem->message);
    if (!problem) stage_ = stage;
    return !problem;
}

void JoinedServer::log_once(const std::string& line) {
    if (logged_.size() >= kLoggedMax) logged_.clear();
    if (logged_.insert(line).second) setup_.log(line);
}

}  // namespace wavetank
