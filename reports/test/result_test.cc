// Tests the content of the first screen, the grouping of failures, and that it fits on the screen.
#include "reports/result.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <regex>

#include "core/base/text.h"
#include "reports/causes.h"
#include "reports/ci/overview.h"
#include "reports/stored/record_format.h"
#include "reports/test/session_builder.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

// 29 seeds violate one rule, and two crash in different places. Seed 17 is the shortest run.
Session failing_session() {
    Session session;
    session.planned = 100;
    for (uint64_t seed = 1; seed <= 100; ++seed) {
        RunEntry entry =
            run_entry("storm", seed, seed % 3 == 2 && seed < 88 ? Verdict::Fail : Verdict::Pass);
        entry.record.events = seed == 17 ? 40 : 1000;
        if (entry.record.verdict() == Verdict::Fail) {
            entry.record.findings = {finding("durable quorum", Verdict::Fail,
                                             "server 3 commits another entry than the cluster")};
            entry.record.findings[0].facts = {
                {"cluster", "committed entry 2 of term 2", 480},
                {"server 3", "commits entry 2 of term 1, which has another content than that",
                 553}};
        }
        if (seed == 90 || seed == 91) {
            entry.record.events = 0;
            entry.record.findings = {{.oracle = std::string(kCrashRule),
                                      .message = seed == 90 ? "CHECK failed: a" : "CHECK failed: b",
                                      .site = seed == 90 ? "a" : "b"}};
        }
        add_run(session, std::move(entry));
    }
    complete(session, {});
    return session;
}

TEST(Result, AFailureIsTheRuleTheEvidenceAndTheCommand) {
    const std::string text = result_text(failing_session(), {});
    EXPECT_THAT(text, StartsWith("FAIL  storm, 100 seeds (1..100), 100 runs in "));
    EXPECT_THAT(
        text,
        HasSubstr(
            ": 31 failed, 3 causes\n"
            "      safety: An entry is committed only when a majority has it on disk.\n"
            "      29 runs; the shortest is storm, seed 17\n"
            "      durable quorum at 1.235 s (event 553): server 3 commits another entry than\n"
            "      the cluster\n"
            "        cluster   committed entry 2 of term 2                   event 480\n"
            "        server 3  commits entry 2 of term 1, which has another  event 553\n"
            "                  content than that\n"));
    EXPECT_THAT(text,
                HasSubstr("      page:   wavetank explain 17 scenarios/storm.textproto\n"
                          "      again:  wavetank run scenarios/storm.textproto --seed 17\n\n"));
    EXPECT_THAT(text, HasSubstr("crash: storm, seed 90 (safety)\n"));
    EXPECT_LE(lines_of(text).size(), 24u);
}

TEST(Result, ExplainHasTheCommandsThatGoFurther) {
    const std::string text = result_text(failing_session(), {.is_explained = true});
    EXPECT_THAT(text, Not(HasSubstr("wavetank explain")));
    EXPECT_THAT(text, HasSubstr("wavetank shrink 17 "));
    EXPECT_THAT(text,
                HasSubstr("wavetank replay 17 scenarios/storm.textproto --narrate 513..553\n"));
}

TEST(Result, AFactThatTheStoryHasIsNotRepeated) {
    Session session = failing_session();
    for (RunEntry& run : session.runs) run.record.story = {{"server 3", "commits entry 2", 553}};
    const std::string text = result_text(session, {});
    EXPECT_THAT(text, HasSubstr("committed entry 2 of term 2"));
    EXPECT_THAT(text, Not(HasSubstr("another content")));
}

TEST(Result, FactsAndTheOutputOfACrashGiveWayToTheStory) {
    Session session;
    session.planned = 1;
    RunEntry entry = run_entry("storm", 1, Verdict::Fail);
    entry.record.findings = {finding("crash", Verdict::Fail, "panic\nin f\n1\n2\n3\n4\n5\n6")};
    std::vector<Fact>& facts = entry.record.findings[0].facts;
    facts.assign(8, {"server 1", "a goroutine waits", 553});
    facts.push_back({"note", "it opens a real socket", 0});
    entry.record.story.assign(11, {"server 2", "does something", 500});
    add_run(session, std::move(entry));
    complete(session, {});
    const std::string text = result_text(session, {.is_log = true});
    EXPECT_LE(lines_of(text.substr(0, text.rfind("build "))).size(), 22u) << text;
    EXPECT_THAT(text, testing::AllOf(HasSubstr("in f\n"), HasSubstr("real socket")));
    EXPECT_THAT(lines_of(text), testing::Contains(HasSubstr("does something")).Times(11));
}

