// ByPair: what an oracle remembers of each leader and each of its peers. Few servers ever lead, so
// the row of a server is made at its first use. References to the states stay valid.
#pragma once

#include <vector>

#include "sim/check/shadow/server_shadow.h"

namespace wavetank {

template <class State>
class ByPair {
 public:
    explicit ByPair(std::size_t servers) : rows_(servers) {}

    State& of(const ServerShadow& leader, const ServerShadow& peer) {
        std::vector<State>& row = rows_[leader.position];
        if (row.empty()) [[unlikely]]
            row = std::vector<State>(rows_.size());
        return row[peer.position];
    }

 private:
    std::vector<std::vector<State>> rows_;  // by position of the leader, then of the peer
};

}  // namespace wavetank
