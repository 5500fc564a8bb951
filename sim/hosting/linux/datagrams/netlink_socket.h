// A socket with which a server asks its machine for its own addresses (rtnetlink(7)). Each answer
// comes at once.
#pragma once

#include "sim/hosting/linux/datagrams/datagram_socket.h"

namespace wavetank {

class NetlinkSocket final : public DatagramSocket {
 public:
    NetlinkSocket(LinuxHost& host, Kind kind, uint32_t own_ip)
        : DatagramSocket(host, kind), own_ip_(own_ip) {}

    long control(SystemCall& call) override;
    long send(SystemCall& call, Datagram datagram) override;
    std::string own_name() const override;

 private:
    const uint32_t own_ip_;
};

}  // namespace wavetank