TEST(Result, ALogHasEveryCause) {
    Session session = failing_session();
    session.runs[1].record.findings[0].oracle = "vote truth";
    EXPECT_THAT(result_text(session, {}), HasSubstr("1 more cause"));
    EXPECT_THAT(result_text(session, {.is_log = true}),
                testing::AllOf(HasSubstr("--seed 90\n"), HasSubstr("--seed 91\n")));
    const std::vector<FailedSeeds> failed = failed_seeds_of(session);
    EXPECT_THAT(failure_lines(failed), HasSubstr("32,35 and 17 more: durable quorum: server 3"));
    EXPECT_THAT(failure_lines(failed, 3), HasSubstr("\nand 2 more such lines"));
}

TEST(Result, AFailureHasALineForEachBrokenRule) {
    Session session = failing_session();
    for (const std::size_t run : {1U, 4U}) {
        for (const char* message : {"line 3: one", "line 4: another"})
            session.runs[run].record.findings.push_back(
                finding("timeline", Verdict::Fail, message));
    }
    for (const bool brief : {false, true}) {
        const std::string text = result_text(session, {.brief = brief, .is_log = true});
        EXPECT_THAT(lines_of(text), testing::Contains(HasSubstr("also broken")).Times(2)) << text;
        EXPECT_THAT(text, HasSubstr("in storm, seed 2: timeline: line 4: another\n"));
    }
}

TEST(Result, ALogNamesTheBuildTheSystemAndEachFile) {
    Session session{.system = "--system raft.so", .build = {"1.2.3", "g++", "Release", "abc"}};
    session.planned = 2;
    add_run(session, run_entry("calm", 1, Verdict::Pass));
    add_run(session, run_entry("storm", 1, Verdict::Fail));
    complete(session, {});
    const std::string text = result_text(session, {.names_files = true, .is_log = true});
    EXPECT_THAT(text, HasSubstr("1.2.3, g++, Release, commit abc; tested: --system raft.so"));
    EXPECT_THAT(text, HasSubstr("\nRAN scenarios/calm.textproto: 1 run passed\n"));
    EXPECT_THAT(lines_of(text),
                testing::Contains(testing::ContainsRegex("^[A-Z]+ .*storm.textproto")).Times(1));
}

TEST(KnownFailure, CoversOnlyItsRuleAndTheFirstLine) {
    const KnownFailure step{.rule = "timeline", .message = "line 8"};
    EXPECT_TRUE(step.covers("timeline", "line 8: waited"));
    EXPECT_FALSE(step.covers("timeline", "line 80, as line 8: waited"));
    EXPECT_FALSE(step.covers("timeline", "line 80: waited"));
    EXPECT_FALSE(step.covers("timeline", "line 9: waited\nline 8"));
    EXPECT_FALSE(step.covers("liveness", "line 8"));
    const KnownFailure crash{.rule = "crash", .message = "1 (Hangup)"};
    EXPECT_TRUE(crash.covers("crash", "last words\nsignal 1 (Hangup)"));
    EXPECT_FALSE(crash.covers("crash", "signal 11 (Hangup)"));
    EXPECT_TRUE(crash.covers("crash", "signal 11 (Hangup), then 1 (Hangup)"));
    EXPECT_FALSE(crash.covers("crash", "last words\nits output:\nsignal 1 (Hangup)"));
}

TEST(KnownFailure, MakesNoFailureOfALimit) {
    RunRecord record;
    record.findings = {finding("commit rule", Verdict::Pass, ""),
                       finding(std::string(kJudgementRule), Verdict::Unknown, "")};
    EXPECT_EQ(record.verdict(), Verdict::Unknown);
}

TEST(Causes, OneOracleCanFindSeveral) {
    const auto key = [](const std::string& message, const std::string& site) {
        RunRecord record;
        record.findings = {finding("answers", Verdict::Fail, message)};
        record.findings[0].site = site;
        return cause_key(decode_record(encode_record(record)).value());
    };
    EXPECT_EQ(key("server 2 ignores it", "one"), key("other words", "one"));
    EXPECT_NE(key("server 2 ignores it", "one"), key("server 2 ignores it", "another"));
}

TEST(Causes, FailureFoldersOfOneScenarioShareThem) {
    const auto key = [](const std::string& scenario) {
        RunRecord record{.scenario = scenario};
        record.findings = {finding("timeline", Verdict::Fail, "line 2: waited 1s")};
        return cause_key(record);
    };
    EXPECT_EQ(key("a@f/a-seed-1/scenario.textproto"), key("a@f/a-seed-2/scenario.textproto"));
    EXPECT_NE(key("a@f/a-seed-1/scenario.textproto"), key("b@f/b-seed-1/scenario.textproto"));
    EXPECT_NE(key("a@one/a.textproto"), key("a@two/a.textproto"));
}

