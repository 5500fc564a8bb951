// The deadline of a leadership transfer. Its other rules are in the stories transfer_*.
#include <gtest/gtest.h>

#include "core/raft/test/one_core.h"

namespace wavetank {
namespace {

// Server 2 gets one of ten entries in each 100 ms. Returns true if it is asked to take over.
bool takes_over(bool is_all_committed) {
    OneCore core({});
    core.become_leader();
    core.acknowledge_all(2);
    const uint64_t first = core.last() + 1;
    for (int i = 0; i < 10; ++i) core.propose({"x"});
    if (is_all_committed) core.acknowledge_all(3);
    core.step(Transfer{.ticket = 99, .target = ServerId(2)});
    for (uint64_t index = first; index <= core.last(); ++index) {
        core.wake_after(milliseconds(100));
        core.recv(2, acknowledges(core.term(), index));
    }
    EXPECT_EQ(core.raft.role(), Role::Leader);
    return !core.sent_to<TimeoutNow>(2).empty();
}

TEST(TransferDeadline, FollowsTheTargetWhileEntriesAreUncommitted) {
    EXPECT_TRUE(takes_over(false));
}

TEST(TransferDeadline, DoesNotLetClientsWaitForALaggingTarget) {
    EXPECT_FALSE(takes_over(true));
}

}  // namespace
}  // namespace wavetank
