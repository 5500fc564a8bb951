// Finds the leader, takes its description of the cluster, and checks our id and address.
#include "core/service/joining/join.h"

#include <fmt/format.h>

#include <filesystem>
#include <thread>

#include "core/process/deadline.h"
#include "core/service/joining/announced.h"
#include "core/service/joining/roster_client.h"
#include "core/service/joining/roster_files.h"

namespace wavetank {
namespace {

constexpr Duration kAnswerPatience = seconds(2);
constexpr Duration kJoinPatience = seconds(10);
constexpr std::chrono::milliseconds kJoinPause(200);

Result<ClientLoop::Setup> caller_of(const Deployment& deployment, ServerId self) {
    auto credentials = load_server_credentials(deployment, self);
    if (!credentials.ok()) return credentials.error();
    return client_setup({deployment, std::move(credentials.value())}, [](const std::string&) {});
}

// What the leader knows. Other servers may name servers that the caller does not know yet.
Result<RosterReply> ask_leader(ClientLoop::Setup caller) {
    std::string complaints;
    caller.log = [&](const std::string& line) { complaints += "\n" + line; };
    for (const Deadline deadline(kJoinPatience);; std::this_thread::sleep_for(kJoinPause)) {
        complaints.clear();
        const RosterAnswers answers = ask_servers(caller, {}, kAnswerPatience);
        if (const RosterReply* leader = leader_in(answers)) return *leader;
        if (deadline.passed()) return Error{"no leader of the cluster answers" + complaints};
        for (const auto& [asked, answer] : answers) {
            if (!answer.roster) continue;
            for (const auto& [id, server] : answer.roster->servers) {
                if (server.reached) caller.servers[id] = server.address;
            }
        }
    }
}

Result<Deployment> deployment_from_network(const ServeRequest& request) {
    const std::string name = request.cluster_file.substr(kFindPrefix.size());
    Result<Deployment> announced = find_deployment(name, !request.tls.empty());
    if (!announced.ok()) return announced;
    announced.value().tls = request.tls;
    const Result<ClientLoop::Setup> caller = caller_of(announced.value(), request.id);
    if (!caller.ok()) return caller.error();
    const Result<RosterReply> leader = ask_leader(caller.value());
    if (!leader.ok()) return leader.error();
    Result<Deployment> deployment =
        parse_deployment(leader.value().settings, "the leader's cluster file");
    if (!deployment.ok()) return deployment;
    deployment.value().servers.clear();
    for (const auto& [id, server] : leader.value().servers) {
        place_server(deployment.value(), id, server.address);
    }
    return deployment;
}

Result<Deployment> deployment_from_copy(const ServeRequest& request, const RosterFiles& files) {
    Result<Deployment> copy = load_deployment(files.copy_path());
    if (!copy.ok()) return copy;
    const std::string name = request.cluster_file.substr(kFindPrefix.size());
    if (name != copy.value().announce && name != std::to_string(copy.value().cluster)) {
        copy.value().notices.push_back(
            fmt::format("{} belongs to cluster {}, which is not announced as {}; it stays there",
                        request.data, copy.value().cluster, name));
    }
    return copy;
}

// The address at which the others reach this server. `before` may be null.
Result<Address> own_address(const ServeRequest& request, const DeployedServer* before) {
    if (request.listen.empty() && request.advertise.empty()) {
        if (before != nullptr) return Address{before->host, before->port};
        return Error{"--listen is missing: at which HOST:PORT will the others reach this server?"};
    }
    Result<Address> address = Address{.port = before != nullptr ? before->port : uint16_t{0}};
    for (const std::string& given : {request.listen, request.advertise}) {
        if (given.empty()) continue;
        address = parse_listen_address(given, address.value().port);
        if (!address.ok()) return address;
    }
    if (is_server_address(address.value())) return address;
    return Error{fmt::format(
        "the others cannot connect to {}; give --listen HOST:PORT, or also --advertise HOST[:PORT]",
        to_string(address.value()))};
}

std::optional<Error> check_address(const Deployment& deployment, ServerId self,
                                   const Address& address) {
    for (const DeployedServer& server : deployment.servers) {
        if (server.id == self || is_loopback(server.host) == is_loopback(address.host)) continue;
        return Error{fmt::format(
            "this server would be at {}, and server {} is at {}; either all or none of the "
            "addresses must be loopback addresses",
            address.host, server.id.value(), server.host)};
    }
    const DeployedServer* before = deployment.find(self);
    if (before == nullptr) return std::nullopt;
    const Result<ClientLoop::Setup> caller = caller_of(deployment, self);
    if (!caller.ok()) return caller.error();
    if (!ask_server(caller.value(), self, {}, kAnswerPatience).roster) return std::nullopt;
    return Error{fmt::format("the id {} is in use by the server that runs at {}; choose another",
                             self.value(), to_string(Address{before->host, before->port}))};
}

}  // namespace

bool starts_by_discovery(const ServeRequest& request) {
    return request.cluster_file.starts_with(kFindPrefix);
}

Result<Deployment> discover_deployment(const ServeRequest& request) {
    const RosterFiles files(request.data);
    if (request.create || (!request.join && !files.has_database())) {
        return Error{"find: is for a cluster that exists; a new server needs --join"};
    }
    std::error_code failure;
    const bool has_copy =
        files.has_database() && std::filesystem::exists(files.copy_path(), failure);
    Result<Deployment> found =
        has_copy ? deployment_from_copy(request, files) : deployment_from_network(request);
    if (!found.ok()) return found;
    Deployment& deployment = found.value();
    if (!request.tls.empty()) deployment.tls = request.tls;
    if (!deployment.tls.empty()) {
        deployment.tls = std::filesystem::absolute(deployment.tls, failure);
        if (failure) return Error{"cannot find the folder of certificates: " + failure.message()};
    }

    const DeployedServer* before = deployment.find(request.id);
    const Result<Address> address = own_address(request, before);
    if (!address.ok()) return address.error();
    if (!has_copy || before == nullptr || address.value() != Address{before->host, before->port}) {
        if (auto problem = check_address(deployment, request.id, address.value())) return *problem;
    }
    place_server(deployment, request.id, address.value());
    // A file needs a voter. The roles in it only matter when a cluster is created.
    for (DeployedServer& server : deployment.servers) {
        server.role = server.id == request.id ? DeployedRole::Voter : DeployedRole::Spare;
    }
    return found;
}

std::optional<Error> ask_for_admission(const ServeRequest& request, const Deployment& deployment) {
    if (RosterFiles(request.data).has_database()) return std::nullopt;
    Result<ClientLoop::Setup> caller = caller_of(deployment, request.id);
    if (!caller.ok()) return caller.error();
    const RosterRequest admit{.kind = RosterRequest::Kind::Admit,
                              .server = request.id,
                              .address = caller.value().servers.at(request.id)};
    caller.value().servers.erase(request.id);
    const auto admitted = [](const RosterReply&) { return true; };
    for (const Deadline deadline(kJoinPatience); !deadline.passed();) {
        for (const auto& [id, answer] :
             ask_servers(caller.value(), admit, kAnswerPatience, admitted)) {
            if (answer.roster) return std::nullopt;
            if (answer.refused()) return Error{"the cluster refuses this server: " + answer.why};
        }
        std::this_thread::sleep_for(kJoinPause);
    }
    return Error{"no leader of the cluster answers"};
}

}  // namespace wavetank
