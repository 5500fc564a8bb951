#include "sim/fault/fault_probes.h"

namespace wavetank {

bool FaultProbes::watch(uint64_t number, Requirements::Entry& entry) {
    // The messages of real servers are not counted here.
    const bool is_counted = world_.node(0).capabilities().simulated;
    const std::vector<OngoingFaults::Fault> faults = ongoing_.begun_after(number);
    for (const OngoingFaults::Fault& fault : faults) {
        if (entry.is_met) break;
        if (fault.place.kind == OngoingFaults::Kind::Down || !is_counted) entry.meet();
        const auto* change = std::get_if<DiskChange>(&ongoing_.effect_of(fault));
        Probe probe{fault, change != nullptr && change->kind == DiskChangeKind::Slow, 0, &entry};
        probe.before = touches(probe);
        probes_.push_back(probe);
    }
    return !faults.empty();
}

uint64_t FaultProbes::touches(const Probe& probe) const {
    const auto& [kind, from, to] = probe.fault.place;
    using enum OngoingFaults::Kind;
    switch (kind) {
        case LinkCut:
        case LinkClogged:
            return world_.network().hindered({from, to});
        case LinkQuality:
            return world_.network().sent({from, to});
        case DiskStalled:
            return world_.node(from).drive().stalled_writes();
        case DiskDisturbed:
            return probe.slows_disk ? world_.node(from).drive().syncs()
                                    : world_.node(from).drive().errors();
        case Down:
        case Paused:
        case ClockFrozen:
        case ClockDrifts:
            break;
    }
    return static_cast<uint64_t>(world_.node(from).uptime().nanos);
}

void FaultProbes::look() {
    std::erase_if(probes_, [this](const Probe& probe) {
        if (probe.entry->is_met) return true;
        const auto& [kind, from, to] = probe.fault.place;
        const bool hinders =
            kind == OngoingFaults::Kind::LinkCut || kind == OngoingFaults::Kind::LinkClogged;
        // A program must notice that its idle connection is half open.
        if (touches(probe) > probe.before ||
            (hinders && from < world_.servers() &&
             world_.node(from).has_connection_to(ServerId(to + 1)))) {
            probe.entry->meet();
        }
        return !ongoing_.is_ongoing(probe.fault);
    });
}

}  // namespace wavetank
