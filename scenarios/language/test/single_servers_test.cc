// Names of servers, conditions about single servers and keys, and `always`.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "scenarios/language/explain.h"
#include "scenarios/language/print.h"
#include "scenarios/language/settings.h"
#include "scenarios/language/test/run_text.h"
#include "sim/setup/needs.h"
#include "sim/setup/systems.h"

namespace wavetank {
namespace {

using testing::HasSubstr;
using testing::Not;

std::string after_election(const std::string& steps) {
    return outcome_of_text(kFirstServerLeads + steps);
}

std::string expectation_at_rest(const std::string& before, const std::string& condition) {
    return after_election(before + R"( step { after: "100ms" expect { )" + condition + " } }");
}

TEST(ServerNames, ANameKeepsItsServersWhenTheRoleMovesOn) {
    const std::string crash = R"(step { crash { target { leader: true name: "old" } } }
                                 step { when { leader_exists: true } } )";
    EXPECT_EQ(after_election(crash + R"(step { restart { target { named: "old" } } }
                  step { expect { server { target { servers: 1 } is: UP } } })"),
              "pass");
    EXPECT_THAT(expectation_at_rest(crash, R"(server { target { named: "old" } is: LEADER })"),
                HasSubstr("server 1 is down"));
}

TEST(ServerNames, ExceptLeavesOutBeforeTheDraw) {
    EXPECT_EQ(after_election(R"(step { choose { target { servers: [1, 2] name: "safe" } } }
                  step { repeat { times: 20
                      step { crash { target { random: 1 except: "safe" } } }
                      step { expect { server { target { named: "safe" } is: UP } } }
                      step { restart { target { down: true } } } } })"),
              "pass");
    EXPECT_THAT(after_election("step { restart { target { down: true } } }"),
                HasSubstr("no server is down"));
}

TEST(ServerNames, ANameWithoutServersDoesNotKeepEarlierOnes) {
    const std::string steps = R"(step { choose { target { servers: 2 name: "x" } } }
        step { transfer { to { followers: true name: "x" } may_be_nobody: true } }
        step { expect { server { target { named: "x" )";
    EXPECT_THAT(outcome_of_text("clients { count: 0 }" + steps + "} is: UP } } }"),
                HasSubstr("no server has the name \"x\""));
    EXPECT_EQ(
        outcome_of_text("clients { count: 0 }" + steps + "may_be_nobody: true } is: UP } } }"),
        "pass");
}

TEST(ServerConditions, EachStateIsTrueOfTheRightServers) {
    const std::string cluster = R"(servers: 7 members { voters: [1, 2, 3, 4, 5] learners: 6 }
        step { after: "50ms" stop_clients {} }
        step { crash { target { servers: 2 } } }
        step { pause { target { servers: 3 } } }
        step { partition { shape: ISOLATE target { servers: 6 } } }
        step { invoke {} }
        step { after: "100ms" partition { shape: ISOLATE target { servers: 5 } } }
        step { resume { target { servers: 3 } } }
        step { after: "1s" pause { target { servers: 3 } } } )";
    const std::pair<const char*, std::string> states[] = {
        {"UP", "134567"},     {"DOWN", "2"},        {"PAUSED", "3"},    {"LEADER", "1"},
        {"FOLLOWER", "3467"}, {"CANDIDATE", "5"},   {"VOTER", "12345"}, {"LEARNER", "6"},
        {"MEMBER", "123456"}, {"CAUGHT_UP", "1345"}};
    std::string questions;
    for (const auto& [state, servers] : states) {
        for (const char server : std::string("1234567")) {
            const char* is = servers.find(server) == std::string::npos ? "is_not" : "is";
            questions += std::string("step { expect { server { target { servers: ") + server +
                         " } " + is + ": " + state + " } } }\n";
        }
    }
    EXPECT_EQ(after_election(cluster + questions), "pass");
}

TEST(ServerConditions, NobodyIsCaughtUpWithoutALeader) {
    EXPECT_THAT(after_election(R"(step { crash { target { all: true } } }
                    step { restart { target { all: true } } }
                    step { expect { server { target { all: true } is: CAUGHT_UP } } })"),
                HasSubstr("no leader to catch up with"));
}

TEST(ServerConditions, AWrongValueNamesTheLastWrite) {
    EXPECT_THAT(after_election(R"(step { invoke { key: "x" value: "2" } }
                    step { after: "1s" expect { key { name: "x" value: "1" } } })"),
                HasSubstr("the last write of this key, 'put x 2', began at"));
}

TEST(ServerConditions, AFailureTellsWhatEachServerDoesInstead) {
    const std::string crash = "step { crash { target { servers: 3 } } }";
    const std::pair<const char*, const char*> cases[] = {
        {"server { target { all: true } is: FOLLOWER }",
         "server 1 is a leader in term 1, server 3 is down"},
        {"server { target { servers: 2 } follows { servers: 3 } }", "server 2 follows server 1"},
        {"server { target { servers: 2 } term { min: 2 } }", "server 2 has term 1"},
        {"server { target { servers: 2 } commit { max: 0 } }", "server 2 has commit index"},
        {"server { target { servers: 3 } term { max: 9 } }", "server 3 is down"},
        {R"(key { name: "x" exists: false target { servers: 3 } })", "server 3 is down"}};
    for (const auto& [condition, words] : cases) {
        EXPECT_THAT(expectation_at_rest(crash, condition), HasSubstr(words));
    }
    EXPECT_EQ(expectation_at_rest(crash,
                                  "server { target { followers: true } follows { leader: true } }"),
              "pass");
}

TEST(ServerConditions, KeysHaveTheValuesThatStepsHaveWritten) {
    const std::string put = R"(step { invoke { key: "x" value: "1" } })";
    EXPECT_EQ(expectation_at_rest(put, R"(key { name: "x" value: "1" })"), "pass");
    EXPECT_EQ(expectation_at_rest(put, R"(key { name: "y" exists: false })"), "pass");
    EXPECT_THAT(expectation_at_rest(put, R"(key { name: "x" value: "2" })"),
                HasSubstr("server 1 has the value \"1\""));
    EXPECT_THAT(expectation_at_rest(put, R"(key { name: "x" exists: false })"), HasSubstr("\"1\""));
    EXPECT_THAT(expectation_at_rest(put, R"(key { name: "y" value: "" })"),
                HasSubstr("has no such key"));
}

TEST(ServerConditions, WhatCannotBeJudgedIsNoPass) {
    wavetank::Setup setup = setup_of_text(
        "clients { count: 0 }\n"
        R"(step { at: "1s" expect {
        key { name: "x" exists: false } } })");
    EXPECT_EQ(run_simulation(setup, 1).verdict(), Verdict::Pass);
    setup.system.library = "other.so";
    EXPECT_THAT(unmet_need(setup), HasSubstr("their keys (line 2)"));
    setup.system = {};
    setup.workload.commands = {"1 push {unique}"};
    setup.workload.for_key_value = false;
    const RunRecord record = run_simulation(setup, 1);
    EXPECT_EQ(record.verdict(), Verdict::Unknown);
    EXPECT_THAT(outcome_of(record), HasSubstr("the key-value store (line 2)"));
}

std::string always_up(const std::string& span) {
    return "clients { count: 0 } step { always { holds { server { target { all: true } is: UP } "
           "} " +
           span + " } }\n";
}
constexpr const char* kShortCrash =
    R"(step { at: "1s" crash { target { servers: 2 } restart_after: "1us" } } )";

TEST(Always, FindsAViolationOfOneMicrosecond) {
    const RunRecord record = run_simulation(setup_of_text(always_up("") + kShortCrash), 1);
    EXPECT_THAT(outcome_of(record),
                HasSubstr("line 1: expected each server to be up all the time"));
    EXPECT_EQ(record.findings.at(0).at, Instant{} + seconds(1));
    EXPECT_EQ(record.findings.at(0).event, record.events);
}

TEST(Always, FindsAViolationThatTheNextStepEndsInTheSameEvent) {
    EXPECT_THAT(outcome_of_text(always_up("") + R"(step { crash { target { servers: 2 } } }
                                                   step { restart { target { down: true } } })"),
                HasSubstr("server 2 is down"));
    EXPECT_THAT(outcome_of_text(R"(step { always { holds { no_leader: true } } }
                    step { when { leader_exists: true } crash { target { leader: true } } })"),
                HasSubstr("is the leader"));
    EXPECT_THAT(outcome_of_text(R"(step { always { holds { no_leader: true } until: "end" } }
                    step { when { leader_exists: true } crash { target { leader: true } } }
                    step { label: "end" mark {} })"),
                HasSubstr("is the leader"));
}

TEST(Always, HoldsForItsSpanAndNoLonger) {
    EXPECT_EQ(outcome_of_text(always_up(R"(lasts: "999ms")") + kShortCrash), "pass");
    EXPECT_NE(outcome_of_text(always_up(R"(lasts: "1001ms")") + kShortCrash), "pass");
    const std::string end = R"(step { label: "end" mark {} } )";
    EXPECT_EQ(outcome_of_text(always_up(R"(until: "end")") + end + kShortCrash), "pass");
    EXPECT_NE(outcome_of_text(always_up(R"(until: "end")") + kShortCrash + end), "pass");
    const std::string no_leader = "clients { count: 0 } step { always { holds { no_leader: true } ";
    EXPECT_EQ(outcome_of_text(no_leader + "} }"), "pass") << "the faults end at once";
    EXPECT_NE(outcome_of_text(no_leader + R"(lasts: "1s" } })"), "pass");
    EXPECT_NE(outcome_of_text(no_leader + "also_in_recovery: true } }"), "pass");
}

TEST(Always, KeepsItsMarkAndItsNames) {
    EXPECT_THAT(after_election(R"(step { mark {} }
                    step { always { holds { operations_ok: 1 } } })"),
                HasSubstr("from now on"));
    EXPECT_THAT(after_election(R"(step { mark {} }
                    step { always { holds { metric: OPERATIONS_OK max: 30 since_mark: true } } }
                    step { repeat { times: 100 step { after: "10ms" mark {} } } })"),
                HasSubstr("it is 31"));
    EXPECT_THAT(after_election(R"(step { choose { target { servers: 2 name: "x" } } }
                    step { always { holds { server { target { named: "x" } is: UP } } } }
                    step { choose { target { servers: 3 name: "x" } } }
                    step { crash { target { servers: 2 } } })"),
                HasSubstr("server 2 is down"));
}

TEST(Always, DoesNotChangeTheRun) {
    const std::string rest = R"(step { at: "1s" wait {} })";
    EXPECT_EQ(run_simulation(setup_of_text(always_up("also_in_recovery: true") + rest), 1).digest,
              run_simulation(setup_of_text("clients { count: 0 }" + rest), 1).digest);
}

TEST(Always, InARepeatEndsInItsOwnRoundAlsoAfterPrinting) {
    const wavetank::Setup setup = setup_of_text(R"(clients { count: 0 } step { repeat { times: 3
        step { always { holds { server { target { all: true } is: UP } } until: "crash" } }
        step { after: "1s" label: "crash" crash { target { random: 1 } } }
        step { restart { target { down: true } } } } })");
    EXPECT_EQ(outcome_of(run_simulation(setup, 1)), "pass");
    const auto again = parse_scenario(print_scenario(setup), "printed");
    ASSERT_TRUE(again.ok()) << again.error().message;
    EXPECT_EQ(outcome_of(run_simulation(again.value(), 1)), "pass");
}

