// The timeline carries out each step at its time and when its condition is true. A condition that
// does not become true is a finding that names the step.
#include "sim/timeline/timeline.h"

#include <gtest/gtest.h>

#include <set>
#include <string>

#include "sim/run/simulation.h"

namespace wavetank {
namespace {

// Stores the questions of the timeline that appear in the trace, with their times.
class Questioned final : public TraceSink {
 public:
    void on_event(const TraceEvent& event) override {
        if (event.kind == TraceKind::Check) at.push_back(event.at);
        if (event.kind == TraceKind::Check) words.push_back(event.words);
        if (event.kind == TraceKind::Fault) faults.push_back(event.words);
    }
    std::vector<Instant> at;
    std::vector<std::string> words;
    std::vector<std::string> faults;
};

wavetank::Setup quiet_setup() {
    wavetank::Setup setup;
    setup.workload.clients = 0;
    setup.duration = seconds(2);
    return setup;
}
Expect anything() {
    return {.metric = Metric::Messages};
}
Expect leaders(uint64_t min, uint64_t max) {
    return {.metric = Metric::Leaders, .since_mark = false, .min = min, .max = max};
}

class TimelineTest : public testing::Test {
 protected:
    RunRecord run(std::vector<Step> steps) {
        setup_.timeline = std::move(steps);
        return run_simulation(setup_, 1, {.trace = &questioned_});
    }
    wavetank::Setup setup_ = quiet_setup();
    Questioned questioned_;
};

TEST_F(TimelineTest, AtAndAfterAreExact) {
    const RunRecord record =
        run({{.at = milliseconds(400), .action = anything()},
             {.after = milliseconds(250), .action = anything()},
             {.action = anything()},
             {.at = milliseconds(100), .action = anything()},
             {.at = milliseconds(900), .after = milliseconds(10), .action = anything()}});
    EXPECT_EQ(record.verdict(), Verdict::Pass);
    const auto at = [](int64_t ms) { return Instant{} + milliseconds(ms); };
    EXPECT_EQ(questioned_.at, (std::vector{at(400), at(650), at(650), at(650), at(900)}))
        << "in order: a time that has passed is now";
}

TEST_F(TimelineTest, WhenWaitsForItsCondition) {
    const RunRecord record = run({{.when = leaders(1, 1), .action = leaders(1, 1)}});
    EXPECT_EQ(record.verdict(), Verdict::Pass);
    ASSERT_EQ(questioned_.at.size(), 1U);
    EXPECT_GT(questioned_.at[0], Instant{} + milliseconds(150)) << "nobody leads before";
    EXPECT_LT(questioned_.at[0], Instant{} + milliseconds(700));
    EXPECT_EQ(questioned_.words[0], "expects leaders to be 1: it is 1");
}

TEST_F(TimelineTest, AConditionThatDoesNotComeTrueIsAFinding) {
    const RunRecord record = run({{.when = leaders(9, UINT64_MAX),
                                   .within = milliseconds(700),
                                   .action = anything(),
                                   .label = "line 7"},
                                  {.action = anything(), .label = "line 8"}});
    EXPECT_EQ(record.verdict(), Verdict::Fail);
    ASSERT_EQ(record.findings.size(), 1U);
    EXPECT_EQ(record.findings[0].oracle, "timeline");
    EXPECT_EQ(record.findings[0].message,
              "line 7: waited 700ms for leaders to be at least 9; it is 1");
    EXPECT_EQ(record.findings[0].at, Instant{} + milliseconds(700));
    EXPECT_EQ(questioned_.words, std::vector{"fails: " + record.findings[0].message})
        << "what follows would make no sense";
}

TEST_F(TimelineTest, AnExpectationThatDoesNotHoldIsAFindingAndEndsTheRun) {
    const RunRecord record = run({{.at = milliseconds(100), .action = leaders(1, 1), .label = "a"},
                                  {.at = seconds(1), .action = leaders(2, 3)},
                                  {.at = seconds(1), .action = leaders(1, 1)}});
    EXPECT_EQ(record.verdict(), Verdict::Fail);
    ASSERT_EQ(record.findings.size(), 1U);
    EXPECT_EQ(record.findings[0].message,
              "a: expected leaders to be 1; it is 0; no server has won an election yet");
    EXPECT_EQ(questioned_.at.size(), 1U);
}

TEST_F(TimelineTest, RotWhereADiskHasNothingIsAFinding) {
    setup_.disk.storage = StorageKind::Sqlite;
    const auto rot = [](uint64_t entry) {
        ChangeDisk change;
        change.change = {.kind = DiskChangeKind::Rot, .place = {.entry = LogIndex(entry)}};
        change.target = {.kind = TargetKind::Servers, .servers = {ServerId(2)}, .count = 1};
        return change;
    };
    EXPECT_EQ(run({{.at = seconds(1), .action = rot(1)}}).verdict(), Verdict::Pass)
        << "what a leader begins with";
    const RunRecord record = run({{.at = seconds(1), .action = rot(500), .label = "line 3"}});
    EXPECT_EQ(record.verdict(), Verdict::Fail);
    ASSERT_EQ(record.findings.size(), 1U);
    EXPECT_EQ(record.findings[0].message,
              "line 3: disk of server 2: no bit was changed: its durable log has no entry 500");
}

TEST_F(TimelineTest, SinceTheMark) {
    setup_.duration = seconds(1);
    const auto since_mark = [](Metric metric, uint64_t min, uint64_t max) {
        return Expect{.metric = metric, .since_mark = true, .min = min, .max = max};
    };
    const RunRecord record =
        run({{.at = seconds(1), .action = since_mark(Metric::HighestTerm, 1, 1)},
             {.action = Mark{}},
             {.action = since_mark(Metric::Messages, 0, 0)},
             {.action = since_mark(Metric::HighestTerm, 0, 0)},
             // An idle second of three servers: 20 heartbeats to two followers, and their replies.
             {.after = seconds(1), .action = since_mark(Metric::Messages, 76, 84)},
             {.action = since_mark(Metric::HighestTerm, 0, 0)}});
    EXPECT_EQ(record.verdict(), Verdict::Pass);
}

TEST_F(TimelineTest, TheRunLastsUntilItsEnd) {
    const RunRecord record = run({{.at = seconds(6), .action = anything()}});
    EXPECT_EQ(questioned_.at.size(), 1U);
    EXPECT_GT(record.ended, Instant{} + seconds(6));
}

TEST_F(TimelineTest, InvokesOperations) {
    const RunRecord record =
        run({{.at = seconds(1), .action = Invoke{.count = 5}},
             {.action = Invoke{.count = 4, .concurrent = false}},
             {.action = Expect{.metric = Metric::OperationsOpen, .min = 5, .max = 5}},
             {.at = milliseconds(1500),
              .action = Expect{.metric = Metric::OperationsOk, .min = 9, .max = 9}}});
    EXPECT_EQ(record.verdict(), Verdict::Pass)
        << (record.findings.empty() ? "" : record.findings[0].message);
    EXPECT_EQ(record.operations_ok, 12U) << "and three of the probe";
}

TEST_F(TimelineTest, CarriesOutEveryFault) {
    const Target leader{.kind = TargetKind::Leader, .servers = {}, .count = 1};
    const Target all{.kind = TargetKind::All, .servers = {}, .count = 1};
    const Target nobody{.kind = TargetKind::All, .servers = {}, .count = 1, .may_be_nobody = true};
    LinkQuality slow;
    slow.latency = {.kind = LatencyKind::Constant, .base = milliseconds(2)};
    const RunRecord record =
        run({{.at = seconds(1), .action = Partition{PartitionShape::Isolate, leader, false}},
             {.action = HealNetwork{}},
             {.action = ChangeLinks{LinkChange::Quality, all, all, slow}},
             {.action = ChangeClock{all, milliseconds(1), 100}},
             {.action = Pause{Target{TargetKind::Servers, {ServerId(1)}, 1}, std::nullopt}},
             {.action = Resume{all}},
             {.action = Crash{Target{TargetKind::Servers, {ServerId(2)}, 1}, CrashMoment::Now, {}}},
             {.action = Restart{all}},
             {.action = StallDisk{Target{TargetKind::Servers, {ServerId(3)}, 1}, std::nullopt}},
             {.action = ReleaseDisk{all}},
             {.action = WipeDisk{nobody}},
             {.after = seconds(1), .action = ChangeMembership{.remove = leader}},
             {.after = seconds(2), .action = TransferLeadership{}},
             {.after = seconds(1), .action = TakeSnapshot{all}},
             {.after = seconds(1), .action = RunClients{false}}});
    EXPECT_EQ(record.verdict(), Verdict::Pass)
        << (record.findings.empty() ? "" : record.findings[0].message);
    EXPECT_EQ(record.crashes, 1U);
    EXPECT_EQ(record.changes_done, 1U);
    EXPECT_EQ(record.transfers_done, 1U);
    EXPECT_EQ(record.snapshots_taken, 3U);
    for (const char* words :
         {"isolate", "the network heals", "links from", "clock change", "is paused", "continues",
          "crash of", "starts", "disk hangs on", "its disk works again", "disk emptied on",
          "membership change requested from", "leadership transfer requested from",
          "snapshots requested from"}) {
        bool found = false;
        for (const std::string& fault : questioned_.faults) {
            found = found || fault.find(words) != std::string::npos;
        }
        EXPECT_TRUE(found) << words;
    }
}

// A step without any effect is a mistake in the scenario, unless the scenario allows it.
TEST_F(TimelineTest, ATargetThatIsNobodyIsAFinding) {
    const Target leader{.kind = TargetKind::Leader, .servers = {}, .count = 1};
    const Target first{.kind = TargetKind::Servers, .servers = {ServerId(1)}, .count = 1};
    const auto allowed = [](Target target) {
        target.may_be_nobody = true;
        return target;
    };
    ChangeDisk slow;
    slow.change = {.kind = DiskChangeKind::Slow, .write = Latency()};
    slow.target = leader;
    const std::vector<Action> actions = {
        Crash{leader},
        Pause{leader},
        Partition{PartitionShape::Isolate, leader, false},
        Partition{PartitionShape::Split, {TargetKind::MinorityWithLeader, {}, 1}, false},
        ChangeLinks{LinkChange::Cut, first, leader, {}},
        ChangeClock{leader, milliseconds(1), {}},
        StallDisk{leader},
        slow,
        TakeSnapshot{leader},
        WipeDisk{first},
        Invoke{.target = leader}};
    for (const Action& action : actions) {
        const RunRecord record = run({{.action = action, .label = "line 3"}});
        EXPECT_EQ(record.verdict(), Verdict::Fail) << action.index();
        ASSERT_FALSE(record.findings.empty());
        EXPECT_NE(record.findings[0].message.find("may_be_nobody: true"), std::string::npos);
    }
    EXPECT_EQ(run({{.action = ChangeMembership{.remove = first}}}).verdict(), Verdict::Fail);
    EXPECT_EQ(run({{.action = TransferLeadership{}}}).verdict(), Verdict::Fail);
    const RunRecord record =
        run({{.action = HealNetwork{}},
             {.action = Crash{allowed(leader)}, .label = "line 4"},
             {.action = Partition{PartitionShape::Isolate, allowed(leader), false}},
             {.action = WipeDisk{allowed(first)}},
             {.action = ChangeMembership{.remove = first, .may_be_nobody = true}},
             {.action = TransferLeadership{.may_be_nobody = true}}});
    EXPECT_EQ(record.verdict(), Verdict::Pass);
    EXPECT_EQ(run({{.action = Crash{first}}, {.action = Crash{first}}}).verdict(), Verdict::Pass)
        << "the second one makes it last";
}

TEST_F(TimelineTest, ARefusedChangeIsToldWithTheFailureThatFollows) {
    const Target first{.kind = TargetKind::Servers, .servers = {ServerId(1)}, .count = 1};
    ChangeMembership nobody_stays;
    nobody_stays.remove = {.kind = TargetKind::All, .servers = {}, .count = 1};
    const RunRecord record =
        run({{.at = seconds(1), .action = nobody_stays},
             {.when = Expect{.metric = Metric::Voters, .min = 2, .max = 2}, .within = seconds(1)}});
    EXPECT_EQ(record.verdict(), Verdict::Fail);
    ASSERT_FALSE(record.findings.empty());
    EXPECT_NE(record.findings[0].message.find("the membership change of a step was not made: these "
                                              "members are not valid"),
              std::string::npos)
        << record.findings[0].message;
}

TEST_F(TimelineTest, AHundredOperationsAreOpenAtTheSameTime) {
    const RunRecord record =
        run({{.action = Invoke{.count = 100}},
             {.action = Expect{.metric = Metric::OperationsOpen, .min = 100, .max = 100}},
             {.at = seconds(5), .action = Invoke{.count = 300}},
             {.action = Expect{.metric = Metric::OperationsOpen, .min = 300, .max = 300}}});
    EXPECT_EQ(record.verdict(), Verdict::Pass)
        << (record.findings.empty() ? "" : record.findings[0].message);
    EXPECT_GE(record.operations_ok, 300U);
}

TEST(Questions, EveryMetricHasItsOwnName) {
    std::set<std::string> names;
    for (const MetricFacts& metric : kMetrics) EXPECT_TRUE(names.insert(metric.name).second);
}

TEST_F(TimelineTest, TheNemesisRestsAndGoesOn) {
    setup_.nemesis = NemesisSetup{.interval = {.base = milliseconds(100)},
                                  .duration = {.base = seconds(100)},
                                  .crash = 1,
                                  .active_max = 100};
    const RunRecord record =
        run({{.after = seconds(5), .action = leaders(0, 0)},
             {.action = RunNemesis{false}},
             {.when = leaders(1, 1), .within = seconds(2)},
             {.action = Always{.holds = leaders(1, 1), .until = "again"}},
             {.after = seconds(5), .action = RunNemesis{true}, .label = "again"},
             {.when = leaders(0, 0), .within = seconds(5)}});
    EXPECT_EQ(record.verdict(), Verdict::Pass)
        << (record.findings.empty() ? "" : record.findings[0].message);
}

TEST_F(TimelineTest, WithoutANemesisNothingRests) {
    EXPECT_EQ(run({{.action = RunNemesis{false}}, {.action = anything()}}).verdict(),
              Verdict::Pass);
    EXPECT_EQ(questioned_.at.size(), 1U);
}

}  // namespace
}  // namespace wavetank
