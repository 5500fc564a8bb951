// A smaller scenario may not demand more than the one that it was made from.
#include "tools/runner/shrink/demands.h"

#include <gtest/gtest.h>

#include "core/base/check.h"
#include "scenarios/language/parse.h"
#include "sim/run/simulation.h"

namespace wavetank {
namespace {

Setup scenario(const std::string& text) {
    const Result<Setup> setup = parse_scenario("story: \"s\" " + text, "f");
    CHECK(setup.ok());
    return setup.value();
}

// Whether `smaller` may replace `original`, which has failed this oracle.
bool allowed(const std::string& original, const std::string& smaller,
             const std::string& oracle = "timeline") {
    RunRecord failure{.findings = {{.oracle = oracle}}};
    failure.events = 900;
    return demands_no_more_than(scenario(original), failure)(scenario(smaller));
}

TEST(Demands, WhatWasNotDemandedStaysSo) {
    EXPECT_FALSE(allowed("liveness { owed: false }", ""));
    EXPECT_TRUE(allowed("", "liveness { owed: false }"));
    EXPECT_FALSE(allowed("clients { count: 0 }", ""));
    EXPECT_FALSE(allowed("conformance: false", ""));
    EXPECT_TRUE(allowed("clients { count: 7 }", ""));
}

TEST(Demands, NoNewWarningAppears) {
    const std::string three = " step { after: \"1s\" expect { voters: 3 } }";
    EXPECT_TRUE(allowed("servers: 4" + three, "servers: 3" + three));
    EXPECT_FALSE(allowed("servers: 4" + three, "servers: 2" + three));
}

TEST(Demands, TheBrokenLimitStays) {
    for (const char* limit : {"1s", "50s"}) {
        const std::string liveness = std::string("liveness { leader_within: '") + limit + "' }";
        EXPECT_FALSE(allowed(liveness, "", "liveness"));
        EXPECT_TRUE(allowed(liveness, "", "commit rule"));
    }
    EXPECT_FALSE(allowed("events_max: 900", "events_max: 1", "progress"));
    EXPECT_FALSE(allowed("events_max: 900", "", "progress"));
    EXPECT_TRUE(allowed("events_max: 9000", "", "commit rule"));
}

TEST(Demands, ACheckStaysAsItIsOrGoes) {
    const auto step = [](const std::string& fields) { return "step { " + fields + " }"; };
    const std::string wait = "when { leader_exists: true } within: ";
    EXPECT_FALSE(allowed(step(wait + "'4.7s'"), step(wait + "'4s'")));
    EXPECT_TRUE(allowed(step("after: '1s' " + wait + "'4.7s'"), step(wait + "'4.7s'")));
    EXPECT_TRUE(allowed(step(wait + "'4.7s'"), ""));
    EXPECT_FALSE(allowed(step("expect { voters: 3 }"), step("expect { voters: 1 }")));
    const std::string always = "always { holds { metric: TERM max: 8 } ";
    EXPECT_FALSE(allowed(step(always + "lasts: '1s' }"), step(always + "}")));
    EXPECT_FALSE(allowed("duration: '1s'" + step(always + "}"), step(always + "}")));
}

using Lines = std::vector<std::string>;

// The lines without which this scenario loses the premise of its failure.
Lines premise_in(const Lines& lines) {
    const auto without = [&](std::size_t left_out) {
        std::string text;
        for (std::size_t i = 0; i < lines.size(); ++i) text += i == left_out ? "" : lines[i] + "\n";
        return scenario(text);
    };
    const Setup whole = without(SIZE_MAX);
    const RunRecord failure = run_simulation(whole, 1);
    CHECK(failure.verdict() == Verdict::Fail);
    const SetupFilter keeps = keeps_premise_of(whole, failure);
    Lines premise;
    for (std::size_t i = 0; i < lines.size(); ++i) {
        if (!keeps(without(i))) premise.push_back(lines[i]);
    }
    return premise;
}

const std::string kServed = "step { when { operations_ok: 5 } }";
const std::string kPause = "step { at: '1ms' pause { target { servers: 1 } resume_after: '1ms' } }";
const std::string kCrash = "step { crash { target { followers: true } } }";

TEST(Premise, IsTheLastActionOfEachKindWithItsWaits) {
    const std::string x = "step { invoke { key: 'x' value: '1' } }";
    const std::string y = "step { invoke { key: 'y' value: '1' } }";
    const std::string wait = "step { after: '1s' wait {} }";
    const std::string check = "step { expect { key { name: 'x' value: '1' } } }";
    EXPECT_EQ(premise_in({"servers: 5", kPause, kServed, kCrash, x, y, wait, check, kServed}),
              (Lines{kServed, kCrash, x, y, wait, check}));
}

TEST(Premise, HasNoFaultThatEndedBeforeTheLastOne) {
    const std::string cut = "step { partition { shape: ISOLATE target { servers: 1 } } }";
    const std::string heal = "step { after: '1ms' heal_network {} }";
    const std::string check = "step { when { voters: 2 } within: '1ms' }";
    EXPECT_EQ(premise_in({cut, heal, kServed, kCrash, check}), (Lines{kServed, kCrash, check}));
    EXPECT_EQ(premise_in({cut, heal, check}), (Lines{cut, heal, check}));
    EXPECT_EQ(premise_in({kPause, check}), (Lines{kPause, check}));
}

TEST(Premise, OfAnAlwaysHasTheStepsThatItHasSeen) {
    const Lines lines{kServed, "step { always { holds { outage_max: '1s' } } }", kCrash};
    EXPECT_EQ(premise_in(lines), lines);
}

TEST(Premise, OfALimitHasAllSettings) {
    for (const char* limit : {"events_max: 100", "measure { limit: 'throughput.min > 99999' }"}) {
        const Lines lines{"clients { count: 1 }", "duration: '1s'", limit};
        EXPECT_EQ(premise_in(lines), lines);
    }
}

}  // namespace
}  // namespace wavetank
