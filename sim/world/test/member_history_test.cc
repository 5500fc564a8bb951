// When a membership request that gets no answer counts as over.
#include "sim/world/member_history.h"

#include <gtest/gtest.h>

namespace wavetank {
namespace {

TEST(MemberHistory, ARequestStaysOpenUntilTheLeadersMembersAreApplied) {
    MemberHistory history;
    const Configuration members = Configuration::of_voters({ServerId(1), ServerId(3)});
    const auto lead = [&](uint64_t applied, uint64_t last, uint64_t members_index) {
        history.on_step(ServerId(1),
                        {.role = Role::Leader,
                         .term = Term(2),
                         .commit = LogIndex(applied),
                         .applied = LogIndex(applied),
                         .base = {},
                         .last = LogIndex(last),
                         .members = members,
                         .members_index = LogIndex(members_index)},
                        Instant());
    };
    MemberHistory::Change removal{};
    removal.who = ServerId(2);
    history.on_order(7, removal, Term(1), Instant());
    lead(9, 11, 10);
    lead(12, 12, 13);  // the entry that ends the joint configuration is not stored yet
    EXPECT_TRUE(history.has_open_changes());
    lead(13, 13, 13);
    EXPECT_FALSE(history.has_open_changes());
}

}  // namespace
}  // namespace wavetank
