#include "sim/check/liveness/throughput_check.h"

#include <algorithm>

#include "core/base/text.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

constexpr uint64_t kAnswersMin = 20;

struct Period {
    uint64_t answers = 0;
    Duration wait;  // the median, of all operations that end in it or are open at the end
};

Period period_of(const History& history, Instant from, Instant to, Instant end) {
    Period period;
    std::vector<Duration> waits;
    for (const Operation& operation : history.operations()) {
        const Instant until =
            operation.completed_at < operation.invoked_at ? end : operation.completed_at;
        if (until < from || until > to) continue;
        waits.push_back(until - operation.invoked_at);
        if (operation.outcome == OperationOutcome::Ok) ++period.answers;
    }
    std::ranges::sort(waits);
    if (!waits.empty()) period.wait = waits[waits.size() / 2];
    return period;
}

// Empty if the periods can be compared.
std::string obstacle(const ThroughputRun& run, Instant first, uint64_t answers) {
    if (!run.is_owed) return "the scenario has owed: false, or beyond_limit";
    if (!run.is_calm) return "a fault is still active at the end";
    if ((run.end - first) / 2 < run.period) return "the run is shorter than two periods";
    if (run.first_fault < first + run.period) return "a fault begins before the first period ends";
    if (answers < kAnswersMin)
        return phrase("the first period has fewer than {} answers", kAnswersMin);
    return "";
}

}  // namespace

void judge_throughput(const History& history, const ThroughputRun& run, Findings& findings) {
    Instant first = run.end;
    for (const Operation& operation : history.operations()) {
        if (operation.outcome == OperationOutcome::Ok)
            first = std::min(first, operation.completed_at);
    }
    Period before = period_of(history, first, first + run.period, run.end);
    const Period after = period_of(history, run.end - run.period, run.end, run.end);
    // The first period also answers what has waited for the election.
    constexpr uint64_t kSecond = 1'000'000'000;
    const auto nanos = static_cast<uint64_t>(run.period.nanos);
    const uint64_t asked = nanos / kSecond * run.rate + nanos % kSecond * run.rate / kSecond;
    if (run.rate > 0) before.answers = std::min(before.answers, asked);
    std::string why = obstacle(run, first, before.answers);
    if (why.empty()) {
        if (after.answers * 4 >= before.answers * 3) return;
        if (after.wait > before.wait * 2) {
            return findings.report(
                kServiceRule,
                "the cluster does not return to its throughput: clients got {} answers in the "
                "first {}, but only {} in the last, although no fault is active",
                before.answers, to_string(run.period), after.answers);
        }
        why = phrase(
            "the last period has {} answers and the first {}, but clients do not wait much longer; "
            "let them ask at a steady rate until the end",
            after.answers, before.answers);
    }
    findings.unknown(kJudgementRule, "liveness.throughput_period cannot be judged: " + why);
}

}  // namespace wavetank
