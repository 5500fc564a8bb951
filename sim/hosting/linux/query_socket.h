// A socket for datagrams with which a server asks its own machine: by UDP for the address of a name
// (RFC 1035), or by rtnetlink(7) for its own addresses. Each answer comes at once. A datagram to
// any other receiver is not simulated.
#pragma once

#include <deque>
#include <string>

#include "sim/hosting/linux/any_socket.h"
#include "sim/hosting/linux/tcp.h"

namespace wavetank {

class QuerySocket final : public AnySocket {
 public:
    QuerySocket(LinuxHost& host, Kind kind, Tcp& tcp) : AnySocket(host, kind), tcp_(tcp) {}

    // An empty address stands for the peer.
    long send(SystemCall& call, std::string_view bytes, std::string_view address);
    struct Datagram {
        std::string bytes;
        std::string sender;
    };
    std::deque<Datagram> received;

    long control(SystemCall& call) override;
    uint32_t events() const override { return received.empty() ? EPOLLOUT : EPOLLIN | EPOLLOUT; }
    long unread() const override {
        return received.empty() ? 0 : std::ssize(received.front().bytes);
    }
    bool has_datagrams() const override { return true; }
    std::string own_name() const override;
    std::string peer_name() const override { return peer_name_; }

 private:
    long connect(std::string_view address);
    long look_up(SystemCall& call, std::string_view query, std::string_view name_server);
    long list_interfaces(SystemCall& call, std::string_view request);

    Tcp& tcp_;  // gives out the ports
    TcpAddress local_;
    std::string peer_name_;
};

}  // namespace wavetank
