// Applies the general settings first, then those of single servers.
#include "sim/setup/start.h"

#include <algorithm>

#include "sim/hosting/hosted_system.h"
#include "sim/setup/real_servers.h"
#include "sim/workload/clients.h"
#include "sim/world/past.h"

namespace wavetank {
namespace {

void begin_after(const Past& past, Node::Setup* node) {
    node->initial.snapshot = past.snapshot;
    node->initial.base = past.snapshot.last;
    node->snapshot = past.data;
    node->initial.hard_state.current_term = Past::kTerm;
}

bool is_witness(const Setup& setup, ServerId server) {
    return std::count(setup.witnesses.begin(), setup.witnesses.end(), server) > 0;
}

// The priority of the server while it is no witness.
uint32_t own_priority(const Setup& setup, ServerId server) {
    uint32_t priority = setup.options.priority;
    for (const OptionsSetup& own : setup.server_options) {
        if (own.server == server) priority = own.options.priority;
    }
    for (const PrioritySetup& own : setup.priorities) {
        if (own.server == server) priority = own.priority;
    }
    return priority;
}

Node::MakeServer servers_of(const Setup& setup, const HostedSystem* hosted, RealServers* real) {
    CHECK(setup.system.real == (real != nullptr));
    if (real != nullptr) {
        return [real](World&, Node& node, const Node::Setup&) { return real->make(node); };
    }
    return hosted == nullptr ? Node::MakeServer(Node::own_server) : hosted->servers();
}

}  // namespace

uint32_t extra_clients_for(const Setup& setup) {
    constexpr uint64_t kOfRounds = 200;
    bool has_rounds = setup.nemesis && setup.nemesis->majority_rounds > 0;
    uint64_t extra = 0;
    for (const Step& step : setup.timeline) {
        const auto* invoke = step.action ? std::get_if<Invoke>(&*step.action) : nullptr;
        if (invoke == nullptr) continue;
        // Their requests as steps get as many clients, so that the recovery begins in the same way.
        const bool is_of_rounds = invoke->once && step.may_be_idle && invoke->count == 1;
        has_rounds |= is_of_rounds;
        if (!is_of_rounds) extra += invoke->concurrent ? invoke->count : 1;
    }
    extra += has_rounds ? kOfRounds : 0;
    return static_cast<uint32_t>(std::min<uint64_t>(extra, Invoke::kConcurrentMax));
}

Configuration initial_members(const Setup& setup) {
    if (setup.members) return Configuration(*setup.members);
    std::vector<ServerId> voters;
    for (uint32_t i = 1; i <= setup.servers; ++i) voters.push_back(ServerId(i));
    return Configuration::of_voters(std::move(voters));
}

uint32_t priority_of(const Setup& setup, ServerId server) {
    return is_witness(setup, server) ? 0 : own_priority(setup, server);
}

bool has_witnesses(const Setup& setup) {
    if (!setup.witnesses.empty() || (setup.nemesis && setup.nemesis->witnesses_max > 0))
        return true;
    return std::any_of(setup.timeline.begin(), setup.timeline.end(), [](const Step& step) {
        const auto* change = step.action ? std::get_if<ChangeMembership>(&*step.action) : nullptr;
        return change != nullptr &&
               (change->as == MemberKind::Witness || !change->witnesses.empty());
    });
}

Cluster cluster_of(const Setup& setup) {
    Cluster cluster{{}, initial_members(setup), setup.beyond_limit};
    for (uint32_t i = 1; i <= setup.servers; ++i) cluster.servers.push_back(ServerId(i));
    const std::unique_ptr<Machine> machine = setup.machine();
    cluster.depends_on_time = machine->depends_on_time();
    cluster.queries_see_time = machine->queries_see_time();
    if (setup.past_entries > 0) {
        const Past past = past_of(setup.past_entries, cluster.initial, setup.machine());
        cluster.past = {past.snapshot.last, past.machine_digest};
    }
    return cluster;
}

void set_distances(const Setup& setup, Network* network) {
    const Regions& regions = setup.regions;
    if (regions.all.empty()) return;
    std::vector<std::size_t> places;
    const uint32_t lines = network->endpoints() - Clients::status_lines(setup.workload);
    const auto client_at = [&](uint32_t end) {
        return end >= lines ? end - lines + 1
                            : Clients::number_at(setup.workload, end - setup.servers);
    };
    for (uint32_t end = 0; end < network->endpoints(); ++end) {
        places.push_back(end < setup.servers ? regions.of_server(ServerId(end + 1))
                                             : regions.of_client(client_at(end)));
        for (uint32_t server = 0; server < std::min(end, setup.servers); ++server) {
            const Duration time = regions.one_way(places[server], places[end]);
            network->set_distance({server, end}, time);
            network->set_distance({end, server}, time);
        }
    }
}

WorldSetup world_setup(const Setup& setup, const HostedSystem* hosted, RealServers* real) {
    WorldSetup world;
    world.servers = setup.servers;
    world.clients = Clients::positions(setup.workload, extra_clients_for(setup));
    world.network = setup.network;
    world.client_network = setup.client_network;
    world.encoded_links = setup.encoded_links;
    world.hold_ups = setup.hold_ups;
    const Configuration members = initial_members(setup);
    const Node::MakeServer server = servers_of(setup, hosted, real);
    std::optional<Past> past;
    if (setup.past_entries > 0) past = past_of(setup.past_entries, members, setup.machine());
    for (uint32_t i = 0; i < setup.servers; ++i) {
        Node::Setup& node = world.nodes.emplace_back();
        node.position = i;
        node.options = setup.options;
        for (const OptionsSetup& own : setup.server_options) {
            if (own.server.value() == i + 1) node.options = own.options;
        }
        node.options.id = ServerId(i + 1);
        node.options.priority = own_priority(setup, node.options.id);
        node.options.sizes = Sizes().divided_by(setup.sizes_divided_by);
        node.witness = is_witness(setup, node.options.id);
        node.disk = setup.disk;
        node.processor = setup.processor;
        node.sessions = setup.sessions;
        node.machine = setup.machine;
        node.server = server;
        node.socket_buffer_bytes = setup.socket_buffer_bytes;
        if (!members.contains(node.options.id)) continue;
        node.initial.configuration = members;
        if (past) begin_after(*past, &node);
    }
    for (const SessionsSetup& own : setup.server_sessions) {
        world.nodes[own.server.value() - 1].sessions = own.sessions;
    }
    for (const DiskSetup& disk : setup.disks) {
        world.nodes[disk.server.value() - 1].disk = disk.quality;
    }
    for (const ClockSetup& clock : setup.clocks) {
        world.nodes[clock.server.value() - 1].clock = clock.quality;
    }
    for (const InitialState& initial : setup.initial) {
        Recovered& recovered = world.nodes[initial.server.value() - 1].initial;
        if (initial.hard_state.current_term) recovered.hard_state = initial.hard_state;
        for (const Term term : initial.log) {
            Entry& entry = recovered.entries.emplace_back();
            entry.term = term;
        }
    }
    for (Node::Setup& node : world.nodes) {
        // With its first term, a member also writes that it has a vote.
        const bool member = !node.initial.configuration.all().empty();
        HardState& written = node.initial.hard_state;
        written.joined = member && written.current_term;
    }
    return world;
}

}  // namespace wavetank
