// Disk faults: stalls, errors, damage, older copies and lost disks, and how the operator handles
// them.
#include "sim/fault/faults.h"

namespace wavetank {
namespace {

// True for faults that last until a Mend.
bool lasts(DiskChangeKind kind, const Capabilities& capabilities) {
    return kind == DiskChangeKind::Fail || kind == DiskChangeKind::Fill ||
           kind == DiskChangeKind::Slow ||
           (!capabilities.keeps_damage && kind == DiskChangeKind::Rot);
}

}  // namespace

void Faults::act(const WipeDisk& wipe) {
    const auto targets = resolve(wipe.target);
    trace_step({FaultEvent::WipeDisk}, "disk emptied on", targets);
    const std::vector<bool> members = members_that_count(world_);
    bool any = false;
    for (const uint32_t position : targets) {
        if (world_.node(position).running() || (members[position] && !wipe.members_too)) continue;
        any = true;
        world_.wipe(position, wipe.create);
    }
    if (!any) {
        report(wipe.target, wipe.members_too
                                ? "none of these servers is down"
                                : "none of these servers is down and outside the cluster");
    }
}

void Faults::act(const StallDisk& stall) {
    const auto targets = resolve(stall.target);
    trace_step({FaultEvent::StallDisk}, "disk hangs on", targets);
    Ongoing stalls;
    for (const uint32_t position : targets) stalls.push_back(ongoing_.stall_disk(position));
    end_after(stall.release_after, std::move(stalls));
}

void Faults::act(const ReleaseDisk& release) {
    bool any = false;
    for (const uint32_t position : resolve(release.target)) any |= ongoing_.release_disk(position);
    if (!any) report(release.target, "none of these disks hangs");
}

void Faults::act(const ChangeDisk& change) {
    const auto targets = resolve(change.target);
    trace_step({FaultEvent::ChangeDisk, static_cast<uint64_t>(change.change.kind)},
               facts_of(change.change.kind).words, targets);
    DiskChange what = change.change;
    if (what.kind == DiskChangeKind::Clone) {
        const auto from = resolve(change.from);
        if (from.empty()) return;
        what.from = from.front();
    }
    const bool mends = what.kind == DiskChangeKind::Mend;
    bool any = false;
    Ongoing disturbances;
    for (const uint32_t position : targets) {
        any |= mends ? ongoing_.mend_disk(position) : can_change(position, what);
        if (mends || !can_change(position, what)) continue;
        disks_changed_ = true;
        if (lasts(what.kind, world_.node(position).capabilities())) {
            disturbances.push_back(ongoing_.disturb_disk(position, what));
        } else if (const auto error = change_disk(position, what)) {
            if (change.target.may_be_nobody) {
                report(true, error->message);
            } else if (problem_.empty()) {
                problem_ = error->message;
            }
        }
    }
    if (!any) {
        report(change.target,
               mends ? "none of these disks fails, is full or slow"
                     : "none of these servers stores its data in SQLite on its own disk");
    }
    end_after(change.mend_after, std::move(disturbances));
}

bool Faults::can_change(uint32_t position, const DiskChange& change) const {
    const bool clone = change.kind == DiskChangeKind::Clone;
    if (clone && (change.from == position || !world_.node(change.from).capabilities().has_files)) {
        return false;
    }
    return world_.node(position).capabilities().has_files || !needs_sqlite(change);
}

std::optional<Error> Faults::change_disk(uint32_t position, const DiskChange& change) {
    if (!can_change(position, change)) return std::nullopt;
    disks_changed_ = true;
    if (change.kind == DiskChangeKind::Mend) {
        ongoing_.mend_disk(position);
        return std::nullopt;
    }
    if (auto error = world_.change_disk(position, change)) return error;
    if (facts_of(change.kind).may_damage) health_.tampered(position);
    return std::nullopt;
}

void Faults::act(const ReplaceServer& replace) {
    const auto targets = resolve(replace.target);
    trace_step({FaultEvent::ReplaceServer}, "the operator replaces", targets);
    disks_changed_ = true;
    for (const uint32_t position : targets) replacements_.begin(position);
}

void Faults::act(const SwapDisk& swap) {
    for (const uint32_t position : resolve(swap.target)) {
        const MemoryStorage& now = world_.node(position).storage();
        const MemoryStorage& copy = world_.node(position).saved_storage();
        // A server can notice that it has lost entries, but not a vote or a configuration.
        const bool noticed =
            copy.hard_state() == now.hard_state() &&
            copy.configuration().configuration == now.configuration().configuration;
        const std::string server = "server " + std::to_string(position + 1);
        if (swap.older_copy && !noticed) {
            report(
                swap.target,
                "save_disk has made no copy with the present term, vote and members of " + server);
        } else if (!health_.untouched()) {
            report(swap.target, "no disk can be swapped after one was damaged or lost");
        } else if (!health_.may_swap(position)) {
            report(swap.target, "too few other servers have a vote and all entries of " + server);
        } else {
            swap_disk(position, swap.older_copy, swap.create);
        }
    }
}

void Faults::swap_disk(uint32_t position, bool by_copy, bool create) {
    health_.swapped(position);
    world_.crash(position);
    if (by_copy) {
        (void)change_disk(position, {.kind = DiskChangeKind::Restore, .loses_nothing = true});
    } else {
        world_.wipe(position, create);
    }
    try_disk(position);
}

void Faults::start_new_cluster() {
    health_.forget();
    replacements_.forget();
    for (const uint32_t position : all()) ongoing_.restart(position);
}

void Faults::try_disk(uint32_t position, const std::function<void(const Action&)>& take) {
    if (ongoing_.keep_down(position)) return;
    const Node& node = world_.node(position);
    const Target target = target_of({position});
    if (!health_.sound(position) && node.running()) take(Crash{target});
    if (!node.running()) take(Restart{target});
    if (node.disk_state() != DiskState::Sound) take(ReplaceServer{target});
}

// Restarts all servers whose disks may be damaged, so that the damage is found now, and those of a
// library that have gone on after an error.
void Faults::end_disk_faults() {
    for (const uint32_t position : all()) {
        (void)change_disk(position, {.kind = DiskChangeKind::Mend});
        const bool goes_on = world_.node(position).goes_on_after_error();
        if (goes_on || !health_.sound(position)) world_.crash(position);
    }
}

}  // namespace wavetank
