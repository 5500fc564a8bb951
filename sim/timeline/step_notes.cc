#include "sim/timeline/step_notes.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "sim/timeline/check_values.h"
#include "sim/timeline/step_effects.h"
#include "sim/timeline/vacuous_conditions.h"

namespace wavetank {

void StepNotes::judge(const Round& round, Ended ended) {
    PlannedRound& planned = ended.planned;
    const Expect& question = round.question;
    has_seen_cause_ |= causes_.so_far().faults_and_requests() > 0;
    planned.note = note_on(round);
    if (const auto key = absent_key_of(question)) absent_keys_.emplace_back(&planned, *key);
    // The rest is for a condition that has been true all the time.
    if (!planned.note.empty() || !round.is_claim || round.is_conclusive || stays_true(question))
        return;
    if (round.is_calm && (round.form == CheckForm::Always || facts_of(question.metric).counts_up))
        calm_.emplace_back(&planned, note_on_calm_time(round));
    const bool is_budget = counts_work(question) && question.max > 0;  // for exactly this time
    const bool has_reacted = world_.counts().elections_won > causes_.last().before.elections &&
                             !causes_.is_unsettled(question);
    if (round.cause == nullptr || is_budget || has_reacted || causes_.has_had_time(question))
        return;
    planned.note = note_on_early_end(round, causes_.times().notice);
    early_.push_back(std::move(ended));
    look();
}

bool StepNotes::still_holds(const Ended& ended) const {
    const Expect& question = *ended.planned.question;
    const bool is_deposed = world_.counts().elections_won > causes_.last().before.elections;
    return !(is_deposed && asks_for_any_leader(question)) &&
           is_true(question, ended.cluster, ended.servers);
}

// Under load, a condition such as caught_up is true only now and then. So it gets a little time.
void StepNotes::look() {
    const std::optional<Duration> span = planned_span_of(causes_.last().step->action.value());
    if (span && world_.now() >= causes_.last().at + *span) return end_of_cause();
    early_.remove_if([&](Ended& ended) {
        if (!causes_.has_had_time(*ended.planned.question)) return false;
        ended.until = std::min(ended.until, world_.now() + causes_.times().heartbeat);
        if (still_holds(ended)) ended.planned.note.clear();
        return ended.planned.note.empty() || world_.now() > ended.until;
    });
}

// No server notices a fault that is shorter than a heartbeat interval.
void StepNotes::end_of_cause() {
    const Duration age = world_.now() - causes_.last_fault().at;
    const bool is_short =
        causes_.last().number == causes_.last_fault().number && age < causes_.times().heartbeat;
    for (const Ended& ended : early_) {
        const Expect& question = *ended.planned.question;
        const bool may_be_early = age < causes_.times().notice || is_outage(question.metric);
        if (is_short || (may_be_early && causes_.is_unsettled(question))) continue;
        if (still_holds(ended)) ended.planned.note.clear();
    }
    early_.clear();
}

void StepNotes::judge_run(const std::vector<Step>& steps, const History& history, bool has_limits,
                          TimelineEvidence* evidence) {
    // A time without a fault may be meant, as long as another check covers the faults of the steps.
    const Activity all = causes_.so_far();
    const bool has_missed_faults =
        all[CauseKind::RandomFault] > 0 ||
        (all.faults_and_requests() > 0 && !has_seen_cause_ && !has_limits);
    for (auto& [planned, note] : calm_) {
        if (has_missed_faults && planned->note.empty()) planned->note = std::move(note);
    }
    if (absent_keys_.empty()) return;
    const WrittenKeys written(steps, history);
    for (const auto& [planned, key] : absent_keys_) {
        if (written.contains(key)) continue;
        planned->note = note_on_unwritten(key);
        evidence->check(planned->number).remark = "never written";
    }
}

// A check gets the words of its first round that has a note.
void StepNotes::add_remarks(std::span<const PlannedRound> rounds, TimelineEvidence* evidence,
                            RunRecord* record) {
    std::set<uint64_t> tested;
    for (const PlannedRound& round : rounds) {
        if (round.note.empty()) tested.insert(round.number);
    }
    std::map<uint64_t, uint32_t> counts;
    std::set<uint64_t> noted;
    for (const PlannedRound& round : rounds) {
        const uint32_t count = ++counts[round.number];
        if (round.note.empty() || round.may_be_idle) continue;
        if (round.starts_afresh && tested.contains(round.number)) continue;
        CheckEvidence& check = evidence->check(round.number);
        if (!round.step->rounds.empty() && !round.starts_afresh) check.idle_rounds.push_back(count);
        if (!noted.insert(round.number).second) continue;
        const bool is_whole = round.form == CheckForm::Measure ||
                              std::ranges::count(questions_of(*round.step), round.question) > 0;
        std::string why = fmt::format(
            "{}{}: {}", place_in_file(*round.step),
            is_whole ? "" : ", in its part \"" + brief_words(*round.question) + "\"", round.note);
        record->unmet.push_back({RequirementKind::OfStep, remark_key_of(check), std::move(why)});
    }
}

}  // namespace wavetank
