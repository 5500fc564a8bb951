// A server restarts at another address, which the others are not told. They can still reach it,
// because they reply on the connections that it opens to them.
#include <gtest/gtest.h>

#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>

#include "core/tcp/greetings.h"
#include "core/tcp/test/loopback_cluster.h"
#include "core/wire/frame.h"

namespace wavetank {
namespace {

TEST(MovedServerTest, IsReachedWithoutRestartingTheOthers) {
    LoopbackCluster cluster(3);
    const uint32_t leader = cluster.await_leader();
    ASSERT_NE(leader, 0U);
    const uint32_t moved = leader % 3 + 1;
    ASSERT_TRUE(cluster.stop(moved).ok());
    std::size_t from = cluster.lines().size();
    cluster.restart_elsewhere(moved);
    const std::string name = std::to_string(moved);
    ASSERT_TRUE(cluster.lines().await("[" + name + "] follows server", from));
    // Now only the moved server and one that knows its old address are running. One of them leads,
    // and the other one must receive its messages.
    from = cluster.lines().size();
    ASSERT_TRUE(cluster.stop(leader).ok());
    const std::string other = std::to_string(6 - leader - moved);
    EXPECT_TRUE(cluster.lines().await_any(
        {"[" + name + "] follows server " + other, "[" + other + "] follows server " + name},
        from));
}

TEST(MovedServerTest, TheOthersConnectToWhereTheyAreTold) {
    LoopbackCluster cluster(3);
    const uint32_t leader = cluster.await_leader();
    ASSERT_NE(leader, 0U);
    const uint32_t moved = leader % 3 + 1;
    ASSERT_TRUE(cluster.stop(moved).ok());
    const std::string lost =
        "[" + std::to_string(leader) + "] cannot connect to server " + std::to_string(moved);
    ASSERT_TRUE(cluster.lines().await(lost));
    cluster.restart_elsewhere(moved);
    const std::size_t from = cluster.lines().size();
    cluster.tell_addresses(leader);
    const std::string port = std::to_string(cluster.addresses().at(ServerId(moved)).port);
    EXPECT_TRUE(cluster.lines().await("[" + std::to_string(leader) + "] connected to server " +
                                          std::to_string(moved) + " at 127.0.0.1:" + port,
                                      from));
}

// A copy of a server's host runs by mistake. If it received entries, its acknowledgements would
// count for the real server, which does not have these entries.
TEST(MovedServerTest, ACopyOfAServerIsSentNothingWhileTheServerIsThere) {
    LoopbackCluster cluster(3);
    const uint32_t leader = cluster.await_leader();
    ASSERT_NE(leader, 0U);
    const uint32_t copied = leader % 3 + 1;
    const auto handshake = [](uint32_t server) {
        std::string bytes;
        append_frame(Handshake{LoopbackCluster::kCluster, ServerId(server)}, bytes);
        return bytes;
    };
    const std::string again =
        "[" + std::to_string(copied) + "] connected to server " + std::to_string(leader);
    // Long enough for several heartbeats.
    for (int i = 0; i < 30; ++i) {
        const std::size_t from = cluster.lines().size();
        asio::io_context io;
        tcp::socket copy(io);
        copy.connect(
            {asio::ip::address_v4::loopback(), cluster.addresses().at(ServerId(leader)).port});
        asio::write(copy, asio::buffer(handshake(copied)));
        // The copy replaces the connection of the real server, which then connects again.
        ASSERT_TRUE(cluster.lines().await(again, from));
        std::string heard;
        boost::system::error_code ended;
        asio::read(copy, asio::dynamic_buffer(heard), ended);
        std::string greeted = handshake(leader);
        for (const Message& each : Greetings(*make_machine<KvMachine>(), {}).ours())
            ASSERT_TRUE(append_frame(each, greeted).ok());
        ASSERT_EQ(heard, greeted);
    }
}

}  // namespace
}  // namespace wavetank
