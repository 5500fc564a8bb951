// A server is complete up to a time only if a leader's later entry is committed on its disk.
#include "tools/real/completeness.h"

#include <gtest/gtest.h>

namespace wavetank {
namespace {

class CompletenessTest : public testing::Test {
 protected:
    static Instant second(int64_t number) { return Instant() + seconds(number); }
    void leads(int64_t at, uint64_t term, uint64_t last) {
        known_.on_status({.server = ServerId(1),
                          .role = Role::Leader,
                          .term = Term(term),
                          .last = LogIndex(last)},
                         second(at));
    }
    Instant follows(uint64_t term, uint64_t durable, uint64_t commit) {
        known_.on_status({.server = ServerId(2),
                          .term = Term(term),
                          .durable = LogIndex(durable),
                          .commit = LogIndex(commit)},
                         second(100));
        return known_.until(ServerId(2));
    }
    Completeness known_{second(1)};
};

TEST_F(CompletenessTest, ItFollowsTheLeader) {
    leads(2, 1, 10);
    EXPECT_EQ(follows(1, 10, 10), second(1));
    leads(3, 1, 20);
    EXPECT_EQ(follows(1, 11, 11), second(2));
    EXPECT_EQ(follows(1, 21, 21), second(3));
}

TEST_F(CompletenessTest, TheEntryMustBeCommittedAndOnTheDisk) {
    leads(2, 1, 10);
    follows(1, 0, 0);
    EXPECT_EQ(follows(1, 10, 11), second(1));
    EXPECT_EQ(follows(1, 11, 10), second(1));
}

TEST_F(CompletenessTest, ADeposedLeaderProvesNothing) {
    leads(2, 1, 10);
    follows(1, 0, 0);
    EXPECT_EQ(follows(2, 11, 11), second(1));
    leads(3, 2, 50);
    leads(4, 1, 10);
    follows(2, 12, 12);
    EXPECT_EQ(follows(2, 51, 51), second(3));
}

}  // namespace
}  // namespace wavetank
