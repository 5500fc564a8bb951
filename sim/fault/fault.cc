// The special members of Action.
#include "sim/fault/fault.h"

namespace wavetank {

Action::Action() = default;
Action::Action(const Action& other) = default;
Action::Action(Action&& other) noexcept = default;
Action& Action::operator=(const Action& other) = default;
Action& Action::operator=(Action&& other) noexcept = default;
Action::~Action() = default;

namespace {

template <class... Kinds>
bool is_one_of(const Action& action) {
    return (std::holds_alternative<Kinds>(action) || ...);
}

}  // namespace

KvCommand command_of(const Invoke& invoke) {
    const KvFunction function = invoke.read       ? KvFunction::Get
                                : invoke.expected ? KvFunction::CompareAndSet
                                                  : KvFunction::Put;
    return {function, invoke.key.value(), invoke.value.value_or(""), invoke.expected.value_or("")};
}

FaultRole fault_role_of(const Action& action) {
    using enum FaultRole;
    if (const auto* links = std::get_if<ChangeLinks>(&action)) {
        return links->change == LinkChange::Restore || links->change == LinkChange::Release
                   ? Ends
                   : Begins;
    }
    if (const auto* disk = std::get_if<ChangeDisk>(&action)) {
        if (disk->change.kind == DiskChangeKind::Save) return None;
        return disk->change.kind == DiskChangeKind::Mend ? Ends : Begins;
    }
    if (const auto* run = std::get_if<RunCommand>(&action)) return run->fault ? Begins : None;
    if (is_one_of<Restart, Resume, HealNetwork, ReleaseDisk>(action)) return Ends;
    return is_one_of<Crash, Pause, Partition, ChangeClock, WipeDisk, StallDisk, SwapDisk,
                     RestoreBackup, Recover>(action)
               ? Begins
               : None;
}

std::optional<Duration> planned_span_of(const Action& action) {
    if (const auto* crash = std::get_if<Crash>(&action)) return crash->restart_after;
    if (const auto* pause = std::get_if<Pause>(&action)) return pause->resume_after;
    if (const auto* partition = std::get_if<Partition>(&action)) return partition->heal_after;
    if (const auto* links = std::get_if<ChangeLinks>(&action)) return links->lasts;
    if (const auto* stall = std::get_if<StallDisk>(&action)) return stall->release_after;
    if (const auto* disk = std::get_if<ChangeDisk>(&action)) return disk->mend_after;
    const auto* clock = std::get_if<ChangeClock>(&action);
    if (clock == nullptr) return std::nullopt;
    return clock->strobe       ? clock->strobe->lasts
           : clock->freeze_for ? clock->freeze_for
                               : clock->drift_for;
}

}  // namespace wavetank
