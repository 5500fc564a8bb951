#include "sim/hosting/linux/any_socket.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/syscall.h>

namespace wavetank {
namespace {

// The first 12 bytes of an address of IPv6 that stands for one of IPv4.
constexpr std::string_view kMappedPrefix("\0\0\0\0\0\0\0\0\0\0\xff\xff", 12);

}  // namespace

std::optional<TcpAddress> address_in(std::string_view raw, int family) {
    const auto four = value_in<sockaddr_in>(raw);
    if (family == AF_INET) return TcpAddress{ntohl(four.sin_addr.s_addr), ntohs(four.sin_port)};
    const std::string six = bytes_of_value(value_in<sockaddr_in6>(raw).sin6_addr);
    const uint32_t last = ntohl(value_in<uint32_t>(six.substr(kMappedPrefix.size())));
    if (six.starts_with(kMappedPrefix)) return TcpAddress{last, ntohs(four.sin_port)};
    if (six.find_first_not_of('\0') < kMappedPrefix.size() || last > 1) return std::nullopt;
    return TcpAddress{last == 0 ? 0 : TcpAddress::kLoopback, ntohs(four.sin_port)};
}

std::string raw_address(TcpAddress address, int family) {
    const sockaddr_in four{AF_INET, htons(address.port), {htonl(address.ip)}, {}};
    if (family == AF_INET) return bytes_of_value(four);
    sockaddr_in6 six{AF_INET6, four.sin_port, 0, {}, 0};
    if (address.ip != 0) {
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
        case SYS_getsockopt: {
            constexpr int kOptionsMax = 128;  // Linux has fewer at each level
            if (family() == AF_UNIX && call.integer(1) != SOL_SOCKET) return -EOPNOTSUPP;
            if (call.number == SYS_setsockopt) return set_option(call);
            if (call.integer(2) >= kOptionsMax) return -ENOPROTOOPT;
            auto& size = *call.pointer<socklen_t>(4);
            const std::string value = value_of_option({call.integer(1), call.integer(2)});
            size = static_cast<socklen_t>(value.copy(call.pointer(3), size));
            return 0;
        }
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

long AnySocket::set_option(const SystemCall& call) {
    const OptionName name(call.integer(1), call.integer(2));
    const std::string_view value(call.pointer(3), static_cast<socklen_t>(call.size(4)));
    if (value.size() < sizeof(int) && name.first == SOL_SOCKET) return -EINVAL;
    for (const auto& [limited, most] :
         {std::pair(TCP_KEEPIDLE, 32767), {TCP_KEEPINTVL, 32767}, {TCP_KEEPCNT, 127}}) {
        const int number = value_in<int>(value);
        if (name == OptionName(IPPROTO_TCP, limited) && (number < 1 || number > most))
            return -EINVAL;
    }
    options_[name] = value;
    for (const auto& [which, timeout] :
         {std::pair(SO_RCVTIMEO, &read_timeout), {SO_SNDTIMEO, &write_timeout}}) {
        const auto span = option<timeval>(SOL_SOCKET, which);
        *timeout = duration_of({span.tv_sec, span.tv_usec * 1000});
    }
    on_option();
    return 0;
}

std::string AnySocket::value_of_option(OptionName name) {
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
            return options_.contains(name) ? options_.at(name) : bytes_of_value(0);
    }
}

}  // namespace wavetank
