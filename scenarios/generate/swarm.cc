// Draws the whole setup, part by part.
#include "scenarios/generate/swarm.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/hash.h"
#include "scenarios/generate/swarm_parts.h"
#include "scenarios/generate/swarm_profiles.h"

namespace wavetank {
namespace {

// Some races need another message in the gap, and others a whole election.
void draw_hold_ups(Draws& draws, Setup* setup) {
    if (!draws.happens("hold_ups", 60)) return;
    const Duration timeout = setup->options.election_timeout_max;
    const Duration spans[] = {timeout / 16, timeout / 4, timeout / 4, timeout, timeout * 4};
    // A share of all places of a large program would let it serve nobody.
    const uint32_t counts[] = {2, 4, 8, 16};
    setup->hold_ups = {.places = Ratio::of(draws.between("hold_ups.places", {1, 4}), 10),
                       .longest = draws.one_of("hold_ups.longest", spans),
                       .places_max = draws.one_of("hold_ups.places_max", counts),
                       .after_unlocks = draws.happens("hold_ups.after_unlocks", 50),
                       .after_first_write = true};
}

// A production Raft may need seconds for its start, and faults meanwhile would keep it from ever
// serving. Hold-ups wait for the first write, too.
void draw_library_start(Draws& draws, Setup* setup) {
    if (!setup->nemesis || !setup->timeline.empty()) return;
    if (setup->hold_ups || draws.happens("wait_for_answer", 85))
        setup->nemesis->wait_for_answer = seconds(5) + setup->options.election_timeout_max * 10;
}

void draw_socket_buffers(Draws& draws, Setup* setup) {
    // A buffer of the least size would carry large values too slowly.
    if (setup->workload.value_bytes > 4096 || !draws.happens("socket_buffer_bytes", 25)) return;
    setup->socket_buffer_bytes = 1U << draws.between("socket_buffer_bytes.bits", {12, 15});
}

// An interim leader seldom wins by chance. Here its timer fires first, because its clock jumps,
// which a lease would not allow. Then a fault mostly hits its successor.
void draw_interim_leader(Draws& draws, Setup* setup) {
    const auto never = std::ranges::find_if(
        setup->priorities, [](const auto& server) { return server.priority == 0; });
    const bool fits = never != setup->priorities.end() && setup->nemesis &&
                      setup->timeline.empty() && setup->options.lease_duration == Duration();
    if (!fits || !draws.happens("interim_leader.first", 60)) return;
    const ChangeClock jump{.target = {TargetKind::Servers, {never->server}},
                           .step = setup->options.election_timeout_max * 5};
    setup->timeline = {{.action = jump, .label = "step 1"}};
    for (ClockSetup& clock : setup->clocks) clock.quality.error_bound.reset();
    setup->nemesis->follow_up = Ratio::of(4, 5);
}

Setup drawn_by(const SwarmProfile& profile, Draws& draws, SwarmTarget target, Setup setup) {
    draw_members(draws, profile.members, &setup);
    draw_conditions(draws, profile.storage, &setup);
    draw_options(draws, &setup);
    setup.duration = draws.scaled_time(
        "duration",
        {milliseconds(100), draws.dense() ? Draws::Range{15, 30} : Draws::Range{20, 40}});
    // Files cost several times as much for each crash.
    if (draws.dense() && setup.disk.storage != StorageKind::Memory)
        setup.duration = setup.duration / 2;
    draw_clients(draws, &setup);
    draw_past(draws, &setup);
    profile.shape(draws, &setup);
    if (profile.timeouts_max > 0 && target == SwarmTarget::KeyValue && draws.dense()) {
        shorten(profile.timeouts_max, &setup);
    }
    // Clients that repeat their requests show more bugs of the servers. But copies of reads would
    // keep a narrow link full for ever.
    setup.workload.patient = setup.client_network.bytes_per_second > 0 ||
                             (target > SwarmTarget::Library && draws.happens("patient", 20));
    draw_additions(draws, target, &setup);
    draw_priorities(draws, target, &setup);
    draw_late_single_messages(draws, &setup);
    setup.timers = target == SwarmTarget::KeyValue && draws.happens("timers", 12);
    draw_clocks(draws, &setup);
    // The throughput must not depend on which server leads.
    if (!setup.liveness.throughput_period) {
        draw_server_options(draws, &setup);
        draw_server_sessions(draws, &setup);
    }
    draw_processor(draws, &setup);
    if (target > SwarmTarget::Library) {
        draw_interim_leader(draws, &setup);
    } else {
        draw_hold_ups(draws, &setup);
        draw_library_start(draws, &setup);
        draw_socket_buffers(draws, &setup);
    }
    return setup;
}

Setup draw_any_size(uint64_t seed, Draws& draws, SwarmTarget target, const SwarmFit& fit) {
    Setup setup;
    setup.name = fmt::format("swarm_{}", seed);
    const auto tell_profile = [&](const char* name) {
        setup.story = fmt::format("Drawn by the swarm from seed {}. Profile: {}.", seed, name);
    };
    const uint64_t for_commands = percent_for_commands(fit.system);
    if (for_commands > 0 && draws.happens("commands", for_commands)) {
        tell_profile("own commands");
        draw_for_commands(draws, fit.system, &setup);
    } else if (draws.happens("majority_rounds", fit.percent_with_rounds)) {
        tell_profile("bare majorities");
        draw_majority_rounds(draws, fit.system, &setup);
    } else {
        const SwarmProfile& profile = draw_profile(draws, target);
        tell_profile(profile.name);
        setup = drawn_by(profile, draws, target, std::move(setup));
        if (target <= SwarmTarget::Library) follow_server_times(fit.system, &setup);
    }
    add_fault_commands(fit.system, &setup);
    return setup;
}

}  // namespace

void shorten(int64_t timeouts, Setup* setup) {
    const Duration enough = setup->options.election_timeout_max * timeouts;
    setup->duration = std::min(setup->duration, std::max(enough, milliseconds(750)));
}

Setup draw_swarm(uint64_t seed, SwarmTarget target, const SwarmFit& fit) {
    const bool varies = seed >= variation_of(0, 1);
    Draws draws = varies ? Draws(seed % kVariedSeeds, seed / kVariedSeeds) : Draws(seed);
    Setup setup = draw_any_size(seed, draws, target, fit);
    const auto [least, most] = fit.servers;
    for (uint64_t attempt = 1; setup.servers < least || setup.servers > most; ++attempt) {
        draws = Draws(mix(seed, attempt));
        setup = draw_any_size(seed, draws, target, fit);
    }
    return setup;
}

}  // namespace wavetank
