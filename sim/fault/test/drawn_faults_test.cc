// The list of drawn faults has the actions that were carried out.
#include "sim/fault/drawn_faults.h"

#include <gtest/gtest.h>

#include "sim/fault/test/fault_world.h"

namespace wavetank {
namespace {

TEST(DrawnFaults, AStepLastsUntilItsFaultWasEnded) {
    FaultWorld w(3);
    DrawnFaults& drawn = w.faults.drawn();
    drawn.keep_steps();
    w.run_for(milliseconds(1));
    const EndOfFault end = drawn.inject(Crash{target_of({2})});
    drawn.inject(Pause{target_of({0})});
    w.run_for(milliseconds(4));
    EXPECT_FALSE(w.world().node(2).running());
    EXPECT_TRUE(end());
    EXPECT_TRUE(w.world().node(2).running());
    const std::vector<Step> steps = drawn.steps();
    ASSERT_EQ(steps.size(), 2U);
    EXPECT_EQ(steps[0].at, milliseconds(1));
    EXPECT_EQ(std::get<Crash>(*steps[0].action).restart_after, milliseconds(4));
    EXPECT_EQ(std::get<Pause>(*steps[1].action).resume_after, std::nullopt);
}

TEST(DrawnFaults, TheStepsOfAnyPartitionCutTheSameLinks) {
    for (uint8_t shape = 0; shape <= static_cast<uint8_t>(PartitionShape::Random); ++shape) {
        FaultWorld w(5);
        w.faults.drawn().keep_steps();
        w.faults.drawn().inject_partition({PartitionShape{shape}, those(TargetKind::Random, 2)});
        FaultWorld other(5, 2);
        for (const Step& step : w.faults.drawn().steps()) other.faults.carry_out(*step.action);
        EXPECT_NE(w.cuts(), "");
        EXPECT_EQ(other.cuts(), w.cuts()) << int{shape};
    }
}

TEST(DrawnFaults, AllLinksAreOneStep) {
    FaultWorld w(3);
    DrawnFaults& drawn = w.faults.drawn();
    drawn.keep_steps();
    drawn.inject_on_links(LinkChange::Cut, {{0, 1}, {0, 2}, {1, 0}, {1, 2}, {2, 0}, {2, 1}})();
    EXPECT_EQ(drawn.steps().size(), 1U);
    drawn.inject_on_links(LinkChange::Cut, {{1, 2}, {0, 1}});
    EXPECT_EQ(drawn.steps().size(), 3U);
    EXPECT_EQ(w.cuts(), "12 23");
}

}  // namespace
}  // namespace wavetank
