#include "core/raft/slack.h"

#include <gtest/gtest.h>

namespace wavetank {
namespace {

class SlackTest : public testing::Test {
 protected:
    Duration after_vote(Duration took) {
        slack_.voted(Instant{});
        EXPECT_TRUE(slack_.answered(Instant{} + took, options_));
        return slack_.time();
    }
    Duration after_contacts(int count, Duration gap) {
        for (int i = 0; i < count; ++i) slack_.wear_off({.passed = gap, .gap = gap}, options_);
        return slack_.time();
    }

    const Options options_{};  // timeouts of 150 to 300 ms, a heartbeat every 50 ms
    Slack slack_;
};

TEST_F(SlackTest, GrowsWithEachSlowVoteUpToItsLimit) {
    EXPECT_EQ(after_vote(milliseconds(149)), Duration{});
    EXPECT_EQ(after_vote(seconds(1)), milliseconds(300));
    EXPECT_EQ(after_vote(seconds(1)), seconds(1));
    EXPECT_EQ(after_vote(seconds(60)), milliseconds(1200));
    EXPECT_EQ(after_vote(milliseconds(10)), Duration{});
}

TEST_F(SlackTest, OnlyTheFirstAnswerCounts) {
    after_vote(milliseconds(10));
    EXPECT_FALSE(slack_.answered(Instant{} + seconds(5), options_));
    EXPECT_TRUE(slack_.is_idle());
}

TEST_F(SlackTest, StaysWhileHeartbeatsAreLateAndThenWearsOff) {
    after_vote(seconds(1));
    EXPECT_EQ(after_contacts(100, milliseconds(300)), milliseconds(500));
    EXPECT_EQ(after_contacts(1, seconds(10)), milliseconds(500));
    EXPECT_EQ(after_contacts(40, milliseconds(50)), Duration{});
    EXPECT_EQ(after_contacts(1, milliseconds(140)), Duration{});
}

TEST_F(SlackTest, ServersTakeTurns) {
    after_vote(seconds(1));
    EXPECT_EQ(slack_.before_campaign(3, 3), milliseconds(300));
    EXPECT_EQ(slack_.before_campaign(4, 3), milliseconds(500));
    EXPECT_EQ(slack_.before_campaign(5, 3), milliseconds(700));
}

}  // namespace
}  // namespace wavetank
