// The switch has no default, so a new metric does not compile before it says whom it asks.
#include "sim/timeline/vacuous_conditions.h"

#include <algorithm>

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
    const bool of_role =
        of.state == Leader || of.state == Follower || of.state == Candidate || of.state == Paused;
    const auto runs = [&](uint32_t position) { return world.node(position).running(); };
    if (is_not && of_role && std::ranges::none_of(servers.asked(question), runs))
        return "the condition held only because these servers were down";
    return nullptr;
}

}  // namespace

const char* why_vacuous(const Expect& question, const World& world, const Clients& clients,
                        const Questions& cluster, const ServerQuestions& servers) {
    if (question.may_be_nobody) return nullptr;
    if (question.of) return why_vacuous_of_servers(question, world, servers);
    if (question.min > 0) return nullptr;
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
        case OperationsOk:
        case OperationsOpen:
        case LeaseReads:
        case SessionsExpired:
            return counts.ok + counts.fail + counts.info + counts.open == 0 ? kNoClient : nullptr;
        case Outage:
            return cluster.answer(Outage, question.since_mark) > 0
                       ? nullptr
                       : "outage_max held only because no client waited, or there was no first "
                         "leader yet";
        // The simulator counts these itself.
        case Messages:
        case Bytes:
        case ChangesDone:
        case TransfersDone:
        case SnapshotsTaken:
        case SnapshotsInstalled:
        case DiskStops:
        case DisksRefused:
        case ServersReplaced:
        case NeedOperator:
            break;
    }
    return nullptr;
}

}  // namespace wavetank