TEST(ServerNames, MistakesHaveTheirLines) {
    const std::string name = "step { choose { target { leader: true name: \"old\" } } }\n";
    const auto expect = [](const std::string& what) {
        return "step { expect { " + what + " } }\n";
    };
    const std::pair<std::string, const char*> cases[] = {
        {name + "step { crash { target { named: \"olf\" } } }", "did you mean \"old\"?"},
        {"\nstep { crash { target { all: true except: \"old\" } } }\n" + name, "only in line 3"},
        {name + "step { crash { target { name: \"old\" } } }", "write named: \"old\""},
        {name + "step { crash { target { minority: true except: \"old\" } } }", "does not go with"},
        {name + "step { choose { target { leader: true } } }", "add name"},
        {name + "step { cut { from { all: true name: \"a\" } to { all: true name: \"a\" } } }",
         "twice"},
        {name + expect("server { target { all: true } follows { named: \"x\" } }"),
         "no step gives"},
        {name + expect("key { name: \"k\" exists: true target { named: \"x\" } }"),
         "no step gives"},
        {name + expect("server { target { random: 1 } is: UP }"), "cannot draw"},
        {name + expect("server { target { all: true name: \"x\" } is: UP }"), "gives no name"},
        {name + expect("server { target { all: true } }"), "asks nothing"},
        {name + expect("server { target { all: true } term {} }"), "add min or max"},
        {name + expect("key { name: \"k\" }"), "asks nothing"},
        {name + "step { invoke { key: \"k\" } }", "needs key and value"},
        {name + "step { always { holds { committed: 1 since_mark: true } } }", "has a mark"},
        {"step { label: \"a\" mark {} }\nstep { always { holds { voters: 3 } until: \"a\" } }",
         "no later step"}};
    for (const auto& [text, words] : cases) {
        const auto setup = parse_scenario("story: \"s\" " + text, "f");
        ASSERT_FALSE(setup.ok()) << text;
        EXPECT_THAT(setup.error().message, testing::StartsWith("f:2:")) << text;
        EXPECT_THAT(setup.error().message, HasSubstr(words));
    }
}

TEST(ServerNames, AreExplainedAndCanBeSet) {
    const std::string text = R"(story: "s" step { crash { target { leader: true name: "old" } } }
        step { label: "it" always { holds { server { target { named: "old" } is: DOWN } } } })";
    const auto changed = with_setting(text, "step[it].always.holds.server.is_not=LEADER");
    const std::string words = explain(parse_scenario(changed.value(), "f").value());
    EXPECT_THAT(words, HasSubstr("the leader (from now on \"old\")"));
    EXPECT_THAT(words, HasSubstr("after every event that \"old\" is not a leader"));
}

TEST(Explain, ARepeatIsNotUnrolled) {
    const std::string words = explain(setup_of_text(R"(step { at: "1s" repeat { times: 1000
        step { repeat { times: 2 step { label: "x" mark {} } } } step { wait {} } } } step { mark {} })"));
    EXPECT_THAT(words, HasSubstr("    1. At 1s: repeat 1000 times:\n       1. Repeat 2 times:\n"
                                 "          1. Set the mark. (x)\n       2. Go on.\n    2. Set"));
    EXPECT_THAT(words, Not(HasSubstr("round")));
}

}  // namespace
}  // namespace wavetank
