// A cause is an oracle with the site that reported, so it does not depend on any wording. A failed
// step is a cause of its scenario only.
#include "reports/causes.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "reports/reproduction.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

// The number of events. A run whose process died has no such number, but a finding may name an
// event.
uint64_t run_length(const RunRecord& record) {
    if (record.events > 0) return record.events;
    const Finding* finding = main_finding(record);
    return finding != nullptr && finding->event > 0 ? finding->event : UINT64_MAX;
}

}  // namespace

const Finding* main_finding(const RunRecord& record) {
    for (const Finding& finding : record.findings) {
        if (finding.verdict == record.verdict) return &finding;
    }
    return nullptr;
}

std::string cause_key(const RunRecord& record) {
    const Finding* finding = main_finding(record);
    if (finding == nullptr) return "";
    const std::string key = finding->oracle + "@" + finding->site;
    return finding->oracle == kTimelineOracle ? key + "@" + record.scenario : key;
}

std::vector<Cause> causes_of(const Session& session) {
    std::map<std::pair<Verdict, std::string>, Cause> by_key;
    for (const RunEntry& entry : session.runs) {
        const RunRecord& record = entry.record;
        if (record.verdict == Verdict::Pass) continue;
        const Finding* finding = main_finding(record);
        Cause& cause = by_key[{record.verdict, cause_key(record)}];
        cause.verdict = record.verdict;
        cause.oracle = finding != nullptr ? finding->oracle : "no finding";
        cause.runs.push_back(&entry);
    }
    std::vector<Cause> causes;
    for (auto& [key, cause] : by_key) {
        std::stable_sort(cause.runs.begin(), cause.runs.end(), [](const auto* a, const auto* b) {
            return run_length(a->record) < run_length(b->record);
        });
        causes.push_back(std::move(cause));
    }
    // The worst kind first.
    const auto rank = [](const Cause& cause) {
        return std::tuple(cause.verdict, kind_of(cause.oracle), run_length(cause.runs[0]->record));
    };
    std::stable_sort(causes.begin(), causes.end(),
                     [&](const Cause& a, const Cause& b) { return rank(a) < rank(b); });
    return causes;
}

}  // namespace wavetank
