// ServerStep: one step of a server, together with the state before it. The oracles of required
// actions compare the two.
#pragma once

#include <algorithm>
#include <boost/container/small_vector.hpp>
#include <cstddef>
#include <functional>
#include <variant>

#include "core/raft/backlog.h"
#include "sim/check/shadow/shadow.h"
#include "sim/observe/observation.h"

namespace wavetank {

struct ServerStep {
    const Observation& now;
    const ServerShadow& server;  // as after the step
    const MemoryShadow::Before& before = server.memory.before;
    bool handled =
        !before.more_to_apply && now.part != StepPart::Drain;  // otherwise the step had no input
    // The requested wake-up, in the server's time, which never goes back. Within a turn there is
    // none yet, and this is before all times.
    Instant deadline;
    Duration slack = {};  // the most that the server may add to a timeout (slow_votes.h)
    const Recv* recv = handled ? std::get_if<Recv>(now.input) : nullptr;  // null: no message
    bool only_commit_events = only_commits(*now.output);
    // The server refused the message as invalid.
    bool refused = !only_commit_events &&
                   std::any_of(now.output->events.begin(), now.output->events.end(),
                               [](const Event& e) { return std::holds_alternative<Refused>(e); });
    bool leads_on =
        before.role == Role::Leader && now.role == Role::Leader && before.term == now.current_term;

    bool woken() const { return handled && std::holds_alternative<Wake>(*now.input); }
    // The sender of a message of which a part has arrived; zero for other inputs.
    ServerId part_from() const {
        const auto* part = handled ? std::get_if<Receiving>(now.input) : nullptr;
        return part != nullptr ? part->from : ServerId();
    }
    // The received message of type `What`; null if there was none.
    template <class What>
    const What* received() const {
        return recv == nullptr ? nullptr : std::get_if<What>(&recv->message);
    }
    // The first message of type `What` to `to` for which `wanted` is true; null if there is none.
    template <class What, class Wanted>
    const What* sent(ServerId to, Wanted wanted) const {
        for (const Send& send : now.output->sends) {
            const auto* message = send.to == to ? std::get_if<What>(&send.message) : nullptr;
            if (message != nullptr && wanted(*message)) return message;
        }
        return nullptr;
    }
    template <class What>
    const What* sent(ServerId to) const {
        return sent<What>(to, [](const What&) { return true; });
    }
};

// True if the server knows that its term, its vote and its log up to `upto` are durable. Requires
// that the shadow of its disk has the writes of its last step.
inline bool knows_durable(const ServerShadow& server, LogIndex upto) {
    const DiskShadow& disk = server.disk;
    if (server.memory.in_turn) return false;  // it may have changed what is not written yet
    // If fewer writes are in flight than allowed, the server holds back no further write.
    if (disk.unsynced_count >= server.options.writes_in_flight_max) return false;
    for (std::size_t i = 0; i < disk.unsynced_count; ++i) {
        const UnsyncedWrite& write = *disk.unsynced[i];
        if (write.has_hard_state || (write.rare && write.rare->whole_log)) return false;
        if (write.truncate_from && write.truncate_from <= upto) return false;
        if (!write.entries.empty() && write.first <= upto) return false;
    }
    return disk.log.has(upto, server.memory.log.find(upto));
}

// The last index up to which the log in memory is certainly durable.
inline LogIndex durable_end(const ServerShadow& server) {
    const DiskShadow& disk = server.disk;
    LogIndex end = std::min(disk.log.last_index(), server.memory.log.last_index());
    for (std::size_t i = 0; i < disk.unsynced_count; ++i) {
        const UnsyncedWrite& write = *disk.unsynced[i];
        if (write.rare && write.rare->whole_log) return LogIndex();
        if (write.truncate_from) end = std::min(end, write.truncate_from.previous());
        if (!write.entries.empty()) end = std::min(end, write.first.previous());
    }
    return disk.log.has(end, server.memory.log.at(end)) ? end : LogIndex();
}

// True if a leader takes no commands because it only leads in the interim, or may refuse them
// because of its backlog (core/raft/backlog.h).
inline bool may_turn_work_away(const ServerStep& step) {
    const Observation& now = step.now;
    const Options& options = step.server.options;
    if (options.priority == 0) return true;
    if (now.uncommitted_bytes > options.sizes.burst_bytes) return true;
    if (now.uncommitted_bytes <= options.sizes.burst_bytes / kBurstsOfOldBacklog) return false;
    const Instant oldest = now.log->entry_at(now.commit_index.next()).time;
    return saturated_difference(saturated(now.clock.local, now.log_clock_ahead), oldest) >
           options.election_timeout_min;
}

// True if the server can vote. After it has lost its disk, it cannot vote until it has caught up.
// While its disk is unproven, it may give up its vote at any time.
inline bool may_vote(const ServerShadow& server) {
    const HardState& state = server.disk.hard_state;
    return !state.unproven && (state.joined || (server.disk.has_initial && !state.put_back));
}

// The highest value that a majority of each half has reached. `value_of` gives the value of a
// voter.
template <class Value, class ValueOf>
Value reached_by_majority(const Configuration& configuration, Value most, ValueOf value_of) {
    for (const auto* half : {&configuration.voters(), &configuration.outgoing()}) {
        if (half->empty()) continue;
        boost::container::small_vector<Value, 16> values;
        for (const ServerId voter : *half) values.push_back(value_of(voter));
        const auto middle = values.begin() + static_cast<std::ptrdiff_t>(values.size() / 2);
        std::nth_element(values.begin(), middle, values.end(), std::greater<>());
        most = std::min(most, *middle);
    }
    return most;
}

}  // namespace wavetank
