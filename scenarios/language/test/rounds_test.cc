// Steps that cannot do at once what they say: some rounds of a `repeat`, and an early transfer.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "scenarios/language/print.h"
#include "scenarios/language/test/run_text.h"

namespace wavetank {
namespace {

using testing::HasSubstr;
using testing::Not;

// There is no leader in the first round.
constexpr const char* kLeadersCrash = R"(step { repeat { times: 3
    step { crash { target { leader: true } restart_after: "10ms" } }
    step { after: "2s" wait {} }
} })";

TEST(Rounds, AStepMayFindNoServerInSomeRounds) {
    const RunRecord record = run_simulation(setup_of_text(kLeadersCrash), 1);
    EXPECT_EQ(outcome_of(record), "pass");
    EXPECT_EQ(record.crashes, 2U);
    EXPECT_EQ(record.missed_targets.steps, 1U);
    EXPECT_THAT(record.missed_targets.first, HasSubstr("line 2, round 1: there is no leader"));
}

TEST(Rounds, ThePrintedScenarioIsTheSameRun) {
    const auto setup = setup_of_text(kLeadersCrash);
    const RunRecord record = run_simulation(parse_scenario(print_scenario(setup), "f").value(), 1);
    EXPECT_EQ(outcome_of(record), "pass");
    EXPECT_EQ(record.digest, run_simulation(setup, 1).digest);
}

TEST(Rounds, AStepThatNeverFindsAServerFails) {
    // Both steps are on one line, and only the first one acts.
    const std::string outcome = outcome_of_text(
        R"(step { repeat { times: 3 step { after: "1s" take_snapshot { target { all: true } } } )"
        R"(step { restart { target { all: true } } } } })");
    EXPECT_THAT(outcome, HasSubstr("none of its 3 rounds: none of these servers is down"));
    EXPECT_THAT(outcome, HasSubstr("add may_be_nobody: true"));
}

TEST(Rounds, OneRoundIsLikeNoRepeat) {
    EXPECT_THAT(outcome_of_text("step { repeat { times: 1 step { transfer {} } } }"),
                HasSubstr("round 1: there is no leader"));
}

TEST(Rounds, OtherProblemsFailInAnyRound) {
    EXPECT_THAT(outcome_of_text(R"(disk { storage: SQLITE } step { repeat { times: 2
                    step { rot_disk { target { servers: 2 } entry: 1 } }
                    step { after: "2s" wait {} } } })"),
                HasSubstr("round 1: disk of server 2: no bit was changed"));
}

TEST(Rounds, ALaterFailureNamesTheRoundThatDidNothing) {
    EXPECT_THAT(outcome_of_text(R"(step { repeat { times: 2
                    step { transfer {} }
                    step { when { transfers_done: 1 } within: "1s" } } })"),
                HasSubstr("missing target (line 2, round 1: there is no leader)"));
    EXPECT_THAT(outcome_of_text(std::string(kLeadersCrash) + "step { expect { voters: 9 } }"),
                Not(HasSubstr("missing target")));
}

constexpr const char* kEarlyTransfer = R"(
    step { change_clock { target { servers: 1 } step: "1s" } }
    step { when { leader_is: 1 } within: "1s" transfer { to { servers: 2 } } }
)";

TEST(EarlyTransfer, IsRequestedAgainForAStepThatWaitsForIt) {
    EXPECT_EQ(outcome_of_text(std::string(kEarlyTransfer) +
                              R"(step { when { leader_is: 2 } within: "50ms" })"),
              "pass");
}

TEST(EarlyTransfer, StaysRefusedOtherwise) {
    const std::string early = kEarlyTransfer;
    EXPECT_EQ(outcome_of_text(early + R"(step { after: "2s" expect { leader_is: 1 } })"), "pass");
    EXPECT_THAT(outcome_of_text(early + R"(step { when { voters: 9 } within: "50ms" })"),
                HasSubstr("the last leadership transfer was not made"));
}

TEST(EarlyTransfer, IsRequestedAgainOnlyOnce) {
    EXPECT_THAT(
        outcome_of_text(R"(disk { write { constant: "40ms" } })" + std::string(kEarlyTransfer) +
                        R"(step { when { leader_is: 2 } within: "5ms" })"),
        HasSubstr("had not committed an entry of its own term yet"));
}

}  // namespace
}  // namespace wavetank
