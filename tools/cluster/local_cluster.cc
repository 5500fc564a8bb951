// Creating and starting servers, and waiting for them.
#include "tools/cluster/local_cluster.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <random>
#include <thread>

#include "core/base/text.h"
#include "core/process/durable_file.h"
#include "core/process/private_files.h"
#include "core/service/deployed.h"
#include "core/service/joining/roster_client.h"
#include "core/storage/sqlite_storage.h"
#include "core/tcp/sockets/listener.h"

namespace wavetank {
namespace {

constexpr Duration kLocalPatience = milliseconds(200);

// How long to wait for a status. Another host may be far away, so each round waits longer there.
Duration next_patience(Duration last, bool on_hosts) {
    return on_hosts ? std::min(last * 2, seconds(2)) : last;
}

// With hosts, the process ids are not in this directory.
std::vector<ServerId> started_servers(const std::string& directory, bool on_hosts) {
    std::vector<ServerId> ids;
    std::error_code failure;
    for (const auto& file : std::filesystem::directory_iterator(directory, failure)) {
        if (file.path().extension() != (on_hosts ? ".host" : ".pid")) continue;
        const std::string name = file.path().stem().string();
        const char* end = name.data() + name.size();
        uint32_t id = 0;
        const bool is_server = std::from_chars(name.data(), end, id).ptr == end && id > 0;
        if (is_server) ids.emplace_back(id);  // otherwise it is the relay
    }
    std::sort(ids.begin(), ids.end());
    return ids;
}

}  // namespace

Result<Deployment> LocalCluster::new_deployment(const Size& size) {
    Deployment deployment;
    std::random_device device;
    deployment.cluster = 1 + device();
    deployment.announce = size.announce;
    if (size.whole_log) deployment.options.snapshot_entries = deployment.options.snapshot_bytes = 0;
    if (size.spread) deployment.options.follower_reads = true;
    if (size.spread) deployment.options.forward_proposals = true;
    if (!size.tls.empty()) {
        const Result<uint64_t> cluster = cluster_of_certificates(size.tls);
        if (!cluster.ok()) return cluster.error();
        deployment.cluster = cluster.value();
        deployment.tls = std::filesystem::absolute(size.tls).string();
    }
    const bool http =
        size.http && (size.tls.empty() || std::filesystem::exists(fmt::format(
                                              "{}/{}.pem", size.tls, kGatewayCertificate)));
    for (uint32_t i = 0; i < size.servers; ++i) {
        DeployedServer server;
        server.id = ServerId(i + 1);
        server.host = "127.0.0.1";
        server.port = static_cast<uint16_t>(size.first_port + i);
        if (http) server.http_port = static_cast<uint16_t>(server.port + kHttpPortsAfter);
        deployment.servers.push_back(server);
    }
    return deployment;
}

// Check this before anything is created, so that the command can be repeated with other ports.
std::optional<Error> LocalCluster::check_ports(const Deployment& deployment) {
    std::vector<Listener> taken;
    for (const DeployedServer& server : deployment.servers) {
        for (const uint16_t port : {server.port, server.http_port}) {
            if (port == 0) continue;
            Result<Listener> listener = Listener::open({server.host, port});
            if (!listener.ok()) {
                return Error{fmt::format("{} (--port P: {} servers use the ports from P on)",
                                         listener.error().message, deployment.servers.size())};
            }
            taken.push_back(std::move(listener.value()));
        }
    }
    return std::nullopt;
}

Result<LocalCluster> LocalCluster::create(const std::string& directory, const Size& size) {
    const Result<Deployment> deployment = new_deployment(size);
    if (!deployment.ok()) return deployment.error();
    if (!size.hosts.empty()) {
        const Result<HostGroup> hosts = HostGroup::reach({.hosts = size.hosts});
        if (!hosts.ok()) return hosts.error();
        return create_in(hosts.value(), directory, deployment.value(), Ports::AsGiven);
    }
    if (auto problem = check_ports(deployment.value())) return *problem;
    return create(directory, deployment.value(), {});
}

Result<LocalCluster> LocalCluster::create(const std::string& directory,
                                          const Deployment& deployment,
                                          const std::vector<Deployment>& seen) {
    for (const std::string& file : {file_in(directory), hosts_file_in(directory)}) {
        if (std::filesystem::exists(file)) return Error{fmt::format("{} exists already", file)};
    }
    return write_and_open(directory, deployment, seen);
}

Result<LocalCluster> LocalCluster::create_temporary(const std::string& directory,
                                                    const Deployment& deployment,
                                                    const std::vector<Deployment>& seen,
                                                    const std::string& program) {
    Result<LocalCluster> cluster = create(directory, deployment, seen);
    if (!cluster.ok()) return cluster;
    cluster.value().hosts_ = HostGroup::here(cluster.value().directory_, program);
    cluster.value().hosts_.temporary = true;
    return cluster;
}

Result<LocalCluster> LocalCluster::write_and_open(const std::string& directory,
                                                  const Deployment& deployment,
                                                  const std::vector<Deployment>& seen) {
    const std::string file = file_in(directory);
    if (auto error = create_durable_folders(directory)) return *error;
    for (std::size_t i = 0; i < seen.size(); ++i) {
        const auto problem = write_private_file(
            fmt::format("{}/{}.textproto", directory, deployment.servers[i].id.value()),
            print_deployment(seen[i]));
        if (problem) return Error{*problem};
    }
    if (auto error = replace_durably({file}, print_deployment(deployment))) return *error;
    return open(directory);
}

Result<LocalCluster> LocalCluster::with_its_hosts(const std::string& directory, Deployed deployment,
                                                  Duration patience) {
    const std::string absolute = std::filesystem::weakly_canonical(directory);
    const std::string file = hosts_file_in(directory);
    const Result<HostGroup> hosts =
        std::filesystem::exists(file) ? HostGroup::load(file, patience) : HostGroup::here(absolute);
    if (!hosts.ok()) return hosts.error();
    return LocalCluster(absolute, std::move(deployment), hosts.value());
}

Result<LocalCluster> LocalCluster::open(const std::string& directory, Duration patience) {
    Result<Deployed> deployment = load_deployed(file_in(directory));
    if (!deployment.ok()) return deployment.error();
    return with_its_hosts(directory, std::move(deployment.value()), patience);
}

std::optional<LocalCluster> LocalCluster::of_processes(const std::string& directory,
                                                       Duration patience) {
    Deployed known;
    std::error_code unknown;
    const bool on_hosts = std::filesystem::exists(hosts_file_in(directory), unknown);
    for (const ServerId id : started_servers(directory, on_hosts))
        known.servers.emplace_back().id = id;
    if (known.servers.empty()) return std::nullopt;
    Result<LocalCluster> cluster = with_its_hosts(directory, std::move(known), patience);
    if (!cluster.ok()) return std::nullopt;
    return std::move(cluster.value());
}

std::optional<Error> LocalCluster::renumber(uint64_t number) {
    std::vector<std::string> files = {file()};
    for (const ServerId id : servers()) files.push_back(file_of(id));
    for (const std::string& path : files) {
        Result<Deployment> deployment = load_deployment(path);
        if (!deployment.ok()) return deployment.error();
        deployment.value().cluster = number;
        if (auto error = replace_durably({path}, print_deployment(deployment.value())))
            return error;
    }
    deployment_.cluster = number;
    return made_certificates_ ? renew_certificates() : std::nullopt;
}

std::vector<ServerId> LocalCluster::servers() const {
    std::vector<ServerId> ids;
    for (const DeployedServer& server : deployment_.servers) ids.push_back(server.id);
    return ids;
}

std::string LocalCluster::place(ServerId id, const char* ending) const {
    return fmt::format("{}/{}{}", directory_, id.value(), ending);
}

std::string LocalCluster::place_on_host(ServerId id, const char* ending) const {
    return fmt::format("{}/{}{}", host_of(id)->paths().folder, id.value(), ending);
}

KeptProcess LocalCluster::process(ServerId id) const {
    const std::string data = place_on_host(id, "");
    return {.pid_file = data + ".pid", .log = data + ".log", .mark = data, .host = host_of(id)};
}

std::optional<Error> LocalCluster::remove_data(ServerId id) const {
    return host_of(id)->remove(place_on_host(id, ""));
}

bool LocalCluster::was_started(ServerId id) const {
    return std::filesystem::exists(on_hosts() ? place(id, ".host") : log_of(id));
}

std::vector<ServerId> LocalCluster::left_over() const {
    std::vector<ServerId> ids = started_servers(directory_, on_hosts());
    std::erase_if(ids, [&](ServerId id) { return deployment_.find(id) || !process(id).find(); });
    return ids;
}

std::string LocalCluster::file_of(ServerId id) const {
    return cuttable() ? place(id, ".textproto") : file_in(directory_);
}

// The database is created here, and not by the server with `serve --create`. Such a server could be
// killed before it has created its database. Then nobody could tell whether it is new or has lost
// its disk. If there is a database, the server moves its log when it starts.
std::optional<Error> LocalCluster::make_database(ServerId id) const {
    if (auto error = create_durable_folders(place(id, ""))) return error;
    const bool spare = deployment_.find(id)->role == DeployedRole::Spare;
    const auto storage =
        SqliteStorage::open({.directory = place(id, ""),
                             .cluster = deployment_.cluster,
                             .server = id,
                             .configuration = spare ? Configuration() : deployment_.configuration(),
                             .vfs = "",
                             .page_bytes = deployment_.page_bytes,
                             .log_files = true});
    if (!storage.ok()) return storage.error();
    return std::nullopt;
}

Result<std::vector<std::string>> LocalCluster::prepare_here(ServerId id, bool joins) const {
    if (!joins && !was_started(id)) {
        if (auto problem = make_database(id)) return *problem;
    }
    return std::vector<std::string>();
}

std::optional<Error> LocalCluster::start(ServerId id, bool joins,
                                         const std::string& while_leading) const {
    const KeptProcess kept = process(id);
    if (const auto running = kept.find()) {
        return Error{fmt::format("{} runs already, as process {}", name_of_server(id), *running)};
    }
    const auto options = on_hosts() ? prepare_host(id, joins) : prepare_here(id, joins);
    if (!options.ok()) return options.error();
    const HostPaths there = kept.host->paths();
    std::vector<std::string> words = {
        there.program, "serve",
        "--id",        std::to_string(id.value()),
        "--cluster",   there.folder + file_of(id).substr(directory_.size()),
        "--dir",       kept.mark};
    if (joins) words.emplace_back("--join");
    if (insecure_) words.emplace_back("--insecure");
    if (records_) words.insert(words.end(), {"--record", place_on_host(id, ".recording")});
    if (record_bytes_max_ > 0) {
        words.insert(words.end(), {"--record-limit", std::to_string(record_bytes_max_)});
    }
    if (!while_leading.empty()) words.insert(words.end(), {"--while-leading", while_leading});
    words.insert(words.end(), options.value().begin(), options.value().end());
    if (variables_) {
        const std::vector<std::string> variables = variables_();
        words.insert(words.begin(), variables.begin(), variables.end());
        words.insert(words.begin(), "/usr/bin/env");
    }
    if (!inside_) return kept.start(words, hosts_.temporary);
    return inside_(id, [&] { return kept.start(words, true); });
}

std::optional<Error> LocalCluster::why_not_running(ServerId id) const {
    constexpr uint64_t kFreeBytesMin = uint64_t{1} << 20;
    const KeptProcess kept = process(id);
    if (kept.find()) return std::nullopt;
    const Result<uint64_t> room = kept.host->free_bytes();
    if (!room.ok()) return room.error();
    // A server on a full disk cannot log that.
    return Error{fmt::format("{} does not run{}; the end of its log {}:\n{}", name_of_server(id),
                             room.value() < kFreeBytesMin ? ", and its disk is full" : "", kept.log,
                             kept.end_of_log())};
}

std::optional<Error> LocalCluster::await_answer(ServerId id, Duration patience) const {
    Duration each = kLocalPatience;
    for (const Deadline deadline(patience); !deadline.passed();
         each = next_patience(each, on_hosts())) {
        if (status_of(deployment_, id, each)) return std::nullopt;
        if (auto ended = why_not_running(id)) return ended;
    }
    const DeployedServer& server = *deployment_.find(id);
    return Error{fmt::format("{} runs, but does not answer at {} after {}{}", name_of_server(id),
                             to_string(Address{server.host, server.port}), to_string(patience),
                             on_hosts() ? "; this machine must reach that port (--hosts "
                                          "NAME=ADDRESS gives a host another address)"
                                        : "")};
}

Result<ServerStatus> LocalCluster::await_leader(Duration patience) const {
    Duration each = kLocalPatience;
    for (const Deadline deadline(patience); !deadline.passed();
         each = next_patience(each, on_hosts())) {
        for (const ServerId id : servers()) {
            auto status = status_of(deployment_, id, each);
            if (status && status->leader && deployment_.find(status->leader) == nullptr) {
                status = status_of_joined(deployment_, status->leader, each);
            }
            if (status && status->role == Role::Leader) return *status;
        }
        std::this_thread::sleep_for(kLook);
    }
    for (const ServerId id : servers()) {
        if (auto ended = why_not_running(id)) return *ended;
    }
    return Error{fmt::format("no server leads after {}{}", to_string(patience),
                             on_hosts() ? "; the hosts must reach each other's ports" : "")};
}

}  // namespace wavetank
