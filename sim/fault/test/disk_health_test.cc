// The limit for damaged disks, and the operator who replaces servers.
#include "sim/fault/disk_health.h"

#include <gtest/gtest.h>

#include "sim/fault/test/fault_world.h"

namespace wavetank {
namespace {

SmallWorld::Setup with_sqlite(uint32_t servers) {
    SmallWorld::Setup setup{.servers = servers};
    setup.disk.storage = StorageKind::Sqlite;
    return setup;
}
ChangeDisk change(DiskChangeKind kind, const std::vector<uint32_t>& ids) {
    return ChangeDisk{{.kind = kind, .bits = 300}, only(ids), {}, std::nullopt};
}

class DiskHealthTest : public testing::Test {
 protected:
    void SetUp() override { EXPECT_TRUE(w_.elect()); }
    const DiskHealth& health() { return w_.faults.health(); }
    bool all_sound() {
        for (uint32_t i = 0; i < w_.world().servers(); ++i) {
            if (!health().sound(i)) return false;
        }
        return true;
    }

    FaultWorld w_{with_sqlite(5)};
};

TEST_F(DiskHealthTest, AMajorityOfSoundDisksIsTheLimit) {
    EXPECT_TRUE(health().untouched());
    EXPECT_TRUE(health().may_lose(0));
    w_.faults.carry_out(change(DiskChangeKind::Lose, {1}));
    EXPECT_FALSE(health().untouched());
    EXPECT_FALSE(health().sound(0));
    EXPECT_TRUE(health().within_limit());
    EXPECT_TRUE(health().may_lose(0)) << "it is lost already";
    EXPECT_TRUE(health().may_lose(1));
    w_.faults.carry_out(change(DiskChangeKind::Rot, {2}));
    EXPECT_TRUE(w_.world().node(1).running()) << "it has not shown yet";
    EXPECT_FALSE(health().sound(1));
    EXPECT_TRUE(health().within_limit());
    EXPECT_FALSE(health().may_lose(2));
    EXPECT_FALSE(health().may_lose(4));
    w_.faults.carry_out(change(DiskChangeKind::RollBack, {3}));
    EXPECT_FALSE(health().within_limit());
}

TEST_F(DiskHealthTest, FailingIsNoDamage) {
    for (const DiskChangeKind kind :
         {DiskChangeKind::Fail, DiskChangeKind::Fill, DiskChangeKind::Slow, DiskChangeKind::Save,
          DiskChangeKind::Mend}) {
        w_.faults.carry_out(change(kind, {1, 2, 3, 4, 5}));
        EXPECT_TRUE(all_sound());
    }
    EXPECT_TRUE(health().untouched());
}

// A start verifies everything on the disk.
TEST_F(DiskHealthTest, AStartShowsWhetherADiskIsSound) {
    w_.faults.carry_out(
        ChangeDisk{{.kind = DiskChangeKind::Misplace}, only({1}), {}, std::nullopt});
    EXPECT_FALSE(health().sound(0));
    w_.world().crash(0);  // the write that would have been misplaced never happened
    EXPECT_FALSE(health().sound(0));
    w_.world().start(0);
    EXPECT_TRUE(w_.world().node(0).running());
    EXPECT_TRUE(health().sound(0));
}

TEST_F(DiskHealthTest, ADamagedServerStaysDownUntilItIsReplaced) {
    w_.faults.carry_out(change(DiskChangeKind::Rot, {1}));
    w_.faults.try_disk(0);
    EXPECT_FALSE(w_.world().node(0).running());
    EXPECT_EQ(w_.world().node(0).disk_state(), DiskState::Refused);
    EXPECT_EQ(w_.world().counts().disks_refused, 1u);
    EXPECT_TRUE(w_.faults.replacing());
    EXPECT_TRUE(w_.run_until_holds([&] { return !w_.faults.replacing(); }));
    EXPECT_EQ(w_.world().counts().servers_replaced, 1u);
    EXPECT_TRUE(w_.come_to("{1,2,3,4,5}"));
    EXPECT_TRUE(w_.world().node(0).running());
    EXPECT_TRUE(all_sound());
    EXPECT_TRUE(health().may_lose(1));
}

// A server has no duties while it is not a member, so its new disk may be damaged again.
TEST_F(DiskHealthTest, ADamagedReplacementIsReplacedBeforeItBecomesAMember) {
    w_.faults.carry_out(change(DiskChangeKind::Rot, {1}));
    w_.faults.try_disk(0);
    ASSERT_TRUE(w_.run_until_holds([&] { return !members_that_count(w_.world())[0]; }));
    // Otherwise the leader would add the server as soon as it has its new disk.
    const uint32_t leader = *current_leader(w_.world());
    w_.world().pause(leader);
    ASSERT_TRUE(w_.run_until_holds([&] { return w_.world().node(0).running(); }));
    w_.world().resume(leader);
    ASSERT_EQ(w_.members(), "{2,3,4,5}");
    w_.faults.carry_out(change(DiskChangeKind::Rot, {1}));
    ASSERT_FALSE(health().sound(0));
    ASSERT_TRUE(w_.run_until_holds([&] { return w_.members() == "{1,2,3,4,5}"; }));
    EXPECT_TRUE(all_sound());
}

TEST_F(DiskHealthTest, OldAndLostDisksAreNeverStartedFrom) {
    w_.run_for(seconds(1));
    w_.faults.carry_out(change(DiskChangeKind::RollBack, {1}));
    w_.faults.carry_out(change(DiskChangeKind::Lose, {2}));
    w_.faults.carry_out(Restart{those(TargetKind::All)});
    EXPECT_EQ(w_.world().node(0).disk_state(), DiskState::Outdated);
    EXPECT_EQ(w_.world().node(1).disk_state(), DiskState::Lost);
    EXPECT_FALSE(w_.world().node(0).running());
    EXPECT_FALSE(w_.world().node(1).running());
    w_.faults.end_all();
    EXPECT_TRUE(w_.run_until_holds([&] { return w_.world().counts().servers_replaced == 2; }));
    EXPECT_TRUE(w_.come_to("{1,2,3,4,5}"));
}

TEST_F(DiskHealthTest, ACopyOfAnotherDiskIsRefused) {
    ChangeDisk clone = change(DiskChangeKind::Clone, {2});
    clone.from = only({1});
    w_.faults.carry_out(clone);
    w_.world().start(1);
    EXPECT_EQ(w_.world().node(1).disk_state(), DiskState::Refused);
    clone.target = only({1});
    w_.faults.carry_out(clone);
    EXPECT_TRUE(w_.world().node(0).running()) << "a copy of itself is nothing";
}

// A server stops when its disk fails, and continues from it when it works again.
TEST_F(DiskHealthTest, AFailingDiskStopsItsServer) {
    const uint32_t leader = *current_leader(w_.world());
    ChangeDisk fail = change(DiskChangeKind::Fail, {leader + 1});
    fail.change.errors.sync = true;
    fail.mend_after = seconds(3);
    w_.faults.carry_out(fail);
    w_.small.put(leader);
    EXPECT_TRUE(w_.run_until_holds([&] { return !w_.world().node(leader).running(); }));
    EXPECT_EQ(w_.world().counts().disk_stops, 1u);
    EXPECT_EQ(w_.world().node(leader).disk_state(), DiskState::Sound);
    w_.run_for(seconds(4));
    w_.world().start(leader);
    EXPECT_TRUE(w_.world().node(leader).running());
}

// The cluster could not continue without both.
TEST(DiskHealth, AnIntactServerStaysUntilADamagedOneIsReplaced) {
    FaultWorld w(with_sqlite(3));
    EXPECT_TRUE(w.elect());
    w.faults.carry_out(ReplaceServer{only({1})});
    w.faults.carry_out(change(DiskChangeKind::Lose, {2}));
    w.faults.try_disk(1);
    EXPECT_TRUE(w.run_until_holds([&] { return w.world().counts().servers_replaced > 0; }));
    EXPECT_TRUE(w.faults.health().sound(1));
    EXPECT_TRUE(w.run_until_holds([&] { return w.world().counts().servers_replaced == 2; }));
    EXPECT_TRUE(w.come_to("{1,2,3}"));
}

// Every remaining disk may have the committed entries, but no remaining server may lead.
TEST(DiskHealth, VotersThatMayNotLeadDoNotCount) {
    SmallWorld::Setup setup = with_sqlite(3);
    setup.never_leads = ServerId(3);
    FaultWorld w(setup);
    EXPECT_TRUE(w.elect());
    const Configuration members = Configuration::of_voters({ServerId(1), ServerId(2), ServerId(3)});
    EXPECT_TRUE(w.faults.health().bears(members));
    w.faults.carry_out(change(DiskChangeKind::Lose, {1}));
    EXPECT_FALSE(w.faults.health().bears(members));
}

TEST(DiskHealth, ADiskMayBeSwappedIfAMajorityOfOthersHasItsLog) {
    FaultWorld w(3);
    EXPECT_TRUE(w.elect());
    const uint32_t leader = *current_leader(w.world());
    const uint32_t one = (leader + 1) % 3;
    const uint32_t other = (leader + 2) % 3;
    const DiskHealth& health = w.faults.health();
    EXPECT_TRUE(health.may_swap(leader));
    EXPECT_TRUE(health.may_swap(one));
    w.world().crash(other);
    EXPECT_FALSE(health.may_swap(one)) << "the last writes of the other server may be lost";
    w.small.put(leader);
    w.run_for(milliseconds(20));
    EXPECT_FALSE(health.may_swap(leader)) << "only one other server has the entry";
    EXPECT_FALSE(health.may_swap(one));
    EXPECT_TRUE(health.may_swap(other));
    w.world().start(other);
    w.run_for(milliseconds(500));
    ASSERT_TRUE(health.may_swap(one));
    w.faults.carry_out(SwapDisk{only({one + 1})});
    EXPECT_TRUE(w.world().node(one).running());
    EXPECT_FALSE(health.may_lose(other)) << "the swapped disk does not count yet";
    EXPECT_TRUE(health.sound(one));
}

TEST(DiskHealth, ADiskThatCannotBeReadStopsItsServer) {
    FaultWorld w(3);
    EXPECT_TRUE(w.elect());
    ChangeDisk fail = change(DiskChangeKind::Fail, {1});
    fail.change.errors.read = true;
    w.faults.carry_out(fail);
    w.run_for(seconds(1));
    EXPECT_TRUE(w.world().node(0).running()) << "it has read nothing";
    w.world().crash(0);
    w.world().start(0);
    EXPECT_FALSE(w.world().node(0).running());
    w.faults.carry_out(change(DiskChangeKind::Mend, {1}));
    w.world().start(0);
    EXPECT_TRUE(w.world().node(0).running());
}

TEST(DiskHealth, WithoutSqliteADiskIsLostAtMost) {
    FaultWorld w(3);
    EXPECT_TRUE(w.elect());
    for (const DiskChangeKind kind : {DiskChangeKind::Fail, DiskChangeKind::Rot,
                                      DiskChangeKind::Misplace, DiskChangeKind::RollBack}) {
        w.faults.carry_out(change(kind, {1, 2, 3}));
    }
    EXPECT_TRUE(w.faults.health().untouched());
    w.faults.carry_out(change(DiskChangeKind::Lose, {1}));
    w.faults.carry_out(ReplaceServer{only({1})});
    EXPECT_TRUE(w.run_until_holds([&] { return w.world().counts().servers_replaced == 1; }));
    EXPECT_TRUE(w.come_to("{1,2,3}"));
}

}  // namespace
}  // namespace wavetank
