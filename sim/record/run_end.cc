#include "sim/record/run_end.h"

#include <utility>

#include "core/base/check.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

constexpr std::pair<RunEnd, std::string_view> kLimitSites[] = {
    {RunEnd::Timeout, "timeout"}, {RunEnd::Memory, "memory"}, {RunEnd::Stopped, "stopped"}};

bool is_death(RunEnd end) {
    return end == RunEnd::Crash || end == RunEnd::Hang;
}

}  // namespace

RunEnd end_of(const Finding& finding) {
    if (finding.oracle == kHangRule) return RunEnd::Hang;
    if (ends_process(finding.oracle)) return RunEnd::Crash;
    for (const auto& [limit, site] : kLimitSites) {
        if (finding.oracle == kJudgementRule && finding.site == site) return limit;
    }
    return RunEnd::Normal;
}

Finding limit_finding(RunEnd limit, std::string message) {
    Finding finding{.oracle = std::string(kJudgementRule),
                    .kind = Finding::Kind::Doubt,
                    .message = std::move(message)};
    for (const auto& [each, site] : kLimitSites) {
        if (each == limit) finding.site = site;
    }
    CHECK(!finding.site.empty());
    return finding;
}

const Finding* death_in(const RunRecord& record) {
    for (const Finding& finding : record.findings) {
        if (is_death(end_of(finding))) return &finding;
    }
    return nullptr;
}

bool died(const RunRecord& record) {
    return death_in(record) != nullptr;
}

const Finding* limit_in(const RunRecord& record) {
    for (const Finding& finding : record.findings) {
        const RunEnd end = end_of(finding);
        if (end != RunEnd::Normal && !is_death(end)) return &finding;
    }
    return nullptr;
}

bool has_digest(const RunRecord& record) {
    return !died(record) && limit_in(record) == nullptr;
}

}  // namespace wavetank
