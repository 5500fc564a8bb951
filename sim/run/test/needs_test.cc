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
    // Commands run only beside an executable.
    for (const NemesisFault& fault : kNemesisFaults) {
        EXPECT_EQ(first_unmet(needs_of(fault), own).has_value(), fault.kind == NemesisKind::Command)
            << fault.name;
    }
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

TEST(Needs, FaultsOfClocksNeedAClockForEachServer) {
    const SystemSetup shared{.library = "a.so", .exports = {.own_clocks = false}};
    EXPECT_EQ(unmet_need(scenario_with(ChangeClock{}, {.library = "a.so"})), "");
    EXPECT_EQ(unmet_need(scenario_with(ChangeClock{}, shared)),
              "a clock for each server (the step)");
    wavetank::Setup drifts = scenario_with(Mark{}, shared);
    drifts.clocks.push_back({ServerId(1), {}});
    EXPECT_EQ(unmet_need(drifts), "");
    drifts.clocks[0].quality.drift_ppm = 1;
    EXPECT_EQ(unmet_need(drifts), "a clock for each server");
}

TEST(Needs, AScenarioCanNeedAPromise) {
    wavetank::Setup setup = scenario_with(Mark{}, {.library = "a.so", .exports = {.order = true}});
    setup.needs = {Declaration::LeaderReplacement, Declaration::Transfers};
    EXPECT_EQ(unmet_need(setup), "a Raft that declares WT_REPLACES_USELESS_LEADERS");
    setup.system.exports.replaces_leaders = true;
    EXPECT_EQ(unmet_need(setup), "a Raft that declares WT_COMPLETES_ORDERS");
    setup.system.exports.completes_orders = true;
    EXPECT_EQ(unmet_need(setup), "");
    setup.system.exports.transfers = false;
    EXPECT_EQ(unmet_need(setup), "leadership transfers");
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
