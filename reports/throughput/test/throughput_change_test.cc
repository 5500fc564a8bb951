// Intervals against the tables of Student's distribution, and the verdicts that follow from them.
#include "reports/throughput/throughput_change.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <numbers>

#include "core/base/hash.h"
#include "reports/tally.h"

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

using State = Requirement::State;

Change first_change(const ThroughputSession& before, const ThroughputSession& after,
                    double loss_max = 0.1) {
    return changes_between({before}, {after}, loss_max).changes.at(0);
}

TEST(ThroughputChange, HasTheIntervalOfWelch) {
    const auto change = first_change(with_repeats({100, 200, 400}), with_repeats({50, 100, 200}));
    const double factor = std::exp(2.7764 * std::log(2) * std::sqrt(2.0 / 3));
    EXPECT_NEAR(change.ratio.value(), 0.5, 1e-9);
    EXPECT_NEAR(change.interval.value().low, 0.5 / factor, 1e-3);
    EXPECT_NEAR(change.interval.value().high, 0.5 * factor, 1e-3);
    EXPECT_EQ(change.state, State::Open);
    EXPECT_EQ(first_change(with_repeats({100, 200, 400}), with_repeats({50, 100, 200}), 0.9).state,
              State::Met);
}

TEST(ThroughputChange, EachSideAndSystemHasItsOwnRepeats) {
    ThroughputSession after = with_repeats({50, 100, 200, 9999});
    after.samples.back().system = "etcd";
    const auto change = first_change(with_repeats({100, 100}), after);
    EXPECT_NEAR(change.interval.value().high, std::exp(4.30265 * std::log(2) / std::sqrt(3)), 1e-3);
}

// Both sides draw their values from the same distribution, so each FAIL is a false alarm.
template <class Draw>
int alarms_in_5000_tables(std::size_t cells, int seeds, const Draw& draw, double factor = 1) {
    uint64_t draws = 0;
    const auto side = [&](double scale) {
        double sum = 0, squares = 0;
        for (int i = 0; i < seeds; ++i) {
            const double value = scale * draw(static_cast<double>(mix(7, ++draws) >> 11) * 0x1p-53);
            sum += value;
            squares += value * value;
        }
        const double variance = std::max(squares - sum * sum / seeds, 0.0) / (seeds - 1);
        return Average{sum / seeds, std::sqrt(variance / seeds), static_cast<double>(seeds)};
    };
    int alarms = 0;
    for (int table = 0; table < 5000; ++table) {
        Comparison comparison{.loss_max = 0, .has_any_distribution = true};
        while (comparison.changes.size() < cells) {
            comparison.changes.push_back(
                {.better = Change::Better::Lower, .before = side(1), .after = side(factor)});
        }
        judge_changes(&comparison);
        alarms += std::ranges::contains(comparison.changes, State::Broken, &Change::state) ? 1 : 0;
    }
    return alarms;
}

TEST(ThroughputChange, FewSeedsGiveFewFalseAlarms) {
    const auto two_modes = [](double chance) { return (chance < 0.5 ? 100 : 200) + chance; };
    const auto skewed = [](double chance) { return 1 / (1.001 - chance); };
    EXPECT_LE(alarms_in_5000_tables(20, 5, two_modes), 10);
    EXPECT_LE(alarms_in_5000_tables(1, 6, two_modes), 10);
    EXPECT_LE(alarms_in_5000_tables(1, 20, skewed), 10);
    const auto narrow = [](double chance) { return 100 + chance; };
    EXPECT_EQ(alarms_in_5000_tables(1, 6, narrow, 1.1), 5000);
}

TEST(ThroughputChange, ManyCellsNeedMoreProofForAnAlarm) {
    const auto loss = [](uint32_t cells) {
        return first_change(with_repeats({96, 100, 104}, cells), with_repeats({68, 70, 72}, cells),
                            0.1)
            .state;
    };
    EXPECT_EQ(loss(1), State::Broken);
    EXPECT_EQ(loss(20), State::Open);
}

TEST(ThroughputChange, AtARateALongerLatencyIsALoss) {
    std::vector sessions = {with_repeats({1000, 1000}), with_repeats({2000, 2000})};
    for (ThroughputSession& session : sessions) {
        for (ThroughputSample& sample : session.samples) sample.cell.rate = 100;
    }
    EXPECT_EQ(first_change(sessions[0], sessions[1], 0.1).state, State::Broken);
    // One stop of the machine, or one of few messages, can determine a p99.
    std::vector doubtful(2, sessions[1]);
    doubtful[0].samples[0].steal_percent = 1;
    doubtful[1].samples[0].messages = 999;
    for (const ThroughputSession& after : doubtful)
        EXPECT_EQ(first_change(sessions[0], after, 0.1).state, State::Open);
}

