// Messages from the past. Each waits until its receiver has the same role again, in a later term or
// after a restart, and sends something. Then a receiver that does not compare terms, or that uses
// its request numbers again, takes the message for a new one. A reply waits for a request of its
// kind, if the kinds are known; if it repeats the number of its request, often for one with that
// number. A message whose time never comes is lost.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/raft/messages.h"
#include "sim/kernel/event_queue.h"
#include "sim/network/network.h"
#include "sim/world/node.h"

namespace wavetank {

class HeldMessages {
 public:
    static constexpr std::size_t kMax = 256;

    struct Arrival {
        Network::Direction direction;
        EventQueue::What event;
        const Message* message;  // null: of a library
    };
    // `bits` are random. Returns the oldest message if there are too many; that one is lost.
    std::optional<EventQueue::What> hold(const Arrival& arrival, const Node& receiver,
                                         uint64_t bits);
    bool empty() const { return held_.empty(); }
    // `sender` sends this message; null: of a library. Returns those that it gets now.
    std::vector<EventQueue::What> release(const Node& sender, const Message* message,
                                          const Network& network);
    // How many held messages this link has delivered, and whether any link has.
    uint64_t released(Network::Direction link) const;
    bool has_released() const { return !released_.empty(); }

 private:
    // Messages that answer each other have the same one.
    enum class Exchange : uint8_t { Any, PreVote, Vote, Replication, Read, Proposal };
    static Exchange opened_by(const Message* message);
    static Exchange closed_by(const Message* message);

    struct Held {
        Network::Direction direction;
        EventQueue::What event;
        Exchange awaits;
        uint64_t context;  // not zero: the request must have this one
        Role role;         // these three: of the receiver, when the message was held
        Term term;
        uint32_t incarnation;
        uint64_t passes;  // it lets so many chances go by
    };
    std::vector<Held> held_;
    std::map<std::pair<uint32_t, uint32_t>, uint64_t> released_;  // by sender and receiver
};

}  // namespace wavetank
