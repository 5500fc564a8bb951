#include "sim/hosting/linux/any_socket.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>
#include <sys/syscall.h>

namespace wavetank {
namespace {

// The first 12 bytes of an address of IPv6 that stands for one of IPv4.
constexpr std::string_view kMappedPrefix("\0\0\0\0\0\0\0\0\0\0\xff\xff", 12);

struct OptionRule {
    enum Use : uint8_t {
        Unknown,
        Absent,  // older kernels lack it, so programs try it and go on
        Fixed,   // another value than the usual one would have an effect that is not simulated
        Free,    // it has its effect, or concerns only speed and routes
    };
    Use use;
    int usual = 0;
};

// clang-format off
OptionRule rule_of_socket(int name) {
    switch (name) {
        case SO_REUSEADDR: case SO_REUSEPORT: case SO_KEEPALIVE: case SO_LINGER: case SO_SNDBUF:
        case SO_RCVBUF: case SO_RCVTIMEO: case SO_SNDTIMEO: case SO_BROADCAST: case SO_OOBINLINE:
        case SO_DONTROUTE: case SO_PRIORITY: case SO_MARK: case SO_BUSY_POLL: case SO_INCOMING_CPU:
        case SO_MAX_PACING_RATE: case SO_NO_CHECK: case SO_BINDTODEVICE: case SO_DEBUG:
            return {OptionRule::Free};
        case SO_TYPE: case SO_DOMAIN: case SO_PROTOCOL: case SO_ERROR: case SO_ACCEPTCONN:
        case SO_PEERCRED: case SO_PASSCRED: case SO_TIMESTAMP:
            return {OptionRule::Fixed};
        case SO_RCVLOWAT: case SO_SNDLOWAT: return {OptionRule::Fixed, 1};
        case SO_ZEROCOPY: case SO_INCOMING_NAPI_ID: return {OptionRule::Absent};
        default: return {OptionRule::Unknown};
    }
}

OptionRule rule_of_tcp(int name) {
    switch (name) {
        case TCP_NODELAY: case TCP_CORK: case TCP_KEEPIDLE: case TCP_KEEPINTVL: case TCP_KEEPCNT:
        case TCP_USER_TIMEOUT: case TCP_QUICKACK: case TCP_MAXSEG: case TCP_SYNCNT: case TCP_LINGER2:
        case TCP_DEFER_ACCEPT: case TCP_WINDOW_CLAMP: case TCP_CONGESTION: case TCP_FASTOPEN:
        case TCP_NOTSENT_LOWAT: case TCP_THIN_LINEAR_TIMEOUTS: case TCP_INFO:
            return {OptionRule::Free};
        default: return {name >= TCP_FASTOPEN_CONNECT ? OptionRule::Absent : OptionRule::Unknown};
    }
}

OptionRule rule_of_ipv4(int name) {
    switch (name) {
        case IP_TOS: case IP_MULTICAST_IF: case IP_ADD_MEMBERSHIP: case IP_DROP_MEMBERSHIP:
        case MCAST_JOIN_GROUP: case MCAST_LEAVE_GROUP: case IP_PKTINFO: case IP_RECVERR:
        case IP_MTU_DISCOVER: case IP_FREEBIND: case IP_BIND_ADDRESS_NO_PORT:
            return {OptionRule::Free};
        case IP_MULTICAST_TTL: case IP_MULTICAST_LOOP: case IP_MULTICAST_ALL: return {OptionRule::Free, 1};
        case IP_TTL: return {OptionRule::Free, 64};
        case IP_RECVTOS: case IP_RECVTTL: case IP_TRANSPARENT: return {OptionRule::Fixed};
        default: return {OptionRule::Unknown};
    }
}

OptionRule rule_of_ipv6(int name) {
    switch (name) {
        case IPV6_V6ONLY: case IPV6_TCLASS: case IPV6_MULTICAST_IF: case IPV6_RECVPKTINFO:
        case IPV6_RECVERR: case IPV6_MTU_DISCOVER: case IPV6_DONTFRAG: case IPV6_RECVTCLASS:
        case IPV6_RECVHOPLIMIT:
            return {OptionRule::Free};
        case IPV6_MULTICAST_HOPS: case IPV6_MULTICAST_LOOP: case IPV6_MULTICAST_ALL: return {OptionRule::Free, 1};
        case IPV6_UNICAST_HOPS: return {OptionRule::Free, 64};
        default: return {OptionRule::Unknown};
    }
}
// clang-format on

OptionRule rule_of(AnySocket::Kind kind, int level, int name) {
    constexpr int kOptionsMax = 128;  // Linux has fewer at each level
    if (name >= kOptionsMax) return {OptionRule::Absent};
    if (level == SOL_SOCKET) return rule_of_socket(name);
    if (level == IPPROTO_TCP && kind.protocol == IPPROTO_TCP) return rule_of_tcp(name);
    if (level == IPPROTO_IP) return rule_of_ipv4(name);
    if (level == IPPROTO_IPV6 && kind.family == AF_INET6) return rule_of_ipv6(name);
    return {level == IPPROTO_UDP && name == UDP_CORK ? OptionRule::Unknown : OptionRule::Absent};
}

}  // namespace

std::optional<TcpAddress> address_in(std::string_view raw, int family) {
    const auto four = value_in<sockaddr_in>(raw);
    if (family == AF_INET) return TcpAddress{ntohl(four.sin_addr.s_addr), ntohs(four.sin_port)};
    const std::string six = bytes_of_value(value_in<sockaddr_in6>(raw).sin6_addr);
    const uint32_t last = ntohl(value_in<uint32_t>(six.substr(kMappedPrefix.size())));
    if (six.starts_with(kMappedPrefix)) return TcpAddress{last, ntohs(four.sin_port)};
    if (six.find_first_not_of('\0') < kMappedPrefix.size() || last > 1) return std::nullopt;
    return TcpAddress{last, ntohs(four.sin_port)};
}

std::string raw_address(TcpAddress address, int family) {
    const sockaddr_in four{AF_INET, htons(address.port), {htonl(address.ip)}, {}};
    if (family == AF_INET) return bytes_of_value(four);
    sockaddr_in6 six{AF_INET6, four.sin_port, 0, {}, 0};
    if (address.ip == TcpAddress::kLoopbackOfIpv6) {
        six.sin6_addr = in6addr_loopback;
    } else if (address.ip != 0) {
        six.sin6_addr =
            value_in<in6_addr>(std::string(kMappedPrefix) + bytes_of_value(four.sin_addr));
    }
    return bytes_of_value(six);
}

std::string text_of_ip(uint32_t ip) {
    return fmt::format("{}.{}.{}.{}", ip >> 24, ip >> 16 & 255, ip >> 8 & 255, ip & 255);
}

void give_address(std::string_view raw, void* to, socklen_t* size) {
    if (to == nullptr) return;
    raw.copy(static_cast<char*>(to), *size);
    *size = static_cast<socklen_t>(raw.size());
}

std::string Ancillary::bytes() const {
    std::string item = bytes_of_value(cmsghdr{CMSG_LEN(value.size()), level, type}).append(value);
    item.resize(CMSG_SPACE(value.size()));
    return item;
}

std::optional<std::vector<Ancillary>> Ancillary::all_in(std::string_view rest) {
    std::vector<Ancillary> all;
    while (rest.size() >= sizeof(cmsghdr)) {
        const auto size = value_in<std::size_t>(rest);
        const auto [level, type] = value_in<std::array<int, 2>>(rest.substr(sizeof size));
        if (size < sizeof(cmsghdr) || size > rest.size()) return std::nullopt;
        all.push_back({level, type, rest.substr(sizeof(cmsghdr), size - sizeof(cmsghdr))});
        rest.remove_prefix(std::min(CMSG_ALIGN(size), rest.size()));
    }
    return all;
}

AnySocket::AnySocket(LinuxHost& host, Kind kind)
    : OpenFile(host, O_RDWR | (kind.type & SOCK_NONBLOCK)), kind_(kind) {}

long AnySocket::control(SystemCall& call) {
    switch (call.number) {
        case SYS_getsockname:
            give_address(own_name(), call.pointer(1), call.pointer<socklen_t>(2));
            return 0;
        case SYS_getpeername:
            if (!is_connected()) return -ENOTCONN;
            give_address(peer_name(), call.pointer(1), call.pointer<socklen_t>(2));
            return 0;
        case SYS_setsockopt:
        case SYS_getsockopt:
            return on_option_call(call);
        default:
            return OpenFile::control(call);
    }
}

// Linux doubles the size that a program asks for, within these limits (socket(7)).
int64_t AnySocket::buffer_bytes(int name) const {
    if (!options_.contains({SOL_SOCKET, name})) return default_buffer_bytes();
    const int64_t asked = option<uint32_t>(SOL_SOCKET, name);
    return std::max<int64_t>(name == SO_SNDBUF ? 4608 : 2304,
                             2 * std::min(asked, kLinuxBufferBytes));
}

void AnySocket::inherit_options(const AnySocket& listener) {
    options_ = listener.options_;
    read_timeout = listener.read_timeout;
    write_timeout = listener.write_timeout;
}

long AnySocket::on_option_call(SystemCall& call) {
    const OptionName name(call.integer(1), call.integer(2));
    if (family() == AF_UNIX && name.first != SOL_SOCKET) return -EOPNOTSUPP;
    const auto [use, usual] = rule_of(kind_, name.first, name.second);
    const bool sets = call.number == SYS_setsockopt;
    const std::string_view value(call.pointer(3), sets ? static_cast<socklen_t>(call.size(4)) : 0);
    if (use == OptionRule::Absent) return -ENOPROTOOPT;
    if (use == OptionRule::Unknown ||
        (sets && use == OptionRule::Fixed && value_in<int>(value) != usual))
        return call.refuse(fmt::format("the socket option {} of level {}", name.second, name.first),
                           ENOPROTOOPT);
    if (sets) return set_option(name, value);
    auto& size = *call.pointer<socklen_t>(4);
    size = static_cast<socklen_t>(value_of_option(name, usual).copy(call.pointer(3), size));
    return 0;
}

long AnySocket::set_option(OptionName name, std::string_view value) {
    if (value.size() < sizeof(int) && name.first == SOL_SOCKET) return -EINVAL;
    for (const auto& [limited, most] :
         {std::pair(TCP_KEEPIDLE, 32767), {TCP_KEEPINTVL, 32767}, {TCP_KEEPCNT, 127}}) {
        const int number = value_in<int>(value);
        if (name == OptionName(IPPROTO_TCP, limited) && (number < 1 || number > most))
            return -EINVAL;
    }
    if (const long error = use_option(name, value)) return error;
    options_[name] = value;
    for (const auto& [which, timeout] :
         {std::pair(SO_RCVTIMEO, &read_timeout), {SO_SNDTIMEO, &write_timeout}}) {
        const auto span = option<timeval>(SOL_SOCKET, which);
        *timeout = duration_of({span.tv_sec, span.tv_usec * 1000});
    }
    on_option();
    return 0;
}

std::string AnySocket::value_of_option(OptionName name, int usual) {
    if (const std::optional<std::string> own = own_option(name)) return *own;
    switch (name.first == SOL_SOCKET ? name.second : 0) {
        case SO_TYPE:
            return bytes_of_value(kind_.type & kTypeBits);
        case SO_DOMAIN:
            return bytes_of_value(kind_.family);
        case SO_PROTOCOL:
            return bytes_of_value(kind_.protocol);
        case SO_SNDBUF:
        case SO_RCVBUF:
            return bytes_of_value(static_cast<int>(buffer_bytes(name.second)));
        case SO_LINGER:
            return bytes_of_value(option<linger>(SOL_SOCKET, name.second));
        case SO_RCVTIMEO:
        case SO_SNDTIMEO:
            return bytes_of_value(option<timeval>(SOL_SOCKET, name.second));
        default:
            return options_.contains(name) ? options_.at(name) : bytes_of_value(usual);
    }
}

}  // namespace wavetank
