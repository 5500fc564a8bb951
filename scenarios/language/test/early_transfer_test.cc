// A transfer that a new leader refuses. Other steps that cannot do what they say fail at once.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "scenarios/language/test/run_text.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

TEST(Rounds, OneRoundWithoutAServerFails) {
    const std::string outcome = outcome_of_text(R"(step { repeat { times: 3
        step { crash { target { leader: true } restart_after: "10ms" } }
        step { after: "2s" wait {} } } })");
    EXPECT_THAT(outcome, HasSubstr("round 1: there is no leader"));
    EXPECT_THAT(outcome, HasSubstr("add may_be_nobody: true"));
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
                HasSubstr("the leadership transfer of line 3 was not made"));
}

TEST(EarlyTransfer, GetsNoMoreTime) {
    EXPECT_THAT(
        outcome_of_text(R"(disk { write { constant: "40ms" } })" + std::string(kEarlyTransfer) +
                        R"(step { when { leader_is: 2 } within: "5ms" })"),
        HasSubstr("had not committed an entry of its own term yet"));
}

TEST(EarlyTransfer, MustBeDoneWithinTheTimeOfTheStep) {
    EXPECT_THAT(
        outcome_of_text(R"(disk { write { constant: "20ms" } })" + std::string(kEarlyTransfer) +
                        R"(step { when { leader_is: 2 } within: "70ms" })"),
        HasSubstr("waited 70ms"));
}

}  // namespace
}  // namespace wavetank
