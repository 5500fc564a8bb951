// Carries out the steps.
#include "sim/timeline/timeline.h"

#include <fmt/format.h>

#include <algorithm>
#include <type_traits>

#include "core/base/text.h"
#include "sim/fault/targets.h"
#include "sim/record/oracles.h"
#include "sim/timeline/check_values.h"
#include "sim/timeline/step_reasons.h"
#include "sim/timeline/timeline_advice.h"

namespace wavetank {
namespace {

// For a failure that has only words: shrinking changes the numbers in them.
std::string without_digits(std::string text) {
    std::erase_if(text, [](char each) { return each >= '0' && each <= '9'; });
    return text;
}

// What the step has asked for.
std::string demand_words(Demand demand, Duration waited, const Expect& question) {
    const std::string what = question_words(question);
    switch (demand) {
        case Demand::Within:
            return fmt::format("waited {} for {}", to_string(waited), what);
        case Demand::FromNowOn:
            return fmt::format("expected {} from now on", what);
        case Demand::AllTheTime:
            return fmt::format("expected {} all the time", what);
        case Demand::Now:
            break;
    }
    return "expected " + what;
}

// True for a state that a cluster usually leaves within a round trip.
bool is_fleeting(const Expect& question) {
    if (!question.parts.empty()) return std::ranges::any_of(question.parts, is_fleeting);
    if (question.of) {
        const bool is_state = question.of->kind == ServerQuestion::Kind::Is;
        return is_state && question.of->state == ServerState::Candidate;
    }
    switch (question.metric) {
        case Metric::Joint:
        case Metric::Behind:
        case Metric::Learners:  // while they catch up to become voters
            return question.min > 0;
        case Metric::Leaders:
            return question.min > 1;
        default:
            return false;
    }
}

// For a count that a faster machine would have reached.
const char* excuse_of_speed(const Expect& question, uint64_t value) {
    constexpr uint64_t kSlowerMax = 10;
    if (is_outage(question.metric)) return kMachineMayBeSlow;
    const bool is_work =
        question.metric == Metric::OperationsOk || question.metric == Metric::Commit;
    const bool is_near = value > 0 && value < question.min && value >= question.min / kSlowerMax;
    return is_work && is_near ? kMachineMayBeSlow : "";
}

// How the message of another step refers to this one.
std::string reference_to(const Step& step) {
    const bool has_own_label = step.written && !step.written->label.empty();
    if (has_own_label) return fmt::format("step \"{}\"", step.label);
    return step.label.empty() ? "a step" : step.label;
}

std::string labelled(const Step& step, const std::string& what) {
    return step.label.empty() ? what : step.label + ": " + what;
}

}  // namespace

Timeline::Timeline(const Parts& parts, std::vector<Step> steps)
    : parts_(parts), steps_(std::move(steps)) {
    for (const Step& step : steps_) {
        for (const std::string& pattern : log_patterns_of(step)) parts_.world.logs().watch(pattern);
    }
}

void Timeline::start() {
    previous_done_ = parts_.world.now();  // the set-up commands may have taken time
    checks_.start();
    for (const Step& step : steps_) {
        if (!step.independent) continue;
        ++independent_left_;
        const auto act = [this, &step] {
            --independent_left_;
            if (!is_cut_short_) do_step(step);
        };
        // Like other steps, it comes after the end of the faults that end at its time.
        parts_.agenda.at(Instant{} + step.at.value(),
                         [this, act] { parts_.agenda.at(parts_.world.now(), act); });
    }
    advance();
}

void Timeline::remind(Instant when) {
    if (reminder_ <= when) return;
    reminder_ = when;
    parts_.agenda.at(when, [this, when] {
        if (reminder_ == when) reminder_ = Instant::never();
        advance();
    });
}

// True if the step may happen now. Otherwise schedules another call.
bool Timeline::due(const Step& step) {
    Instant earliest = previous_done_;
    if (step.at) earliest = std::max(earliest, Instant{} + *step.at);
    if (step.after) earliest = std::max(earliest, previous_done_ + *step.after);
    if (step.jitter > Duration{}) {
        const uint64_t bits = parts_.world.chance().draw(ChanceKind::StepJitter, 0, position_);
        const uint64_t nanos = below(bits, static_cast<uint64_t>(step.jitter.nanos));
        earliest = earliest + nanoseconds(static_cast<int64_t>(nanos));
    }
    if (parts_.world.now() < earliest) {
        remind(earliest);
        return false;
    }
    if (!step.when) {
        parts_.timing.refresh();
        return true;
    }
    if (!condition_started_) {
        condition_started_ = true;
        condition_since_ = parts_.world.now();
        patience_ = step.within.value_or(parts_.stuck_after);
        if (!step.within) progress_ = progress_towards(*step.when);
        checks_.on_waiting(position_);
    }
    if (!awaits_voters() && condition_is_true(step)) {
        note_servers(step, *step.when);
        checks_.on_held(position_, CheckForm::When);
        return true;
    }
    repeat_transfer(*step.when);
    const auto limit = [&] {
        return condition_since_ + patience_ + parts_.timing.grace(patience_);
    };
    const Wait wait = parts_.world.now() < limit() ? Wait::GoesOn
                      : step.within                ? Wait::Fails
                                                   : judge_wait(*step.when);
    if (wait != Wait::GoesOn) {
        give_up_waiting(step, wait);
        return false;
    }
    waiting_ = true;
    remind(limit());
    return false;
}

// The later steps would make no sense.
void Timeline::give_up_waiting(const Step& step, Wait wait) {
    if (step.assume) {
        missed_ = fmt::format("{}: the wait for {} was in vain", place_in_file(step),
                              question_words(*step.when));
        parts_.world.trace({TraceKind::Check, {}, {}},
                           missed_ + ", so the later steps are left out");
        position_ = steps_.size();
        return;
    }
    Failure failure = failure_of(Demand::Within, *step.when, parts_.questions, servers_);
    failure.is_undecided = wait == Wait::Undecided;
    if (is_fleeting(*step.when))
        failure.excuse = "real servers may pass this state between two looks";
    fail(step, failure);
    leave_out_the_rest();
}

// Some Rafts begin with one voter, which adds the others once they have caught up. A file means the
// whole cluster, so its first step waits for that, and the clients pause meanwhile.
bool Timeline::awaits_voters() {
    constexpr Duration kFormingTime = seconds(10);
    const Instant end = condition_since_ + std::min(patience_, kFormingTime);
    const bool awaits = position_ == 0 && parts_.world.now() < end && is_forming();
    if (std::exchange(awaited_voters_, awaits) != awaits) parts_.clients.run(!awaits);
    return awaits;
}

bool Timeline::is_forming() const {
    const Capabilities& can = parts_.world.node(0).capabilities();
    if (can.shows_core || can.runs_commands || !can.simulated ||
        parts_.faults.requests().size() > 0)
        return false;
    for (uint32_t i = 0; i < first_voters_; ++i) {
        const Node& node = parts_.world.node(i);
        if (node.running() && node.facts().members.voters().size() < first_voters_) return true;
    }
    return false;
}

Timeline::Progress Timeline::progress_towards(const Expect& awaited) const {
    const Clients::Counts& counts = parts_.clients.counts();
    Progress now{.answered = counts.ok, .unanswered = counts.fail + counts.info};
    for (const Expect* each : leaves_of(awaited)) {
        if (!each->of) {
            now.reached +=
                std::min(each->min, parts_.questions.answer(each->metric, each->since_mark));
        } else if (each->of->kind == ServerQuestion::Kind::Number) {
            for (const uint32_t server : servers_.asked(*each))
                now.reached += std::min(each->min, servers_.number_at(server, *each).value_or(0));
        }
    }
    return now;
}

// For a step without `within`, after each period of Parts::stuck_after. The cluster is stuck only
// if it has a working majority, and serves nobody. The recovery finds any other kind of standstill.
Timeline::Wait Timeline::judge_wait(const Expect& awaited) {
    const Progress before = std::exchange(progress_, progress_towards(awaited));
    if (const Instant end = parts_.effects.end_of_timed_faults();
        end > parts_.world.now() - parts_.stuck_after) {
        patience_ = end + parts_.stuck_after - condition_since_;
        return Wait::GoesOn;
    }
    const bool is_idle = parts_.clients.quiet() && progress_.unanswered == before.unanswered;
    const bool serves =
        progress_.answered > before.answered || (is_idle && parts_.questions.leader_is_healthy());
    const bool needs_clients = std::ranges::any_of(leaves_of(awaited), [](const Expect* each) {
        return each->metric == Metric::OperationsOk || each->metric == Metric::SnapshotsTaken;
    });
    if (progress_.reached <= before.reached && !(serves && needs_clients) &&
        parts_.slow_until() <= parts_.world.now()) {
        const bool is_owed =
            (parts_.questions.majority_healthy() && !is_forming()) || parts_.nemesis->has_value();
        return serves || !is_owed ? Wait::Undecided : Wait::Fails;
    }
    if (patience_ >= parts_.stuck_after * kPeriodsOfProgressMax) return Wait::Undecided;
    patience_ = patience_ + parts_.stuck_after;
    return Wait::GoesOn;
}

// What real servers have shown may be out of date, so they are asked again before a step acts.
bool Timeline::condition_is_true(const Step& step) {
    const Expect& question = step.when.value();
    if (!is_true(question, parts_.questions, servers_)) return false;
    if (!parts_.timing.refresh()) return true;
    if (!is_true(question, parts_.questions, servers_)) return false;
    const Duration waited = parts_.world.now() - condition_since_;
    if (!step.within || waited <= *step.within || step.assume) return true;
    was_late_ = true;
    parts_.findings.unknown(kTimelineRule,
                            labelled(step, fmt::format("waited {} for {}, and {} are allowed; {}",
                                                       rounded(waited), question_words(question),
                                                       to_string(*step.within), kMachineMayBeSlow)),
                            number_of(step));
    return true;
}

// A new leader refuses transfers until it has committed an entry, and an operator then asks again.
// This one does so only while the next step waits for the result, because a scenario
// may also be about the refusal.
void Timeline::repeat_transfer(const Expect& awaited) {
    for (const Expect& part : awaited.parts) repeat_transfer(part);
    if (position_ == 0 || !awaited.parts.empty()) return;
    const std::optional<Action>& before = steps_[position_ - 1].action;
    const bool awaits_result =
        awaited.metric == Metric::Leader || awaited.metric == Metric::NewLeader ||
        awaited.metric == Metric::HighestTerm || awaited.metric == Metric::TransfersDone;
    if (awaited.of && awaited.of->is_about_key()) return;
    if (awaits_result && before && std::holds_alternative<TransferLeadership>(*before)) {
        parts_.faults.repeat_early_transfer();
    }
}

Timeline::Failure Timeline::failure_of(Demand demand, const Expect& whole, const Questions& cluster,
                                       const ServerQuestions& servers) const {
    const Expect question = deciding_part(whole, cluster, servers);
    Failure failure{fmt::format("{}; {}", demand_words(demand, patience_, question),
                                answer_words(question, cluster, servers))};
    failure.is_not_shown = !truth_of(whole, cluster, servers);
    StepSignature signature(demand, question);
    FailedQuestion failed{question};
    std::string advice;
    if (!question.parts.empty()) {
        for (const Expect& part : question.parts) {
            if (question.join != Expect::Join::AnyOf || !failure.excuse.empty()) break;
            failure.excuse = failure_of(demand, part, cluster, servers).excuse;
        }
    } else if (!question.of) {
        const uint64_t value = cluster.answer(question.metric, question.since_mark);
        signature.add_amount(value);
        // An outage that a fault has begun is another failure than a slow first election.
        if (is_outage(question.metric))
            signature.add_amount(cluster.answer(Metric::OperationsOk, false));
        failed.too_high = value > question.max;
        failure.excuse = excuse_of_speed(question, value);
        advice = advice_on(question, value, parts_.world);
        if (question.metric == Metric::Behind && failed.too_high) {
            for (const ServerId id : cluster.behind()) failed.servers.push_back(id.value() - 1);
        }
    } else if (failed.servers = servers.failing(question); !failed.servers.empty()) {
        const uint32_t first = failed.servers.front();
        failed.too_high = servers.number_at(first, question).value_or(0) > question.max;
        servers.add_seen_at(first, question, &signature);
    }
    if (const std::string of_witness = advice_on_witness(parts_.world);
        !of_witness.empty() && !cluster.leader_is_healthy())
        advice += of_witness;
    std::string reasons;
    for (const Reason& reason :
         reasons_for(failed, parts_.world, parts_.clients, parts_.faults.requests())) {
        reasons += "; " + reason.words;
        signature.add_kind(reason.kind);
    }
    reasons += advice;
    if (!advice.empty()) signature.add_kind("advice");
    failure.signature = signature.key();
    if (!reasons.empty()) failure.reason = reasons.substr(2);
    return failure;
}

void Timeline::advance() {
    waiting_ = false;
    while (position_ < steps_.size() && !busy_) {
        const Step& step = steps_[position_];
        if (step.independent) {
            ++position_;
            continue;
        }
        log_.begin(position_);
        if (!due(step)) return;
        // The action may undo what this event has broken, or break what the next step repairs.
        end_watches(
            [&](const Watch& watch) {
                if (step.written && step.written->label.empty()) return false;
                return !watch.always.until.empty() && watch.always.until == step.label;
            },
            step.when.has_value());
        if (position_ == steps_.size()) return;
        condition_started_ = false;
        previous_done_ = parts_.world.now();
        ++position_;
        do_step(step);
    }
}

void Timeline::do_step(const Step& step) {
    if (parts_.world.tracing() && step.written) trace_step(step);
    log_.set_done(position_of(step), moment());
    carry_out(step);
    look();
}

void Timeline::trace_step(const Step& step) {
    World::TraceLine line{TraceKind::Step, {}, {}};
    line.gist = step.label;
    parts_.world.trace(std::move(line), labelled(step, step.written->text));
    TraceSink* sink = parts_.world.trace_sink();
    if (sink != nullptr && step.when) sink->on_awaited(question_words(*step.when));
}

// An outage grows between two events, so its bound is checked once more.
void Timeline::end_watches(const std::function<bool(const Watch&)>& ends, bool is_awaited) {
    watches_.remove_if([&](Watch& watch) {
        if (!ends(watch)) return false;
        if (!is_outage(watch.span.question.metric) || check(watch))
            checks_.on_held(watch.span, is_awaited);
        return true;
    });
    look();
}

void Timeline::look() {
    Campaigns& campaigns = parts_.faults.campaigns();
    if (campaigns.under_way()) campaigns.look();
    if (parts_.effects.is_watching()) parts_.effects.look();
    if (checks_.looks()) checks_.look();
    watches_.remove_if([&](Watch& watch) { return !check(watch); });
    is_watching_ = !watches_.empty() || campaigns.under_way() || checks_.looks() ||
                   parts_.effects.is_watching();
}

void Timeline::on_conditions() {
    checks_.on_conditions();
    is_watching_ |= checks_.looks();
}

// Returns false if the watch is over.
bool Timeline::check(Watch& watch) {
    StepChecks::Span& span = watch.span;
    const Step& step = steps_[span.step];
    const Expect& question = span.question;
    if (checks_.holds(span)) {
        return !watch.last_outage ||
               watch.last_outage == span.cluster.outages(question.metric).open_since();
    }
    if (has_new_failure_ && is_cut_short_) return false;
    // The statuses of real servers are from different moments.
    if (parts_.timing.refresh() && is_true(question, span.cluster, span.servers)) {
        const std::string demand = demand_words(Demand::AllTheTime, {}, question);
        parts_.findings.unknown(
            kTimelineRule,
            labelled(step,
                     demand + "; one look at the servers did not show that, but the next one did"),
            number_of(step));
        return true;
    }
    if (fail(step, failure_of(Demand::AllTheTime, question, span.cluster, span.servers)))
        leave_out_the_rest();
    return false;
}

void Timeline::leave_out_the_rest() {
    is_cut_short_ = true;
    position_ = steps_.size();
}

bool Timeline::finished() const {
    return position_ >= steps_.size() && !busy_ &&
           (independent_left_ + single_requests_ == 0 || is_cut_short_) &&
           std::ranges::none_of(watches_, [&](const Watch& watch) {
               return watch.always.lasts ||
                      causes_.may_still_break(watch.span.question, previous_done_);
           });
}

void Timeline::end_of_faults() {
    watches_.remove_if([&](Watch& watch) {
        if (watch.always.also_in_recovery) return false;
        checks_.on_held(watch.span, false);
        const Metric metric = watch.span.question.metric;
        if (!is_outage(metric)) return true;
        const Outages& outages = watch.span.cluster.outages(metric);
        watch.last_outage = outages.open_since();
        return !outages.is_open();
    });
    checks_.end_of_cause();
    parts_.backups.try_recoveries();
}

void Timeline::end_of_run(bool has_limits, RunRecord* record) {
    for (const Watch& watch : watches_) {
        if (watch.always.also_in_recovery && record->has_account) checks_.on_held(watch.span, true);
    }
    checks_.finish(has_limits, record);
}

FailedTimeline Timeline::with_broken_limit(const std::string& story,
                                           const std::string& fact) const {
    FailedTimeline failed{story, fact, "", fact};
    log_.fill(&failed);
    return failed;
}

std::optional<FailedTimeline> Timeline::failure(const std::string& story) const {
    if (!first_failure_) return std::nullopt;
    const Failure& first = *first_failure_;
    FailedTimeline failed{story, first.fact, first.reason,
                          first.signature.empty() ? without_digits(first.fact) : first.signature};
    log_.fill(&failed);
    return failed;
}

void Timeline::begin(const Step& step, const Action& any) {
    const auto begin_one = [&](const auto& action) {
        using Kind = std::decay_t<decltype(action)>;
        if constexpr (std::is_same_v<Kind, RunClients>) {
            parts_.clients.run(action.run);
            parts_.clients.stop_outages(!action.run);
        } else if constexpr (std::is_same_v<Kind, Mark>) {
            parts_.questions.mark();
            servers_.mark();
            marks_[action.name] = marks_[""] = parts_.world.now();
        } else if constexpr (std::is_same_v<Kind, Choose>) {
            parts_.faults.resolve(action.target);
        } else if constexpr (std::is_same_v<Kind, Invoke> || std::is_same_v<Kind, Expect> ||
                             std::is_same_v<Kind, ChangeDisk> || std::is_same_v<Kind, Always> ||
                             std::is_same_v<Kind, RunNemesis> || std::is_same_v<Kind, RunCommand> ||
                             std::is_same_v<Kind, MeasureFigure>) {
            carry_out(action, step);
        } else if constexpr (std::is_same_v<Kind, MakeBackup> ||
                             std::is_same_v<Kind, RestoreBackup> || std::is_same_v<Kind, Recover>) {
            parts_.backups.begin(action, wait_for(step));
        } else {
            parts_.faults.carry_out(action);
        }
    };
    std::visit(begin_one, any);
}

// If the action has ended before it selected servers, the name stands for none. It must not keep
// those of an earlier round.
void Timeline::give_names(const Action& action, const Faults::Actor& actor) {
    for (const Target* target : targets_of(action)) {
        if (!target->name.empty()) servers_.names()[target->name].clear();
    }
    for (const auto& [target, positions] : actor.selected) {
        if (!target.name.empty()) servers_.names()[target.name] = positions;
    }
}

void Timeline::note_servers(const Step& step, const Expect& question) {
    for (const Expect& part : question.parts) note_servers(step, part);
    if (!question.of) return;
    log_.add_selection(position_of(step), question.of->target, servers_.asked(question));
}

void Timeline::carry_out(const Step& step) {
    if (!step.action) return;
    parts_.faults.forget_problem();
    Faults::Actor actor{reference_to(step), servers_.names()};
    parts_.faults.act_for(&actor);
    parts_.meter.on_step(step);
    checks_.before_action(position_of(step));
    parts_.effects.before_action(
        step,
        step.written && is_request_denied(steps_, position_of(step), parts_.questions, servers_));
    begin(step, *step.action);
    parts_.effects.after_action(
        step, actor.selected.empty() ? std::vector<uint32_t>() : actor.selected[0].positions,
        parts_.faults.allowed_problem());
    parts_.faults.act_for(nullptr);
    give_names(*step.action, actor);
    checks_.after_action(position_of(step));
    for (const auto& [target, positions] : actor.selected) {
        log_.add_selection(position_of(step), target, positions);
    }
    if (!parts_.faults.problem().empty()) fail(step, {parts_.faults.problem()});
}

void Timeline::carry_out(const Invoke& invoke, const Step& step) {
    const auto targets = parts_.faults.resolve(invoke.target);
    ServerId first;
    if (!targets.empty()) first = parts_.world.node(targets.front()).id();
    for (uint32_t i = 0; i < invoke.count; ++i) {
        const Call command =
            invoke.key ? call_of(command_of(invoke))
                       : parts_.clients.extra_command(fmt::format("t{}", i % 8),
                                                      fmt::format("{}.{}", position_of(step), i));
        parts_.effects.on_invoke(command.body);
        Client::Extra operation{command, first, invoke.stick, parts_.effects.entry()};
        operation.once = invoke.once;
        if (invoke.once && !step.may_be_idle) {
            ++single_requests_;
            operation.on_end = [this](const Client::Attempt&) { --single_requests_; };
        }
        if (!invoke.concurrent) {
            parts_.clients.invoke_in_turn(operation);
        } else if (!parts_.clients.invoke_now(operation)) {
            fail(step,
                 {fmt::format("{} operations that steps have invoked are open; this is the limit",
                              Invoke::kConcurrentMax)});
            return;
        }
    }
}

void Timeline::carry_out(const RunCommand& run, const Step& step) {
    if (Observer* observer = parts_.world.observer(); run.restores && observer != nullptr)
        observer->on_disk_restored(marks_[*run.restores]);
    if (run.workload || run.fault) return parts_.faults.run(run, {});
    parts_.faults.run(run, [done = wait_for(step)] { done(""); });
}

// A scenario may damage only as many disks as the cluster can survive, unless it sets beyond_limit.
void Timeline::carry_out(const ChangeDisk& change, const Step& step) {
    const DiskHealth& health = parts_.faults.health();
    const bool before = health.within_limit();
    parts_.faults.carry_out(change);
    if (parts_.beyond_limit || !before || health.within_limit()) return;
    // Commands may fill the disks of an executable again.
    if (parts_.world.commands() != nullptr && change.change.kind == DiskChangeKind::Lose) return;
    fail(step,
         {"more disks are damaged than the cluster can tolerate; damage fewer at a time, or set "
          "beyond_limit: true"});
}

void Timeline::carry_out(const Expect& expect, const Step& step) {
    if (!is_true(expect, parts_.questions, servers_)) {
        fail(step, failure_of(Demand::Now, expect, parts_.questions, servers_));
        return;
    }
    note_servers(step, expect);
    checks_.on_held(position_of(step), CheckForm::Expect);
    if (!parts_.world.tracing()) return;
    parts_.world.trace({TraceKind::Check, {}, {}},
                       fmt::format("expects {}: {}", question_words(expect),
                                   answer_words(expect, parts_.questions, servers_)));
}

void Timeline::carry_out(const Always& always, const Step& step) {
    const Expect& question = always.holds;
    Questions cluster = parts_.questions;
    cluster.forget_outages();
    if (!is_true(question, cluster, servers_)) {
        if (fail(step, failure_of(Demand::FromNowOn, question, cluster, servers_)))
            leave_out_the_rest();
        return;
    }
    if (parts_.world.tracing()) {
        parts_.world.trace({TraceKind::Check, {}, {}},
                           fmt::format("expects {} from now on", question_words(question)));
    }
    has_watched_ = true;
    for (const Expect* part : required_by(question))
        watches_.push_back({checks_.begin_span(position_of(step), *part, cluster), always});
    if (!always.lasts) return;
    parts_.agenda.at(parts_.world.now() + *always.lasts, [this, &step] {
        end_watches([&](const Watch& watch) { return watch.span.step == position_of(step); });
    });
}

void Timeline::carry_out(const MeasureFigure& measure, const Step& step) {
    if (!measure.question) {
        const Duration time = parts_.world.now() - marks_[measure.since];
        checks_.on_held(position_of(step), CheckForm::Measure, nanos_of(time));
        return parts_.meter.record(measure.name, time);
    }
    const Expect& question = *measure.question;
    const std::optional<bool> holds = truth_of(question, parts_.questions, servers_);
    if (measure.is_share && !holds)
        return void(fail(step, failure_of(Demand::Now, question, parts_.questions, servers_)));
    const uint64_t value = measure.is_share
                               ? (holds == true ? 100 : 0)
                               : parts_.questions.answer(question.metric, question.since_mark);
    checks_.on_held(position_of(step), CheckForm::Measure, value);
    if (value > INT64_MAX / kMillion) {
        return parts_.findings.unknown(
            kJudgementRule,
            labelled(step,
                     fmt::format("{} is too large for a figure; add since_mark: true", value)));
    }
    parts_.meter.record(measure.name, value * kMillion);
}

// The faults end in an event of their own, as they do in a shrunk scenario, which has them as
// steps.
void Timeline::carry_out(const RunNemesis& order, const Step& step) {
    if (parts_.nemesis == nullptr || !parts_.nemesis->has_value()) return;
    Nemesis& nemesis = parts_.nemesis->value();
    if (order.run) return nemesis.resume();
    parts_.agenda.at(parts_.world.now(), [&nemesis, done = wait_for(step)] {
        nemesis.rest();
        done("");
    });
}

Backups::Done Timeline::wait_for(const Step& step) {
    busy_ = true;
    return [this, &step](const std::string& problem) {
        busy_ = false;
        if (!problem.empty()) {
            const bool has_limit = std::holds_alternative<MakeBackup>(step.action.value());
            fail(step, {.fact = problem, .is_timeless = !has_limit});
            return;
        }
        previous_done_ = parts_.world.now();
        advance();
    };
}

std::size_t Timeline::position_of(const Step& step) const {
    return static_cast<std::size_t>(&step - steps_.data());
}

// Returns false for a known failure after which the run goes on.
bool Timeline::fail(const Step& step, const Failure& failure) {
    checks_.on_failed(position_of(step));
    log_.set_failed(position_of(step), moment());
    const std::string message =
        labelled(step, failure.fact + (failure.reason.empty() ? "" : "; " + failure.reason));
    parts_.world.trace(
        {.kind = TraceKind::Check, .topic = TraceTopic::StepFails, .gist = step.label},
        "fails: " + message);
    parts_.findings.now(moment().event, moment().at);
    std::string excuse =
        was_late_ ? "an earlier step was late" : parts_.timing.excuse(failure.excuse);
    if (failure.is_undecided && !parts_.findings.expects(kTimelineRule, message))
        excuse = parts_.questions.majority_healthy() && !is_forming()
                     ? "the cluster is not stuck, so give this step a bound with within"
                     : "no majority works and is connected, so end a fault before this step";
    if (failure.is_not_shown) excuse = "a server has not shown what this condition asks for";
    if (!excuse.empty() && !failure.is_timeless) {
        parts_.findings.unknown(kTimelineRule, message + "; " + excuse, number_of(step));
        if (!first_failure_) first_failure_ = failure;
        leave_out_the_rest();
        return true;
    }
    const uint64_t before = parts_.findings.count();
    RuleAt rule(kTimelineRule);
    rule.step = number_of(step);
    parts_.findings.report(rule, message);
    const bool is_new = parts_.findings.count() > before;
    if (!first_failure_ || (is_new && !has_new_failure_)) first_failure_ = failure;
    has_new_failure_ |= is_new;
    return parts_.findings.ends_run();
}

}  // namespace wavetank
