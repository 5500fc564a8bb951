// Faults of disks. Disks are damaged only on servers with SQLite, and only as far as the cluster
// must survive it (disk_health.h).
#include "sim/fault/nemesis.h"

#include "sim/world/members.h"

namespace wavetank {
namespace {

bool shows_a_term(const Node& node) {
    return node.running() && node.facts().term != Term(0);
}

// True if no other replacement is due, and a server without an old disk can come in. A founder that
// has missed the first election may have no vote yet, so all members must be seen in a term.
bool is_easy_to_replace(const World& world, const Faults& faults) {
    const std::vector<bool> members = members_that_count(world);
    bool has_new_server = world.node(0).capabilities().starts_empty;
    bool has_terms = false;
    for (uint32_t i = 0; i < world.servers(); ++i) has_terms |= shows_a_term(world.node(i));
    for (uint32_t i = 0; i < world.servers(); ++i) {
        if (members[i] && !faults.health().sound(i)) return false;
        if (members[i] && has_terms && !shows_a_term(world.node(i))) return false;
        has_new_server |=
            !members[i] && !world.member_history().was_ordered_out(world.node(i).id());
    }
    return has_new_server && !faults.replacing();
}

}  // namespace

// Does nothing if the fault needs SQLite and no server uses it. For a library, the setup only has
// faults that it can have.
std::function<void()> Nemesis::begin_disk_fault(DiskChangeKind kind) {
    const bool any_storage = kind == DiskChangeKind::Fail || kind == DiskChangeKind::Slow;
    std::vector<uint32_t> servers;
    for (uint32_t i = 0; i < world_.servers(); ++i) {
        const Node& node = world_.node(i);
        if (node.lost_for_good()) continue;
        if (any_storage || node.capabilities().has_files) servers.push_back(i);
    }
    if (servers.empty()) return {};
    const uint32_t target = servers[below(detail(), servers.size())];
    DiskChange change{.kind = kind};
    switch (kind) {
        case DiskChangeKind::Fail:
            return begin_failing_disk(target, some_errors());
        case DiskChangeKind::Fill:
            return begin_failing_disk(target, change);
        case DiskChangeKind::Slow:
            change.write = setup_.slow_write;
            return begin_failing_disk(target, change);
        case DiskChangeKind::Rot:
            change.bits = 1 + static_cast<uint32_t>(below(detail(), 4));
            if (!world_.node(target).capabilities().keeps_damage)
                return begin_changed_bits(target, change);
            if ((detail() & 1) != 0) return begin_recent_damage(target, change);
            return begin_damage(target, change);
        case DiskChangeKind::Misplace:
            change.where =
                (detail() & 1) != 0 ? SimDisk::Misplaced::Nowhere : SimDisk::Misplaced::Elsewhere;
            return begin_damage(target, change);
        case DiskChangeKind::Clone:
            change.from = servers[below(detail(), servers.size())];
            return change.from == target ? std::function<void()>() : begin_damage(target, change);
        case DiskChangeKind::Lose:
            if (!faults_.can_replace(target)) return {};
            if (loses_disks_singly_ && !is_easy_to_replace(world_, faults_)) return {};
            return begin_damage(target, change);
        case DiskChangeKind::LoseLog:
            change.lost = static_cast<LogPart>(below(detail(), 3));
            return begin_damage(target, change);
        case DiskChangeKind::RollBack:
            return begin_roll_back(target);
        default:
            return begin_damage(target, change);
    }
}

EndOfFault Nemesis::change_disk(uint32_t target, const DiskChange& change) {
    const bool clones = change.kind == DiskChangeKind::Clone;
    return drawn_.inject(
        ChangeDisk{change, target_of({target}), clones ? target_of({change.from}) : Target()});
}

// At least one kind of call fails.
DiskChange Nemesis::some_errors() {
    const uint64_t kinds = 1 + below(detail(), 7);
    return {.kind = DiskChangeKind::Fail,
            .errors = {(kinds & 1) != 0, (kinds & 2) != 0, (kinds & 4) != 0}};
}

// A plain commit has two calls; a snapshot or a new file of the log has dozens, and a start of our
// storage even more. A call that a plain commit does not have can wait for a rare commit.
std::function<void()> Nemesis::begin_failing_call(uint32_t target, bool in_write) {
    constexpr uint64_t kCalls[] = {2, 2, 8, 32};
    if (world_.node(target).lost_for_good()) return {};
    DiskChange change = some_errors();
    uint64_t calls = kCalls[below(detail(), std::size(kCalls))];
    const uint64_t bits = detail();
    const bool in_start = !in_write && may_stop({target}) && below(detail(), 3) == 0;
    if (in_start && world_.node(target).capabilities().shows_core) calls *= 2;
    change.errors.only_call = 1 + below(bits, calls);
    const Capabilities& can = world_.node(target).capabilities();
    if (!in_start && can.shows_core && can.has_files && below(detail(), 2) == 0) {
        change.errors = {.write = true, .sync = true, .only_call = 3 + below(bits, calls + 4)};
        change.in_one_commit = true;
    }
    std::function<void()> end = begin_failing_disk(target, change);
    if (end && in_start) drawn_.restart_at_once(target);
    return end;
}

// The server may stop because of this. Its disk is not damaged.
std::function<void()> Nemesis::begin_failing_disk(uint32_t target, const DiskChange& change) {
    if (!may_stop({target})) return {};
    ++stopping_[target];
    return [this, target, mend = change_disk(target, change)] {
        --stopping_[target];
        mend();
        // The server of a library may go on. Then the operator restarts it, or notices nothing.
        // Our own server stops soon after a failed write, and then nobody would start it again.
        const Node& node = world_.node(target);
        const bool stops_soon = node.running() && node.capabilities().shows_core &&
                                node.replica().raft().write_failed();
        if (stops_soon || (node.goes_on_after_error() && (detail() & 1) != 0))
            drawn_.restart_at_once(target);
        drawn_.try_disk(target);
    };
}

// A library's server reads its files when it starts, and must notice the damage then. Nothing is
// lost: the disk has all data again when the fault has ended.
std::function<void()> Nemesis::begin_changed_bits(uint32_t target, const DiskChange& change) {
    std::function<void()> end = begin_failing_disk(target, change);
    if (end) drawn_.restart_at_once(target);
    return end;
}

bool Nemesis::may_damage(uint32_t target) const {
    return may_stop({target}) && (setup_.beyond_limit || faults_.health().may_lose(target));
}

std::function<void()> Nemesis::begin_damage(uint32_t target, const DiskChange& change) {
    if (!may_damage(target)) return {};
    ++stopping_[target];
    change_disk(target, change);
    return [this, target] {
        --stopping_[target];
        drawn_.try_disk(target);
    };
}

// Changes one of the last entries, and restarts the server before a seal or a snapshot can follow.
std::function<void()> Nemesis::begin_recent_damage(uint32_t target, DiskChange change) {
    const MemoryStorage& disk = world_.node(target).storage();
    const uint64_t entries = disk.last_index().value() - disk.base().index.value();
    if (entries == 0) return begin_damage(target, change);
    const uint64_t back = below(detail(), std::min<uint64_t>(entries, 8));
    change.place.entry = LogIndex(disk.last_index().value() - back);
    std::function<void()> end = begin_damage(target, change);
    if (end) drawn_.restart_at_once(target);
    return end;
}

// Copies the disk at the start of the fault, and restores the copy at the end. The server cannot
// notice this, but the operator knows.
std::function<void()> Nemesis::begin_roll_back(uint32_t target) {
    if (!may_damage(target)) return {};
    change_disk(target, {.kind = DiskChangeKind::Save});
    return [this, target] {
        if (!may_damage(target)) return;
        count(entry_of(NemesisKind::RollBackDisk));
        change_disk(target, {.kind = DiskChangeKind::RollBack});
        drawn_.try_disk(target);
    };
}

// Somebody starts the server with an empty disk, or with an old image of its virtual machine, and
// does not replace it. This must do no harm if the others have all that it had, and if it forgets
// no vote.
std::function<void()> Nemesis::begin_swap(uint32_t target) {
    // After a copy most oracles are off, so half of the runs have no copies.
    const bool with_copies = (world_.chance().draw(ChanceKind::SwapWithCopies, 0, 0) & 1) != 0;
    const bool by_copy = below(detail(), 4) != 0 && with_copies;
    if (by_copy) change_disk(target, {.kind = DiskChangeKind::Save});
    // An older copy may also have members of which the server alone is a majority.
    const auto kept = [this, target] {
        const MemoryStorage& disk = world_.node(target).storage();
        return std::pair(disk.hard_state(), disk.configuration().configuration);
    };
    return [this, target, by_copy, kept, before = kept()] {
        if ((by_copy && kept() != before) || !may_stop({target}) ||
            !faults_.health().may_swap(target))
            return;
        count(entry_of(NemesisKind::SwapDisk));
        drawn_.inject(SwapDisk{target_of({target}), by_copy});
    };
}

}  // namespace wavetank
