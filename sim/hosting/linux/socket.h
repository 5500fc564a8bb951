// A TCP socket with its addresses and options. tcp.h carries its bytes. A socket of IPv6 works with
// the addresses that stand for those of IPv4, and with "::" and "::1".
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "sim/hosting/linux/any_socket.h"
#include "sim/hosting/linux/tcp.h"

namespace wavetank {

class TcpSocket final : public AnySocket {
 public:
    TcpSocket(LinuxHost& host, Tcp& tcp, int family, int type);
    ~TcpSocket() override;

    long read(std::span<char> to, Transfer how) override;
    long write(std::string_view bytes, Transfer) override;
    // A connect that has begun returns -EINPROGRESS or -EALREADY, also if the socket blocks.
    long control(SystemCall& call) override;
    uint32_t events() const override;
    long unread() const override;
    long room() const override;
    long unsent() const { return end_ == nullptr ? 0 : end_->unacknowledged.size(); }
    long accept(int open_flags, std::shared_ptr<AnySocket>& accepted) override;
    std::string own_name() const override { return name_of(local_); }
    std::string peer_name() const override { return end_ == nullptr ? "" : name_of(end_->remote); }
    bool is_connected() const override {
        return end_ != nullptr && !end_->is_connecting() && !end_->is_broken();
    }

 private:
    long bind(TcpAddress address);
    bool is_in_use(TcpAddress address) const;
    std::string name_of(TcpAddress address) const;
    long listen();
    long connect(SystemCall& call, TcpAddress address);
    long shut_down(int how);
    int64_t default_buffer_bytes() const override { return tcp_.options().socket_buffer_bytes; }
    void on_option() override;
    std::optional<std::string> own_option(OptionName name) override;
    void attach(Tcp::EndRef end);
    int keepalive_option(int name) const;
    Tcp::Settings settings() const;

    Tcp& tcp_;
    TcpAddress local_;                       // without a port, it is not bound
    bool names_ipv6_loopback_ = false;       // it was given "::1", which TCP takes for 127.0.0.1
    std::optional<Tcp::Listener> listener_;  // it never has both this and an end
    Tcp::EndRef end_;
    bool connects_ = false;  // no connect has returned its end yet
};

}  // namespace wavetank
