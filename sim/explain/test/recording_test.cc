// What a recording says agrees with the run.
#include "sim/explain/recording.h"

#include <gtest/gtest.h>

#include "sim/explain/log_facts.h"
#include "sim/explain/shown_steps.h"
#include "sim/run/simulation.h"

namespace wavetank {
namespace {

using Kind = Recording::Kind;

// The leader crashes after a second, and starts again after another one.
Recording record(Recorder recorder = Recorder()) {
    Setup setup;
    setup.oracles = false;
    setup.duration = seconds(3);
    setup.timeline = {
        {.at = seconds(1),
         .action = Crash{.target = {.kind = TargetKind::Leader}, .restart_after = seconds(1)}}};
    run_simulation(setup, 1, {.trace = &recorder, .observer = &recorder});
    return recorder.take();
}

TEST(Recording, KnowsWhereEachMessageWasSent) {
    const Recording run = record();
    std::size_t arrived = 0;
    for (const Recording::Mark& mark : run.marks) {
        if (mark.kind != Kind::Delivery) continue;
        ++arrived;
        ASSERT_TRUE(mark.cause) << mark.event << " " << mark.words;
        EXPECT_LT(run.marks[*mark.cause].event, mark.event);
    }
    EXPECT_GT(arrived, 100U);
}

TEST(Recording, KnowsTheAnswerThatOpensASession) {
    int opened = 0;
    for (const Recording::Entry& entry : record().entries) {
        if (entry.words != "opens a session" || entry.index > LogIndex(20)) continue;
        EXPECT_GT(entry.told, 0U) << entry.index.value();
        ++opened;
    }
    EXPECT_GT(opened, 0);
}

TEST(Recording, NamesTheEventsThatItLeavesOut) {
    EXPECT_TRUE(record().gaps.empty());
    const Recording run = record(Recorder(500));
    ASSERT_EQ(run.gaps.size(), 1U);
    EXPECT_EQ(run.gaps[0].last + 1, run.marks[0].event);
    for (const LogChange& change : log_changes(run)) EXPECT_GT(change.mark, 0U);
}

TEST(Recording, AnEntryIsAppendedOnceAndThenCommitted) {
    std::vector<LogChange::Kind> life;
    for (const LogChange& change : log_changes(record())) {
        if (change.first <= LogIndex(5) && LogIndex(5) <= change.last) life.push_back(change.kind);
    }
    EXPECT_EQ(life.at(0), LogChange::Kind::Appends);
    EXPECT_EQ(std::ranges::count(life, LogChange::Kind::Appends), 1);
    EXPECT_EQ(life.back(), LogChange::Kind::Commits);
}

TEST(Recording, HasTheStatesOfAServerThatCrashes) {
    const Recording run = record();
    const auto crash = std::find_if(run.marks.begin(), run.marks.end(),
                                    [](const auto& mark) { return mark.kind == Kind::Crash; });
    ASSERT_NE(crash, run.marks.end());
    std::string roles;
    for (const Recording::State& state : run.states.at(crash->server)) {
        const std::string role = state.role ? name_of(*state.role) : "down";
        if (!roles.ends_with(role)) roles += " " + role;
    }
    EXPECT_NE(roles.find("leader down follower"), std::string::npos) << roles;
}

TEST(Recording, KnowsWhatAnEntrySaysAndWhoWasTold) {
    const Recording run = record();
    const auto is_write = [](const Recording::Entry& entry) {
        return entry.words.starts_with("put ") && entry.told > 0;
    };
    const auto entry = std::find_if(run.entries.begin(), run.entries.end(), is_write);
    ASSERT_NE(entry, run.entries.end());
    EXPECT_TRUE(entry->client);
    for (const auto& [server, states] : run.states) {
        EXPECT_EQ(states.back().term_at(entry->index), entry->term) << server.value();
    }
}

// No server handles the event in which the time for the recovery is over.
TEST(Recording, AFindingStandsAtItsOwnEvent) {
    wavetank::Setup setup;
    setup.oracles = false;
    setup.duration = milliseconds(50);
    setup.liveness.leader_within = milliseconds(20);
    Recorder recorder;
    const Finding finding =
        run_simulation(setup, 1, {.trace = &recorder, .observer = &recorder}).findings.at(0);
    recorder.mark_finding(finding.event, step_of(finding).places[0].server, "");
    const Recording run = recorder.take();
    const Recording::Mark& mark = run.marks.at(shown_steps(run, {}, &finding).back().mark);
    EXPECT_EQ(mark.event, finding.event);
    EXPECT_EQ(mark.at, finding.at);
}

TEST(Recording, KeepsOnlyTheEventsThatItShould) {
    const Recording run = record(Recorder(500, {20}));
    ASSERT_GT(run.marks.size(), 2U);
    EXPECT_EQ(run.marks[0].event, 20U);
    EXPECT_GE(run.marks[2].event, 500U);
    EXPECT_FALSE(run.find(21, run.marks[0].server));
}

TEST(Recording, KeepsACrashWhoseServerStartsAtOnce) {
    Recorder recorder;
    recorder.on_event(1, Instant());
    recorder.on_crash(ServerId(1));
    recorder.on_start({.id = ServerId(1)}, {});
    const Recording run = recorder.take();
    EXPECT_EQ(run.marks.at(0).kind, Recording::Kind::Crash);
    EXPECT_TRUE(run.states.at(ServerId(1)).back().role) << "it is not down";
    EXPECT_FALSE(run.states.at(ServerId(1)).back().is_shown);
}

TEST(Recording, AMessageThatArrivesIsNotLost) {
    Recorder recorder;
    recorder.on_event(1, Instant());
    for (const uint64_t name : {1U, 2U}) recorder.on_library_send(ServerId(1), ServerId(2), name);
    recorder.on_event(2, Instant());
    recorder.on_event({.kind = TraceKind::Lost, .server = ServerId(2), .peer = ServerId(1)});
    recorder.on_library_arrival(ServerId(2), ServerId(1), 1);
    const Recording run = recorder.take();
    ASSERT_EQ(run.flights.size(), 2U);
    EXPECT_TRUE(run.flights[0].came && !run.flights[0].lost);
}

}  // namespace
}  // namespace wavetank
