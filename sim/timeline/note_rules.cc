// Notes of different seeds are merged by their keys, so their words may quote numbers.
#include "sim/timeline/note_rules.h"

#include <fmt/format.h>

#include "core/base/text.h"
#include "sim/timeline/conditions.h"
#include "sim/timeline/step_effects.h"

namespace wavetank {
namespace {

const char* stronger_form(const Expect& question) {
    if (asks_for_any_leader(question))
        return "for an election, write new_leader: true after a mark";
    if (stays_true(question) && question.since_mark) return "move the mark next to that step";
    if (stays_true(question)) return "write since_mark: true, with a mark step next to that one";
    if (is_outage(question.metric))
        return "put it into an always { holds { ... } } before the fault";
    return "make it false first, or check that it stays true: always { holds { ... } lasts: \"1s\" "
           "}";
}

// For an `always` that no run can break.
std::string could_not_fail(const Round& round) {
    const Expect& question = round.question;
    if (stays_true(question) && !question.of && question.metric != Metric::HighestTerm)
        return "a count never falls below its min again; to bound the pauses of the service, write "
               "outage_max";
    if (round.time == Duration())
        return "always ended at the moment at which it began; give it a time with lasts";
    const auto& lasts = std::get<Always>(round.step->action.value()).lasts;
    if (!is_outage(question.metric) || !lasts || static_cast<uint64_t>(lasts->nanos) > question.max)
        return "";
    return fmt::format("no outage can exceed the bound in {}; raise lasts above it",
                       to_string(*lasts));
}

std::string never_waited(const Round& round) {
    const Step& step = *round.step;
    if (round.form == CheckForm::Measure) {
        return fmt::format(
            "it measured {}, and nothing was waited for in that time; wait for a condition that is "
            "false at first, such as new_leader: true",
            rounded(Duration{static_cast<int64_t>(round.last)}));
    }
    if (round.form == CheckForm::When && round.was_late && round.time == Duration()) {
        return fmt::format(
            "it waited 0 ms, but the condition took longer than {}: within counts only from the "
            "end of {}",
            to_string(step.within.value()),
            step.at || step.after ? "at and after; remove these"
                                  : "the step before, which has no within; give it one");
    }
    if (round.is_conclusive) return "";
    if (stays_true(round.question) && round.form != CheckForm::Always) {
        if (round.cause == nullptr) return "";
        return fmt::format("the count was reached before {}; {}", place_in_file(*round.cause),
                           stronger_form(round.question));
    }
    // Another Raft may make itself the leader while it starts.
    const Expect& question = round.question;
    const bool needs_leader =
        !question.of && question.parts.empty() && question.min > 0 &&
        (question.metric == Metric::Leader || question.metric == Metric::Leaders);
    if (round.covered > Duration() || (needs_leader && round.cause == nullptr)) return "";
    return fmt::format("the condition held at once, {} after {}, before any server could act; {}",
                       rounded(round.age),
                       round.cause == nullptr ? "the start" : place_in_file(*round.cause),
                       stronger_form(round.question));
}

std::string without_operations(const Round& round) {
    const Expect& question = round.question;
    const std::string since =
        round.fault == nullptr ? "in its time" : "after " + place_in_file(*round.fault);
    if (is_outage(question.metric)) {
        return fmt::format("the bound held only because no client {} {}",
                           question.metric == Metric::Outage ? "waited" : "wrote", since);
    }
    if (!counts_work(question))
        return fmt::format("nothing was committed {}, so nobody could fall behind", since);
    return fmt::format(
        "only operations from before {} made the condition true; ask for more than the clients "
        "have in flight",
        place_in_file(*round.fault));
}

}  // namespace

std::string note_on(const Round& round) {
    if (round.nobody != nullptr) return round.nobody;
    std::string note = round.form == CheckForm::Always ? could_not_fail(round) : "";
    if (note.empty() && round.is_claim) note = never_waited(round);
    return note.empty() && !round.has_operations ? without_operations(round) : note;
}

std::string note_on_early_end(const Round& round, Duration notice) {
    const Expect& question = round.question;
    const Duration bound{is_outage(question.metric) ? static_cast<int64_t>(question.max) : 0};
    return fmt::format(
        "the check ended before {} could take effect, {} after it; let it cover {} or more",
        place_in_file(*round.cause), rounded(round.age), rounded(bound + notice * 2));
}

std::string note_on_calm_time(const Round& round) {
    return fmt::format("no fault fell into the {} that it covered; let it end after a fault",
                       rounded(round.form == CheckForm::Always ? round.time : round.covered));
}

std::string note_on_unwritten(const ServerQuestion& key) {
    return fmt::format("the {} was never written, so it could not be there; check its spelling",
                       key.value ? "key with this value" : "key");
}

}  // namespace wavetank
