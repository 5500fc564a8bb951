// Two servers on a network that loses, repeats and reorders messages.
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/timerfd.h>

#include "sim/hosting/linux/test/test_host.h"

namespace wavetank {
namespace {

struct TwoServers {
    explicit TwoServers(uint64_t its_seed = 1) : seed(its_seed) {}

    static sockaddr_in address_of(uint32_t ip) { return {AF_INET, htons(7000), {htonl(ip)}, {}}; }
    static long listen(TestHost& host) {
        const long socket = host(SYS_socket, AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
        const sockaddr_in any = address_of(0);
        EXPECT_EQ(host(SYS_bind, socket, &any, sizeof any) + host(SYS_listen, socket, 1), 0);
        return socket;
    }
    long connect(uint32_t ip = TcpAddress::kServers + 2) {
        const long socket = one(SYS_socket, AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
        const sockaddr_in to = address_of(ip);
        EXPECT_EQ(one(SYS_connect, socket, &to, sizeof to), -EINPROGRESS);
        return socket;
    }
    // It probes after 1 s, and gives up 2 s later.
    void keep_alive(long socket) {
        for (const auto& [level, name, value] :
             {std::tuple<int, int, int>(SOL_SOCKET, SO_KEEPALIVE, 1),
              {IPPROTO_TCP, TCP_KEEPIDLE, 1},
              {IPPROTO_TCP, TCP_KEEPINTVL, 1},
              {IPPROTO_TCP, TCP_KEEPCNT, 2}})
            EXPECT_EQ(one(SYS_setsockopt, socket, level, name, &value, sizeof value), 0);
    }
    long read_byte(long socket) {
        char byte = 0;
        return one(SYS_read, socket, &byte, 1);
    }
    // Each millisecond, up to three messages of each server arrive or are lost.
    void run(int millis) {
        for (; millis > 0; --millis) {
            for (const auto& [from, to] : {std::pair(&one, &two), {&two, &one}}) {
                from->clock = from->clock + milliseconds(1);
                if (from->calls->next_timer() <= from->clock) from->calls->on_time();
                from->calls->end_event();
                for (int left = 3; left > 0 && !from->sent.empty(); --left) {
                    if (is_rough)
                        std::swap(from->sent.front(), from->sent[draw(from->sent.size())]);
                    const uint64_t fate = is_rough ? draw(8) : 2;
                    if (fate > 0 && !is_cut)
                        to->calls->receive(from == &one ? 1 : 2, from->sent.front().second);
                    if (fate != 1) from->sent.pop_front();
                }
            }
        }
    }
    uint64_t draw(uint64_t bound) { return below(seed = mix(seed, 3), bound); }

    uint64_t seed;
    bool is_rough = false;
    bool is_cut = false;
    TcpDirectory directory{.servers = 2};
    TestHost one{directory, 1, 1};
    TestHost two{directory, 2, 2};
};

TEST(Tcp, BytesArriveOnceAndInOrder) {
    for (uint64_t seed = 1; seed <= 10; ++seed) {
        TwoServers both(seed);
        both.is_rough = true;
        const long listener = TwoServers::listen(both.two);
        const long writer = both.connect();
        std::string all(seed == 1 ? 2'500'000 : 100'000, '\0');  // the first fills both buffers
        for (std::size_t i = 0; i < all.size(); i += 97) all[i] = static_cast<char>(mix(seed, i));
        std::string got;
        std::string piece(1 << 16, '\0');
        long reader = -1;
        long count = -1;
        for (std::size_t written = 0, step = 0; count != 0 && step < 20'000; ++step, both.run(1)) {
            const long more = both.one(SYS_write, writer, &all[written],
                                       std::min(all.size() - written, 1 + both.draw(40'000)));
            if (more > 0) written += static_cast<std::size_t>(more);
            if (more > 0 && written == all.size()) both.one(SYS_close, writer);
            if (reader < 0) reader = both.two(SYS_accept4, listener, 0, 0, SOCK_NONBLOCK);
            if (step > 1000) count = both.two(SYS_read, reader, piece.data(), piece.size());
            if (count > 0) got.append(piece.data(), static_cast<std::size_t>(count));
        }
        EXPECT_EQ(count, 0) << seed;
        EXPECT_TRUE(got == all) << seed;
    }
}

TEST(Tcp, TheCommandMachineIsAClientAndNoPeer) {
    TcpDirectory directory{.servers = 1};
    TestHost server(directory, 1, 1);
    TestHost commands(directory, kCommandMachine, 2);
    const auto pass = [](TestHost& from, TestHost& to) {
        const Tcp::Traffic traffic = from.calls->end_event();
        for (const auto& [receiver, message] : std::exchange(from.sent, {})) {
            EXPECT_EQ(receiver, to.files.options().server);
            to.calls->receive(from.files.options().server, message);
        }
        return traffic;
    };
    const auto connect = [](TestHost& host, uint32_t ip) {
        const sockaddr_in to = TwoServers::address_of(ip);
        const long socket = host(SYS_socket, AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
        EXPECT_EQ(host(SYS_connect, socket, &to, sizeof to), -EINPROGRESS);
        return socket;
    };
    const long listener = TwoServers::listen(server);
    EXPECT_EQ(commands(SYS_write, connect(commands, TcpAddress::kLoopback), "x", 1), -ECONNREFUSED);
    const long client = connect(commands, TcpAddress::kServers + 1);
    pass(commands, server);
    pass(server, commands);
    EXPECT_EQ(commands(SYS_write, client, "x", 1), 1);
    pass(commands, server);
    sockaddr_in from{};
    socklen_t size = sizeof from;
    EXPECT_EQ(server(SYS_write, server(SYS_accept4, listener, &from, &size, 0), "y", 1), 1);
    EXPECT_EQ(text_of_ip(ntohl(from.sin_addr.s_addr)), "10.1.0.1");
    connect(server, TcpAddress::kServers + kCommandMachine);
    EXPECT_FALSE(pass(server, commands).sends);
    EXPECT_EQ(commands(SYS_read, client, &from, sizeof from), 1);
}

TEST(Tcp, AListenerHasOnlyWhatItHasAskedFor) {
    TwoServers both;
    TestHost& host = both.two;
    const auto bind = [&](long socket, uint32_t ip, int family) {
        const std::string raw = raw_address({ip, 7000}, family);
        return host(SYS_bind, socket, raw.data(), raw.size());
    };
    const long six = host(SYS_socket, AF_INET6, SOCK_STREAM, 0);
    const long late = host(SYS_socket, AF_INET, SOCK_STREAM, 0);
    const int on = 1;
    host(SYS_setsockopt, six, IPPROTO_IPV6, IPV6_V6ONLY, &on, sizeof on);
    EXPECT_EQ(bind(late, TcpAddress::kServers + 1, AF_INET), -EADDRNOTAVAIL);
    EXPECT_EQ(bind(late, 0, AF_INET) + bind(six, 0, AF_INET6) + host(SYS_listen, six, 1), 0);
    const long client = both.connect();
    both.run(5);
    EXPECT_EQ(both.read_byte(client), -ECONNREFUSED);
    TwoServers::listen(host);
    EXPECT_EQ(host(SYS_listen, late, 1), -EADDRINUSE);
}

TEST(Tcp, AfterAPowerCutOnlyAWriteOrKeepaliveEndsAConnection) {
    TwoServers both;
    TwoServers::listen(both.two);
    const long idle = both.connect();
    const long probing = both.connect();
    both.keep_alive(probing);
    both.run(5000);
    both.two.restart();
    EXPECT_EQ(both.read_byte(probing), -EAGAIN);
    both.run(1010);
    EXPECT_EQ(both.read_byte(probing), -ECONNRESET);
    both.run(130'000);
    EXPECT_EQ(both.read_byte(idle), -EAGAIN);
    EXPECT_EQ(both.one(SYS_write, idle, "x", 1), 1);
    const long refused = both.connect();
    both.run(5);
    EXPECT_EQ(both.read_byte(idle), -ECONNRESET);
    EXPECT_EQ(both.read_byte(refused), -ECONNREFUSED);
}

TEST(Tcp, KeepaliveGivesUpAfterItsProbes) {
    TwoServers both;
    TwoServers::listen(both.two);
    const long socket = both.connect();
    both.keep_alive(socket);
    both.run(10);
    both.is_cut = true;
    both.run(2900);
    EXPECT_EQ(both.read_byte(socket), -EAGAIN);
    both.run(200);
    EXPECT_EQ(both.read_byte(socket), -ETIMEDOUT);
}

TEST(Tcp, TheKernelClosesTheConnectionsOfAKilledProcess) {
    for (const bool is_cut : {false, true}) {
        TwoServers both;
        const long listener = TwoServers::listen(both.two);
        const long orderly = both.connect();
        const long unread = both.connect();
        const long in_backlog = both.connect();
        both.run(10);
        for (int left = 2; left > 0; --left) both.two(SYS_accept4, listener, 0, 0, 0);
        both.one(SYS_write, unread, "x", 1);
        both.run(10);
        both.is_cut = is_cut;
        both.two.kill();
        both.run(500);
        both.is_cut = false;
        if (is_cut) both.run(100);
        EXPECT_EQ(both.read_byte(orderly), 0);
        EXPECT_EQ(both.read_byte(unread), -ECONNRESET);
        EXPECT_EQ(both.read_byte(in_backlog), -ECONNRESET);
        EXPECT_EQ(both.two.calls->next_timer(), Instant::never());
        EXPECT_EQ(both.one(SYS_write, orderly, "x", 1), 1);
        if (is_cut) both.run(5);
        EXPECT_EQ(both.one(SYS_write, orderly, "x", 1), -EPIPE);
    }
}

TEST(Tcp, SmallBuffersMakeWritesShortAndSurviveLostWindows) {
    for (uint64_t seed = 1; seed <= 20; ++seed) {
        TwoServers both(seed);
        both.is_rough = true;
        const int asked = 4096;
        const long listener = TwoServers::listen(both.two);
        const long writer = both.connect();
        both.two(SYS_setsockopt, listener, SOL_SOCKET, SO_RCVBUF, &asked, sizeof asked);
        both.one(SYS_setsockopt, writer, SOL_SOCKET, SO_SNDBUF, &asked, sizeof asked);
        both.run(1000);
        const long reader = both.two(SYS_accept4, listener, 0, 0, SOCK_NONBLOCK);
        std::string bytes(100'000, 'x');
        for (int round = 0; round < 10; ++round) {
            for (int part = 0; part < 2; ++part, both.run(500))
                ASSERT_EQ(both.one(SYS_write, writer, bytes.data(), bytes.size()), 2 * asked)
                    << seed;
            ASSERT_EQ(both.one(SYS_write, writer, bytes.data(), bytes.size()), -EAGAIN) << seed;
            for (int part = 0; part < 2; ++part, both.run(500))
                ASSERT_EQ(both.two(SYS_read, reader, bytes.data(), bytes.size()), 2 * asked)
                    << seed;
        }
    }
}

TEST(Tcp, OnlyAnUnguardedWriteRaisesSigpipe) {
    EXPECT_TRUE(raises_sigpipe({SYS_write}, -EPIPE));
    EXPECT_TRUE(raises_sigpipe({SYS_sendto, {3, 0, 1, MSG_DONTWAIT}}, -EPIPE));
    EXPECT_FALSE(raises_sigpipe({SYS_write}, -ECONNRESET));
    EXPECT_FALSE(raises_sigpipe({SYS_sendto, {3, 0, 1, MSG_NOSIGNAL}}, -EPIPE));
    EXPECT_FALSE(raises_sigpipe({SYS_sendmsg, {3, 0, MSG_NOSIGNAL}}, -EPIPE));
}

TEST(Clocks, OnlyTimesOfTheWallClockFollowItsStep) {
    TwoServers both;
    TestHost& host = both.one;
    timespec wall{};
    host(SYS_clock_gettime, CLOCK_REALTIME, &wall);
    const itimerspec soon{{}, {2, 0}};
    const itimerspec at{{}, {wall.tv_sec + 2, 0}};
    std::array<long, 3> timers{};
    for (long& each : timers) each = host(SYS_timerfd_create, CLOCK_REALTIME, TFD_NONBLOCK);
    host(SYS_timerfd_settime, timers[0], 0, &soon, 0);
    host(SYS_timerfd_settime, timers[1], TFD_TIMER_ABSTIME, &at, 0);
    host(SYS_timerfd_settime, timers[2], TFD_TIMER_ABSTIME | TFD_TIMER_CANCEL_ON_SET, &at, 0);
    SystemCall sleep{SYS_clock_nanosleep,
                     {CLOCK_REALTIME, TIMER_ABSTIME, as_argument(&at.it_value)}};
    ASSERT_EQ(host.calls->call(sleep), kCallWaits);
    host.step = seconds(-1);
    host.calls->on_time();
    EXPECT_GT(std::ranges::count(host.woken, sleep.awaited), 0);
    uint64_t count = 0;
    EXPECT_EQ(host(SYS_read, timers[2], &count, 8), -ECANCELED);
    both.run(2000);
    EXPECT_EQ(host(SYS_read, timers[0], &count, 8), 8);
    EXPECT_EQ(host(SYS_read, timers[1], &count, 8), -EAGAIN);
    EXPECT_EQ(host.calls->call(sleep), kCallWaits);
    both.run(1000);
    EXPECT_EQ(host(SYS_read, timers[1], &count, 8), 8);
    EXPECT_EQ(host.calls->call(sleep), 0);
    struct stat status {};
    host(SYS_fstat, host(SYS_openat, AT_FDCWD, "a", O_CREAT, 0644), &status);
    EXPECT_EQ(status.st_mtim.tv_sec, wall.tv_sec + 2);
}

TEST(Tcp, OnlyAUserTimeoutEndsAConnectionInAShortPartition) {
    TwoServers both;
    TwoServers::listen(both.two);
    const long patient = both.connect();
    const long hasty = both.connect();
    const int millis = 300;
    both.one(SYS_setsockopt, hasty, IPPROTO_TCP, TCP_USER_TIMEOUT, &millis, sizeof millis);
    both.run(10);
    both.is_cut = true;
    for (const long socket : {patient, hasty}) both.one(SYS_write, socket, "x", 1);
    both.run(2000);
    EXPECT_EQ(both.one(SYS_write, patient, "x", 1), 1);
    EXPECT_EQ(both.one(SYS_write, hasty, "x", 1), -ETIMEDOUT);
}

TEST(Tcp, ALocalPortLeadsToItsOnlyListener) {
    TwoServers both;
    const long other = TwoServers::listen(both.two);
    both.connect(TcpAddress::kLoopback);
    both.run(10);
    EXPECT_GT(both.two(SYS_accept4, other, 0, 0, 0), 0);
    const long own = TwoServers::listen(both.one);
    both.connect(TcpAddress::kLoopback);
    EXPECT_GT(both.one(SYS_accept4, own, 0, 0, 0), 0);
    const sockaddr_in outside = TwoServers::address_of(0xc0000201);
    EXPECT_EQ(both.one(SYS_connect, both.one(SYS_socket, AF_INET, SOCK_STREAM, 0), &outside,
                       sizeof outside),
              kCallNotSimulated);
}

TEST(Tcp, ABlockingCallToItselfDoesNotWaitForWhatHasHappened) {
    TwoServers both;
    TwoServers::listen(both.one);
    const long socket = both.one(SYS_socket, AF_INET, SOCK_STREAM, 0);
    const sockaddr_in own = TwoServers::address_of(TcpAddress::kLoopback);
    EXPECT_EQ(both.one(SYS_connect, socket, &own, sizeof own), 0);
    const std::string bytes((1 << 20) + 1, 'x');
    EXPECT_EQ(both.one(SYS_write, socket, bytes.data(), bytes.size()), std::ssize(bytes));
}

TEST(Tcp, AnotherLoopbackAddressIsNotTheOwnListener) {
    TwoServers both;
    const sockaddr_in own = TwoServers::address_of(TcpAddress::kLoopback);
    const long listener = both.one(SYS_socket, AF_INET, SOCK_STREAM, 0);
    EXPECT_EQ(both.one(SYS_bind, listener, &own, sizeof own) + both.one(SYS_listen, listener, 1),
              0);
    EXPECT_EQ(both.one(SYS_write, both.connect(TcpAddress::kLoopback + 1), "x", 1), -ECONNREFUSED);
}

TEST(Tcp, AnOrderlyCloseStaysWithoutAnError) {
    TwoServers both;
    const long listener = TwoServers::listen(both.two);
    pollfd reader{static_cast<int>(both.connect()), POLLIN, 0};
    both.run(10);
    both.two(SYS_close, both.two(SYS_accept4, listener, 0, 0, 0));
    both.run(1000);
    EXPECT_EQ(both.one(SYS_ppoll, &reader, 1, 0), 1);
    EXPECT_EQ(reader.revents, POLLIN);
}

TEST(Tcp, AWaitEndsByItsEventOrItsTimeout) {
    TwoServers both;
    const long listener = TwoServers::listen(both.two);
    const long socket = both.connect();
    both.run(10);
    both.two(SYS_accept4, listener, 0, 0, 0);
    const std::string bytes(1 << 20, 'x');
    EXPECT_EQ(both.one(SYS_write, socket, bytes.data(), bytes.size()), std::ssize(bytes));
    pollfd writer{static_cast<int>(socket), POLLOUT, 0};
    SystemCall poll{SYS_ppoll, {as_argument(&writer), 1}};
    ASSERT_EQ(both.one.calls->call(poll), kCallWaits);
    both.one.woken.clear();
    both.run(10);
    EXPECT_GT(std::ranges::count(both.one.woken, poll.awaited), 0);
    EXPECT_EQ(both.one.calls->call(poll), 1);

    const timeval patience{0, 5000};
    both.two(SYS_setsockopt, listener, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
    both.two(SYS_fcntl, listener, F_SETFL, 0);
    SystemCall accept{SYS_accept4, {listener}};
    EXPECT_EQ(both.two.calls->call(accept), kCallWaits);
    EXPECT_EQ(accept.deadline, both.two.clock + milliseconds(5));
    both.run(5);
    EXPECT_EQ(both.two.calls->call(accept), -EAGAIN);
}

TEST(Tcp, AnEdgeIsReportedOnceForEachArrivalAndExpiry) {
    TwoServers both;
    const long listener = TwoServers::listen(both.two);
    const long writer = both.connect();
    both.run(10);
    const long epoll = both.two(SYS_epoll_create1, 0);
    const long timer = both.two(SYS_timerfd_create, CLOCK_MONOTONIC, 0);
    epoll_event event{EPOLLIN | EPOLLET, {}};
    for (const long each : {both.two(SYS_accept4, listener, 0, 0, 0), timer})
        both.two(SYS_epoll_ctl, epoll, EPOLL_CTL_ADD, each, &event);
    const auto edges = [&] { return both.two(SYS_epoll_pwait, epoll, &event, 1, 0); };
    for (int round = 0; round < 4; ++round) {
        const itimerspec soon{{}, {0, 5'000'000}};
        round % 2 == 0 ? both.one(SYS_write, writer, "x", 1)
                       : both.two(SYS_timerfd_settime, timer, 0, &soon, 0);
        EXPECT_EQ(edges(), 0);
        both.run(10);
        EXPECT_EQ(edges(), 1);
        EXPECT_EQ(edges(), 0);
    }
}

TEST(Tcp, WordsNameConnectionsAndDataButNoAcknowledgements) {
    TwoServers both;
    TwoServers::listen(both.two);
    const auto next_words = [&](TestHost& host, std::string_view of_adapter = "") {
        host.calls->end_event();
        std::string words = words_of_sockets(
            host.sent.back().second, [&](std::string_view) { return std::string(of_adapter); });
        both.run(1);
        return words;
    };
    const long socket = both.connect();
    EXPECT_EQ(next_words(both.one), "connects to port 7000");
    EXPECT_EQ(next_words(both.one), "");
    both.one(SYS_write, socket, "\1\2POST /vote\r\n", 14);
    EXPECT_EQ(next_words(both.one), "14 bytes with 'POST /vote'");
    both.one(SYS_write, socket, "x", 1);
    both.one(SYS_close, socket);
    EXPECT_EQ(next_words(both.one, "Vote{}"), "Vote{}; closes a connection");
}

}  // namespace
}  // namespace wavetank
