// Steps are compared by their printed text, so a new field of the language needs nothing here.
#include "tools/runner/shrink/demands.h"

#include <algorithm>
#include <set>
#include <sstream>
#include <string>
#include <tuple>
#include <variant>

#include "reports/causes.h"
#include "scenarios/language/fields/actions.h"
#include "scenarios/language/fields/timeline.h"
#include "scenarios/language/print.h"
#include "scenarios/language/warnings.h"
#include "sim/check/liveness/client_limits.h"
#include "sim/fault/targets.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

std::string text_of_step(const Step& step) {
    return print_step(step, LinkQuality()).on_one_line();
}

std::set<std::string> checks_of(const Setup& setup) {
    std::set<std::string> checks;
    for (const Step& step : setup.timeline) {
        if (step.when && !step.assume)
            checks.insert(text_of_step({.when = step.when, .within = step.within}));
        if (step.action && question_of(*step.action) != nullptr)
            checks.insert(text_of_step({.action = step.action}));
    }
    return checks;
}

bool holds_for_duration(const Step& step) {
    const auto* always = step.action ? std::get_if<Always>(&*step.action) : nullptr;
    return always != nullptr && !always->lasts && always->until.empty();
}

bool has_broken(const RunRecord& failure, std::string_view rule) {
    return main_finding(failure)->oracle == rule;
}

bool has_too_many_events(const Setup& setup, const RunRecord& failure) {
    return failure.events >= setup.events_max;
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

// The place of the failed step; for an `always`, of the last step that was done while it watched.
std::size_t last_step_of(const Setup& setup, const RunRecord& failure) {
    const std::size_t failed = main_finding(failure)->step - 1;
    const std::optional<Action>& action = setup.timeline[failed].action;
    if (!failure.timeline || !action || !std::holds_alternative<Always>(*action)) return failed;
    uint32_t last_done = 0;
    for (const StepRecord& step : failure.timeline->steps) {
        if (step.state == StepState::Done) last_done = step.number;
    }
    for (std::size_t i = failed; i < setup.timeline.size(); ++i) {
        if (setup.timeline[i].written && setup.timeline[i].written->number == last_done) return i;
    }
    return failed;
}

// Takes the steps from the last to the first, and says which of them belong to the premise.
class Premise {
 public:
    bool has(const Step& step, bool is_check) {
        const bool waits_after_last_action = !has_action_ && (step.when || step.after);
        const bool waits = step.when || step.after || step.at;
        const bool stays = (step.action && has(*step.action)) || is_check ||
                           waits_after_last_action || (waits && lacks_wait_);
        if (stays) lacks_wait_ = !waits;
        return stays;
    }

 private:
    bool has(const Action& action) {
        if (question_of(action) != nullptr || std::holds_alternative<Choose>(action)) return false;
        const FaultRole role = fault_role_of(action);
        has_end_ |= role == FaultRole::Ends;
        const bool is_over = role != FaultRole::None && (has_end_ || planned_span_of(action));
        if (has_fault_ && is_over) return false;
        has_fault_ |= role == FaultRole::Begins;
        has_action_ |= !std::holds_alternative<Mark>(action);
        const auto* invoke = std::get_if<Invoke>(&action);
        const std::string key = invoke != nullptr ? invoke->key.value_or("") : "";
        return kinds_.emplace(print_action(action, LinkQuality()).name, key).second;
    }

    // All of these are about the later steps.
    std::set<std::pair<std::string, std::string>> kinds_;
    bool has_action_ = false;
    bool has_fault_ = false;
    bool has_end_ = false;     // of a fault
    bool lacks_wait_ = false;  // the first one that stays takes its time from the step before
};

std::string settings_of(Setup setup) {
    setup.nemesis.reset();
    setup.message_faults.clear();
    return print_settings(setup);
}

}  // namespace

SetupFilter demands_no_more_than(const Setup& original, const RunRecord& failure) {
    const bool of_liveness = has_broken(failure, kLivenessRule);
    const bool of_events = has_too_many_events(original, failure);
    const bool can_win = leaders_can_win(original);
    const std::set<std::string> checks = checks_of(original);
    const std::set<std::string> warnings = kinds_of_warnings(original);
    return [=](const Setup& setup) {
        if (!std::ranges::includes(warnings, kinds_of_warnings(setup))) return false;
        if (!std::ranges::includes(checks, checks_of(setup))) return false;
        if (std::ranges::any_of(setup.timeline, holds_for_duration) &&
            setup.duration > original.duration)
            return false;
        const auto limits = [](const Setup& of) {
            const LivenessSetup& given = of.liveness;
            return std::tuple(recovery_limits(of), given.leader_within, given.commit_within,
                              given.caught_up_within);
        };
        if (of_liveness && limits(setup) != limits(original)) return false;
        if (original.liveness.fast_links_and_disks && !setup.liveness.fast_links_and_disks &&
            of_liveness)
            return false;
        if (setup.needs != original.needs) return false;
        if (of_events && setup.events_max != original.events_max) return false;
        // What was switched off stays off.
        if (setup.liveness.owed && !original.liveness.owed) return false;
        if (setup.conformance && !original.conformance) return false;
        if (setup.workload.clients > 0 && original.workload.clients == 0) return false;
        if (demands_size(setup.workload) && !demands_size(original.workload)) return false;
        return !can_win || leaders_can_win(setup);
    };
}

SetupFilter keeps_premise_of(const Setup& original, const RunRecord& failure) {
    const uint32_t failed = main_finding(failure)->step;
    const bool of_run = has_broken(failure, kLimitRule) || has_too_many_events(original, failure);
    const std::size_t end = of_run        ? original.timeline.size()
                            : failed == 0 ? 0
                                          : last_step_of(original, failure) + 1;
    std::vector<std::string> steps;  // from the last to the first
    Premise premise;
    for (std::size_t number = end; number > 0; --number) {
        const Step& step = original.timeline[number - 1];
        if (premise.has(step, number == failed)) steps.push_back(text_of_step(step));
    }
    return [steps, of_run, settings = settings_of(original)](const Setup& setup) {
        auto missing = steps.rbegin();
        for (const Step& step : setup.timeline) {
            if (missing != steps.rend() && text_of_step(step) == *missing) ++missing;
        }
        return missing == steps.rend() && (!of_run || settings_of(setup) == settings);
    };
}

}  // namespace wavetank
