// Intervals against the tables of Student's distribution, and the verdicts that follow from them.
#include "reports/throughput/throughput_change.h"

#include <gtest/gtest.h>

#include <cmath>

namespace wavetank {
namespace {

ThroughputSession with_repeats(const std::vector<uint64_t>& rates, uint32_t cells = 1) {
    ThroughputSession session;
    for (uint32_t servers = 1; servers <= cells; ++servers) {
        for (const uint64_t rate : rates) {
            session.samples.push_back({.system = "wavetank",
                                       .cell = {.servers = servers},
                                       .messages = rate,
                                       .elapsed = seconds(1),
                                       .p99 = microseconds(static_cast<int64_t>(rate))});
        }
    }
    return session;
}

TEST(ThroughputChange, HasTheIntervalOfWelch) {
    const auto change =
        changes_between(with_repeats({100, 200, 400}), with_repeats({50, 100, 200})).at(0);
    const double factor = std::exp(2.7764 * std::log(2) * std::sqrt(2.0 / 3));
    EXPECT_NEAR(change.ratio.value(), 0.5, 1e-9);
    EXPECT_NEAR(change.alone.value().least, 0.5 / factor, 1e-3);
    EXPECT_NEAR(change.alone.value().most, 0.5 * factor, 1e-3);
    EXPECT_EQ(loss_of(change, 0.1), Loss::Uncertain);
    EXPECT_EQ(loss_of(change, 0.9), Loss::Within);
}

TEST(ThroughputChange, EachSideAndSystemHasItsOwnRepeats) {
    ThroughputSession after = with_repeats({50, 100, 200, 9999});
    after.samples.back().system = "etcd";
    const auto change = changes_between(with_repeats({100, 100}), after).at(0);
    EXPECT_NEAR(change.alone.value().most, std::exp(4.30265 * std::log(2) / std::sqrt(3)), 1e-3);
}

TEST(ThroughputChange, ManyCellsNeedMoreProofForAnAlarm) {
    const auto loss = [](uint32_t cells) {
        return loss_of(
            changes_between(with_repeats({96, 100, 104}, cells), with_repeats({77, 80, 83}, cells))
                .at(0),
            0.1);
    };
    EXPECT_EQ(loss(1), Loss::Beyond);
    EXPECT_EQ(loss(20), Loss::Uncertain);
}

TEST(ThroughputChange, AtARateALongerLatencyIsALoss) {
    std::vector sessions = {with_repeats({1000, 1000}), with_repeats({2000, 2000})};
    for (ThroughputSession& session : sessions) {
        for (ThroughputSample& sample : session.samples) sample.cell.rate = 100;
    }
    EXPECT_EQ(loss_of(changes_between(sessions[0], sessions[1]).at(0), 0.1), Loss::Beyond);
    // One stop of the machine, or one of few messages, can determine a p99.
    std::vector doubtful(2, sessions[1]);
    doubtful[0].samples[0].steal_percent = 1;
    doubtful[1].samples[0].messages = 999;
    for (const ThroughputSession& after : doubtful)
        EXPECT_EQ(loss_of(changes_between(sessions[0], after).at(0), 0.1), Loss::Uncertain);
}

TEST(ThroughputChange, ALittleStealTimeNeitherFakesNorHidesALoss) {
    std::vector sessions = {with_repeats({100, 100}), with_repeats({92, 92})};
    const auto loss = [&] {
        return loss_of(changes_between(sessions[0], sessions[1]).at(0), 0.05);
    };
    EXPECT_EQ(loss(), Loss::Beyond);
    for (ThroughputSample& sample : sessions[1].samples) sample.steal_percent = 8;
    EXPECT_EQ(loss(), Loss::Uncertain);
    sessions = {sessions[1], with_repeats({92, 92})};
    EXPECT_EQ(loss(), Loss::Uncertain);
}

TEST(ThroughputChange, TheLatencyOfAnOverloadedClusterProvesNothing) {
    std::vector sessions = {with_repeats({10000, 10000}), with_repeats({2000, 2000})};
    for (ThroughputSession& session : sessions) {
        for (ThroughputSample& sample : session.samples) sample.cell.rate = 10000;
    }
    EXPECT_EQ(loss_of(changes_between(sessions[0], sessions[1]).at(0), 0.1), Loss::Uncertain);
    EXPECT_EQ(loss_of(changes_between(sessions[1], sessions[0]).at(0), 0.1), Loss::Uncertain);
}

TEST(ThroughputChange, WhatCannotBeComparedNeverPasses) {
    const ThroughputSession good = with_repeats({100, 100, 100});
    EXPECT_EQ(loss_of(changes_between(good, with_repeats({101, 101})).at(0), 0), Loss::Within);
    std::vector others = {good,
                          good,
                          good,
                          good,
                          good,
                          good,
                          good,
                          good,
                          good,
                          with_repeats({100}),
                          with_repeats({})};
    others[0].samples[1].problem = "no leader";
    others[1].samples[1].failed = 1;
    others[2].conditions = {{"reads", "50 % of the messages are gets"}};
    others[3].conditions = {{"wavetank", "a delay of 20ms"}};
    others[4].samples[0].refused = 99;
    others[5].samples[2].others_percent = 11;
    others[6].samples[2].steal_percent = 11;
    others[7].samples[2].client_cpu = milliseconds(950);
    for (const ThroughputSession& other : others) {
        const ThroughputChange change = changes_between(good, other).at(0);
        EXPECT_EQ(loss_of(change, 1), Loss::Uncertain);
        EXPECT_NE(change.doubt, "");
        for (const ThroughputChange& back : changes_between(other, good))
            EXPECT_EQ(loss_of(back, 1), Loss::Uncertain);
    }
}

}  // namespace
}  // namespace wavetank
