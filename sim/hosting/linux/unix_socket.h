// A Unix socket for streams (unix(7)). Its connections stay inside one server, and take no time.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <string>

#include "sim/hosting/linux/any_socket.h"

namespace wavetank {

class UnixSocket final : public AnySocket {
 public:
    struct Table {
        int process;
        std::map<std::string, UnixSocket*> bound =
            {};  // a key stands for a file or an abstract name
    };
    UnixSocket(LinuxHost& host, int type, Table& table);
    ~UnixSocket() override;

    // socketpair(2)
    void join(UnixSocket& peer);
    // The caller resolves the addresses of these two. Requires a free key, and no name yet.
    void bind(const std::string& key, std::string_view name);
    long connect(const std::string& key);
    bool is_bound() const { return name_.size() > sizeof(sa_family_t); }

    long read(std::span<char> to, Transfer how) override;
    long write(std::string_view bytes, Transfer) override;
    long control(SystemCall& call) override;
    uint32_t events() const override;
    long unread() const override { return listens_ ? -EINVAL : received_.size(); }
    long room() const override;
    long accept(int open_flags, std::shared_ptr<AnySocket>& accepted) override;
    std::string own_name() const override { return name_; }
    std::string peer_name() const override { return peer_name_; }

 private:
    long shut_down(int how);
    std::optional<std::string> own_option(OptionName name) override;

    Table& table_;
    std::string key_;  // empty: it is not in the table
    std::string name_ = bytes_of_value(sa_family_t{AF_UNIX});
    std::string peer_name_;
    UnixSocket* peer_ = nullptr;
    ByteQueue received_;
    bool stops_reading_ = false;
    bool stops_writing_ = false;
    bool was_reset_ = false;  // the peer has closed without reading everything
    bool listens_ = false;
    std::deque<std::shared_ptr<UnixSocket>> backlog_;
};

}  // namespace wavetank
