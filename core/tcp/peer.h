// Peer: messages to one other server. They wait in a bounded queue until a connection accepts them.
// Without a connection they are lost; Raft tolerates lost messages.
//
// There may be two connections: one that we have opened, and one that the other server has opened,
// on which it sends its messages. We send on ours. We use the other one only while ours cannot be
// established; so we can reach a server that has moved to an address that we do not know. There may
// be a second server with the same id by mistake, such as a copy of a virtual machine. It gets no
// messages as long as the real server is at its address. Otherwise the copy's acknowledgements
// would count for the real server.
#pragma once

#include <chrono>
#include <functional>
#include <string>

#include "core/raft/messages.h"
#include "core/tcp/dialer.h"
#include "core/tcp/send_queue.h"

namespace wavetank {

class Peer final : private Dialer::User {
 public:
    using OnMessage = std::function<void(Message&& message)>;
    // `on_message` receives what the server sends on the connection that we have opened.
    Peer(asio::io_context& io, Dialer::Setup setup, OnMessage on_message, OperatorLog log);

    // Connects if our connection is not established. From now on it also reconnects whenever the
    // connection is lost.
    void connect() { dialer_.want(); }
    // The first message on each connection that we open.
    void greet_with(std::vector<Message> greeting) { greeting_ = std::move(greeting); }
    // Called when that connection has received a part of a message.
    void report_parts_to(std::function<void()> on_part) { on_part_ = std::move(on_part); }
    // The server has moved to this address.
    void move_to(const Address& address);
    void send(Message message);
    // Sends as many messages as a connection accepts now. `theirs`: the connection opened by the
    // server, or null. Call it when there are no more messages to add for now.
    void flush(Connection* theirs, quick::EncodedRanges* last = nullptr);
    bool has_messages() const { return !queue_.empty(); }
    // True if our own connection is established.
    bool reached() const { return dialer_.open(); }
    void close() { dialer_.close(); }

 private:
    void on_open() override;
    std::optional<Error> on_frame(const Frame& frame) override;
    void on_part() override { on_part_(); }
    void on_room() override {}
    void on_lost() override;
    void tell_too_large(const std::string& complaint);

    const ServerId server_;
    SendQueue queue_{SendQueue::Limits{}};
    const OnMessage on_message_;
    std::function<void()> on_part_ = [] {};
    const OperatorLog log_;
    // Before this time, messages that are too large are not logged again.
    std::chrono::steady_clock::time_point silent_until_;
    bool has_theirs_ = false;  // `theirs` was not null at the last flush
    std::vector<Message> greeting_;
    Dialer dialer_;
};

}  // namespace wavetank
