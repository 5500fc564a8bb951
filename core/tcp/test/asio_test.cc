// The timers of the event loop. CMakeLists.txt also runs this test under libfaketime.
#include "core/tcp/sockets/asio.h"

#include <gtest/gtest.h>

namespace wavetank {
namespace {

TEST(Asio, ATimerThatIsAlreadyDueFires) {
    asio::io_context io;
    asio::steady_timer timer(io, std::chrono::milliseconds(-1));
    bool fired = false;
    timer.async_wait([&fired](const auto& error) { fired = !error; });
    io.run_for(std::chrono::seconds(10));
    EXPECT_TRUE(fired);
}

}  // namespace
}  // namespace wavetank
