// Connection: one TCP connection. It receives frames and sends bytes.
//
// Reading: it reads all available bytes and passes every complete frame to the user at once.
// Writing: the user appends frames to `out` and calls flush when it has no more for now. Bytes that
// the kernel does not accept are kept, and sent later together with bytes that were appended in the
// meantime. So a busy connection makes few and large system calls, and an idle one adds no delay.
//
// A connection is plain or uses TLS (stream.h). With TLS, appended bytes wait until both sides have
// shown their certificates.
//
// An invalid frame ends the connection. The user gets the reason as text.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "core/base/result.h"
#include "core/tcp/sockets/stream.h"
#include "core/wire/frame_reader.h"

namespace wavetank {

// Clients and servers pass requests on when they have this many bytes, even if more are waiting.
// Then client, leader, followers and disks work at the same time, each on another group. Smaller
// groups cost more system calls and syncs than they gain. It is a little less than two reads of a
// connection, which may end in the middle of a request.
inline constexpr std::size_t kGroupBytes = 120 << 10;

// The reason if the other side has closed the connection normally.
inline constexpr const char* kClosedByOther = "the other side has closed it";

class Connection : public std::enable_shared_from_this<Connection> {
 public:
    class User {
     public:
        virtual ~User() = default;
        // If this returns an error, the connection ends with that reason.
        virtual std::optional<Error> on_frame(const Frame& frame) = 0;
        // Bytes were read, and all complete frames in them were passed to on_frame. `held` may have
        // changed.
        virtual void on_read() {}
        // Before on_read: these bytes have completed no frame.
        virtual void on_part() {}
        // The kernel has accepted all of `out`, after the last flush could not send everything.
        virtual void on_room() = 0;
        // The connection has ended, but not because of `close`. This is the last event.
        virtual void on_end(const std::string& why) = 0;
    };
    // `user` must exist until `on_end` or `close`.
    static std::shared_ptr<Connection> make(Stream stream, User& user);

    // Starts to read.
    void start() { read(); }
    // The name in the other side's certificate; null without TLS. Requires that a frame has been
    // received.
    const CertificateName* peer() const { return stream_.peer(); }
    // Bytes to send. Only append to it.
    std::string& out() { return out_; }
    // The number of bytes that the kernel has not accepted yet.
    std::size_t unsent() const { return out_.size() - sent_ + stream_.unsent(); }
    // The number of bytes stored for the other side: an incomplete frame, and unsent bytes.
    std::size_t held() const { return reader_.pending() + unsent(); }
    // The kernel's buffer was full at the last flush; on_room will be called.
    bool stuck() const { return stuck_; }
    void delay_acknowledgements() { stream_.delay_acknowledgements(); }
    void flush();
    // Ends the connection without an event, if it has not ended. The kernel is given as much of
    // `out` as it accepts.
    void close();

 private:
    Connection(Stream stream, User& user) : stream_(std::move(stream)), user_(&user) {}
    void read();
    void on_read(const boost::system::error_code& error);
    std::string why_closed() const;
    bool is_tls_unawares() const { return !understood_ && stream_.spoken_to_in_tls(); }
    void wait_for_room();
    void end(const std::string& why);

    Stream stream_;
    User* user_;  // null after the end
    FrameReader reader_;
    std::string out_;
    std::size_t sent_ = 0;  // bytes of `out_` that are sent
    bool stuck_ = false;
    bool understood_ = false;  // a frame has been received
};

}  // namespace wavetank
