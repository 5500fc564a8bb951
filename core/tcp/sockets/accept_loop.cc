// Accepts, asks who calls, and sends refusals.
#include "core/tcp/sockets/accept_loop.h"

#include <fmt/format.h>

#include <array>

#include "core/tcp/sockets/address.h"

namespace wavetank {
namespace {

constexpr std::chrono::milliseconds kPauseAfterFailure(100);
// Each refused connection takes a file of the reserve (descriptor_budget.h).
constexpr std::size_t kRefusedMax = 8;
constexpr std::chrono::seconds kRefusedTime(5);
constexpr std::size_t kLinesPerMinuteMax = 10;

// A port at any other address, also a wildcard, was opened for the network. Local users could reach
// it by that way as well.
bool listens_on_loopback(const tcp::acceptor& socket) {
    boost::system::error_code too_long;  // the path of a Unix socket
    const tcp::endpoint place = socket.local_endpoint(too_long);
    return !too_long && place.data()->sa_family != AF_UNIX &&
           is_loopback(place.address().to_string());
}

}  // namespace

// Sends the refusal when the caller has spoken, as clients expect it. Then it reads until the
// caller closes, because unread bytes would reset the connection before the caller has seen the
// refusal.
class AcceptLoop::Refused : public std::enable_shared_from_this<Refused> {
 public:
    Refused(tcp::socket socket, std::string refusal)
        : socket_(std::move(socket)),
          timer_(socket_.get_executor()),
          refusal_(std::move(refusal)) {}

    void start() {
        timer_.expires_after(kRefusedTime);
        timer_.async_wait([self = shared_from_this()](const auto&) { self->end(); });
        read();
    }
    void end() {
        tell();
        (void)socket_.close(ignored_);
        timer_.cancel();
    }

 private:
    void read() {
        socket_.async_read_some(asio::buffer(unread_),
                                [self = shared_from_this()](const auto& error, std::size_t) {
                                    self->tell();
                                    error ? self->end() : self->read();
                                });
    }
    // The buffer of a new socket has room for it, so this does not wait.
    void tell() {
        if (refusal_.empty()) return;
        socket_.write_some(asio::buffer(std::exchange(refusal_, "")), ignored_);
        (void)socket_.shutdown(tcp::socket::shutdown_send, ignored_);
    }

    tcp::socket socket_;
    asio::steady_timer timer_;
    std::string refusal_;  // empty: it was sent
    std::array<char, 16 << 10> unread_{};
    boost::system::error_code ignored_;
};

AcceptLoop::AcceptLoop(tcp::acceptor socket, Setup setup)
    : socket_(std::move(socket)),
      setup_(std::move(setup)),
      checks_users_(setup_.users && listens_on_loopback(socket_)),
      pause_(socket_.get_executor()) {}

void AcceptLoop::start() {
    socket_.async_accept([this](const boost::system::error_code& error, tcp::socket socket) {
        if (error == asio::error::operation_aborted || !is_open()) return;
        if (!error) take(std::move(socket));
        if (!error || setup_.close_one()) return start();
        // For example, too many open files. Trying again at once would not help.
        log_rarely("cannot accept a connection: " + error.message());
        pause_.expires_after(kPauseAfterFailure);
        pause_.async_wait([this](const auto& stopped) {
            if (!stopped) start();
        });
    });
}

void AcceptLoop::take(tcp::socket socket) {
    const std::optional<Error> why = checks_users_ ? setup_.users->refusal(socket) : std::nullopt;
    if (!why) return setup_.take(std::move(socket));
    log_rarely(fmt::format("refused a connection to port {}: {}", port(), why->message));
    std::erase_if(refused_, [](const auto& each) { return each.expired(); });
    if (refused_.size() == kRefusedMax) {
        refused_.front().lock()->end();
        refused_.pop_front();
    }
    const auto refused = std::make_shared<Refused>(std::move(socket), setup_.refusal(why->message));
    refused_.push_back(refused);
    refused->start();
}

// A refused client tries again and again, so each line appears only once a minute.
void AcceptLoop::log_rarely(const std::string& line) {
    const auto now = std::chrono::steady_clock::now();
    if (now - minute_ >= std::chrono::minutes(1)) {
        minute_ = now;
        logged_.clear();
    }
    if (logged_.size() < kLinesPerMinuteMax && logged_.insert(line).second) setup_.log(line);
}

void AcceptLoop::close() {
    boost::system::error_code ignored;
    (void)socket_.close(ignored);
    pause_.cancel();
    for (const auto& each : std::exchange(refused_, {})) {
        if (const auto refused = each.lock()) refused->end();
    }
}

}  // namespace wavetank
