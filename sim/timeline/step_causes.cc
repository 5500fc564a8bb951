#include "sim/timeline/step_causes.h"

#include <numeric>
#include <set>
#include <utility>

#include "sim/fault/nemesis_setup.h"
#include "sim/timeline/conditions.h"
#include "sim/world/members.h"

namespace wavetank {
namespace {

template <class... Kinds>
bool does(const Step& step) {
    return step.action && (std::holds_alternative<Kinds>(*step.action) || ...);
}

bool is_request(std::optional<CauseKind> kind) {
    return kind >= CauseKind::MembershipChange && kind <= CauseKind::Request;
}

std::optional<InForce> in_force_by(OngoingFaults::Kind kind, const OngoingFaults::Effect& effect) {
    using Kind = OngoingFaults::Kind;
    switch (kind) {
        case Kind::Down:
            return InForce::Down;
        case Kind::Paused:
            return InForce::Pause;
        case Kind::DiskStalled:
            return InForce::HungDisk;
        case Kind::ClockFrozen:
            return InForce::FrozenClock;
        case Kind::ClockDrifts:
            return std::get<int64_t>(effect) != 0 ? std::optional(InForce::Drift) : std::nullopt;
        case Kind::LinkCut:
            return InForce::CutLinks;
        case Kind::LinkClogged:
            return InForce::CloggedLinks;
        case Kind::LinkQuality:
            return InForce::BadLinks;
        case Kind::DiskDisturbed:
            break;
    }
    const auto& change = std::get<DiskChange>(effect);
    if (change.kind == DiskChangeKind::Slow) return InForce::SlowDisk;
    if (change.kind == DiskChangeKind::Fill) return InForce::FullDisk;
    return change.errors.only_call == 0 ? std::optional(InForce::FailingDisk) : std::nullopt;
}

}  // namespace

std::optional<CauseKind> cause_kind_of(const Step& step) {
    if (!step.action || step.independent) return std::nullopt;
    if (const auto* run = std::get_if<RunCommand>(&*step.action))
        return run->check ? std::nullopt : std::optional(CauseKind::Request);
    const FaultRole role = fault_role_of(*step.action);
    if (role == FaultRole::Ends)
        return does<Restart>(step) ? CauseKind::Restart : CauseKind::Repair;
    if (role == FaultRole::Begins) {
        if (does<Crash>(step)) return CauseKind::Crash;
        if (does<Pause>(step)) return CauseKind::Pause;
        if (does<Partition>(step)) return CauseKind::Partition;
        if (does<ChangeClock>(step)) return CauseKind::ClockFault;
        if (does<RestoreBackup, Recover>(step)) return CauseKind::Restore;
        return does<ChangeDisk, StallDisk, SwapDisk, WipeDisk>(step) ? CauseKind::DiskFault
                                                                     : CauseKind::LinkFault;
    }
    if (does<ChangeMembership>(step)) return CauseKind::MembershipChange;
    if (does<TransferLeadership>(step)) return CauseKind::Transfer;
    if (does<StartCampaign>(step)) return CauseKind::Campaign;
    if (does<ReplaceServer, TakeSnapshot>(step)) return CauseKind::Request;
    if (does<Invoke>(step)) return CauseKind::Invoke;
    const auto* clients = std::get_if<RunClients>(&*step.action);
    if (does<RunNemesis>(step) || (clients != nullptr && clients->run)) return CauseKind::Switch;
    return std::nullopt;
}

bool begins_fault(const Step& step) {
    return step.action && !step.independent && fault_role_of(*step.action) == FaultRole::Begins;
}

Activity Activity::operator-(const Activity& earlier) const {
    Activity since{causes, elections - earlier.elections, operations - earlier.operations,
                   writes - earlier.writes};
    for (std::size_t kind = 0; kind < kCauseKinds; ++kind)
        since.causes[kind] -= earlier.causes[kind];
    return since;
}

uint64_t Activity::faults_and_requests() const {
    const auto* const end = causes.begin() + static_cast<std::size_t>(CauseKind::Invoke);
    return std::accumulate(causes.begin(), end, uint64_t{0}) - (*this)[CauseKind::RandomFault];
}

void StepCauses::add(const Step& step) {
    const Instant now = world_.now();
    const bool is_same = !begins_fault(step) && last_.number != fault_.number && last_.at == now;
    last_ = {last_.number + (is_same ? 0 : 1),       &step,        now,
             cluster_.answer(Metric::Commit, false), before_now(), disk_errors_of(world_)};
    ++counts_[static_cast<std::size_t>(cause_kind_of(step).value())];
    if (step.written && !step.rounds.empty()) {
        const Instant first = first_rounds_.try_emplace(step.written->number, now).first->second;
        if (now - first >= times_.notice) last_.first_round = first;
    }
    if (begins_fault(step)) fault_ = last_;
    if (!first_at_) first_at_ = now;
}

Activity StepCauses::so_far() const {
    Activity all{counts_, world_.counts().elections_won, clients_.counts().ok,
                 clients_.counts().writes_ok};
    const auto& entries = world_.requirements().entries();
    // The entry after these is for aimed faults, which their own kinds have counted.
    const auto end = entries.upper_bound({RequirementKind::OfFault, std::size(kNemesisFaults)});
    for (auto each = entries.lower_bound({RequirementKind::OfFault, 0}); each != end; ++each)
        all.causes[static_cast<std::size_t>(CauseKind::RandomFault)] += each->second.times_begun;
    return all;
}

Activity StepCauses::before_now() const {
    Activity all = so_far();
    if (last_.at == world_.now()) all.causes = last_.before.causes;
    return all;
}

bool StepCauses::is_unsettled(const Expect& question) const {
    const Duration age = world_.now() - last_.at;
    if (is_outage(question.metric)) {
        const Outages& outages = cluster_.outages(question.metric);
        const Duration length =
            outages.is_open() ? world_.now() - outages.open_since() : Duration();
        if (outages.is_open() && length * 2 >= age &&
            static_cast<uint64_t>(length.nanos) <= question.max)
            return true;
    }
    return age < times_.election && !cluster_.leader_is_healthy() &&
           (cluster_.majority_healthy() ||
            (age < times_.notice && !counts_work(question) && current_leader(world_)));
}

bool StepCauses::has_had_time(const Expect& question) const {
    return world_.now() - last_.at >= times_.notice && !is_unsettled(question);
}

bool StepCauses::may_still_break(const Expect& question, Instant cause) const {
    if (last_.step == nullptr) return false;
    const bool is_fault = fault_.step != nullptr && fault_.at == cause &&
                          fault_role_of(last_.step->action.value()) != FaultRole::Ends;
    return (is_fault || (last_.at == cause && is_request(cause_kind_of(*last_.step)))) &&
           !has_had_time(question);
}

void FaultsInForce::look() {
    InForceSet kinds;
    std::set<uint32_t> down;
    ongoing_.for_each([&](const OngoingFaults::Place& place, const OngoingFaults::Effect& effect) {
        const std::optional<InForce> kind = in_force_by(place.kind, effect);
        // These two stay listed after a restart has ended them.
        if (kind == InForce::Down && world_.node(place.from).running()) return;
        if (kind == InForce::Pause && place.to != world_.node(place.from).incarnation()) return;
        if (kind == InForce::Down) down.insert(place.from);
        if (kind) kinds.set(static_cast<std::size_t>(*kind));
    });
    const uint64_t errors = disk_errors_of(world_);
    const bool has_failed = errors > std::exchange(disk_errors_, errors);
    if (has_failed && !kinds[static_cast<std::size_t>(InForce::FullDisk)] &&
        !kinds[static_cast<std::size_t>(InForce::FailingDisk)]) {
        changes_.push_back(
            {world_.now(), InForceSet().set(static_cast<std::size_t>(InForce::FailingDisk))});
    }
    if (kinds != changes_.back().kinds || down.size() != changes_.back().down)
        changes_.push_back({world_.now(), kinds, down.size()});
}

FaultsOfPeriod FaultsInForce::since(Instant start) const {
    FaultsOfPeriod all;
    Instant end = world_.now();
    for (auto change = changes_.rbegin(); change != changes_.rend(); ++change) {
        all.kinds |= change->kinds;
        all.most_down = std::max(all.most_down, change->down);
        const Instant begin = std::max(change->at, start);
        for (std::size_t kind = 0; kind < kInForceKinds; ++kind) {
            if (change->kinds[kind]) all.times[kind] = all.times[kind] + (end - begin);
        }
        if (change->at <= start) break;
        end = begin;
    }
    return all;
}

uint64_t disk_errors_of(const World& world) {
    uint64_t errors = 0;
    for (uint32_t i = 0; i < world.servers(); ++i) errors += world.node(i).drive().errors();
    return errors;
}

}  // namespace wavetank
