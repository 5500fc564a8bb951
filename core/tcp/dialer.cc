// Resolves the address, connects, and exchanges handshakes; pauses after a failure.
#include "core/tcp/dialer.h"

#include <fmt/format.h>
#include <netinet/tcp.h>

#include <algorithm>
#include <chrono>

#include "core/wire/refusal.h"

namespace wavetank {

Dialer::Dialer(asio::io_context& io, Setup setup, User& user, OperatorLog log)
    : io_(io),
      setup_(std::move(setup)),
      user_(user),
      log_(std::move(log)),
      timer_(io),
      pause_(setup_.pause_min) {}

void Dialer::want() {
    if (state_ == State::Idle) connect();
}

void Dialer::move_to(const Address& address) {
    if (address == setup_.address) return;
    close();
    setup_.address = address;
    addresses_.clear();
    question_.reset();
    told_of_old_addresses_ = false;
    pause_ = setup_.pause_min;
}

void Dialer::after(Duration span, void (Dialer::*then)()) {
    timer_.expires_after(std::chrono::nanoseconds(span.nanos));
    timer_.async_wait([this, then, attempt = attempt_](const auto& error) {
        if (!error && attempt == attempt_) (this->*then)();
    });
}

void Dialer::connect() {
    boost::system::error_code is_name;
    const asio::ip::address number = asio::ip::make_address(setup_.address.host, is_name);
    if (is_name) return look_up();
    addresses_ = {number};
    race();
}

void Dialer::look_up() {
    state_ = State::LookingUp;
    ++attempt_;
    const std::string& name = setup_.address.host;
    if (addresses_.empty()) adopt(setup_.names.last_answer(name));
    after(addresses_.empty() ? setup_.look_up_timeout : setup_.refresh_timeout,
          &Dialer::look_up_timed_out);
    if (question_) return;
    question_ = setup_.names.ask(name, [this, name](const Result<IpAddresses>& answer) {
        asio::post(io_, [this, name, answer] {
            if (name == setup_.address.host) on_answer(answer);
        });
    });
}

void Dialer::on_answer(const Result<IpAddresses>& answer) {
    question_.reset();
    if (answer.ok()) {
        adopt(answer.value());
        told_of_old_addresses_ = false;
    } else if (addresses_.empty()) {
        if (state_ != State::LookingUp) return;
        return failed("its name cannot be looked up: " + answer.error().message, Problem::Name);
    } else if (!std::exchange(told_of_old_addresses_, true)) {
        log_(
            fmt::format("the name {} of server {} cannot be looked up: {}; its last addresses "
                        "stay in use",
                        setup_.address.host, setup_.server.value(), answer.error().message));
    }
    if (state_ == State::LookingUp) race();
}

void Dialer::look_up_timed_out() {
    if (addresses_.empty()) return failed("the look-up of its name takes too long", Problem::Name);
    race();
}

// Addresses that are still valid keep their order, which says how well they have worked.
void Dialer::adopt(const IpAddresses& answer) {
    std::erase_if(addresses_,
                  [&](const auto& old) { return std::ranges::count(answer, old) == 0; });
    for (const asio::ip::address& each : interleave_families(answer)) {
        if (std::ranges::count(addresses_, each) == 0) addresses_.push_back(each);
    }
}

void Dialer::race() {
    state_ = State::Connecting;
    ++attempt_;
    // The last address has as much time as a single one.
    const auto others = static_cast<int64_t>(addresses_.size()) - 1;
    after(setup_.connect_timeout + AddressRace::kDelay * others, &Dialer::timed_out);
    race_ = std::make_shared<AddressRace>(
        io_, addresses_, setup_.address.port, [this](Result<AddressRace::Winner> result) {
            race_.reset();
            if (!result.ok()) return failed(result.error().message);
            const auto winner = std::ranges::find(addresses_, result.value().address);
            if (winner != addresses_.end()) std::rotate(addresses_.begin(), winner, winner + 1);
            connected(std::move(result.value().socket));
        });
    race_->start();
}

void Dialer::connected(tcp::socket socket) {
    using SilenceMax = asio::detail::socket_option::integer<IPPROTO_TCP, TCP_USER_TIMEOUT>;
    boost::system::error_code ignored;
    socket.set_option(SilenceMax(static_cast<int>(setup_.silence_max.nanos / 1'000'000)), ignored);
    auto tls = setup_.credentials ? setup_.credentials->channel(TlsChannel::Side::Calls) : nullptr;
    connection_ =
        Connection::make(Stream(std::move(socket), std::move(tls), setup_.traffic), *this);
    append_frame(setup_.ours, connection_->out());
    connection_->flush();
    connection_->start();
}

std::optional<Error> Dialer::on_frame(const Frame& frame) {
    if (frame.kind != FrameKind::Handshake) return user_.on_frame(frame);
    if (const std::optional<std::string> why = reason_of_refusal_frame(frame.bytes())) {
        failed(*why, Problem::Refusal);
        return std::nullopt;
    }
    const Result<Handshake> theirs =
        decode_handshake(frame.bytes(), {setup_.ours.cluster, setup_.server, setup_.ours.server});
    if (!theirs.ok()) return theirs.error();
    if (const CertificateName* name = connection_->peer()) {
        if (auto lie = contradiction(*name, theirs.value())) return lie;
    }
    timer_.cancel();
    state_ = State::Open;
    was_open_ = true;
    refusal_.clear();
    pause_ = setup_.pause_min;
    if (std::exchange(told_, Problem::None) != Problem::None) {
        log_(fmt::format("connected to server {} at {} again", setup_.server.value(),
                         to_string(setup_.address)));
    }
    user_.on_open();
    return std::nullopt;
}

void Dialer::on_room() {
    if (state_ == State::Open) user_.on_room();
}

void Dialer::on_end(const std::string& why) {
    const bool unheard = state_ == State::Connecting && why == kClosedByOther;
    failed(unheard ? fmt::format("{} before it was open: {}; see its log", why,
                                 setup_.credentials ? "it refuses the connection"
                                                    : "it refuses the connection, or requires TLS")
                   : why);
}

void Dialer::failed(const std::string& why, Problem problem) {
    // An address that accepts connections but completes no handshake would win every race.
    if (state_ == State::Connecting && connection_) {
        std::rotate(addresses_.begin(), addresses_.begin() + 1, addresses_.end());
    }
    close();
    refusal_ = problem == Problem::Refusal && !was_open_ ? why : "";
    if (std::exchange(told_, problem) != problem) {
        log_(fmt::format("cannot connect to server {} at {}: {}; trying again",
                         setup_.server.value(), to_string(setup_.address), why));
    }
    state_ = State::Paused;
    after(pause_, &Dialer::connect);
    pause_ = std::min(pause_ * 2, setup_.pause_max);
    user_.on_lost();
}

void Dialer::close() {
    ++attempt_;
    state_ = State::Idle;
    timer_.cancel();
    if (race_) race_->cancel();
    race_.reset();
    if (connection_) connection_->close();
    connection_.reset();
}

}  // namespace wavetank
