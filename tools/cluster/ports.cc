// A port is free if the host can listen at it.
#include "tools/cluster/ports.h"

#include <fmt/format.h>

#include <random>

namespace wavetank {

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
    return free_port_on(host, {address, first}, used);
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
