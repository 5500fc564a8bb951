// Stream: a connected socket, with or without TLS; the user need not know which. It makes few
// non-blocking system calls: bytes are encrypted together and sent together, and received together
// and decrypted together. Without TLS it adds no cost to the socket.
#pragma once

#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "core/base/result.h"
#include "core/tcp/sockets/asio.h"
#include "core/tls/tls_channel.h"
#include "core/wire/frame_reader.h"

namespace wavetank {

// The bytes that sockets have sent and received; with TLS, the encrypted bytes.
struct Traffic {
    uint64_t received = 0;
    uint64_t sent = 0;
};

class Stream {
 public:
    // Requires a connected socket. `tls` is null for a plain stream. If `traffic` is not null, it
    // counts the bytes, and must outlive the stream.
    Stream(tcp::socket socket, std::unique_ptr<TlsChannel> tls, Traffic* traffic = nullptr);

    // Waits until there is something to read, reads what is available, and calls `handler(error)`.
    // Call `take` next if there is no error.
    template <typename Handler>
    void async_read(FrameReader& reader, Handler handler) {
        const std::span<char> room = tls_ ? tls_->room() : reader.room();
        socket_.async_read_some(asio::buffer(room.data(), room.size()),
                                [this, handler = std::move(handler)](
                                    const boost::system::error_code& error, std::size_t count) {
                                    arrived_ = count;
                                    if (traffic_ != nullptr) traffic_->received += count;
                                    handler(error);
                                });
    }
    // Passes the bytes read to `reader`. An error says why the stream cannot continue.
    std::optional<Error> take(FrameReader& reader);

    // True if `write_some` has something to do when the user has `waiting` bytes to send.
    bool can_write(std::size_t waiting) const {
        return tls_ ? !sealed().empty() || (waiting > 0 && tls_->can_seal()) : waiting > 0;
    }
    // Requires can_write(). Sends as much as the kernel accepts, both of `bytes` and of bytes
    // encrypted earlier. Returns how many of `bytes` the user can drop. The error `would_block`
    // means that the kernel's buffer is full.
    std::size_t write_some(std::string_view bytes, boost::system::error_code& error);
    // The number of encrypted bytes that the kernel has not accepted yet.
    std::size_t unsent() const { return tls_ ? tls_->outgoing().size() - sent_ : 0; }
    template <typename Handler>
    void async_wait_writable(Handler handler) {
        socket_.async_wait(tcp::socket::wait_write, std::move(handler));
    }

    // The name in the other side's certificate; null for a plain stream. Requires that data has
    // been received.
    const CertificateName* peer() const { return tls_ ? &tls_->peer() : nullptr; }
    // True if the first bytes received on a plain stream look like TLS.
    bool spoken_to_in_tls() const { return speaks_tls_; }
    tcp::socket::executor_type executor() { return socket_.get_executor(); }
    // For a connection with data in one direction only. The kernel would answer each message with a
    // packet of its own; now it acknowledges several at once. It forgets this after a pause.
    void delay_acknowledgements();
    void close();

 private:
    // Sends as many bytes as the kernel accepts.
    std::size_t put(std::string_view bytes, boost::system::error_code& error);
    std::string_view sealed() const { return std::string_view(tls_->outgoing()).substr(sent_); }

    tcp::socket socket_;
    std::unique_ptr<TlsChannel> tls_;
    Traffic* traffic_;
    std::size_t arrived_ = 0;  // bytes of the last read
    std::size_t sent_ = 0;     // bytes of `tls_->outgoing()` that are sent
    bool heard_ = false;       // something was received
    bool speaks_tls_ = false;  // the first bytes received on a plain stream look like TLS
};

}  // namespace wavetank
