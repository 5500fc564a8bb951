// The data of a page, for a recording of two servers whose logs differ.
#include "reports/page/page.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "reports/page/data.h"

namespace wavetank {
namespace {

using nlohmann::json;

Recording::State state(uint64_t commit, std::vector<Recording::Terms> log) {
    return {.role = Role::Follower,
            .term = Term(2),
            .last = LogIndex(6),
            .commit = LogIndex(commit),
            .log = std::move(log)};
}

// Server 1 commits entries 3 to 5 of term 1, after a message of server 2, which has others there.
struct Example {
    Recording run;
    RunEntry entry;
    std::vector<StoryStep> story;

    Example() {
        const Term one(1);
        const Term two(2);
        run.marks = {{.event = 10, .server = ServerId(2), .words = "sends", .cause = {}},
                     {.event = 20, .server = ServerId(1), .words = "gets", .cause = 0}};
        run.marks[1].kind = Recording::Kind::Delivery;
        run.states[ServerId(1)] = {state(5, {{LogIndex(1), one}})};
        run.states[ServerId(2)] = {state(5, {{LogIndex(1), one}, {LogIndex(3), two}})};
        Finding finding{.oracle = "durable quorum", .message = "server 1 is wrong", .event = 20};
        finding.facts = {{"server 1", "commits entry 5", 20, {.servers = {ServerId(1)}}}};
        finding.subject = {.servers = {ServerId(1)}, .indexes = {LogIndex(5)}, .terms = {}};
        entry.file = "x.textproto";
        entry.record.findings = {finding};
        story = {{.fact = {"server 2", "leads", 10}, .places = {{10, ServerId(2)}}},
                 {.fact = {"server 1", "was long ago", 1}, .places = {{1, ServerId(1)}}}};
    }
    json data() const { return json::parse(data_of_page(Session(), entry, run, story)); }
};

TEST(PageData, SaysWhichEntriesDiffer) {
    const json finding = Example().data()["finding"];
    EXPECT_EQ(finding["server"], 1);
    EXPECT_EQ(finding["first"], 3);
    EXPECT_EQ(finding["last"], 6);
    EXPECT_EQ(finding["own"], 1);
    EXPECT_EQ(finding["chosen"], 2);
}

TEST(PageData, TheSideThatHasCommittedFirstIsChosen) {
    Example example;
    example.run.chosen = {{LogIndex(1), LogIndex(5), Term(1), 15}};
    const json finding = example.data()["finding"];
    EXPECT_EQ(finding["chosen"], 1);
    EXPECT_EQ(finding["server"], 2);
    EXPECT_EQ(finding["own"], 2);
    EXPECT_EQ(finding["commits"], json::array({{1, 5, 1, 15}}));
}

TEST(PageData, ACrashBlamesOnlyTheMessageOfItsOwnEvent) {
    Example example;
    Recording& run = example.run;
    run.last_event = 20;
    run.flights = {{.came = 1, .from = ServerId(2), .to = ServerId(1)}};
    Finding& finding = example.entry.record.findings[0];
    finding.oracle = "crash";
    EXPECT_EQ(example.data()["finding"]["blamed"], -1);
    finding.facts = {{"server 1", "receives", 21, {.servers = {ServerId(1), ServerId(3)}}}};
    run.flights.push_back({.came = {}, .from = ServerId(3), .to = ServerId(1)});
    EXPECT_EQ(example.data()["finding"]["blamed"], 1);
    EXPECT_EQ(example.data()["steps"].back()["mark"], 2);
    run.flights.push_back(run.flights.back());
    EXPECT_EQ(example.data()["finding"]["blamed"], -1) << "either one may have arrived";
}

TEST(PageData, EndsTheStoryWithTheFindingAndItsMessage) {
    const json data = Example().data();
    ASSERT_EQ(data["steps"].size(), 2U) << "an event that is not recorded has no step";
    EXPECT_EQ(data["steps"][1]["text"], "commits entry 5");
    EXPECT_EQ(data["steps"][1]["marks"], json({0, 1}));
}

TEST(PageData, HasTheWordsAndMarksOfTheStoryAndWhatWasChecked) {
    Example example;
    example.story[0].wrong = "its own log is newer";
    example.story[0].is_needed = true;
    example.entry.record.checks = {{"logs", ""}, {"disks", "there are none"}};
    const json data = example.data();
    EXPECT_EQ(data["steps"][0]["text"], "leads");
    EXPECT_EQ(data["steps"][0]["wrong"], "its own log is newer");
    EXPECT_EQ(data["steps"][0]["tag"], "Needed");
    EXPECT_EQ(data["checks"], json({"Wavetank checked logs.",
                                    "Wavetank did not check disks, because there are none."}));
}

TEST(PageData, WantsLatenciesOnlyForAFailureOfTime) {
    Example example;
    EXPECT_EQ(example.data()["timed"], false);
    example.entry.record.findings[0].oracle = "service";
    EXPECT_EQ(example.data()["timed"], true);
}

TEST(PageData, OfARunThatPassedHasNoFinding) {
    Example example;
    example.entry.record.findings.clear();
    const json data = example.data();
    EXPECT_TRUE(data["finding"].is_null());
    EXPECT_EQ(data["steps"].size(), 1U);
}

TEST(PageData, KeepsAStepWhoseEventHasNoMark) {
    Example example;
    example.story[1] = {.fact = {"server 1", "gets a vote", 21}, .places = {{21, {}}}};
    const json steps = example.data()["steps"];
    ASSERT_EQ(steps.size(), 3U);
    EXPECT_EQ(steps[1]["mark"], 1);
}

TEST(PageData, KnowsNoAnswerAfterItsLastEvent) {
    Example example;
    example.run.marks[1].at = Instant{100};
    History history;
    for (const int64_t at : {10, 90, 110}) {
        history.complete(history.invoke(ClientId(1), 1, {}, Instant{at}), OperationOutcome::Ok, "",
                         Instant{at + 30});
    }
    const json data =
        json::parse(data_of_page(Session(), example.entry, example.run, {}, history.operations()));
    EXPECT_EQ(data["operations"]["rows"], json({{10, 30, 1}, {90, 10, 0}}));
}

TEST(PageData, GivesAFailedStepTheReasonOfTheFinding) {
    Recorder recorder;
    recorder.on_event(1, Instant());
    recorder.on_event(
        {.kind = TraceKind::Check, .words = "no write", .topic = TraceTopic::StepFails});
    recorder.mark_finding(1, ServerId(), "the write was answered");
    EXPECT_EQ(recorder.take().marks.at(0).words, "fails: the write was answered");
}

TEST(PageData, MovesALongRemarkOutOfTheHeadline) {
    Example example;
    Finding& finding = example.entry.record.findings[0];
    finding.facts.clear();
    finding.message += " (" + std::string(150, 'X') + ")";
    const json data = example.data();
    EXPECT_EQ(data["finding"]["headline"], "Server 1 is wrong");
    EXPECT_EQ(data["finding"]["note"], std::string(150, 'X'));
    EXPECT_EQ(data["steps"][1]["text"], "Server 1 is wrong");
}

TEST(Page, IsOneFileWithTheData) {
    const Example example;
    const std::string page = page_of(Session(), example.entry, example.run, example.story);
    EXPECT_TRUE(page.starts_with("<!doctype html>"));
    EXPECT_NE(page.find("id=\"data\">H4sI"), std::string::npos) << "gzip in base64";
    EXPECT_EQ(page.find("src=\"http"), std::string::npos);
    EXPECT_EQ(page, page_of(Session(), example.entry, example.run, example.story));
}

}  // namespace
}  // namespace wavetank
