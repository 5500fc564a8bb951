// A client keeps commands back that its server could not answer in time.
#include "core/tcp/client/send_window.h"

#include <gtest/gtest.h>

#include <boost/asio/write.hpp>
#include <thread>

#include "core/tcp/client/client_loop.h"
#include "core/tcp/sockets/asio.h"
#include "core/wire/frame.h"

namespace wavetank {
namespace {

using Window = SendWindow<int>;
constexpr Instant kNow = Instant() + seconds(100);

TEST(SendWindow, HoldsWhatWasCarriedOutLatelyAndABurst) {
    Window window;
    window.expect_answers_within(seconds(3));
    window.take(Window::kBurstBytes);
    EXPECT_FALSE(window.is_open(kNow));
    window.on_success(1, kNow, milliseconds(1));
    EXPECT_TRUE(window.is_open(kNow));
    EXPECT_FALSE(window.is_open(kNow + seconds(2)));
    window.give_back(1);
    EXPECT_TRUE(window.is_open(kNow + seconds(2)));
}

TEST(SendWindow, PrefersTheMostUrgentLaneThatStillHasTime) {
    Window window;
    window.expect_answers_within(seconds(3));
    window.on_success(0, kNow, seconds(1));
    int too_late = 0;
    int urgent = 0;
    int patient = 0;
    window.enter(too_late, kNow + seconds(1));
    const auto last = window.enter(patient, kNow + seconds(9));
    const auto first = window.enter(urgent, kNow + seconds(5));
    EXPECT_FALSE(window.is_open(kNow));
    EXPECT_EQ(window.next(kNow), &urgent);
    window.leave(first);
    EXPECT_EQ(window.next(kNow), &patient);
    window.leave(last);
    EXPECT_EQ(window.next(kNow), &too_late);
}

TEST(SendWindow, ASilentServerGetsOnlyABurst) {
    asio::io_context io;
    tcp::acceptor listener(io, {asio::ip::address_v4::loopback(), 0});
    const Address address{"127.0.0.1", listener.local_endpoint().port()};
    std::size_t received = 0;
    std::thread server([&] {
        tcp::socket socket = listener.accept();
        std::string bytes;
        append_frame(Handshake{ClusterId(1), ServerId(1)}, bytes);
        boost::system::error_code error;
        asio::write(socket, asio::buffer(bytes), error);
        bytes.resize(1 << 16);
        while (!error) received += socket.read_some(asio::buffer(bytes), error);
    });
    const auto loop = ClientLoop::make({.cluster = ClusterId(1),
                                        .servers = {{ServerId(1), address}},
                                        .log = [](const std::string&) {}});
    SharedSession shared;
    for (int i = 0; i < 64; ++i) {
        loop->add([&, i](ClientLoop::Lane& lane) {
            ClientSession session(lane, shared,
                                  {.client = lane.id(),
                                   .servers = {ServerId(1)},
                                   .request_timeout = seconds(60),
                                   .operation_timeout = seconds(1)});
            EXPECT_FALSE(session.call(false, std::string(64 << 10, 'x'), std::to_string(i)));
        });
    }
    loop->run();
    server.join();
    EXPECT_LT(received, 2 * Window::kBurstBytes);
}

}  // namespace
}  // namespace wavetank
