// The three rules of the tally, and the further runs that it wants.
#include "reports/tally.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "reports/test/session_builder.h"

namespace wavetank {
namespace {

// What the run of a seed reports.
using ReportOfSeed = std::function<RunRecord(uint64_t seed)>;

RunRecord with_unmet(std::vector<Unmet> unmet, Verdict verdict = Verdict::Pass) {
    RunRecord record = run_entry("a", 0, verdict).record;
    record.has_account = true;
    record.unmet = std::move(unmet);
    return record;
}

RunRecord with_throughput(uint64_t value) {
    RunRecord record;
    record.figures["throughput"].record(value);
    return record;
}

struct Tallied {
    Verdict verdict;
    uint64_t further_runs;
};

// Of a command that runs seed 1.
Tallied tallied(const ReportOfSeed& report, Tally::Scenario scenario = {},
                const Tally::Options& options = {}) {
    const auto run = [&](uint64_t seed) {
        RunRecord record = report(seed);
        record.seed = seed;
        return record;
    };
    Tally tally(options, {std::move(scenario)});
    VerdictCounts counts;
    add(counts, run(1).verdict());
    tally.add(0, run(1));
    uint64_t further = 0;
    for (auto wanted = tally.wanted(); !wanted.empty(); wanted = tally.wanted()) {
        for (const Tally::Run& each : wanted) tally.add_wanted(0, run(each.seed), "again");
        further += wanted.size();
    }
    KnownFailures known;
    return {judge(counts, tally.requirements(true, &known), "", known).verdict, further};
}

const Unmet kIdleStep{RequirementKind::OfStep, "1", "line 1: the step had no effect"};

TEST(Tally, AStepThatNoSeedGivesItsEffectIsUnknown) {
    const Tallied never = tallied([](uint64_t) { return with_unmet({kIdleStep}); });
    EXPECT_EQ(never.verdict, Verdict::Unknown);
    EXPECT_EQ(never.further_runs, 20U);
    EXPECT_EQ(tallied([](uint64_t) { return with_unmet({}); }).further_runs, 0U);
}

TEST(Tally, AFurtherSeedCanShowAStepOrBreakARule) {
    const auto third_is = [](Verdict verdict) {
        return tallied([=](uint64_t seed) {
            return seed == 3 ? with_unmet({}, verdict) : with_unmet({kIdleStep});
        });
    };
    EXPECT_EQ(third_is(Verdict::Pass).verdict, Verdict::Pass);
    EXPECT_EQ(third_is(Verdict::Pass).further_runs, 3U);
    EXPECT_EQ(third_is(Verdict::Fail).verdict, Verdict::Fail);
    EXPECT_EQ(third_is(Verdict::Unknown).verdict, Verdict::Unknown) << "it has shown nothing";
}

TEST(Tally, MostRunsMustAnswerSomebody) {
    const auto silent_until = [](uint64_t last) {
        return tallied([=](uint64_t seed) {
            RunRecord record = with_unmet({});
            if (seed <= last)
                record.unmet.push_back({RequirementKind::OfCheck, kKeyOfNoAnswer, ""});
            return record;
        });
    };
    EXPECT_EQ(silent_until(UINT64_MAX).verdict, Verdict::Unknown);
    EXPECT_EQ(silent_until(1).verdict, Verdict::Pass) << "further seeds show that it was chance";
}

TEST(Tally, WhatTheSystemCannotDoIsRequiredOfNamedFiles) {
    const auto report = [](uint64_t) {
        return with_unmet({{RequirementKind::OfFault, "1", "no transfers", true}});
    };
    EXPECT_EQ(tallied(report).verdict, Verdict::Unknown);
    EXPECT_EQ(tallied(report).further_runs, 0U);
    EXPECT_EQ(tallied(report, {.is_named = false}).verdict, Verdict::Pass);
    EXPECT_EQ(tallied(report, {.is_named = false}, {.requires_skipped = true}).verdict,
              Verdict::Unknown);
}

TEST(Tally, ASeedThatAFileNamesIsRun) {
    const auto report = [](uint64_t seed) {
        return with_unmet({}, seed == 77 ? Verdict::Fail : Verdict::Pass);
    };
    EXPECT_EQ(tallied(report, {.seeds = {76}}).verdict, Verdict::Pass);
    EXPECT_EQ(tallied(report, {.seeds = {77}}).verdict, Verdict::Fail);
    EXPECT_EQ(tallied(report, {.seeds = {77}}, {.is_one_seed = true}).verdict, Verdict::Pass);
    const auto rare = [](uint64_t seed) {
        return seed == 77 ? with_unmet({}) : with_unmet({kIdleStep});
    };
    EXPECT_EQ(tallied(rare, {.seeds = {77}}, {.is_one_seed = true}).verdict, Verdict::Pass);
}

TEST(Tally, OnlyAllSeedsOfALimitCanBreakIt) {
    const Tally::Scenario limited{
        .limits = {parse_figure_limit("throughput.median > 100", {}).value()},
        .seeds_of_limits = 50};
    constexpr uint64_t kHigh = 1'000'000'000'000;
    const auto first_is_low = [](uint64_t seed) { return with_throughput(seed == 1 ? 0 : kHigh); };
    const auto all_are_low = [](uint64_t) { return with_throughput(0); };
    EXPECT_EQ(tallied(first_is_low, limited).verdict, Verdict::Pass);
    EXPECT_EQ(tallied(all_are_low, limited).verdict, Verdict::Fail);
    EXPECT_EQ(tallied(all_are_low, limited).further_runs, 49U);
    EXPECT_EQ(tallied(all_are_low, limited, {.has_time_limit = true}).verdict, Verdict::Unknown);
}

TEST(Tally, AVariantMustDoWhatItAsksFor) {
    Tally tally({}, {{}, {.variant_of = 0}});
    tally.add(0, with_unmet({}));
    tally.add_wanted(1, with_unmet({kIdleStep}), "again");
    KnownFailures known;
    EXPECT_EQ(judge({}, tally.requirements(true, &known), "", known).verdict, Verdict::Unknown);
}

TEST(Tally, MissingRunsNeverPass) {
    EXPECT_EQ(judge({.passed = 5}, {}, "", {}).verdict, Verdict::Pass);
    EXPECT_EQ(judge({.passed = 5}, {}, "interrupted", {}).verdict, Verdict::Unknown);
    EXPECT_EQ(judge({.passed = 5, .unknown = 1}, {}, "", {}).verdict, Verdict::Unknown);
    EXPECT_EQ(judge({.failed = 1}, {}, "interrupted", {}).verdict, Verdict::Fail);
}

}  // namespace
}  // namespace wavetank
