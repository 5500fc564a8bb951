// Datagrams between three servers. real_linux_test.cc covers those within one machine.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <netinet/in.h>

#include <cstring>

#include "sim/hosting/linux/test/test_host.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

constexpr uint32_t kSecond = TcpAddress::kServers + 2;

struct UdpTest : testing::Test {
    static long use(TestHost& host, long number, long socket, TcpAddress address,
                    int family = AF_INET) {
        const std::string raw = raw_address(address, family);
        return host(number, socket, raw.data(), raw.size());
    }
    static long bound(TestHost& host, TcpAddress address, int family = AF_INET) {
        const long socket = host(SYS_socket, family, SOCK_DGRAM | SOCK_NONBLOCK, 0);
        EXPECT_EQ(use(host, SYS_bind, socket, address, family), 0);
        return socket;
    }
    template <class Value>
    static long set(TestHost& host, long socket, int level, int name, Value value) {
        return host(SYS_setsockopt, socket, level, name, &value, sizeof value);
    }
    static long send(TestHost& host, long socket, TcpAddress to, std::string_view bytes) {
        const std::string raw = raw_address(to, AF_INET);
        return host(SYS_sendto, socket, bytes.data(), bytes.size(), 0, raw.data(), raw.size());
    }
    // "ping from 10.0.0.1:7000", or the error.
    static std::string take(TestHost& host, long socket) {
        std::array<char, 100> bytes{};
        sockaddr_in6 from{};
        socklen_t size = sizeof from;
        const long count =
            host(SYS_recvfrom, socket, bytes.data(), bytes.size() - 1, 0, &from, &size);
        if (count < 0) return strerrorname_np(static_cast<int>(-count));
        const TcpAddress sender = address_in(bytes_of_value(from), from.sin6_family).value();
        return fmt::format("{} from {}:{}", bytes.data(), text_of_ip(sender.ip), sender.port);
    }
    void deliver() {
        const std::array all{&one, &two, &three};
        for (TestHost* from : all) {
            for (const auto& [to, message] : std::exchange(from->sent, {}))
                all.at(to - 1)->calls->receive(from->files.options().server, message);
        }
    }

    TcpDirectory directory{.servers = 3};
    TestHost one{directory, 1, 1};
    TestHost two{directory, 2, 2};
    TestHost three{directory, 3, 3};
};

TEST_F(UdpTest, EachDatagramIsAMessageOfTheNetworkAndPromisesNothing) {
    const long sender = bound(one, {0, 7000});
    const long receiver = bound(two, {0, 7000}, AF_INET6);
    for (const char* text : {"lost", "late", "repeated"}) send(one, sender, {kSecond, 7000}, text);
    EXPECT_FALSE(one.calls->end_event().sends);
    ASSERT_EQ(one.sent.size(), 3U);
    EXPECT_THAT(words_of_sockets(one.sent[2].second, [](auto) { return ""; }),
                AllOf(HasSubstr("repeated"), HasSubstr("UDP")));
    for (const unsigned which : {2U, 1U, 2U}) two.calls->receive(1, one.sent[which].second);
    EXPECT_FALSE(two.calls->end_event().got_answer);
    for (const std::string text : {"repeated", "late", "repeated"})
        EXPECT_EQ(take(two, receiver), text + " from 10.0.0.1:7000");
    EXPECT_EQ(take(two, receiver), "EAGAIN");
}

TEST_F(UdpTest, ALocalPortLeadsToItsOnlyServerAndBack) {
    const long client = bound(one, {});
    const long server = bound(two, {TcpAddress::kLoopback, 7002});
    send(one, client, {TcpAddress::kLoopback, 7002}, "ping");
    deliver();
    EXPECT_EQ(take(two, server), "ping from 127.0.0.1:32769");
    send(two, server, {TcpAddress::kLoopback, 32769}, "pong");
    deliver();
    EXPECT_EQ(take(one, client), "pong from 127.0.0.1:7002");

    TestHost commands(directory, kCommandMachine, 4);
    const long tool = bound(commands, {});
    send(commands, tool, {TcpAddress::kLoopback, 7002}, "stays");
    EXPECT_TRUE(commands.sent.empty());
    send(one, client, {TcpAddress::kServers + kCommandMachine, 32770}, "hello");
    ASSERT_EQ(one.sent.at(0).first, kCommandMachine);
    commands.calls->receive(1, one.sent[0].second);
    EXPECT_EQ(take(commands, tool), "hello from 10.0.0.1:32769");
}

