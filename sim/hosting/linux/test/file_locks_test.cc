// The locks of several processes. real_linux_test.cc covers those of one.
#include "sim/hosting/linux/test/test_host.h"

namespace wavetank {
namespace {

struct FileLocksTest : testing::Test {
    long open() { return host(SYS_openat, AT_FDCWD, "db", O_RDWR | O_CREAT, 0644); }
    SystemCall call_of(uint32_t process, int command, struct flock& range) const {
        return {SYS_fcntl, {file, command, as_argument(&range)}, process};
    }
    long lock(uint32_t process, short type, int64_t begin, int64_t size, int command = F_SETLK) {
        asked = {type, SEEK_SET, begin, size, 0};
        return host.finish(call_of(process, command, asked));
    }

    TcpDirectory directory;
    TestHost host{directory, 1, 1};
    const long file = open();
    struct flock asked {};
};

TEST_F(FileLocksTest, AProcessOwnsItsRanges) {
    ASSERT_EQ(lock(1, F_WRLCK, 0, 10) + lock(1, F_WRLCK, 10, 20) + lock(1, F_RDLCK, 20, 5), 0);
    EXPECT_EQ(lock(2, F_RDLCK, 19, 2), -EAGAIN);
    EXPECT_EQ(lock(2, F_RDLCK, 20, 5) + lock(2, F_WRLCK, 30, 0), 0);
    EXPECT_EQ(lock(1, F_WRLCK, 20, 1), -EAGAIN);
    lock(2, F_RDLCK, 5, 1, F_GETLK);
    EXPECT_EQ(std::tuple(asked.l_type, asked.l_start, asked.l_len, asked.l_pid),
              std::tuple(F_WRLCK, 0, 20, 1));
}

TEST_F(FileLocksTest, AnyCloseByTheOwnerReleasesThem) {
    lock(1, F_WRLCK, 0, 0);
    SystemCall waits = call_of(2, F_SETLKW, asked);
    EXPECT_EQ(host.finish({SYS_close, {open()}, 3}), 0);
    ASSERT_EQ(host.calls->call(waits), kCallWaits);
    host.woken.clear();
    EXPECT_EQ(host.finish({SYS_close, {open()}, 1}), 0);
    EXPECT_TRUE(std::ranges::contains(host.woken, waits.awaited));
    EXPECT_EQ(host.calls->call(waits), 0);
    EXPECT_EQ(lock(1, F_RDLCK, 0, 1), -EAGAIN);
}

TEST_F(FileLocksTest, AWaitThatWouldNeverEndIsRefused) {
    lock(1, F_WRLCK, 1, 1);
    lock(2, F_WRLCK, 2, 1);
    struct flock second = asked;
    SystemCall waits = call_of(1, F_SETLKW, second);
    ASSERT_EQ(host.calls->call(waits), kCallWaits);
    EXPECT_EQ(lock(2, F_WRLCK, 1, 1, F_SETLKW), -EDEADLK);
    waits.number = SYS_getuid;  // this cancels it
    host.calls->call(waits);
    EXPECT_EQ(lock(2, F_WRLCK, 1, 1, F_SETLKW), kCallWaits);
}

}  // namespace
}  // namespace wavetank
