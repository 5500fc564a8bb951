// At each cause, the claims of the next steps are asked in advance.
#include "sim/timeline/claims.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/text.h"
#include "sim/timeline/step_effects.h"
#include "sim/timeline/vacuous_conditions.h"
#include "sim/world/members.h"

namespace wavetank {
namespace {

// A claim is not about a cause that is more steps away.
constexpr std::size_t kStepsAhead = 32;

template <class... Kinds>
bool does(const Step& step) {
    return step.action && (std::holds_alternative<Kinds>(*step.action) || ...);
}

FaultRole role_of(const Step& step) {
    return step.action ? fault_role_of(*step.action) : FaultRole::None;
}

bool is_of_operator(const Step& step) {
    return does<ChangeMembership, TransferLeadership, StartCampaign, ReplaceServer, TakeSnapshot>(
        step);
}

bool is_cause(const Step& step) {
    if (does<RunClients>(step)) return std::get<RunClients>(step.action.value()).run;
    return role_of(step) != FaultRole::None || is_of_operator(step) ||
           does<Invoke, RunNemesis>(step);
}

template <class Predicate>
bool has_target(const Step& step, const Predicate& predicate) {
    return step.action && std::ranges::any_of(targets_of(*step.action), predicate);
}

bool gives_name(const Step& step) {
    return has_target(step, [](const Target* target) { return !target->name.empty(); });
}

bool uses_mark(const Expect& question) {
    return question.since_mark || question.metric == Metric::NewLeader ||
           std::ranges::any_of(question.parts, uses_mark);
}

bool uses_name(const Expect& question) {
    const auto uses = [](const Target& each) {
        return !each.named.empty() || !each.except.empty();
    };
    return (question.of && (uses(question.of->target) || uses(question.of->leader))) ||
           std::ranges::any_of(question.parts, uses_name);
}

bool counts_work(const Expect& question) {
    using enum Metric;
    const Metric metric = question.metric;
    return metric == OperationsOk || metric == Commit || metric == LeaseReads ||
           metric == Messages || metric == Bytes;
}

bool asks_whether(const Expect& question, ServerQuestion::Kind kind, ServerState state) {
    return question.of && question.of->kind == kind && question.of->state == state;
}

// True for a state into which the fault itself puts a server.
bool confirms_fault(const Expect& question) {
    return asks_whether(question, ServerQuestion::Kind::Is, ServerState::Down) ||
           asks_whether(question, ServerQuestion::Kind::Is, ServerState::Paused) ||
           (question.metric == Metric::NeedOperator && question.min > 0);
}

// True if the request of the step, when it is carried out, changes what the question is about.
bool is_against(const Expect& question, const Step& step) {
    using enum Metric;
    if (question.join == Expect::Join::Not) return true;
    if (question.of) {
        const ServerQuestion& of = *question.of;
        if (does<Invoke>(step)) return of.is_about_key();
        if (of.state == ServerState::Leader) return !does<ChangeMembership>(step);
        return does<ChangeMembership>(step) && of.state >= ServerState::Voter &&
               of.state <= ServerState::Member;
    }
    const Metric metric = question.metric;
    if (question.max == UINT64_MAX) return false;
    if (does<Invoke>(step)) return metric == OperationsOk || metric == Commit;
    if (does<ChangeMembership>(step)) return metric == ChangesDone || metric == Voters;
    return metric == Leader || metric == HighestTerm || metric == TransfersDone;
}

const char* stronger_form(const Expect& question) {
    if (asks_for_any_leader(question))
        return "for an election, write new_leader: true after a mark";
    if (stays_true(question)) return "write since_mark: true, with a mark step next to that one";
    if (is_outage(question.metric))
        return "put it into an always { holds { ... } } before the fault";
    return "make it false first, or check that it stays true: always { holds { ... } lasts: \"1s\" "
           "}";
}

}  // namespace

Claims::Claims(const Parts& parts) : parts_(parts) {
    const std::vector<Step>& steps = parts.steps;
    const auto after_causes = static_cast<std::size_t>(
        steps.rend() - std::find_if(steps.rbegin(), steps.rend(), is_cause));
    for (std::size_t i = 0; i < steps.size(); ++i) {
        const Step& step = steps[i];
        if (!step.written || step.may_be_idle) continue;
        const bool is_claim = step.within != Step().within || (i >= after_causes && !step.action);
        if (step.when) enter(i, *step.when, is_claim ? Form::Becomes : Form::Wait);
        const Expect* question = step.action ? question_of(*step.action) : nullptr;
        if (question == nullptr) continue;
        const auto* measure = std::get_if<MeasureFigure>(&step.action.value());
        if (measure != nullptr && !measure->is_share) continue;
        enter(i, *question,
              does<Always>(step)   ? Form::Stays
              : does<Expect>(step) ? Form::Holds
                                   : Form::Wait);
    }
}

void Claims::enter(std::size_t step, const Expect& question, Form form) {
    const Step& written = parts_.steps[step];
    for (const Expect* part : required_by(question)) {
        if (question.may_be_nobody || part->may_be_nobody) continue;
        const uint64_t number = uint64_t{written.written->number} << 32 | claims_of(step).size();
        Account::Entry& entry = world_.account().enter({Account::Kind::Claim, number}, [&] {
            return place_in_file(written) + ": the condition was not checked";
        });
        claims_.push_back({step, part, form, &entry});
    }
}

std::span<Claims::Claim> Claims::claims_of(std::size_t step) {
    const auto first = std::ranges::lower_bound(claims_, step, {}, &Claim::step);
    return {first, std::find_if(first, claims_.end(),
                                [&](const Claim& each) { return each.step != step; })};
}

void Claims::note(const Claim& claim, const std::string& why) const {
    const Step& step = parts_.steps[claim.step];
    const bool is_whole = (step.when && claim.question == &*step.when) ||
                          (step.action && claim.question == question_of(*step.action));
    const std::string part = is_whole ? "" : ", asking for " + question_words(*claim.question);
    claim.entry->close(Account::Outcome::WithoutEffect, place_in_file(step) + part + ": " + why);
}

// --- Causes ---

void Claims::before_action(std::size_t step) {
    if (!is_cause(parts_.steps[step])) return;
    end_of_cause();
    begin_cause(step);
    // A server may act on a repair or a request at once. What a fault makes true is not its work.
    if (cause_.number != fault_.number) return look_ahead(step + 1);
    for (Claim& claim : claims_of(step + 1)) {
        if (!uses_name(*claim.question) &&
            !is_true(*claim.question, parts_.cluster, parts_.servers))
            claim.false_before = cause_.number;
    }
}

void Claims::begin_cause(std::size_t step) {
    const bool is_fault = role_of(parts_.steps[step]) == FaultRole::Begins;
    // Repairs and requests of one instant are one cause.
    const bool is_same = !is_fault && cause_.number != fault_.number && cause_.at == world_.now();
    cause_ = {cause_.number + (is_same ? 0 : 1),
              &parts_.steps[step],
              step,
              world_.now(),
              world_.counts().elections_won,
              parts_.cluster.answer(Metric::Commit, false)};
    const Step& cause = parts_.steps[step];
    if (cause.written && !cause.rounds.empty()) {
        const Instant first =
            first_rounds_.try_emplace(cause.written->number, world_.now()).first->second;
        if (world_.now() - first >= parts_.times.notice) cause_.first_round = first;
    }
    if (is_fault) fault_ = cause_;
    if (!first_cause_at_) first_cause_at_ = world_.now();
}

void Claims::after_action(std::size_t step) {
    const Step& done = parts_.steps[step];
    if (is_cause(done) || does<Mark>(done) || gives_name(done)) look_ahead(step + 1);
}

void Claims::look_ahead(std::size_t first) {
    bool is_marked_later = false;
    bool is_named_later = false;
    std::size_t passed = first;
    for (auto claim = std::ranges::lower_bound(claims_, first, {}, &Claim::step);
         claim != claims_.end() && claim->step < first + kStepsAhead; ++claim) {
        if (claim->entry->is_done() || claim->form == Form::Wait) continue;
        for (; passed < claim->step; ++passed) {
            const Step& between = parts_.steps[passed];
            if (role_of(between) == FaultRole::Begins) return;
            is_marked_later |= does<Mark>(between);
            is_named_later |= gives_name(between);
        }
        const Expect& question = *claim->question;
        if ((is_marked_later && uses_mark(question)) || (is_named_later && uses_name(question)))
            continue;
        if (!is_true(question, parts_.cluster, parts_.servers)) claim->false_after = cause_.number;
    }
}

// True while the cluster must still give up its leader or elect one, or while an outage may still
// reach its bound.
bool Claims::is_unsettled(const Expect& question) const {
    const Duration age = world_.now() - cause_.at;
    if (is_outage(question.metric)) {
        const Outages& outages = parts_.cluster.outages(question.metric);
        const Duration length =
            outages.is_open() ? world_.now() - outages.open_since() : Duration();
        if (outages.is_open() && length * 2 >= age &&
            static_cast<uint64_t>(length.nanos) <= question.max)
            return true;
    }
    return age < parts_.times.election && !parts_.cluster.leader_is_healthy() &&
           (parts_.cluster.majority_healthy() ||
            (age < parts_.times.notice && !counts_work(question) && current_leader(world_)));
}

bool Claims::has_had_time(const Expect& question) const {
    return world_.now() - cause_.at >= parts_.times.notice && !is_unsettled(question);
}

bool Claims::may_still_break(const Expect& question, Instant cause) const {
    if (cause_.step == nullptr) return false;
    const bool is_fault =
        fault_.step != nullptr && fault_.at == cause && role_of(*cause_.step) != FaultRole::Ends;
    return (is_fault || (cause_.at == cause && is_of_operator(*cause_.step))) &&
           !has_had_time(question);
}

bool Claims::denies(std::size_t step) const {
    const Step& request = parts_.steps[step];
    if (!does<Invoke, ChangeMembership, TransferLeadership, StartCampaign>(request)) return false;
    const std::size_t first = step - std::min(step, kStepsAhead);
    for (auto claim = std::ranges::lower_bound(claims_, first, {}, &Claim::step);
         claim != claims_.end() && claim->step < step + kStepsAhead; ++claim) {
        const Expect& question = *claim->question;
        const bool covers_it =
            claim->form == Form::Stays || (claim->form == Form::Holds && claim->step > step);
        if (!covers_it || !is_against(question, request)) continue;
        if (question.since_mark && question.max == 0) return true;
        if (is_true(question, parts_.cluster, parts_.servers)) return true;
    }
    return false;
}

// --- Conditions that have held ---

void Claims::on_waiting(std::size_t step) {
    for (Claim& claim : claims_of(step)) {
        if (claim.form == Form::Wait || claim.entry->is_done()) continue;
        claim.has_waited = !is_true(*claim.question, parts_.cluster, parts_.servers);
        if (claim.has_waited) claim.false_after = cause_.number;
    }
}

void Claims::on_failed(std::size_t step) {
    for (const Claim& claim : claims_of(step)) claim.entry->set_done();
}

void Claims::on_held(std::size_t step, const Expect& question) {
    for (const Claim& claim : claims_of(step)) {
        if (!claim.entry->is_done() &&
            std::ranges::count(required_by(question), claim.question) > 0)
            judge(claim);
    }
}

void Claims::on_held(const Span& span, bool is_awaited) {
    for (const Claim& claim : claims_of(span.step)) {
        if (claim.question != &span.question || claim.entry->is_done()) continue;
        const Expect question = deciding_part(span.question, span.cluster, span.servers);
        if (span.vacuous != nullptr) return note(claim, span.vacuous);
        if (stays_true(question) && !question.of && question.metric != Metric::HighestTerm)
            return note(claim,
                        "a count never falls below its min again; to bound the pauses of the "
                        "service, write outage_max");
        if (span.began == world_.now())
            return note(claim,
                        "always ended at the moment at which it began; give it a time with lasts");
        const auto& lasts = std::get<Always>(parts_.steps[span.step].action.value()).lasts;
        if (is_outage(question.metric) && lasts &&
            static_cast<uint64_t>(lasts->nanos) <= question.max)
            return note(claim, "no outage can exceed the bound in this time; raise lasts above it");
        if ((is_awaited && cause_.at < world_.now()) || claim.false_before == cause_.number)
            return claim.entry->set_done();
        judge_unchanged({claim, span.question, span.cluster, span.servers}, span.began);
    }
}

void Claims::judge(const Claim& claim) {
    const auto& [world, clients, cluster, servers, steps, times] = parts_;
    if (!is_true(*claim.question, cluster, servers)) return claim.entry->set_done();  // a `measure`
    const Expect question = deciding_part(*claim.question, cluster, servers);
    if (const char* why = why_vacuous(question, world, clients, cluster, servers))
        return note(claim, why);
    if (claim.form == Form::Wait || claim.step >= cause_.position + kStepsAhead ||
        confirms_fault(question) || is_precondition(claim, question))
        return claim.entry->set_done();
    if (const char* why = why_untested(claim, question)) return note(claim, why);
    if (stays_true(question)) return judge_counter(claim, question);
    if (claim.false_after == cause_.number) return claim.entry->set_done();
    // An `expect` just after a repair may sum up the time of the fault.
    const bool sums_up = claim.form == Form::Holds && cause_.step != nullptr &&
                         role_of(*cause_.step) == FaultRole::Ends;
    const Instant since = std::max(sums_up ? fault_.at : cause_.at,
                                   uses_mark(question) ? cluster.marked_at() : Instant());
    judge_unchanged({claim, *claim.question, cluster, servers}, since);
}

// True for a wait that makes sure that the next action finds a leader.
bool Claims::is_precondition(const Claim& claim, const Expect& question) const {
    const bool is_such =
        asks_for_any_leader(question) || (question.metric == Metric::Joint && question.max == 0);
    if (claim.form != Form::Becomes || !is_such || !parts_.cluster.leader_is_healthy())
        return false;
    for (const Step& step : std::span(parts_.steps).subspan(claim.step)) {
        if (!is_cause(step) && !gives_name(step)) continue;
        return is_of_operator(step) || has_target(step, [](const Target* target) {
                   using enum TargetKind;
                   return target->kind == Leader || target->kind == MinorityWithLeader ||
                          target->kind == Followers || target->kind == RandomFollowers;
               });
    }
    return false;
}

// For a condition that has held, but not because the servers have coped with the last fault.
const char* Claims::why_untested(const Claim& claim, const Expect& question) const {
    if (fault_.step == nullptr) return nullptr;
    const Step& step = parts_.steps[claim.step];
    const Step& before = parts_.steps[claim.step - 1];
    const bool has_waited = std::ranges::any_of(
        claims_, [&](const Claim& each) { return each.step == claim.step && each.has_waited; });
    if (claim.form == Form::Becomes && !has_waited && !step.at && !step.after && before.when &&
        !before.action && step.within < before.within && before.within == Step().within)
        return "the wait before this one has made the condition true, and has no within; give it "
               "one";
    const uint64_t commit = parts_.cluster.answer(Metric::Commit, false);
    if (question.of && question.of->is_about_key() && claim.form == Form::Becomes &&
        commit < fault_.commit && claim.has_waited)
        return "the condition held only until the servers had applied their logs again";
    if (cause_.number != fault_.number) return nullptr;
    if (asks_whether(question, ServerQuestion::Kind::Is, ServerState::CaughtUp) &&
        commit == fault_.commit && claim.false_after < fault_.number)
        return "nothing was committed since the fault, so nobody could fall behind";
    const Outages& writes = parts_.cluster.outages(Metric::WriteOutage);
    if (question.metric == Metric::OperationsOk && question.min > 0 && writes.is_open() &&
        does<StallDisk>(*fault_.step) && !parts_.cluster.leader_is_healthy() &&
        claim.false_after == fault_.number)
        return "only reads were answered, while writes waited for a disk; for writes, there is "
               "write_outage_max";
    return nullptr;
}

// True if the last fault has stopped the service, so that only earlier operations were completed.
bool Claims::is_old_work(const Expect& question) const {
    if (question.metric != Metric::OperationsOk && question.metric != Metric::Commit) return false;
    return fault_.step != nullptr && fault_.at < world_.now() &&
           fault_.elections == world_.counts().elections_won &&
           parts_.clients.counts().newest_answered < fault_.at &&
           !parts_.cluster.leader_is_healthy();
}

void Claims::judge_counter(const Claim& claim, const Expect& question) {
    // An `expect` may sum up several faults. Only work must have gone on after the last one.
    const bool sums_up = claim.form == Form::Holds;
    const Cause& cause = sums_up && fault_.step != nullptr ? fault_ : cause_;
    const Clients::Counts& work = parts_.clients.counts();
    const bool has_stopped = fault_.step != nullptr && counts_work(question) &&
                             work.newest_answered < cause.at &&
                             (work.open > 0 || work.last_was_given_up);
    const bool is_about_it = claim.step < cause.position + kStepsAhead &&
                             (!sums_up || has_stopped || cause.at == first_cause_at_);
    if (cause.step != nullptr && is_about_it && claim.false_after < cause.number) {
        return note(claim, fmt::format("the count was reached before {}; {}",
                                       place_in_file(*cause.step), stronger_form(question)));
    }
    if (!is_old_work(question)) return claim.entry->set_done();
    note(claim, fmt::format("only operations from before {} made the condition true; ask for more "
                            "than the clients have in flight",
                            place_in_file(*fault_.step)));
}

// The condition has been true at each look from `since` on.
void Claims::judge_unchanged(Pending pending, Instant since) {
    const Claim& claim = pending.claim;
    const Expect& question = pending.question;
    // A count or an `always` has seen what the earlier rounds of this cause did.
    const bool covers_rounds = claim.form == Form::Stays
                                   ? since <= cause_.first_round
                                   : facts_of(question.metric).counts_up &&
                                         (question.since_mark ? pending.cluster.marked_at()
                                                              : Instant()) <= cause_.first_round;
    if (covers_rounds) return claim.entry->set_done();
    if (since == world_.now()) {
        return note(claim,
                    fmt::format("the condition held at once, before any server could act; {}",
                                stronger_form(question)));
    }
    const bool is_budget = counts_work(question) && question.max > 0;  // for exactly this time
    const bool has_acted =
        world_.counts().elections_won > cause_.elections && !is_unsettled(question);
    if (cause_.step == nullptr || is_budget || has_acted || has_had_time(question))
        return claim.entry->set_done();
    const Duration bound{is_outage(question.metric) ? static_cast<int64_t>(question.max) : 0};
    note(claim,
         fmt::format(
             "the check ended before {} could take effect; let it cover {} or more after that step",
             place_in_file(*cause_.step), rounded(bound + parts_.times.notice * 2)));
    pending_.push_back(std::move(pending));
    look();
}

bool Claims::still_holds(const Pending& pending) const {
    const bool is_deposed = world_.counts().elections_won > cause_.elections;
    return !(is_deposed && asks_for_any_leader(pending.question)) &&
           is_true(pending.question, pending.cluster, pending.servers);
}

// Under load, a condition such as caught_up is true only now and then. So it gets a little time.
void Claims::look() {
    const std::optional<Duration> span = planned_span_of(cause_.step->action.value());
    if (span && world_.now() >= cause_.at + *span) return end_of_cause();
    pending_.remove_if([&](Pending& pending) {
        if (!has_had_time(pending.question)) return false;
        pending.until = std::min(pending.until, world_.now() + parts_.times.heartbeat);
        if (still_holds(pending)) pending.claim.entry->set_done();
        return pending.claim.entry->is_done() || world_.now() > pending.until;
    });
}

// No server notices a fault that is shorter than a heartbeat interval.
void Claims::end_of_cause() {
    const bool is_fault = cause_.number == fault_.number;
    const bool is_short = is_fault && world_.now() - cause_.at < parts_.times.heartbeat;
    const bool is_fresh = world_.now() - fault_.at < parts_.times.notice;
    for (const Pending& pending : pending_) {
        const bool may_be_early = is_fresh || is_outage(pending.question.metric);
        if (is_short || (may_be_early && is_unsettled(pending.question))) continue;
        if (still_holds(pending)) pending.claim.entry->set_done();
    }
    pending_.clear();
}

}  // namespace wavetank
