// A libFuzzer target for all that a client can send on one connection to the gateway. So that short
// inputs reach the limits, '^' and a byte N add 2^(N % 17) letters.
#include <sys/socket.h>

#include <array>

#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>

#include "core/base/check.h"
#include "core/http/connection.h"

namespace wavetank {
namespace {

constexpr std::size_t kSentBytesMax = 200'000;
constexpr uint64_t kBodyBytesMax = 5000;

std::string expanded(std::string_view input) {
    std::string bytes;
    for (std::size_t at = 0; at < input.size() && bytes.size() < kSentBytesMax; ++at) {
        if (input[at] == '^' && at + 1 < input.size()) {
            bytes.append(std::size_t{1} << (static_cast<uint8_t>(input[++at]) % 17U), 'a');
        } else {
            bytes += input[at];
        }
    }
    return bytes;
}

// Accepts each request, and checks the order of the calls. Nothing may follow a refusal, because
// the connection no longer knows where a request begins.
class CheckingUser final : public HttpConnection::User {
 public:
    std::optional<HttpAnswer> on_head(HttpConnection& /*from*/, const HttpRequest& request,
                                      bool has_body) override {
        CHECK(state_ == State::Idle);
        CHECK(!request.method.empty() && !request.target.empty());
        has_body_ = has_body;
        state_ = State::Head;
        return std::nullopt;
    }
    void on_request(HttpConnection& /*from*/, HttpRequest request,
                    std::function<void(HttpAnswer answer)> done) override {
        CHECK(state_ == State::Head);
        CHECK(request.body.size() <= (has_body_ ? kBodyBytesMax : 0));
        state_ = State::Asked;
        done({});
    }
    void on_answer(unsigned status) override {
        CHECK(state_ < State::Answered);
        CHECK((state_ == State::Asked) == (status == 200));
        state_ = status == 200 ? State::Answered : State::Refused;
        statuses_.push_back(status);
    }
    void on_idle(HttpConnection& /*connection*/) override {
        CHECK(state_ == State::Answered);
        state_ = State::Idle;
    }
    void on_phase(HttpConnection& /*connection*/) override { CHECK(state_ != State::Ended); }
    void on_end(HttpConnection& /*connection*/) override {
        CHECK(state_ != State::Ended && state_ != State::Asked);
        state_ = State::Ended;
    }

    // The connection has ended, and the client has got each answer.
    void check_end(const std::string& received) const {
        CHECK(state_ == State::Ended);
        std::size_t at = 0;
        for (const unsigned status : statuses_) {
            at = received.find("HTTP/1.1 " + std::to_string(status), at);
            CHECK(at != std::string::npos);
            ++at;
        }
    }

 private:
    enum class State : uint8_t { Idle, Head, Asked, Answered, Refused, Ended };
    State state_ = State::Idle;
    bool has_body_ = false;
    std::vector<unsigned> statuses_;
};

void try_as_connection(const std::string& sent) {
    // With TCP, the closed connections would soon hold all ports of the machine.
    std::array<int, 2> ends = {};
    CHECK(::socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()) == 0);
    CheckingUser user;
    asio::io_context io;
    tcp::socket client(io, tcp::v4(), ends[0]);
    HttpConnection::make({io, tcp::v4(), ends[1]}, {.body_bytes_max = kBodyBytesMax}, user)
        ->start();
    asio::async_write(client, asio::buffer(sent), [&](auto...) { ::shutdown(ends[0], SHUT_WR); });
    std::string received;
    asio::async_read(client, asio::dynamic_buffer(received), [](auto...) {});
    io.run();
    user.check_end(received);
}

}  // namespace
}  // namespace wavetank

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
    wavetank::try_as_connection(wavetank::expanded({reinterpret_cast<const char*>(data), size}));
    return 0;
}
