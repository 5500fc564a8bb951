// A server passes only a few different probes, so a list of them is enough.
#include "sim/world/pair_coverage.h"

#include <algorithm>

namespace wavetank {

// Also the kinds of message that never meet a change are listed.
PairCoverage::PairCoverage() {
    [this]<std::size_t... kKinds>(std::index_sequence<kKinds...>) {
        messages_ = {State{name_of(Message(std::in_place_index<kKinds>))}...};
    }
    (std::make_index_sequence<std::variant_size_v<Message>>());
}

void PairCoverage::on_state(uint32_t position, const char* state, Instant now) {
    std::vector<State>& states = servers_[position].states;
    const auto known = std::ranges::find(states, state, &State::name);
    (known != states.end() ? *known : states.emplace_back(State{state})).last = now;
    if (listener_) listener_(position, state);
}

void PairCoverage::on_change(uint32_t position, ServerChange change, Instant now) {
    Server& server = servers_[position];
    const auto kind = static_cast<std::size_t>(change);
    server.last_change = server.changes[kind] = now;
    for (State& state : server.states) {
        if (now - state.last <= server.window) state.met |= pair_bit(kind, server.real_storage);
    }
}

void PairCoverage::on_win(uint32_t position, Instant now) {
    for (uint32_t i = 0; i < servers_.size(); ++i) on_change(i, ServerChange::Leader, now);
    on_state(position, kWins, now);
}

void PairCoverage::on_late_arrival(const Server& server, const Message& message, Instant sent) {
    State& state = messages_[message.index()];
    for (std::size_t kind = 0; kind < kServerChanges; ++kind) {
        if (sent < server.changes[kind]) state.met |= pair_bit(kind, server.real_storage);
    }
}

ReachedPairs PairCoverage::pairs() const {
    ReachedPairs all;
    for (const Server& server : servers_) {
        for (const State& state : server.states) all[state.name] |= state.met;
    }
    for (const State& state : messages_) {
        all[std::string(state.name) + " is on its way"] = state.met;
    }
    return all;
}

}  // namespace wavetank
