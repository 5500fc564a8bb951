// Creating and starting servers, and waiting for them.
#include "tools/wavetank/cluster/local_cluster.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <random>
#include <thread>

#include "core/base/text.h"
#include "core/storage/sqlite_storage.h"
#include "core/tcp/listener.h"
#include "tools/wavetank/base/subcommand.h"
#include "tools/wavetank/cluster/deployed.h"
#include "tools/wavetank/cluster/roster_client.h"

namespace wavetank {
namespace {

constexpr Duration kLocalPatience = milliseconds(200);

std::vector<ServerId> servers_with_pid_file(const std::string& directory) {
    std::vector<ServerId> ids;
    std::error_code failure;
    for (const auto& file : std::filesystem::directory_iterator(directory, failure)) {
        if (file.path().extension() != ".pid") continue;
        const auto number =
            read_number("a server", file.path().stem().string(), {.min = 1, .max = UINT32_MAX});
        if (!number.ok()) continue;  // the relay
        ids.emplace_back(static_cast<uint32_t>(number.value()));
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
    if (auto problem = check_ports(deployment.value())) return *problem;
    return create(directory, deployment.value(), {});
}

Result<LocalCluster> LocalCluster::create(const std::string& directory,
                                          const Deployment& deployment,
                                          const std::vector<Deployment>& seen) {
    const std::string file = file_in(directory);
    if (std::filesystem::exists(file)) return Error{fmt::format("{} exists already", file)};
    std::error_code failure;
    std::filesystem::create_directories(directory, failure);
    if (failure) return Error{fmt::format("cannot create {}: {}", directory, failure.message())};
    for (std::size_t i = 0; i < seen.size(); ++i) {
        const auto problem =
            write_file(fmt::format("{}/{}.textproto", directory, deployment.servers[i].id.value()),
                       print_deployment(seen[i]));
        if (problem) return Error{*problem};
    }
    if (const auto problem = write_file(file, print_deployment(deployment))) return Error{*problem};
    return open(directory);
}

Result<LocalCluster> LocalCluster::open(const std::string& directory) {
    Result<Deployed> deployment = load_deployed(file_in(directory));
    if (!deployment.ok()) return deployment.error();
    return LocalCluster(std::filesystem::weakly_canonical(directory).string(),
                        std::move(deployment.value()));
}

std::optional<LocalCluster> LocalCluster::of_processes(const std::string& directory) {
    Deployed known;
    for (const ServerId id : servers_with_pid_file(directory)) known.servers.emplace_back().id = id;
    if (known.servers.empty()) return std::nullopt;
    return LocalCluster(std::filesystem::weakly_canonical(directory).string(), std::move(known));
}

std::optional<Error> LocalCluster::renumber(uint64_t number) {
    std::vector<std::string> files = {file()};
    for (const ServerId id : servers()) files.push_back(file_of(id));
    for (const std::string& path : files) {
        Result<Deployment> deployment = load_deployment(path);
        if (!deployment.ok()) return deployment.error();
        deployment.value().cluster = number;
        const auto problem = write_file(path, print_deployment(deployment.value()));
        if (problem) return Error{*problem};
    }
    deployment_.cluster = number;
    return std::nullopt;
}

std::vector<ServerId> LocalCluster::servers() const {
    std::vector<ServerId> ids;
    for (const DeployedServer& server : deployment_.servers) ids.push_back(server.id);
    return ids;
}

std::string LocalCluster::place(ServerId id, const char* ending) const {
    return fmt::format("{}/{}{}", directory_, id.value(), ending);
}

KeptProcess LocalCluster::process(ServerId id) const {
    return {.pid_file = place(id, ".pid"), .log = place(id, ".log"), .mark = place(id, "")};
}

std::vector<ServerId> LocalCluster::left_over() const {
    std::vector<ServerId> ids = servers_with_pid_file(directory_);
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
    std::error_code failure;
    std::filesystem::create_directories(place(id, ""), failure);
    if (failure)
        return Error{fmt::format("cannot create {}: {}", place(id, ""), failure.message())};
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

std::optional<Error> LocalCluster::start(ServerId id, bool joins,
                                         const std::string& while_leading) const {
    const KeptProcess kept = process(id);
    if (const auto running = kept.find()) {
        return Error{fmt::format("server {} runs already, as process {}", id.value(), *running)};
    }
    if (!joins && !std::filesystem::exists(kept.log)) {
        if (auto problem = make_database(id)) return problem;
    }
    std::vector<std::string> words = {std::filesystem::read_symlink("/proc/self/exe").string(),
                                      "serve",
                                      "--id",
                                      std::to_string(id.value()),
                                      "--cluster",
                                      file_of(id),
                                      "--data",
                                      place(id, "")};
    if (joins) words.emplace_back("--join");
    if (records_) words.insert(words.end(), {"--record", recording_of(id)});
    if (!while_leading.empty()) words.insert(words.end(), {"--while-leading", while_leading});
    if (!is_loopback(deployment_.find(id)->host)) words.emplace_back("--insecure");
    if (variables_) {
        const std::vector<std::string> variables = variables_();
        words.insert(words.begin(), variables.begin(), variables.end());
        words.insert(words.begin(), "/usr/bin/env");
    }
    if (!inside_) return kept.start(words);
    // If this process ends before setpriv has asked the kernel to end the new process with it, the
    // shell sees another parent process, and exits.
    const std::string parent = std::to_string(::getpid());
    words.insert(words.begin(), {"/usr/bin/setpriv", "--pdeathsig", "KILL", "/bin/sh", "-c",
                                 "test $PPID = " + parent + " && exec \"$@\"", "sh"});
    return inside_(id, [&] { return kept.start(words); });
}

std::optional<Error> LocalCluster::await_answer(ServerId id, Duration patience) const {
    const KeptProcess kept = process(id);
    for (const Deadline deadline(patience); !deadline.passed();) {
        if (status_of(deployment_, id, kLocalPatience)) return std::nullopt;
        if (kept.find()) continue;
        return Error{fmt::format("server {} does not run; the end of its log {}:\n{}", id.value(),
                                 kept.log, kept.end_of_log())};
    }
    const DeployedServer& server = *deployment_.find(id);
    return Error{fmt::format("server {} runs, but does not answer at {} after {}", id.value(),
                             to_string(Address{server.host, server.port}), to_string(patience))};
}

Result<ServerStatus> LocalCluster::await_leader(Duration patience) const {
    for (const Deadline deadline(patience); !deadline.passed();) {
        for (const ServerId id : servers()) {
            auto status = status_of(deployment_, id, kLocalPatience);
            if (status && status->leader && deployment_.find(status->leader) == nullptr) {
                status = status_of_joined(deployment_, status->leader, kLocalPatience);
            }
            if (status && status->role == Role::Leader) return *status;
        }
        std::this_thread::sleep_for(kLook);
    }
    for (const ServerId id : servers()) {
        const KeptProcess kept = process(id);
        if (kept.find()) continue;
        return Error{fmt::format("server {} does not run; the end of its log:\n{}", id.value(),
                                 kept.end_of_log())};
    }
    return Error{fmt::format("no server leads after {}", to_string(patience))};
}

}  // namespace wavetank
