// FaultProbes watches the faults that last. The other actions are watched here.
#include "sim/timeline/step_effects.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/server/session_command.h"
#include "sim/fault/targets.h"
#include "sim/timeline/conditions.h"
#include "sim/timeline/step_causes.h"

namespace wavetank {
namespace {

constexpr std::size_t kRequestsKept = 16;
constexpr std::size_t kStepsNear = 32;

bool may_do_nothing(const Action& action) {
    if (std::holds_alternative<Invoke>(action)) return false;  // its target is only asked first
    const auto* change = std::get_if<ChangeMembership>(&action);
    const auto* transfer = std::get_if<TransferLeadership>(&action);
    return (change != nullptr && change->may_be_nobody) ||
           (transfer != nullptr && transfer->may_be_nobody) ||
           std::ranges::any_of(targets_of(action), &Target::may_be_nobody);
}

// What a step asks for: an effect, its whole time, and servers although it has may_be_nobody.
enum class AskedOfStep : uint8_t { ItsEffect, ItsSpan, ItsTarget };
Requirements::Key key_of(const Step& step, AskedOfStep part) {
    return {RequirementKind::OfStep,
            uint64_t{step.written->number} * 3 + static_cast<uint8_t>(part)};
}

// Also if it is still among the outgoing voters.
bool is_left_out(const Configuration& members, ServerId id) {
    return !std::ranges::contains(members.voters(), id) &&
           !std::ranges::contains(members.learners(), id);
}

// Earlier rounds of a repeat have had their time.
bool needs_its_span(const Step& step) {
    return !step.may_be_idle &&
           std::ranges::none_of(step.rounds, [](uint32_t round) { return round > 1; });
}

std::string note_on(const Step& step, const std::string& why) {
    return fmt::format("{}: the step had no effect: {}", place_in_file(step), why);
}

// True if a request of this kind, when it is carried out, changes what the question is about.
bool is_affected_by(const Expect& question, CauseKind request) {
    using enum Metric;
    const bool changes_members = request == CauseKind::MembershipChange;
    if (question.join == Expect::Join::Not) return true;
    if (const std::optional<ServerQuestion>& of = question.of) {
        if (request == CauseKind::Invoke) return of->is_about_key();
        if (of->state == ServerState::Leader) return !changes_members;
        return changes_members && of->state >= ServerState::Voter &&
               of->state <= ServerState::Member;
    }
    const Metric metric = question.metric;
    if (question.max == UINT64_MAX) return false;
    if (request == CauseKind::Invoke) return metric == OperationsOk || metric == Commit;
    if (changes_members) return metric == ChangesDone || metric == VoterChanges || metric == Voters;
    return metric == Leader || metric == HighestTerm || metric == TransfersDone;
}

template <class Kind, class... Kinds>
concept among = (std::is_same_v<Kind, Kinds> || ...);

}  // namespace

std::string place_in_file(const Step& step) {
    if (!step.written) return step.label.empty() ? "a step" : step.label;
    const std::string& label = step.written->label;
    return fmt::format("line {}{}", step.written->line, label.empty() ? "" : " (" + label + ")");
}

bool is_request_denied(const std::vector<Step>& steps, std::size_t position,
                       const Questions& cluster, const ServerQuestions& servers) {
    const CauseKind request = cause_kind_of(steps[position]).value_or(CauseKind::Switch);
    if (request != CauseKind::Invoke &&
        (request < CauseKind::MembershipChange || request > CauseKind::Campaign))
        return false;
    const auto expects_rejection = [&](const Expect* question) {
        return is_affected_by(*question, request) &&
               ((question->since_mark && question->max == 0) ||
                is_true(*question, cluster, servers));
    };
    const std::size_t end = std::min(position + kStepsNear, steps.size());
    for (std::size_t i = position - std::min(position, kStepsNear); i < end; ++i) {
        const std::optional<Action>& action = steps[i].action;
        const bool covers_it =
            action && (std::holds_alternative<Always>(*action) ||
                       (std::holds_alternative<Expect>(*action) && i > position));
        if (covers_it && std::ranges::any_of(required_by(*question_of(*action)), expects_rejection))
            return true;
    }
    return false;
}

// There is no default, so a new action does not compile before it says how its effect is seen.
struct StepEffects::SignOf {
    Sign operator()(const ChangeMembership&) const { return Sign::Changes; }
    Sign operator()(const TransferLeadership&) const { return Sign::Transfers; }
    Sign operator()(const TakeSnapshot&) const { return Sign::Snapshots; }
    Sign operator()(const ReplaceServer&) const { return Sign::Replacements; }
    Sign operator()(const StartCampaign&) const { return Sign::Elections; }
    Sign operator()(const Invoke&) const { return Sign::Commands; }
    Sign operator()(const among<Pause, ChangeClock> auto&) const { return Sign::Uptime; }
    Sign operator()(const Partition&) const { return Sign::Messages; }
    Sign operator()(const StallDisk&) const { return Sign::Writes; }
    Sign operator()(const ChangeLinks& links) const {
        if (fault_role_of(links) != FaultRole::Begins) return Sign::None;
        const bool holds = links.change == LinkChange::Quality && !links.quality.hold.never();
        return holds ? Sign::Released : Sign::Messages;
    }
    Sign operator()(const ChangeDisk& disk) const {
        if (fault_role_of(disk) != FaultRole::Begins || facts_of(disk.change.kind).needs_stop)
            return Sign::None;
        return disk.change.kind == DiskChangeKind::Slow ? Sign::Writes : Sign::DiskErrors;
    }
    Sign operator()(
        const among<Crash, Restart, Resume, HealNetwork, WipeDisk, ReleaseDisk, SwapDisk,
                    MakeBackup, RestoreBackup, Recover, RunClients, RunNemesis, Mark, Choose,
                    Expect, Always, MeasureFigure, RunCommand> auto&) const {
        return Sign::None;
    }
};

const char* StepEffects::words_without(Sign sign) {
    switch (sign) {
        case Sign::Uptime:
            return "none of these servers ran in that time";
        case Sign::Messages:
            return "no message used these links in that time";
        case Sign::Released:
            return "no held message arrived; its receiver must have the same role again, in a "
                   "later term or after a restart";
        case Sign::Writes:
            return "nothing was written to these disks in that time";
        case Sign::DiskErrors:
            return "no server got an error from its disk, or found damage";
        case Sign::Elections:
            return "none of these servers began an election; to depose a leader, write transfer";
        case Sign::Commands:
            return "no operation was answered, and no leader has shown one in its log";
        case Sign::Changes:
            return "no leader has shown that it began this change";
        case Sign::Transfers:
            return "no leader has shown that it began this transfer";
        case Sign::Snapshots:
            return "no snapshot was taken";
        case Sign::None:
        case Sign::Replacements:
            break;
    }
    return "no server was replaced";
}

uint64_t StepEffects::count(Sign sign, const OngoingFaults::Place& place,
                            const RunCounts& counts) const {
    if (sign == Sign::Released) return world_.held_messages().released({place.from, place.to});
    const Node& node = world_.node(place.from);
    switch (sign) {
        case Sign::Uptime:
            return static_cast<uint64_t>(node.uptime().nanos);
        case Sign::DiskErrors:
            return node.drive().errors();
        case Sign::Commands:
            return node.running() ? node.facts().last.value() : 0;
        case Sign::Snapshots:
            return counts.snapshots_taken;
        case Sign::Replacements: {  // each begins with a removal
            const std::optional<uint32_t> leader = current_leader(world_);
            const bool is_removed =
                leader && is_left_out(world_.node(*leader).facts().members, node.id());
            return counts.servers_replaced + (is_removed ? 1 : 0);
        }
        case Sign::Messages:  // these two: see FaultProbes
        case Sign::Writes:
        case Sign::Changes:  // these two: see RequestLog
        case Sign::Transfers:
        case Sign::Elections:
        case Sign::Released:
        case Sign::None:
            break;
    }
    return 0;
}

void StepEffects::before_action(const Step& step, bool is_denied) {
    look();
    entry_ = nullptr;
    commands_.clear();
    if (!step.written) return;
    last_fault_ = ongoing_.last_number();
    requests_before_ = requests_.size();
    counts_ = world_.counts();
    const Action& action = step.action.value();
    const Sign sign = std::visit(SignOf(), action);
    if (sign == Sign::None || step.may_be_idle || may_do_nothing(action)) return;
    // The messages and snapshots of real servers are not counted here.
    const bool is_unseen = sign == Sign::Messages || sign == Sign::Snapshots;
    if (is_unseen && !world_.node(0).capabilities().simulated) return;
    entry_ = &world_.requirements().enter(key_of(step, AskedOfStep::ItsEffect), nullptr,
                                          [&] { return note_on(step, words_without(sign)); });
    if (is_denied) entry_->meet();
}

void StepEffects::on_invoke(const std::string& command) {
    if (world_.node(0).capabilities().shows_core && commands_.size() < kRequestsKept)
        commands_.insert(command);
}

void StepEffects::after_action(const Step& step, const std::vector<uint32_t>& servers,
                               const std::string& missed) {
    const Action& action = step.action.value();
    if (step.written && !step.may_be_idle && may_do_nothing(action)) {
        Requirements::Entry& target = world_.requirements().enter(
            key_of(step, AskedOfStep::ItsTarget), nullptr, [&] { return note_on(step, missed); });
        if (missed.empty()) target.meet();
    }
    const std::optional<Duration> span = planned_span_of(action);
    const bool is_open = entry_ != nullptr && !entry_->is_met;
    if (!step.written || (!is_open && !span)) return;
    const std::vector<OngoingFaults::Fault> faults = ongoing_.begun_after(last_fault_);
    if (span) timed_[step.written->number] = {&step, world_.now() + *span, faults};
    if (!is_open) return;
    const Sign sign = std::visit(SignOf(), action);
    Watched& watched =
        open_.try_emplace(step.written->number, Watched{&step, sign, entry_}).first->second;
    const auto add = [&](const OngoingFaults::Place& place) {
        watched.counts[place] = count(sign, place, counts_);
    };
    if (sign == Sign::Changes || sign == Sign::Transfers) {
        if (requests_.size() == requests_before_) return;
        watched.requests.push_back(
            {requests_before_, requests_.refusal_of(requests_before_).has_value()});
        watched.until = requests_.prompt_until(requests_before_);
    } else if (sign == Sign::Elections) {
        for (const uint32_t position : servers) {
            const Node& node = world_.node(position);
            if (!node.running()) continue;
            const Duration timeout = node.options().election_timeout_max;
            watched.until = std::max(watched.until, world_.now() + timeout);
            watched.campaigns[position] = {node.facts().term};
        }
    } else if (sign == Sign::Commands) {  // an answer makes the client meet the entry
        if (commands_.empty()) return;
        watched.commands.merge(commands_);
        watched.until = Instant::never();
        for (uint32_t position = 0; position < world_.servers(); ++position)
            add({.from = position});
    } else if (sign == Sign::Snapshots) {
        add({});
    } else if (sign == Sign::Released) {
        for (const OngoingFaults::Fault& fault : faults) add(fault.place);
    } else if (sign == Sign::Replacements ||
               (!probes_.watch(last_fault_, *entry_) && sign != Sign::Messages)) {
        for (const uint32_t position : servers) add({.from = position});
    }
    watch_until_ = std::max(watch_until_, watched.until);
}

// Another Raft may show no work at all. But if it refuses a request late, it has given it up.
bool StepEffects::has_acted(Asked& request) const {
    if (requests_.has_begun(request.position)) return true;
    if (world_.node(0).capabilities().shows_core || !requests_.refusal_of(request.position))
        return false;
    request.is_refused_at_once |= world_.now() < requests_.prompt_until(request.position);
    return !request.is_refused_at_once;
}

// A pre-vote counts, too, unless the server then only goes on following the leader of its term.
bool StepEffects::has_campaigned(Watched& watched) const {
    const bool is_over = world_.now() >= watched.until;
    for (auto each = watched.campaigns.begin(); each != watched.campaigns.end();) {
        auto& [position, campaign] = *each;
        const Node& node = world_.node(position);
        const bool is_in_term = node.running() && node.facts().term == campaign.term;
        campaign.has_asked |= !is_over && node.running() && node.facts().role != Role::Follower;
        if (campaign.has_asked && (!is_in_term || is_over || !current_leader(world_))) return true;
        const bool follows_again = campaign.has_asked && node.known_leader();
        each = is_over || follows_again ? watched.campaigns.erase(each) : std::next(each);
    }
    return false;
}

// True if a leader has appended one of its commands since the last call.
bool StepEffects::has_appended(Watched& watched) const {
    for (auto& [place, seen] : watched.counts) {
        const Node& node = world_.node(place.from);
        uint64_t index = std::exchange(seen, count(Sign::Commands, place, world_.counts()));
        if (index >= seen || !node.facts().leads()) continue;
        const Log& log = node.replica().raft().log();
        while (++index <= seen) {
            if (!log.in_memory(LogIndex(index))) continue;
            const auto command =
                decode_session_command(log.entry_at(LogIndex(index)).payload.bytes());
            if (command && watched.commands.contains(command->body)) return true;
        }
    }
    return false;
}

void StepEffects::look_at(Watched& watched) const {
    // Of many rounds, the first may be under way while the others are refused.
    if (watched.requests.size() > kRequestsKept)
        watched.requests.erase(watched.requests.begin() + 1);
    for (Asked& request : watched.requests) {
        if (has_acted(request)) watched.entry->meet();
    }
    if (watched.sign == Sign::Commands) {
        if (has_appended(watched)) watched.entry->meet();
        return;
    }
    if (has_campaigned(watched)) watched.entry->meet();
    for (const auto& [place, before] : watched.counts) {
        if (count(watched.sign, place, world_.counts()) > before) watched.entry->meet();
    }
}

void StepEffects::look() {
    probes_.look();
    watch_until_ = {};
    for (auto each = open_.begin(); each != open_.end();) {
        Watched& watched = each->second;
        look_at(watched);
        const bool is_over =
            watched.entry->is_met ||
            (watched.counts.empty() && watched.requests.empty() && watched.campaigns.empty());
        if (!is_over) watch_until_ = std::max(watch_until_, watched.until);
        each = is_over ? open_.erase(each) : std::next(each);
    }
}

void StepEffects::stop() {
    look();
    for (const auto& [number, watched] : std::exchange(open_, {})) {
        for (const Asked& request : watched.requests) {
            if (const std::optional<Reason> why = requests_.refusal_of(request.position))
                watched.entry->why = note_on(*watched.step, why->words);
        }
    }
    watch_until_ = {};
}

bool StepEffects::goes_on(const Timed& timed) const {
    return timed.end > world_.now() &&
           std::ranges::any_of(timed.faults, [this](const OngoingFaults::Fault& fault) {
               return ongoing_.is_ongoing(fault);
           });
}

// This changes the run, so it must not depend on the rounds of a step, which a printed scenario
// does not have.
Instant StepEffects::end_of_required_faults(Instant limit) const {
    Instant last;
    for (const auto& [number, timed] : timed_) {
        if (timed.end <= limit && !timed.step->may_be_idle && goes_on(timed))
            last = std::max(last, timed.end);
    }
    return last;
}

const Step* StepEffects::unfinished() const {
    for (const auto& [number, timed] : timed_) {
        if (goes_on(timed)) return timed.step;
    }
    return nullptr;
}

void StepEffects::end_of_faults() {
    look();
    for (const auto& [number, timed] : timed_) {
        const Step& step = *timed.step;
        if (!needs_its_span(step) || !goes_on(timed)) continue;
        world_.requirements().enter(key_of(step, AskedOfStep::ItsSpan), nullptr, [&] {
            return fmt::format(
                "{}: the recovery ended this fault before its {} were over; set a longer duration",
                place_in_file(step), to_string(planned_span_of(step.action.value()).value()));
        });
    }
}

}  // namespace wavetank
