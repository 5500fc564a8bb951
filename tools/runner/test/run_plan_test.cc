// The seeds that files name, together with those of the command line.
#include "tools/runner/run_plan.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace wavetank {
namespace {

using testing::ElementsAre;
using SeedsKind = ChosenSeeds::Kind;

// "a" names the seeds 2 and 18, and "b" none.
RunPlan plan_of(const ChosenSeeds& seeds) {
    return {{{.name = "a", .seeds = {2, 18}}, {.name = "b"}}, seeds};
}

std::string runs_of(RunPlan& plan, bool time_is_up = false) {
    std::string runs;
    while (const auto task = plan.next(time_is_up)) {
        runs += (task->file == 0 ? "a" : "b") + std::to_string(task->seed) + " ";
    }
    return runs;
}

TEST(RunPlan, NamedSeedsComeFirstAndOnce) {
    RunPlan plan = plan_of({.kind = SeedsKind::Range, .range = {1, 3}});
    EXPECT_EQ(runs_of(plan), "a2 a18 a1 b1 b2 a3 b3 ");
    EXPECT_EQ(plan.size(), 7U);
    EXPECT_THAT(plan.extra_seeds(), ElementsAre(18));
    EXPECT_TRUE(plan.contains({.file = 0, .seed = 18}));
    EXPECT_FALSE(plan.contains({.file = 1, .seed = 18}));
}

TEST(RunPlan, WithoutSeedsEachScenarioHasItsOwn) {
    RunPlan plan = plan_of({});
    EXPECT_EQ(runs_of(plan), "a2 a18 b1 ");
    EXPECT_EQ(plan.size(), 3U);
}

TEST(RunPlan, OneSeedIsOnlyThatSeed) {
    RunPlan plan = plan_of({.kind = SeedsKind::Only, .range = {5, 5}});
    EXPECT_EQ(runs_of(plan), "a5 b5 ");
}

TEST(RunPlan, AListOfSeedsHasGaps) {
    SeedSet seeds(1, 1);
    seeds.add(17, 18);
    RunPlan plan = plan_of({.kind = SeedsKind::Range, .range = seeds});
    EXPECT_EQ(runs_of(plan), "a2 a18 a1 b1 a17 b17 b18 ");
    EXPECT_EQ(plan.size(), 7U);
    EXPECT_FALSE(plan.contains({.file = 1, .seed = 2}));
}

TEST(RunPlan, ATimeLimitLeavesOutNoNamedSeed) {
    RunPlan plan = plan_of({.kind = SeedsKind::Range, .range = {1, 1000}});
    EXPECT_EQ(runs_of(plan, true), "a2 a18 a1 b1 ");
    EXPECT_THAT(plan.extra_seeds(), ElementsAre(2, 18));
}

}  // namespace
}  // namespace wavetank
