#include "sim/run/unmet_settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>

#include "sim/check/liveness/recovery_time.h"
#include "sim/fault/targets.h"
#include "sim/record/oracles.h"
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

bool has_synced(const World& world) {
    for (uint32_t i = 0; i < world.servers(); ++i) {
        const Drive& drive = world.node(i).drive();
        if (drive.syncs() > 0 || drive.stalled_writes() > 0) return true;
    }
    return false;
}

// A library has no other sign that it ignores this setting.
bool ignores_snapshot_entries(const Setup& setup, const World& world) {
    const Capabilities can = setup.system.can();
    const uint64_t entries = setup.options.snapshot_entries;
    return !setup.system.empty() && can.uses_our_machine && world.counts().snapshots_taken == 0 &&
           entries > 0 && world.highest_applied().value() / 2 > entries;
}

// Collects the names of the options that differ from their defaults.
struct ChangedOptions {
    const Options& options;
    std::vector<std::string>* names;
    void operator()(const char* name, auto member) const {
        if (options.*member != Options().*member) names->emplace_back(name);
    }
};

// A library is told only its timeouts, and after how many entries it should compact its log.
std::vector<std::string> options_for_core_only(Options options) {
    const Options usual;
    options.election_timeout_min = usual.election_timeout_min;
    options.election_timeout_max = usual.election_timeout_max;
    options.heartbeat_interval = usual.heartbeat_interval;
    if (options.snapshot_entries > 0 && options.snapshot_trailing_entries == 0)
        options.snapshot_trailing_entries = usual.snapshot_trailing_entries;
    options.snapshot_entries = usual.snapshot_entries;
    std::vector<std::string> names;
    list_fields(ChangedOptions{options, &names}, options);
    return names;
}

void add_ignored_by_library(const Setup& setup, std::vector<Unmet>* unmet) {
    const auto add_if = [&](bool is_set, const char* block, const std::string& name) {
        if (!is_set) return;
        const std::string words =
            place_of(setup, block) + ": the system does not support " + name + "; remove it";
        unmet->push_back(
            {RequirementKind::OfSetting, fmt::format("{}.{}", block, name), words, true});
    };
    const std::vector<std::string> common = options_for_core_only(setup.options);
    for (const std::string& name : common) add_if(true, "options", name);
    for (const OptionsSetup& own : setup.server_options) {
        for (const std::string& name : options_for_core_only(own.options))
            add_if(std::ranges::count(common, name) == 0, "server_options", name);
    }
    add_if(!setup.priorities.empty(), "server_priority", "priorities");
    add_if(setup.sessions != SessionLimits(), "sessions", "limits of sessions");
    add_if(!setup.server_sessions.empty(), "server_sessions", "limits of sessions");
    const auto has_bound = [](const ClockSetup& own) {
        return own.quality.error_bound.has_value();
    };
    add_if(std::ranges::any_of(setup.clocks, has_bound), "clock", "error_bound");
    for (const Step& step : setup.timeline) {
        const auto* disk = step.action ? std::get_if<ChangeDisk>(&*step.action) : nullptr;
        if (disk == nullptr || disk->change.bits == 1) continue;
        const std::string words =
            place_in_file(step) + ": a library reads only one changed bit; remove bits";
        unmet->push_back({RequirementKind::OfSetting, words, words, true});
    }
    add_if(!setup.workload.watches.never(), "clients", "watches");
    add_if(setup.workload.keep_alive > Duration() && !setup.system.can().uses_our_machine,
           "clients", "keep_alive");
}

// The options of a library that an executable gets only through a placeholder, or not at all.
void add_options_for_nobody(const Setup& setup, const char* block, const Options& options,
                            const Options& usual, std::vector<Unmet>* unmet) {
    const auto add_if = [&](bool is_lost, const char* name, const char* why) {
        if (!is_lost) return;
        unmet->push_back(
            {RequirementKind::OfSetting, fmt::format("{}.{}", block, name),
             fmt::format("{}: no server gets {}, {}", place_of(setup, block), name, why), true});
    };
    const Capabilities can = setup.system.can();
    const bool has_min = options.election_timeout_min != usual.election_timeout_min;
    const bool has_heartbeat = options.heartbeat_interval != usual.heartbeat_interval;
    add_if(has_min && !can.takes_election_timeout, "election_timeout_min",
           "because the command has no {election_ms}; add that, or remove the setting");
    add_if(has_heartbeat && !can.takes_heartbeat_interval, "heartbeat_interval",
           "because the command has no {heartbeat_ms}; add that, or remove the setting");
    if (can.takes_other_options) return;
    const Duration passed = milliseconds(
        placeholders_for(options.election_timeout_min, options.heartbeat_interval).heartbeat_ms);
    add_if(has_heartbeat && can.takes_heartbeat_interval &&
               passed + milliseconds(1) <= options.heartbeat_interval,
           "heartbeat_interval",
           "because {heartbeat_ms} is at most a fifth of election_timeout_min; change one of them");
    // A file that changes the shortest election timeout must fit the longest one to it.
    add_if(options.election_timeout_max != usual.election_timeout_max && !has_min,
           "election_timeout_max",
           "because only election_timeout_min has a placeholder; remove it");
    add_if(options.snapshot_entries != usual.snapshot_entries, "snapshot_entries",
           "because it has no placeholder; set it in the command instead");
}