TEST_F(UdpTest, OnlyAConnectedSocketLearnsOfAClosedPort) {
    const long socket = bound(one, {});
    for (const char* outcome : {"EAGAIN", "ECONNREFUSED"}) {
        send(one, socket, {kSecond, 9}, "x");
        deliver();
        EXPECT_EQ(take(one, socket), outcome);
        use(one, SYS_connect, socket, {kSecond, 9});
    }
    EXPECT_EQ(take(one, socket), "EAGAIN");
    EXPECT_EQ(send(one, socket, {TcpAddress::kServers + 4, 9}, "x"), kCallNotSimulated);
    EXPECT_EQ(use(one, SYS_bind, one(SYS_socket, AF_INET, SOCK_DGRAM, 0), {kSecond, 9}),
              -EADDRNOTAVAIL);
}

TEST_F(UdpTest, AFullBufferDrops) {
    const long sender = bound(one, {0, 1});
    const long receiver = bound(two, {0, 2});
    set(two, receiver, SOL_SOCKET, SO_RCVBUF, 4096);
    for (int i = 0; i < 100; ++i) EXPECT_EQ(send(one, sender, {kSecond, 2}, "x"), 1);
    deliver();
    int count = 0;
    while (take(two, receiver) != "EAGAIN") ++count;
    EXPECT_THAT(count, testing::AllOf(testing::Gt(5), testing::Lt(20)));
}

TEST_F(UdpTest, ABroadcastReachesAllAndAMulticastItsGroup) {
    constexpr uint32_t kGroup = 0xe00000fb;
    const long socket = bound(one, {0, 7000});
    ASSERT_EQ(bound(two, {0, 7000}), socket);
    ASSERT_EQ(bound(three, {0, 7000}), socket);
    EXPECT_EQ(send(one, socket, {INADDR_BROADCAST, 7000}, "all"), -EACCES);
    set(one, socket, SOL_SOCKET, SO_BROADCAST, 1);
    send(one, socket, {INADDR_BROADCAST, 7000}, "all");
    EXPECT_EQ(set(two, socket, IPPROTO_IP, IP_ADD_MEMBERSHIP, ip_mreq{{htonl(kGroup)}, {}}), 0);
    send(one, socket, {kGroup, 7000}, "group");
    deliver();
    for (TestHost* host : {&one, &two, &three}) {
        EXPECT_EQ(take(*host, socket), "all from 10.0.0.1:7000");
        EXPECT_EQ(take(*host, socket), host == &two ? "group from 10.0.0.1:7000" : "EAGAIN");
    }
}

TEST_F(UdpTest, ASocketOnlyForIpv6TakesNoIpv4) {
    const long six = one(SYS_socket, AF_INET6, SOCK_DGRAM | SOCK_NONBLOCK, 0);
    set(one, six, IPPROTO_IPV6, IPV6_V6ONLY, 1);
    const long four = bound(one, {0, 7000});
    ASSERT_EQ(use(one, SYS_bind, six, {0, 7000}, AF_INET6), 0);
    send(one, four, {TcpAddress::kLoopback, 7000}, "four");
    use(one, SYS_connect, six, {TcpAddress::kLoopbackOfIpv6, 7000}, AF_INET6);
    one(SYS_write, six, "six", 3);
    EXPECT_EQ(take(one, four), "four from 127.0.0.1:7000");
    EXPECT_EQ(take(one, six), "six from 0.0.0.1:7000");
}

TEST_F(UdpTest, TheHopLimitOfIpv6ReachesTheReceiver) {
    const long sender = bound(one, {}, AF_INET6);
    const long receiver = bound(two, {0, 7002}, AF_INET6);
    set(two, receiver, IPPROTO_IPV6, IPV6_RECVHOPLIMIT, 1);
    use(one, SYS_connect, sender, {TcpAddress::kLoopbackOfIpv6, 7002}, AF_INET6);
    const std::string sent = Ancillary{IPPROTO_IPV6, IPV6_HOPLIMIT, bytes_of_value(200)}.bytes();
    std::string item = sent;
    msghdr message{nullptr, 0, nullptr, 0, item.data(), item.size(), 0};
    EXPECT_EQ(one(SYS_sendmsg, sender, &message, 0), 0);
    deliver();
    std::ranges::fill(item, 0);
    EXPECT_EQ(two(SYS_recvmsg, receiver, &message, 0), 0);
    EXPECT_EQ(item, sent);
}

}  // namespace
}  // namespace wavetank
