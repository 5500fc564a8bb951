// On this machine the relay is a thread, so it cannot be left behind.
#include "tools/real/scenario_processes.h"

#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <random>

#include "core/tcp/sockets/listener.h"
#include "tools/real/real_needs.h"

namespace wavetank {
namespace {

// Blocks of ports below those that Linux gives to outgoing connections. Such a connection could
// take the port of a server that is down.
constexpr uint32_t kFirstRealPort = 24'000;
constexpr uint32_t kPortsOfBlock = 32;
constexpr uint32_t kPortBlocks = 250;

// Returns a UDP socket with this port, or -1.
int take_udp_port(uint16_t port) {
    const int socket = ::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    sockaddr_in place{};
    place.sin_family = AF_INET;
    place.sin_port = htons(port);
    place.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    if (::bind(socket, reinterpret_cast<sockaddr*>(&place), sizeof place) == 0) return socket;
    ::close(socket);
    return -1;
}

std::optional<Error> move_file(const std::filesystem::path& from, const std::string& folder) {
    namespace fs = std::filesystem;
    std::error_code failure;
    if (!fs::exists(from, failure)) return std::nullopt;
    const fs::path to = folder / from.filename();
    fs::rename(from, to, failure);
    if (failure) fs::copy(from, to, fs::copy_options::recursive, failure);
    if (!failure) return std::nullopt;
    return Error{fmt::format("cannot write {}: {}", to.string(), failure.message())};
}

}  // namespace

Result<std::unique_ptr<ScenarioProcesses>> ScenarioProcesses::make(const Setup& setup,
                                                                   const std::string& folder) {
    auto made = std::make_unique<ScenarioProcesses>();
    made->folder_ = folder;
    const Result<uint16_t> port = made->reserve_ports(setup.servers);
    if (!port.ok()) return port.error();
    Deployment deployment = deployment_of(setup, port.value());
    deployment.cluster = uint64_t{1} + std::random_device()();
    Result<LocalCluster> created = LocalCluster::create_on(setup.system.hosts, folder, deployment);
    if (!created.ok()) return created.error();
    made->cluster_.emplace(std::move(created.value())).record();
    if (auto problem = made->start_links()) return *problem;
    return made;
}

// The TCP port of a server that is down is free. So runs tell each other by the UDP port.
Result<uint16_t> ScenarioProcesses::reserve_ports(uint32_t count) {
    const uint32_t first_block = std::random_device()() % kPortBlocks;
    for (uint32_t i = 0; i < kPortBlocks; ++i) {
        const auto port =
            static_cast<uint16_t>(kFirstRealPort + (first_block + i) % kPortBlocks * kPortsOfBlock);
        reservation_ = take_udp_port(port);
        if (reservation_ < 0) continue;
        uint32_t free = 0;
        while (free < count &&
               Listener::open({"127.0.0.1", static_cast<uint16_t>(port + free)}).ok())
            ++free;
        if (free == count) return port;
        ::close(std::exchange(reservation_, -1));
    }
    return Error{fmt::format("there are no {} free ports from {} on", count, kFirstRealPort)};
}

std::optional<Error> ScenarioProcesses::start_links() {
    if (auto problem = cluster().make_cuttable()) return problem;
    if (cluster().on_hosts()) return cluster().start_relay();
    const Result<Relay::Setup> routes = cluster().relay_setup();
    if (!routes.ok()) return routes.error();
    Result<std::unique_ptr<Relay>> relay = Relay::make(routes.value());
    if (!relay.ok()) return relay.error();
    relay_ = std::move(relay.value());
    relay_thread_ = std::thread([this] { relay_->run(); });
    return std::nullopt;
}

void ScenarioProcesses::kill_servers() {
    if (!cluster_) return;
    for (const ServerId id : cluster_->servers()) cluster_->process(id).signal(SIGKILL);
    for (const ServerId id : cluster_->servers()) cluster_->process(id).await_end(seconds(20));
}

std::optional<Error> ScenarioProcesses::end_and_keep(const std::string& folder) {
    kill_servers();
    if (auto problem = cluster().fetch_recordings()) return problem;
    std::error_code failure;
    std::filesystem::create_directories(folder, failure);
    if (failure) return Error{fmt::format("cannot create {}: {}", folder, failure.message())};
    for (const ServerId id : cluster().servers()) {
        if (auto problem = move_file(cluster().log_of(id), folder)) return problem;
        if (auto problem = move_file(cluster().recording_of(id), folder)) return problem;
    }
    return std::nullopt;
}

ScenarioProcesses::~ScenarioProcesses() {
    kill_servers();
    if (cluster_) cluster_->remove_from_hosts();
    if (relay_) {
        relay_->stop();
        relay_thread_.join();
    }
    if (reservation_ >= 0) ::close(reservation_);
    std::error_code ignored;
    std::filesystem::remove_all(folder_, ignored);
}

}  // namespace wavetank
