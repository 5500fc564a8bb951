#include "sim/hosting/linux/query_socket.h"

#include <fmt/format.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <netinet/in.h>
#include <sys/syscall.h>

#include <cctype>

#include "core/base/text.h"

namespace wavetank {
namespace {

constexpr uint16_t kNameServerPort = 53;
constexpr uint32_t kNetlinkPort = 1;  // of each socket

struct DnsHeader {  // in the byte order of the network
    uint16_t id, flags, questions, answers, authorities, additions;
};

// Returns the name in lower case, and takes its labels from `rest`.
std::string take_dns_name(std::string_view& rest) {
    std::string name;
    while (!rest.empty() && rest.front() != 0) {
        const std::string_view label = rest.substr(1, static_cast<uint8_t>(rest.front()));
        if (!name.empty()) name.push_back('.');
        for (const char each : label)
            name.push_back(static_cast<char>(std::tolower(static_cast<uint8_t>(each))));
        rest.remove_prefix(1 + label.size());
    }
    return name;
}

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

std::string QuerySocket::own_name() const {
    return family() == AF_NETLINK ? bytes_of_value(sockaddr_nl{AF_NETLINK, 0, kNetlinkPort, 0})
                                  : raw_address(local_, family());
}

long QuerySocket::control(SystemCall& call) {
    if (call.number == SYS_listen) return -EOPNOTSUPP;
    if (call.number == SYS_shutdown) return is_connected() ? 0 : -ENOTCONN;
    if (call.number != SYS_bind && call.number != SYS_connect) return AnySocket::control(call);
    if (family() == AF_NETLINK) return 0;  // no interface ever changes
    if (call.number == SYS_connect) return connect(address_of_call(call));
    const std::optional<TcpAddress> address = address_in(address_of_call(call), family());
    if (!address || local_.port != 0) return address ? -EINVAL : -EADDRNOTAVAIL;
    local_ = {address->ip, address->port != 0 ? address->port : tcp_.free_port()};
    return 0;
}

// It sends nothing. Resolvers connect to learn which own address leads to a peer.
long QuerySocket::connect(std::string_view address) {
    const int its_family = value_in<sa_family_t>(address);
    if (its_family == AF_UNSPEC) {
        peer_name_.clear();
        local_.ip = 0;
        return 0;
    }
    if (its_family != AF_INET && its_family != family()) return -EAFNOSUPPORT;
    const std::optional<TcpAddress> peer = address_in(address, its_family);
    if (!peer) return -ENETUNREACH;
    peer_name_ = raw_address(*peer, family());
    if (local_.port == 0) local_.port = tcp_.free_port();
    if (local_.ip == 0) local_.ip = tcp_.own_ip_towards(*peer);
    return 0;
}

long QuerySocket::send(SystemCall& call, std::string_view bytes, std::string_view address) {
    if (family() == AF_NETLINK) return list_interfaces(call, bytes);
    if (address.empty()) address = peer_name_;
    if (address.empty()) return -EDESTADDRREQ;
    if (ntohs(value_in<sockaddr_in>(address).sin_port) != kNameServerPort ||
        bytes.size() < sizeof(DnsHeader))
        return call.not_simulated("sends a datagram by UDP");
    if (local_.port == 0) local_.port = tcp_.free_port();
    return look_up(call, bytes, address);
}

// The servers have only addresses of IPv4, and no names below them, such as those of services.
long QuerySocket::look_up(SystemCall& call, std::string_view query, std::string_view name_server) {
    std::string_view rest = query.substr(sizeof(DnsHeader));
    const std::string name = take_dns_name(rest);
    const std::string last_label = name.substr(name.rfind('.') + 1);
    uint32_t ip = last_label == "localhost" ? TcpAddress::kLoopback : 0;
    for (uint32_t server = 1; server <= tcp_.servers(); ++server) {
        if (last_label == fmt::format("server{}", server)) ip = TcpAddress::kServers + server;
    }
    if (last_label == host_name_of(kCommandMachine)) ip = TcpAddress::kServers + kCommandMachine;
    if (ip == 0 && last_label != "arpa")
        return call.not_simulated(
            fmt::format("looks up the name '{}'{}", printable(name), kAddressesOfServers));
    constexpr std::string_view kEndOfQuestionForIpv4("\0\0\1\0\1", 5);
    // The name of the question, its type and class, a lifetime of an hour, and the size of the
    // address.
    constexpr std::string_view kRecordOfIpv4("\xc0\x0c\0\1\0\1\0\0\x0e\x10\0\4", 12);
    constexpr uint16_t kIsAnswer = 0x8580;
    constexpr uint16_t kHasNoSuchName = kIsAnswer | 3;
    const bool exists = ip != 0 && name == last_label;
    const bool has_record = exists && rest.starts_with(kEndOfQuestionForIpv4);
    const DnsHeader header{value_in<DnsHeader>(query).id,
                           htons(exists ? kIsAnswer : kHasNoSuchName),
                           htons(1),
                           htons(has_record ? 1 : 0),
                           0,
                           0};
    std::string answer = bytes_of_value(header);
    answer += query.substr(0, query.size() - rest.size() + kEndOfQuestionForIpv4.size())
                  .substr(sizeof header);
    if (has_record) answer.append(kRecordOfIpv4).append(bytes_of_value(htonl(ip)));
    received.push_back({answer, std::string(name_server)});
    notify(EPOLLIN);
    return std::ssize(query);
}

long QuerySocket::list_interfaces(SystemCall& call, std::string_view request) {
    const auto asked = value_in<nlmsghdr>(request);
    const bool wants_routes = asked.nlmsg_type == RTM_GETROUTE;  // it has none through a gateway
    const bool is_known =
        wants_routes || asked.nlmsg_type == RTM_GETADDR || asked.nlmsg_type == RTM_GETLINK;
    if ((asked.nlmsg_flags & NLM_F_DUMP) == 0 || !is_known)
        return call.not_simulated(
            "asks netlink for more than its interfaces, addresses and routes");
    const auto add = [&](uint16_t type, const std::string& body) {
        const nlmsghdr header{static_cast<uint32_t>(sizeof header + body.size()), type, NLM_F_MULTI,
                              asked.nlmsg_seq, kNetlinkPort};
        received.push_back(
            {bytes_of_value(header) + body, bytes_of_value(sockaddr_nl{AF_NETLINK, 0, 0, 0})});
    };
    const uint16_t type = asked.nlmsg_type == RTM_GETADDR ? RTM_NEWADDR : RTM_NEWLINK;
    const bool wants_six = request.size() > sizeof asked && request[sizeof asked] == AF_INET6;
    for (const uint32_t ip :
         {TcpAddress::kLoopback, TcpAddress::kServers + tcp_.options().server}) {
        if (!wants_six && !wants_routes) add(type, netlink_interface(type, ip));
    }
    add(NLMSG_DONE, bytes_of_value(0));
    notify(EPOLLIN);
    return std::ssize(request);
}

}  // namespace wavetank
