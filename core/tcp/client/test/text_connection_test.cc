// The options that a TextConnection gives its socket.
#include "core/tcp/client/text_connection.h"

#include <gtest/gtest.h>
#include <netinet/tcp.h>

#include "core/tcp/sockets/listener.h"

namespace wavetank {
namespace {

TEST(TextConnectionTest, TheSystemProbesAnIdleConnection) {
    asio::io_context io;
    tcp::acceptor acceptor = Listener::open({"127.0.0.1", 0}).value().accept_in(io);
    tcp::socket calling(io);
    calling.connect(acceptor.local_endpoint());
    tcp::socket called = acceptor.accept();
    const auto option = [descriptor = called.native_handle()](int level, int name) {
        int value = 0;
        socklen_t size = sizeof value;
        EXPECT_EQ(::getsockopt(descriptor, level, name, &value, &size), 0);
        return value;
    };
    const TextConnection connection(
        std::move(called), [] {}, [] {});
    EXPECT_EQ(option(SOL_SOCKET, SO_KEEPALIVE), 1);
    EXPECT_EQ(option(IPPROTO_TCP, TCP_KEEPIDLE) +
                  option(IPPROTO_TCP, TCP_KEEPINTVL) * option(IPPROTO_TCP, TCP_KEEPCNT),
              120);
}

}  // namespace
}  // namespace wavetank
