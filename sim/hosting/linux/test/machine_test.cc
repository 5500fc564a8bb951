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
    // Expects this error, and returns what the call says about it.
    template <class... Values>
    std::string refusal(int error, long number, Values... values) {
        SystemCall call{number, {as_argument(values)...}};
        EXPECT_EQ(host.calls->call(call), -error) << name_of_system_call(number);
        return call.deed;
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

TEST_F(MachineTest, AFileOfTheKernelIsAnsweredOrRefused) {
    EXPECT_THAT(rest_of(open("/proc/meminfo")), StartsWith("MemTotal:"));
    EXPECT_THAT(rest_of(open("/proc/self/stat")), StartsWith(target_of("/proc/self") + " ("));
    EXPECT_EQ(rest_of(open("/sys/devices/system/cpu/online")), "0-3\n");
    EXPECT_EQ(target_of("/proc/self/cwd"), "/data");
    for (const char* path : {"/proc/self/maps", "/proc/self/exe", "/proc/net/tcp"})
        EXPECT_THAT(refusal(ENOENT, SYS_openat, AT_FDCWD, path, O_RDONLY), HasSubstr("/proc/"));
    for (const char* path : {"/proc/77/stat", "/proc/self/fd/77", "/sys/fs/cgroup/cpu.max"})
        EXPECT_EQ(refusal(ENOENT, SYS_openat, AT_FDCWD, path, O_RDWR | O_CREAT), "");
    EXPECT_THAT(refusal(EACCES, SYS_openat, AT_FDCWD, "/proc/sys/vm/swappiness", O_WRONLY),
                HasSubstr("swappiness"));
    EXPECT_EQ(host(SYS_write, open("/proc/self/task/77/comm", O_RDWR), "worker", 6), 6);
    EXPECT_EQ(rest_of(open("/proc/self/task/77/comm")), "worker\n");
    EXPECT_EQ(rest_of(open("/proc/self/task/78/comm")), "server\n");
}

TEST_F(MachineTest, ARefusalNamesItsFeatureUnlessItIsUsual) {
    const long file = open("log", O_RDWR | O_CREAT);
    const long socket = host(SYS_socket, AF_INET, SOCK_STREAM, 0);
    const int two = 2;
    EXPECT_EQ(refusal(ENOTTY, SYS_ioctl, 1, 0x802c542a, 0), "");  // TCGETS2
    EXPECT_THAT(refusal(ENOTTY, SYS_ioctl, socket, SIOCGIFTXQLEN, 0), HasSubstr("ioctl"));
    EXPECT_THAT(refusal(EINVAL, SYS_fcntl, file, F_SETLEASE, 0), HasSubstr("fcntl"));
    EXPECT_THAT(refusal(ENOPROTOOPT, SYS_setsockopt, socket, SOL_SOCKET, SO_RCVLOWAT, &two, 4),
                HasSubstr("option"));
    EXPECT_EQ(refusal(ENOPROTOOPT, SYS_setsockopt, socket, SOL_SOCKET, SO_ZEROCOPY, &two, 4), "");
    EXPECT_THAT(refusal(EAFNOSUPPORT, SYS_socket, AF_PACKET, SOCK_RAW, 0), HasSubstr("family"));
    EXPECT_THAT(refusal(EOPNOTSUPP, SYS_fallocate, file, FALLOC_FL_COLLAPSE_RANGE, 0, 1),
                HasSubstr("fallocate"));
    EXPECT_THAT(refusal(EPERM, SYS_fchownat, AT_FDCWD, "log", 0, 0, 0), HasSubstr("right"));
    EXPECT_EQ(refusal(ENXIO, SYS_openat, AT_FDCWD, "/dev/tty", O_WRONLY | O_CREAT), "");
    EXPECT_THAT(refusal(ENODEV, SYS_openat, AT_FDCWD, "/dev/ptmx", O_RDWR), HasSubstr("terminal"));
    const int64_t negative = -1;
    EXPECT_EQ(refusal(EINVAL, SYS_sendfile, socket, file, &negative, 1), "");
    EXPECT_THAT(refusal(ENOSYS, SYS_inotify_init1, 0), HasSubstr("inotify"));
    EXPECT_THAT(refusal(EINVAL, SYS_prctl, 22, 0), HasSubstr("prctl"));
}

TEST_F(MachineTest, TheFirstEndOfAFifoWaitsForTheOtherSide) {
    host(SYS_mknodat, AT_FDCWD, "fifo", S_IFIFO | 0600, 0);
    SystemCall reader{SYS_openat, {AT_FDCWD, as_argument("fifo"), O_RDONLY}};
    ASSERT_EQ(host.calls->call(reader), kCallWaits);
    const long writer = open("fifo", O_WRONLY);
    EXPECT_THAT(host.woken, testing::Contains(reader.awaited));
    host(SYS_write, writer, "x", 1);
    host(SYS_close, writer);
    EXPECT_EQ(rest_of(host.calls->call(reader)), "x");
}

TEST_F(MachineTest, WhatIsSetIsReadBack) {
    rlimit limit{100, 200};
    EXPECT_EQ(host(SYS_setrlimit, RLIMIT_NOFILE, &limit), 0);
    limit.rlim_max = 300;
    EXPECT_EQ(host(SYS_setrlimit, RLIMIT_NOFILE, &limit), -EPERM);
    host(SYS_getrlimit, RLIMIT_NOFILE, &limit);
    EXPECT_EQ(limit.rlim_max, 200U);
    host(SYS_setpriority, PRIO_PROCESS, 0, 5);
    EXPECT_EQ(host(SYS_getpriority, PRIO_PROCESS, 0), 15);
    const timespec times[] = {{11, 0}, {22, 0}};
    struct stat status {};
    host(SYS_utimensat, AT_FDCWD, ".", &times, 0);
    host(SYS_newfstatat, AT_FDCWD, ".", &status, 0);
    EXPECT_EQ(std::pair(status.st_atime, status.st_mtime), std::pair(11L, 22L));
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
    send_datagram(socket, 7000, query("\7server1", 1));
    EXPECT_EQ(rest_of(socket), std::to_string(-EAGAIN));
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
