// POSIX sockets: two for UDP, and an eventfd that ends the waiting.
#include "core/discovery/udp.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstring>

namespace wavetank {
namespace {

sockaddr_in to_system(const Endpoint& endpoint) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(endpoint.address);
    address.sin_port = htons(endpoint.port);
    return address;
}

// A socket at this port of all addresses; -1 if the system refuses.
int bound_to(uint16_t port) {
    const int handle = ::socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (handle < 0) return -1;
    const int on = 1;
    // All processes that share a port with this option receive its broadcasts.
    if (port != 0) ::setsockopt(handle, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
    ::setsockopt(handle, SOL_SOCKET, SO_BROADCAST, &on, sizeof(on));
    ::setsockopt(handle, SOL_SOCKET, SO_DONTROUTE, &on, sizeof(on));
    const sockaddr_in address = to_system({INADDR_ANY, port});
    if (::bind(handle, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) == 0) {
        return handle;
    }
    const int reason = errno;
    ::close(handle);
    errno = reason;
    return -1;
}

std::optional<UdpSocket::Datagram> read_from(int handle) {
    std::string bytes(kDatagramBytesMax + 1, '\0');
    sockaddr_in from{};
    socklen_t size = sizeof(from);
    const ssize_t count = ::recvfrom(handle, bytes.data(), bytes.size(), 0,
                                     reinterpret_cast<sockaddr*>(&from), &size);
    if (count < 0) return std::nullopt;
    bytes.resize(static_cast<std::size_t>(count));
    return UdpSocket::Datagram{std::move(bytes),
                               {ntohl(from.sin_addr.s_addr), ntohs(from.sin_port)}};
}

}  // namespace

Result<std::unique_ptr<UdpSocket>> UdpSocket::open(bool hears_all) {
    std::unique_ptr<UdpSocket> socket(new UdpSocket);
    if (auto problem = socket->prepare(hears_all)) return *std::move(problem);
    return socket;
}

std::optional<Error> UdpSocket::prepare(bool hears_all) {
    own_ = bound_to(0);
    ending_ = ::eventfd(0, EFD_CLOEXEC);
    if (hears_all) common_ = bound_to(kDiscoveryPort);
    if (own_ >= 0 && ending_ >= 0 && (common_ >= 0 || !hears_all)) return std::nullopt;
    return Error{fmt::format("cannot use UDP port {}: {}", kDiscoveryPort, std::strerror(errno))};
}

UdpSocket::~UdpSocket() {
    for (const int handle : {own_, common_, ending_}) {
        if (handle >= 0) ::close(handle);
    }
}

void UdpSocket::send(std::string_view bytes, const Endpoint& to) const {
    const sockaddr_in address = to_system(to);
    ::sendto(own_, bytes.data(), bytes.size(), 0, reinterpret_cast<const sockaddr*>(&address),
             sizeof(address));
}

std::optional<Error> UdpSocket::broadcast(std::string_view bytes, Reach reach) const {
    ifaddrs* first = nullptr;
    if (::getifaddrs(&first) != 0) {
        return Error{fmt::format(
            "cannot list the networks of this machine: {}; under systemd, RestrictAddressFamilies "
            "must allow AF_NETLINK",
            std::strerror(errno))};
    }
    for (const ifaddrs* each = first; each != nullptr; each = each->ifa_next) {
        if (each->ifa_addr == nullptr || each->ifa_addr->sa_family != AF_INET ||
            each->ifa_netmask == nullptr || (each->ifa_flags & IFF_UP) == 0) {
            continue;
        }
        const auto number = [](const sockaddr* address) {
            sockaddr_in read{};
            std::memcpy(&read, address, sizeof(read));
            return ntohl(read.sin_addr.s_addr);
        };
        // The last address of a network is for all its machines. A network of one or two has none.
        const uint32_t others = ~number(each->ifa_netmask);
        const Endpoint all{number(each->ifa_addr) | others, kDiscoveryPort};
        if (others > 1 && all.loopback() == (reach == Reach::Machine)) send(bytes, all);
    }
    ::freeifaddrs(first);
    return std::nullopt;
}

std::optional<UdpSocket::Datagram> UdpSocket::receive(Instant until) const {
    while (!ended_) {
        const Duration left = until - now();
        if (left.nanos <= 0) break;
        // Announcements come first, so that a ping already finds the clusters in them.
        for (const int handle : {common_, own_}) {
            if (handle < 0) continue;
            if (auto datagram = read_from(handle)) return datagram;
        }
        pollfd files[] = {{own_, POLLIN, 0}, {common_, POLLIN, 0}, {ending_, POLLIN, 0}};
        ::poll(files, std::size(files), static_cast<int>(left.nanos / 1'000'000) + 1);
    }
    return std::nullopt;
}

void UdpSocket::end() {
    ended_ = true;
    ::eventfd_write(ending_, 1);
}

Instant UdpSocket::now() {
    const auto since_start = std::chrono::steady_clock::now().time_since_epoch();
    return {std::chrono::duration_cast<std::chrono::nanoseconds>(since_start).count()};
}

}  // namespace wavetank
