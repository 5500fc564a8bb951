// Local and deployed clusters get the same load. A local cluster must be started first.
#include "tools/throughput/wavetank_system.h"

#include <fmt/format.h>

#include "core/base/text.h"
#include "tools/throughput/child_process.h"
#include "tools/throughput/load/statuses.h"

namespace wavetank::bench {
namespace {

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

}  // namespace

std::string description_of(const LocalWavetank::Setup& setup, bool tls) {
    return fmt::format(
        "{} in sessions of their own, SQLite pages of {} bytes, {}{}{}otherwise the defaults",
        kind_of_load(setup.examples), setup.page_bytes,
        setup.log_files ? "" : "the log in the database, ", tls ? "mutual TLS 1.3, " : "",
        setup.delay == Duration{}
            ? ""
            : "a delay of " + to_string(setup.delay) + " each way between servers, ");
}

std::string LocalWavetank::description() const {
    return description_of(setup_, !setup_.tls.empty());
}

std::optional<Error> LocalWavetank::start(uint32_t servers) {
    const bool is_delayed = setup_.delay > Duration{};
    const Result<std::vector<uint16_t>> ports =
        free_ports(servers + (is_delayed ? DelayedLinks::ports_for(servers) : 0));
    if (!ports.ok()) return ports.error();
    Deployment deployment{.cluster = 1,
                          .page_bytes = setup_.page_bytes,
                          .tls = setup_.tls,
                          .log_files = setup_.log_files};
    std::shared_ptr<Credentials> credentials;
    if (!setup_.tls.empty()) {
        auto loaded = Credentials::load(TlsFiles::in(setup_.tls, "client"));
        if (!loaded.ok()) return loaded.error();
        credentials = std::move(loaded.value());
        deployment.cluster = credentials->name().cluster.value();
    }
    for (uint32_t i = 0; i < servers; ++i) {
        deployment.servers.push_back(
            {.id = ServerId(i + 1), .host = "127.0.0.1", .port = ports.value()[i]});
    }
    target_ = target_of(deployment, std::move(credentials), setup_.examples);
    if (is_delayed) {
        auto links = DelayedLinks::start(
            deployment, {ports.value().begin() + servers, ports.value().end()}, setup_.delay);
        if (!links.ok()) return links.error();
        links_ = std::move(links.value());
    }
    if (auto error = start_processes(deployment)) return error;
    const std::optional<Error> error = await_answer(target_);
    if (!error) return std::nullopt;
    const std::string end = processes_.end();
    return end.empty() ? error : Error{end};
}

std::optional<Error> LocalWavetank::start_processes(const Deployment& deployment) {
    for (const DeployedServer& server : deployment.servers) {
        const uint32_t id = server.id.value();
        const std::string file = fmt::format("{}/cluster-{}.textproto", setup_.directory, id);
        const Deployment seen = links_ ? links_->seen_by(server.id, deployment) : deployment;
        if (auto error = write_file(file, print_deployment(seen))) return Error{*error};
        const Result<std::string> folder = processes_.make_folder(id);
        if (!folder.ok()) return folder.error();
        auto error = processes_.add(id, {setup_.program, "serve", "--id", std::to_string(id),
                                         "--cluster", file, "--data", folder.value(), "--create"});
        if (error) return error;
    }
    return std::nullopt;
}

void LocalWavetank::stop() {
    processes_.stop();
    links_.reset();
}

Result<LoadOutcome> LocalWavetank::drive(const Load& load, const std::function<void()>& edge) {
    Result<LoadOutcome> outcome = put_load(target_, load, edge);
    const std::string end = processes_.end();
    if (!end.empty()) return Error{end};
    return outcome;
}

Usage LocalWavetank::usage() {
    Usage usage = processes_.usage();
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
