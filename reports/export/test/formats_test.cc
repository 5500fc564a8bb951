// Each format keeps the rules of the tool that reads it.
#include "reports/export/formats.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <regex>

#include "core/base/text.h"
#include "sim/check/linearizability/check.h"
#include "sim/histories/read_history.h"
#include "sim/run/simulation.h"

namespace wavetank {
namespace {

using nlohmann::json;
using testing::HasSubstr;

// The leader is paused after a second, and crashes after two.
std::string written(const char* format, const Finding& finding = {}, const char* name = "paused") {
    const Target leader{.kind = TargetKind::Leader};
    Setup setup;
    setup.duration = seconds(4);
    setup.timeline = {
        {.at = seconds(1), .action = Pause{.target = leader, .resume_after = seconds(1)}},
        {.at = milliseconds(2500), .action = Crash{.target = leader, .restart_after = seconds(1)}}};
    Recorder recorder;
    Simulation judged(setup, 1);
    judged.run_until(UINT64_MAX);
    setup.oracles = false;
    run_simulation(setup, 1, {.trace = &recorder, .observer = &recorder});
    RunEntry entry{.file = "paused.textproto", .selection = "", .record = {}, .wall = {}};
    entry.record.scenario = name;
    if (finding.event > 0) {
        entry.record.findings = {finding};
    }
    const std::vector<StoryStep> story = steps_of(recorder.all(), nullptr);
    return find_format(format)->write(
        {Session(), entry, recorder.take(), story, judged.history().operations()});
}

// A slice or arrow at a place where the other end, or what encloses it, is missing would not be
// drawn.
TEST(Perfetto, SlicesAreNestedAndArrowsHaveTwoEnds) {
    const json trace = json::parse(written("perfetto"));
    std::map<std::pair<int, int>, std::vector<double>> open;  // the ends of open slices
    std::map<int, std::string> arrows;
    std::set<std::string> names;
    std::map<std::pair<int, int>, std::vector<json>> tracks;
    for (const json& event : trace["traceEvents"]) {
        if (event["ph"] == "X") tracks[{event["pid"], event["tid"]}].push_back(event);
        if (event["ph"] == "s" || event["ph"] == "f") {
            arrows[event["id"]] += event["ph"].get<std::string>();
        }
    }
    for (auto& [track, slices] : tracks) {
        std::stable_sort(slices.begin(), slices.end(),
                         [](const json& a, const json& b) { return a["ts"] < b["ts"]; });
        std::vector<double>& ends = open[track];
        for (const json& slice : slices) {
            const double from = slice["ts"];
            const double to = from + slice["dur"].get<double>();
            while (!ends.empty() && ends.back() <= from + 0.0005) ends.pop_back();
            const double outer = ends.empty() ? to : ends.back();
            EXPECT_LE(to, outer + 0.0005) << slice;
            ends.push_back(to);
            names.insert(slice["name"]);
        }
    }
    EXPECT_GT(arrows.size(), 100U);
    for (const auto& [id, ends] : arrows) EXPECT_TRUE(ends == "sf" || ends == "fs") << id;
    for (const char* name : {"leader, term 1", "paused", "down", "crash"}) {
        EXPECT_TRUE(names.contains(name)) << name << " in " << json(names);
    }
}

// ShiViz takes the named groups of its first line from each event. The clock of a server counts its
// events, and what it knows of others cannot be in the future.
TEST(ShiViz, TheExpressionFitsAndTheClocksAgree) {
    const std::string log = written("shiviz");
    const std::vector<std::string_view> lines = lines_of(log);
    ASSERT_GT(lines.size(), 100U);
    EXPECT_EQ(lines[1], "") << "one run, so nothing separates several";
    const std::string groups =
        std::regex_replace(std::string(lines[0]), std::regex(R"(\?<\w+>)"), "");
    const std::regex expression(groups);
    std::map<std::string, json> last;
    std::size_t heard = 0;
    for (std::size_t i = 2; i < lines.size(); ++i) {
        std::smatch found;
        const std::string line(lines[i]);
        ASSERT_TRUE(std::regex_match(line, found, expression)) << line;
        const std::string host = found[1];
        const json clock = json::parse(found[2].str());
        for (const auto& [other, count] : clock.items()) last.try_emplace(other, json::object());
        EXPECT_EQ(clock[host], last[host].value(host, 0) + 1) << line;
        for (const auto& [other, count] : last[host].items()) EXPECT_GE(clock[other], count);
        for (const auto& [other, count] : clock.items()) {
            if (other == host) continue;
            EXPECT_LE(count, last[other].value(other, 0)) << line;
            if (count > last[host].value(other, 0)) ++heard;
        }
        last[host] = clock;
    }
    EXPECT_GT(heard, 50U) << "servers that never hear from each other";
}

TEST(Jepsen, CheckHistoryAgreesWithTheRun) {
    const std::string history = written("jepsen");
    EXPECT_THAT(history, HasSubstr(":type :ok"));
    const auto read = read_history(history);
    ASSERT_TRUE(read.ok()) << read.error().message;
    EXPECT_EQ(check_linearizability(read.value().operations, {}).verdict, Linearizability::Ok);
}

TEST(Mermaid, ShowsTheStoryAndEndsWithTheFinding) {
    const std::string passed = written("mermaid");
    EXPECT_THAT(passed, HasSubstr("```mermaid\nsequenceDiagram\n    participant S1 as server 1\n"));
    EXPECT_THAT(passed, HasSubstr("    wavetank run paused.textproto --seed 0\n"));
    // Votes go to the server that then leads.
    std::smatch leads;
    ASSERT_TRUE(std::regex_search(passed, leads, std::regex("over (S.): [^\n]*leads term 1")));
    const std::string to_leader = "->>" + leads[1].str() + ": RequestVoteReply";
    EXPECT_THAT(passed, HasSubstr(to_leader));
    const std::string failed = written(
        "mermaid", {.oracle = "durable quorum", .message = "entry #5; <lost>", .event = 500});
    EXPECT_THAT(failed, HasSubstr("durable quorum: `entry #5; <lost>`\n"));
    EXPECT_THAT(failed, HasSubstr("entry #35;5#59; #60;lost#62;\n```\n"));
}

TEST(Mermaid, TheNameOfTheScenarioStaysText) {
    EXPECT_THAT(written("mermaid", {}, "<b>*a*"), testing::StartsWith("&lt;b>\\*a\\*, seed 0"));
}

}  // namespace
}  // namespace wavetank
