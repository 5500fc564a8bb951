#include "sim/hosting/linux/datagrams/netlink_socket.h"

#include <fmt/format.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <netinet/in.h>
#include <sys/syscall.h>

namespace wavetank {
namespace {

constexpr uint32_t kNetlinkPort = 1;  // of each socket

std::string netlink_attribute(uint16_t type, const std::string& value) {
    std::string bytes =
        bytes_of_value(rtattr{static_cast<uint16_t>(sizeof(rtattr) + value.size()), type}) + value;
    bytes.resize(RTA_ALIGN(bytes.size()));
    return bytes;
}

// The body of a message about the interface with this address.
std::string netlink_interface(uint16_t type, uint32_t ip) {
    const bool is_loopback = ip == TcpAddress::kLoopback;
    const uint8_t index = is_loopback ? 1 : 2;
    const std::string name = std::string(is_loopback ? "lo" : "eth0") + '\0';
    const std::string address = bytes_of_value(htonl(ip));
    if (type == RTM_NEWADDR) {
        const uint8_t scope = is_loopback ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE;
        return bytes_of_value(ifaddrmsg{AF_INET, 8, IFA_F_PERMANENT, scope, index}) +
               netlink_attribute(IFA_ADDRESS, address) + netlink_attribute(IFA_LOCAL, address) +
               netlink_attribute(IFA_LABEL, name);
    }
    const uint16_t hardware = is_loopback ? ARPHRD_LOOPBACK : ARPHRD_ETHER;
    const unsigned state = IFF_UP | IFF_RUNNING | (is_loopback ? IFF_LOOPBACK : IFF_BROADCAST);
    return bytes_of_value(ifinfomsg{AF_UNSPEC, 0, hardware, index, state, 0}) +
           netlink_attribute(IFLA_IFNAME, name) +
           netlink_attribute(IFLA_MTU, bytes_of_value(is_loopback ? 65536 : 1500)) +
           netlink_attribute(IFLA_ADDRESS, is_loopback ? std::string(6, '\0') : "\2\2" + address);
}

}  // namespace

std::string NetlinkSocket::own_name() const {
    return bytes_of_value(sockaddr_nl{AF_NETLINK, 0, kNetlinkPort, 0});
}

// No interface ever changes, so it need not remember the groups that it binds to.
long NetlinkSocket::control(SystemCall& call) {
    return call.number == SYS_bind || call.number == SYS_connect ? 0
                                                                 : DatagramSocket::control(call);
}

long NetlinkSocket::send(SystemCall& call, Datagram datagram) {
    const std::string_view request = datagram.bytes;
    const auto asked = value_in<nlmsghdr>(request);
    const bool wants_routes = asked.nlmsg_type == RTM_GETROUTE;  // it has none through a gateway
    const bool is_known =
        wants_routes || asked.nlmsg_type == RTM_GETADDR || asked.nlmsg_type == RTM_GETLINK;
    if ((asked.nlmsg_flags & NLM_F_DUMP) == 0 || !is_known)
        return call.refuse(fmt::format("the request {} of rtnetlink", asked.nlmsg_type),
                           EOPNOTSUPP);
    const auto add = [&](uint16_t type, const std::string& body) {
        const nlmsghdr header{static_cast<uint32_t>(sizeof header + body.size()), type, NLM_F_MULTI,
                              asked.nlmsg_seq, kNetlinkPort};
        enqueue({bytes_of_value(header) + body, bytes_of_value(sockaddr_nl{AF_NETLINK, 0, 0, 0})});
    };
    const uint16_t type = asked.nlmsg_type == RTM_GETADDR ? RTM_NEWADDR : RTM_NEWLINK;
    const bool wants_six = request.size() > sizeof asked && request[sizeof asked] == AF_INET6;
    for (const uint32_t ip : {TcpAddress::kLoopback, own_ip_}) {
        if (!wants_six && !wants_routes) add(type, netlink_interface(type, ip));
    }
    add(NLMSG_DONE, bytes_of_value(0));
    return 0;
}

}  // namespace wavetank
