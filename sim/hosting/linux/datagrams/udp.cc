#include "sim/hosting/linux/datagrams/udp.h"

#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/syscall.h>

#include "core/base/check.h"
#include "sim/hosting/linux/datagrams/name_server.h"

namespace wavetank {
namespace {

constexpr std::size_t kIpv4BytesMax = 65507;
constexpr std::size_t kIpv6BytesMax = 65527;

// Both interfaces of a machine have a prefix of 8 bits.
bool is_broadcast(uint32_t ip) {
    constexpr uint32_t kHostBits = 0xffffff;
    return ip == INADDR_BROADCAST || ip == (TcpAddress::kServers | kHostBits) ||
           ip == (TcpAddress::kLoopback | kHostBits);
}
bool is_of_group(uint32_t ip) {
    return is_broadcast(ip) || IN_MULTICAST(ip);
}

// Follows the ancillary data of sendmsg, which may choose the sender's address.
long follow_ancillary(SystemCall& call, std::string_view bytes, UdpMessage& message) {
    const auto items = Ancillary::all_in(bytes);
    if (!items) return -EINVAL;
    for (const Ancillary& each : *items) {
        uint32_t source = 0;
        if (each.is(IPPROTO_IP, IP_PKTINFO)) {
            source = ntohl(value_in<in_pktinfo>(each.value).ipi_spec_dst.s_addr);
        } else if (each.is(IPPROTO_IPV6, IPV6_PKTINFO)) {
            source = ntohl(value_in<in6_pktinfo>(each.value).ipi6_addr.s6_addr32[3]);
        } else if (each.is(IPPROTO_IPV6, IPV6_HOPLIMIT) || each.is(IPPROTO_IPV6, IPV6_TCLASS)) {
            const int value = value_in<int>(each.value);  // -1: that of the socket
            if (each.value.size() != sizeof value || value < -1 || value > UINT8_MAX)
                return -EINVAL;
            if (value >= 0)
                (each.type == IPV6_TCLASS ? message.traffic_class : message.hop_limit) = value;
        } else if (!each.is(IPPROTO_IP, IP_TOS)) {
            return call.refuse(
                fmt::format("the ancillary data {} of level {}", each.type, each.level), EINVAL);
        }
        if (source != 0) message.from.ip = source;
    }
    return 0;
}

}  // namespace

// --- The machine ---

bool Udp::bind(SimUdpSocket& socket, TcpAddress address) {
    CHECK(socket.local_.port == 0);
    const auto is_obstacle = [&](const SimUdpSocket* other) { return socket.excludes(*other); };
    for (int tries = address.port == 0 ? Tcp::kFreePorts : 1; tries > 0; --tries) {
        socket.local_ = {address.ip, address.port != 0 ? address.port : tcp_.free_port()};
        if (std::ranges::any_of(sockets_, is_obstacle)) continue;
        socket.bound_ip_ = address.ip;
        if (own_id() == kCommandMachine) return true;
        std::set<uint32_t>& owners = directory_.receivers[socket.local_];
        if (address.port == 0) owners.clear();  // the answers are for the port's latest owner
        owners.insert(own_id());
        return true;
    }
    socket.local_ = {};
    return false;
}

long Udp::send(SystemCall& call, const SimUdpSocket& sender, const UdpMessage& message) {
    if (is_of_group(message.to.ip)) return send_to_group(sender, message), 0;
    const TcpDirectory::Owners& owners = directory_.receivers;
    if (message.to.port == kNameServerPort && !owners.contains(message.to) &&
        !owners.contains({0, kNameServerPort})) {
        const std::optional<std::string> answer =
            answer_of_name_server(call, message.data, directory_);
        if (!answer) return kCallNotSimulated;
        if (!answer->empty()) send_to(own_id(), {message.to, message.from, 0, *answer});
        return 0;
    }
    const uint32_t machine =
        directory_.machine_at(message.to, owners, own_id(), receiver_of(message) != nullptr);
    if (machine == 0) {
        return call.not_simulated(
            fmt::format("sends a datagram to {}:{}, which is not one server{}",
                        text_of_ip(message.to.ip), message.to.port, kAddressesOfServers));
    }
    if (message.from.is_local() && !message.to.is_local() && machine != own_id()) return -EINVAL;
    send_to(machine, message);
    return 0;
}

// Only the servers that have ever bound the port get a copy. The others would drop it in silence.
void Udp::send_to_group(const SimUdpSocket& sender, const UdpMessage& message) {
    const bool is_multicast = IN_MULTICAST(message.to.ip);
    const bool leaves = is_multicast ? sender.option(IPPROTO_IP, IP_MULTICAST_TTL, 1) != 0
                                     : !message.to.is_local() || own_id() != kCommandMachine;
    std::set<uint32_t> machines;
    for (const uint32_t ip : {0U, message.to.ip}) {
        const auto found = directory_.receivers.find({ip, message.to.port});
        if (leaves && found != directory_.receivers.end()) machines.insert_range(found->second);
    }
    machines.erase(own_id());
    if (!is_multicast || sender.option(IPPROTO_IP, IP_MULTICAST_LOOP, 1) != 0)
        machines.insert(own_id());
    for (const uint32_t machine : machines) send_to(machine, message);
}

void Udp::send_to(uint32_t machine, const UdpMessage& message) {
    machine == own_id() ? void(receive(machine, message)) : host_.send(machine, message.bytes());
}

// As in Linux, a connected socket comes first, then one with an address of its own, then one of
// IPv4. Among equals, it is the newest.
SimUdpSocket* Udp::receiver_of(const UdpMessage& message) const {
    const auto rank = [](const SimUdpSocket* it) {
        return std::tuple(it->is_connected(), it->local_.ip != 0, it->family() == AF_INET);
    };
    SimUdpSocket* best = nullptr;
    for (SimUdpSocket* each : sockets_) {
        if (each->matches(message) && (best == nullptr || rank(each) >= rank(best))) best = each;
    }
    return best;
}

bool Udp::receive(uint32_t from, const UdpMessage& message) {
    const uint32_t ip = message.to.ip;
    if (is_of_group(ip)) {
        const auto has_joined = [&](const SimUdpSocket* it) { return it->groups_.contains(ip); };
        const bool is_member = is_broadcast(ip) || std::ranges::any_of(sockets_, has_joined);
        for (SimUdpSocket* each : sockets_) {
            const bool wants_it = is_broadcast(ip) || has_joined(each) ||
                                  each->option(IPPROTO_IP, IP_MULTICAST_ALL, 1) != 0;
            if (is_member && wants_it && each->matches(message)) each->take(message);
        }
        return true;
    }
    SimUdpSocket* const receiver = receiver_of(message);
    if (message.has(UdpMessage::Refusal)) {
        if (receiver != nullptr && receiver->is_connected()) receiver->fail_next_call(ECONNREFUSED);
        return false;
    }
    if (receiver != nullptr) {
        receiver->take(message);
    } else if (message.has(UdpMessage::WantsRefusal)) {
        send_to(from, {message.to, message.from, UdpMessage::Refusal});
    }
    return true;
}

// --- A socket ---

SimUdpSocket::SimUdpSocket(LinuxHost& host, Udp& udp, int family, int type)
    : DatagramSocket(host, {family, type, IPPROTO_UDP}), udp_(udp) {
    udp_.sockets_.push_back(this);
}

SimUdpSocket::~SimUdpSocket() {
    std::erase(udp_.sockets_, this);
}

bool SimUdpSocket::takes_ipv4() const {
    return family() == AF_INET || option(IPPROTO_IPV6, IPV6_V6ONLY) == 0;
}

bool SimUdpSocket::covers(uint32_t ip) const {
    if (local_.ip != 0) return ip == local_.ip;
    return ip == TcpAddress::kLoopbackOfIpv6 ? family() == AF_INET6 : takes_ipv4();
}

bool SimUdpSocket::excludes(const SimUdpSocket& other) const {
    if (&other == this || other.local_.port != local_.port) return false;
    for (const int shares : {SO_REUSEADDR, SO_REUSEPORT}) {
        if (option(SOL_SOCKET, shares) != 0 && other.option(SOL_SOCKET, shares) != 0) return false;
    }
    const std::array ips{local_.ip, other.local_.ip, TcpAddress::kLoopbackOfIpv6};
    return std::ranges::any_of(ips, [&](uint32_t ip) { return covers(ip) && other.covers(ip); });
}

bool SimUdpSocket::matches(const UdpMessage& message) const {
    return local_.port == message.to.port && covers(message.to.ip) &&
           (!is_connected() || peer_ == message.from);
}

// Linux drops a datagram if the buffer is over its limit already.
void SimUdpSocket::take(const UdpMessage& message) {
    if (queued_bytes() > buffer_bytes(SO_RCVBUF)) return;
    Datagram datagram{std::string(message.data), raw_address(message.from, family())};
    const TcpAddress to = message.to;
    const int interface = to.is_local() ? 1 : 2;
    if (option(IPPROTO_IPV6, IPV6_RECVPKTINFO) != 0) {
        const in6_addr six = value_in<sockaddr_in6>(raw_address(to, AF_INET6)).sin6_addr;
        const in6_pktinfo info{six, static_cast<unsigned>(interface)};
        datagram.ancillary += Ancillary{IPPROTO_IPV6, IPV6_PKTINFO, bytes_of_value(info)}.bytes();
    }
    if (option(IPPROTO_IP, IP_PKTINFO) != 0 && to.ip != TcpAddress::kLoopbackOfIpv6) {
        const uint32_t own = is_of_group(to.ip) ? udp_.tcp_.own_ip_towards(to) : to.ip;
        const in_pktinfo info{interface, {htonl(own)}, {htonl(to.ip)}};
        datagram.ancillary += Ancillary{IPPROTO_IP, IP_PKTINFO, bytes_of_value(info)}.bytes();
    }
    for (const auto& [asks, type, value] :
         {std::tuple(IPV6_RECVHOPLIMIT, IPV6_HOPLIMIT, message.hop_limit),
          {IPV6_RECVTCLASS, IPV6_TCLASS, message.traffic_class}}) {
        if (option(IPPROTO_IPV6, asks) != 0 && to.ip == TcpAddress::kLoopbackOfIpv6)
            datagram.ancillary +=
                Ancillary{IPPROTO_IPV6, type, bytes_of_value(static_cast<int>(value))}.bytes();
    }
    enqueue(std::move(datagram));
}

long SimUdpSocket::control(SystemCall& call) {
    if (call.number == SYS_bind) return bind(call, address_of_call(call));
    if (call.number == SYS_connect) return connect(address_of_call(call));
    return DatagramSocket::control(call);
}

long SimUdpSocket::bind(SystemCall& call, std::string_view raw) {
    if (raw.size() < sizeof(sockaddr_in) || local_.port != 0) return -EINVAL;
    const int its_family = value_in<sa_family_t>(raw);
    if (its_family != family() && its_family != AF_UNSPEC) return -EAFNOSUPPORT;
    const std::optional<TcpAddress> address = address_in(raw, family());
    if (!address) return call.refuse("an address of IPv6", EADDRNOTAVAIL);
    if (udp_.tcp_.is_of_other_machine(address->ip)) return -EADDRNOTAVAIL;
    return udp_.bind(*this, *address) ? 0 : -EADDRINUSE;
}

long SimUdpSocket::address(std::string_view raw, UdpMessage& message) {
    if (raw.size() < sizeof(sockaddr_in)) return -EINVAL;
    const int its_family = value_in<sa_family_t>(raw);
    if (its_family != AF_INET && its_family != family()) return -EAFNOSUPPORT;
    std::optional<TcpAddress> to = address_in(raw, its_family);
    if (to && to->ip == 0)
        to->ip = its_family == AF_INET ? TcpAddress::kLoopback : TcpAddress::kLoopbackOfIpv6;
    const bool is_of_ipv6 = to && to->ip == TcpAddress::kLoopbackOfIpv6;
    if (!to || (!is_of_ipv6 && !takes_ipv4())) return -ENETUNREACH;
    if (local_.port == 0 && !udp_.bind(*this, {})) return -EAGAIN;
    if (is_broadcast(to->ip) && option(SOL_SOCKET, SO_BROADCAST) == 0) return -EACCES;
    message.to = *to;
    message.from = local_;
    if (local_.ip == 0 || is_of_group(local_.ip))
        message.from.ip = is_of_ipv6 ? to->ip : udp_.tcp_.own_ip_towards(*to);
    return 0;
}

// It sends nothing. Programs also connect to learn which own address leads to a peer.
long SimUdpSocket::connect(std::string_view raw) {
    if (raw.size() >= sizeof(sa_family_t) && value_in<sa_family_t>(raw) == AF_UNSPEC) {
        peer_name_.clear();
        local_.ip = bound_ip_;
        return 0;
    }
    UdpMessage message;
    if (const long error = address(raw, message)) return error;
    if (local_.ip == 0) local_.ip = message.from.ip;
    peer_ = message.to;
    peer_name_ = raw_address(peer_, family());
    return 0;
}

long SimUdpSocket::send(SystemCall& call, Datagram datagram) {
    if (datagram.address.empty() && !is_connected()) return -EDESTADDRREQ;
    UdpMessage message{.data = datagram.bytes};
    if (const long error =
            address(datagram.address.empty() ? peer_name_ : datagram.address, message))
        return error;
    if (message.to.port == 0) return -EINVAL;
    const bool is_of_ipv6 = message.to.ip == TcpAddress::kLoopbackOfIpv6;
    if (message.data.size() > (is_of_ipv6 ? kIpv6BytesMax : kIpv4BytesMax)) return -EMSGSIZE;
    if (const int hops = option(IPPROTO_IPV6, IPV6_UNICAST_HOPS, -1); hops >= 0)
        message.hop_limit = hops & UINT8_MAX;
    message.traffic_class = std::max(option(IPPROTO_IPV6, IPV6_TCLASS), 0) & UINT8_MAX;
    if (const long error = follow_ancillary(call, datagram.ancillary, message)) return error;
    if (const long error = error_of_sending()) return error;
    if (is_connected() && message.to == peer_) message.flags = UdpMessage::WantsRefusal;
    return udp_.send(call, *this, message);
}

// The interface is ignored, because only one leads to other machines.
long SimUdpSocket::use_option(OptionName name, std::string_view value) {
    const int what = name.first == IPPROTO_IP ? name.second : 0;
    const bool is_old = what == IP_ADD_MEMBERSHIP || what == IP_DROP_MEMBERSHIP;
    if (!is_old && what != MCAST_JOIN_GROUP && what != MCAST_LEAVE_GROUP) return 0;
    if (value.size() < (is_old ? sizeof(ip_mreq) : sizeof(group_req))) return -EINVAL;
    const std::size_t at = offsetof(group_req, gr_group) + offsetof(sockaddr_in, sin_addr);
    const uint32_t group = ntohl(value_in<uint32_t>(value.substr(is_old ? 0 : at)));
    if (!IN_MULTICAST(group)) return -EINVAL;
    if (what == IP_ADD_MEMBERSHIP || what == MCAST_JOIN_GROUP)
        return groups_.insert(group).second ? 0 : -EADDRINUSE;
    return groups_.erase(group) > 0 ? 0 : -EADDRNOTAVAIL;
}

}  // namespace wavetank
