// Of the reasons about the whole cluster only the deepest one is told: without a majority, it does
// not matter that there is no leader.
#include "sim/timeline/step_reasons.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <string>

#include "core/base/text.h"
#include "sim/fault/targets.h"
#include "sim/world/members.h"

namespace wavetank {
namespace {

using Positions = std::vector<uint32_t>;

constexpr std::size_t kServersExplainedMax = 3;

template <class Predicate>
Positions members_where(const World& world, Predicate predicate) {
    Positions positions;
    for (const ServerId id : present_configuration(world).all()) {
        if (predicate(world.node(id.value() - 1))) positions.push_back(id.value() - 1);
    }
    return positions;
}

// "server 2 is down", "servers 1 and 2 are down".
std::string servers_are(const Positions& positions, const char* what) {
    return fmt::format("{} {} {}", server_words(positions), positions.size() == 1 ? "is" : "are",
                       what);
}

bool exchange_messages(const World& world, uint32_t a, uint32_t b) {
    const Network& network = world.network();
    return a == b || !(network.is_cut({a, b}) || network.is_cut({b, a}) ||
                       network.is_clogged({a, b}) || network.is_clogged({b, a}));
}

// Without `from`, links do not count.
bool has_majority(const World& world, std::optional<uint32_t> from) {
    std::vector<bool> reached(world.servers());
    for (uint32_t i = 0; i < world.servers(); ++i) {
        reached[i] = world.node(i).working() && (!from || exchange_messages(world, *from, i));
    }
    return majority_among(present_configuration(world), reached);
}

// What the voters suffer that do not work.
std::vector<std::string> troubles_of_voters(const World& world) {
    std::vector<std::string> parts;
    const auto add = [&](const char* what, auto predicate) {
        const Positions voters = members_where(world, [&](const Node& node) {
            return present_configuration(world).is_voter(node.id()) && predicate(node);
        });
        if (!voters.empty()) parts.push_back(servers_are(voters, what));
    };
    add("down", [](const Node& node) { return !node.running(); });
    add("paused", [](const Node& node) { return node.running() && node.paused(); });
    add("waiting for a stalled disk",
        [](const Node& node) { return node.running() && !node.paused() && node.disk_stalled(); });
    return parts;
}

std::optional<Reason> lack_of_majority(const World& world) {
    const Configuration& members = present_configuration(world);
    const Positions working = members_where(
        world, [&](const Node& node) { return members.is_voter(node.id()) && node.working(); });
    const auto reaches_majority = [&](uint32_t from) { return has_majority(world, from); };
    if (std::ranges::any_of(working, reaches_majority)) return std::nullopt;
    std::vector<std::string> parts = troubles_of_voters(world);
    const bool is_split = has_majority(world, std::nullopt);
    const char* of = members.joint() ? " of both the old and the new voters" : "";
    const char* kind = is_split ? "no connected majority" : "no majority";
    if (is_split) {
        parts.push_back(
            fmt::format("the network is cut so that no voter reaches a majority{}", of));
    } else if (working.empty()) {
        parts.emplace_back("no voter is left");
        kind = "no voter";
    } else if (working.size() == 1) {
        parts.push_back(fmt::format("the voter that is left is no majority{}", of));
    } else {
        parts.push_back(
            fmt::format("the {} voters that are left are no majority{}", working.size(), of));
    }
    return Reason{fmt::to_string(fmt::join(parts, "; ")), kind};
}

// What keeps this running server from taking part. `who` begins the sentence.
std::optional<Reason> trouble_of(const World& world, uint32_t position, const std::string& who) {
    const Node& node = world.node(position);
    if (!node.running()) return std::nullopt;
    if (node.paused()) return Reason{who + " is paused", "paused"};
    if (node.disk_stalled()) return Reason{who + " waits for a stalled disk", "stalled"};
    const Positions unreached = members_where(world, [&](const Node& other) {
        return !exchange_messages(world, position, other.position());
    });
    const auto leader = current_leader(world);
    const bool matters = leader && leader != position ? std::ranges::count(unreached, *leader) > 0
                                                      : !has_majority(world, position);
    if (unreached.empty() || !matters) return std::nullopt;
    return Reason{fmt::format("{} is cut off from {}", who, server_words(unreached)), "cut off"};
}

bool asks_for_state(const Expect& question, std::initializer_list<ServerState> states) {
    using Kind = ServerQuestion::Kind;
    return question.of && (question.of->kind == Kind::Is || question.of->kind == Kind::IsNot) &&
           std::ranges::count(states, question.of->state) > 0;
}

bool asks_for_metric(const Expect& question, std::initializer_list<Metric> metrics) {
    return !question.of && std::ranges::count(metrics, question.metric) > 0;
}

bool is_about_members(const Expect& question) {
    return asks_for_metric(question, {Metric::Voters, Metric::Learners, Metric::Joint}) ||
           asks_for_state(question,
                          {ServerState::Voter, ServerState::Learner, ServerState::Member});
}

// True if the question has failed because the cluster has done too little.
bool lacks_progress(const FailedQuestion& failed) {
    const Expect& question = failed.question;
    if (is_about_members(question)) return true;
    if (!question.of) {
        if (asks_for_metric(question,
                            {Metric::OperationsOpen, Metric::Outage, Metric::WriteOutage}))
            return failed.too_high;
        return !failed.too_high &&
               asks_for_metric(
                   question, {Metric::Leader, Metric::Leaders, Metric::HighestTerm, Metric::Commit,
                              Metric::OperationsOk, Metric::ChangesDone, Metric::TransfersDone,
                              Metric::LeaseReads, Metric::ServersReplaced, Metric::NewLeader});
    }
    if (question.of->kind == ServerQuestion::Kind::IsNot) return false;
    if (question.of->kind != ServerQuestion::Kind::Is) return !failed.too_high;
    return question.of->state == ServerState::Leader;
}

std::optional<Reason> trouble_of_cluster(const FailedQuestion& failed, const World& world) {
    if (std::optional<Reason> reason = lack_of_majority(world)) return reason;
    if (const auto leader = current_leader(world)) {
        if (std::ranges::count(failed.servers, *leader) > 0) return std::nullopt;
        return trouble_of(world, *leader, fmt::format("the leader, server {},", *leader + 1));
    }
    // A whole store need not show its roles and terms.
    const Positions showing = members_where(world, [](const Node& node) {
        return node.running() && (node.capabilities().shows_core || node.facts().term);
    });
    if (showing.empty()) return std::nullopt;
    if (world.counts().elections_won == 0) {
        return Reason{"no server has won an election yet", "no election yet"};
    }
    const Expect& question = failed.question;
    const bool is_told =
        asks_for_metric(question, {Metric::Leader, Metric::Leaders, Metric::NewLeader}) ||
        (question.of && question.of->target.kind == TargetKind::Leader);
    return is_told ? std::nullopt : std::optional(Reason{"there is no leader", "no leader"});
}

std::optional<Reason> trouble_of_clients(const World& world, const Clients& clients) {
    if (clients.quiet() && !clients.running()) return Reason{"the clients are stopped", "stopped"};
    const Clients::Counts& counts = clients.counts();
    if (counts.ok + counts.fail + counts.info + counts.open == 0) {
        return Reason{"no client has begun an operation", "no operation"};
    }
    const auto leader = current_leader(world);
    if (!leader) return std::nullopt;
    for (uint32_t client = world.servers(); client < world.network().endpoints(); ++client) {
        if (exchange_messages(world, client, *leader)) return std::nullopt;
    }
    return Reason{fmt::format("the leader, server {}, is cut off from the clients", *leader + 1),
                  "cut off from clients"};
}

Reason several_leaders(const World& world) {
    std::vector<std::string> parts;
    for (uint32_t i = 0; i < world.servers(); ++i) {
        const Node& node = world.node(i);
        if (!node.running() || !node.facts().leads()) continue;
        parts.push_back(fmt::format("server {} leads term {}", i + 1, node.facts().term.value()));
    }
    return {fmt::to_string(fmt::join(parts, ", ")), "leaders"};
}

std::optional<Reason> lag_of(const World& world, uint32_t position) {
    const Node& node = world.node(position);
    if (!node.running() || node.facts().applied == node.facts().last) return std::nullopt;
    return Reason{fmt::format("server {} has applied only {} of its {} entries", position + 1,
                              node.facts().applied.value(), node.facts().last.value()),
                  "not applied"};
}

// It has no kind, because it differs from seed to seed for the same cause.
Reason last_write_of(const std::string& key, const Clients& clients) {
    const std::vector<Operation>& all = clients.history().operations();
    for (auto at = all.rbegin(); at != all.rend(); ++at) {
        if (at->command.read_only() || at->outcome == OperationOutcome::Fail) continue;
        if (kv_operations({*at}).front().command.key != key) continue;
        return {fmt::format("the last write of this key, '{}', began at {} and {}",
                            words_of_command(at->command.body), rounded(at->invoked_at - Instant()),
                            at->outcome == OperationOutcome::Ok ? "was answered" : "has no answer"),
                ""};
    }
    return {"no client has written this key", ""};
}

}  // namespace

std::vector<Reason> reasons_for(const FailedQuestion& failed, const World& world,
                                const Clients& clients, const RequestLog& requests) {
    const Expect& question = failed.question;
    std::vector<Reason> reasons;
    const auto add = [&](const std::optional<Reason>& reason) {
        if (reason) reasons.push_back(*reason);
        return reason.has_value();
    };
    if (lacks_progress(failed)) add(trouble_of_cluster(failed, world));
    const bool lacks_answers = failed.too_high ? is_outage(question.metric)
                                               : asks_for_metric(question, {Metric::OperationsOk});
    if (lacks_answers && reasons.empty()) add(trouble_of_clients(world, clients));
    if (asks_for_metric(question, {Metric::Leaders}) && failed.too_high)
        add(several_leaders(world));

    const bool of_process =
        asks_for_state(question, {ServerState::Up, ServerState::Down, ServerState::Paused});
    for (std::size_t i = 0; i < std::min(failed.servers.size(), kServersExplainedMax); ++i) {
        const uint32_t position = failed.servers[i];
        if (of_process || add(trouble_of(world, position, server_words({position})))) continue;
        if (question.of && question.of->is_about_key()) add(lag_of(world, position));
    }
    if (question.of && question.of->is_about_key()) add(last_write_of(question.of->key, clients));

    const bool needs_changes =
        is_about_members(question) ||
        (asks_for_metric(question, {Metric::ChangesDone}) && !failed.too_high);
    const bool needs_transfers =
        asks_for_metric(question, {Metric::TransfersDone}) && !failed.too_high;
    add(requests.why_not(RequestKind::ChangeMembers, needs_changes));
    add(requests.why_not(RequestKind::Transfer, needs_transfers));
    return reasons;
}

}  // namespace wavetank
