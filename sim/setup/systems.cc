// Asks for the needs of each part, and removes those that are not met.
#include "sim/setup/systems.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "sim/fault/targets.h"
#include "sim/setup/needs.h"
#include "sim/setup/start.h"

namespace wavetank {

// `name` is a field of the block.
static void leave_out(RequirementKind kind, const char* block, const std::string& name,
                      Setup* setup) {
    setup->system.left_out.push_back(
        {kind, name,
         place_of(*setup, block) + ": the system does not support " + name + "; remove it", true});
}

// A server without a disk cannot survive a crash, so it is paused instead.
static void leave_out_restarts(Setup* setup) {
    std::erase_if(setup->timeline, [](const Step& step) {
        return step.action && (std::holds_alternative<Crash>(*step.action) ||
                               std::holds_alternative<Restart>(*step.action));
    });
    if (!setup->nemesis) return;
    NemesisSetup& nemesis = *setup->nemesis;
    for (uint32_t* weight : {&nemesis.crash, &nemesis.crash_leader, &nemesis.crash_several,
                             &nemesis.crash_loop, &nemesis.lag_disk, &nemesis.old_messages})
        nemesis.pause += std::exchange(*weight, 0);
    nemesis.crash_at_writes = 0;
}

void leave_out_impossible_faults(Setup* setup) {
    if (!setup->is_from_file && !has_disk(setup->system.executable)) leave_out_restarts(setup);
    const Capabilities can = setup->system.can();
    const auto note_if = [setup](bool was_there, const char* name) {
        if (was_there) leave_out(RequirementKind::OfFault, "nemesis", name, setup);
    };
    // A saved scenario of the swarm may come from a release that drew these for every library.
    if (!setup->is_from_file && !can.own_clocks) {
        setup->clocks.clear();
        std::erase_if(setup->timeline, [](const Step& step) {
            return step.action && std::holds_alternative<ChangeClock>(*step.action);
        });
    }
    if (!setup->is_from_file) {
        note_if(!can.hold_ups && std::exchange(setup->hold_ups, {}), "hold_ups");
        note_if(!can.replaces_leaders && std::exchange(setup->liveness.bare_majority_first, false),
                "bare_majority_first");
    }
    if (!setup->nemesis) return;
    NemesisSetup& nemesis = *setup->nemesis;
    for (const NemesisFault& fault : kNemesisFaults) {
        if (first_unmet(needs_of(fault), can))
            note_if(std::exchange(nemesis.*fault.weight, 0) > 0, fault.name);
    }
    note_if(std::exchange(nemesis.crash_at_writes, 0) > 0, "crash_at_writes");
    if (!has_faults(nemesis)) setup->nemesis.reset();
}

const Step* step_with_transfers(const Setup& setup) {
    const auto waits = [](const Expect* question) {
        return question->metric == Metric::TransfersDone && question->min > 0;
    };
    for (const Step& step : setup.timeline) {
        if (std::ranges::any_of(leaves_of(step), waits)) return &step;
        if (!step.action) continue;
        if (std::holds_alternative<TransferLeadership>(*step.action)) return &step;
    }
    return nullptr;
}

void fit_clients_to_store(Setup* setup) {
    if (setup->system.can().uses_our_machine) return;
    WorkloadSetup& workload = setup->workload;
    if (!setup->system.can().serves_clients) {
        workload.clients = workload.readers = 0;
        workload.may_be_unanswered = true;
        return;
    }
    const auto remove = [setup](uint32_t* field, const char* name, bool is_default) {
        if (std::exchange(*field, 0) > 0 && !is_default)
            leave_out(RequirementKind::OfOperation, "clients", name, setup);
    };
    const bool is_usual_mix = workload.mix == OperationMix();
    remove(&workload.mix.append, "append", is_usual_mix);
    remove(&workload.mix.erase, "erase", is_usual_mix);
    const bool gains_cas = setup->system.traits && setup->system.traits->gains_cas;
    if (gains_cas && std::exchange(workload.mix.cas, 0) > 0) {
        setup->system.left_out.push_back(
            {RequirementKind::OfOperation, "cas",
             place_of(*setup, "clients") +
                 ": only the command of --upgrade serves compare-and-set; if that is intended, "
                 "write clients { mix { get: 1 put: 1 } }",
             true});
    }
    if (!setup->system.can().cas) remove(&workload.mix.cas, "cas", is_usual_mix);
    remove(&workload.repeats, "repeats", false);  // the store has no request ids
    if (workload.operation_timeout == WorkloadSetup().operation_timeout) {
        workload.operation_timeout =
            std::max(workload.operation_timeout, setup->system.times.failover * 4);
    }
}

void add_waiting_servers(Setup* setup) {
    if (setup->members || setup->system.is_executable()) return;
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

void leave_out_impossible_parts(Setup* setup) {
    if (setup->nemesis) {
        // The swarm damages only a few disks, because SQLite is slow. A library has other files.
        NemesisSetup& nemesis = *setup->nemesis;
        setup->disk.storage = StorageKind::Sqlite;
        nemesis.rot_disk = std::max(nemesis.rot_disk, nemesis.fail_disk);
        nemesis.fill_disk = std::max(nemesis.fill_disk, nemesis.fail_disk);
        nemesis.lose_disk = std::max(nemesis.lose_disk, nemesis.swap_disk);
    }
    leave_out_impossible_faults(setup);
    const Capabilities can = setup->system.can();
    const auto is_unmet = [&](const Needs& needs) { return first_unmet(needs, can).has_value(); };
    if (is_unmet(needs_of_first_members(*setup))) setup->members.reset();
    // The margins of the timeouts were drawn for Wavetank's own Raft. Another one may also have
    // long timeouts of its own, such as 30 s before it sends a snapshot again.
    setup->liveness.fast_links_and_disks = true;
    setup->liveness.stuck_after =
        kStuckAfter + setup->system.times.start +
        std::max(setup->options.election_timeout_max, setup->system.times.failover) * 10;
    setup->liveness.bare_majority_first = can.replaces_leaders;
    if (!can.sockets) setup->socket_buffer_bytes = kSocketBufferBytes;
    setup->processor.reset();  // a library gets its inputs one by one anyway
    setup->past_entries = 0;
    setup->initial.clear();
    setup->beyond_limit = false;
    std::erase_if(setup->timeline,
                  [&](const Step& step) { return is_unmet(needs_of(step, *setup)); });
    setup->workload.size_may_be_refused = setup->workload.value_bytes > 0;
    // What is left may be calm, but was drawn without time for a first election. Elections can also
    // fail again and again. Then the operations of the recovery are the test.
    if (setup->nemesis) return;
    setup->duration = std::max(setup->duration, setup->options.election_timeout_max * 3);
    setup->workload.may_be_unanswered = true;
}

}  // namespace wavetank
