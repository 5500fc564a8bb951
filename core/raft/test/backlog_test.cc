// How much a leader lets wait for its commit.
#include "core/raft/backlog.h"

#include <gtest/gtest.h>

#include "core/raft/test/one_core.h"

namespace wavetank {
namespace {

class BacklogTest : public testing::Test {
 protected:
    BacklogTest() : core_({.options = {.sizes = {.burst_bytes = 32'000}}}) {
        core_.become_leader();
        core_.acknowledge_all(2);
    }
    // The number of commands of 1,000 bytes that it accepts now.
    int fill() {
        int accepted = 0;
        while (core_.propose({std::string(1000, 'x')}).status == ProposeStatus::Accepted)
            ++accepted;
        return accepted;
    }
    // A follower answers meanwhile, but acknowledges nothing new.
    void wait(int heartbeats) {
        for (int i = 0; i < heartbeats; ++i) {
            core_.wake();
            core_.recv(2, acknowledges(1, core_.commit()));
        }
    }

    OneCore core_;
};

TEST_F(BacklogTest, TheLimitGrowsWithWhatIsCommitted) {
    EXPECT_EQ(fill(), 33);
    core_.acknowledge_all(2);
    EXPECT_EQ(fill(), 66);
    core_.acknowledge_all(2);
    EXPECT_EQ(fill(), 132);
    core_.acknowledge_all(2);
    wait(7);
    EXPECT_EQ(fill(), 33) << "what it could do long ago does not count";
}

TEST_F(BacklogTest, AnOldBacklogGetsOnlyAsMuchAsIsCommitted) {
    for (int i = 0; i < 10; ++i) core_.propose({std::string(1000, 'x')});
    wait(4);
    EXPECT_EQ(fill(), 0);
    core_.recv(2, acknowledges(1, core_.commit() + 6));
    EXPECT_EQ(fill(), 5) << "four wait, six were committed, and a sixteenth of the burst is two";
}

TEST_F(BacklogTest, AFewSmallCommandsMayWaitForASlowDisk) {
    core_.propose({"x"});
    wait(20);
    EXPECT_EQ(core_.propose({"y"}).status, ProposeStatus::Accepted);
}

TEST(RecentBytes, AreForgottenOnAClockBelowZero) {
    const Instant start = Instant{} + seconds(-60);
    RecentBytes recent;
    recent.add(100, start, seconds(1));
    EXPECT_EQ(recent.sum(start + seconds(1), seconds(1)), 100U);
    EXPECT_EQ(recent.sum(start + seconds(3), seconds(1)), 0U);
}

}  // namespace
}  // namespace wavetank
