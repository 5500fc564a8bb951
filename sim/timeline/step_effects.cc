// A probe is dropped when its fault has ended, or when its step has had an effect.
#include "sim/timeline/step_effects.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/fault/targets.h"

namespace wavetank {
namespace {

bool may_do_nothing(const Action& action) {
    const auto* change = std::get_if<ChangeMembership>(&action);
    const auto* transfer = std::get_if<TransferLeadership>(&action);
    return (change != nullptr && change->may_be_nobody) ||
           (transfer != nullptr && transfer->may_be_nobody) ||
           std::ranges::any_of(targets_of(action), &Target::may_be_nobody);
}

}  // namespace

std::string place_in_file(const Step& step) {
    if (!step.written) return step.label.empty() ? "a step" : step.label;
    const std::string& label = step.written->label;
    return fmt::format("line {}{}", step.written->line, label.empty() ? "" : " (" + label + ")");
}

// The other actions either act at once, or their step fails.
std::optional<StepEffects::Sign> StepEffects::sign_of(const Action& action) {
    using std::holds_alternative;
    if (holds_alternative<ChangeMembership>(action)) return Sign::Changes;
    if (holds_alternative<TransferLeadership>(action)) return Sign::Transfers;
    if (holds_alternative<TakeSnapshot>(action)) return Sign::Snapshots;
    if (holds_alternative<ReplaceServer>(action)) return Sign::Replacements;
    if (fault_role_of(action) != FaultRole::Begins) return std::nullopt;
    if (holds_alternative<Pause>(action) || holds_alternative<ChangeClock>(action))
        return Sign::Uptime;
    if (holds_alternative<Partition>(action)) return Sign::Hindered;
    if (holds_alternative<StallDisk>(action)) return Sign::StalledWrites;
    if (const auto* links = std::get_if<ChangeLinks>(&action))
        return links->change == LinkChange::Quality ? Sign::Sent : Sign::Hindered;
    const auto* disk = std::get_if<ChangeDisk>(&action);
    if (disk == nullptr || facts_of(disk->change.kind).needs_stop) return std::nullopt;
    return disk->change.kind == DiskChangeKind::Slow ? Sign::Writes : Sign::DiskErrors;
}

const char* StepEffects::words_without(Sign sign) {
    switch (sign) {
        case Sign::Uptime:
            return "none of these servers ran in that time";
        case Sign::Hindered:
        case Sign::Sent:
            return "no message used these links in that time";
        case Sign::StalledWrites:
        case Sign::Writes:
            return "nothing was written to these disks in that time";
        case Sign::DiskErrors:
            return "no server got an error from its disk, or found damage";
        case Sign::Changes:
            return "no other configuration was committed";
        case Sign::Transfers:
            return "no leadership transfer was completed";
        case Sign::Snapshots:
            return "no snapshot was taken";
        case Sign::Replacements:
            break;
    }
    return "no server was replaced";
}

uint64_t StepEffects::count(Sign sign, const OngoingFaults::Place& place,
                            const RunCounts& counts) const {
    switch (sign) {
        case Sign::Uptime:
            return static_cast<uint64_t>(world_.node(place.from).uptime().nanos);
        case Sign::Hindered:
            return world_.network().hindered({place.from, place.to});
        case Sign::Sent:
            return world_.network().sent({place.from, place.to});
        case Sign::StalledWrites:
            return world_.node(place.from).drive().stalled_writes();
        case Sign::Writes:
            return world_.node(place.from).drive().syncs();
        case Sign::DiskErrors:
            return world_.node(place.from).drive().errors();
        case Sign::Changes:
            return counts.changes_done + world_.committed_configuration().index.value();
        case Sign::Transfers:
            return counts.transfers_done;
        case Sign::Snapshots:
            return counts.snapshots_taken;
        case Sign::Replacements:
            break;
    }
    return counts.servers_replaced;
}

void StepEffects::before_action() {
    look();
    last_fault_ = ongoing_.last_number();
    counts_ = world_.counts();
}

void StepEffects::after_action(const Step& step, const std::vector<uint32_t>& servers) {
    const Action& action = step.action.value();
    const std::optional<Sign> sign = sign_of(action);
    const std::optional<Duration> span = planned_span_of(action);
    if (!step.written || (!sign && !span)) return;
    const std::vector<OngoingFaults::Fault> faults = ongoing_.begun_after(last_fault_);
    if (span) timed_[step.written->number] = {&step, world_.now() + *span, faults};
    if (!sign || may_do_nothing(action)) return;
    const bool of_links = sign == Sign::Hindered || sign == Sign::Sent;
    // The messages and snapshots of real servers are not counted here.
    if (!world_.node(0).capabilities().simulated && (of_links || sign == Sign::Snapshots)) return;
    Watched& watched =
        watched_.try_emplace(step.written->number, Watched{&step, *sign}).first->second;
    if (watched.had_effect) return;
    if (watched.probes.empty()) open_.push_back(&watched);
    const auto add = [&](const OngoingFaults::Place& place) -> Probe& {
        return watched.probes[place] = {count(*sign, place, counts_)};
    };
    if (*sign >= Sign::Changes) {
        add({});
    } else if (faults.empty() && !of_links) {
        for (const uint32_t position : servers) add({.from = position});
    } else {
        for (const OngoingFaults::Fault& fault : faults) add(fault.place).only_during = fault;
    }
}

void StepEffects::look() {
    std::erase_if(open_, [&](Watched* watched) {
        std::erase_if(watched->probes, [&](const auto& each) {
            const auto& [place, probe] = each;
            watched->had_effect |= count(watched->sign, place, world_.counts()) > probe.before;
            return probe.only_during && !ongoing_.is_ongoing(*probe.only_during);
        });
        if (watched->had_effect) watched->probes.clear();
        return watched->probes.empty();
    });
}

void StepEffects::end_of_faults() {
    const auto goes_on = [&](const OngoingFaults::Fault& fault) {
        return ongoing_.is_ongoing(fault);
    };
    std::erase_if(timed_, [&](const auto& each) {
        return each.second.end <= world_.now() || std::ranges::none_of(each.second.faults, goes_on);
    });
}

void StepEffects::stop() {
    look();
    open_.clear();
}

std::vector<std::string> StepEffects::remarks() const {
    std::vector<std::string> remarks;
    for (const auto& [number, watched] : watched_) {
        if (watched.had_effect) continue;
        remarks.push_back(fmt::format("{}: the step had no effect: {}",
                                      place_in_file(*watched.step), words_without(watched.sign)));
    }
    for (const auto& [number, timed] : timed_) {
        // Earlier rounds of a repeat have had their time.
        if (std::ranges::any_of(timed.step->rounds, [](uint32_t round) { return round > 1; }))
            continue;
        remarks.push_back(fmt::format(
            "{}: the recovery ended this fault before its {} were over; set a longer duration",
            place_in_file(*timed.step),
            to_string(planned_span_of(timed.step->action.value()).value())));
    }
    return remarks;
}

}  // namespace wavetank
