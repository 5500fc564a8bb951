// Local and deployed clusters get the same load. A local cluster must be started first.
#include "tools/throughput/wavetank_system.h"

#include <fmt/format.h>

#include <csignal>
#include <thread>

#include "core/base/text.h"
#include "tools/cluster/ports.h"
#include "tools/throughput/load/statuses.h"

namespace wavetank::bench {
namespace {

constexpr Duration kServerPatience = seconds(20);

LoadTarget target_of(const Deployment& deployment, std::shared_ptr<Credentials> credentials,
                     std::vector<std::string> examples) {
    LoadTarget target{.cluster = ClusterId(deployment.cluster),
                      .credentials = std::move(credentials),
                      .examples = std::move(examples)};
    for (const DeployedServer& server : deployment.servers) {
        target.servers[server.id] = Address{.host = server.host, .port = server.port};
    }
    return target;
}

const char* kind_of_load(const std::vector<std::string>& examples) {
    return examples.empty() ? "puts" : "the application's examples";
}

Result<LoadOutcome> put_load(const LoadTarget& target, const Load& load,
                             const std::function<void()>& edge) {
    std::string complaint;  // the first error, which explains the others
    const auto log = [&](const std::string& line) {
        if (complaint.empty()) complaint = line;
    };
    Result<LoadOutcome> outcome = run_load(target, load, log, edge);
    if (outcome.ok() || complaint.empty()) return outcome;
    return Error{outcome.error().message + " (" + complaint + ")"};
}

// Sends one message. Its answer shows that there is a leader.
std::optional<Error> await_answer(const LoadTarget& target) {
    const Result<LoadOutcome> outcome =
        put_load(target, {.payload_bytes = 1, .duration = nanoseconds(1)}, [] {});
    if (!outcome.ok()) return outcome.error();
    if (outcome.value().failed > 0) return Error{"the cluster answers no message"};
    return std::nullopt;
}

// Adds the commits of the leader, if there is one, and the syncs of all servers, if all answer.
void ask_disks(const LoadTarget& target, Usage* usage) {
    uint64_t syncs = 0;
    std::size_t answers = 0;
    for (const auto& [server, address] : target.servers) {
        const auto status = ask_status(target, server, seconds(1));
        if (!status) continue;
        if (status->role == Role::Leader) usage->commits = status->commits;
        syncs += status->syncs;
        ++answers;
    }
    if (answers == target.servers.size()) usage->syncs = syncs;
}

// For a remark in a table: the first line, and the last one of a log.
Error on_one_line(const Error& error) {
    const std::vector<std::string_view> lines = lines_of(error.message);
    if (lines.size() < 2) return error;
    return Error{fmt::format("{} {}", lines.front(), lines.back())};
}

}  // namespace

LocalWavetank::~LocalWavetank() {
    LocalWavetank::stop();
}

std::string LocalWavetank::description() const {
    const Setup& setup = setup_;
    const bool tls = setup.hosts || !setup.tls.empty();
    return fmt::format(
        "{} in sessions of their own, SQLite pages of {} bytes, {}{}{}otherwise the defaults",
        kind_of_load(setup.examples), setup.page_bytes,
        setup.log_files ? "" : "the log in the database, ", tls ? "mutual TLS 1.3, " : "",
        setup.delay == Duration{}
            ? ""
            : "a delay of " + to_string(setup.delay) + " each way between servers, ");
}

Result<LocalCluster> LocalWavetank::create(uint32_t servers) {
    LocalCluster::Size size{.servers = servers, .tls = setup_.tls};
    size.first_port = setup_.first_port.value_or(size.first_port);
    Result<Deployment> made = LocalCluster::new_deployment(size);
    if (!made.ok()) return made.error();
    Deployment& deployment = made.value();
    deployment.page_bytes = setup_.page_bytes;
    deployment.log_files = setup_.log_files;
    deployment.options = setup_.options;
    deployment.sessions = setup_.sessions;
    if (setup_.hosts) {
        using Ports = LocalCluster::Ports;
        return LocalCluster::create_in(*setup_.hosts, directory(), deployment,
                                       setup_.first_port ? Ports::AsGiven : Ports::OrNextFree);
    }
    const bool is_delayed = setup_.delay > Duration{};
    const Result<std::vector<uint16_t>> ports =
        free_ports(servers + (is_delayed ? DelayedLinks::ports_for(servers) : 0));
    if (!ports.ok()) return ports.error();
    for (uint32_t i = 0; i < servers; ++i) deployment.servers[i].port = ports.value()[i];
    std::vector<Deployment> seen;
    if (is_delayed) {
        auto links = DelayedLinks::start(
            deployment, {ports.value().begin() + servers, ports.value().end()}, setup_.delay);
        if (!links.ok()) return links.error();
        links_ = std::move(links.value());
        for (const DeployedServer& server : deployment.servers) {
            seen.push_back(links_->seen_by(server.id, deployment));
        }
    }
    return LocalCluster::create_temporary(directory(), deployment, seen, setup_.program);
}

// Waits until each server answers, and has heard from a leader.
std::optional<Error> LocalWavetank::start_servers() const {
    const std::vector<ServerId> servers = cluster_->servers();
    for (const ServerId id : servers) {
        if (auto error = cluster_->start(id)) return error;
    }
    for (const ServerId id : servers) {
        if (auto error = cluster_->await_answer(id, kServerPatience)) return error;
    }
    if (const auto leader = cluster_->await_leader(kServerPatience); !leader.ok())
        return leader.error();
    const Deadline deadline(kServerPatience);
    for (const ServerId id : servers) {
        for (;; std::this_thread::sleep_for(kLook)) {
            const auto status = status_of(cluster_->deployment(), id, seconds(2));
            if (status && status->leader) break;
            if (!deadline.passed()) continue;
            return Error{cluster_->name_of_server(id) +
                         " hears no leader; the hosts must reach each other's ports"};
        }
    }
    return std::nullopt;
}

std::optional<Error> LocalWavetank::start(uint32_t servers) {
    Result<LocalCluster> cluster = create(servers);
    if (!cluster.ok()) return cluster.error();
    cluster_ = std::move(cluster.value());
    if (auto error = start_servers()) return on_one_line(*error);
    const Deployed& deployed = cluster_->deployment();
    target_ = target_of(deployed, deployed.credentials, setup_.examples);
    target_.key_prefix = "key";
    return await_answer(target_);
}

void LocalWavetank::stop() {
    if (cluster_ && setup_.hosts) {
        cluster_->remove_from_hosts();
    } else if (cluster_) {
        const std::vector<ServerId> servers = cluster_->servers();
        for (const ServerId id : servers) cluster_->process(id).signal(SIGKILL);
        for (const ServerId id : servers) cluster_->process(id).await_end(kServerPatience);
    }
    cluster_.reset();
    links_.reset();
    (void)this_machine()->remove(directory());
}

// A majority answers also without the others, but that is not the cluster of the table.
Result<LoadOutcome> LocalWavetank::drive(const Load& load, const std::function<void()>& edge) {
    Result<LoadOutcome> outcome = put_load(target_, load, edge);
    for (const ServerId id : cluster_->servers()) {
        if (auto error = cluster_->why_not_running(id)) return on_one_line(*error);
    }
    return outcome;
}

Usage LocalWavetank::usage() {
    Usage usage{
        .server_cpu = Duration{}, .memory_peak_bytes = 0, .elsewhere = setup_.hosts.has_value()};
    for (const ServerId id : cluster_->servers()) {
        const Result<ProcessState> state = cluster_->process(id).look();
        if (!state.ok()) {
            usage = {.elsewhere = usage.elsewhere};
            break;
        }
        usage.server_cpu = *usage.server_cpu + state.value().cpu;
        usage.memory_peak_bytes =
            std::max(*usage.memory_peak_bytes, state.value().memory_peak_bytes);
    }
    ask_disks(target_, &usage);
    return usage;
}

DeployedWavetank::DeployedWavetank(const Deployment& deployment,
                                   std::shared_ptr<Credentials> credentials,
                                   std::vector<std::string> examples)
    : target_(target_of(deployment, std::move(credentials), std::move(examples))),
      members_(deployment.configuration().all().size()) {}

Usage DeployedWavetank::usage() {
    Usage usage;
    ask_disks(target_, &usage);
    return usage;
}

std::string DeployedWavetank::description() const {
    std::string servers;
    for (const auto& [id, address] : target_.servers) {
        servers += (servers.empty() ? "" : ", ") + to_string(address);
    }
    return fmt::format("{} in sessions of their own, {}at {}", kind_of_load(target_.examples),
                       target_.credentials ? "mutual TLS 1.3, " : "", servers);
}

std::optional<Error> DeployedWavetank::start(uint32_t servers) {
    if (members_ != servers) {
        return Error{
            fmt::format("the cluster has {} servers, the plan wants {}; leave the number "
                        "out of the plan",
                        members_, servers)};
    }
    return await_answer(target_);
}

Result<LoadOutcome> DeployedWavetank::drive(const Load& load, const std::function<void()>& edge) {
    return put_load(target_, load, edge);
}

}  // namespace wavetank::bench
