// Nothing here depends on the order in which the runs have ended.
#include "reports/limits.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/base/text.h"

namespace wavetank {

using LimitState = Requirement::State;

JudgedLimit judge_limit(const FigureLimit& limit, const LimitEvidence& evidence) {
    JudgedLimit judged{.text = limit.text};
    const auto with = [&](LimitState state, std::string message) {
        judged.state = state;
        judged.message = std::move(message);
        return judged;
    };
    const auto unknown = [&](const std::string& why) {
        return with(LimitState::Open, limit.text + " cannot be judged: " + why);
    };
    const auto found = evidence.values.find(limit.figure);
    if (found == evidence.values.end()) return unknown("no run has a value of " + limit.figure);
    const uint64_t count = found->second.count();
    const uint64_t value = judged.value.emplace(limit.statistic.of(found->second));
    // Further values cannot mend a largest one that is too large, or a least one too small.
    if (limit.bounds_each_value() && !limit.allows(value))
        return with(LimitState::Broken, limit.broken_by(value));
    if (!evidence.is_complete) return unknown("the values of some runs are missing");
    judged.needs_more_seeds = count < limit.values_needed();
    if (judged.needs_more_seeds)
        return unknown(fmt::format("it needs {} values, and has {}; run more seeds",
                                   limit.values_needed(), count));
    if (!limit.allows(value)) return with(LimitState::Broken, limit.broken_by(value));
    if (!evidence.doubt.empty()) return unknown(evidence.doubt);
    if (limit.lacks_clients(evidence.values))
        return unknown("no client waited for an answer in the measured time");
    return with(LimitState::Met,
                fmt::format("{} holds over {}", limit.text, counted(count, "value", "values")));
}

void accept_if_known(const std::vector<KnownFailure>& known, JudgedLimit* limit) {
    const auto covers = [&](const KnownFailure& each) {
        return each.covers(kLimitRule, limit->message);
    };
    if (limit->state == LimitState::Broken && std::ranges::any_of(known, covers))
        limit->state = LimitState::Waived;
}

Requirement result_of(const JudgedLimit& limit, const std::string& scenario,
                      const std::string& file) {
    return {.kind = RequirementKind::OfLimit,
            .scenario = scenario,
            .file = file,
            .name = limit.text,
            .state = limit.state,
            .message = (limit.is_known() ? "known failure: limit: " : "limit: ") + limit.message};
}

LimitTally::LimitTally(std::string scenario, std::string file,
                       const std::vector<FigureLimit>& limits, std::vector<KnownFailure> known,
                       uint64_t seeds)
    : scenario_(std::move(scenario)),
      file_(std::move(file)),
      known_(std::move(known)),
      seeds_(seeds) {
    for (const FigureLimit& limit : limits) {
        if (!limit.bounds_each_value()) limits_.push_back({limit});
    }
}

void LimitTally::add(const RunRecord& record) {
    ++runs_;
    has_unknown_run_ |= record.verdict() == Verdict::Unknown;
    for (const auto& [name, values] : record.figures) values_[name].add(values);
    for (Values& each : limits_) {
        const auto found = record.figures.find(each.limit.figure);
        if (found == record.figures.end()) continue;
        const uint64_t value = found->second.quantile(each.limit.is_upper ? kMillion : 0);
        const bool is_worse = value == each.worst ? record.seed < each.worst_seed
                                                  : (value > each.worst) == each.limit.is_upper;
        if (++each.runs > 1 && !is_worse) continue;
        each.worst = value;
        each.worst_seed = record.seed;
    }
}

JudgedLimit LimitTally::judge_one(const Values& each, bool is_whole) const {
    JudgedLimit judged =
        judge_limit(each.limit, {values_, is_whole && each.runs == runs_,
                                 has_unknown_run_ ? "the verdict of some runs is unknown" : ""});
    accept_if_known(known_, &judged);
    return judged;
}

bool LimitTally::lacks_seeds(const JudgedLimit& judged) const {
    return runs_ < seeds_ && (judged.state == LimitState::Broken || judged.needs_more_seeds);
}

bool LimitTally::lacks_seeds() const {
    return std::ranges::any_of(
        limits_, [&](const Values& each) { return lacks_seeds(judge_one(each, true)); });
}

std::vector<LimitTally::Judged> LimitTally::judge(bool is_whole, KnownFailures* known) const {
    std::vector<Judged> all;
    for (const Values& each : limits_) {
        JudgedLimit judged = judge_one(each, is_whole);
        if (lacks_seeds(judged)) {
            judged.message =
                fmt::format("{} is for {} seeds, and {} {}; run --seeds 1..{}", each.limit.text,
                            seeds_, judged.needs_more_seeds ? "has" : "does not hold over",
                            counted(runs_, "run", "runs"), seeds_);
            judged.state = LimitState::Open;
        }
        if (judged.is_known()) known->count_limit(file_, judged.message);
        all.push_back({result_of(judged, scenario_, file_), each.limit.for_each_value(),
                       each.worst_seed, judged.needs_more_seeds});
    }
    return all;
}

}  // namespace wavetank
