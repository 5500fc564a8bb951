// TextConnection: a TCP connection for plain blocking code in a lane of a ClientLoop. It reads
// lines and blocks of bytes, and writes texts. It may use TLS. If the other host has died, TCP's
// keepalive ends an idle connection after two minutes.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/tcp/sockets/asio.h"
#include "core/tls/tls_channel.h"

namespace wavetank {

class TextConnection {
 public:
    // `wait` suspends the lane until `wake` is called, or longer or shorter. Without `tls`, the
    // connection is not encrypted.
    TextConnection(tcp::socket socket, std::function<void()> wait, std::function<void()> wake,
                   std::unique_ptr<TlsChannel> tls = nullptr);
    ~TextConnection();
    TextConnection(const TextConnection&) = delete;
    TextConnection& operator=(const TextConnection&) = delete;

    // The next line, without its end. A longer line than `bytes_max` is returned in part, and the
    // rest of it is dropped. Nothing if the other side sends no more. Suspends.
    std::optional<std::string> read_line(std::size_t bytes_max);
    // The next `count` bytes; nothing if the other side has sent fewer. Suspends.
    std::optional<std::string> read(std::size_t count);
    // Drops the next `count` bytes. Suspends.
    void skip(std::size_t count);
    // Suspends until the system has accepted the whole text, or the connection is lost.
    void write(const std::string& text);
    // True if the other side sends no more. What it has sent before may still be unread.
    bool ended();
    bool has_input() const;
    // The time since which a lane waits for the other side: for bytes, or until it reads ours.
    // Nothing if no lane does, or if the other side is working.
    std::optional<std::chrono::steady_clock::time_point> silent_since() const {
        return is_working_ ? std::nullopt : silent_since_;
    }
    // The other side does work that would be lost with the connection.
    void set_working(bool is_working) { is_working_ = is_working; }
    // The name in the other side's certificate; null without TLS. Requires that something was read.
    const CertificateName* peer() const;
    // Ends the connection. The lane is woken.
    void close();

 private:
    struct Link;
    static void send(const std::shared_ptr<Link>& link);
    void receive();
    bool more();
    void start_writing(const std::string& text);

    const std::shared_ptr<Link> link_;  // shared with the handlers of the event loop
    const std::function<void()> wait_;
    std::optional<std::chrono::steady_clock::time_point> silent_since_;
    bool is_working_ = false;
};

}  // namespace wavetank
