// The names have commas, so semicolons are between them.
#include "reports/checks.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "sim/record/check_reasons.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

struct CountedCheck {
    Check check;
    std::size_t runs = 0;
};

// Each check with each of its reasons, in the order of their first occurrence.
std::vector<CountedCheck> counted_checks(std::span<const RunEntry> runs) {
    std::vector<CountedCheck> all;
    for (const RunEntry& run : runs) {
        for (const Check& check : run.record.checks) {
            const auto same = [&](const CountedCheck& known) { return known.check == check; };
            const auto found = std::find_if(all.begin(), all.end(), same);
            ++(found != all.end() ? *found : all.emplace_back(CountedCheck{check})).runs;
        }
    }
    return all;
}

// What only some seeds lack is chance, such as an idle link that the swarm has drawn.
bool is_missing_in_a_whole_scenario(const Check& check, std::span<const RunEntry> runs) {
    std::map<std::string_view, bool> always;
    for (const RunEntry& run : runs) {
        const std::vector<Check>& checks = run.record.checks;
        if (checks.empty()) continue;  // its process died
        const auto same = [&](const Check& other) {
            return other.what == check.what && !other.missing_because.empty();
        };
        always.try_emplace(run.record.scenario, true).first->second &=
            std::ranges::any_of(checks, same);
    }
    return std::ranges::any_of(always, [](const auto& each) { return each.second; });
}

}  // namespace

std::vector<std::string> checks_in_words(const std::vector<Check>& checks) {
    std::vector<std::string> reasons{""};
    for (const Check& check : checks) {
        if (std::find(reasons.begin(), reasons.end(), check.missing_because) == reasons.end()) {
            reasons.push_back(check.missing_because);
        }
    }
    std::vector<std::string> lines;
    for (const std::string& reason : reasons) {
        std::string names;
        for (const Check& check : checks) {
            if (check.missing_because != reason) continue;
            names += (names.empty() ? "" : "; ") + check.what;
        }
        if (names.empty()) continue;
        lines.push_back((reason.empty() ? "checked: " : "not checked, because " + reason + ": ") +
                        names);
    }
    return lines;
}

std::vector<std::string> checks_in_words(std::span<const RunEntry> runs) {
    std::vector<Check> checks;
    for (auto& [check, count] : counted_checks(runs)) {
        if (count < runs.size()) check.what += fmt::format(" ({} of {} runs)", count, runs.size());
        checks.push_back(check);
    }
    return checks_in_words(checks);
}

std::vector<std::string> checks_never_made(std::span<const RunEntry> runs) {
    const std::vector<CountedCheck> all = counted_checks(runs);
    std::vector<Check> missing;
    for (auto [check, count] : all) {
        const Check made{check.what, ""};
        const auto is_made = [&](const CountedCheck& other) { return other.check == made; };
        const bool is_choice = check.missing_because == kConformanceIsOff;
        if (!is_choice && std::any_of(all.begin(), all.end(), is_made)) continue;
        if (!is_missing_in_a_whole_scenario(check, runs)) continue;
        if (count < runs.size()) check.what += fmt::format(" ({} of {} runs)", count, runs.size());
        missing.push_back(check);
    }
    return checks_in_words(missing);
}

std::string words_of_rule(std::string_view oracle, Verdict verdict) {
    const std::string_view rule = rule_of(oracle);
    if (verdict != Verdict::Fail || rule.empty()) return std::string(rule);
    return fmt::format("{}: {}", name_of(kind_of(oracle)), rule);
}

}  // namespace wavetank
