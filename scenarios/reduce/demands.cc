// Compares limits, and counts the servers that run when a step waits.
#include "scenarios/reduce/demands.h"

#include <algorithm>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <variant>

#include "reports/causes.h"
#include "scenarios/language/warnings.h"
#include "sim/fault/targets.h"
#include "sim/record/oracles.h"
#include "sim/run/client_limits.h"
#include "sim/setup/start.h"

namespace wavetank {
namespace {

// How many servers an action selects at most, if `all` can be selected.
std::size_t size_of(const Target& target, std::size_t all) {
    switch (target.kind) {
        case TargetKind::Servers:
            return target.servers.size();
        case TargetKind::Leader:
            return 1;
        case TargetKind::Followers:
            return all - 1;
        case TargetKind::Random:
        case TargetKind::RandomFollowers:
            return target.count;
        case TargetKind::Minority:
        case TargetKind::MinorityWithLeader:
            return (all - 1) / 2;
        case TargetKind::All:
        case TargetKind::Down:
        case TargetKind::Named:
            return all;
    }
    return all;
}

// The servers that actions have stopped or cut off until another action ends that.
class Missing {
 public:
    explicit Missing(std::size_t voters) : voters_(voters) {}

    void add(const Action& action) {
        if (const auto* crash = std::get_if<Crash>(&action)) {
            if (!crash->restart_after) down_ += size_of(crash->target, voters_);
        } else if (const auto* pause = std::get_if<Pause>(&action)) {
            if (!pause->resume_after) paused_ += size_of(pause->target, voters_);
        } else if (const auto* partition = std::get_if<Partition>(&action)) {
            if (!partition->heal_after) cut_off_ += size_of(partition->target, voters_);
        } else if (const auto* restart = std::get_if<Restart>(&action)) {
            down_ -= std::min(down_, size_of(restart->target, voters_));
        } else if (const auto* resume = std::get_if<Resume>(&action)) {
            paused_ -= std::min(paused_, size_of(resume->target, voters_));
        } else if (std::holds_alternative<HealNetwork>(action)) {
            cut_off_ = 0;
        }
        for (const Target* target : targets_of(action)) {
            if (!target->name.empty()) named_[target->name] = count(*target);
        }
    }
    bool leave_majority() const { return 2 * (down_ + paused_ + cut_off_) < voters_; }

 private:
    std::size_t count(const Target& target) {
        if (target.kind == TargetKind::Down) return down_;
        if (target.kind == TargetKind::Named) return named_[target.named];
        return size_of(target, voters_);
    }

