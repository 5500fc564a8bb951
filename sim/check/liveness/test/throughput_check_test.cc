// When a cluster has returned to its throughput, and when that cannot be said.
#include "sim/check/liveness/throughput_check.h"

#include <gtest/gtest.h>

namespace wavetank {
namespace {

// A run of ten seconds, with so many answers in the first and in the last one. In the last, 100
// operations have waited for `wait`.
Verdict verdict_of_answers(int64_t first, int64_t last, ThroughputRun run = {.period = seconds(1)},
                           Duration wait = seconds(1)) {
    History history;
    const auto add = [&](OperationOutcome outcome, Instant at, Duration took = milliseconds(1)) {
        history.complete(history.invoke(ClientId(1), 1, {}, at - took), outcome, {}, at);
    };
    run.end = Instant{} + seconds(10);
    for (int64_t i = 1; i <= first; ++i) add(OperationOutcome::Ok, Instant{} + milliseconds(i));
    for (int64_t i = 0; i < 100; ++i) add(OperationOutcome::Ok, Instant{} + seconds(5));
    for (int64_t i = 0; i < 100; ++i)
        add(i < last ? OperationOutcome::Ok : OperationOutcome::Info, run.end, wait);
    Findings findings;
    judge_throughput(history, run, findings);
    return findings.kept().empty() ? Verdict::Pass : findings.kept().front().verdict();
}

TEST(ThroughputCheck, ThreeQuartersOfTheAnswersAreEnough) {
    EXPECT_EQ(verdict_of_answers(100, 75), Verdict::Pass);
    EXPECT_EQ(verdict_of_answers(100, 74), Verdict::Fail);
}

TEST(ThroughputCheck, NoMoreIsExpectedThanTheClientsAskFor) {
    EXPECT_EQ(verdict_of_answers(100, 30, {.rate = 40, .period = seconds(1)}), Verdict::Pass);
    EXPECT_EQ(verdict_of_answers(100, 29, {.rate = 40, .period = seconds(1)}), Verdict::Fail);
}

TEST(ThroughputCheck, FewerAnswersWithoutLongerWaitsAreNoFailure) {
    EXPECT_EQ(verdict_of_answers(100, 50, {.period = seconds(1)}, milliseconds(2)),
              Verdict::Unknown);
}

TEST(ThroughputCheck, NeedsTwoPeriodsWithoutFaultsAndEnoughAnswers) {
    const Duration period = seconds(1);
    EXPECT_EQ(verdict_of_answers(19, 100), Verdict::Unknown);
    EXPECT_EQ(verdict_of_answers(100, 100, {.period = seconds(6)}), Verdict::Unknown);
    EXPECT_EQ(verdict_of_answers(100, 100, {.period = period, .first_fault = Instant{} + period}),
              Verdict::Unknown);
    EXPECT_EQ(verdict_of_answers(100, 0, {.period = period, .is_calm = false}), Verdict::Unknown);
    EXPECT_EQ(verdict_of_answers(100, 0, {.period = period, .is_owed = false}), Verdict::Unknown);
}

}  // namespace
}  // namespace wavetank
