#include "sim/timeline/vacuous_conditions.h"

#include <algorithm>

#include "sim/timeline/conditions.h"
#include "sim/world/members.h"

namespace wavetank {
namespace {

constexpr const char* kServersWereDown = "the condition held only because these servers were down";

bool a_member_is_down(const World& world) {
    return std::ranges::any_of(present_configuration(world).all(),
                               [&](ServerId id) { return !world.node(id.value() - 1).running(); });
}

bool none_runs(const std::vector<uint32_t>& positions, const World& world) {
    return std::ranges::none_of(positions, [&](uint32_t at) { return world.node(at).running(); });
}

bool cannot_fail(const Expect& question, const World& world) {
    if (question.min > 0 || (question.of && question.of->kind != ServerQuestion::Kind::Number))
        return false;
    const bool is_of_servers = !facts_of(question.metric).counts_up &&
                               question.metric != Metric::OperationsOpen &&
                               question.metric != Metric::LogEntries;
    if (question.metric == Metric::Joint) return question.max > 0;
    return question.max >= (is_of_servers ? world.servers() : UINT64_MAX);
}

// True if it asks for something that only a running server has.
bool is_of_running(const ServerQuestion& of) {
    if (of.kind != ServerQuestion::Kind::Is && of.kind != ServerQuestion::Kind::IsNot)
        return !of.is_about_log() && of.kind != ServerQuestion::Kind::Logged;
    return of.state >= ServerState::Paused && of.state <= ServerState::Candidate;
}

const char* why_not_true_of(const Expect& part, const AskedCluster& asked) {
    if (!part.of) return nullptr;
    const std::vector<uint32_t> positions = asked.servers.asked(part);
    if (is_of_running(*part.of) && none_runs(positions, asked.world)) return kServersWereDown;
    if (positions.size() < 2 || !asks_whether(part, ServerState::Leader)) return nullptr;
    return "not says only that these servers do not all lead at once; for none of them, write "
           "is_not: LEADER";
}

const char* why_vacuous_of_servers(const Expect& question, const AskedCluster& asked,
                                   bool leaves_one_out) {
    using enum ServerState;
    const ServerQuestion& of = question.of.value();
    if (of.target.may_be_nobody) return nullptr;
    const bool is_not = of.kind == ServerQuestion::Kind::IsNot;
    const bool must_run = asks_whether(question, Up) || asks_whether(question, CaughtUp) ||
                          (is_not && of.state == Down);
    const auto is_role = [&](TargetKind kind) {
        return of.target.kind == kind && of.target.except.empty();
    };
    if (must_run && is_role(TargetKind::Followers) && leaves_one_out)
        return "followers: true leaves out members that are down; to include them, write all: "
               "true; "
               "if they stay down, add may_be_nobody: true";
    const std::vector<uint32_t> positions = asked.servers.asked(question);
    if (is_not && is_of_running(of) && none_runs(positions, asked.world)) return kServersWereDown;
    if (!asks_whether(question, Leader)) return nullptr;
    if (is_role(TargetKind::Leader))
        return "the leader is always the leader; give the server a name, and ask for that";
    const auto is_paused = [&](uint32_t at) { return asked.world.node(at).paused(); };
    return std::ranges::all_of(positions, is_paused)
               ? "a paused server keeps its role; ask after it has resumed"
               : nullptr;
}

const char* why_below_max(const Expect& question, const AskedCluster& asked, bool leaves_one_out) {
    using enum Metric;
    const World& world = asked.world;
    const Clients::Counts& counts = asked.clients.counts();
    const auto is_among = [&](std::initializer_list<Metric> metrics) {
        return std::ranges::count(metrics, question.metric) > 0;
    };
    if (is_among({Behind}) && leaves_one_out) return kCaughtUpTrap;
    if (is_among({SnapshotsInstalled}) && question.max == 0 && leaves_one_out)
        return "a member that may need a snapshot was still down";
    if (is_among({Behind}) && asked.cluster.answer(Commit, false) == 0)
        return "caught_up held only because no server knew of a committed entry";
    if (is_among({Leader, NewLeader, Leaders, HighestTerm, Commit, LogEntries}) &&
        none_runs(servers_in_question({.kind = TargetKind::All}, world, {}), world))
        return "the condition held only because all servers were down";
    if (is_among({Voters, Learners, Joint}) && !current_leader(world))
        return "the condition held only because there was no leader to ask";
    if (is_among({OperationsOpen}) && counts.open == 0 && counts.last_was_given_up)
        return "the condition held only because clients had given up; to wait for answers, write "
               "operations_ok";
    if (is_among({OperationsOpen, OperationsOk, LeaseReads, SessionsExpired}) &&
        counts.ok + counts.fail + counts.info + counts.open == 0)
        return "the condition held only because no client had sent an operation";
    return nullptr;
}

}  // namespace

const char* why_vacuous(const Expect& question, const AskedCluster& asked, bool needs_all) {
    const World& world = asked.world;
    if (question.may_be_nobody) return nullptr;
    if (question.join == Expect::Join::Not) return why_not_true_of(question.parts.front(), asked);
    if (!question.parts.empty()) return nullptr;
    if (cannot_fail(question, world))
        return "the condition holds for every value; narrow its min or max";
    const bool leaves_one_out = needs_all && a_member_is_down(world);
    if (question.of) return why_vacuous_of_servers(question, asked, leaves_one_out);
    const std::optional<uint32_t> leader = current_leader(world);
    if (asks_for_any_leader(question) && leader && world.node(*leader).paused())
        return "the condition held only for a leader that was paused; for another one, write "
               "new_leader: true";
    return question.min > 0 ? nullptr : why_below_max(question, asked, leaves_one_out);
}

std::optional<ServerQuestion> absent_key_of(const Expect& question) {
    const bool is_not = question.join == Expect::Join::Not;
    const std::optional<ServerQuestion>& of = is_not ? question.parts.front().of : question.of;
    const auto absent = is_not ? ServerQuestion::Kind::HasKey : ServerQuestion::Kind::LacksKey;
    return of && of->kind == absent ? of : std::nullopt;
}

WrittenKeys::WrittenKeys(const std::vector<Step>& steps, const History& history) {
    for (const Step& step : steps) {
        const auto* invoke = step.action ? std::get_if<Invoke>(&*step.action) : nullptr;
        if (invoke != nullptr && invoke->value) values_[*invoke->key].insert(invoke->value);
    }
    for (const Operation& operation : history.operations()) {
        if (operation.command.read_only()) continue;
        const std::optional<KvCommand> command = decode_kv_command(operation.command.body);
        if (!command || command->function == KvFunction::Get) continue;
        const bool appends = command->function == KvFunction::Append;
        values_[command->key].insert(appends ? std::nullopt : std::optional(command->value));
    }
}

bool WrittenKeys::contains(const ServerQuestion& key) const {
    const auto found = values_.find(key.key);
    return found != values_.end() &&
           (!key.value || found->second.contains(key.value) || found->second.contains({}));
}

}  // namespace wavetank
