// The relay of a local cluster: its addresses, its process, and commands to it.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <mutex>
#include <thread>

#include "core/base/text.h"
#include "core/process/durable_file.h"
#include "tools/cluster/host_agent.h"
#include "tools/cluster/local_cluster.h"
#include "tools/cluster/ports.h"
#include "tools/relay/control.h"

namespace wavetank {
namespace {

constexpr Duration kRelayPatience = seconds(10);
// The numbers of the servers are parts of an IP address.
constexpr std::size_t kRelayedServersMax = 255;

// All of 127.0.0.0/8 is this machine, so each pair of servers can have its own address, and no port
// must be chosen. Uses the positions in the file, because ids may be large.
std::string relay_host(std::size_t from, std::size_t to) {
    return fmt::format("127.1.{}.{}", from + 1, to + 1);
}

// With port zero, the relay uses the ports of the servers.
Deployment seen_by(std::size_t from, Deployment deployment, uint16_t relay_port) {
    deployment.announce.clear();  // the relay's addresses are not for clients
    if (!deployment.tls.empty()) deployment.tls = std::filesystem::absolute(deployment.tls);
    for (std::size_t to = 0; to < deployment.servers.size(); ++to) {
        if (to == from) continue;
        deployment.servers[to].host = relay_host(from, to);
        if (relay_port != 0) deployment.servers[to].port = relay_port;
    }
    return deployment;
}

// On a host, the ports of servers that run elsewhere may be in use.
Result<uint16_t> choose_relay_port(ServerHost& host, const Deployment& deployment) {
    std::set<uint16_t> used;
    for (const DeployedServer& server : deployment.servers)
        used.insert({server.port, server.http_port});
    return random_port_on(host, "0.0.0.0", used);
}

}  // namespace

bool LocalCluster::cuttable() const {
    return std::filesystem::exists(place(deployment_.servers.front().id, ".textproto"));
}

std::optional<Error> LocalCluster::make_cuttable() const {
    const bool relayed = cuttable();
    const auto is_running = [](const KeptProcess& each) { return each.find().has_value(); };
    if (relayed && std::ranges::any_of(relays(), is_running)) return std::nullopt;
    if (deployment_.servers.size() > kRelayedServersMax) {
        return Error{fmt::format("{} has more than {} servers; links can be cut only with fewer",
                                 file_in(directory_), kRelayedServersMax)};
    }
    for (const DeployedServer& server : deployment_.servers) {
        if (!process(server.id).find()) continue;
        if (relayed) return std::nullopt;
        return Error{
            fmt::format("server {} runs with links that cannot be cut; stop the cluster "
                        "first",
                        server.id.value())};
    }
    std::map<const ServerHost*, uint16_t> relay_ports;
    for (const KeptProcess& each : on_hosts() ? relays() : std::vector<KeptProcess>()) {
        const Result<uint16_t> port = choose_relay_port(*each.host, deployment_);
        if (!port.ok()) return port.error();
        relay_ports[each.host.get()] = port.value();
    }
    // Write the file of the first server last: if it exists, all exist.
    for (std::size_t i = deployment_.servers.size(); i-- > 0;) {
        const ServerId id = deployment_.servers[i].id;
        const Deployment seen = seen_by(i, deployment_, relay_ports[host_of(id).get()]);
        if (auto error = replace_durably({place(id, ".textproto")}, print_deployment(seen)))
            return error;
    }
    return std::nullopt;
}

std::vector<ServerId> LocalCluster::servers_on(const ServerHost& host) const {
    std::vector<ServerId> ids = servers();
    std::erase_if(ids, [&](ServerId id) { return host_of(id).get() != &host; });
    return ids;
}

std::vector<KeptProcess> LocalCluster::relays() const {
    std::vector<KeptProcess> all;
    for (const HostGroup::Member& member : hosts_.members) {
        if (!servers_on(*member.host).empty()) all.push_back({.host = member.host});
    }
    (void)in_parallel(all.size(), [&](std::size_t i) {
        const std::string folder = all[i].host->paths().folder;  // may connect
        all[i] = {folder + "/relay.pid", folder + "/relay.log", folder, all[i].host};
        return std::nullopt;
    });
    return all;
}

std::optional<Error> LocalCluster::start_relay_on(const KeptProcess& relay) const {
    if (!relay.find()) {
        std::vector<std::string> words = {relay.host->paths().program, "cluster",
                                          on_hosts() ? kHostRelayVerb : "relay", "--dir",
                                          relay.mark};
        for (const ServerId id : on_hosts() ? servers_on(*relay.host) : std::vector<ServerId>()) {
            if (auto problem = send_files(id)) return problem;
            words.push_back(std::to_string(id.value()));
        }
        if (auto problem = relay.start(words, hosts_.temporary)) return problem;
    }
    for (const Deadline deadline(kRelayPatience);; std::this_thread::sleep_for(kLook)) {
        const Result<Cuts> cuts = tell_one_relay(relay, kOrderShow, {});
        if (cuts.ok()) return std::nullopt;
        if (deadline.passed()) return cuts.error();
        if (relay.find()) continue;
        return Error{fmt::format("the relay{} does not run; the end of its log:\n{}",
                                 on_hosts() ? " on host " + relay.host->name() : "",
                                 relay.end_of_log())};
    }
}

std::optional<Error> LocalCluster::start_relay() const {
    for (const KeptProcess& each : relays()) {
        if (auto problem = start_relay_on(each)) return problem;
    }
    if (!on_hosts()) return std::nullopt;
    // A relay that was started again learns the cuts of the others.
    const Result<Cuts> known = tell_relay(kOrderShow, {});
    const Result<Cuts> told = known.ok() ? tell_relay(kOrderCut, known.value()) : known;
    return told.ok() ? std::nullopt : std::optional(told.error());
}

Result<std::vector<Relay::Route>> LocalCluster::relay_routes(const std::string& directory,
                                                             const Deployment& deployment,
                                                             const std::vector<ServerId>& servers) {
    std::vector<Relay::Route> routes;
    for (const ServerId from : servers) {
        const std::string file = fmt::format("{}/{}.textproto", directory, from.value());
        const Result<Deployment> seen = load_deployment(file);
        if (!seen.ok()) return seen.error();
        for (const DeployedServer& to : deployment.servers) {
            if (to.id == from) continue;
            const DeployedServer* at = seen.value().find(to.id);
            if (at == nullptr)
                return Error{fmt::format("{} has no server {}", file, to.id.value())};
            routes.push_back({.link = {from, to.id},
                              .listen = {at->host, at->port},
                              .target = {to.host, to.port}});
        }
    }
    return routes;
}

Result<Relay::Setup> LocalCluster::relay_setup() const {
    const auto routes = relay_routes(directory_, deployment_, servers());
    if (!routes.ok()) return routes.error();
    return Relay::Setup{.routes = routes.value(),
                        .control = directory_ + "/" + kRelaySocket,
                        .users = deployment_.allowed_users,
                        .groups = deployment_.allowed_groups};
}

Result<Cuts> LocalCluster::tell_one_relay(const KeptProcess& relay, const std::string& order,
                                          const Cuts& cuts) const {
    return relay.host->tell_relay((on_hosts() ? "" : directory_ + "/") + kRelaySocket, order, cuts);
}

Result<Cuts> LocalCluster::tell_relay(const std::string& order, const Cuts& cuts) const {
    const std::vector<KeptProcess> all = relays();
    std::mutex merging;
    Cuts now;
    const auto error = in_parallel(all.size(), [&](std::size_t i) -> std::optional<Error> {
        Result<Cuts> answer = tell_one_relay(all[i], order, cuts);
        if (!answer.ok()) return answer.error();
        const std::lock_guard lock(merging);
        now.merge(answer.value());
        return std::nullopt;
    });
    if (error) return *error;
    return now;
}

}  // namespace wavetank
