// Tests valid plans, and the error messages for invalid ones.
#include "tools/throughput/plan.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/text/test/saved_forms.h"

namespace wavetank::bench {
namespace {

std::string mistakes_of(const std::string& text) {
    const Result<Plan> plan = parse_plan(text, "p.textproto");
    return plan.ok() ? "" : plan.error().message;
}

TEST(Plan, ReadsEverything) {
    const Result<Plan> read = parse_plan(R"(
        repeats: 5 warmup: "20ms" duration: "1.5s"
        table {
          title: "sizes" servers: [1, 3] payload_bytes: [4, 200] concurrency: 64 rate: [500, 600]
          reference { system: "old" payload_bytes: 200 figure: "crash" }
        }
        bar { against: "other" concurrency: 64 percent_min: 800 })",
                                         "p.textproto");
    ASSERT_TRUE(read.ok()) << read.error().message;
    const Plan& plan = read.value();
    EXPECT_EQ(plan.repeats, 5u);
    EXPECT_EQ(plan.warmup, milliseconds(20));
    EXPECT_EQ(plan.duration, milliseconds(1'500));
    ASSERT_EQ(plan.references.size(), 1u);
    EXPECT_EQ(plan.references[0].table, "sizes");
    EXPECT_EQ(plan.references[0].figure, "crash");
    ASSERT_EQ(plan.bars.size(), 1u);
    EXPECT_EQ(plan.bars[0].percent_min, 800u);
    const std::vector<ThroughputCell> cells = cells_of(plan);
    ASSERT_EQ(cells.size(), 8u);
    EXPECT_EQ(
        cells[1],
        (ThroughputCell{
            .table = "sizes", .servers = 1, .payload_bytes = 4, .concurrency = 64, .rate = 600}));
    EXPECT_EQ(cells[7].servers, 3u);
    EXPECT_EQ(cells[7].payload_bytes, 200u);
}

TEST(Plan, HasDefaults) {
    const Result<Plan> plan =
        parse_plan("table { payload_bytes: 4 concurrency: 1 }", "p.textproto");
    ASSERT_TRUE(plan.ok());
    EXPECT_EQ(plan.value().repeats, 3u);
    EXPECT_EQ(plan.value().duration, seconds(10));
    EXPECT_EQ(cells_of(plan.value()).at(0).servers, 3u);
    EXPECT_EQ(cells_of(plan.value()).at(0).rate, 0u);
}

TEST(Plan, EveryMistakeIsNamedWithItsPlace) {
    EXPECT_EQ(mistakes_of("repeats: 0\n"
                          "table {\n"
                          "  payload: 10\n"
                          "  payload_bytes: [4, 4]\n"
                          "  concurrency: 5000\n"
                          "  rate: 0\n"
                          "}\n"),
              "p.textproto:1:1: error: repeats is 0; it must be from 1 to 100\n"
              "p.textproto:3:3: error: unknown field \"payload\" in table; did you mean "
              "\"payload_bytes\"?\n"
              "p.textproto:4:3: error: payload_bytes has 4 twice; once is enough\n"
              "p.textproto:5:3: error: concurrency has 5000; each must be from 1 to 4096\n"
              "p.textproto:6:3: error: rate has 0; each must be from 1 to 10000000");
}

TEST(Plan, WhatIsMissingIsAskedFor) {
    EXPECT_EQ(mistakes_of(""),
              "p.textproto:1:1: error: the plan has no table; add for example "
              "table { payload_bytes: 4 concurrency: [1, 64] }");
    EXPECT_EQ(mistakes_of("table { concurrency: 1 }"),
              "p.textproto:1:1: error: table needs \"payload_bytes\"; add for example "
              "payload_bytes: [4, 200]");
}

TEST(Plan, ReferencesBelongToACell) {
    const std::string table = "table { payload_bytes: 4 concurrency: 1 reference { ";
    EXPECT_EQ(mistakes_of(table + "system: \"s\" payload_bytes: 20 figure: \"1\" } }"),
              "p.textproto:1:65: error: the table has no cell with a payload of 20; add it there "
              "or remove the reference");
    EXPECT_EQ(mistakes_of(table + "system: \"s\" payload_bytes: 4 } }"),
              "p.textproto:1:41: error: reference needs \"figure\"; add for example figure: "
              "\"7.6\"");
}

TEST(Plan, TablesAreToldApartAndAreNotEndless) {
    const std::string table = "table { payload_bytes: 4 concurrency: 1 }\n";
    EXPECT_EQ(mistakes_of(table + table),
              "p.textproto:2:1: error: two tables have the title \"\"; give each its own");
    std::string list = "[1";
    for (int i = 2; i <= 99; ++i) list += ", " + std::to_string(i);
    list += "]";
    EXPECT_EQ(mistakes_of("table { servers: " + list + " payload_bytes: " + list +
                          " concurrency: [1, 2] }"),
              "p.textproto:1:1: error: the tables have 19602 cells; at most 10000 are measured at "
              "once");
}

Plan plan_in(const std::string& file) {
    const Result<Plan> plan = load_plan(WAVETANK_SOURCE_DIR "/bench/" + file + ".textproto");
    EXPECT_TRUE(plan.ok()) << plan.error().message;
    return plan.ok() ? plan.value() : Plan{};
}

TEST(Plan, ReadsThePlansOfTheRepository) {
    for (const char* file : {"plans/full", "plans/predecessors", "plans/rates", "plans/tables",
                             "compare/bench", "compare/figures", "figures_page/quick"}) {
        EXPECT_FALSE(cells_of(plan_in(file)).empty()) << file;
    }
}

TEST(Plan, WarmUpOfANumberOfMessagesIsWhatWasGiven) {
    const auto warmup_of = [](const std::string& head) {
        return parse_plan(head + " table { messages: 5 payload_bytes: 4 concurrency: 1 }", "p")
            .value()
            .warmup_messages;
    };
    EXPECT_EQ(warmup_of(""), 1'000u);
    EXPECT_EQ(warmup_of("warmup: \"1s\""), std::nullopt);
    EXPECT_EQ(warmup_of("warmup: \"1s\" warmup_messages: 0"), 0u);
}

TEST(Plan, FieldsForMessagesAndForATimeAreNotMixedUp) {
    using testing::HasSubstr;
    const std::string table = " table { payload_bytes: 4 concurrency: 1 ";
    EXPECT_THAT(mistakes_of(table + "messages: 5 rate: 5 }"), HasSubstr("remove messages or rate"));
    EXPECT_THAT(mistakes_of("duration: \"1s\"" + table + "messages: 5 }"),
                HasSubstr("write time_limit"));
    EXPECT_THAT(mistakes_of("time_limit: \"1s\"" + table + "}"), HasSubstr("write duration"));
    EXPECT_THAT(mistakes_of("warmup_messages: 1" + table + "}"), HasSubstr("write warmup"));
    EXPECT_THAT(mistakes_of(table + "messages: 5 reference { system: 's' messages: 6 "
                                    "payload_bytes: 4 figure: '1' } }"),
                HasSubstr("no cell with 6 messages"));
}

TEST(Plan, IsTheSameInEverySavedForm) {
    const std::string text =
        "# sizes\nduration: '1 s'\ntable { payload_bytes: [4 KiB, 0x10,] concurrency: 1 }\n";
    for (uint64_t seed = 0; seed < 30; ++seed) {
        const Result<Plan> plan = parse_plan(saved_form(text, seed), "p");
        ASSERT_TRUE(plan.ok()) << "seed " << seed << ": " << plan.error().message;
        EXPECT_THAT(plan.value().tables.at(0).payload_bytes, testing::ElementsAre(4096, 16));
        EXPECT_EQ(plan.value().duration, seconds(1));
        EXPECT_TRUE(plan.value().notices.empty());
    }
    EXPECT_THAT(load_plan("/dev/zero").error().message, testing::HasSubstr("the limit for a plan"));
}

TEST(Plan, ACommaBetweenThousandsIsNotTakenInSilence) {
    const auto with = [](const std::string& list) {
        return "table { concurrency: 1 payload_bytes: " + list + " }";
    };
    EXPECT_THAT(parse_plan(with("[65,536]"), "p").value().notices,
                testing::ElementsAre(testing::HasSubstr("65,536, which is two numbers")));
    EXPECT_TRUE(parse_plan(with("[65, 536,4]"), "p").value().notices.empty());
    EXPECT_THAT(mistakes_of(with("[1,024]")), testing::HasSubstr("1,024, which is two numbers"));
    EXPECT_THAT(mistakes_of(with("65,536")), testing::HasSubstr("write payload_bytes: 65536"));
}

}  // namespace
}  // namespace wavetank::bench
