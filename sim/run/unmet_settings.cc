#include "sim/run/unmet_settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "sim/record/oracles.h"
#include "sim/run/recovery_time.h"
#include "sim/timeline/step_effects.h"

namespace wavetank {
namespace {

std::string words_of(const MessageFault& fault, const std::string& why_not) {
    const auto end = [](ServerId server, uint32_t client) {
        return server ? fmt::format("server {}", server.value()) : fmt::format("client {}", client);
    };
    const std::string line = fault.line > 0 ? fmt::format("line {}: ", fault.line) : "";
    return fmt::format(
        "{}the fault of message {} from {} to {} did not happen: {}; if that may happen, add "
        "may_be_nobody: true",
        line, fault.number, end(fault.from, fault.from_client), end(fault.to, fault.to_client),
        why_not);
}

bool is_meant(const LinkSetup& link, Network::Direction direction) {
    return direction.from != direction.to &&
           (!link.from || link.from.value() == direction.from + 1) &&
           (!link.to || link.to.value() == direction.to + 1);
}

// By block: true if a message had its quality. Of several blocks for a link, the last one counts.
std::vector<bool> links_in_use(const Setup& setup, const Network& network) {
    std::vector<bool> in_use(setup.links.size(), false);
    for (uint32_t from = 0; from < setup.servers && !in_use.empty(); ++from) {
        for (uint32_t to = 0; to < setup.servers; ++to) {
            if (network.sent({from, to}) == 0) continue;
            std::size_t after = setup.links.size();
            while (after > 0 && !is_meant(setup.links[after - 1], {from, to})) --after;
            if (after > 0) in_use[after - 1] = true;
        }
    }
    return in_use;
}

// A library has no other sign that it ignores this setting.
bool ignores_snapshot_entries(const Setup& setup, const World& world) {
    const Capabilities can = setup.system.can();
    const uint64_t entries = setup.options.snapshot_entries;
    return !setup.system.empty() && can.uses_our_machine && world.counts().snapshots_taken == 0 &&
           entries > 0 && world.highest_applied().value() / 2 > entries;
}

// Its place in the file; empty if there is none.
std::string first_crash(const Setup& setup) {
    for (const Step& step : setup.timeline) {
        if (step.action && std::holds_alternative<Crash>(*step.action) && !step.may_be_idle)
            return place_in_file(step);
    }
    const NemesisSetup of = setup.nemesis.value_or(NemesisSetup());
    const bool crashes = (of.crash | of.crash_leader | of.crash_several | of.crash_loop) != 0;
    return crashes ? place_of(setup, "nemesis") : "";
}

}  // namespace

// Here the wait for the very first answer counts, too.
void NemesisTime::add_period(Instant from, Instant now, const Outages& outages) {
    const Duration open =
        outages.is_open() ? now - std::max(from, outages.open_since()) : Duration();
    all = all + (now - from);
    without_service = without_service + std::max(open, outages.longest(from, now).length());
}

bool NemesisTime::has_served_nobody(const Setup& setup) const {
    return without_service > std::max(all / 10 * 9, recovery_time(setup)) &&
           !setup.workload.may_be_unanswered && !setup.beyond_limit;
}

std::vector<Unmet> unmet_settings(const Setup& setup, const World& world, Findings& findings) {
    for (const MessageFault& fault : setup.message_faults) {
        const std::string why_not = fault.may_be_nobody ? "" : world.network().why_not_yet(fault);
        if (!why_not.empty()) findings.unknown(kJudgementRule, words_of(fault, why_not));
    }
    if (!setup.is_from_file) return {};
    std::vector<Unmet> unmet = setup.system.left_out;
    const auto add_if = [&](bool is_unmet, const std::string& place, const char* why,
                            bool is_unsupported = false) {
        const std::string words = place + ": " + why;
        if (is_unmet) unmet.push_back({RequirementKind::OfSetting, words, words, is_unsupported});
    };
    const Capabilities can = setup.system.can();
    const RunCounts& counts = world.counts();
    const NemesisSetup nemesis = setup.nemesis.value_or(NemesisSetup());
    const std::string of_nemesis = place_of(setup, "nemesis");
    add_if(nemesis.change_members > 0 && counts.changes_done == 0 &&
               !world.committed_configuration().index,
           of_nemesis, "no membership change was completed; remove change_members");
    add_if(nemesis.transfer > 0 && counts.transfers_done == 0, of_nemesis,
           "no leadership transfer was completed; remove transfer");
    add_if(nemesis.snapshot > 0 && can.simulated && counts.snapshots_taken == 0, of_nemesis,
           "no snapshot was taken; remove snapshot");
    add_if(nemesis.old_messages > 0 && !world.held_messages().has_released(), of_nemesis,
           "no message that old_messages held back has arrived; set a longer duration");
    const std::string crash = can.crashes ? "" : first_crash(setup);
    add_if(!crash.empty(), crash, "a crash only pauses a server of this system; write pause", true);
    add_if(ignores_snapshot_entries(setup, world), place_of(setup, "options"),
           "the library takes no snapshots; remove snapshot_entries", true);
    const LivenessSetup& liveness = setup.liveness;
    add_if(liveness.leader_within && !can.shows_state, place_of(setup, "liveness"),
           "a whole store does not show its leader; remove leader_within", true);
    const bool bounds_service = liveness.commit_within || liveness.caught_up_within;
    add_if((liveness.leader_within || bounds_service) && !liveness.owed && !setup.beyond_limit,
           place_of(setup, "liveness"), "there is no recovery for its limits; remove owed: false");
    add_if(bounds_service && setup.beyond_limit, place_of(setup, "liveness"),
           "beyond_limit checks no recovery; remove commit_within and caught_up_within");
    if (!can.simulated) return unmet;  // real messages do not pass this network
    const std::vector<bool> in_use = links_in_use(setup, world.network());
    for (std::size_t i = 0; i < in_use.size(); ++i)
        add_if(!in_use[i], place_of(setup, "link", i),
               "its settings applied to no message; remove it");
    return unmet;
}

}  // namespace wavetank
