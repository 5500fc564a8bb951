// Uses unshare, setns, and the program `ip`.
#include "tools/real/torture/server_networks.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sched.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "core/process/subprocess.h"

namespace wavetank {
namespace {

Error refused(const char* call) {
    return Error{fmt::format("{}{}: {}; it needs root", kNoNamespaces, call, std::strerror(errno))};
}

// Error messages of `ip` go to our standard error.
std::optional<Error> ip(const std::vector<std::string>& lines) {
    std::string text;
    for (const std::string& line : lines) text += line + "\n";
    const auto result = run_to_end({.setup = {.words = {"ip", "-batch", "-"}}, .input = text});
    if (!result.ok())
        return Error{fmt::format("{}{}; install iproute2", kNoNamespaces, result.error().message)};
    if (result.value().code == 0) return std::nullopt;
    return Error{fmt::format("{}`ip` refuses one of these:\n{}", kNoNamespaces, text)};
}

}  // namespace

Result<std::unique_ptr<ServerNetworks>> ServerNetworks::make(uint32_t servers) {
    std::unique_ptr<ServerNetworks> networks(new ServerNetworks(servers));
    if (auto problem = networks->build()) return *std::move(problem);
    return networks;
}

ServerNetworks::~ServerNetworks() {
    for (const int name : names_) ::close(name);
    if (home_ >= 0) ::close(home_);
}

std::optional<Error> ServerNetworks::enter_new(int* name) {
    if (::unshare(CLONE_NEWNET) != 0) return refused("unshare");
    *name = ::open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);
    if (*name < 0) return refused("open /proc/self/ns/net");
    return std::nullopt;
}

std::string ServerNetworks::path_of(uint32_t server) const {
    return fmt::format("/proc/{}/fd/{}", ::getpid(), names_[server - 1]);
}

uint32_t ServerNetworks::number_of(Pair pair) const {
    return (pair.first - 1) * servers_ + pair.second - 1;
}

std::optional<Error> ServerNetworks::build() {
    if (auto problem = enter_new(&home_)) return problem;
    for (uint32_t server = 1; server <= servers_; ++server) {
        if (auto problem = enter_new(&names_.emplace_back(-1))) return problem;
    }
    if (::setns(home_, CLONE_NEWNET) != 0) return refused("setns");
    std::vector<std::string> lines = {"link set lo up", "link add clients type bridge",
                                      "addr add 10.77.0.254/24 dev clients", "link set clients up"};
    for (uint32_t server = 1; server <= servers_; ++server) {
        lines.push_back(fmt::format("link add up{0} type veth peer name clients netns {1}", server,
                                    path_of(server)));
        lines.push_back(fmt::format("link set up{} master clients up", server));
    }
    if (auto problem = ip(lines)) return problem;
    // The server with the lower number creates the link, so it exists when the other one sets its
    // address.
    for (uint32_t server = 1; server <= servers_; ++server) {
        lines = {"link set lo up", fmt::format("addr add 10.77.0.{}/24 dev clients", server),
                 "link set clients up"};
        for (uint32_t other = 1; other <= servers_; ++other) {
            if (other == server) continue;
            const bool low = server < other;
            if (low) {
                lines.push_back(fmt::format("link add to{} type veth peer name to{} netns {}",
                                            other, server, path_of(other)));
            }
            const Pair pair = low ? Pair{server, other} : Pair{other, server};
            lines.push_back(fmt::format("addr add 10.78.{}.{}/30 dev to{}", number_of(pair),
                                        low ? 1 : 2, other));
            lines.push_back(fmt::format("link set to{} up", other));
        }
        if (auto problem = ip_inside(server, lines)) return problem;
    }
    return std::nullopt;
}

Deployment ServerNetworks::for_clients(Deployment deployment) const {
    for (uint32_t i = 0; i < servers_; ++i) {
        deployment.servers[i].host = fmt::format("10.77.0.{}", i + 1);
    }
    return deployment;
}

Deployment ServerNetworks::seen_by(uint32_t from, Deployment deployment) const {
    for (uint32_t to = 1; to <= servers_; ++to) {
        const bool low = to < from;
        deployment.servers[to - 1].host =
            to == from ? "0.0.0.0"
                       : fmt::format("10.78.{}.{}",
                                     number_of(low ? Pair{to, from} : Pair{from, to}), low ? 1 : 2);
    }
    return deployment;
}

std::optional<Error> ServerNetworks::inside(ServerId server,
                                            const std::function<std::optional<Error>()>& what) {
    if (::setns(names_[server.value() - 1], CLONE_NEWNET) != 0) return refused("setns");
    std::optional<Error> problem = what();
    if (::setns(home_, CLONE_NEWNET) != 0) return refused("setns");
    return problem;
}

std::optional<Error> ServerNetworks::ip_inside(uint32_t server,
                                               const std::vector<std::string>& lines) {
    return inside(ServerId(server), [&] { return ip(lines); });
}

std::optional<Error> ServerNetworks::cut_exactly(const Cuts& cuts) {
    std::set<Pair> down;
    for (const auto& [link, cut] : cuts) {
        down.insert(std::minmax({link.from.value(), link.to.value()}));
    }
    for (uint32_t low = 1; low < servers_; ++low) {
        std::vector<std::string> lines;
        for (uint32_t high = low + 1; high <= servers_; ++high) {
            const bool wanted = down.contains({low, high});
            if (wanted == down_.contains({low, high})) continue;
            lines.push_back(fmt::format("link set to{} {}", high, wanted ? "down" : "up"));
        }
        if (lines.empty()) continue;
        if (auto problem = ip_inside(low, lines)) return problem;
    }
    down_ = std::move(down);
    return std::nullopt;
}

}  // namespace wavetank
