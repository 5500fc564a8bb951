// A smaller scenario may not demand more than the one that it was made from.
#include "scenarios/reduce/demands.h"

#include <gtest/gtest.h>

#include "core/base/check.h"
#include "scenarios/language/parse.h"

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
    const RunRecord failure{.verdict = Verdict::Fail,
                            .findings = {{.oracle = oracle, .verdict = Verdict::Fail}}};
    return demands_no_more_than(scenario(original), failure)(scenario(smaller));
}

TEST(Demands, WhatWasNotDemandedStaysSo) {
    EXPECT_FALSE(allowed("liveness { owed: false }", ""));
    EXPECT_TRUE(allowed("", "liveness { owed: false }"));
    EXPECT_FALSE(allowed("clients { count: 0 }", ""));
    EXPECT_TRUE(allowed("clients { count: 7 }", ""));
}

TEST(Demands, NoNewWarningAppears) {
    const std::string three = " step { after: \"1s\" expect { voters: 3 } }";
    EXPECT_TRUE(allowed("servers: 4" + three, "servers: 3" + three));
    EXPECT_FALSE(allowed("servers: 4" + three, "servers: 2" + three));
}

TEST(Demands, TimeLimitsDoNotBecomeShorter) {
    EXPECT_FALSE(allowed("liveness { leader_within: \"50s\" }", "", "liveness"));
    EXPECT_TRUE(allowed("liveness { leader_within: \"1s\" }", "", "liveness"));
    const std::string wait = "step { when { leader_exists: true } within: ";
    EXPECT_FALSE(allowed(wait + "\"4.7s\" }", wait + "\"4s\" }"));
    EXPECT_TRUE(allowed(wait + "\"4.7s\" }", wait + "\"5s\" }"));
}

TEST(Demands, ExpectationsDoNotBecomeStricter) {
    const auto expect = [](const std::string& what) { return "step { expect { " + what + " } }"; };
    EXPECT_FALSE(allowed(expect("voters: 9"), expect("voters: 1")));
    EXPECT_FALSE(allowed(expect("metric: TERM max: 8"), expect("metric: TERM max: 1")));
    EXPECT_TRUE(allowed(expect("operations_ok: 20"), expect("operations_ok: 5")));
    EXPECT_FALSE(allowed(expect("operations_ok: 18"), expect("operations_ok: 20")));
}

TEST(Demands, QuestionsAboutServersKeepTheirMeaningAndTheirSpan) {
    const auto always = [](const std::string& target, const std::string& span) {
        return "step { always { holds { server { target { " + target + " } is: UP } } " + span +
               " } }";
    };
    const std::string second = "lasts: \"1s\"";
    EXPECT_TRUE(allowed(always("servers: 3", second), always("servers: 2", "lasts: \"1ms\"")));
    EXPECT_FALSE(allowed(always("servers: 3", second), always("servers: 3", "lasts: \"2s\"")));
    EXPECT_FALSE(allowed(always("servers: 3", second), always("servers: 3", "")));
    EXPECT_FALSE(
        allowed(always("leader: true may_be_nobody: true", ""), always("leader: true", "")));
    EXPECT_FALSE(allowed("duration: \"1s\"" + always("all: true", ""), always("all: true", "")));
}

TEST(Demands, AMajorityWorksWhenAStepWaits) {
    const std::string wait = "step { when { leader_exists: true } } ";
    const std::string crash = "step { crash { target { leader: true } } } ";
    const std::string restart = "step { restart { target { all: true } } } ";
    EXPECT_TRUE(allowed("servers: 5 " + crash + wait, "servers: 3 " + crash + wait));
    EXPECT_FALSE(allowed("servers: 5 " + crash + wait, "servers: 2 " + crash + wait));
    EXPECT_TRUE(allowed("servers: 5 " + crash + wait, "servers: 2 " + crash + restart + wait));
    EXPECT_TRUE(allowed("servers: 5 " + crash + wait, "servers: 2 " + wait + crash));
    EXPECT_FALSE(allowed(crash + restart + crash + wait, crash + crash + wait));
    EXPECT_TRUE(allowed("servers: 2 " + crash + wait, "servers: 1 " + crash + wait))
        << "it was not possible before";
    const std::string isolate = "step { partition { shape: ISOLATE target { leader: true } } } ";
    EXPECT_FALSE(allowed("servers: 5 " + isolate + wait, "servers: 2 " + isolate + wait));
}

TEST(Demands, ABoundDoesNotComeToCoverTheFirstElection) {
    const std::string bound = "step { always { holds { outage_max: \"1s\" } } }";
    const std::string wait = "step { when { operations_ok: 1 } } ";
    EXPECT_TRUE(allowed(wait + wait + bound, wait + bound));
    EXPECT_FALSE(allowed(wait + bound, bound));
}

}  // namespace
}  // namespace wavetank
