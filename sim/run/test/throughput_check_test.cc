// When a cluster has returned to its throughput, and when that cannot be said.
#include "sim/run/throughput_check.h"

#include <gtest/gtest.h>

namespace wavetank {
namespace {

// A run of ten seconds, with so many answers in the first and in the last one.
Verdict verdict_of_answers(int64_t first, int64_t last, Duration period = seconds(1),
                           bool is_calm = true, uint64_t rate = 0) {
    History history;
    const auto add = [&](OperationOutcome outcome, Instant at) {
        history.complete(history.invoke(ClientId(1), 1, {}, at), outcome, {}, at);
    };
    const Instant end = Instant{} + seconds(10);
    for (int64_t i = 0; i < first; ++i) add(OperationOutcome::Ok, Instant{} + milliseconds(i));
    for (int64_t i = 0; i < 100; ++i) add(OperationOutcome::Ok, Instant{} + seconds(5));
    for (int64_t i = 0; i < 100; ++i)
        add(i < last ? OperationOutcome::Ok : OperationOutcome::Info, end);
    Findings findings;
    judge_throughput(history, rate, period, end, is_calm, findings);
    return findings.kept().empty() ? Verdict::Pass : findings.kept().front().verdict;
}

TEST(ThroughputCheck, ThreeQuartersOfTheAnswersAreEnough) {
    EXPECT_EQ(verdict_of_answers(100, 75), Verdict::Pass);
    EXPECT_EQ(verdict_of_answers(100, 74), Verdict::Fail);
}

TEST(ThroughputCheck, NoMoreIsExpectedThanTheClientsAskFor) {
    EXPECT_EQ(verdict_of_answers(100, 30, seconds(1), true, 40), Verdict::Pass);
    EXPECT_EQ(verdict_of_answers(100, 29, seconds(1), true, 40), Verdict::Fail);
}

TEST(ThroughputCheck, NeedsTwoPeriodsEnoughAnswersAndNoActiveFault) {
    EXPECT_EQ(verdict_of_answers(19, 100), Verdict::Unknown);
    EXPECT_EQ(verdict_of_answers(100, 100, seconds(6)), Verdict::Unknown);
    EXPECT_EQ(verdict_of_answers(100, 0, seconds(1), false), Verdict::Unknown);
}

}  // namespace
}  // namespace wavetank
