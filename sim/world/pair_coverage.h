// Finds the pairs of a run (sim/record/pairs.h). A rare state is a coverage probe that a server
// passes. A change meets it if it follows at that server within an election timeout. A change meets
// a message if it happens to its receiver while the message is on its way.
#pragma once

#include <array>
#include <functional>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/time.h"
#include "core/raft/messages.h"
#include "sim/record/pairs.h"

namespace wavetank {

class PairCoverage {
 public:
    static constexpr const char* kWins = "a server wins an election";

    PairCoverage();
    void add_server(Duration election_timeout, bool real_storage) {
        servers_.push_back({.window = election_timeout, .real_storage = real_storage});
    }
    // The listener is called within an event, so it may only plan what it does.
    using Listener = std::function<void(uint32_t position, const char* state)>;
    void set_listener(Listener listener) { listener_ = std::move(listener); }

    // `state` must outlive this object.
    void on_state(uint32_t position, const char* state, Instant now);
    void on_change(uint32_t position, ServerChange change, Instant now);
    void on_win(uint32_t position, Instant now);
    void on_arrival(uint32_t position, const Message& message, Instant sent) {
        if (sent < servers_[position].last_change)
            on_late_arrival(servers_[position], message, sent);
    }

    ReachedPairs pairs() const;

 private:
    struct State {
        const char* name = nullptr;
        Instant last = {};
        uint32_t met = 0;
    };
    struct Server {
        Duration window;
        bool real_storage = false;
        std::vector<State> states = {};
        std::array<Instant, kServerChanges> changes = {};  // the last of each kind
        Instant last_change = {};
    };
    void on_late_arrival(const Server& server, const Message& message, Instant sent);

    std::vector<Server> servers_;
    std::array<State, std::variant_size_v<Message>> messages_ = {};
    Listener listener_;
};

}  // namespace wavetank
