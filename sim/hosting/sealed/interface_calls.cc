#include "sim/hosting/sealed/interface_calls.h"

#include <net/if.h>
#include <net/if_arp.h>
#include <netinet/in.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <string_view>

namespace wavetank::sealed {
namespace {

constexpr uint32_t kNetmask = 0xff00'0000;

struct Interface {
    std::string_view name;
    int index;
    uint32_t ip;
};

sockaddr address_of_ip(uint32_t ip) {
    const sockaddr_in address{AF_INET, 0, {htonl(ip)}, {}};
    sockaddr general{};
    std::memcpy(&general, &address, sizeof general);
    return general;
}

// It is the address from which a socket would reach server 1.
uint32_t ip_of_node(const LinuxCaller& linux_call) {
    sockaddr_in address{AF_INET, htons(1), {htonl(0x0a00'0001)}, {}};
    socklen_t size = sizeof address;
    const long socket = linux_call(SYS_socket, AF_INET, SOCK_DGRAM, 0);
    linux_call(SYS_connect, socket, &address, size);
    linux_call(SYS_getsockname, socket, &address, &size);
    linux_call(SYS_close, socket);
    return ntohl(address.sin_addr.s_addr);
}

std::optional<long> describe(int command, const Interface& interface, ifreq& answer) {
    const bool is_loopback = interface.ip == INADDR_LOOPBACK;
    answer = {};
    interface.name.copy(answer.ifr_name, sizeof answer.ifr_name);
    // clang-format off
    switch (command) {
        case SIOCGIFNAME: case SIOCGIFINDEX: answer.ifr_ifindex = interface.index; return 0;
        case SIOCGIFADDR: answer.ifr_addr = address_of_ip(interface.ip); return 0;
        case SIOCGIFNETMASK: answer.ifr_addr = address_of_ip(kNetmask); return 0;
        case SIOCGIFBRDADDR: answer.ifr_addr = address_of_ip(is_loopback ? 0 : interface.ip | ~kNetmask); return 0;
        case SIOCGIFMTU: answer.ifr_mtu = is_loopback ? 65536 : 1500; return 0;
        // clang-format on
        case SIOCGIFFLAGS:
            answer.ifr_flags = IFF_UP | IFF_RUNNING | (is_loopback ? IFF_LOOPBACK : IFF_BROADCAST);
            return 0;
        case SIOCGIFHWADDR: {
            const uint32_t ip = htonl(interface.ip);
            answer.ifr_hwaddr =
                is_loopback ? sockaddr{ARPHRD_LOOPBACK, {}} : sockaddr{ARPHRD_ETHER, {2, 2}};
            if (!is_loopback) std::memcpy(answer.ifr_hwaddr.sa_data + 2, &ip, sizeof ip);
            return 0;
        }
        default:
            return std::nullopt;
    }
}

}  // namespace

std::optional<long> describe_interfaces(const SystemCall& call, const LinuxCaller& linux_call) {
    const int command = call.integer(1);
    if (command < SIOCGIFNAME || command > SIOCGIFINDEX) return std::nullopt;
    const std::array<Interface, 2> all = {
        {{"lo", 1, INADDR_LOOPBACK}, {"eth0", 2, ip_of_node(linux_call)}}};
    if (command == SIOCGIFCONF) {
        auto* const list = call.pointer<ifreq>(3);
        int& size = *call.pointer<int>(2);
        const std::size_t count =
            list == nullptr ? all.size()
                            : std::min(all.size(), static_cast<std::size_t>(size) / sizeof(ifreq));
        for (std::size_t i = 0; list != nullptr && i < count; ++i)
            describe(SIOCGIFADDR, all[i], list[i]);
        size = static_cast<int>(count * sizeof(ifreq));
        return 0;
    }
    ifreq& request = *call.pointer<ifreq>(2);
    const std::string name(request.ifr_name, ::strnlen(request.ifr_name, sizeof request.ifr_name));
    const auto* const asked = command == SIOCGIFNAME
                                  ? std::ranges::find(all, request.ifr_ifindex, &Interface::index)
                                  : std::ranges::find(all, name, &Interface::name);
    return asked == all.end() ? -ENODEV : describe(command, *asked, request);
}

}  // namespace wavetank::sealed
