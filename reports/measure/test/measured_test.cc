// Statistics, their uncertainty, and the verdicts of limits.
#include "reports/measure/measured.h"

#include <gtest/gtest.h>

#include "core/base/hash.h"
#include "reports/measure/measured_change.h"
#include "reports/measure/measured_data.h"
#include "reports/measure/measured_tables.h"
#include "reports/throughput/throughput_table.h"

namespace wavetank {
namespace {

// The values 1 to 1000 ms of a step's figure.
MeasuredCell thousand_runs() {
    MeasuredCell cell;
    cell.planned = cell.with_figures = cell.verdicts.passed = 1000;
    for (uint64_t i = 1; i <= 1000; ++i) {
        cell.values["failover"].record(i * kMillion);
        cell.values["measured_time"].record(kMillion);
    }
    return cell;
}

Verdict verdict_with(MeasuredCell cell, const std::string& limit) {
    cell.limits = {limit};
    return judged_limits(cell).at(0).verdict();
}

TEST(Measured, LimitsAreExact) {
    const MeasuredCell cell = thousand_runs();
    for (const char* holds : {"failover.p99 <= 990ms", "failover.p99<991ms", "failover.min >= 1ms",
                              "failover.mean > 500.4ms", "failover.p99.9 >= 0.999s"}) {
        EXPECT_EQ(verdict_with(cell, holds), Verdict::Pass) << holds;
    }
    for (const char* broken :
         {"failover.p99 < 990ms", "failover.max < 1s", "failover.median > 500ms"}) {
        EXPECT_EQ(verdict_with(cell, broken), Verdict::Fail) << broken;
    }
}

TEST(Measured, ValuesNearALimitStayOnTheirSide) {
    FigureHistogram values;
    for (const uint64_t nanos : {1U, 799'999'999U, 800'000'000U, 800'000'001U})
        values.record(nanos);
    EXPECT_EQ(values.at_rank(2), 799'999'999);
    EXPECT_EQ(values.at_rank(3), 800'000'000);
    EXPECT_EQ(FigureHistogram::from_words(values.words()).words(), values.words());
}

TEST(Measured, MissingValuesAreNeverAPass) {
    MeasuredCell cell = thousand_runs();
    EXPECT_EQ(verdict_with(cell, "read_p99.max < 1s"), Verdict::Unknown);
    EXPECT_EQ(verdict_of(Measured{.cells = {cell}}), Verdict::Pass);
    ++cell.planned;
    EXPECT_EQ(verdict_of(Measured{.cells = {cell}}), Verdict::Unknown);
    EXPECT_EQ(verdict_with(cell, "failover.p99 < 1h"), Verdict::Unknown);
    EXPECT_EQ(verdict_with(cell, "failover.median < 500ms"), Verdict::Unknown);
    EXPECT_EQ(verdict_with(cell, "failover.max < 1s"), Verdict::Fail);
}

TEST(Measured, MemoryDoesNotGrowWithTheValues) {
    FigureHistogram values;
    for (uint64_t i = 0; i < 200'000; ++i) values.record(100 * kMillion + i * 499);
    EXPECT_LE(values.buckets().size(), 2000);
    EXPECT_NEAR(in_units(values.quantile(kMillion / 2)), 149.9, 0.15);
}

// Of a uniform distribution from 0 to 1000, whose statistics are known.
TEST(Measured, IntervalsContainTheTruthNineteenTimesInTwenty) {
    const std::pair<Statistic, double> truths[] = {
        {{500'000}, 500}, {{900'000}, 900}, {{std::nullopt}, 500}};
    for (const auto& [statistic, truth] : truths) {
        int inside = 0;
        for (uint64_t trial = 0; trial < 1000; ++trial) {
            FigureHistogram values;
            for (uint64_t i = 0; i < 100; ++i)
                values.record(below(mix(mix(trial, i), i), 1000 * kMillion));
            const auto interval =
                estimate(values, figure_facts("outage", {}), statistic).interval.value();
            inside += interval.low <= truth && truth <= interval.high ? 1 : 0;
        }
        EXPECT_GE(inside, 930) << to_string(statistic);
        EXPECT_LE(inside, 990) << to_string(statistic);
    }
}

TEST(Measured, NoIntervalWithoutGrounds) {
    const FigureHistogram values = thousand_runs().values["failover"];
    EXPECT_FALSE(estimate(values, figure_facts("failover", {}), {kMillion}).interval);
    EXPECT_FALSE(estimate(values, figure_facts("failover", {}), {999'000}).interval);
    EXPECT_FALSE(estimate(values, figure_facts("read_latency", {}), {}).interval);
}

TEST(Measured, NumbersHaveThreeDigits) {
    EXPECT_EQ(number_text(0.08531), "0.0853");
    EXPECT_EQ(number_text(12.34), "12.3");
    EXPECT_EQ(number_text(99.96), "100");
    EXPECT_EQ(number_text(12345.6), "12,346");
    EXPECT_EQ(number_text(2), "2");
}

TEST(Measured, NamesStayText) {
    Measured measured{.title = "<b>",
                      .story = "*s*",
                      .dimensions = {"variant"},
                      .figures = {{"failover", std::nullopt}},
                      .cells = {thousand_runs()}};
    measured.cells[0].coordinates = {"=a\n\x1b[0m"};
    EXPECT_NE(measured_csv(measured).find("\n\"'=a\n\ufffd[0m\","), std::string::npos);
    EXPECT_TRUE(measured_markdown(measured).starts_with("&lt;b>"));
    EXPECT_NE(measured_markdown(measured).find("\\*s\\*"), std::string::npos);
    EXPECT_NE(measured_text(measured).find("=a \ufffd[0m"), std::string::npos);
}

TEST(Measured, APercentileNeedsEnoughValues) {
    EXPECT_EQ(verdict_with(thousand_runs(), "failover.p99.9 < 1h"), Verdict::Pass);
    for (const char* limit :
         {"failover.p99.91 < 1h", "failover.p99.91 < 1ms", "failover.p0.09 > 0s"})
        EXPECT_EQ(verdict_with(thousand_runs(), limit), Verdict::Unknown) << limit;
}

TEST(Measured, AShareOfZeroStillHasAnInterval) {
    FigureHistogram values;
    for (int i = 0; i < 100; ++i) values.record(0);
    const auto interval =
        estimate(values, figure_facts("split", {{"split", "%"}}), {std::nullopt}).interval.value();
    EXPECT_NEAR(interval.low, 0, 1e-9);
    EXPECT_NEAR(interval.high, 3.70, 0.01);
}

// 100 runs, whose values of the figure are within 10 % of `usual`.
Measured table_with(const std::string& figure, uint64_t usual, uint64_t first_seed) {
    MeasuredCell cell;
    cell.first_seed = first_seed;
    cell.planned = cell.with_figures = cell.verdicts.passed = 100;
    for (uint64_t seed = first_seed; seed < first_seed + 100; ++seed) {
        cell.values[figure].record(usual * (900'000 + below(mix(seed, seed), 200'000)));
        cell.values["measured_time"].record(kMillion);
    }
    return {.title = "t", .figures = {{figure, std::nullopt}}, .cells = {cell}};
}

Verdict verdict_since(const Measured& before, Measured now, double loss_max = 0.05) {
    now.comparison =
        changes_since(parse_measured_json(measured_json(before)).value(), "", now, loss_max);
    return verdict_of(now);
}

TEST(Measured, ALossIsLessThroughputOrMoreOfACost) {
    const struct {
        const char* figure;
        uint64_t before, now;
        Verdict verdict;
    } cases[] = {{"throughput", 100, 90, Verdict::Fail},
                 {"throughput", 100, 150, Verdict::Pass},
                 {"throughput", 100, 95, Verdict::Unknown},
                 {"outage", 100, 110, Verdict::Fail},
                 {"outage", 100, 50, Verdict::Pass},
                 {"outage", 0, 1, Verdict::Fail},
                 {"outage", 1, 0, Verdict::Pass},
                 {"outage", 0, 0, Verdict::Pass},
                 {"write_latency", 100, 100, Verdict::Unknown}};
    for (const auto& [figure, before, now, verdict] : cases) {
        EXPECT_EQ(verdict_since(table_with(figure, before, 1), table_with(figure, now, 101)),
                  verdict)
            << figure << " from " << before << " to " << now;
    }
}

TEST(Measured, TheSameRunsPassAnyLimitForLosses) {
    const Measured table = table_with("outage", 100, 1);
    EXPECT_EQ(verdict_since(table, table, 0), Verdict::Pass);
    EXPECT_EQ(verdict_since(table, table_with("outage", 100, 101), 0), Verdict::Unknown);
}

TEST(Measured, AFigureThatSomeRunsLackNeverPasses) {
    const Measured whole = table_with("outage", 100, 1);
    Measured part = table_with("outage", 100, 101);
    ASSERT_EQ(verdict_since(whole, part), Verdict::Pass);
    MeasuredCell& cell = part.cells[0];
    cell.planned = cell.with_figures = cell.verdicts.passed = 101;
    cell.values["measured_time"].record(kMillion);
    ASSERT_TRUE(has_all_figures(cell));
    ASSERT_EQ(verdict_of(part), Verdict::Pass);
    EXPECT_EQ(verdict_since(whole, part), Verdict::Unknown);
    EXPECT_EQ(verdict_since(part, whole), Verdict::Unknown);
}

TEST(Measured, ABaselineOfSomethingElseNeverPasses) {
    const Measured good = table_with("outage", 100, 1);
    std::vector others(4, good);
    others[0].title = "another scenario";
    others[1].dimensions = {"servers"};
    others[1].cells[0].coordinates = {"5"};
    ++others[2].cells[0].planned;
    others[3] = table_with("leaderless", 100, 1);
    for (const Measured& other : others) EXPECT_EQ(verdict_since(other, good, 1), Verdict::Unknown);
    for (const char* text : {"", "a,b", "[]", R"({"cells": [1], "version": 1, "title": ""})",
                             R"({"cells": [], "version": 2, "title": ""})"})
        EXPECT_FALSE(parse_measured_json(text).ok()) << text;
}

}  // namespace
}  // namespace wavetank
