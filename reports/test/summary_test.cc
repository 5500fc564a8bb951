// Tests the whole text of the summary, and the order of the lines that scripts search for.
#include "reports/summary.h"

#include <gtest/gtest.h>

#include "reports/ci/junit.h"
#include "reports/stored/record_format.h"
#include "reports/test/session_builder.h"

namespace wavetank {
namespace {

TEST(Summary, SessionTellsAllThatMatters) {
    Session session = example_session();
    session.runs[3].record.longest_outage = microseconds(481'700);
    const std::string expected =
        "election   1 passed, 1 unknown, 1200 events\n"
        "partition  2 failed, 1600 events, longest outage 482 ms (seed 9)\n"
        "UNKNOWN election seed 2\n"
        "  linearizability at 1.235 s (event 553): budget ran out\n"
        "  reproduce: wavetank run scenarios/election.textproto --seed 2\n"
        "FAILED partition seed 7\n"
        "  budget at 1.235 s (event 553): ran out\n"
        "  election safety at 1.235 s (event 553): two leaders <1> & \"2\" in term 3 ]]>\n"
        "    \xEF\xBF\xBD[31m and \xEF\xBF\xBD bytes\n"
        "    safety: At most one server wins an election in a term.\n"
        "  reproduce: wavetank run scenarios/partition.textproto --seed 7\n"
        "FAILED partition seed 9\n"
        "  hang: no answer\n"
        "    liveness: A run must end.\n"
        "  reproduce: wavetank run scenarios/partition.textproto --seed 9 --timeout 120\n"
        "4 runs in 2 s (2.0 per second): 1 passed, 2 failed, 1 unknown\n"
        "stopped by a failure after 4 of 6 runs\n"
        "verdict fail\n"
        "digest ";
    EXPECT_EQ(session_summary(session).substr(0, expected.size()), expected);
}

TEST(Summary, CoverageCountsRunsAndBeginsWithTheRarestProbe) {
    Session session = example_session();
    RunEntry again = run_entry("election", 11, Verdict::Pass);
    again.record.sometimes_reached = {"a mark that was reached", "another one"};
    add_run(session, std::move(again));
    EXPECT_EQ(coverage_text(session),
              "coverage probes, by how many of 5 runs reached them:\n"
              "       0    0.00 %  a mark nobody saw\n"
              "       1   20.00 %  another one\n"
              "       2   40.00 %  a mark that was reached\n");
}

TEST(Summary, CoverageNamesThePairsThatNoRunHasReached) {
    Session session;
    for (const uint32_t met : {0b0000001111U, 0b1101000000U}) {
        RunEntry run = run_entry("election", met, Verdict::Pass);
        run.record.pairs = {{"a state", met}};
        add_run(session, std::move(run));
    }
    const std::string text = coverage_text(session);
    EXPECT_NE(text.find("7 of 10 pairs"), text.npos) << text;
    EXPECT_TRUE(text.ends_with("  a state\n    truncation, members (real storage)\n")) << text;
    session.pairs = {{"a state", 0b0000010101U}};
    EXPECT_NE(coverage_text(session).find("3 of 5 pairs"), text.npos);
    EXPECT_TRUE(coverage_text(session).ends_with("    members, snapshot\n"));
}

TEST(Summary, AnInterruptedSessionHasNotPassed) {
    Session session;
    session.planned = 17'400;
    session.interrupted = true;
    add_run(session, run_entry("storm", 1, Verdict::Pass));
    EXPECT_NE(session_summary(session).find("interrupted after 1 of 17400 runs\nverdict unknown\n"),
              std::string::npos);
    EXPECT_NE(session_to_json(session).find("\"verdict\": \"unknown\""), std::string::npos);
    const std::string xml = junit_xml(session, JunitFlavor::Strict);
    EXPECT_NE(xml.find("<error message=\"interrupted after 1 of 17400 runs\""), std::string::npos);
    add_run(session, run_entry("storm", 2, Verdict::Fail));
    EXPECT_EQ(verdict_of(session), Verdict::Fail);
}

// The rows of an option matrix are scenarios of one file. The scenarios of the swarm have no file.
TEST(Summary, ScenariosAreToldApartByNameAndFile) {
    Session session;
    for (const char* name : {"storm[2]", "storm[1]", "swarm"}) {
        RunEntry entry = run_entry(name, 1, Verdict::Fail);
        const bool drawn = entry.record.scenario == "swarm";
        entry.file = drawn ? "" : "storm.textproto";
        entry.selection = drawn ? "--swarm" : "storm.textproto --matrix --row 2";
        add_run(session, std::move(entry));
    }
    complete(session, {});
    const std::string text = session_summary(session);
    EXPECT_TRUE(
        text.starts_with("storm[1]  1 failed, 100 events\n"
                         "storm[2]  1 failed, 100 events\n"
                         "swarm     1 failed, 100 events\n"))
        << text;
    EXPECT_EQ(reproduction_command(session, session.runs[1]),
              "wavetank run storm.textproto --matrix --row 2 --seed 1");
    EXPECT_EQ(reproduction_command(session, session.runs[2]), "wavetank run --swarm --seed 1");
}

TEST(Summary, OneRunEndsWithVerdictAndDigest) {
    const Session session = example_session();
    const std::string text = run_summary(session, session.runs[2]);
    EXPECT_TRUE(text.ends_with("verdict fail\ndigest 000000000000abc7\n")) << text;
    const std::string death = run_summary(session, session.runs[3]);
    EXPECT_TRUE(death.ends_with("verdict fail\ndigest none\n")) << death;
}

TEST(Summary, FiguresAreEasyToRead) {
    Session session = example_session();
    session.runs[1].wall = microseconds(40'123);
    RunRecord& record = session.runs[1].record;
    record.events = 6031;
    record.ended = Instant() + microseconds(2'740'123);
    record.elections_won = 2;
    record.crashes = 1;
    const std::string text = run_summary(session, session.runs[1]);
    EXPECT_TRUE(text.starts_with("6031 events, 2.74 s of virtual time in 40.1 ms\n")) << text;
    EXPECT_NE(text.find("2 elections won, 1 crash, highest term"), std::string::npos) << text;
}

TEST(Summary, RarerFiguresAreToldWhereThereAreAny) {
    Session session = example_session();
    EXPECT_EQ(run_summary(session, session.runs[1]).find("transfers"), std::string::npos);
    EXPECT_EQ(run_summary(session, session.runs[1]).find("closest lease"), std::string::npos);
    RunRecord& record = session.runs[1].record;
    record.changes_done = 2;
    record.transfers_done = 3;
    record.snapshots_taken = 4;
    record.snapshots_installed = 5;
    record.lease_reads = 6;
    record.lease_margin = milliseconds(12);
    record.lease_drift_ppm = 40'000;
    const std::string text = run_summary(session, session.runs[1]);
    EXPECT_NE(text.find("2 membership changes, 3 transfers, 4 snapshots taken and 5 installed, 6 "
                        "lease reads\n"),
              std::string::npos)
        << text;
    EXPECT_NE(
        text.find("closest lease: 12 ms from breaking, or clocks drifting apart by 40000 ppm\n"),
        std::string::npos)
        << text;
}

TEST(Summary, WhatWasNotMeasuredIsNotTold) {
    Session session = example_session();
    EXPECT_EQ(run_summary(session, session.runs[1]).find("unavailability"), std::string::npos);
    session.runs[1].record.longest_outage = milliseconds(3);
    EXPECT_NE(run_summary(session, session.runs[1]).find("longest outage 3 ms\n"),
              std::string::npos);
}

TEST(Summary, DigestDoesNotDependOnTheOrderOfCompletion) {
    Session forth;
    Session back;
    for (uint64_t seed = 1; seed <= 5; ++seed) {
        add_run(forth, run_entry("a", seed, Verdict::Pass));
        add_run(back, run_entry("a", 6 - seed, Verdict::Pass));
    }
    complete(forth, {});
    complete(back, {});
    EXPECT_EQ(digest_of(forth), digest_of(back));
    EXPECT_EQ(digest_list(forth), digest_list(back));
    EXPECT_TRUE(digest_list(forth).starts_with("a 1 000000000000abc1\na 2 ")) << digest_list(forth);
}

TEST(Summary, VerdictOfManyRuns) {
    EXPECT_EQ(verdict_of({.passed = 3}), Verdict::Pass);
    EXPECT_EQ(verdict_of({.passed = 3, .unknown = 1}), Verdict::Unknown);
    EXPECT_EQ(verdict_of({.passed = 3, .failed = 1, .unknown = 1}), Verdict::Fail);
}

TEST(Reproduction, GuideLeadsToTheFirstFinding) {
    const Session session = example_session();
    const std::string guide = reproduction_guide(session, session.runs[2]);
    for (const char* line :
         {"\nwavetank run scenarios/partition.textproto --seed 7\n",
          "\nwavetank replay 7 scenarios/partition.textproto --digest 000000000000abc7\n",
          "\nwavetank replay 7 scenarios/partition.textproto --narrate 513..553\n"}) {
        EXPECT_NE(guide.find(line), std::string::npos) << line << guide;
    }
    EXPECT_EQ(guide.find("--server"), std::string::npos) << "the finding names no server" << guide;
}

TEST(Summary, PackedRunsGiveTheSameReports) {
    Session packed;
    Session whole;
    for (uint64_t i = 0; i < 1200; ++i) {
        const uint64_t seed = i * 7 % 1200;
        RunEntry entry = run_entry(seed % 3 == 0 ? "a" : "b", seed,
                                   seed % 100 == 1 ? Verdict::Fail : Verdict::Pass);
        entry.record.checks = {{"logs", ""}, {"states", seed % 5 == 0 ? "it ended" : ""}};
        entry.record.operations_ok = entry.record.crashes = seed * seed;
        entry.record.longest_outage = milliseconds(static_cast<int64_t>(seed));
        whole.runs.push_back(entry);
        add_run(packed, std::move(entry));
    }
    complete(packed, {});
    complete(whole, {});
    ASSERT_GT(packed.further_runs.size(), 150U);
    EXPECT_TRUE(session_summary(packed) == session_summary(whole));
    EXPECT_TRUE(digest_list(packed) == digest_list(whole));
    EXPECT_TRUE(junit_xml(packed, JunitFlavor::Gitlab) == junit_xml(whole, JunitFlavor::Gitlab));
    const std::string json = session_to_json(packed);
    EXPECT_TRUE(json == session_to_json(whole));
    EXPECT_EQ(session_from_json(json).value().runs.size(), 1200U);
}

}  // namespace
}  // namespace wavetank
