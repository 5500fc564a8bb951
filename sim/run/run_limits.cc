// A broken limit counts even if the figures have a gap. A limit that holds does not.
#include "sim/run/run_limits.h"

#include "core/base/text.h"
#include "sim/record/check_reasons.h"
#include "sim/record/oracles.h"
#include "sim/setup/limits.h"
#include "sim/setup/real_servers.h"

namespace wavetank {
namespace {

void report_broken(const MeasuredRun& run, const FigureLimit& limit, uint64_t value,
                   Findings& findings) {
    std::string message = limit.broken_by(value);
    if (limit.figure == "outage") {
        const Outages::Span outage = run.meter.outage();
        message += "; no client got an answer from " + rounded(outage.from - Instant()) + " to " +
                   rounded(outage.to - Instant());
    }
    const Meter::Moment peak = run.meter.peak_of(limit.is_upper ? limit.figure : "");
    findings.now(peak.event, peak.at);
    const std::string excuse = run.timing.excuse(kMachineMayBeSlow);
    if (!excuse.empty()) return findings.unknown(kLimitRule, message + "; " + excuse);
    // Each limit is a cause of its own.
    findings.report(RuleAt(kLimitRule, "limit", limit.text.c_str()), message);
}

// Why this run cannot show that the limit holds; or empty.
std::string doubt_about(const FigureLimit& limit, const MeasuredRun& run) {
    if (limit.facts.kind != FigureKind::OfStep && !run.meter.gap().empty()) return run.meter.gap();
    if (!run.figures.contains(limit.figure)) return "this run has no value of " + limit.figure;
    if (limit.lacks_clients(run.figures))
        return "no client waited for an answer in the measured time";
    return doubt_about_latency(limit, run.figures, run.setup.workload.operation_timeout);
}

}  // namespace

FigureValues judge_limits(const MeasuredRun& run, Findings& findings, Checks& checks) {
    FigureValues for_others;
    for (const FigureLimit& limit : figure_limits_of(run.setup)) {
        const auto found = run.figures.find(limit.figure);
        const bool has_values = found != run.figures.end();
        if (has_values && !limit.bounds_each_value()) for_others.insert(*found);
        const uint64_t value = has_values ? limit.statistic.of(found->second) : 0;
        if (has_values && limit.bounds_each_value() && !limit.allows(value)) {
            report_broken(run, limit, value, findings);
        } else if (const std::string doubt = doubt_about(limit, run); !doubt.empty()) {
            findings.unknown(kJudgementRule,
                             "the limit " + limit.text + " cannot be judged: " + doubt);
        } else if (limit.bounds_each_value()) {
            checks.made("the limit " + limit.text);
        }
    }
    if (!for_others.empty()) checks.skipped(kCheckOfLimits, "a single run cannot judge them");
    return for_others;
}

}  // namespace wavetank
