// The parts of LocalCluster for servers on other hosts: where they run, and the files that go there
// and come back.
#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <set>

#include "core/base/letters.h"
#include "core/base/text.h"
#include "core/process/private_files.h"
#include "tools/cluster/certificates.h"
#include "tools/cluster/local_cluster.h"
#include "tools/cluster/ports.h"

namespace wavetank {
namespace {

constexpr const char* kCertificatesFolder = "tls";
constexpr Duration kKillPatience = seconds(20);

// Behind NAT, a host does not have the address at which others reach it.
std::string listening_address(ServerHost& host, const std::string& address) {
    if (!host.check_port({address, 0})) return address;
    return address.contains(':') ? "::" : "0.0.0.0";
}

// Gives each server the address of its host, and checks its ports there.
std::optional<Error> place_on_hosts(const HostGroup& hosts, LocalCluster::Ports ports,
                                    Deployment* deployment) {
    std::set<uint16_t> used;  // two names may be the same machine
    for (const DeployedServer& server : deployment->servers) {
        used.insert({server.port, server.http_port});
    }
    for (DeployedServer& server : deployment->servers) {
        const auto& [host, address] = hosts.in_turn(server.id);
        server.host = address;
        const std::string listening = listening_address(*host, address);
        std::optional<Error> error = host->check_port({listening, server.port});
        if (error && ports == LocalCluster::Ports::OrNextFree) {
            const Result<uint16_t> other = free_port_on(*host, {listening, server.port}, used);
            if (!other.ok()) return other.error();
            used.insert(server.port = other.value());
            error.reset();
        }
        if (!error && server.http_port != 0) {
            error = host->check_port({"127.0.0.1", server.http_port});
        }
        if (error) {
            return Error{fmt::format("{} (--port P: {} servers use the ports from P on)",
                                     error->message, deployment->servers.size())};
        }
    }
    return std::nullopt;
}

std::optional<Error> check_certificates(const Deployment& deployment) {
    for (const DeployedServer& server : deployment.servers) {
        const auto credentials = load_server_credentials(deployment, server.id);
        if (!credentials.ok()) return credentials.error();
    }
    return std::nullopt;
}

// A server logs each change of its certificates, so equal files are left alone.
std::optional<Error> send_if_changed(const HostFile& file, const std::string& content) {
    const Result<std::string> there = file.host.read(file.path, 0);
    if (there.ok() && there.value() == content) return std::nullopt;
    return file.host.write(file.path, {.bytes = content});
}

}  // namespace

Result<LocalCluster> LocalCluster::create_on(const std::vector<std::string>& hosts,
                                             const std::string& directory,
                                             const Deployment& deployment) {
    if (hosts.empty()) return create_temporary(directory, deployment);
    std::size_t needed = 1;
    for (const DeployedServer& server : deployment.servers) {
        needed = std::max<std::size_t>(needed, server.id.value());
    }
    HostGroup::Setup setup{.hosts = hosts, .temporary = true};
    setup.hosts.resize(std::min(needed, hosts.size()));
    const Result<HostGroup> group = HostGroup::reach(setup);
    if (!group.ok()) return group.error();
    return create_in(group.value(), directory, deployment, Ports::OrNextFree);
}

Result<LocalCluster> LocalCluster::create_in(const HostGroup& hosts, const std::string& directory,
                                             Deployment deployment, Ports ports) {
    const std::string certificates = directory + "/" + kCertificatesFolder;
    const bool makes_certificates = deployment.tls.empty();
    std::error_code failure;
    if (std::filesystem::exists(file_in(directory), failure)) {
        return Error{fmt::format("{} exists already", file_in(directory))};
    }
    if (makes_certificates && std::filesystem::exists(certificates, failure)) {
        return Error{fmt::format("{0} exists already; remove it, or give --tls {0}", certificates)};
    }
    if (makes_certificates) {
        for (DeployedServer& server : deployment.servers) server.http_port = 0;
    }
    if (auto error = place_on_hosts(hosts, ports, &deployment)) return *error;
    deployment.tls =
        makes_certificates ? certificates : std::filesystem::absolute(deployment.tls).string();
    std::optional<Error> error =
        makes_certificates ? make_certificates(deployment) : check_certificates(deployment);
    if (!error && !hosts.temporary) {
        error = this_machine()->write(hosts_file_in(directory), {.bytes = hosts.print()});
    }
    if (makes_certificates) deployment.tls = kCertificatesFolder;
    Result<LocalCluster> cluster = error ? *error : write_and_open(directory, deployment, {});
    if (cluster.ok()) {
        cluster.value().hosts_ = hosts;
        cluster.value().made_certificates_ = makes_certificates;
        return cluster;
    }
    std::filesystem::remove(file_in(directory), failure);
    std::filesystem::remove(hosts_file_in(directory), failure);
    if (makes_certificates) std::filesystem::remove_all(certificates, failure);
    return cluster;
}

Result<LocalCluster> LocalCluster::create_with_tls(const std::string& directory,
                                                   Deployment deployment,
                                                   std::vector<Deployment> seen) {
    deployment.tls = std::filesystem::absolute(directory) / kCertificatesFolder;
    if (std::filesystem::exists(deployment.tls))
        return Error{fmt::format("{} exists already", deployment.tls)};
    for (Deployment& each : seen) each.tls = deployment.tls;
    if (auto error = make_certificates(deployment)) return *error;
    Result<LocalCluster> cluster = create(directory, deployment, seen);
    if (cluster.ok()) cluster.value().made_certificates_ = true;
    return cluster;
}

std::optional<Error> LocalCluster::renew_certificates() {
    if (auto error = this_machine()->remove(deployment_.tls)) return error;
    if (auto error = make_certificates(deployment_)) return error;
    Result<Deployed> renewed = load_deployed(file());
    if (!renewed.ok()) return renewed.error();
    deployment_.credentials = renewed.value().credentials;
    return std::nullopt;
}

void LocalCluster::undo_creation() const {
    std::error_code ignored;
    std::filesystem::remove(file(), ignored);
    if (!on_hosts()) return;
    std::filesystem::remove(hosts_file_in(directory_), ignored);
    if (made_certificates_) std::filesystem::remove_all(deployment_.tls, ignored);
}

// A server stays on the host where it was first started, whatever its address has become.
const HostGroup::Member* LocalCluster::find_host(ServerId id) const {
    if (!on_hosts()) return &hosts_.members.front();
    const std::optional<std::string> noted = read_file(place(id, ".host"));
    const DeployedServer* server = deployment_.find(id);
    const auto fits = [&](const HostGroup::Member& member) {
        return noted ? member.host->name() == trimmed(*noted)
                     : server != nullptr && member.address == server->host;
    };
    if (fits(hosts_.in_turn(id))) return &hosts_.in_turn(id);
    const auto found = std::ranges::find_if(hosts_.members, fits);
    return found == hosts_.members.end() ? nullptr : &*found;
}

const std::shared_ptr<ServerHost>& LocalCluster::host_of(ServerId id) const {
    const HostGroup::Member* member = find_host(id);
    return (member == nullptr ? hosts_.in_turn(id) : *member).host;
}

std::string LocalCluster::name_of_server(ServerId id) const {
    return fmt::format("server {}{}", id.value(),
                       on_hosts() ? " on host " + host_of(id)->name() : "");
}

std::optional<Error> LocalCluster::check_hosts(const std::vector<ServerId>& servers) const {
    if (!on_hosts()) return std::nullopt;
    return in_parallel(servers.size(), [&](std::size_t i) -> std::optional<Error> {
        if (find_host(servers[i]) == nullptr) {
            return Error{
                fmt::format("the host of server {} is not in {}; add a line 'host "
                            "NAME=ADDRESS' there, with its address in the cluster's file",
                            servers[i].value(), hosts_file_in(directory_))};
        }
        const Result<uint64_t> room = host_of(servers[i])->free_bytes();
        return room.ok() ? std::nullopt : std::optional(room.error());
    });
}

std::optional<Error> LocalCluster::send_files(ServerId id) const {
    if (!on_hosts()) return std::nullopt;
    ServerHost& host = *host_of(id);
    const std::string folder = host.paths().folder;
    std::vector<std::string> keys = {fmt::format("server-{}", id.value())};
    if (deployment_.find(id)->http_port != 0) keys.emplace_back(kGatewayCertificate);
    std::vector<std::string> names = {"ca.pem"};
    for (const std::string& key : keys) names.insert(names.end(), {key + ".key", key + ".pem"});
    if (deployment_.tls.empty()) names.clear();
    std::error_code unknown;
    if (std::filesystem::equivalent(deployment_.tls, directory_ + "/" + kCertificatesFolder,
                                    unknown)) {
        if (auto error = make_certificates(deployment_)) return error;
    }
    for (const std::string& name : names) {
        const std::optional<std::string> content = read_file(deployment_.tls + "/" + name);
        if (!content) return Error{fmt::format("cannot read {}/{}", deployment_.tls, name)};
        const std::string there = fmt::format("{}/{}/{}", folder, kCertificatesFolder, name);
        if (auto error = send_if_changed({host, there}, *content)) return error;
    }
    for (const std::string& path : std::set{file(), file_of(id)}) {
        Result<Deployment> seen = load_deployment(path);
        if (!seen.ok()) return seen.error();
        if (!seen.value().tls.empty()) seen.value().tls = kCertificatesFolder;
        const std::string there = folder + path.substr(directory_.size());
        if (auto error = send_if_changed({host, there}, print_deployment(seen.value()))) {
            return error;
        }
    }
    return std::nullopt;
}

// The note that a server was started stays on this machine. A host that has lost its disk has lost
// its log, too, and must not look new.
Result<std::vector<std::string>> LocalCluster::prepare_host(ServerId id, bool joins) const {
    if (auto error = check_hosts({id})) return *error;
    if (auto error = send_files(id)) return *error;
    ServerHost& host = *host_of(id);
    if (!was_started(id)) {
        const Result<std::vector<ListedFile>> log = host.list(process(id).log);
        if (!log.ok()) return log.error();
        const std::shared_ptr<ServerHost> here = this_machine();
        std::optional<Error> error;
        if (!joins && log.value().empty()) {
            error = make_database(id);
            if (!error) error = copy_files({*here, data_of(id)}, {host, place_on_host(id, "")});
        }
        if (!error) error = here->write(place(id, ".host"), {.bytes = host.name() + "\n"});
        if (!error) error = here->remove(data_of(id));
        if (error) return *error;
    }
    return std::vector<std::string>{"--listen",
                                    listening_address(host, deployment_.find(id)->host)};
}

std::optional<Error> LocalCluster::fetch_recordings() const {
    if (!on_hosts()) return std::nullopt;
    const std::vector<ServerId> all = servers();
    return in_parallel(all.size(), [&](std::size_t i) -> std::optional<Error> {
        const ServerId id = all[i];
        if (!was_started(id)) return std::nullopt;
        const std::shared_ptr<ServerHost> here = this_machine();
        if (auto error = here->remove(recording_of(id))) return error;
        if (records_) create_private_folder(recording_of(id));
        for (const char* ending : {".log", ".recording"}) {
            auto error =
                copy_files({*host_of(id), place_on_host(id, ending)}, {*here, place(id, ending)});
            if (error) return error;
        }
        return std::nullopt;
    });
}

std::optional<Error> LocalCluster::clear_hosts() const {
    if (!on_hosts()) return std::nullopt;
    std::vector<KeptProcess> processes = relays();
    for (const ServerId id : servers()) processes.push_back(process(id));
    for (const KeptProcess& each : processes) each.signal(SIGKILL);
    for (const KeptProcess& each : processes) {
        if (each.await_end(kKillPatience)) continue;
        return Error{fmt::format("host {}: the process of {} does not end", each.host->name(),
                                 each.pid_file)};
    }
    return in_parallel(hosts_.members.size(), [&](std::size_t i) {
        ServerHost& host = *hosts_.members[i].host;
        return host.remove(host.paths().folder);
    });
}

}  // namespace wavetank
