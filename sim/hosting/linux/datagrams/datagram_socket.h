// What the sockets for datagrams share: a queue of whole messages, and an error that waits for the
// next call. The kinds differ in their addresses, and in what `send` does.
#pragma once

#include <deque>
#include <string>

#include "sim/hosting/linux/any_socket.h"

namespace wavetank {

class DatagramSocket : public AnySocket {
 public:
    using AnySocket::AnySocket;

    struct Datagram {
        std::string bytes;
        std::string address;         // of the other side. To `send`, an empty one means the peer
        std::string ancillary = {};  // as cmsg(3) lays it out
        PassedFiles files = {};
    };
    // Sends all or nothing. Returns zero, or a negative errno, or kCallNotSimulated.
    virtual long send(SystemCall& call, Datagram datagram) = 0;
    // Returns zero, or a negative errno.
    long receive(Datagram& oldest, bool peeks);
    bool stops_reading() const { return stops_reading_; }

    long control(SystemCall& call) override;
    uint32_t events() const override;
    long unread() const override { return queue_.empty() ? 0 : std::ssize(queue_.front().bytes); }
    bool has_datagrams() const final { return true; }
    std::string peer_name() const final { return peer_name_; }

 protected:
    // Zero, or why no datagram can be sent now.
    long error_of_sending();
    virtual bool has_room() const { return true; }
    virtual void on_room() {}
    // The caller decides whether there is room.
    void enqueue(Datagram datagram);
    int64_t queued_bytes() const { return queued_bytes_; }
    void fail_next_call(int error);

    std::string peer_name_;  // empty: it is not connected

 private:
    std::optional<std::string> own_option(OptionName name) override;

    std::deque<Datagram> queue_;  // the oldest first
    int64_t queued_bytes_ = 0;    // the memory of `queue_`; zero if, and only if, that is empty
    int error_ = 0;               // only one call learns it
    bool stops_reading_ = false;  // these two: after shutdown(2)
    bool stops_writing_ = false;
};

}  // namespace wavetank
