// What the three kinds of systems are refused.
#include "sim/setup/needs.h"

#include <gtest/gtest.h>

namespace wavetank {
namespace {

wavetank::Setup scenario_with(Action action, SystemSetup system) {
    wavetank::Setup setup;
    setup.system = std::move(system);
    setup.timeline.push_back({.action = std::move(action), .label = "the step"});
    return setup;
}

TEST(Needs, OurOwnCoreCanDoEverything) {
    const Capabilities own = SystemSetup().can();
    for (const NemesisFault& fault : kNemesisFaults)
        EXPECT_FALSE(first_unmet(needs_of(fault), own)) << fault.name;
    for (const MetricFacts& metric : kMetrics)
        EXPECT_FALSE(first_unmet(needs_of(Expect{.metric = metric.metric}), own)) << metric.name;
    for (const Action& action : std::vector<Action>{MakeBackup{}, SwapDisk{}, ChangeClock{},
                                                    ChangeMembership{.as = MemberKind::Witness}}) {
        EXPECT_EQ(unmet_need(scenario_with(action, {})), "");
    }
}

TEST(Needs, ALibraryCanDoWhatItExports) {
    const Action fill = ChangeDisk{.change = {.kind = DiskChangeKind::Fill}};
    EXPECT_EQ(unmet_need(scenario_with(fill, {.library = "a.so"})), "disk errors (the step)");
    EXPECT_EQ(
        unmet_need(scenario_with(fill, {.library = "a.so", .exports = {.disk_errors = true}})), "");
    EXPECT_EQ(unmet_need(scenario_with(TakeSnapshot{}, {.library = "a.so"})),
              "snapshots (the step)");
    EXPECT_EQ(
        unmet_need(scenario_with(TakeSnapshot{}, {.library = "a.so", .exports = {.order = true}})),
        "");
}

TEST(Needs, AnUpgradeCanDoWhatBothLibrariesCan) {
    const LibraryExports both = LibraryExports{.order = true, .entry = true} &
                                LibraryExports{.order = true, .transfers = false};
    EXPECT_TRUE(both.order);
    EXPECT_FALSE(both.entry);
    EXPECT_FALSE(both.transfers);
}

TEST(Needs, RealServersHaveNoSimulatedWorld) {
    EXPECT_EQ(unmet_need(scenario_with(StallDisk{}, {.real = true})),
              "a simulated disk (the step)");
    EXPECT_EQ(unmet_need(scenario_with(MakeBackup{}, {.real = true})), "");
    EXPECT_EQ(unmet_need(scenario_with(MakeBackup{}, {.real = true, .hosts = {"db1"}})),
              "a backup or recovery with --hosts (the step)");
}

}  // namespace
}  // namespace wavetank
