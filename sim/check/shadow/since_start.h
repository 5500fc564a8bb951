// SinceStart: what an oracle remembers of each server since its last start. A server that has
// started again has a new state here, without any action of the oracle.
#pragma once

#include <vector>

#include "sim/check/shadow/shadow.h"

namespace wavetank {

template <class State>
class SinceStart {
 public:
    // The shadow must not start a server after this object's end.
    explicit SinceStart(Shadow& shadow) : states_(shadow.servers().size()) {
        shadow.tell_starts([this](const ServerShadow& server) { (*this)[server] = State(); });
    }
    SinceStart(const SinceStart&) = delete;
    SinceStart& operator=(const SinceStart&) = delete;

    State& operator[](const ServerShadow& server) { return states_[server.position]; }
    const State& operator[](const ServerShadow& server) const { return states_[server.position]; }

 private:
    std::vector<State> states_;  // by position
};

}  // namespace wavetank
