// A Unix socket for streams (unix(7)). Its connections stay inside one server, and take no time.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <string>

#include "sim/hosting/linux/any_socket.h"

namespace wavetank {

class UnixDatagramSocket;

class UnixSocket final : public AnySocket {
 public:
    // The Unix sockets of a machine.
    struct Table {
        int process;  // for SO_PEERCRED
        std::map<std::string, AnySocket*> bound =
            {};  // a key stands for a file or an abstract name
        std::vector<UnixDatagramSocket*> for_datagrams = {};  // all, also those without a name

        // Zero if a socket of the caller's type has the key, or else a negative errno.
        long error_of_key(const std::string& key, const AnySocket& caller) const;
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
    long write(std::string_view bytes, Transfer how) override;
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
    int64_t taken_bytes_ = 0;  // so far; the position of `received_` in the stream
    struct Parcel {
        int64_t begin;  // these two: of the write that has brought the files, in the stream
        int64_t end;
        PassedFiles files;
    };
    std::deque<Parcel> parcels_;  // in their order; each lies within `received_`
    bool stops_reading_ = false;
    bool stops_writing_ = false;
    bool was_reset_ = false;  // the peer has closed without reading everything
    bool listens_ = false;
    std::deque<std::shared_ptr<UnixSocket>> backlog_;
};

}  // namespace wavetank
