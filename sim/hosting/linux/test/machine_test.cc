// What a server learns about its machine. The real Linux has other answers, so these are fixed.
#include <fcntl.h>
#include <gmock/gmock.h>
#include <linux/rtnetlink.h>
#include <netinet/in.h>

#include "sim/hosting/linux/test/test_host.h"

namespace wavetank {
namespace {

using namespace std::string_literals;
using testing::EndsWith;
using testing::HasSubstr;
using testing::StartsWith;

struct MachineTest : testing::Test {
    long open(const std::string& path, int flags = O_RDONLY) {
        return host(SYS_openat, AT_FDCWD, path.c_str(), flags, 0644);
    }
    std::string rest_of(long descriptor) {
        std::string text(10000, '\0');
        const long size = host(SYS_read, descriptor, text.data(), text.size());
        return size < 0 ? std::to_string(size) : text.substr(0, static_cast<std::size_t>(size));
    }
    std::string target_of(const std::string& path) {
        std::string text(100, '\0');
        const long size = host(SYS_readlinkat, AT_FDCWD, path.c_str(), text.data(), text.size());
        return size < 0 ? std::to_string(size) : text.substr(0, static_cast<std::size_t>(size));
    }
    long send_datagram(long socket, uint16_t port, const std::string& bytes) {
        const sockaddr_in to{AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
        return host(SYS_sendto, socket, bytes.data(), bytes.size(), 0, &to, sizeof to);
    }

    TcpDirectory directory{.servers = 3};
    TestHost host{directory, 2, 1};
};

TEST_F(MachineTest, EachSpellingOfAPathFindsItsFile) {
    host(SYS_symlinkat, "/etc", AT_FDCWD, "settings");
    for (const char* path :
         {"/etc/hosts", "//etc/hosts", "/etc/../etc/./hosts", "../etc/hosts", "settings/hosts"})
        EXPECT_THAT(rest_of(open(path)), EndsWith("10.0.0.3 server3\n")) << path;
    EXPECT_THAT(rest_of(open("/usr/../etc/passwd")), HasSubstr("root:"));
    EXPECT_EQ(open("/etc/no such file"), -ENOENT);
}

TEST_F(MachineTest, TheUsualFoldersAreOnTheDisk) {
    for (const std::string folder :
         {"/var/tmp", "/var/lib", "/var/log", "/home", "/etc", "/usr/share"}) {
        ASSERT_EQ(host(SYS_write, open(folder + "/raft", O_WRONLY | O_CREAT), "x", 1), 1) << folder;
        host(SYS_sync);
        host.restart();
        EXPECT_EQ(rest_of(open(folder + "/raft")), "x") << folder;
    }
}

TEST_F(MachineTest, AFileOfTheKernelIsAnsweredOrNotSimulated) {
    EXPECT_THAT(rest_of(open("/proc/meminfo")), StartsWith("MemTotal:"));
    EXPECT_THAT(rest_of(open("/proc/self/stat")), StartsWith(target_of("/proc/self") + " ("));
    EXPECT_EQ(rest_of(open("/sys/devices/system/cpu/online")), "0-3\n");
    EXPECT_EQ(target_of("/proc/self/cwd"), "/data");
    for (const char* path : {"/proc/self/maps", "/proc/self/exe", "/proc/net/tcp"})
        EXPECT_EQ(open(path), kCallNotSimulated) << path;
    for (const char* path : {"/proc/77/stat", "/proc/self/fd/77", "/sys/fs/cgroup/cpu.max"})
        EXPECT_EQ(open(path), -ENOENT) << path;
}

TEST_F(MachineTest, ADescriptorHasALinkWhileItIsOpen) {
    const long file = open("log", O_RDWR | O_CREAT);
    const std::string link = "/dev/fd/" + std::to_string(file);
    EXPECT_EQ(target_of(link), "/data/log");
    host(SYS_close, file);
    EXPECT_EQ(target_of(link), std::to_string(-ENOENT));
}

TEST_F(MachineTest, OnlyAPowerCutChangesTheIdOfTheBoot) {
    const auto boot = [&] { return rest_of(open("/proc/sys/kernel/random/boot_id")); };
    const std::string first = boot();
    host.kill();
    EXPECT_EQ(boot(), first);
    host.restart();
    EXPECT_NE(boot(), first);
}

TEST_F(MachineTest, TheFileOfAUnixSocketOutlivesItsProcess) {
    const sockaddr address{AF_UNIX, "admin"};
    const auto use = [&](long number) {
        return host(number, host(SYS_socket, AF_UNIX, SOCK_STREAM, 0), &address, sizeof address);
    };
    EXPECT_EQ(use(SYS_bind), 0);
    host.kill();
    EXPECT_EQ(use(SYS_bind), -EADDRINUSE);
    EXPECT_EQ(use(SYS_connect), -ECONNREFUSED);
}

TEST_F(MachineTest, TheNameServerKnowsOnlyTheServers) {
    const long socket = host(SYS_socket, AF_INET, SOCK_DGRAM | SOCK_NONBLOCK, 0);
    const auto query = [](const std::string& name, char type) {
        return "id\1\0\0\1\0\0\0\0\0\0"s + name + "\0\0"s + type + "\0\1"s;
    };
    send_datagram(socket, 53, query("\7Server3", 1));
    EXPECT_THAT(rest_of(socket), AllOf(StartsWith("id\x85\x80\0\1\0\1"s), EndsWith("\x0a\0\0\3"s)));
    send_datagram(socket, 53, query("\11localhost", 28));
    EXPECT_THAT(rest_of(socket), StartsWith("id\x85\x80\0\1\0\0"s));
    send_datagram(socket, 53, query("\4_tcp\7server1", 33));
    EXPECT_THAT(rest_of(socket), StartsWith("id\x85\x83"));
    EXPECT_EQ(send_datagram(socket, 53, query("\7server4", 1)), kCallNotSimulated);
    EXPECT_EQ(send_datagram(socket, 7000, query("\7server1", 1)), kCallNotSimulated);
}

TEST_F(MachineTest, NetlinkListsTheOwnAddressesAndNoRoute) {
    const long socket = host(SYS_socket, AF_NETLINK, SOCK_RAW | SOCK_NONBLOCK, NETLINK_ROUTE);
    const nlmsghdr request{sizeof request, RTM_GETADDR, NLM_F_REQUEST | NLM_F_DUMP, 1, 0};
    host(SYS_write, socket, &request, sizeof request);
    EXPECT_THAT(rest_of(socket), HasSubstr("\x7f\0\0\1"s));
    EXPECT_THAT(rest_of(socket), HasSubstr("\x0a\0\0\2"s));
    EXPECT_EQ(value_in<nlmsghdr>(rest_of(socket)).nlmsg_type, NLMSG_DONE);
    const nlmsghdr for_routes{sizeof for_routes, RTM_GETROUTE, NLM_F_REQUEST | NLM_F_DUMP, 2, 0};
    host(SYS_write, socket, &for_routes, sizeof for_routes);
    EXPECT_EQ(value_in<nlmsghdr>(rest_of(socket)).nlmsg_type, NLMSG_DONE);
}

}  // namespace
}  // namespace wavetank
