#include "sim/run/throughput_check.h"

#include <algorithm>

#include "core/base/text.h"
#include "sim/record/oracles.h"

namespace wavetank {

void judge_throughput(const History& history, uint64_t rate, Duration period, Instant end,
                      bool is_calm, Findings& findings) {
    constexpr uint64_t kAnswersMin = 20;
    std::vector<Instant> answers;
    for (const Operation& operation : history.operations()) {
        if (operation.outcome == OperationOutcome::Ok) answers.push_back(operation.completed_at);
    }
    const Instant first = answers.empty() ? end : std::ranges::min(answers);
    uint64_t before = 0;
    uint64_t after = 0;
    for (const Instant at : answers) {
        if (at - first < period) ++before;
        if (end - at < period) ++after;
    }
    // The first period also answers what has waited for the election.
    constexpr uint64_t kSecond = 1'000'000'000;
    const auto nanos = static_cast<uint64_t>(period.nanos);
    if (rate > 0)
        before = std::min(before, nanos / kSecond * rate + nanos % kSecond * rate / kSecond);
    const std::string why = !is_calm                     ? "a fault is still active at the end"
                            : (end - first) / 2 < period ? "the run is shorter than two periods"
                            : before < kAnswersMin
                                ? phrase("the first period has fewer than {} answers", kAnswersMin)
                                : "";
    if (!why.empty()) {
        findings.unknown(kJudgementRule, "liveness.throughput_period cannot be judged: " + why);
    } else if (after * 4 < before * 3) {
        findings.report(kServiceRule,
                        "the cluster does not return to its throughput: clients got {} answers in "
                        "the first {}, but only {} in the last, although no fault is active",
                        before, to_string(period), after);
    }
}

}  // namespace wavetank
