#include "sim/hosting/linux/call_table.h"

#include <sys/mman.h>

#include "sim/hosting/linux/test/test_host.h"

namespace wavetank {
namespace {

// Arguments with which the call reaches its code, and changes no real memory.
SystemCall example_of(long number, long file, char* zeros) {
    SystemCall call{number};
    const CallShape shape = shape_of(number, 0);
    for (std::size_t i = 0; i < call.arguments.size(); ++i) {
        const Argument::Kind kind = shape.arguments[i].kind;
        const bool may_point = !shape.is_plain() && shape.group != CallGroup::Memory &&
                               shape.group != CallGroup::Transfer;
        if (kind == Argument::Kind::Descriptor || kind == Argument::Kind::Folder) {
            call.arguments[i] = file;
        } else if (kind > Argument::Kind::Folder || may_point ||
                   (i > 0 && shape.arguments[i - 1].kind == Argument::Kind::Address)) {
            call.arguments[i] = as_argument(zeros);
        }
    }
    return call;
}

TEST(CallTable, HasExactlyTheCallsThatAreAnswered) {
    // Its lower half is zero, so its address also serves as a number of 32 bits.
    constexpr std::size_t kFourGiB = std::size_t{1} << 32;
    void* const room = ::mmap(nullptr, 2 * kFourGiB, PROT_NONE,
                              MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    ASSERT_NE(room, MAP_FAILED);
    char* const zeros = static_cast<char*>(room) +
                        (kFourGiB - reinterpret_cast<uintptr_t>(room) % kFourGiB) % kFourGiB;
    ASSERT_EQ(::mprotect(zeros, 4096, PROT_READ | PROT_WRITE), 0);
    int answered = 0;
    for (long number = 0; number < 512; ++number) {
        SystemCall general{number};
        generalize(general);
        const CallGroup group = shape_of(general.number, 0).group;
        if (general.number != number)
            EXPECT_NE(group, CallGroup::Unknown) << name_of_system_call(number);
        TcpDirectory directory;
        TestHost host(directory, 1, 1);
        const long file = group == CallGroup::Socket
                              ? host(SYS_socket, AF_INET, SOCK_DGRAM | SOCK_NONBLOCK, 0)
                              : host(SYS_openat, AT_FDCWD, "file", O_RDWR | O_CREAT, 0644);
        std::fill_n(zeros, 4096, 0);
        SystemCall call = example_of(general.number, file, zeros);
        const bool is_answered = host.calls->call(call) != kCallNotSimulated;
        EXPECT_EQ(is_answered, group != CallGroup::Unknown) << name_of_system_call(number);
        answered += is_answered ? 1 : 0;
    }
    EXPECT_GT(answered, 150);
    ::munmap(room, 2 * kFourGiB);
}

}  // namespace
}  // namespace wavetank
