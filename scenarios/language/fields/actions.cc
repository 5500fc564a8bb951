// The table of all actions: the name in the file, the initial value, the fields, and the rules
// between fields.
#include "scenarios/language/fields/actions.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "core/config/fields.h"
#include "scenarios/language/fields/measure_fields.h"
#include "scenarios/language/fields/names.h"
#include "scenarios/language/fields/values.h"
#include "timeline.pb.h"

namespace wavetank {
namespace {

struct NamedAction {
    const char* name;
    const char* words;
    Action initial;
};
ChangeLinks links(LinkChange change) {
    return {.change = change, .from = {}, .to = {}, .quality = {}};
}
std::vector<NamedAction> with_disk_changes(std::vector<NamedAction> actions) {
    for (const DiskChangeFacts& facts : kDiskChanges) {
        actions.push_back({facts.name, facts.request, ChangeDisk{.change = {.kind = facts.kind}}});
    }
    return actions;
}
const std::vector<NamedAction>& all_actions() {
    static const std::vector<NamedAction> kActions = with_disk_changes({
        {"crash", "crash {target}", Crash{}},
        {"restart", "restart {target}", Restart{}},
        {"pause", "pause {target}", Pause{}},
        {"resume", "resume {target}", Resume{}},
        {"campaign", "let {target} campaign", StartCampaign{}},
        {"partition", "partition the network", Partition{}},
        {"cut", "cut the links from {from} to {to}", links(LinkChange::Cut)},
        {"restore", "restore the links from {from} to {to}", links(LinkChange::Restore)},
        {"clog", "clog the links from {from} to {to}", links(LinkChange::Clog)},
        {"release", "release the links from {from} to {to}", links(LinkChange::Release)},
        {"set_quality", "change the links from {from} to {to}", links(LinkChange::Quality)},
        {"heal_network", "heal the network", HealNetwork{}},
        {"change_clock", "change the clock of {target}", ChangeClock{}},
        {"change_members", "ask the leader to change the members", ChangeMembership{}},
        {"transfer", "ask the leader to transfer the leadership", TransferLeadership{}},
        {"take_snapshot", "take a snapshot on {target}", TakeSnapshot{}},
        {"wipe_disk", "wipe the disk of {target}", WipeDisk{}},
        {"stall_disk", "stall the disk of {target}", StallDisk{}},
        {"release_disk", "release the disk of {target}", ReleaseDisk{}},
        {"swap_disk", "swap the disk of {target}", SwapDisk{}},
        {"replace_server", "let the operator replace {target}", ReplaceServer{}},
        {"backup", "make a backup", MakeBackup{}},
        {"restore_backup", "restore the backup into a new cluster", RestoreBackup{}},
        {"recover", "make a new cluster of {target} alone", Recover{}},
        {"run", "run a command", RunCommand{}},
        {"invoke", "invoke extra operations", Invoke{}},
        {"stop_clients", "stop the clients", RunClients{false}},
        {"start_clients", "let the clients go on", RunClients{true}},
        {"stop_nemesis", "end the random faults", RunNemesis{false}},
        {"start_nemesis", "let the random faults go on", RunNemesis{true}},
        {"mark", "set the mark", Mark{}},
        {"measure", "measure the time since the mark", MeasureFigure{}},
        {"expect", "expect", Expect{}},
        {"always", "expect from now on", Always{}},
        {"choose", "choose {target}", Choose{}},
    });
    return kActions;
}

// Distinguishes the actions that share a type.
int kind_of(const Action& action) {
    if (const auto* change = std::get_if<ChangeLinks>(&action)) return int(change->change);
    if (const auto* change = std::get_if<ChangeDisk>(&action)) return int(change->change.kind);
    if (const auto* clients = std::get_if<RunClients>(&action)) return int(clients->run);
    if (const auto* nemesis = std::get_if<RunNemesis>(&action)) return int(nemesis->run);
    return 0;
}

// The value of an action before its fields are read.
Action initial_of(const NamedAction& action, const LinkQuality& network) {
    Action initial = action.initial;
    if (auto* change = std::get_if<ChangeLinks>(&initial)) change->quality = network;
    return initial;
}

}  // namespace

// --- Fields ---

template <class Fields, class Nothing>
requires std::is_empty_v<Nothing>
void list_fields(const Fields&, const Nothing&) {}
template <class Fields>
void list_fields(const Fields&, const RunClients&) {}
template <class Fields>
void list_fields(const Fields&, const RunNemesis&) {}

// Several actions share this type. Each uses only the fields that its message in the schema has.
template <class Fields>
void list_fields(const Fields& f, const ChangeDisk& of) {
    const auto change = [](auto member) { return inside(&ChangeDisk::change, member); };
    const auto error = [&](auto member) { return inside(change(&DiskChange::errors), member); };
    const auto place = [&](auto member) { return inside(change(&DiskChange::place), member); };
    f("target", &ChangeDisk::target);
    f("from", &ChangeDisk::from);
    if (of.change.kind == DiskChangeKind::Fail) {
        f("read", error(&SimDisk::Errors::read));
        f("write", error(&SimDisk::Errors::write));
        f("sync", error(&SimDisk::Errors::sync));
        f("open", error(&SimDisk::Errors::open));
        f("remove", error(&SimDisk::Errors::remove));
        f("only_call", error(&SimDisk::Errors::only_call));
        f("in_one_commit", change(&DiskChange::in_one_commit));
    } else {
        f("write", change(&DiskChange::write));
    }
    f("bytes_per_second", change(&DiskChange::bytes_per_second));
    f("bits", change(&DiskChange::bits));
    f("file", place(&RotPlace::file));
    f("offset", place(&RotPlace::offset));
    f("entry", place(&RotPlace::entry));
    f("where", change(&DiskChange::where));
    f("part", change(&DiskChange::lost));
    f("mend_after", &ChangeDisk::mend_after);
}

// --- Rules between fields ---

inline void check_fields(const Block& block, Partition* partition) {
    const PartitionShape shape = partition->shape;
    const bool required = shape == PartitionShape::Isolate || shape == PartitionShape::Split ||
                          shape == PartitionShape::Mute || shape == PartitionShape::Deaf;
    const std::string name = block.enumerator("shape");
    if (required && !block.has("target")) {
        block.error(
            fmt::format("a partition of shape {} needs a target; add for example target {{ "
                        "leader: true }}",
                        name));
    } else if (!required && shape != PartitionShape::Bridge && block.has("target")) {
        block.error("target",
                    fmt::format("a partition of shape {} takes no target; remove it", name));
    }
    if (partition->cut_clients && !required) {
        block.error("cut_clients", fmt::format("cut_clients does nothing with shape {}; it is for "
                                               "ISOLATE, SPLIT, MUTE and DEAF",
                                               name));
    }
}

inline void check_fields(const Block& block, ChangeClock* change) {
    if (change->strobe && change->freeze_for) {
        block.error("strobe", "a clock cannot stand still and strobe; give freeze_for or strobe");
    }
    if (!change->step && !change->drift_ppm && !change->freeze_for && !change->strobe) {
        block.error("change_clock changes nothing; give step, drift_ppm, freeze_for or strobe");
    }
}

inline void check_fields(const Block& block, ChangeMembership* change) {
    read_witnesses(block, "set", &change->witnesses);
    const bool changes = block.has("add") || block.has("remove");
    if (!change->set && !changes) {
        block.error("change_members changes nothing; give set, add or remove");
    }
    if (change->set && changes) {
        block.error(block.has("add") ? "add" : "remove",
                    "set says who the members are, so nobody can be added or removed; keep one of "
                    "them");
    }
    if (block.has("as") && !block.has("add")) {
        block.error("as", "as says what those are who are added; give add, or remove as");
    }
    const auto& removed = change->remove.servers;
    for (const ServerId server : change->add.servers) {
        if (std::find(removed.begin(), removed.end(), server) == removed.end()) continue;
        block.error("remove",
                    fmt::format("server {} is added and removed; use two steps, or one of them",
                                server.value()));
    }
}

inline void check_fields(const Block& block, ChangeDisk* change) {
    const DiskChange& what = change->change;
    if (what.kind == DiskChangeKind::Fail && !what.errors.any()) {
        block.error("fail_disk fails nothing; give read: true, write: true or sync: true");
    }
    if (what.kind == DiskChangeKind::Slow && !what.write && what.bytes_per_second == 0) {
        block.error("slow_disk slows nothing down; give write or bytes_per_second");
    }
    if (what.place.offset && !what.place.file) {
        block.error("offset", "offset is a place in a file; give file: DATABASE or file: WAL");
    }
    if (what.place.entry && what.place.file) {
        block.error("entry", "entry and file both say where; keep one of them");
    }
}

inline void check_fields(const Block& block, SwapDisk* swap) {
    if (!swap->create || !swap->older_copy) return;
    block.error("create", "create makes an empty disk, not an older copy; keep one of them");
}

inline void check_fields(const Block& block, Recover* recover) {
    const Target& target = recover->target;
    const bool counted =
        target.kind == TargetKind::Random || target.kind == TargetKind::RandomFollowers;
    const bool one = target.kind == TargetKind::Leader || target.kind == TargetKind::Named ||
                     (counted && target.count == 1) ||
                     (target.kind == TargetKind::Servers && target.servers.size() <= 1);
    if (!one) block.error("target", "recover needs one server, such as target { servers: 1 }");
}

inline void check_fields(const Block& block, RunCommand* run) {
    const std::string role = block.chosen("role");
    if (role.empty()) {
        block.missing("run has no command; add setup, workload, fault or check");
    } else if (run->command().empty()) {
        block.error(role.c_str(), fmt::format("{} is empty; give a command", role));
    } else if (run->fault && (block.has("removes") || run->restores)) {
        block.error("fault", "a fault may fail, so it cannot remove or restore; make it a setup");
    }
}

inline void check_fields(const Block& block, Choose* choose) {
    if (!choose->target.name.empty()) return;
    block.error("target", "choose only gives a name; add name: \"...\" to its target");
}

inline void check_fields(const Block& block, Always* always) {
    require_true(block, "also_in_recovery");
    if (block.has("until") && always->until.empty()) {
        block.error("until", "until is empty; give the label of a later step");
    }
}

inline void check_fields(const Block& block, Invoke* invoke) {
    if (invoke->read && (!invoke->key || invoke->value || invoke->expected)) {
        block.error("read",
                    "a read has only a key; value and expected are for writes, and no step checks "
                    "what a read returns");
    } else if (!invoke->read && invoke->key.has_value() != invoke->value.has_value()) {
        block.error(invoke->key ? "key" : "value", "a put needs key and value; give both, or none");
    } else if (invoke->expected && !invoke->key) {
        block.error("expected", "a compare-and-set needs key and value, too");
    }
    if (invoke->once && invoke->stick) block.error("stick", "once asks only one server anyway");
    if (!invoke->concurrent || invoke->count <= Invoke::kConcurrentMax) return;
    block.error("count", fmt::format("at most {} operations can be invoked at the same time; use "
                                     "fewer, or concurrent: false",
                                     Invoke::kConcurrentMax));
}

namespace {

// Reports an error if a target contains a server without the storage that the action needs.
void check_storage(const Block& block, const char* field, const Target& target,
                   const NeededStorage& needed, const std::set<ServerId>& suitable) {
    for (const ServerId server : target.servers) {
        if (suitable.contains(server)) continue;
        block.error(field, fmt::format("{} is for servers with {}, and server {} has none; give it "
                                       "a server_disk with storage: {}",
                                       block.name(), needed.words, server.value(), needed.name));
    }
}

// Rules that depend on the rest of the scenario.
void check_setup(const Block& block, const Action& action, const Setup& setup) {
    if (std::holds_alternative<StartCampaign>(action) &&
        setup.options.lease_duration > Duration()) {
        block.error(
            "campaign moves clocks, on which leases rely; remove lease_duration, or use transfer");
    }
    if (const auto* wipe = std::get_if<WipeDisk>(&action)) {
        if (!wipe->members_too || setup.beyond_limit) return;
        block.error("members_too",
                    "members that forget what they have promised are more than a cluster can "
                    "survive; say beyond_limit: true, or remove them first");
    }
    const auto* change = std::get_if<ChangeDisk>(&action);
    if (change == nullptr || !needs_sqlite(change->change)) return;
    const bool of_log = change->change.kind == DiskChangeKind::LoseLog;
    const NeededStorage& needed = of_log ? kNeedsLogFiles : kNeedsSqlite;
    const std::set<ServerId> suitable = servers_with(needed, setup);
    if (suitable.empty()) {
        block.error(no_server_with(needed, block.name()));
        return;
    }
    check_storage(block, "target", change->target, needed, suitable);
    if (change->change.kind == DiskChangeKind::Clone) {
        check_storage(block, "from", change->from, needed, suitable);
    }
}

}  // namespace

std::string no_server_with(const NeededStorage& needed, std::string_view fault) {
    return fmt::format("{} is for servers with {}, and there are none; give disk {{ storage: {} }}",
                       fault, needed.words, needed.name);
}

std::set<ServerId> servers_with(const NeededStorage& needed, const Setup& setup) {
    std::set<ServerId> servers;
    for (uint32_t i = 1; i <= setup.servers; ++i) {
        StorageKind storage = setup.disk.storage;
        for (const DiskSetup& disk : setup.disks) {
            if (disk.server == ServerId(i)) storage = disk.quality.storage;
        }
        const bool suits = storage == StorageKind::LogFiles || storage == needed.kind;
        if (suits) servers.insert(ServerId(i));
    }
    return servers;
}

std::optional<Action> read_action(const Block& step, const Setup& setup) {
    const std::string name = step.chosen("action");
    for (const NamedAction& known : all_actions()) {
        if (name != known.name) continue;
        const Block block = step.child(known.name);
        Action action = initial_of(known, setup.network);
        std::visit([&](auto& fields) { read_fields(block, &fields); }, action);
        check_setup(block, action, setup);
        return action;
    }
    return std::nullopt;  // for `wait`
}

PrintedAction print_action(const Action& action, const LinkQuality& network) {
    for (const NamedAction& known : all_actions()) {
        const bool same = known.initial.index() == action.index();
        if (!same || kind_of(known.initial) != kind_of(action)) continue;
        const Action usual = initial_of(known, network);
        const Schema& schema =
            *scenario::Step::descriptor()->FindFieldByName(known.name)->message_type();
        PrintedAction printed = std::visit(
            [&]<class Fields>(const Fields& fields) {
                return PrintedAction{known.name, known.words,
                                     print_fields(fields, std::get<Fields>(usual), schema)};
            },
            action);
        const auto* change = std::get_if<ChangeMembership>(&action);
        if (change != nullptr && change->set) {
            print_witnesses(&printed.block, "set", *change->set, change->witnesses);
        }
        return printed;
    }
    return {"wait", "go on", {}};
}

}  // namespace wavetank
