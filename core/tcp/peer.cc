// Moves messages from the queue to one of the two connections.
#include "core/tcp/peer.h"

#include <fmt/format.h>

#include "core/base/check.h"
#include "core/wire/raft_codec.h"

namespace wavetank {
namespace {

// Messages are encoded until there are this many bytes, which is enough for an efficient system
// call.
constexpr std::size_t kBytesAtOnce = 256 << 10;

// The minimum time between two log lines about messages that are too large, because such a message
// is sent again with every heartbeat.
constexpr std::chrono::seconds kSilence{10};

}  // namespace

Peer::Peer(asio::io_context& io, Dialer::Setup setup, OnMessage on_message, OperatorLog log)
    : server_(setup.server),
      on_message_(std::move(on_message)),
      log_(log),
      dialer_(io, std::move(setup), *this, std::move(log)) {}

void Peer::move_to(const Address& address) {
    dialer_.move_to(address);
    connect();
}

void Peer::send(Message message) {
    queue_.push(std::move(message));
}

void Peer::flush(Connection* theirs, quick::EncodedRanges* last) {
    has_theirs_ = theirs != nullptr;
    if (queue_.empty()) return;
    connect();
    Connection* connection = dialer_.open() ? &dialer_.connection() : theirs;
    if (connection == nullptr) return;
    while (!queue_.empty() && !connection->stuck() && connection->unsent() == 0) {
        queue_.pop_into(connection->out(), kBytesAtOnce, last);
        connection->flush();
        tell_too_large(queue_.take_complaint());
    }
}

void Peer::tell_too_large(const std::string& complaint) {
    const auto now = std::chrono::steady_clock::now();
    if (complaint.empty() || now < silent_until_) return;
    silent_until_ = now + kSilence;
    log_(fmt::format("cannot send a message to server {}, which may fall behind: {}",
                     server_.value(), complaint));
}

// The queue is sent by `flush`, which is called at the end of each turn of the loop.
void Peer::on_open() {
    if (greeting_.empty()) return;
    for (const Message& each : greeting_)
        CHECK(append_frame(each, dialer_.connection().out()).ok());
    dialer_.connection().flush();
}

std::optional<Error> Peer::on_frame(const Frame& frame) {
    if (frame.kind != FrameKind::ServerMessage) {
        return Error{"a server sends data that are not messages between servers"};
    }
    Result<Message> message = decode_message(frame.buffer, frame.body);
    if (!message.ok()) return message.error();
    on_message_(std::move(message.value()));
    return std::nullopt;
}

void Peer::on_lost() {
    if (!has_theirs_) queue_.clear();
}

}  // namespace wavetank
