// Few messages are held at a time, so a list of them is enough.
#include "sim/world/held_messages.h"

#include <variant>

#include "core/base/hash.h"

namespace wavetank {
namespace {

template <class... Kinds>
bool is_any_of(const Message* message) {
    return (... || (std::get_if<Kinds>(message) != nullptr));
}

// Zero if the message has none.
uint64_t context_of(const Message* message) {
    if (message == nullptr) return 0;
    return std::visit(
        [](const auto& each) -> uint64_t {
            if constexpr (requires { each.context; }) return each.context;
            return 0;
        },
        *message);
}

}  // namespace

HeldMessages::Exchange HeldMessages::opened_by(const Message* message) {
    if (is_any_of<PreVote>(message)) return Exchange::PreVote;
    if (is_any_of<RequestVote>(message)) return Exchange::Vote;
    if (is_any_of<AppendEntries, InstallSnapshot>(message)) return Exchange::Replication;
    if (is_any_of<ReadIndex>(message)) return Exchange::Read;
    return is_any_of<ForwardProposal>(message) ? Exchange::Proposal : Exchange::Any;
}

HeldMessages::Exchange HeldMessages::closed_by(const Message* message) {
    if (is_any_of<PreVoteReply>(message)) return Exchange::PreVote;
    if (is_any_of<RequestVoteReply>(message)) return Exchange::Vote;
    if (is_any_of<AppendEntriesReply, InstallSnapshotReply>(message)) return Exchange::Replication;
    if (is_any_of<ReadIndexReply>(message)) return Exchange::Read;
    return is_any_of<ForwardProposalReply>(message) ? Exchange::Proposal : Exchange::Any;
}

std::optional<EventQueue::What> HeldMessages::hold(const Arrival& arrival, const Node& receiver,
                                                   uint64_t bits) {
    constexpr uint64_t kPasses[] = {1, 1, 4, 32};  // limits; most come at the first chance
    const ServerFacts facts = receiver.facts();
    const Exchange awaits = closed_by(arrival.message);
    const uint64_t context =
        awaits != Exchange::Any && (bits & 4) != 0 ? context_of(arrival.message) : 0;
    held_.push_back({.direction = arrival.direction,
                     .event = arrival.event,
                     .awaits = awaits,
                     .context = context,
                     .role = facts.role,
                     .term = facts.term,
                     .incarnation = receiver.incarnation(),
                     .passes = context != 0 ? 0 : below(bits, kPasses[bits % 4])});
    if (held_.size() <= kMax) return std::nullopt;
    const EventQueue::What oldest = held_.front().event;
    held_.erase(held_.begin());
    return oldest;
}

std::vector<EventQueue::What> HeldMessages::release(const Node& sender, const Message* message,
                                                    const Network& network) {
    std::vector<EventQueue::What> due;
    if (!sender.running()) return due;
    const ServerFacts facts = sender.facts();
    const Exchange opened = opened_by(message);
    for (auto held = held_.begin(); held != held_.end();) {
        const bool fits = held->direction.to == sender.position() && held->role == facts.role &&
                          (held->term < facts.term || held->incarnation != sender.incarnation()) &&
                          (held->awaits == Exchange::Any || held->awaits == opened) &&
                          (held->context == 0 || held->context == context_of(message)) &&
                          !network.is_cut(held->direction);
        if (fits && held->passes-- == 0) {
            due.push_back(held->event);
            ++released_[{held->direction.from, held->direction.to}];
            held = held_.erase(held);
        } else {
            ++held;
        }
    }
    return due;
}

uint64_t HeldMessages::released(Network::Direction link) const {
    const auto found = released_.find({link.from, link.to});
    return found == released_.end() ? 0 : found->second;
}

}  // namespace wavetank
