// Numbers in the texts are sorted by their values, so line 9 comes before line 10.
#include "reports/unmet_in_runs.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "core/base/text.h"
#include "sim/record/evidence.h"

namespace wavetank {
namespace {

std::string rounds_words(const std::vector<uint32_t>& rounds) {
    if (rounds.size() == 1) return fmt::format(" (in round {})", rounds.front());
    return fmt::format(" (in {} rounds, from round {} on)", rounds.size(), rounds.front());
}

}  // namespace

void UnmetInRuns::add(const RunRecord& record) {
    if (record.verdict() == Verdict::Unknown) return;
    ++judged_;
    without_answer_ += std::ranges::contains(record.unmet, kKeyOfNoAnswer, &Unmet::key) ? 1U : 0U;
    if (!record.has_account) return;
    if (!record.unmet.empty() && record.unmet[0].key == kKeyOfMissedSituation) {
        ++missed_[record.unmet[0].why];
        return;
    }
    const bool is_first = ++runs_ == 1;
    std::map<std::string, Unmet> still;
    for (const Unmet& unmet : record.unmet) {
        if (unmet.key == kKeyOfNoAnswer) continue;
        if (unmet.key.starts_with(kKeyOfUnserved)) {
            stood_still_ += unmet.key == kKeyOfUnserved ? 1U : 0U;
            ++unserved_;
            continue;
        }
        const auto known = unmet_.find(unmet.key);
        if (!is_first && known == unmet_.end()) continue;
        // The words must not depend on which run ends first.
        still[unmet.key] = is_first || unmet.why < known->second.why ? unmet : known->second;
    }
    unmet_ = std::move(still);
    if (!record.evidence) return;
    // Each round of a repeat is judged like a step of its own.
    for (const CheckEvidence& check : record.evidence->checks) {
        if (check.idle_rounds.empty()) continue;
        const std::string key = remark_key_of(check);
        std::vector<uint32_t>& rounds = rounds_[key];
        if (is_first) rounds = check.idle_rounds;
        std::erase_if(rounds, [&](uint32_t round) {
            return !std::ranges::binary_search(check.idle_rounds, round);
        });
        if (rounds.empty()) unmet_.erase(key);
    }
}

bool UnmetInRuns::may_be_chance() const {
    if (has_mostly_no_answer()) return true;
    if (runs_ == 0) return !missed_.empty();
    return std::ranges::any_of(unmet_, [](const auto& each) {
        return !each.second.is_unsupported && each.second.kind != RequirementKind::Advice;
    });
}

std::vector<Unmet> UnmetInRuns::all(uint64_t situations_min) const {
    std::vector<Unmet> all;
    if (runs_ < situations_min && !missed_.empty()) {
        const auto& [why, runs] =
            *std::ranges::max_element(missed_, {}, [](const auto& each) { return each.second; });
        all.push_back(
            {RequirementKind::OfStep, kKeyOfMissedSituation,
             fmt::format("{} in {}; {} reached the situation of this file, and it needs {}; "
                         "change the assumption, or put the bug back and shrink again",
                         why, counted(runs, "run", "runs"), counted(runs_, "run has", "runs have"),
                         situations_min)});
    }
    for (const auto& [key, unmet] : unmet_) {
        all.push_back(unmet);
        const auto rounds = rounds_.find(key);
        if (rounds != rounds_.end()) all.back().why += rounds_words(rounds->second);
    }
    std::ranges::stable_sort(all, [](const Unmet& a, const Unmet& b) {
        return ::strverscmp(a.why.c_str(), b.why.c_str()) < 0;
    });
    const auto repeated = [](const Unmet& a, const Unmet& b) { return a.why == b.why; };
    all.erase(std::unique(all.begin(), all.end(), repeated), all.end());
    if (has_mostly_no_answer()) {
        all.push_back({RequirementKind::OfCheck, kKeyOfNoAnswer,
                       fmt::format("in {} of {} runs, no client was answered before the recovery, "
                                   "so the faults have tested little",
                                   without_answer_, judged_)});
    }
    if (unserved_ * 4 <= runs_) return all;
    all.push_back({RequirementKind::Advice, kKeyOfUnserved,
                   fmt::format("nemesis: in {} of {} runs, no client was served for over 90 % of "
                               "the time of its faults; make them rarer or shorter, or say clients "
                               "{{ may_be_unanswered: true }}",
                               unserved_, runs_)});
    return all;
}

}  // namespace wavetank