// Random faults may aim at the server that has answered last, but a step means what it says.
void add_guessed_targets(const Setup& setup, std::vector<Unmet>* unmet) {
    if (!setup.system.is_executable() || setup.system.can().shows_state) return;
    const auto needs_roles = [](const Target* target) {
        using enum TargetKind;
        return std::ranges::contains(
            std::array{Leader, Followers, RandomFollowers, MinorityWithLeader}, target->kind);
    };
    for (const Step& step : setup.timeline) {
        if (!step.action || std::ranges::none_of(targets_of(*step.action), needs_roles)) continue;
        const std::string words =
            place_in_file(step) +
            ": the servers do not show which of them leads; give --status, or name the servers";
        unmet->push_back({RequirementKind::OfSetting, words, words, true});
    }
}

// Rates of loss and the like that have met no message.
void add_idle_rates(const Setup& setup, const Network& network, std::vector<Unmet>* unmet) {
    const auto add = [&](const LinkQuality& quality, const std::string& place) {
        for (const auto& [fate, name, rate] : kMessageRates) {
            if ((quality.*rate).never() || network.has_drawn(fate, quality.*rate)) continue;
            const std::string words = fmt::format(
                "{}: its rate {} has met no message; raise it, or give it more time", place, name);
            unmet->push_back({RequirementKind::OfSetting, words, words});
        }
    };
    if (setup.servers > 1) add(setup.network, place_of(setup, "network"));
    add(setup.client_network, place_of(setup, "client_network"));
    for (std::size_t i = 0; i < setup.links.size(); ++i)
        add(setup.links[i].quality, place_of(setup, "link", i));
    for (const Step& step : setup.timeline) {
        const auto* change = step.action ? std::get_if<ChangeLinks>(&*step.action) : nullptr;
        if (change != nullptr && !step.may_be_idle) add(change->quality, place_in_file(step));
    }
    const NemesisSetup of = setup.nemesis.value_or(NemesisSetup());
    if (of.lossy_network > 0) add(of.lossy, place_of(setup, "nemesis"));
    if (of.corrupt_network > 0) add({.corrupt = of.corrupt}, place_of(setup, "nemesis"));
}

// Settings for messages, writes or operations of which there were none.
void add_unused(const Setup& setup, const World& world, std::vector<Unmet>* unmet) {
    bool is_unsupported = false;
    const auto add_if = [&](bool is_unused, const std::string& place, const char* why) {
        const std::string words = place + ": " + why;
        if (is_unused) unmet->push_back({RequirementKind::OfSetting, words, words, is_unsupported});
    };
    for (const Step& step : setup.timeline) {
        if (!step.action || !std::holds_alternative<RunNemesis>(*step.action)) continue;
        add_if(!setup.lines.contains("nemesis") && !setup.nemesis && setup.is_from_file &&
                   !step.may_be_idle,
               place_in_file(step), "the file has no nemesis; remove this step");
    }
    const WorkloadSetup& workload = setup.workload;
    const WorkloadSetup usual;
    const bool shapes_load = workload.rate > 0 || workload.operations_max > 0 ||
                             workload.lanes > 1 || workload.think != usual.think;
    add_if(workload.clients + workload.readers == 0 && shapes_load, place_of(setup, "clients"),
           "there is no client for this load; raise count");
    add_if(!workload.watches.never() && workload.commands.empty() && workload.readers == 0 &&
               (workload.clients == 0 || workload.mix.get == 0),
           place_of(setup, "clients"), "no read can become a watch; add get to mix");
    if (!setup.system.can().simulated) return;  // real messages do not pass this network
    add_idle_rates(setup, world.network(), unmet);
    add_if(setup.servers == 1 && setup.network != LinkQuality(), place_of(setup, "network"),
           "one server has no links; write client_network");
    const NemesisSetup of = setup.nemesis.value_or(NemesisSetup());
    is_unsupported = !setup.system.empty();
    add_if((of.stall_disk | of.slow_disk | of.lag_disk) != 0 && !has_synced(world),
           place_of(setup, "nemesis"), "no server has synced anything; remove the faults of disks");
}

