// A port is free if the host can listen at it.
#include "tools/cluster/ports.h"

#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <deque>
#include <mutex>
#include <random>

namespace wavetank {
namespace {

// A port looks free until its server listens, and again while that restarts. So the process that
// has chosen it holds the abstract Unix socket "wavetank-port-N". Returns false if another one
// does.
bool claim(uint16_t port) {
    constexpr std::size_t kClaimsMax = 256;  // the oldest are of clusters that have ended
    static std::mutex mutex;
    static std::deque<int> claims;
    sockaddr_un name{.sun_family = AF_UNIX};
    fmt::format_to(&name.sun_path[1], "wavetank-port-{}", port);
    const int handle = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (handle < 0) return true;  // a claim only avoids bad luck
    if (::bind(handle, reinterpret_cast<const sockaddr*>(&name), sizeof name) != 0) {
        const bool is_claimed = errno == EADDRINUSE;
        ::close(handle);
        return !is_claimed;
    }
    const std::lock_guard lock(mutex);
    claims.push_back(handle);
    if (claims.size() > kClaimsMax) {
        ::close(claims.front());
        claims.pop_front();
    }
    return true;
}

}  // namespace

Result<uint16_t> free_port_on(ServerHost& host, const Address& from,
                              const std::set<uint16_t>& used) {
    constexpr uint32_t kTries = 1'000;
    Error last{fmt::format("host {}: no port from {} on is free", host.name(), from.port)};
    for (uint32_t next = from.port; next < from.port + kTries && next <= UINT16_MAX; ++next) {
        const auto port = static_cast<uint16_t>(next);
        if (used.contains(port)) continue;
        std::optional<Error> error = host.check_port({from.host, port});
        if (!error) return port;
        last = *std::move(error);
    }
    return last;
}

// Below 32768. The system gives higher ports to connections, so another program could get the port
// of a server that is being restarted.
Result<uint16_t> random_port_on(ServerHost& host, const std::string& address,
                                const std::set<uint16_t>& used) {
    const auto first = static_cast<uint16_t>(10'000 + std::random_device()() % 21'000);
    for (std::set<uint16_t> taken = used;;) {
        Result<uint16_t> port = free_port_on(host, {address, first}, taken);
        if (!port.ok() || claim(port.value())) return port;
        taken.insert(port.value());
    }
}

Result<std::vector<uint16_t>> free_ports(std::size_t count) {
    std::set<uint16_t> ports;
    while (ports.size() < count) {
        const Result<uint16_t> port = random_port_on(*this_machine(), "127.0.0.1", ports);
        if (!port.ok()) return port.error();
        ports.insert(port.value());
    }
    return std::vector(ports.begin(), ports.end());
}

}  // namespace wavetank
