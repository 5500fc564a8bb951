// A request is open from the step in which the core gets it until the step with its result.
#include "sim/check/safety/request_scope.h"

#include <algorithm>
#include <utility>

#include "core/env/administration.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

enum class Seat : uint8_t { None, Learner, Voter };

// The outgoing half of a joint configuration does not count.
Seat seat_in(const Configuration& members, ServerId id) {
    if (contains_sorted(members.voters(), id)) return Seat::Voter;
    return contains_sorted(members.learners(), id) ? Seat::Learner : Seat::None;
}

struct Way {
    const Configuration& from;
    const Configuration& wanted;
};
// A server whose role in `next` is not on that way; zero if there is none.
ServerId server_off(const Way& way, const Configuration& next) {
    for (const Configuration* members : {&way.from, &next}) {
        for (const ServerId id : members->all()) {
            const Seat was = seat_in(way.from, id);
            const Seat is = seat_in(next, id);
            const Seat wanted = seat_in(way.wanted, id);
            const bool catches_up =
                is == Seat::Learner && wanted == Seat::Voter && was == Seat::None;
            if (is != was && is != wanted && !catches_up) return id;
        }
    }
    return {};
}

}  // namespace

void RequestScope::on_request(ServerId server, const ClientRequest& request) {
    if (request.kind != RequestKind::ChangeMembers && request.kind != RequestKind::Transfer) return;
    const ServerShadow& asked_one = shadow_.server(server);
    Asked& asked = servers_[asked_one];
    asked.arrived.reset();
    if (asked_one.memory.role != Role::Leader) return;
    if (request.kind == RequestKind::Transfer) {
        if (const auto wanted = decode_transfer_request(request.body.bytes()))
            asked.arrived.emplace(Open()).target = wanted->target;
    } else if (const auto wanted = decode_members_request(request.body.bytes())) {
        asked.arrived.emplace(Open()).members = Configuration(wanted->members);
    }
    asked.any = true;
}

void RequestScope::follow(const ServerShadow& leader, const Observation& now) {
    if (leader.abandoned) return;
    Asked& asked = servers_[leader];
    if (std::optional<Open> arrived = std::exchange(asked.arrived, std::nullopt)) {
        if (const auto* change = std::get_if<ChangeMembers>(now.input))
            arrived->ticket = change->ticket;
        if (const auto* transfer = std::get_if<Transfer>(now.input))
            arrived->ticket = transfer->ticket;
        arrived->term = now.current_term;
        if (arrived->ticket != 0) asked.open.push_back(*std::move(arrived));
    }
    std::erase_if(asked.open, [&](const Open& open) { return open.term != now.current_term; });
    const LogIndex known = shadow_.tree[leader.memory.before.last].index;
    for (ConfigurationId id = shadow_.tree[leader.memory.log.last()].configuration;
         shadow_.tree.index_of(id) > known; id = shadow_.tree[id].before) {
        judge_members(leader, shadow_.tree[id]);
    }
    for (const Send& send : now.output->sends) {
        if (std::holds_alternative<TimeoutNow>(send.message)) judge_successor(leader, send.to);
    }
    std::erase_if(asked.open, [&](const Open& open) {
        return std::ranges::count(now.output->changes, open.ticket, &ChangeDone::ticket) > 0 ||
               std::ranges::count(now.output->transfers, open.ticket, &TransferDone::ticket) > 0;
    });
    asked.any = !asked.open.empty();
}

void RequestScope::judge_members(const ServerShadow& leader, const EntryTree::Placed& next) {
    const Configuration& from = shadow_.tree[next.before].configuration;
    ServerId changed = server_off({from, from}, next.configuration);
    Fact request = fact(leader.id, "has no request to change the members");
    for (const Open& open : servers_[leader].open) {
        if (!open.members || !changed) continue;
        changed = server_off({from, *open.members}, next.configuration);
        request = fact(leader.id, "is asked for the members {}", open.members->to_string());
    }
    if (!changed) return;
    findings_.report(kRequestScope,
                     {fact(leader.id, "has the configuration {}", from.to_string()), request,
                      fact(leader.id, "appends {} at index {}", next.configuration.to_string(),
                           shadow_.tree[next.entry].index)},
                     "server {} (leader of term {}) changes the role of server {} in a way that "
                     "nobody has asked for",
                     leader.id, leader.memory.term, changed);
}

// A leader that is no voter any more chooses its successor itself.
void RequestScope::judge_successor(const ServerShadow& leader, ServerId asked) {
    ServerId named;
    for (const Open& open : servers_[leader].open) {
        if (open.members) continue;
        if (!open.target || open.target == asked) return;
        named = open.target;
    }
    if (!named || !votes_in(shadow_.configuration_of(leader), leader.id)) return;
    findings_.report(kRequestScope,
                     "server {} (leader of term {}) asks server {} to take over, but the operator "
                     "has named server {}",
                     leader.id, leader.memory.term, asked, named);
}

}  // namespace wavetank
