// At each cause, mark and new name, the conditions of the next steps are asked in advance.
#include "sim/timeline/step_checks.h"

#include <algorithm>

#include "sim/timeline/check_values.h"
#include "sim/timeline/vacuous_conditions.h"
#include "sim/world/members.h"

namespace wavetank {
namespace {

template <class Kind>
const Kind* action_of(const Step& step) {
    return step.action ? std::get_if<Kind>(&*step.action) : nullptr;
}

bool is_cause(const Step& step) {
    return cause_kind_of(step).has_value();
}

bool gives_name(const Step& step) {
    return step.action && std::ranges::any_of(targets_of(*step.action), [](const Target* target) {
               return !target->name.empty();
           });
}

bool is_mark(const Step& step) {
    return action_of<Mark>(step) != nullptr;
}

// True for a state into which the fault itself puts a server.
bool confirms_fault(const Expect& question) {
    return asks_whether(question, ServerState::Down) ||
           asks_whether(question, ServerState::Paused) ||
           (question.metric == Metric::NeedOperator && question.min > 0);
}

bool prepares_request(const Expect& question) {
    return asks_for_any_leader(question) || (question.metric == Metric::Joint && question.max == 0);
}

template <class Predicate>
std::size_t after_last(const std::vector<Step>& steps, const Predicate& matches) {
    return static_cast<std::size_t>(steps.rend() -
                                    std::find_if(steps.rbegin(), steps.rend(), matches));
}

}  // namespace

StepChecks::StepChecks(const Parts& parts)
    : parts_(parts),
      after_restarts_(after_last(parts.steps, action_of<Restart>)),
      after_causes_(after_last(parts.steps, is_cause)) {
    for (std::size_t i = 0; i < parts.steps.size(); ++i) {
        const Step& step = parts.steps[i];
        if (!step.written) continue;
        if (step.when && !step.assume)
            enter(i, &*step.when, CheckForm::When,
                  is_bounded(step) || (i >= after_causes_ && !step.action));
        const Expect* question = step.action ? question_of(*step.action) : nullptr;
        if (action_of<MeasureFigure>(step) != nullptr) {
            enter(i, question, CheckForm::Measure, false);
        } else if (question != nullptr) {
            const bool is_always = action_of<Always>(step) != nullptr;
            enter(i, question, is_always ? CheckForm::Always : CheckForm::Expect, true);
        }
    }
}

void StepChecks::enter(std::size_t step, const Expect* whole, CheckForm form, bool is_claim) {
    const Step& written = parts_.steps[step];
    for (const Expect* part :
         form == CheckForm::Measure ? std::vector{whole} : required_by(*whole)) {
        const uint64_t number = uint64_t{written.written->number} << 32 | rounds_of(step).size();
        if (CheckEvidence& check = evidence_.check(number); check.asks.empty())
            describe_check(written, part, form, &check);
        const bool may_be_idle = written.may_be_idle ||
                                 (part != nullptr && (whole->may_be_nobody || part->may_be_nobody));
        rounds_.push_back({&written, part, form, is_claim, may_be_idle, number});
    }
}

std::span<PlannedRound> StepChecks::rounds_from(std::size_t step) {
    const Step* const first = parts_.steps.data() + step;
    return {std::ranges::lower_bound(rounds_, first, {}, &PlannedRound::step), rounds_.end()};
}

std::span<PlannedRound> StepChecks::rounds_of(std::size_t step) {
    const std::span<PlannedRound> rest = rounds_from(step);
    return {rest.begin(),
            std::ranges::upper_bound(rest, &parts_.steps[step], {}, &PlannedRound::step)};
}

// --- Causes, marks and names ---

void StepChecks::before_action(std::size_t step) {
    const Step& next = parts_.steps[step];
    if (next.independent) causes_.add_independent();
    if (!is_cause(next)) return;
    end_of_cause();
    const uint64_t before = causes_.last().number;
    causes_.add(next);
    if (rounds_.empty()) return;
    if (const auto leader = current_leader(world_)) last_leader_ = leader;
    if (const Crash* crash = action_of<Crash>(next); crash != nullptr && crash->restart_after)
        last_restart_ = std::max(last_restart_, world_.now() + *crash->restart_after);
    if (begins_fault(next)) on_fault(&next);
    // The action may change an answer at once. Further causes of this instant belong to this one.
    if (causes_.last().number == before) return;
    const auto is_another = [](const Step& each) {
        return begins_fault(each) || (is_cause(each) && (each.at || each.after || each.when));
    };
    look_ahead(step + 1, is_another, gives_name(next));
}

void StepChecks::after_action(std::size_t step) {
    const Step& done = parts_.steps[step];
    if (rounds_.empty()) return;
    in_force_.look();
    if (is_cause(done) || is_mark(done)) waited_.reset();
    if (is_cause(done)) look_ahead(step + 1, begins_fault(done) ? begins_fault : is_cause);
    if (gives_name(done))
        look_ahead(step + 1,
                   [](const Step& each) { return begins_fault(each) || gives_name(each); });
    if (!is_mark(done)) return;
    mark_ = start_now();
    marked_by_ = &done;
    leader_before_mark_ = current_leader(world_) ? std::nullopt : last_leader_;
    look_ahead(step + 1, [](const Step& each) { return begins_fault(each) || is_mark(each); });
}

// Asks the claims up to the first step whose action `ends` that.
void StepChecks::look_ahead(std::size_t first, bool (*ends)(const Step&), bool is_named_later) {
    bool is_marked_later = false;
    bool is_next_bounded = causes_.last().step != nullptr;
    std::size_t passed = first;
    for (PlannedRound& planned : rounds_from(first)) {
        for (; &parts_.steps[passed] < planned.step; ++passed) {
            const Step& between = parts_.steps[passed];
            if (ends(between)) return;
            is_marked_later |= is_mark(between);
            is_named_later |= gives_name(between);
            is_next_bounded &= !is_bounded(between);
        }
        if (!planned.is_claim || (is_marked_later && uses_mark(*planned.question)) ||
            (is_named_later && uses_name(*planned.question)) ||
            is_true(*planned.question, parts_.cluster, parts_.servers))
            continue;
        planned.false_at = causes_.last().number;
        planned.was_late = false;
        const Step& step = *planned.step;
        if (!is_next_bounded || planned.form != CheckForm::When || !is_bounded(step)) continue;
        bounded_step_ = passed;
        deadline_ = world_.now() + step.within.value();
    }
}

StepChecks::Start StepChecks::start_now() const {
    Start start{world_.now(), causes_.before_now(), !parts_.ongoing.begun_after(0).empty()};
    if (const StepCauses::Cause& fault = causes_.last_fault();
        fault.step != nullptr && fault.at == start.at) {
        start.first_fault_at = fault.at;
        start.first_fault = fault.step;
    }
    return start;
}

void StepChecks::on_fault(const Step* step) {
    const auto add_to = [&](Start& start) {
        if (start.first_fault_at) return;
        start.first_fault_at = world_.now();
        start.first_fault = step;
        start.before_fault = causes_.so_far();
    };
    add_to(run_);
    add_to(mark_);
    for (Span& span : spans_) add_to(span.start);
}

void StepChecks::on_conditions() {
    if (rounds_.empty()) return;
    in_force_.look();
    const uint64_t random = causes_.so_far()[CauseKind::RandomFault];
    if (random > std::exchange(random_faults_, random)) on_fault(nullptr);
    // A repair by a timer may be what the next wait is about.
    for (PlannedRound& planned : rounds_of(bounded_step_)) {
        if (std::exchange(planned.was_late, false) || deadline_)
            deadline_ = world_.now() + parts_.steps[bounded_step_].within.value();
    }
}

// --- Rounds ---

void StepChecks::on_waiting(std::size_t step) {
    waits_since_ = world_.now();
    if (step == bounded_step_) deadline_.reset();
    for (PlannedRound& planned : rounds_of(step)) {
        if (planned.form != CheckForm::When) continue;
        planned.was_true = is_true(*planned.question, parts_.cluster, parts_.servers);
        planned.first = value_of(*planned.question, parts_.cluster, parts_.servers);
        if (!planned.was_true) planned.false_at = causes_.last().number;
    }
}

void StepChecks::on_failed(std::size_t step) {
    for (PlannedRound& planned : rounds_of(step)) planned.note.clear();
}

// The time of a count begins with the run or its mark. Other checks are about their last cause.
StepChecks::Start StepChecks::start_of(const Expect& question) const {
    if (uses_mark(question)) return mark_;
    if (facts_of(question.metric).counts_up) return run_;
    return {causes_.last().at, causes_.last().before};
}

void StepChecks::on_held(std::size_t step, CheckForm form, uint64_t value) {
    const auto& [world, clients, cluster, servers, ongoing, steps, causes] = parts_;
    const Duration time = form == CheckForm::When ? world.now() - waits_since_ : Duration();
    if (form == CheckForm::When && !steps[step].may_be_idle)
        waited_ = waited_.value_or(Duration()) + time;
    for (PlannedRound& planned : rounds_of(step)) {
        if (planned.form != form) continue;
        Round round{.step = &steps[step], .form = form, .is_claim = planned.is_claim, .time = time};
        if (form != CheckForm::Measure) value = value_of(*planned.question, cluster, servers);
        round.last = round.nearest = value;
        round.first = form == CheckForm::When ? planned.first : value;
        if (planned.question != nullptr)
            round.question = deciding_part(*planned.question, cluster, servers);
        const Start start = planned.question == nullptr ? mark_ : start_of(round.question);
        fill(planned, start, &round);
        if (planned.question == nullptr) {
            round.is_claim = value == 0 || waited_ == Duration();
            waited_.reset();
        } else if (form != CheckForm::Measure ||
                   (action_of<MeasureFigure>(steps[step])->is_share && value > 0)) {
            fill_cause(planned, start, &round);
            fill_operations(start, &round);
            round.nobody = why_vacuous(round.question, {world, clients, cluster, servers},
                                       !round.is_conclusive || !are_crashes_final(step));
        }
        const bool is_same_leader = round.question.metric == Metric::NewLeader && round.is_claim &&
                                    leader_before_mark_ &&
                                    world.node(*leader_before_mark_).running();
        if (is_same_leader) round.nobody = kNoLeaderAtMark;
        planned.starts_afresh = stays_true(round.question) && round.question.since_mark &&
                                marked_by_ != nullptr && marked_by_->written &&
                                marked_by_->written->repeat == steps[step].written->repeat;
        if (form == CheckForm::When && planned.was_true && time > Duration())
            round.remark = "this part held from the start";
        add_evidence(planned, round);
        notes_.judge(round, {planned, cluster, servers});
    }
}

StepChecks::Span& StepChecks::begin_span(std::size_t step, const Expect& question,
                                         const Questions& cluster) {
    Span& span = spans_.emplace_back(Span{step, question, cluster, parts_.servers, start_now()});
    span.round = {.step = &parts_.steps[step], .form = CheckForm::Always, .is_claim = true};
    span.round.first = span.round.nearest = value_of(question, cluster, span.servers);
    span.round.nobody = "";  // until it has had somebody to ask
    holds(span);
    return span;
}

bool StepChecks::holds(Span& span) const {
    const Expect& question = span.question;
    Round& round = span.round;
    if (question.parts.empty() && !question.of) {
        round.last = span.cluster.answer(question.metric, question.since_mark);
        if (round.last < question.min || round.last > question.max) return false;
    } else {
        if (!is_true(question, span.cluster, span.servers)) return false;
        round.last = question.join == Expect::Join::Not
                         ? value_of(question, span.cluster, span.servers)
                         : round.first;
    }
    if (margin_of(question, round.last) < margin_of(question, round.nearest))
        round.nearest = round.last;
    if (round.nobody != nullptr && !span.has_held) {
        round.nobody = why_vacuous(deciding_part(question, span.cluster, span.servers),
                                   {world_, parts_.clients, span.cluster, span.servers}, true);
    }
    return true;
}

void StepChecks::on_held(Span& span, bool is_awaited) {
    Round& round = span.round;
    span.has_held = true;
    for (PlannedRound& planned : rounds_of(span.step)) {
        if (planned.question != &span.question) continue;
        round.question = deciding_part(span.question, span.cluster, span.servers);
        round.time = world_.now() - span.start.at;
        round.last = value_of(span.question, span.cluster, span.servers);
        if (margin_of(span.question, round.last) < margin_of(span.question, round.nearest))
            round.nearest = round.last;
        fill(planned, span.start, &round);
        fill_cause(planned, span.start, &round);
        fill_operations(span.start, &round);
        // A wait for the end of the `always` has given the servers their time.
        round.is_conclusive |= is_awaited && causes_.last().at < world_.now();
        notes_.judge(round, {planned, span.cluster, span.servers});
    }
}

void StepChecks::fill(const PlannedRound& planned, const Start& start, Round* round) {
    const StepCauses::Cause& cause = causes_.last();
    const bool is_after_cause = round->form != CheckForm::Always && cause.at < start.at;
    round->activity = causes_.so_far() - start.before_fault.value_or(start.before);
    round->activity.causes =
        (causes_.so_far() - (is_after_cause ? cause.before : start.before)).causes;
    if (is_after_cause && cause.step != nullptr) round->remark = "counted from a later mark";
    const auto causes_of = [&](CauseKind kind) -> uint64_t& {
        return round->activity.causes[static_cast<std::size_t>(kind)];
    };
    // The end of the random faults is about those before it.
    if (round->form != CheckForm::Always && cause.step != nullptr &&
        action_of<RunNemesis>(*cause.step) != nullptr)
        causes_of(CauseKind::RandomFault) = causes_.so_far()[CauseKind::RandomFault];
    if (const auto* disk = cause.step == nullptr ? nullptr : action_of<ChangeDisk>(*cause.step);
        disk != nullptr && disk->change.errors.only_call > 0 &&
        disk_errors_of(world_) == cause.disk_errors) {
        causes_of(CauseKind::DiskFault) -= std::min<uint64_t>(causes_of(CauseKind::DiskFault), 1);
        round->remark = "before the disk call failed";
    }
    // A state is that of the wait, or of this moment. A count or a time covers its whole period.
    const bool has_period = planned.question == nullptr || uses_mark(round->question) ||
                            facts_of(round->question.metric).counts_up;
    in_force_.look();
    round->in_force = in_force_.since(has_period ? start.at : world_.now() - round->time);
    round->age = world_.now() - cause.at;
    for (const ServerId id : present_configuration(world_).all())
        round->down += world_.node(id.value() - 1).running() ? 0U : 1U;
    if (planned.question != nullptr && planned.question->join == Expect::Join::AnyOf)
        round->remark = "true by " + brief_words(round->question);
    const std::optional<ServerQuestion>& of = round->question.of;
    if (of && of->kind == ServerQuestion::Kind::HasKey && !of->value &&
        round->form != CheckForm::Always) {
        const std::vector<uint32_t> asked = parts_.servers.asked(round->question);
        if (!asked.empty())
            round->remark = "it " + parts_.servers.seen_at(asked.front(), round->question);
    }
}

void StepChecks::fill_cause(const PlannedRound& planned, const Start& start, Round* round) const {
    const Expect& question = round->question;
    const StepCauses::Cause& fault = causes_.last_fault();
    const Clients::Counts& work = parts_.clients.counts();
    // An `expect` may sum up: a count over several faults, or the time of a fault after its repair.
    const bool spans_faults = round->form == CheckForm::Expect && fault.step != nullptr;
    const StepCauses::Cause& cause = spans_faults && stays_true(question) ? fault : causes_.last();
    round->cause = cause.step;
    round->was_late = planned.was_late;
    round->is_calm =
        causes_.so_far().faults_and_requests() + causes_.so_far()[CauseKind::Switch] == 0 &&
        round->activity[CauseKind::RandomFault] == 0 && !start.is_in_fault;
    round->is_conclusive = planned.false_at >= cause.number || confirms_fault(question);
    if (round->form == CheckForm::Expect && stays_true(question) &&
        cause.at != causes_.first_at()) {
        const bool has_stopped = fault.step != nullptr && counts_work(question) &&
                                 work.newest_answered < cause.at &&
                                 (work.open > 0 || work.last_was_given_up);
        round->is_conclusive |= !has_stopped;
    }
    // Such a wait only makes sure that a later step finds a leader.
    if (round->form == CheckForm::When && planned.step < parts_.steps.data() + after_causes_ &&
        prepares_request(question) && parts_.cluster.leader_is_healthy())
        round->is_conclusive = true;
    const bool is_repair =
        cause.step != nullptr && fault_role_of(cause.step->action.value()) == FaultRole::Ends;
    Instant since = spans_faults && is_repair ? fault.at : cause.at;
    if (round->form == CheckForm::Always) since = start.at;
    if (uses_mark(question)) since = std::max(since, start.at);
    round->covered = world_.now() - since;
    // A count or an `always` has seen what the earlier rounds of this cause did.
    if (!stays_true(question) && start.at <= cause.first_round &&
        (round->form == CheckForm::Always || facts_of(question.metric).counts_up))
        round->is_conclusive = true;
}

void StepChecks::fill_operations(const Start& start, Round* round) const {
    const Expect& question = round->question;
    const StepCauses::Cause& fault = causes_.last_fault();
    if (is_outage(question.metric)) {
        const Outages& outages = parts_.cluster.outages(question.metric);
        round->fault = start.first_fault;
        round->has_operations =
            outages.longest(start.first_fault_at.value_or(start.at), world_.now()).length() >
            Duration();
        return;
    }
    if (fault.step == nullptr || !round->is_claim || round->form == CheckForm::Always) return;
    round->fault = fault.step;
    if (asks_whether(question, ServerState::CaughtUp)) {
        round->has_operations = round->is_conclusive || causes_.last().number != fault.number ||
                                parts_.cluster.answer(Metric::Commit, false) != fault.commit;
    } else if (stays_true(question) &&
               (question.metric == Metric::OperationsOk || question.metric == Metric::Commit)) {
        round->has_operations = fault.at == world_.now() || parts_.cluster.leader_is_healthy() ||
                                fault.before.elections < world_.counts().elections_won ||
                                parts_.clients.counts().newest_answered >= fault.at;
    }
}

// True if only the file's own crashes have stopped servers, and it does not restart them.
bool StepChecks::are_crashes_final(std::size_t step) const {
    return step >= after_restarts_ && world_.now() > last_restart_ && random_faults_ == 0 &&
           causes_.so_far()[CauseKind::DiskFault] == 0;
}

void StepChecks::add_evidence(const PlannedRound& planned, const Round& round) {
    const auto of = ValueRange::of;
    CheckEvidence one{.rounds = 1,
                      .time = of(nanos_of(round.time)),
                      .age = of(nanos_of(round.age)),
                      .first = of(round.first),
                      .last = of(round.last),
                      .nearest = of(round.nearest),
                      .down = of(round.down),
                      .in_force = round.in_force.kinds,
                      .ever_in_force = round.in_force.kinds,
                      .most_down = of(round.in_force.most_down),
                      .elections = of(round.activity.elections),
                      .operations = of(round.activity.operations),
                      .writes = of(round.activity.writes),
                      .remark = round.remark};
    std::ranges::transform(round.activity.causes, one.causes.begin(), of);
    std::ranges::transform(round.in_force.times, one.time_in_force.begin(),
                           [&](Duration time) { return of(nanos_of(time)); });
    if (round.form == CheckForm::When) {
        if (is_bounded(*round.step))
            one.margin = nanos_of(std::max(round.step->within.value() - round.time, Duration()));
    } else if (round.form != CheckForm::Measure && has_bound(*planned.question)) {
        one.margin = margin_of(*planned.question, round.nearest);
    }
    evidence_.check(planned.number).add(one);
}

void StepChecks::look() {
    if (notes_.looks()) notes_.look();
    if (!deadline_ || world_.now() <= *deadline_) return;
    deadline_.reset();
    for (PlannedRound& planned : rounds_of(bounded_step_)) {
        planned.was_late = planned.form == CheckForm::When &&
                           !is_true(*planned.question, parts_.cluster, parts_.servers);
    }
}

void StepChecks::finish(bool has_limits, RunRecord* record) {
    if (rounds_.empty()) return;
    for (const Span& span : spans_) {
        for (const PlannedRound& planned : rounds_of(span.step)) {
            if (span.has_held && planned.question == &span.question)
                add_evidence(planned, span.round);
        }
    }
    notes_.judge_run(parts_.steps, parts_.clients.history(), has_limits, &evidence_);
    if (record->has_account) StepNotes::add_remarks(rounds_, &evidence_, record);
    for (CheckEvidence& check : evidence_.checks) check.nearest_seed = record->seed;
    record->evidence = std::make_shared<const TimelineEvidence>(std::move(evidence_));
}

}  // namespace wavetank
