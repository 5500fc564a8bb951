// Which failures of a changed scenario count as the original one.
#include "tools/runner/shrink/same_failure.h"

#include <gtest/gtest.h>

#include "scenarios/language/parse.h"
#include "sim/run/simulation.h"

namespace wavetank {
namespace {

// Both must fail.
bool fail_alike(const std::string& original, const std::string& changed) {
    const Setup first = parse_scenario("story: \"s\"\n\n" + original, "f").value();
    const Setup second = parse_scenario("story: \"s\" " + changed, "f").value();
    const RunRecord failure = run_simulation(first, 1);
    const RunRecord other = run_simulation(second, 1);
    CHECK(failure.verdict() == Verdict::Fail && other.verdict() == Verdict::Fail);
    return SameFailure(failure).matches(other);
}

TEST(SameFailure, AnExactExpectationKeepsBothValues) {
    const std::string nine = R"(step { at: "2s" expect { voters: 9 } })";
    EXPECT_TRUE(fail_alike(nine, R"(step { at: "3s" expect { voters: 9 } })"));
    EXPECT_FALSE(fail_alike(nine, R"(step { at: "2s" expect { voters: 5 } })"));
    EXPECT_FALSE(fail_alike(nine, "servers: 1 " + nine));
}

TEST(SameFailure, TooFewIsNotNone) {
    const std::string many = R"(step { at: "2s" expect { operations_ok: 9000 } })";
    EXPECT_TRUE(fail_alike(many, R"(step { at: "1s" expect { operations_ok: 5000 } })"));
    EXPECT_FALSE(fail_alike(many, "step { expect { operations_ok: 9000 } }"));
}

TEST(SameFailure, TheReasonStaysButNotItsServers) {
    const std::string wait = R"(step { after: "50ms" mark {} }
        step { when { operations_ok: 5 since_mark: true } within: "1s" })";
    const auto crash = [&](const std::string& servers) {
        return R"(step { at: "1s" crash { target { servers: )" + servers + " } } }" + wait;
    };
    EXPECT_TRUE(fail_alike("servers: 5 " + crash("[1, 2, 3]"), crash("[2, 3]")));
    EXPECT_FALSE(fail_alike(crash("[2, 3]"), R"(step { at: "1s" stop_clients {} })" + wait));
}

TEST(SameFailure, AnOracleKeepsItsSiteAndItsVerdict) {
    const auto record = [](Finding::Kind kind, const char* site) {
        return RunRecord{.findings = {{.oracle = "answers", .kind = kind, .site = site}}};
    };
    const SameFailure failure(record(Finding::Kind::Violation, "one"));
    EXPECT_TRUE(failure.matches(record(Finding::Kind::Violation, "one")));
    EXPECT_FALSE(failure.matches(record(Finding::Kind::Violation, "another")));
    EXPECT_FALSE(failure.matches(record(Finding::Kind::Doubt, "one")));
}

}  // namespace
}  // namespace wavetank
