// UDP (udp(7)), with broadcast and multicast. Each datagram to another machine is one message of
// the network, which may lose, repeat and delay it. One to the own machine arrives at once.
// Datagrams are no part of Tcp::Traffic, so they promise nothing.
#pragma once

#include <set>
#include <vector>

#include "sim/hosting/linux/datagrams/datagram_socket.h"
#include "sim/hosting/linux/tcp.h"

namespace wavetank {

class SimUdpSocket;

// Leads the datagrams of one machine to their sockets.
class Udp {
 public:
    Udp(LinuxHost& host, Tcp& tcp, TcpDirectory& directory)
        : host_(host), tcp_(tcp), directory_(directory) {}

    // Returns true if the message has data.
    bool receive(uint32_t from, const UdpMessage& message);

 private:
    friend class SimUdpSocket;

    uint32_t own_id() const { return tcp_.options().server; }
    // Gives the socket this address, with a free port in place of zero. False if it is in use.
    bool bind(SimUdpSocket& socket, TcpAddress address);
    long send(SystemCall& call, const SimUdpSocket& sender, const UdpMessage& message);
    void send_to_group(const SimUdpSocket& sender, const UdpMessage& message);
    void send_to(uint32_t machine, const UdpMessage& message);
    SimUdpSocket* receiver_of(const UdpMessage& message) const;

    LinuxHost& host_;
    Tcp& tcp_;  // gives out the ports
    TcpDirectory& directory_;
    std::vector<SimUdpSocket*> sockets_;  // all, the oldest first
};

class SimUdpSocket final : public DatagramSocket {
 public:
    SimUdpSocket(LinuxHost& host, Udp& udp, int family, int type);
    ~SimUdpSocket() override;

    long control(SystemCall& call) override;
    long send(SystemCall& call, Datagram datagram) override;
    std::string own_name() const override { return raw_address(local_, family()); }

 private:
    friend class Udp;

    long bind(SystemCall& call, std::string_view raw);
    long connect(std::string_view raw);
    // Checks the address of a receiver, and chooses the own one. Returns zero, or a negative errno.
    long address(std::string_view raw, UdpMessage& message);
    long use_option(OptionName name, std::string_view value) override;

    bool takes_ipv4() const;
    // True if datagrams to this address reach its own.
    bool covers(uint32_t ip) const;
    bool excludes(const SimUdpSocket& other) const;
    bool matches(const UdpMessage& message) const;
    void take(const UdpMessage& message);

    Udp& udp_;
    TcpAddress local_;           // without a port, it is not bound, and receives nothing
    uint32_t bound_ip_ = 0;      // of bind. While it is connected, `local_` has no zero instead
    TcpAddress peer_;            // means something only while it is connected
    std::set<uint32_t> groups_;  // of multicast, that it has joined
};

}  // namespace wavetank
