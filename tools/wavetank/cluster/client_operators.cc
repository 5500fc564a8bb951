// Status, membership changes, leadership transfer, snapshots.
#include "tools/wavetank/cluster/client_operators.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/text.h"
#include "core/client/ask_status.h"
#include "core/client/members_change.h"
#include "core/service/deployed.h"
#include "core/service/no_leader.h"
#include "tools/cluster/kept_process.h"
#include "tools/wavetank/base/json_output.h"

namespace wavetank {
namespace {

// The time for each server when all servers are asked.
constexpr Duration kStatusPatience = seconds(1);

int no_answer(const Program& program, const ClientCall& call) {
    program.err << fmt::format("wavetank client: no answer within {}: is there a leader?\n{}",
                               to_string(call.timeout), complaints_about(call.deployment));
    return kExitUnknown;
}

// Prints the result of a request, and returns the exit code.
int told(const Program& program, const ClientCall& call, const std::optional<ClientReply>& reply) {
    if (!reply) return no_answer(program, call);
    if (reply->status == ReplyStatus::Ok) return kExitPassed;
    program.err << "wavetank client: not done: " << reply->body << "\n";
    return kExitFailed;
}

Result<ServerId> read_server(const ClientCall& call, const std::string& word) {
    const auto number = read_number("the server", word, {.min = 1, .max = UINT32_MAX});
    if (!number.ok()) return number.error();
    const ServerId id(static_cast<uint32_t>(number.value()));
    if (call.deployment.find(id) == nullptr) {
        return Error{fmt::format("the cluster's file has no server {}; add it there first", word)};
    }
    return id;
}

// What is unusual about a server, one line each.
std::string remarks_on(const ServerStatus& status) {
    std::string out;
    const auto add = [&](const std::string& remark) {
        out += fmt::format("server {} {}\n", status.server.value(), remark);
    };
    if (!status.joined) add("has no vote until it has caught up");
    if (status.arriving.of > 0) add("receives a snapshot, " + words_of(status.arriving));
    for (const ServerStatus::Peer& peer : status.peers) {
        if (peer.snapshot.of == 0) continue;
        add(fmt::format("sends a snapshot to server {}, {}", peer.server.value(),
                        words_of(peer.snapshot)));
    }
    return out;
}

// "leader", "follower", ..., or what the server is instead of a voter. `leader` may be null.
std::string role_words(const ServerStatus& status, const ServerStatus* leader) {
    if (status.role == Role::Leader || leader == nullptr) return name_of(status.role);
    const std::vector<ServerId> members = leader->configuration.all();
    if (std::find(members.begin(), members.end(), status.server) == members.end()) {
        return "not a member";
    }
    const MemberRole role = member_role_of(leader->configuration, status.server);
    return role == MemberRole::Learner ? name_of(role) : name_of(status.role);
}

// The leader's status, as soon as there is a leader; nothing if none answers in time.
std::optional<ServerStatus> leader_status(const ClientCall& call) {
    std::optional<ServerStatus> found;
    for (const Deadline deadline(call.timeout); !found && !deadline.passed();) {
        for (const DeployedServer& server : call.deployment.servers) {
            const auto status = status_of(call.deployment, server.id, kStatusPatience);
            if (!status || status->role != Role::Leader) continue;
            if (!found || found->term < status->term) found = status;
        }
    }
    return found;
}

// An error if too few of the future voters are running: then the cluster could no longer commit.
std::optional<Error> check_majority(const ClientCall& call, const std::vector<ServerId>& voters) {
    if (voters.empty()) return Error{"the last voter must stay"};
    std::string silent;
    std::size_t running = 0;
    for (const ServerId id : voters) {
        const bool known = call.deployment.find(id) != nullptr;
        if (!known || status_of(call.deployment, id, kStatusPatience)) {
            ++running;
        } else {
            silent += fmt::format("{}{}", silent.empty() ? "" : ", ", id.value());
        }
    }
    if (running > voters.size() / 2) return std::nullopt;
    return Error{
        fmt::format("the remaining members would have no majority, because these do not "
                    "answer: {}. Start or remove them first",
                    silent)};
}

void tell_of_witness(const Program& program, const DeployedServer& server) {
    program.err << fmt::format("wavetank client: notice: {}. {}\n", witness_notice(server.id),
                               server.priority == 0
                                   ? "This file does"
                                   : "This file does not: write priority: 0 there, and restart it");
}

std::string member_list_json(const ServerStatus& leader, const Deployed& deployment) {
    nlohmann::json out{{"version", kCommandJsonVersion},
                       {"leader", leader.server.value()},
                       {"is_changing", leader.configuration.joint()}};
    for (const ServerId id : leader.configuration.all()) {
        nlohmann::json member{{"id", id.value()},
                              {"role", name_of(member_role_of(leader.configuration, id))}};
        if (const DeployedServer* server = deployment.find(id))
            member["address"] = printable(to_string(Address{server->host, server->port}));
        out["members"].push_back(std::move(member));
    }
    return out.dump(1) + "\n";
}

// `answers` has an element for each server of the deployment. `leader` may be null.
std::string status_json(const Deployed& deployment,
                        const std::vector<std::optional<ServerStatus>>& answers,
                        const ServerStatus* leader) {
    nlohmann::json out{{"version", kCommandJsonVersion}, {"leader", nullptr}};
    if (leader != nullptr) out["leader"] = leader->server.value();
    for (std::size_t i = 0; i < answers.size(); ++i) {
        const DeployedServer& server = deployment.servers[i];
        const std::optional<ServerStatus>& status = answers[i];
        nlohmann::json entry{{"id", server.id.value()},
                             {"address", printable(to_string(Address{server.host, server.port}))},
                             {"answers", status.has_value()}};
        if (status) {
            entry["role"] = role_words(*status, leader);
            entry["term"] = fmt::to_string(status->term.value());
            entry["first_index"] = fmt::to_string(status->base.next().value());
            entry["last_index"] = fmt::to_string(status->last.value());
            entry["commit_index"] = fmt::to_string(status->commit.value());
            entry["last_applied"] = fmt::to_string(status->applied.value());
        }
        out["servers"].push_back(std::move(entry));
    }
    return out.dump(1) + "\n";
}

int list_members(const Program& program, const ClientCall& call) {
    const auto leader = leader_status(call);
    if (!leader) return no_answer(program, call);
    if (call.json != nullptr) *call.json = member_list_json(*leader, call.deployment);
    const Configuration& members = leader->configuration;
    for (const ServerId id : members.all()) {
        const DeployedServer* server = call.deployment.find(id);
        program.out << fmt::format(
            "{:>4}  {:<8} {}{}\n", id.value(), name_of(member_role_of(members, id)),
            server == nullptr ? "not in the cluster's file"
                              : to_string(Address{server->host, server->port}),
            id == leader->server ? ", leads" : "");
    }
    if (members.joint()) program.out << "a change is under way: " << members.to_string() << "\n";
    return kExitPassed;
}

}  // namespace

int show_status(const Program& program, const Deployed& deployment, std::string* json) {
    std::vector<std::optional<ServerStatus>> answers;
    const ServerStatus* leader = nullptr;
    bool has_last_copy = false;  // only such a server refuses its status
    for (const DeployedServer& server : deployment.servers) {
        talk_to(deployment, {kStatusPatience, kStatusPatience}, [&](ClientSession& session) {
            answers.push_back(ask_status(session, server.id));
            has_last_copy |= !session.refused().empty();
        });
    }
    for (const auto& status : answers) {
        if (!status || status->role != Role::Leader) continue;
        if (leader == nullptr || leader->term < status->term) leader = &*status;
    }
    if (json != nullptr) *json = status_json(deployment, answers, leader);
    bool silent = false;
    std::string remarks;
    std::vector<ServerStatus> answered;
    std::vector<std::vector<std::string>> rows = {
        {"server", "role", "term", "log", "committed", "applied", "address"}};
    for (std::size_t i = 0; i < answers.size(); ++i) {
        const DeployedServer& server = deployment.servers[i];
        const std::optional<ServerStatus>& status = answers[i];
        silent = silent || !status;
        const std::string address = to_string(Address{server.host, server.port});
        const std::string id = fmt::to_string(server.id.value());
        if (!status) {
            rows.push_back({id, "no answer", "", "", "", "", address});
            continue;
        }
        rows.push_back({id, role_words(*status, leader), fmt::to_string(status->term.value()),
                        fmt::format("{}..{}", status->base.next().value(), status->last.value()),
                        fmt::to_string(status->commit.value()),
                        fmt::to_string(status->applied.value()), address});
        remarks += remarks_on(*status);
        answered.push_back(*status);
    }
    for (const std::string& line : table_lines(rows)) program.out << line << "\n";
    const std::string complaints = silent ? complaints_about(deployment, false) : "";
    program.out << remarks;
    if (leader != nullptr || !has_last_copy) program.out << why_no_leader(answered);
    program.err << complaints;
    return leader != nullptr && why_split(answered).empty() ? kExitPassed : kExitFailed;
}

Result<int> change_members(const Program& program, const ClientCall& call) {
    const std::vector<std::string>& words = call.words;
    if (words.size() == 2 && words[1] == "list") return list_members(program, call);
    if (words.size() != 3 || (words[1] != "add" && words[1] != "remove")) {
        return Error{"write member list, member add ID or member remove ID"};
    }
    const Result<ServerId> server = read_server(call, words[2]);
    if (!server.ok()) return server.error();
    const auto role = member_role_of(call.role.empty() ? "voter" : call.role);
    if (!role) {
        return Error{fmt::format("--role is voter or learner, not '{}'", call.role)};
    }
    const auto leader = leader_status(call);
    if (!leader) return no_answer(program, call);
    const Result<MembersRequest> wanted = words[1] == "add"
                                              ? members_with(*leader, server.value(), *role)
                                              : members_without(*leader, server.value());
    if (!wanted.ok()) {
        program.err << "wavetank client: not done: " << wanted.error().message << "\n";
        return kExitFailed;
    }
    if (const auto problem = check_majority(call, wanted.value().members.voters)) {
        program.err << "wavetank client: not done: " << problem->message << "\n";
        return kExitFailed;
    }
    if (words[1] == "add" && call.role == kWitnessRole) {
        tell_of_witness(program, *call.deployment.find(server.value()));
    }
    std::optional<ClientReply> reply;
    // A new member may take long to catch up, so a single attempt gets the whole time.
    talk_to(call.deployment, {.request = call.timeout, .operation = call.timeout},
            [&](ClientSession& session) {
                session.prefer(leader->server);
                reply = session.administer(RequestKind::ChangeMembers, encode(wanted.value()));
            });
    if (reply) return told(program, call, reply);
    program.err << fmt::format(
        "wavetank client: not finished within {}, but it may still be done: the leader waits "
        "until\n"
        "the new members have its log, and all data of the application\n{}",
        to_string(call.timeout), complaints_about(call.deployment));
    return kExitUnknown;
}

Result<int> transfer_leadership(const Program& program, const ClientCall& call) {
    if (call.words.size() > 2) return Error{"write transfer [ID]"};
    TransferRequest wanted;
    if (call.words.size() == 2) {
        const Result<ServerId> target = read_server(call, call.words[1]);
        if (!target.ok()) return target.error();
        wanted.target = target.value();
    }
    std::optional<ClientReply> reply;
    talk_to(call.deployment, {.request = call.timeout, .operation = call.timeout},
            [&](ClientSession& session) {
                reply = session.administer(RequestKind::Transfer, encode(wanted));
            });
    return told(program, call, reply);
}

Result<int> take_snapshot(const Program& program, const ClientCall& call) {
    if (call.words.size() != 2) return Error{"write snapshot ID"};
    const Result<ServerId> server = read_server(call, call.words[1]);
    if (!server.ok()) return server.error();
    std::optional<ClientReply> reply;
    talk_to(call.deployment, {.operation = call.timeout}, [&](ClientSession& session) {
        session.prefer(server.value());
        session.stick(true);
        reply = session.administer(RequestKind::TakeSnapshot, "");
    });
    return told(program, call, reply);
}

}  // namespace wavetank
