// StatusLine: asks one server for its status while lanes wait for it (core/client/patience.h).
//
// The question goes over the lanes' connection, because TCP notices a dead connection only if
// something is sent. There it may wait behind large requests. So if an answer is overdue, questions
// also go over a second connection for a while. Its answers count only for a limited time, because
// the first connection may be stuck.
#pragma once

#include <algorithm>
#include <utility>

#include "core/client/patience.h"
#include "core/tcp/client/pipe.h"

namespace wavetank {

class StatusLine final : private Pipe::User {
 public:
    // `patience` and `now` must outlive this. No lane may have the id `client` or the next one.
    StatusLine(asio::io_context& io, Dialer::Setup setup, ClientId client, PatientProcess& patience,
               const Instant& now)
        : client_(client),
          patience_(patience),
          now_(now),
          second_(io, std::move(setup), *this, [](const std::string&) {}) {}

    // A question that is not accepted is like one without an answer.
    void ask(Pipe& lanes, bool is_overdue) {
        (void)lanes.ask({.client = client_, .request = 1, .kind = RequestKind::Status});
        unanswered_since_ = std::min(unanswered_since_, now_);
        if (is_overdue) needed_until_ = now_ + kKeptOpen;
        if (needed_until_ == Instant::never()) return;
        (void)second_.ask(
            {.client = ClientId(client_.value() + 1), .request = 1, .kind = RequestKind::Status});
        second_.flush();
    }
    // The lanes' connection has got data, or is lost.
    void on_news_of_lanes() { unanswered_since_ = Instant::never(); }
    void tick() {
        if (now_ >= needed_until_) close();
    }
    void move_to(const Address& address) { second_.move_to(address); }
    void close() {
        needed_until_ = Instant::never();
        second_.close();
    }

 private:
    static constexpr Duration kKeptOpen = seconds(10);
    static constexpr Duration kSilenceMax = seconds(5);  // of the lanes' connection

    void on_data(ServerId server, const ClientReply* reply) override {
        if (reply != nullptr && now_ - kSilenceMax < unanswered_since_)
            patience_.on_reply(server, *reply, now_);
    }
    void on_reply(ClientReply) override {}
    void on_lost(ServerId, bool) override {}

    const ClientId client_;
    PatientProcess& patience_;
    const Instant& now_;
    Instant needed_until_ = Instant::never();      // never: there is no second connection
    Instant unanswered_since_ = Instant::never();  // the oldest question on the lanes' connection
    Pipe second_;
};

}  // namespace wavetank
