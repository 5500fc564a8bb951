// Rows, comparisons and output of a session whose numbers are invented and easy to check by hand.
#include "reports/throughput/throughput.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "reports/throughput/throughput_comparison.h"
#include "reports/throughput/throughput_table.h"

namespace wavetank {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

ThroughputSample sample_of(const std::string& system, uint64_t payload_bytes, Duration elapsed) {
    ThroughputSample sample{.system = system};
    sample.cell = {
        .table = "Payload size", .servers = 3, .payload_bytes = payload_bytes, .concurrency = 64};
    sample.messages = 1'000;
    sample.elapsed = elapsed;
    sample.p50 = microseconds(800);
    sample.p99 = microseconds(1'500);
    sample.p999 = milliseconds(12);
    sample.max = milliseconds(13);
    return sample;
}

ThroughputSession one_system() {
    ThroughputSession session{.started = "2026-01-02T03:04:05Z"};
    session.conditions = {{"build", "wavetank 1.0"}, {"disk", "fdatasync 120 us"}};
    session.samples = {
        sample_of("wavetank", 4, milliseconds(100)), sample_of("wavetank", 200, milliseconds(500)),
        sample_of("wavetank", 4, milliseconds(50)), sample_of("wavetank", 4, milliseconds(125))};
    for (uint32_t i = 2; i < 4; ++i) session.samples[i].repeat = i;
    session.samples[0].syncs = 30;
    session.samples[0].commits = 10;
    session.samples[0].server_cpu = milliseconds(25);
    session.samples[0].memory_peak_bytes = 52'000'000;
    return session;
}

ThroughputSession two_systems() {
    ThroughputSession session = one_system();
    session.samples.push_back(sample_of("other", 4, milliseconds(800)));
    session.samples.push_back(sample_of("other", 200, milliseconds(1'000)));
    for (ThroughputSample& sample : session.samples) {
        if (sample.system == "other") sample.p99 = milliseconds(2);
    }
    return session;
}

TEST(Throughput, RowIsTheMedianOfItsRepeats) {
    const std::vector<ThroughputRow> rows = rows_of(one_system());
    ASSERT_EQ(rows.size(), 2u);
    EXPECT_EQ(rows[0].cell.payload_bytes, 4u);
    EXPECT_EQ(rows[0].measured, 3u);
    EXPECT_DOUBLE_EQ(rows[0].messages_per_second, 10'000);
    EXPECT_DOUBLE_EQ(rows[0].slowest, 8'000);
    EXPECT_DOUBLE_EQ(rows[0].fastest, 20'000);
    EXPECT_DOUBLE_EQ(rows[0].megabytes_per_second, 0.04);
    EXPECT_DOUBLE_EQ(rows[1].messages_per_second, 2'000);
}

TEST(Throughput, CostsAreThoseOfTheShownRepeat) {
    const std::vector<ThroughputRow> rows = rows_of(one_system());
    EXPECT_DOUBLE_EQ(rows[0].syncs_per_message.value(), 0.03);
    EXPECT_DOUBLE_EQ(rows[0].messages_per_commit.value(), 100);
    EXPECT_EQ(rows[0].cpu_per_message.value(), microseconds(25));
    EXPECT_FALSE(rows[1].syncs_per_message.has_value());
}

TEST(Throughput, LatenciesAreThoseOfTheShownRepeat) {
    ThroughputSession session = one_system();
    session.samples.pop_back();  // two repeats remain: 10,000/s and 20,000/s
    session.samples[0].p50 = milliseconds(5);
    const ThroughputRow row = rows_of(session)[0];
    EXPECT_DOUBLE_EQ(row.messages_per_second, 10'000);
    EXPECT_EQ(row.p50, milliseconds(5));
}

// With a rate, all repeats have about the same throughput, and differ by their latencies.
TEST(Throughput, WithARateTheRowIsTheMedianLatency) {
    ThroughputSession session = one_system();
    for (ThroughputSample& sample : session.samples) sample.cell.rate = 5'000;
    session.samples[0].p99 = milliseconds(3);
    session.samples[2].p99 = milliseconds(2);
    session.samples[3].p99 = milliseconds(1);
    const ThroughputRow row = rows_of(session)[0];
    EXPECT_EQ(row.p99, milliseconds(2));
    EXPECT_DOUBLE_EQ(row.messages_per_second, 20'000);  // of the same repeat
    EXPECT_EQ(row.p99_range.least, milliseconds(1));
    EXPECT_EQ(row.p99_range.most, milliseconds(3));
    EXPECT_THAT(throughput_text(session), HasSubstr("-50 +50 %"));
}

TEST(Throughput, RarePercentilesNeedManyMessages) {
    ThroughputSession session = one_system();
    ThroughputSample& sample = session.samples[1];  // the only one with 200 bytes
    const auto p999 = [&] { return rows_of(session)[1].p999; };
    sample.messages = 63'999;
    EXPECT_FALSE(p999().has_value());  // 64 are in flight together, and wait for the same events
    sample.messages = 64'000;
    EXPECT_EQ(p999(), milliseconds(12));
    sample.cell.rate = 1'000;
    sample.messages = 10'000;
    EXPECT_TRUE(p999().has_value());
    sample.messages = 9'999;
    EXPECT_FALSE(p999().has_value());
}

TEST(Throughput, RemarksSayWhatWentWrong) {
    ThroughputSession session = one_system();
    session.samples[1].problem = "server 2 ended with signal 9";
    session.samples[2].problem = "no leader after 10s";
    session.samples[3].unsent = 400;
    const std::vector<ThroughputRow> rows = rows_of(session);
    EXPECT_EQ(rows[0].remark,
              "no leader after 10s; 400 messages not sent in all repeats; 2 of 3 repeats");
    EXPECT_EQ(rows[1].remark, "server 2 ended with signal 9");
    EXPECT_EQ(rows[1].measured, 0u);
    session.samples[3].unsent = 0;
    session.samples[3].failed = 600;
    EXPECT_EQ(rows_of(session)[0].remark,
              "no leader after 10s; 600 messages failed; 2 of 3 repeats");
    session.samples[3].failed = 0;
    session.samples[3].refused = 750;  // of 3,000 in three repeats
    EXPECT_EQ(rows_of(session)[0].remark,
              "no leader after 10s; the application refused 25 % of the messages; 2 of 3 repeats");
}

// 1,000 messages in a second: that is enough for a rate of 1,030/s, but not for 1,040/s.
TEST(Throughput, RemarkSaysWhenTheClusterIsTooSlowForARate) {
    ThroughputSession session = one_system();
    for (ThroughputSample& sample : session.samples) {
        sample.cell.rate = 1'030;
        sample.elapsed = seconds(1);
    }
    EXPECT_EQ(rows_of(session)[0].remark, "");
    EXPECT_FALSE(rows_of(session)[0].too_slow);
    for (ThroughputSample& sample : session.samples) sample.cell.rate = 1'040;
    EXPECT_THAT(rows_of(session)[0].remark, HasSubstr("too slow for this rate: latencies grew"));
    EXPECT_THAT(rows_of(session)[0].remark, HasSubstr("the rate needs --concurrency"));
    EXPECT_TRUE(rows_of(session)[0].too_slow);
    session.samples[0].messages = 1'040;
    EXPECT_THAT(rows_of(session)[0].remark, HasSubstr("too slow for this rate in 2 of 3 repeats"));
}

TEST(Throughput, ConditionsHaveTheRepeatsThatWereMeasured) {
    ThroughputSession session = one_system();
    EXPECT_THAT(conditions_of(session).back().second, HasSubstr("1 to 3; a line shows the median"));
    session.samples.resize(2);  // interrupted after the first repeat
    EXPECT_EQ(conditions_of(session).back().second, "1");
    session.samples.clear();
    EXPECT_EQ(conditions_of(session), session.conditions);
}

TEST(Throughput, WarnsOfABusyMachineAndOfABusyLoadGenerator) {
    ThroughputSession session = one_system();
    for (ThroughputSample& sample : session.samples) sample.messages = 6'400;
    session.samples[0].others_percent = 10;
    session.samples[0].client_cpu = milliseconds(90);
    EXPECT_TRUE(warnings_of(session).empty());
    session.samples[0].others_percent = 11;
    session.samples[1].others_percent = 43;
    session.samples[0].client_cpu = milliseconds(91);
    EXPECT_THAT(warnings_of(session),
                ElementsAre("other programs used up to 43 % of the processors, in 2 of 4 "
                            "measurements; repeat them on an idle machine",
                            "the load generator was at its limit in 1 of 4 measurements; the "
                            "cluster may be faster"));
    EXPECT_THAT(throughput_text(session), HasSubstr("\nwarning: other programs used up to 43 %"));
    EXPECT_THAT(throughput_markdown(session), HasSubstr("**Warning: other programs"));
}

TEST(Throughput, WarnsIfTheHostStopsTheMachine) {
    ThroughputSession session = one_system();
    for (ThroughputSample& sample : session.samples) sample.messages = 6'400;
    session.samples[0].steal_percent = 0;
    EXPECT_TRUE(warnings_of(session).empty());
    session.samples[1].steal_percent = 7;
    session.samples[2].steal_percent = 1;
    EXPECT_THAT(warnings_of(session),
                ElementsAre(HasSubstr("up to 7 % of its working time (steal time), in 2 of 4")));
}

TEST(Throughput, WarnsOfFewMessages) {
    ThroughputSession session = one_system();
    session.samples.resize(2);
    session.samples[0].messages = 6'399;  // 64 are in flight together
    session.samples[1].messages = 1'000;
    session.samples[1].cell.rate = 2'000;
    EXPECT_THAT(warnings_of(session),
                ElementsAre(HasSubstr("too few messages for a reliable p99 in 1 of 2")));
    session.samples[0].messages = 6'400;
    EXPECT_TRUE(warnings_of(session).empty());
}

TEST(Throughput, ComparisonIsCellByCellAndAgainstTheBar) {
    ThroughputSession session = two_systems();
    session.bars = {{.against = "other", .concurrency = 64, .percent_min = 500}};
    const std::vector<ThroughputComparison> comparisons = comparisons_of(session);
    ASSERT_EQ(comparisons.size(), 2u);
    EXPECT_DOUBLE_EQ(comparisons[0].ratio, 8);
    EXPECT_TRUE(comparisons[0].met);
    EXPECT_DOUBLE_EQ(comparisons[1].ratio, 2);
    EXPECT_FALSE(comparisons[1].met);
    EXPECT_EQ(judge_bars(session), Goals::Missed);
    session.bars[0].percent_min = 200;
    EXPECT_EQ(judge_bars(session), Goals::Met);
}

TEST(Throughput, NoBarJudgesADisturbedMeasurement) {
    for (const uint64_t percent : {100U, 900U}) {
        for (const std::size_t system : {0U, 3U}) {
            ThroughputSession session = two_systems();
            std::erase_if(session.samples,
                          [](const auto& each) { return each.cell.payload_bytes != 4; });
            session.bars = {{.against = "other", .concurrency = 64, .percent_min = percent}};
            session.samples[system].others_percent = 60;
            EXPECT_EQ(judge_bars(session), Goals::Unknown);
            EXPECT_THAT(throughput_markdown(session), HasSubstr("unknown: other programs"));
        }
    }
}

TEST(Throughput, BarIsMissedByAHigherTailOrByNoFigure) {
    ThroughputSession session = two_systems();
    session.bars = {{.against = "other", .concurrency = 64, .percent_min = 100}};
    session.samples[1].p99 = milliseconds(3);
    EXPECT_EQ(judge_bars(session), Goals::Missed);
    session.samples[1].p99 = milliseconds(1);
    EXPECT_EQ(judge_bars(session), Goals::Met);
    session.samples[1].problem = "crashed";
    EXPECT_EQ(judge_bars(session), Goals::Missed);
    session.bars[0].concurrency = 256;  // no sample has this concurrency
    EXPECT_EQ(judge_bars(session), Goals::Missed);
}

TEST(ThroughputTable, TextHasWhatFitsAndThenTheConditions) {
    const std::string expected =
        "Payload size\n"
        "3 servers, 64 in flight, closed loop, wavetank\n"
        "  bytes  messages/s      +-     p50      p99    max  repeats     MB/s\n"
        "      4      10,000  15,579  800 us  1.50 ms  13 ms  -20 +100 %  0.04\n"
        "    200       2,000          800 us  1.50 ms  13 ms              0.40\n"
        "--format markdown also has: fsyncs/message, messages/commit, CPU/message, memory\n"
        "\n"
        "warning: there were too few messages for a reliable p99 in 4 of 4\n"
        "  measurements; measure for longer\n"
        "measured 2026-01-02T03:04:05Z\n"
        "build: wavetank 1.0\n"
        "disk: fdatasync 120 us\n"
        "repeats: 1 to 3; a line shows the median one, and +- its uncertainty (95 %\n"
        "  confidence)\n";
    const ThroughputSession session = one_system();
    EXPECT_EQ(throughput_text(session), expected);
}

TEST(ThroughputTable, RemarksAreBelowTheirLines) {
    ThroughputSession session = one_system();
    session.samples[1].unsent = 400;
    EXPECT_THAT(throughput_text(session), HasSubstr("\n    400 messages not sent\n--"));
    EXPECT_THAT(throughput_markdown(session), HasSubstr("| remark |"));
}

TEST(ThroughputTable, MarkdownHasReferencesBesideTheFigures) {
    ThroughputSession session = one_system();
    session.references = {{.table = "Payload size",
                           .system = "job queue",
                           .payload_bytes = 200,
                           .figure = "crash | near 475"}};
    const std::string markdown = throughput_markdown(session);
    EXPECT_THAT(markdown, HasSubstr("### Payload size\n\n3 servers, 64 in flight"));
    EXPECT_THAT(markdown, HasSubstr("| memory | job queue |\n|---:|---:|"));
    EXPECT_THAT(markdown, HasSubstr("| crash \\| near 475 |\n"));
    EXPECT_THAT(markdown, HasSubstr("- disk: fdatasync 120 us\n"));
}

TEST(ThroughputTable, SystemsAreComparedBelow) {
    ThroughputSession session = two_systems();
    session.bars = {{.against = "other", .concurrency = 64, .percent_min = 800}};
    const std::string text = throughput_text(session);
    EXPECT_THAT(text, HasSubstr("wavetank compared with the others\n"));
    EXPECT_THAT(text, HasSubstr(" 8 x, met "));
    EXPECT_THAT(text, HasSubstr("  2 x  8 x, missed "));
    EXPECT_THAT(throughput_text(one_system()), Not(HasSubstr("compared with the others")));
}

TEST(ThroughputTable, WithARateLatenciesAreCompared) {
    ThroughputSession session = two_systems();
    for (ThroughputSample& sample : session.samples) sample.cell.rate = 1'000;
    session.samples[2].p99 = milliseconds(4);
    const std::string text = throughput_text(session);
    EXPECT_THAT(text, HasSubstr("1.50 ms  1.50 ms to 4 ms       2 ms\n"));
    EXPECT_THAT(text, Not(HasSubstr("ratio")));
}

TEST(ThroughputTable, SaysWhyNothingIsCompared) {
    ThroughputSession session = two_systems();
    EXPECT_THAT(throughput_text(session), Not(HasSubstr("nothing is compared")));
    for (ThroughputSample& sample : session.samples) {
        if (sample.system == "other") sample.cell.concurrency = 1;
    }
    EXPECT_THAT(throughput_text(session), HasSubstr("warning: nothing is compared"));
}

TEST(ThroughputTable, CsvHoldsEverySample) {
    ThroughputSession session = one_system();
    session.samples[1].problem = "said \"no\", and ended";
    const std::string build = "0.1";
    session.conditions = {{"build", "other"}, {"wavetank, build", build}};
    const std::string csv = throughput_csv(session);
    EXPECT_EQ(std::count(csv.begin(), csv.end(), '\n'), 5);
    EXPECT_THAT(csv,
                HasSubstr("Payload size,wavetank,3,4,64,0,1,1000,0,0,0,100000000,800000,"
                          "1500000,12000000,13000000,30,10,25000000,0,52000000,,,,0,10000.0,,," +
                          build + "\n"));
    EXPECT_THAT(csv, HasSubstr(",,,,0,,,,\"said \"\"no\"\", and ended\",0,,,," + build + "\n"));
}

TEST(ThroughputTable, FiguresKeepThreeDigits) {
    EXPECT_EQ(figure_text(1'234'567), "1,234,567");
    EXPECT_EQ(figure_text(100), "100");
    EXPECT_EQ(figure_text(99.97), "100");
    EXPECT_EQ(figure_text(12.34), "12.3");
    EXPECT_EQ(figure_text(9.996), "10.0");
    EXPECT_EQ(figure_text(0.066), "0.07");
    EXPECT_EQ(figure_text(3), "3");
    EXPECT_EQ(span_text(microseconds(85)), "85 us");
    EXPECT_EQ(span_text(nanoseconds(1'234'000)), "1.23 ms");
    EXPECT_EQ(span_text(milliseconds(12'300)), "12.3 s");
}

// 1,000 of 1,000 messages, and 1,000 of 2,000.
ThroughputSession two_counts() {
    ThroughputSession session;
    for (const uint64_t messages : {1'000U, 2'000U}) {
        session.samples.push_back(sample_of("wavetank", 4, milliseconds(100)));
        session.samples.back().cell.messages = messages;
    }
    return session;
}

TEST(ThroughputTable, NumbersOfMessagesAreRowsWithTheirOwnReferences) {
    ThroughputSession session = two_counts();
    session.references = {{.table = "Payload size",
                           .system = "old",
                           .payload_bytes = 4,
                           .figure = "7.5",
                           .messages = 2'000}};
    const std::string text = throughput_markdown(session);
    EXPECT_THAT(text, HasSubstr("| messages | messages/s |"));
    EXPECT_THAT(text, HasSubstr("| 0.04 |  |  |\n| 2,000 | 10,000 |"));
    EXPECT_THAT(text, HasSubstr("| time limit after 1000 messages | 7.5 |\n"));
    EXPECT_THAT(throughput_csv(session), HasSubstr(",,2000,"));
    EXPECT_THAT(throughput_markdown(one_system()), Not(HasSubstr("0 messages")));
}

TEST(ThroughputTable, ATitleStaysText) {
    ThroughputSession session = one_system();
    for (ThroughputSample& sample : session.samples) sample.cell.table = "=1+1 <b> *em*";
    EXPECT_THAT(throughput_csv(session), HasSubstr("\n'=1+1 <b> *em*,wavetank"));
    EXPECT_THAT(throughput_markdown(session), HasSubstr("### =1+1 &lt;b> \\*em\\*\n"));
}

}  // namespace
}  // namespace wavetank
