// Membership changes that an operator requests: which members stay, and what is refused before any
// server is asked.
#include "core/client/members_change.h"

#include <gtest/gtest.h>

namespace wavetank {
namespace {

ServerStatus leader_of(Configuration::Members members) {
    ServerStatus status;
    status.configured_at = LogIndex(17);
    status.configuration = Configuration(std::move(members));
    return status;
}

TEST(MembersChange, ARequestStartsWithWhatTheLeaderSaid) {
    const auto leader =
        leader_of({.voters = {ServerId(1), ServerId(2)}, .learners = {ServerId(3)}});
    const auto wanted = members_with(leader, ServerId(4), MemberRole::Voter);
    ASSERT_TRUE(wanted.ok());
    EXPECT_EQ(wanted.value().expected, LogIndex(17));
    EXPECT_EQ(Configuration(wanted.value().members),
              Configuration(
                  {.voters = {ServerId(1), ServerId(2), ServerId(4)}, .learners = {ServerId(3)}}));
}

TEST(MembersChange, WhoIsAddedAgainChangesItsRole) {
    const auto leader =
        leader_of({.voters = {ServerId(1), ServerId(2)}, .learners = {ServerId(3)}});
    const auto promoted = members_with(leader, ServerId(3), MemberRole::Voter);
    ASSERT_TRUE(promoted.ok());
    EXPECT_TRUE(promoted.value().members.learners.empty());
    const auto demoted = members_with(leader, ServerId(2), MemberRole::Learner);
    ASSERT_TRUE(demoted.ok());
    EXPECT_EQ(Configuration(demoted.value().members),
              Configuration({.voters = {ServerId(1)}, .learners = {ServerId(2), ServerId(3)}}));
}

TEST(MembersChange, WhoIsRemovedIsInNoList) {
    const auto leader = leader_of({.voters = {ServerId(1), ServerId(2), ServerId(3)}});
    const auto wanted = members_without(leader, ServerId(2));
    ASSERT_TRUE(wanted.ok());
    EXPECT_EQ(Configuration(wanted.value().members),
              Configuration::of_voters({ServerId(1), ServerId(3)}));
}

TEST(MembersChange, OneChangeAtATime) {
    const auto leader = leader_of({.voters = {ServerId(1)}, .outgoing = {ServerId(2)}});
    EXPECT_FALSE(members_with(leader, ServerId(3), MemberRole::Voter).ok());
    EXPECT_FALSE(members_without(leader, ServerId(1)).ok());
}

TEST(MembersChange, TheChangeThatIsUnderWayMayBeRepeated) {
    const auto leader =
        leader_of({.voters = {ServerId(1), ServerId(2)}, .outgoing = {ServerId(3)}});
    for (const auto& again : {members_with(leader, ServerId(1), MemberRole::Voter),
                              members_without(leader, ServerId(3))}) {
        ASSERT_TRUE(again.ok());
        EXPECT_EQ(Configuration(again.value().members),
                  Configuration::of_voters({ServerId(1), ServerId(2)}));
    }
}

TEST(MembersChange, RolesHaveNames) {
    for (const MemberRole role : {MemberRole::Voter, MemberRole::Learner}) {
        EXPECT_EQ(member_role_of(name_of(role)), role);
    }
    EXPECT_FALSE(member_role_of("king"));
    const Configuration members({.voters = {ServerId(1), ServerId(2)}, .learners = {ServerId(3)}});
    EXPECT_EQ(member_role_of(members, ServerId(1)), MemberRole::Voter);
    EXPECT_EQ(member_role_of(members, ServerId(2)), MemberRole::Voter);
    EXPECT_EQ(member_role_of(members, ServerId(3)), MemberRole::Learner);
}

}  // namespace
}  // namespace wavetank
