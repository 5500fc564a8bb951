// A connection is first in `unheard_`, then in `ready_`, and then with its lane in `served_`.
#include "core/tcp/client/text_listener.h"

#include <utility>

namespace wavetank {
namespace {

constexpr std::chrono::milliseconds kPause(100);  // before something is tried again

}  // namespace

TextListener::TextListener(asio::io_context& io, const Listener& listener, Setup setup)
    : TextListener(io, listener.accept_in(io), listener.users(), std::move(setup)) {}

TextListener::TextListener(asio::io_context& io, tcp::acceptor acceptor,
                           std::shared_ptr<LocalUsers> users, Setup setup)
    : setup_(std::move(setup)),
      accepts_(std::move(acceptor),
               {.users = setup_.demands_certificate ? nullptr : std::move(users),
                .refusal = setup_.refusal,
                .take = [this](tcp::socket socket) { await_bytes(std::move(socket)); },
                .log = setup_.log,
                .close_one = [this] { return close_oldest_unheard(); }}),
      look_again_(io) {
    accepts_.start();
}

bool TextListener::close_oldest_unheard() {
    if (unheard_.empty()) return false;
    unheard_.erase(unheard_.begin());
    return true;
}

void TextListener::await_bytes(tcp::socket accepted) {
    if (unheard_.size() >= setup_.unheard_max) unheard_.erase(unheard_.begin());
    if (unheard_.size() + ready_.size() + served_.size() >= setup_.connections_max) {
        if (!unheard_.empty()) {
            unheard_.erase(unheard_.begin());
        } else if (!ready_.empty()) {
            ready_.pop_front();
        } else {
            return;
        }
    }
    const uint64_t number = ++accepted_;
    tcp::socket& socket = unheard_.emplace(number, std::move(accepted)).first->second;
    socket.async_wait(tcp::socket::wait_read, [this, number](const auto& /*error*/) {
        auto heard = unheard_.extract(number);
        if (!heard) return;
        boost::system::error_code failed;
        const bool ended = heard.mapped().available(failed) == 0;
        if (!ended) find_lane(std::move(heard.mapped()));
    });
}

void TextListener::find_lane(tcp::socket socket) {
    ready_.push_back(std::move(socket));
    if (!idle_.empty()) {
        idle_.extract(idle_.begin()).value()->wake();
    } else if (!setup_.add_lane()) {
        make_room();
    }
}

// Closes a silent connection for each one that needs a lane. If there are too few, it looks again
// after a while.
void TextListener::make_room() {
    const auto latest = std::chrono::steady_clock::now() - setup_.patience;
    while (leaving_ < ready_.size()) {
        TextConnection* first = nullptr;
        auto first_since = latest;
        for (TextConnection* each : served_) {
            const auto since = each->silent_since();
            if (!since || *since > first_since) continue;
            first = each;
            first_since = *since;
        }
        if (first == nullptr) break;
        served_.erase(first);
        ++leaving_;
        first->close();  // its lane may run before this returns
    }
    if (ready_.empty()) return;
    look_again_.expires_after(kPause);
    look_again_.async_wait([this](const auto& stopped) {
        if (!stopped) make_room();
    });
}

std::optional<tcp::socket> TextListener::next(ClientLoop::Lane& lane, Instant deadline) {
    if (ready_.empty() && accepts_.is_open()) {
        idle_.insert(&lane);
        lane.sleep(deadline);
        idle_.erase(&lane);
    }
    if (ready_.empty()) return std::nullopt;
    std::optional<tcp::socket> socket = std::move(ready_.front());
    ready_.pop_front();
    return socket;
}

void TextListener::serve(TextConnection& connection, const std::function<void()>& speak) {
    served_.insert(&connection);
    speak();
    if (served_.erase(&connection) == 0) --leaving_;
}

void TextListener::close() {
    accepts_.close();
    look_again_.cancel();
    unheard_.clear();
    ready_.clear();
    const auto served = served_;
    for (TextConnection* connection : served) connection->close();
    const auto idle = idle_;
    for (ClientLoop::Lane* lane : idle) lane->wake();
}

}  // namespace wavetank
