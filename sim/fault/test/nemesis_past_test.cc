// Messages wait for their receiver's return to its role, and a deposed leader returns.
#include <gtest/gtest.h>

#include "sim/fault/nemesis.h"
#include "sim/fault/test/fault_world.h"

namespace wavetank {
namespace {

TEST(MessagesFromThePast, ArriveOnlyWhenTheReceiverHasItsRoleAgain) {
    FaultWorld w(3);
    ASSERT_TRUE(w.elect());
    const uint32_t leader = current_leader(w.world()).value();
    const uint32_t other = (leader + 1) % 3;
    const auto held = [&] { return w.world().under_way().messages; };
    const auto hold = w.faults.ongoing().change_quality({other, leader}, {.hold = Ratio::always()});
    w.run_for(seconds(2));
    w.faults.ongoing().end(hold);
    w.run_for(seconds(2));
    EXPECT_GT(held(), 10U) << "the term is the same";
    w.faults.carry_out(TransferLeadership{only({other + 1})});
    w.run_for(seconds(2));
    EXPECT_GT(held(), 10U) << "the role is another one";
    w.faults.carry_out(TransferLeadership{only({leader + 1})});
    EXPECT_TRUE(w.run_until_holds([&] { return held() == 0; }));
    EXPECT_EQ(current_leader(w.world()), leader);
}

TEST(MessagesFromThePast, ALeaderReturnsAfterAnotherOne) {
    for (uint64_t seed = 1; seed <= 5; ++seed) {
        FaultWorld w(5, seed);
        ASSERT_TRUE(w.elect());
        const uint32_t leader = current_leader(w.world()).value();
        NemesisSetup setup;
        setup.interval = {.kind = LatencyKind::Constant, .base = milliseconds(100)};
        setup.leader_returns = 1;
        Nemesis nemesis(w.world(), w.agenda, w.faults, setup);
        nemesis.start();
        EXPECT_TRUE(w.run_until_holds([&] { return w.world().counts().elections_won == 2; }));
        EXPECT_NE(current_leader(w.world()), leader) << seed;
        EXPECT_TRUE(w.run_until_holds([&] { return w.world().counts().elections_won == 3; }));
        EXPECT_EQ(current_leader(w.world()), leader) << seed;
        nemesis.rest();
        EXPECT_EQ(w.cuts(), "");
        EXPECT_TRUE(w.world().network().undisturbed());
    }
}

}  // namespace
}  // namespace wavetank