// The recovery loses no messages, and may have links and disks of its own.
std::vector<Unmet> unused_so_far(const Setup& setup, const World& world, bool is_recovery) {
    std::vector<Unmet> unused;
    const auto add_if = [&](bool is_unused, const std::string& place, const char* why,
                            bool is_unsupported) {
        const std::string words = place + ": " + why;
        if (is_unused) unused.push_back({RequirementKind::OfSetting, words, words, is_unsupported});
    };
    add_if(ignores_snapshot_entries(setup, world), place_of(setup, "options"),
           "the library takes no snapshots; remove snapshot_entries", true);
    if (!setup.system.can().simulated) return unused;  // real messages do not pass this network
    const bool is_replaced = is_recovery && setup.liveness.fast_links_and_disks;
    const std::vector<bool> in_use = links_in_use(setup, world.network());
    for (std::size_t i = 0; i < in_use.size(); ++i) {
        const bool has_ended = is_recovery && without_random_faults(setup.links[i].quality) ==
                                                  without_random_faults(setup.network);
        add_if(!in_use[i] || is_replaced || has_ended, place_of(setup, "link", i),
               "its settings applied to no message; remove it", false);
    }
    if (has_synced(world) && !is_replaced) return unused;
    add_if(setup.disk.write != DiskQuality().write || setup.disk.bytes_per_second > 0,
           place_of(setup, "disk"), "no server has synced anything; remove the speed of the disks",
           !setup.system.empty());
    add_if(!setup.disks.empty(), place_of(setup, "server_disk"),
           "no server has synced anything; remove it", !setup.system.empty());
    return unused;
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

std::vector<Unmet> unsupported_settings(const Setup& setup) {
    std::vector<Unmet> unmet = setup.system.left_out;
    // The swarm draws all options, whatever the system is.
    if (!setup.is_from_file || setup.system.empty()) return unmet;
    add_ignored_by_library(setup, &unmet);
    add_options_for_nobody(setup, "options", setup.options, Options(), &unmet);
    for (const OptionsSetup& own : setup.server_options)
        add_options_for_nobody(setup, "server_options", own.options, setup.options, &unmet);
    add_guessed_targets(setup, &unmet);
    return unmet;
}

std::vector<Unmet> idle_random_faults(const Setup& setup, const World& world,
                                      const RequestLog& requests) {
    if (!setup.has_requirements() || !setup.nemesis) return {};
    std::vector<Unmet> idle;
    const auto add_if = [&](bool is_idle, const char* why) {
        const std::string words = place_of(setup, "nemesis") + ": " + why;
        if (is_idle) idle.push_back({RequirementKind::OfSetting, words, words});
    };
    const NemesisSetup& nemesis = *setup.nemesis;
    const RunCounts& counts = world.counts();
    add_if(nemesis.change_members > 0 && counts.changes_done == 0 &&
               !world.committed_configuration().index &&
               !requests.has_begun_any(RequestKind::ChangeMembers),
           "no leader has shown that it began a membership change; remove change_members");
    add_if(nemesis.transfer > 0 && counts.transfers_done == 0 &&
               !requests.has_begun_any(RequestKind::Transfer),
           "no leader has shown that it began a leadership transfer; remove transfer");
    add_if(nemesis.snapshot > 0 && setup.system.can().simulated && counts.snapshots_taken == 0,
           "no snapshot was taken; remove snapshot");
    add_if(nemesis.old_messages > 0 && !world.held_messages().has_released(),
           "no message that old_messages held back has arrived; set a longer duration");
    return idle;
}

std::vector<Unmet> unused_settings(const Setup& setup, const World& world) {
    return setup.has_requirements() ? unused_so_far(setup, world, false) : std::vector<Unmet>();
}

void drop_used_in_recovery(const Setup& setup, const World& world, std::vector<Unmet>* unused) {
    if (unused->empty()) return;
    const std::vector<Unmet> still = unused_so_far(setup, world, true);
    std::erase_if(*unused, [&](const Unmet& each) {
        return !std::ranges::contains(still, each.why, &Unmet::why);
    });
}

std::vector<Unmet> unmet_settings(const Setup& setup, const World& world, Findings& findings) {
    for (const MessageFault& fault : setup.message_faults) {
        const std::string why_not = fault.may_be_nobody ? "" : world.network().why_not_yet(fault);
        if (!why_not.empty()) findings.unknown(kJudgementRule, words_of(fault, why_not));
    }
    if (!setup.has_requirements()) return {};
    std::vector<Unmet> unmet = unsupported_settings(setup);
    const auto add_if = [&](bool is_unmet, const std::string& place, const char* why,
                            bool is_unsupported = false) {
        const std::string words = place + ": " + why;
        if (is_unmet) unmet.push_back({RequirementKind::OfSetting, words, words, is_unsupported});
    };
    const Capabilities can = setup.system.can();
    const LivenessSetup& liveness = setup.liveness;
    add_if(liveness.leader_within && !can.shows_state, place_of(setup, "liveness"),
           "the servers do not show their roles; remove leader_within", true);
    add_if(liveness.caught_up_within && !can.shows_indexes, place_of(setup, "liveness"),
           "the servers do not show their indexes; remove caught_up_within", true);
    // No seed can meet these two, so not even a single run passes.
    const bool bounds_service = liveness.commit_within || liveness.caught_up_within;
    if ((liveness.leader_within || bounds_service) && !liveness.owed && !setup.beyond_limit) {
        findings.unknown(kJudgementRule,
                         place_of(setup, "liveness") +
                             ": there is no recovery for its limits; remove owed: false");
    }
    if (bounds_service && setup.beyond_limit) {
        findings.unknown(
            kJudgementRule,
            place_of(setup, "liveness") +
                ": beyond_limit checks no recovery; remove commit_within and caught_up_within");
    }
    add_unused(setup, world, &unmet);
    return unmet;
}

}  // namespace wavetank
