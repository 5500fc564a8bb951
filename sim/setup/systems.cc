// Asks for the needs of each part, and removes those that are not met.
#include "sim/setup/systems.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "sim/fault/targets.h"
#include "sim/setup/needs.h"
#include "sim/setup/start.h"

namespace wavetank {

// A saved scenario of the swarm may come from a release that drew these for every library.
static void leave_out_drawn_faults(Setup* setup) {
    const Capabilities can = setup->system.can();
    std::vector<std::string>& names = setup->system.faults_left_out;
    const auto changes_clock = [](const Step& step) {
        return step.action && std::holds_alternative<ChangeClock>(*step.action);
    };
    if (!can.own_clocks &&
        std::exchange(setup->clocks, {}).size() + std::erase_if(setup->timeline, changes_clock) > 0)
        names.emplace_back("clock");
    if (!can.hold_ups && std::exchange(setup->hold_ups, {})) names.emplace_back("hold_ups");
    if (!can.replaces_leaders && std::exchange(setup->liveness.bare_majority_first, false))
        names.emplace_back("bare_majority_first");
}

void leave_out_impossible_faults(Setup* setup) {
    if (!setup->is_from_file) leave_out_drawn_faults(setup);
    if (!setup->nemesis) return;
    NemesisSetup& nemesis = *setup->nemesis;
    const auto leave_out = [setup](uint32_t* weight, const char* name) {
        if (std::exchange(*weight, 0) > 0) setup->system.faults_left_out.emplace_back(name);
    };
    for (const NemesisFault& fault : kNemesisFaults) {
        if (first_unmet(needs_of(fault), setup->system.can()))
            leave_out(&(nemesis.*fault.weight), fault.name);
    }
    leave_out(&nemesis.crash_at_writes, "crash_at_writes");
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

void leave_out_impossible_parts(Setup* setup) {
    if (setup->nemesis) {
        // The swarm damages only a few disks, because SQLite is slow. A library has other files.
        NemesisSetup& nemesis = *setup->nemesis;
        setup->disk.storage = StorageKind::Sqlite;
        nemesis.rot_disk = std::max(nemesis.rot_disk, nemesis.fail_disk);
        nemesis.lose_disk = std::max(nemesis.lose_disk, nemesis.swap_disk);
    }
    leave_out_impossible_faults(setup);
    const Capabilities can = setup->system.can();
    const auto is_unmet = [&](const Needs& needs) { return first_unmet(needs, can).has_value(); };
    if (is_unmet(needs_of_first_members(*setup))) setup->members.reset();
    // The margins of the timeouts were drawn for Wavetank's own Raft. Another one may also have
    // long timeouts of its own, such as 30 s before it sends a snapshot again.
    setup->liveness.fast_links_and_disks = true;
    setup->liveness.stuck_after = seconds(60) + setup->options.election_timeout_max * 10;
    setup->liveness.bare_majority_first = can.replaces_leaders;
    setup->processor.reset();  // a library gets its inputs one by one anyway
    setup->past_entries = 0;
    setup->initial.clear();
    setup->beyond_limit = false;
    std::erase_if(setup->timeline,
                  [&](const Step& step) { return is_unmet(needs_of(step, *setup)); });
    setup->system.faults_left_out.clear();  // nobody has asked for them
    setup->workload.size_may_be_refused = setup->workload.value_bytes > 0;
    // Hold-ups wait for the first write, which dense faults from the start would often prevent.
    if (setup->hold_ups && setup->nemesis && setup->timeline.empty()) {
        const Duration calm =
            std::min(setup->options.election_timeout_max * 4, setup->duration / 2);
        setup->timeline = {{.action = RunNemesis{false}, .label = "step 1"},
                           {.at = calm, .action = RunNemesis{true}, .label = "step 2"}};
    }
    // What is left may be calm, but was drawn without time for a first election. Elections can also
    // fail again and again. Then the operations of the recovery are the test.
    if (setup->nemesis) return;
    setup->duration = std::max(setup->duration, setup->options.election_timeout_max * 3);
    setup->workload.may_be_unanswered = true;
}

}  // namespace wavetank