    const std::size_t voters_;
    std::map<std::string, std::size_t> named_;
    std::size_t down_ = 0;
    std::size_t paused_ = 0;
    std::size_t cut_off_ = 0;
};

// False if a step may wait for something, or expect it, while no majority works.
bool majority_works_at_questions(const Setup& setup) {
    Missing missing(initial_members(setup).voters().size());
    for (const Step& step : setup.timeline) {
        if (!questions_of(step).empty() && !missing.leave_majority()) return false;
        if (step.action) missing.add(*step.action);
    }
    return true;
}

Duration shortest_wait(const Setup& setup) {
    Duration shortest{INT64_MAX};
    for (const Step& step : setup.timeline) {
        if (step.when) shortest = std::min(shortest, step.within);
    }
    return shortest;
}

std::vector<Expect> questions_of(const Setup& setup) {
    std::vector<Expect> questions;
    for (const Step& step : setup.timeline) {
        for (const Expect* question : questions_of(step)) questions.push_back(*question);
    }
    return questions;
}

// The numbers of servers change when one is taken out.
std::optional<ServerQuestion> without_numbers(std::optional<ServerQuestion> question) {
    if (question) question->target.servers = question->leader.servers = {};
    return question;
}

// True if `question` holds whenever `original` does. An exact value must stay as it is.
bool follows_from(const Expect& question, const Expect& original) {
    if (question.join != original.join) return false;
    if (question.join == Expect::Join::Not) return question == original;
    const auto follows = [&](const Expect& part) {
        return std::ranges::any_of(original.parts,
                                   [&](const Expect& from) { return follows_from(part, from); });
    };
    if (question.join == Expect::Join::AllOf) return std::ranges::all_of(question.parts, follows);
    if (question.join == Expect::Join::AnyOf)
        return std::ranges::equal(question.parts, original.parts, follows_from);
    if (question.metric != original.metric) return false;
    if (without_numbers(question.of) != without_numbers(original.of)) return false;
    const bool only_counts_more = original.since_mark && question.max == UINT64_MAX;
    if (question.since_mark != original.since_mark && !only_counts_more) return false;
    if (original.min == original.max)
        return question.min == original.min && question.max == original.max;
    return question.min <= original.min && question.max >= original.max;
}

bool asks_no_more_than(const Setup& setup, const std::vector<Expect>& originals) {
    for (const Expect& question : questions_of(setup)) {
        const auto implies = [&](const Expect& original) {
            return follows_from(question, original);
        };
        if (std::none_of(originals.begin(), originals.end(), implies)) return false;
    }
    return true;
}

std::vector<Always> spans_of(const Setup& setup) {
    std::vector<Always> spans;
    for (const Step& step : setup.timeline) {
        const auto* always = step.action ? std::get_if<Always>(&*step.action) : nullptr;
        if (always != nullptr) spans.push_back(*always);
    }
    return spans;
}

// Then it must also hold before the first election.
bool must_hold_from_start(const Setup& setup) {
    for (const Step& step : setup.timeline) {
        if (step.when) break;
        if (step.action && std::holds_alternative<Always>(*step.action)) return true;
    }
    return false;
}

// True if nothing must hold for a longer time than in `original`.
bool holds_no_longer_than(const Setup& setup, const Setup& original) {
    if (must_hold_from_start(setup) && !must_hold_from_start(original)) return false;
    const std::vector<Always> originals = spans_of(original);
    return std::ranges::all_of(spans_of(setup), [&](const Always& always) {
        return std::ranges::any_of(originals, [&](const Always& before) {
            if (!follows_from(always.holds, before.holds) || always.until != before.until)
                return false;
            if (before.lasts) return always.lasts && *always.lasts <= *before.lasts;
            return !always.until.empty() || setup.duration <= original.duration;
        });
    });
}

bool gives_as_much_time(const LivenessSetup& limits, const LivenessSetup& original) {
    return limits.leader_within >= original.leader_within &&
           limits.commit_within >= original.commit_within &&
           limits.caught_up_within >= original.caught_up_within;
}

bool demands_size(const WorkloadSetup& clients) {
    return clients.value_bytes > 0 && !clients.size_may_be_refused;
}

// Without their steps, numbers and units, which edits change.
std::set<std::string> kinds_of_warnings(const Setup& setup) {
    std::vector<std::string> warnings = setup_warnings(setup);
    for (const StepWarning& warning : warnings_by_step(setup)) warnings.push_back(warning.words);
    std::set<std::string> kinds;
    for (const std::string& warning : warnings) {
        std::istringstream words(warning);
        std::string kind;
        for (std::string word; words >> word;) {
            if (word.size() > 3 && word.find_first_of("0123456789") == word.npos) kind += word;
        }
        kinds.insert(kind);
    }
    return kinds;
}

}  // namespace

std::function<bool(const Setup&)> demands_no_more_than(const Setup& original,
                                                       const RunRecord& failure) {
    const Finding* finding = main_finding(failure);
    const bool failed_liveness = finding != nullptr && finding->oracle == kLivenessRule;
    const bool can_win = leaders_can_win(original);
    const bool majority_works = majority_works_at_questions(original);
    const std::vector<Expect> questions = questions_of(original);
    const std::set<std::string> warnings = kinds_of_warnings(original);
    return [=](const Setup& setup) {
        if (!std::ranges::includes(warnings, kinds_of_warnings(setup))) return false;
        if (!asks_no_more_than(setup, questions)) return false;
        if (!holds_no_longer_than(setup, original)) return false;
        if (setup.liveness.owed && !original.liveness.owed) return false;
        if (setup.workload.clients > 0 && original.workload.clients == 0) return false;
        if (demands_size(setup.workload) && !demands_size(original.workload)) return false;
        if (failed_liveness && !gives_as_much_time(setup.liveness, original.liveness)) return false;
        if (shortest_wait(setup) < shortest_wait(original)) return false;
        if (can_win && !leaders_can_win(setup)) return false;
        return !majority_works || majority_works_at_questions(setup);
    };
}

}  // namespace wavetank
