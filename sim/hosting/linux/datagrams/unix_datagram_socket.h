// A Unix socket for datagrams (unix(7)). It loses none: a sender waits while the receiver is full.
#pragma once

#include "sim/hosting/linux/datagrams/datagram_socket.h"
#include "sim/hosting/linux/unix_socket.h"

namespace wavetank {

// In the place of a receiver's address, `send` takes its key in UnixSocket::Table.
class UnixDatagramSocket final : public DatagramSocket {
 public:
    UnixDatagramSocket(LinuxHost& host, int type, UnixSocket::Table& table);
    ~UnixDatagramSocket() override;

    // These are like those of UnixSocket.
    void join(UnixDatagramSocket& peer);
    void bind(const std::string& key, std::string_view name);
    long connect(const std::string& key);
    bool is_bound() const { return !key_.empty(); }

    long send(SystemCall& call, Datagram datagram) override;
    std::string own_name() const override { return name_; }

 private:
    // Finds the socket with this key, if it takes datagrams from this one.
    long find(const std::string& key, UnixDatagramSocket*& found) const;
    bool has_room_in(const UnixDatagramSocket& receiver) const;
    bool has_room() const override { return peer_ == nullptr || has_room_in(*peer_); }
    void on_room() override;

    UnixSocket::Table& table_;
    std::string key_;  // empty: it is not in `table_.bound`
    std::string name_ = bytes_of_value(sa_family_t{AF_UNIX});
    UnixDatagramSocket* peer_ = nullptr;  // null while it is connected: the peer is closed
    bool was_full_ = false;               // a sender may be waiting for room
};

}  // namespace wavetank