TEST(ThroughputChange, ALittleStealTimeNeitherFakesNorHidesALoss) {
    std::vector sessions = {with_repeats({100, 100}), with_repeats({92, 92})};
    const auto loss = [&] { return first_change(sessions[0], sessions[1], 0.05).state; };
    EXPECT_EQ(loss(), State::Broken);
    for (ThroughputSample& sample : sessions[1].samples) sample.steal_percent = 8;
    EXPECT_EQ(loss(), State::Open);
    sessions = {sessions[1], with_repeats({92, 92})};
    EXPECT_EQ(loss(), State::Open);
}

TEST(ThroughputChange, TheLatencyOfAnOverloadedClusterProvesNothing) {
    std::vector sessions = {with_repeats({10000, 10000}), with_repeats({2000, 2000})};
    for (ThroughputSession& session : sessions) {
        for (ThroughputSample& sample : session.samples) sample.cell.rate = 10000;
    }
    EXPECT_EQ(first_change(sessions[0], sessions[1], 0.1).state, State::Open);
    EXPECT_EQ(first_change(sessions[1], sessions[0], 0.1).state, State::Open);
}

TEST(ThroughputChange, WhatCannotBeComparedNeverPasses) {
    const ThroughputSession good = with_repeats({100, 100, 100});
    EXPECT_EQ(first_change(good, with_repeats({101, 101}), 0).state, State::Met);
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
        const Change change = first_change(good, other, 1);
        EXPECT_EQ(change.state, State::Open);
        EXPECT_NE(change.doubt, "");
        EXPECT_EQ(first_change(other, good, 1).state, State::Open);
    }
}

TEST(ThroughputChange, EachOfSeveralFilesCountsAsOneValue) {
    const std::vector before = {with_repeats({100, 100, 100}), with_repeats({200, 200, 200})};
    const std::vector after = {with_repeats({50, 50, 50}), with_repeats({99, 99, 99})};
    const Change change = changes_between(before, after, 0.1).changes.at(0);
    EXPECT_EQ(change.before.value().count, 2);
    EXPECT_EQ(change.state, State::Open);
    std::vector mixed = after;
    mixed[1].conditions = {{"build", "another one"}};
    for (const auto& wrong : {mixed, std::vector{after[0], after[0]}})
        EXPECT_NE(changes_between(before, wrong, 1).changes.at(0).doubt, "");
}

// Synthetic results of nine cells. Each repeat has a noise of 2 %.
struct Synthetic {
    uint64_t seed;
    uint32_t repeats;
    double loss = 0;  // in the first cell
    bool in_turns = false;
    uint64_t drawn = 0;

    double normal() {
        const auto uniform = [&] {
            return (static_cast<double>(below(mix(mix(seed, ++drawn), seed), 1 << 30)) + 1) /
                   (1 << 30);
        };
        const double length = std::sqrt(-2 * std::log(uniform()));
        return length * std::cos(2 * std::numbers::pi * uniform());
    }
    Verdict verdict(double loss_max) {
        ThroughputSession before, after;
        for (uint32_t i = 0; i < 9 * repeats; ++i) {
            const double drift = in_turns ? 0.1 * normal() : 0;  // of the machine, for both builds
            const auto sample = [&](std::string system, double share) {
                const double rate = 1e6 * share * std::exp(drift + 0.02 * normal());
                return ThroughputSample{.system = std::move(system),
                                        .cell = {.servers = i % 9},
                                        .messages = static_cast<uint64_t>(rate),
                                        .elapsed = seconds(1)};
            };
            if (in_turns) after.samples.push_back(sample("baseline wavetank", 1));
            if (!in_turns) before.samples.push_back(sample("wavetank", 1));
            after.samples.push_back(sample("wavetank", i % 9 == 0 ? 1 - loss : 1));
        }
        const ThroughputChanges changes = in_turns ? changes_within(after, loss_max)
                                                   : changes_between({before}, {after}, loss_max);
        return judge({}, loss_requirements(changes), "", {}).verdict;
    }
};

// Of 100 comparisons, with the seeds from 0 on.
std::map<Verdict, int> verdicts_of(Synthetic results, double loss_max) {
    std::map<Verdict, int> counts;
    for (results.seed = 0; results.seed < 100; ++results.seed) ++counts[results.verdict(loss_max)];
    return counts;
}

TEST(ThroughputChange, WithoutAChangeAlarmsAreRare) {
    for (const bool in_turns : {false, true}) {
        for (const uint32_t repeats : {3U, 9U})
            EXPECT_LE(verdicts_of({0, repeats, 0, in_turns}, 0)[Verdict::Fail], 1);
        EXPECT_GE(verdicts_of({0, 9, 0, in_turns}, 0.05)[Verdict::Pass], 90);
    }
}

TEST(ThroughputChange, ALossOfATenthIsFound) {
    for (const bool in_turns : {false, true}) {
        EXPECT_GE(verdicts_of({0, 9, 0.1, in_turns}, 0.02)[Verdict::Fail], 90);
        for (const uint32_t repeats : {3U, 9U})
            EXPECT_EQ(verdicts_of({0, repeats, 0.1, in_turns}, 0.05)[Verdict::Pass], 0);
    }
}

}  // namespace
}  // namespace wavetank
