// What needs no second user. The rest is in tools/wavetank/cluster/test/access_test.sh.
#include "core/tcp/sockets/accept_loop.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>
#include <vector>

#include "core/tcp/sockets/listener.h"

namespace wavetank {
namespace {

class AcceptLoopTest : public testing::Test {
 protected:
    void listen(const Listener& listener) {
        loop_.emplace(
            listener.accept_in(io_),
            AcceptLoop::Setup{.users = listener.users(),
                              .refusal = [this](const auto& why) { return ++refused_, why; },
                              .take = [this](tcp::socket) { ++taken_; },
                              .log = [this](const auto& line) { lines_.push_back(line); }});
    }
    tcp::socket call(const char* host) {
        tcp::socket socket(io_);
        socket.connect({asio::ip::make_address(host), loop_->port()});
        return socket;
    }
    void accept(int count) {
        loop_->start();
        while (taken_ + refused_ < count) io_.run_one();
    }

    asio::io_context io_;
    std::optional<AcceptLoop> loop_;
    int taken_ = 0;
    int refused_ = 0;
    std::vector<std::string> lines_;
};

TEST_F(AcceptLoopTest, OurUserIsAdmittedAlsoAfterItsLastByte) {
    listen(Listener::open({"127.3.2.1", 0}).value());
    const tcp::socket open = call("127.3.2.1");
    tcp::socket done = call("127.3.2.1");
    done.shutdown(tcp::socket::shutdown_send);
    accept(2);
    EXPECT_EQ(taken_, 2);
    EXPECT_THAT(lines_, testing::IsEmpty());
}

TEST_F(AcceptLoopTest, CallersThatHaveGoneAreRefusedAndLoggedOnce) {
    listen(Listener::open({"127.0.0.1", 0}).value());
    for (int i = 0; i < 20; ++i) call("127.0.0.1").set_option(tcp::socket::linger(i % 2 == 0, 0));
    accept(20);
    EXPECT_EQ(taken_, 0);
    EXPECT_THAT(lines_, testing::ElementsAre(testing::HasSubstr("has closed its socket")));
}

}  // namespace
}  // namespace wavetank
