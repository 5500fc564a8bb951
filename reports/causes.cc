// A cause is an oracle with the site that reported, so it does not depend on any wording. A failed
// step or limit is a cause of its scenario only.
#include "reports/causes.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <tuple>

#include "core/base/text.h"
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
        if (finding.verdict() == record.verdict() && !is_known(finding)) return &finding;
    }
    return nullptr;
}

std::string cause_key(const RunRecord& record) {
    const Finding* finding = main_finding(record);
    if (finding == nullptr) return "";
    if (finding->site == kDeadlockSite) return finding->site;
    const std::string key = finding->oracle + "@" + finding->site;
    if (kind_of(finding->oracle) != RuleKind::Expectation) return key;
    // Failure folders of one scenario have its name, and their own path after it.
    const bool is_rerun = record.scenario.ends_with("/scenario.textproto");
    return key + "@" + record.scenario.substr(0, is_rerun ? record.scenario.find('@') : SIZE_MAX);
}

std::string first_line_of(std::string_view message) {
    return printable(message.substr(0, message.find('\n')));
}

std::string label_of(const std::string& file, const std::string& scenario) {
    const std::string name = scenario.substr(0, scenario.find("@" + file));
    const bool says_more = name != std::filesystem::path(file).stem().string() ||
                           (name != scenario && !scenario.ends_with(file));
    std::string label = file.empty() ? scenario : says_more ? file + " (" + scenario + ")" : file;
    std::replace(label.begin(), label.end(), '\n', ' ');
    return printable(label);
}

std::vector<Cause> causes_of(const Session& session) {
    std::map<std::pair<Verdict, std::string>, Cause> by_key;
    for (const RunEntry& entry : session.runs) {
        const RunRecord& record = entry.record;
        if (record.verdict() == Verdict::Pass) continue;
        const Finding* finding = main_finding(record);
        Cause& cause = by_key[{record.verdict(), cause_key(record)}];
        cause.verdict = record.verdict();
        cause.oracle = finding != nullptr ? finding->oracle : "no finding";
        cause.runs.push_back(&entry);
    }
    std::vector<Cause> causes;
    for (auto& [key, cause] : by_key) {
        std::stable_sort(cause.runs.begin(), cause.runs.end(), [](const auto* a, const auto* b) {
            return std::pair(follows_known(a->record), run_length(a->record)) <
                   std::pair(follows_known(b->record), run_length(b->record));
        });
        causes.push_back(std::move(cause));
    }
    // The worst kind first.
    const auto rank = [](const Cause& cause) {
        const RunRecord& first = cause.runs[0]->record;
        return std::tuple(cause.verdict, follows_known(first), kind_of(cause.oracle),
                          run_length(first));
    };
    std::stable_sort(causes.begin(), causes.end(),
                     [&](const Cause& a, const Cause& b) { return rank(a) < rank(b); });
    return causes;
}

}  // namespace wavetank
