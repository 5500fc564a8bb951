// Free ports of this machine.
#include "tools/cluster/ports.h"

#include <gtest/gtest.h>

#include "core/tcp/sockets/listener.h"

namespace wavetank {
namespace {

TEST(FreePorts, AreAllDifferent) {
    const Result<std::vector<uint16_t>> ports = free_ports(30);
    ASSERT_TRUE(ports.ok());
    EXPECT_EQ(std::set<uint16_t>(ports.value().begin(), ports.value().end()).size(), 30U);
    for (const uint16_t port : ports.value()) {
        EXPECT_GE(port, 10'000);
        EXPECT_LT(port, 32'768);
    }
}

// Without claims, two of 250 random ports are equal in three of four cases.
TEST(FreePorts, AreNotGivenAgainBeforeTheirServersListen) {
    for (int round = 0; round < 8; ++round) {
        std::set<uint16_t> ports;
        for (int i = 0; i < 250; ++i) ports.insert(free_ports(1).value().front());
        EXPECT_EQ(ports.size(), 250U);
    }
}

TEST(FreePorts, ATakenOneIsSkipped) {
    const uint16_t port = free_ports(1).value().front();
    const Result<Listener> taken = Listener::open({"127.0.0.1", port});
    ASSERT_TRUE(taken.ok());
    EXPECT_GT(free_port_on(*this_machine(), {"127.0.0.1", port}, {}).value(), port);
}

}  // namespace
}  // namespace wavetank
