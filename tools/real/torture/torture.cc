// Writes the scenario as text, and then adds what the cluster has by itself.
#include "tools/real/torture/torture.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <random>

#include "tools/runner/simulation_engine.h"

namespace wavetank {
namespace {

constexpr const char* kTortureText = R"(
story: "Clients load the cluster while servers are killed, paused and cut off."
servers: {servers}
clients {{ count: {lanes} request_timeout: "500ms" operation_timeout: "2s" {keys} }}
nemesis {{
    interval {{ uniform {{ max: "{calm}" }} }} duration {{ uniform {{ max: "3s" }} }} active_max: 2
    crash: 3 crash_leader: 2 crash_several: 3 pause: 2 partition: 3 isolate_leader: 1 {links} {snapshots}
}}
liveness {{ leader_within: "60s" commit_within: "60s" caught_up_within: "60s" }}
duration: "{span}"
)";

// For a second before each disaster, clients get replies that it takes back.
constexpr const char* kDisastersText = R"(
step {{ after: "{third}" stop_nemesis {{}} }}
step {{ label: "the backup" when {{ one_leader: true }} backup {{ within: "60s" }} }}
step {{ label: "the restore" after: "1s" restore_backup {{}} }}
step {{ mark {{}} }}
step {{ label: "after the restore" when {{ operations_ok: 1 since_mark: true }} start_nemesis {{}} }}

step {{ after: "{third}" stop_nemesis {{}} }}
step {{ stop_clients {{}} }}
step {{ label: "before the recovery" when {{ caught_up: true }} start_clients {{}} }}
step {{ after: "300ms" partition {{ shape: ISOLATE target {{ servers: {survivor} }} }} }}
step {{ label: "the recovery" after: "1s" recover {{ target {{ servers: {survivor} }} }} }}
step {{ heal_network {{}} }}
step {{ mark {{}} }}
step {{
    label: "after the recovery" when {{ operations_ok: 20 since_mark: true }}
    change_members {{ add {{ servers: [{others}] }} }}
}}
step {{ label: "the cluster grows again" when {{ changes_done: 1 }} start_nemesis {{}} }}
step {{ after: "{third}" mark {{}} }}
)";

std::string disasters_text(Duration third, const Deployment& cluster,
                           const ServerNumbers& numbers) {
    uint32_t survivor = 0;
    std::vector<uint32_t> others;
    for (const ServerId id : numbers.ids()) {
        const bool survives = survivor == 0 && cluster.options_of(id).priority > 0;
        (survives ? survivor : others.emplace_back()) = numbers.number_of(id).value();
    }
    return fmt::format(fmt::runtime(kDisastersText), fmt::arg("third", to_string(third)),
                       fmt::arg("survivor", survivor), fmt::arg("others", fmt::join(others, ", ")));
}

std::string torture_text(const TorturePlan& plan, bool has_keys, const Deployment& cluster,
                         const ServerNumbers& numbers) {
    const Duration part = plan.disasters ? plan.span / 3 : plan.span;
    // Each write with an unknown outcome makes the history of its key harder to check.
    const std::string keys =
        fmt::format(R"(keys: {} new_keys_every: "20s")", std::max(50U, 3 * plan.lanes));
    const Duration calm = std::clamp(part / 2, milliseconds(1), seconds(3));
    return fmt::format(fmt::runtime(kTortureText), fmt::arg("servers", numbers.ids().size()),
                       fmt::arg("lanes", plan.lanes), fmt::arg("keys", has_keys ? keys : ""),
                       fmt::arg("calm", to_string(calm)),
                       fmt::arg("links", plan.has_plain_links ? "" : "one_way: 1 clog: 1"),
                       fmt::arg("snapshots", has_keys ? "snapshot: 1" : ""),
                       fmt::arg("span", to_string(plan.span))) +
           (plan.disasters ? disasters_text(part, cluster, numbers) : "");
}

}  // namespace

Result<Setup> torture_scenario(const TorturePlan& plan, MakeMachine machine,
                               const Deployment& cluster, const ServerNumbers& numbers,
                               const ServerStatus& leader) {
    SystemSetup system;
    system.real = true;
    const bool has_keys = machine()->examples().empty();
    Result<Setup> parsed = SimulationEngine(machine, system)
                               .parse(torture_text(plan, has_keys, cluster, numbers), "torture");
    if (!parsed.ok()) return parsed;
    Setup& setup = parsed.value();
    setup.options = cluster.options;
    setup.sessions = cluster.sessions;
    setup.disk.storage = cluster.log_files ? StorageKind::LogFiles : StorageKind::Sqlite;
    setup.members = numbers.with_numbers(leader).configuration.members();
    setup.members->outgoing.clear();
    for (const ServerId id : numbers.ids()) {
        const uint32_t priority = cluster.options_of(id).priority;
        if (priority == setup.options.priority) continue;
        setup.priorities.push_back({numbers.number_of(id), priority});
    }
    // An earlier run may have left its keys.
    std::random_device device;
    setup.workload.first_keys = (uint64_t{device()} + 1) * 1'000'000;
    // These limits are for short runs.
    const auto lane_seconds =
        static_cast<uint64_t>(plan.span.nanos / seconds(1).nanos) * plan.lanes;
    setup.linearizability.expansions_max = 20'000'000 + 5'000 * lane_seconds;
    setup.events_max += 10'000 * lane_seconds;
    return parsed;
}

}  // namespace wavetank
