// The switch has no default, so a new metric does not compile before it says whom it asks.
#include "sim/timeline/vacuous_conditions.h"

#include <algorithm>

#include "sim/timeline/conditions.h"
#include "sim/world/members.h"

namespace wavetank {
namespace {

bool a_member_is_down(const World& world) {
    return std::ranges::any_of(present_configuration(world).all(),
                               [&](ServerId id) { return !world.node(id.value() - 1).running(); });
}

bool all_are_down(const World& world) {
    for (uint32_t i = 0; i < world.servers(); ++i) {
        if (world.node(i).running()) return false;
    }
    return true;
}

bool leader_is_paused(const World& world) {
    const auto leader = current_leader(world);
    return leader && world.node(*leader).paused();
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

constexpr const char* kServersWereDown = "the condition held only because these servers were down";

// True if it asks for something that only a running server has.
bool is_of_running(const ServerQuestion& of) {
    using enum ServerState;
    if (of.kind != ServerQuestion::Kind::Is && of.kind != ServerQuestion::Kind::IsNot)
        return !of.is_about_log();
    return of.state == Leader || of.state == Follower || of.state == Candidate ||
           of.state == Paused;
}

bool none_runs(const Expect& question, const World& world, const ServerQuestions& servers) {
    return std::ranges::none_of(servers.asked(question),
                                [&](uint32_t position) { return world.node(position).running(); });
}

const char* why_vacuous_of_servers(const Expect& question, const World& world,
                                   const ServerQuestions& servers) {
    using enum ServerState;
    const ServerQuestion& of = question.of.value();
    if (of.target.may_be_nobody) return nullptr;
    const bool is = of.kind == ServerQuestion::Kind::Is;
    const bool is_not = of.kind == ServerQuestion::Kind::IsNot;
    const bool must_run =
        (is && (of.state == Up || of.state == CaughtUp)) || (is_not && of.state == Down);
    if (must_run && of.target.kind == TargetKind::Followers && of.target.except.empty() &&
        a_member_is_down(world))
        return "followers: true leaves out members that are down; to include them, write all: true";
    if (is_not && is_of_running(of) && none_runs(question, world, servers)) return kServersWereDown;
    if (!is || of.state != Leader) return nullptr;
    if (of.target.kind == TargetKind::Leader && of.target.except.empty())
        return "the leader is always the leader; give the server a name, and ask for that";
    const auto is_paused = [&](uint32_t position) { return world.node(position).paused(); };
    if (std::ranges::all_of(servers.asked(question), is_paused))
        return "a paused server keeps its role; ask after it has resumed";
    return nullptr;
}

const char* why_below_max(const Expect& question, const World& world, const Clients& clients,
                          const Questions& cluster) {
    const Clients::Counts& counts = clients.counts();
    constexpr const char* kNoClient =
        "the condition held only because no client had sent an operation";
    using enum Metric;
    switch (question.metric) {
        case Behind:
            if (a_member_is_down(world)) return kCaughtUpTrap;
            return cluster.answer(Commit, false) > 0
                       ? nullptr
                       : "caught_up held only because no server knew of a committed entry";
        case Leader:
        case NewLeader:
        case Leaders:
        case HighestTerm:
        case Commit:
        case LogEntries:
            return all_are_down(world) ? "the condition held only because all servers were down"
                                       : nullptr;
        case Voters:
        case Learners:
        case Joint:
            return current_leader(world)
                       ? nullptr
                       : "the condition held only because there was no leader to ask";
        case OperationsOpen:
            if (counts.open == 0 && counts.last_was_given_up)
                return "the condition held only because clients had given up; to wait for answers, "
                       "write operations_ok";
            [[fallthrough]];
        case OperationsOk:
        case LeaseReads:
        case SessionsExpired:
            return counts.ok + counts.fail + counts.info + counts.open == 0 ? kNoClient : nullptr;
        case WriteOutage:
            return cluster.answer(WriteOutage, question.since_mark) > 0
                       ? nullptr
                       : "write_outage_max held only because no client wrote, or there was no "
                         "first leader yet";
        case SnapshotsInstalled:
            return question.max == 0 && a_member_is_down(world)
                       ? "a member that may need a snapshot was still down"
                       : nullptr;
        case Outage:
            return cluster.answer(question.metric, question.since_mark) > 0
                       ? nullptr
                       : "outage_max held only because no client waited, or there was no first "
                         "leader yet";
        // The simulator counts these itself.
        case Messages:
        case Bytes:
        case ChangesDone:
        case TransfersDone:
        case SnapshotsTaken:
        case DiskStops:
        case DisksRefused:
        case ServersReplaced:
        case NeedOperator:
            break;
    }
    return nullptr;
}

}  // namespace

const char* why_vacuous(const Expect& question, const World& world, const Clients& clients,
                        const Questions& cluster, const ServerQuestions& servers) {
    if (question.may_be_nobody) return nullptr;
    if (!question.parts.empty()) {
        const Expect& part = question.parts.front();
        const bool asks_nobody = question.join == Expect::Join::Not && part.of &&
                                 is_of_running(*part.of) && none_runs(part, world, servers);
        return asks_nobody ? kServersWereDown : nullptr;
    }
    if (cannot_fail(question, world))
        return "the condition holds for every value; narrow its min or max";
    if (question.of) return why_vacuous_of_servers(question, world, servers);
    if (asks_for_any_leader(question) && leader_is_paused(world))
        return "the condition held only for a leader that was paused; for another one, write "
               "new_leader: true";
    return question.min > 0 ? nullptr : why_below_max(question, world, clients, cluster);
}

}  // namespace wavetank
