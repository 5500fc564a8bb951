// The cases that real servers do not show: backups of earlier releases, and strangers.
#include "core/backup/continuity.h"

#include <gtest/gtest.h>

namespace wavetank {
namespace {

class ContinuityTest : public testing::Test {
 protected:
    static constexpr uint64_t kStart = uint64_t{1} << 40;
    static constexpr uint64_t kOtherStart = uint64_t{2} << 40;

    Continuity verdict() const { return continuity_of(earlier_, later_, {server_}); }

    Backup earlier_{.state = {.last = {.index = LogIndex(5), .term = Term(2), .chain = 55},
                              .origin = Origin{.starts = {kStart}}}};
    Backup later_{.state = {.last = {.index = LogIndex(9), .term = Term(2), .chain = 99}}};
    ServerHistory server_{.starts = {kStart}};
};

TEST_F(ContinuityTest, OnlyALogWithBothEntriesIsAProof) {
    earlier_.state.origin.reset();  // as up to release 0.3.0
    server_.chains = {.earlier = 55, .later = 99};
    EXPECT_EQ(verdict(), Continuity::Continues);
    server_.chains = {.earlier = 56, .later = 99};
    EXPECT_EQ(verdict(), Continuity::Differs);
    server_.chains = {.earlier = 55, .later = 98};
    EXPECT_EQ(verdict(), Continuity::Unknown);
    EXPECT_EQ(continuity_of(earlier_, later_, {}), Continuity::Unknown);
}

TEST_F(ContinuityTest, TheLeaderOfTheTermMustRememberTheBackup) {
    server_.folder.status.term = Term(2);
    EXPECT_EQ(verdict(), Continuity::Unknown);
    server_.folder.status.role = Role::Leader;
    server_.starts = {kOtherStart, kStart};
    EXPECT_EQ(verdict(), Continuity::Unknown);
    server_.starts = {kOtherStart};
    EXPECT_EQ(verdict(), Continuity::Differs);
}

TEST_F(ContinuityTest, OneFounderMayHaveMissedTheBackup) {
    earlier_.state.origin = Origin{.starts = {kStart, 3 * kStart}};
    server_.starts = {kOtherStart};
    server_.chains = {.later = 99, .founders = 3};
    EXPECT_EQ(verdict(), Continuity::Unknown);
    EXPECT_EQ(continuity_of(earlier_, later_, {server_, server_}), Continuity::Differs);
}

TEST_F(ContinuityTest, MostFoundersMayHaveMissedABackupFromOneServer) {
    server_.starts = {kOtherStart};
    server_.chains = {.later = 99, .founders = 3};
    EXPECT_EQ(continuity_of(earlier_, later_, {server_, server_}), Continuity::Unknown);
}

TEST_F(ContinuityTest, UncommittedEntriesMayBeReplacedInALaterTerm) {
    server_.chains = {.earlier = 56, .later = 99};
    earlier_.state.origin =
        decode_origin(encode(Origin{.starts = {kStart}, .has_uncommitted = true}));
    EXPECT_EQ(verdict(), Continuity::Differs);
    later_.state.last.term = Term(3);
    EXPECT_EQ(verdict(), Continuity::Unknown);
}

TEST_F(ContinuityTest, AnotherApplicationMayHaveDestroyedTheState) {
    server_.chains = {.earlier = 55, .later = 99};
    later_.state.application = "Other";
    EXPECT_EQ(verdict(), Continuity::Unknown);
}

TEST_F(ContinuityTest, UnnamedApplicationsDifferByTheirClasses) {
    server_.chains = {.earlier = 55, .later = 99};
    earlier_.state.origin = later_.state.origin = Origin{.name = "Notes"};
    EXPECT_EQ(verdict(), Continuity::Continues);
    later_.state.origin = Origin{.name = "Counter"};
    EXPECT_EQ(verdict(), Continuity::Unknown);
    earlier_.state.origin.reset();
    EXPECT_EQ(verdict(), Continuity::Unknown);
}

}  // namespace
}  // namespace wavetank
