// AcceptLoop: the one place where connections are accepted. At a loopback port that demands no
// certificate, it passes on only those of admitted users (local_users.h). The others get a refusal
// in the port's protocol, and never count towards its limits.
#pragma once

#include <chrono>
#include <deque>
#include <functional>
#include <memory>
#include <set>
#include <string>

#include "core/tcp/operator_log.h"
#include "core/tcp/sockets/asio.h"
#include "core/tcp/sockets/local_users.h"

namespace wavetank {

class AcceptLoop {
 public:
    // Returns the bytes that tell a caller why it is refused.
    using Refusal = std::function<std::string(const std::string& why)>;
    struct Setup {
        std::shared_ptr<LocalUsers> users;  // null: the port demands certificates
        Refusal refusal;
        std::function<void(tcp::socket)> take;
        OperatorLog log;
        // Called if the process is out of files. True if it has closed a connection.
        std::function<bool()> close_one = [] { return false; };
    };
    // `socket` listens. It may be a Unix socket, whose mode then decides who is admitted.
    AcceptLoop(tcp::acceptor socket, Setup setup);
    AcceptLoop(const AcceptLoop&) = delete;
    AcceptLoop& operator=(const AcceptLoop&) = delete;

    void start();
    void close();
    bool is_open() const { return socket_.is_open(); }
    uint16_t port() const { return socket_.local_endpoint().port(); }
    tcp::acceptor::executor_type executor() { return socket_.get_executor(); }

 private:
    class Refused;
    void take(tcp::socket socket);
    void log_rarely(const std::string& line);

    tcp::acceptor socket_;
    const Setup setup_;
    const bool checks_users_;
    asio::steady_timer pause_;
    std::deque<std::weak_ptr<Refused>> refused_;  // the oldest first
    std::set<std::string> logged_;                // since `minute_`
    std::chrono::steady_clock::time_point minute_;
};

}  // namespace wavetank
