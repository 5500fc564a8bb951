// Lists what is only for our own core.
#include "sim/setup/systems.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <variant>

#include "sim/fault/targets.h"
#include "sim/setup/start.h"

namespace wavetank {
namespace {

std::string need_of(const ServerQuestion& question, const SystemSetup& system) {
    using Kind = ServerQuestion::Kind;
    if (question.is_about_key()) return "servers that show their keys";
    if (question.kind == Kind::Follows) return "servers that show whom they take for the leader";
    const auto is_about = [&](ServerState state) {
        return question.kind != Kind::Number && question.state == state;
    };
    if (is_about(ServerState::Learner)) return "learners";
    const bool of_process =
        is_about(ServerState::Up) || is_about(ServerState::Down) || is_about(ServerState::Paused);
    const TargetKind who = question.target.kind;
    const bool needs_state =
        !of_process || who == TargetKind::Leader || who == TargetKind::Followers;
    return system.is_store && needs_state ? "servers that show their state" : "";
}

std::string need_of(const Expect& question, const SystemSetup& system) {
    if (question.of) return need_of(*question.of, system);
    switch (question.metric) {
        case Metric::ChangesDone:
        case Metric::ServersReplaced:
            return system.takes_orders ? "" : "membership changes";
        case Metric::TransfersDone:
            return system.takes_orders ? "" : "leadership transfers";
        case Metric::SnapshotsTaken:
        case Metric::SnapshotsInstalled:
        case Metric::LogEntries:
            return system.takes_orders ? "" : "snapshots";
        case Metric::Learners:
            return "learners";
        case Metric::Joint:
            return "joint configurations";
        case Metric::LeaseReads:
            return "lease reads";
        case Metric::DiskStops:
        case Metric::DisksRefused:
            return system.handles_disk_errors ? "" : "disk errors";
        case Metric::NeedOperator:
            return "disk faults";
        case Metric::Leader:
        case Metric::Leaders:
        case Metric::Voters:
        case Metric::HighestTerm:
        case Metric::Commit:
        case Metric::Behind:
            return system.is_store ? "servers that show their state" : "";
        default:
            return "";
    }
}

std::string need_of(const DiskChange& change, const SystemSetup& system) {
    switch (change.kind) {
        case DiskChangeKind::Slow:
        case DiskChangeKind::Mend:
            return "";
        case DiskChangeKind::Fail:
        case DiskChangeKind::Fill:
            return system.handles_disk_errors ? "" : "disk errors";
        case DiskChangeKind::Rot:
            if (change.place.file || change.place.entry) return "the files of our own servers";
            return system.handles_disk_damage ? "" : "damaged disks";
        case DiskChangeKind::Lose:
            return system.takes_orders ? "" : "membership changes";
        default:
            return "disks that lose data";
    }
}

std::string need_of(const Action& action, const SystemSetup& system) {
    if (const Expect* question = question_of(action)) return need_of(*question, system);
    if (const auto* change = std::get_if<ChangeMembership>(&action)) {
        if (!system.takes_orders) return "membership changes";
        return change->as == MemberKind::Learner ? "learners" : "";
    }
    if (std::holds_alternative<TransferLeadership>(action)) {
        return system.takes_orders ? "" : "leadership transfers";
    }
    if (std::holds_alternative<TakeSnapshot>(action)) return system.takes_orders ? "" : "snapshots";
    if (std::holds_alternative<ReplaceServer>(action)) {
        return system.takes_orders ? "" : "membership changes";
    }
    if (std::holds_alternative<WipeDisk>(action) || std::holds_alternative<SwapDisk>(action)) {
        return "servers that start with an empty disk";
    }
    if (std::holds_alternative<MakeBackup>(action) ||
        std::holds_alternative<RestoreBackup>(action) || std::holds_alternative<Recover>(action)) {
        return "backups and recovery";
    }
    const auto* disk = std::get_if<ChangeDisk>(&action);
    return disk != nullptr ? need_of(disk->change, system) : "";
}

std::string need_of(const Step& step, const SystemSetup& system) {
    std::string need = step.action ? need_of(*step.action, system) : "";
    return need.empty() && step.when ? need_of(*step.when, system) : need;
}

std::string with_label(const std::string& need, const Step& step) {
    return step.label.empty() ? need : fmt::format("{} ({})", need, step.label);
}

bool is_possible(const NemesisFault& fault, const SystemSetup& system) {
    if (fault.of == NemesisClass::Request) return system.takes_orders;
    if (fault.disk_change) return need_of(DiskChange{.kind = *fault.disk_change}, system).empty();
    return fault.kind != NemesisKind::SwapDisk;
}

// A library only knows how many servers the cluster begins with.
bool has_other_members(const Setup& setup) {
    if (!setup.members) return false;
    const Configuration members(*setup.members);
    const bool first_ones =
        members.learners().empty() && members.voters().back().value() == members.voters().size();
    return !setup.system.takes_orders || !first_ones;
}

}  // namespace

std::string needs_own_core(const Setup& setup) {
    if (setup.judged_by_log) return "an application other than the key-value store";
    if (has_witnesses(setup)) return "witnesses";
    if (has_other_members(setup)) {
        return "other members than the first servers";
    }
    if (setup.past_entries > 0 || !setup.initial.empty()) return "a log from before the run";
    if (setup.beyond_limit) return "disk faults";
    const auto destroys = [](const DiskSetup& own) { return !own.quality.powersafe_overwrite; };
    if (!setup.disk.powersafe_overwrite || std::ranges::any_of(setup.disks, destroys)) {
        return "a disk without powersafe overwrite";
    }
    if (!setup.nemesis && !setup.system.faults_left_out.empty()) {
        return "the random fault " + setup.system.faults_left_out.front();
    }
    for (const Step& step : setup.timeline) {
        const std::string need = need_of(step, setup.system);
        if (!need.empty()) return with_label(need, step);
    }
    return "";
}

std::string needs_for_single_servers(const Setup& setup) {
    const bool has_keys = setup.workload.commands.empty() || setup.workload.for_key_value;
    for (const Step& step : setup.timeline) {
        const auto* invoke = step.action ? std::get_if<Invoke>(&*step.action) : nullptr;
        bool needs_keys = invoke != nullptr && invoke->key;
        for (const Expect* question : questions_of(step)) {
            if (!question->of) continue;
            needs_keys |= question->of->is_about_key();
            const std::string need = setup.system.empty() ? "" : need_of(*question, setup.system);
            if (!need.empty()) return with_label(need, step);
        }
        if (needs_keys && !has_keys) return with_label("the key-value store", step);
    }
    return "";
}

void without_own_faults(Setup* setup) {
    if (!setup->nemesis) return;
    NemesisSetup& nemesis = *setup->nemesis;
    const auto leave_out = [setup](uint32_t* weight, const char* name) {
        if (std::exchange(*weight, 0) > 0) setup->system.faults_left_out.emplace_back(name);
    };
    for (const NemesisFault& fault : kNemesisFaults) {
        if (!is_possible(fault, setup->system)) leave_out(&(nemesis.*fault.weight), fault.name);
    }
    leave_out(&nemesis.crash_at_writes, "crash_at_writes");
    if (!has_faults(nemesis)) setup->nemesis.reset();
}

const Step* step_with_transfers(const Setup& setup) {
    const auto waits = [](const Expect* question) {
        return question != nullptr && question->metric == Metric::TransfersDone &&
               question->min > 0;
    };
    for (const Step& step : setup.timeline) {
        if (step.when && waits(&*step.when)) return &step;
        if (!step.action) continue;
        if (std::holds_alternative<TransferLeadership>(*step.action)) return &step;
        if (waits(question_of(*step.action))) return &step;
    }
    return nullptr;
}

void fit_clients_to_store(Setup* setup) {
    if (!setup->system.is_store) return;
    setup->workload.mix.append = setup->workload.mix.erase = 0;
    setup->workload.repeats = 0;  // the store has no request ids
}

void add_waiting_servers(Setup* setup) {
    if (setup->members) return;
    uint32_t lost = setup->nemesis && setup->nemesis->lose_disk > 0 ? 1 : 0;
    for (const Step& step : setup->timeline) {
        if (!step.action) continue;
        const auto* disk = std::get_if<ChangeDisk>(&*step.action);
        const bool loses = disk != nullptr && disk->change.kind == DiskChangeKind::Lose;
        if (loses || std::holds_alternative<ReplaceServer>(*step.action)) ++lost;
    }
    if (lost == 0) return;
    setup->members = initial_members(*setup).members();
    setup->servers += lost;
}

void without_own_parts(Setup* setup) {
    if (setup->nemesis) {
        // The swarm damages only a few disks, because SQLite is slow. A library has other files.
        NemesisSetup& nemesis = *setup->nemesis;
        setup->disk.storage = StorageKind::Sqlite;
        nemesis.rot_disk = std::max(nemesis.rot_disk, nemesis.fail_disk);
        nemesis.lose_disk = std::max(nemesis.lose_disk, nemesis.swap_disk);
    }
    without_own_faults(setup);
    if (has_other_members(*setup)) setup->members.reset();
    setup->processor.reset();  // a library gets its inputs one by one anyway
    setup->past_entries = 0;
    setup->initial.clear();
    setup->beyond_limit = false;
    std::erase_if(setup->timeline,
                  [setup](const Step& step) { return !need_of(step, setup->system).empty(); });
    setup->system.faults_left_out.clear();  // nobody has asked for them
    // What is left may be calm, but was drawn without time for a first election. Elections can also
    // fail again and again. Then the operations of the recovery are the test.
    if (setup->nemesis) return;
    setup->duration = std::max(setup->duration, setup->options.election_timeout_max * 3);
    setup->workload.may_be_unanswered = true;
}

}  // namespace wavetank
