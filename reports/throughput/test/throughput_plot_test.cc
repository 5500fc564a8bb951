// The script for gnuplot, and the page. tools/wavetank/test draws with gnuplot itself.
#include "reports/throughput/throughput_plot.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "reports/throughput/throughput_page.h"

namespace wavetank {
namespace {

using testing::HasSubstr;
using testing::Not;

ThroughputSample sample_of(const std::string& system, uint64_t payload_bytes, uint32_t concurrency,
                           uint64_t messages) {
    ThroughputSample sample{.system = system};
    sample.cell = {.payload_bytes = payload_bytes, .concurrency = concurrency};
    sample.messages = messages;
    sample.elapsed = seconds(1);
    sample.p50 = microseconds(800);
    sample.p99 = microseconds(1'500);
    return sample;
}

std::string plot_of(const std::vector<ThroughputSample>& samples, const std::string& file) {
    ThroughputSession session{.started = "2026-01-02T03:04:05Z"};
    session.conditions = {{"disk", "it's `slow`"}};
    session.samples = samples;
    const Result<std::string> plot = throughput_plot(session, file);
    return plot.ok() ? plot.value() : plot.error().message;
}

TEST(ThroughputPlot, EachNumberOfMessagesHasItsOwnLine) {
    std::vector<ThroughputSample> samples(2, sample_of("wavetank", 4, 1, 100));
    samples[0].cell.messages = 100;
    samples[1].cell.messages = 2'000;
    EXPECT_THAT(plot_of(samples, "a.svg"), HasSubstr("title '2,000 messages'"));
}

TEST(ThroughputPlot, LinesGoThroughTheLoadsAndBarsShowAllRepeats) {
    ThroughputSample repeat = sample_of("wavetank", 4, 64, 30'000);
    repeat.p99 = milliseconds(3);
    const std::string plot =
        plot_of({sample_of("wavetank", 4, 64, 20'000), sample_of("wavetank", 4, 1, 1'000),
                 sample_of("wavetank", 200, 1, 900), repeat},
                "a.pdf");
    EXPECT_THAT(plot,
                HasSubstr("$line_1 << END\n1 1.5  1 1  1.5 1.5\n20 1.5  20 30  1.5 3\nEND\n"));
    EXPECT_THAT(plot, HasSubstr("title '4 B'"));
    EXPECT_THAT(plot, HasSubstr("title '200 B'"));
    EXPECT_THAT(plot, HasSubstr("The points of a line: 1, 64 messages in flight."));
    EXPECT_THAT(plot, HasSubstr("set terminal pdfcairo"));
}

TEST(ThroughputPlot, SystemsAreComparedInAPanelForEachSize) {
    const std::string plot =
        plot_of({sample_of("wavetank", 4, 1, 9), sample_of("wavetank", 4, 8, 9),
                 sample_of("etcd", 4, 1, 9), sample_of("wavetank", 200, 1, 9)},
                "a.svg");
    EXPECT_THAT(plot, HasSubstr("set title 'Median latency (ms), 4 B'"));
    EXPECT_THAT(plot, HasSubstr("set title '99th percentile of latency (ms), 200 B'"));
    EXPECT_THAT(plot, HasSubstr("title 'etcd'"));
}

// The names are in the first panel, so a line must look the same in all.
TEST(ThroughputPlot, LinesLookTheSameInAllPanels) {
    const std::string plot = plot_of({sample_of("wavetank", 4, 1, 9),
                                      sample_of("wavetank", 4, 8, 9), sample_of("etcd", 200, 1, 9)},
                                     "a.svg");
    EXPECT_THAT(plot, HasSubstr("keyentry with linespoints lc rgb '#0072b2' dt '-' pt 5 ps 0.6 lw "
                                "1.4 title 'etcd'"));
    EXPECT_THAT(plot, HasSubstr("$line_2 using 1:2 with linespoints lc rgb '#0072b2'"));
}

TEST(ThroughputPlot, ATableOfPayloadsHasAPayloadAxis) {
    const std::string plot =
        plot_of({sample_of("wavetank", 640, 64, 1'000), sample_of("wavetank", 0, 64, 3'000),
                 sample_of("wavetank", 4, 64, 2'000)},
                "a.svg");
    EXPECT_THAT(plot, HasSubstr("set xlabel 'Payload (B)'"));
    EXPECT_THAT(plot, HasSubstr("0 3000  0 0  3000 3000\n1 2000  1 1  2000 2000\n2 1000  2 2 "));
    EXPECT_THAT(plot, HasSubstr("set xtics ('0' 0,'4' 1,'640' 2)"));
    EXPECT_THAT(plot, HasSubstr("p99 latency, ms"));
}

TEST(ThroughputPlot, MessagesAreDrawnOverTheFirstSettingThatVaries) {
    ThroughputSession session;
    session.samples = {sample_of("wavetank", 4, 64, 900), sample_of("wavetank", 4, 1, 100),
                       sample_of("etcd", 4, 1, 50)};
    const std::string plot = plot_of_messages(session, "a.svg").value();
    EXPECT_THAT(plot, HasSubstr("set xlabel 'In flight'"));
    EXPECT_THAT(plot, HasSubstr("<< END\n0 100  0 0  100 100\n1 900  1 1  900 900\nEND"));
    EXPECT_THAT(plot, HasSubstr("title 'etcd, 4 B, 3 servers'"));
    EXPECT_FALSE(plot_of_messages({}, "a.svg").ok());
}

TEST(ThroughputPlot, TablesAreNotMerged) {
    std::vector<ThroughputSample> samples(4, sample_of("wavetank", 4, 1, 9));
    for (std::size_t i = 0; i < samples.size(); ++i) {
        samples[i].cell.table = i < 2 ? "A" : "B";
        samples[i].cell.concurrency = i % 2 == 0 ? 1 : 64;
    }
    const std::string plot = plot_of(samples, "a.svg");
    EXPECT_THAT(plot, HasSubstr("title 'A'"));
    EXPECT_THAT(plot, HasSubstr("title 'B'"));
}

TEST(ThroughputPlot, LoadsThatAreTooMuchAreBesideTheLine) {
    std::vector<ThroughputSample> samples = {sample_of("wavetank", 4, 64, 1'000),
                                             sample_of("wavetank", 4, 64, 3'000)};
    samples[0].cell.rate = 1'000;
    samples[1].cell.rate = 4'000;
    const std::string plot = plot_of(samples, "a.svg");
    EXPECT_THAT(plot, HasSubstr("$line_1 << END\n1 0.8  1 1  0.8 0.8\nEND\n"));
    EXPECT_THAT(plot, HasSubstr("$apart_1 << END\n3 0.8  3 3  0.8 0.8\nEND\n"));
    EXPECT_THAT(plot, HasSubstr("Crosses: the cluster was too slow"));
}

// gnuplot runs commands between backquotes, but not in single quotes.
TEST(ThroughputPlot, TextsAreQuoted) {
    const std::string plot = plot_of({sample_of("wavetank", 4, 1, 9)}, "it's.png");
    EXPECT_THAT(plot, HasSubstr(R"(disk: it'."\047".'s `slow`)"));
    EXPECT_THAT(plot, HasSubstr(R"(set output 'it'."\047".'s.png')"));
    EXPECT_THAT(plot, testing::MatchesRegex(R"(([^"]|"\\047")*)"));
}

TEST(ThroughputPlot, SaysWhyThereIsNone) {
    EXPECT_EQ(plot_of({}, "a.svg"), "there is nothing to draw: no measurement succeeded");
    EXPECT_EQ(plot_of({sample_of("wavetank", 4, 1, 9)}, "a.doc"),
              "'a.doc' must end in .svg, .pdf or .png");
}

TEST(ThroughputPage, HasFigureTablesAndConditions) {
    ThroughputSession session{.started = "2026-01-02T03:04:05Z"};
    session.conditions = {{"disk", "<slow>"}};
    session.samples = {sample_of("wavetank", 4, 1, 1'234)};
    session.samples[0].others_percent = 50;
    const Result<std::string> page =
        throughput_page(session, "<?xml version='1.0'?><svg><g/></svg>");
    ASSERT_TRUE(page.ok());
    EXPECT_TRUE(page.value().starts_with("<!DOCTYPE html>"));
    EXPECT_THAT(page.value(), HasSubstr("<svg><g></g></svg>"));
    EXPECT_THAT(page.value(), HasSubstr("<td>1,234</td>"));
    EXPECT_THAT(page.value(), HasSubstr("<dd>&lt;slow&gt;</dd>"));
    EXPECT_THAT(page.value(), HasSubstr("Warning: other programs used up to 50 %"));
    EXPECT_FALSE(throughput_page(session, "no figure").ok());
}

}  // namespace
}  // namespace wavetank
