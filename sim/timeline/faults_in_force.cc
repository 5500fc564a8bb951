// The failure of a single disk call is in force only at the moment of that call.
#include "sim/timeline/faults_in_force.h"

#include <optional>
#include <utility>

namespace wavetank {
namespace {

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

void FaultsInForce::look() {
    InForceSet before = std::exchange(now_, {});
    ongoing_.for_each([&](const OngoingFaults::Place& place, const OngoingFaults::Effect& effect) {
        const std::optional<InForce> kind = in_force_by(place.kind, effect);
        // These two stay listed after a restart has ended them.
        if (kind == InForce::Down && world_.node(place.from).running()) return;
        if (kind == InForce::Pause && place.to != world_.node(place.from).incarnation()) return;
        if (kind) now_.set(static_cast<std::size_t>(*kind));
    });
    const uint64_t errors = disk_errors_of(world_);
    const bool has_failed = errors > std::exchange(disk_errors_, errors);
    if (has_failed && !now_[static_cast<std::size_t>(InForce::FullDisk)])
        before.set(static_cast<std::size_t>(InForce::FailingDisk));
    for (std::size_t kind = 0; kind < kInForceKinds; ++kind) {
        if (before[kind]) ended_[kind] = world_.now();
    }
}

InForceSet FaultsInForce::since(Instant start) const {
    InForceSet all = now_;
    for (std::size_t kind = 0; kind < kInForceKinds; ++kind) {
        if (ended_[kind] > start) all.set(kind);
    }
    return all;
}

uint64_t disk_errors_of(const World& world) {
    uint64_t errors = 0;
    for (uint32_t i = 0; i < world.servers(); ++i) errors += world.node(i).drive().errors();
    return errors;
}

}  // namespace wavetank
