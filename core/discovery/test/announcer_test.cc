// Announcers and clients with real sockets on this machine. Other clusters may be announced on it
// at the same time, so the names contain the process id.
#include "core/discovery/announcer.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <thread>

#include "core/discovery/search.h"

namespace wavetank {
namespace {

using testing::Contains;

constexpr Duration kPatience = seconds(20);

ClusterId number_of(uint32_t cluster) {
    return ClusterId(uint64_t{static_cast<uint32_t>(::getpid())} << 8 | cluster);
}

Announcement about(uint32_t cluster, const std::string& name) {
    return {.cluster = number_of(cluster),
            .name = name + "-" + std::to_string(::getpid()),
            .server = ServerId(1),
            .members = {{ServerId(1), {"127.0.0.1", 7001}}}};
}

std::unique_ptr<Announcer> announce(const Announcement& about) {
    auto announcer = Announcer::open({.about = about, .leadership = [] {
                                          return Announcer::Leadership{Term(4), ServerId(1)};
                                      }});
    EXPECT_TRUE(announcer.ok());
    return std::move(announcer.value());
}

std::vector<FoundCluster> find(const std::string& name) {
    std::vector<FoundCluster> found = find_clusters(name, kPatience).value();
    std::erase_if(found, [&](const FoundCluster& each) { return !each.is(name); });
    return found;
}

TEST(Announcer, IsFoundByNameAndNumber) {
    const Announcement orders = about(1, "orders");
    const auto announcer = announce(orders);
    const std::vector<FoundCluster> found = find(orders.name);
    ASSERT_EQ(found.size(), 1U);
    EXPECT_EQ(found[0].about.members, orders.members);
    EXPECT_EQ(found[0].about.term, Term(4));
    EXPECT_EQ(find(std::to_string(orders.cluster.value())).size(), 1U);
}

// Refuses netlink sockets to this thread and those that it starts, as RestrictAddressFamilies of
// systemd does.
bool refuse_netlink() {
    sock_filter rules[] = {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
                           BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_socket, 0, 3),
                           BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, args)),
                           BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, AF_NETLINK, 0, 1),
                           BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EAFNOSUPPORT),
                           BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)};
    const sock_fprog filter = {std::size(rules), rules};
    return ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
           ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) == 0;
}

TEST(Announcer, SaysOnceThatItCannotBroadcastAndStillAnswers) {
    const Announcement orders = about(1, "orders");
    std::vector<std::string> log;
    std::unique_ptr<Announcer> announcer;
    std::thread([&] {
        ASSERT_TRUE(refuse_netlink());
        const auto found = find_clusters(orders.name, kPatience);
        ASSERT_FALSE(found.ok());
        EXPECT_THAT(found.error().message, testing::HasSubstr("AF_NETLINK"));
        auto opened = Announcer::open({.about = orders,
                                       .leadership = [] { return Announcer::Leadership{}; },
                                       .log = [&](const auto& line) { log.push_back(line); }});
        announcer = std::move(opened.value());
    }).join();
    ASSERT_NE(announcer, nullptr);
    EXPECT_EQ(find(orders.name).size(), 1U);
    announcer.reset();
    EXPECT_THAT(log, testing::ElementsAre(testing::HasSubstr("AF_NETLINK")));
}

TEST(Announcer, RefusesWhatNobodyWouldAccept) {
    for (const char* name : {"", "two words", "a\n"}) {
        Announcement wrong = about(1, "");
        wrong.name = name;
        EXPECT_FALSE(Announcer::open({.about = wrong}).ok());
    }
}

TEST(Announcer, WorksOnAfterInvalidDatagrams) {
    const Announcement orders = about(1, "orders");
    const auto announcer = announce(orders);
    const auto socket = UdpSocket::open(false);
    const Endpoint to = find(orders.name).at(0).at;
    const std::string good = encode(Question{.id = 1, .travels = true});
    for (std::size_t size = 0; size <= good.size(); size += 7) {
        socket.value()->send(good.substr(0, size), to);
        socket.value()->send(std::string(size, '\xff'), to);
    }
    EXPECT_EQ(find(orders.name).size(), 1U);
}

// The ping is sent to the first cluster only. The last cluster announces itself, but never replies.
TEST(Announcer, APingVisitsAllClustersAndNamesTheSilentOnes) {
    const auto first = announce(about(1, "first"));
    const auto second = announce(about(2, "second"));
    const Announcement silent = about(3, "silent");
    const auto socket = UdpSocket::open(false);
    const std::vector<FoundCluster> start = find(about(1, "first").name);
    Journey journey;
    while (std::count(journey.silent.begin(), journey.silent.end(), silent.name) == 0) {
        EXPECT_FALSE(socket.value()->broadcast(encode(silent), UdpSocket::Reach::Machine));
        journey = ping_clusters(start).value();
        ASSERT_FALSE(journey.hops.empty());
    }
    EXPECT_EQ(journey.hops[0].name, start[0].about.name);
    EXPECT_EQ(journey.hops[0].from, "");
    EXPECT_EQ(journey.hops[0].leader, ServerId(1));
    const auto hop = std::find_if(journey.hops.begin(), journey.hops.end(), [](const auto& each) {
        return each.name == about(2, "second").name;
    });
    ASSERT_NE(hop, journey.hops.end());
    EXPECT_NE(hop->from, "");
    EXPECT_EQ(std::count(journey.silent.begin(), journey.silent.end(), silent.name), 1);
}

TEST(Announcer, ClustersThatHaveEndedAreSilent) {
    const Announcement orders = about(1, "orders");
    auto announcer = announce(orders);
    const std::vector<FoundCluster> start = find(orders.name);
    announcer.reset();
    const Journey journey = ping_clusters(start).value();
    EXPECT_TRUE(journey.hops.empty());
    EXPECT_THAT(journey.silent, Contains(orders.name));
}

}  // namespace
}  // namespace wavetank