TEST(Result, TheServerToShowIsThatOfTheSubject) {
    RunEntry entry = run_entry("storm", 3, Verdict::Fail);
    entry.record.findings = {finding("answers", Verdict::Fail, "server 9 is not meant")};
    entry.record.findings[0].subject.add(ServerId(2));
    EXPECT_THAT(reproduction_guide({}, entry), testing::HasSubstr("--until 553 --server 2\n"));
}

TEST(Result, AMissingCheckHasItsCureOrItsReason) {
    Session session;
    session.planned = 1;
    RunEntry entry = run_entry("storm", 1, Verdict::Pass);
    entry.record.checks = {{"votes", "", false, CheckReason::StateNotShown},
                           {"races", "nobody looked"},
                           {"terms", "", true, CheckReason::StateNotShown}};
    add_run(session, std::move(entry));
    complete(session, {});
    const std::string text = result_text(session, {});
    EXPECT_THAT(text, HasSubstr("      votes       set them in wavetank_look\n"));
    EXPECT_THAT(text, HasSubstr("did not check races, because nobody looked."));
    EXPECT_THAT(text, HasSubstr("did not check terms, because"));
}

TEST(Result, LongEvidenceIsCut) {
    Session session;
    session.planned = 1;
    RunEntry entry = run_entry("storm", 1, Verdict::Fail);
    std::string message;
    for (int i = 0; i < 400; ++i) message += "word ";
    entry.record.findings = {finding("liveness", Verdict::Fail, message + "\nserver 1\nserver 2")};
    add_run(session, std::move(entry));
    complete(session, {});
    const std::string text = result_text(session, {});
    EXPECT_THAT(text, HasSubstr("more lines (--details shows all)\n"));
    EXPECT_LE(lines_of(text).size(), 24u);
}

TEST(Result, WhatPassedIsAFewFacts) {
    Session session;
    session.planned = 1;
    session.story = "A leader crashes.";
    RunEntry entry = run_entry("storm", 1, Verdict::Pass);
    entry.record.operations_ok = 308;
    entry.record.elections_won = 2;
    entry.record.crashes = 1;
    entry.record.longest_outage = microseconds(300'793);
    entry.record.ended = Instant{2'710'000'000};
    add_run(session, std::move(entry));
    complete(session, {});
    EXPECT_EQ(result_text(session, {}),
              "PASS  storm, seed 1: 2.71 s simulated in 0.25 s\n"
              "      A leader crashes.\n"
              "      308 client operations ok; longest outage 301 ms\n"
              "      2 elections, 1 crash\n"
              "      digest 000000000000abc1\n"
              "      events:  wavetank replay 1 scenarios/storm.textproto\n");
    EXPECT_THAT(result_text(session, {.colour = true}), StartsWith("\x1b[1;32mPASS\x1b[0m  storm"));
    EXPECT_EQ(lines_of(result_text(session, {.brief = true})).size(), 1u);
}

// Every new oracle needs a sentence that describes its rule.
TEST(Rules, EveryOracleHasOne) {
    std::ifstream file(WAVETANK_SOURCE_DIR "/sim/record/oracles.h");
    const std::string names{std::istreambuf_iterator<char>(file), {}};
    const std::regex name(" k(?!\\w+Site )\\w+ = \"([^\"]+)\"");
    int found = 0;
    for (std::sregex_iterator at(names.begin(), names.end(), name), end; at != end; ++at, ++found) {
        EXPECT_NE(rule_of((*at)[1].str()), "") << (*at)[1];
    }
    EXPECT_GT(found, 30);
    // An id that is written where it is reported could be missing in the table.
    const std::regex literal(R"re(\b(?:report|unknown)\(\s*"([^"]+)")re");
    for (const auto& entry :
         std::filesystem::recursive_directory_iterator(WAVETANK_SOURCE_DIR "/sim")) {
        const std::filesystem::path& path = entry.path();
        const std::string folder = path.parent_path().filename();
        // Recorded histories get a verdict with a reason, but no findings.
        if (!entry.is_regular_file() || folder == "test" || folder == "histories") continue;
        std::ifstream source(path);
        const std::string text{std::istreambuf_iterator<char>(source), {}};
        EXPECT_FALSE(std::regex_search(text, literal)) << path;
    }
    EXPECT_EQ(rule_of("no such oracle"), "");
}

}  // namespace
}  // namespace wavetank
