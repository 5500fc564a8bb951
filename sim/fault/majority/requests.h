// The client of the rounds (rounds.h). Each request goes to one server, once. A put takes a new
// key, because it would hide that an earlier write was lost. Only a compare-and-set takes an old
// one, which then need not be read back twice. Reads ask for what is most likely to be lost: the
// value that was promised last, or that of a write without an answer.
#pragma once

#include <deque>
#include <functional>
#include <string>
#include <vector>

#include "sim/fault/majority/dice.h"
#include "sim/fault/majority/faults.h"
#include "sim/workload/clients.h"

namespace wavetank {

class RoundRequests {
 public:
    // A reply that says whether the operation was done. Other outcomes are not passed on.
    struct Answer {
        uint32_t server;
        uint64_t round;  // in which it was asked for
        bool writes;
        bool is_done;
    };
    // All must outlive this object.
    struct Parts {
        World& world;
        Agenda& agenda;
        RoundFaults& faults;
        Clients& clients;
        RoundDice& dice;
        const uint64_t& round;  // the number of the present one
        std::function<void(const Answer&)> on_answer;
    };
    explicit RoundRequests(Parts parts) : parts_(std::move(parts)) {}

    // The value is padded to this size.
    void put(uint32_t server, uint32_t value_bytes);
    // A compare-and-set if there are enough old keys; otherwise a put.
    void write(uint32_t server, uint32_t value_bytes);
    bool can_read() const { return !newest_.key.empty(); }
    // These two require can_read().
    void read(uint32_t server);
    void read_newest(uint32_t server) { send(server, {.key = newest_.key, .read = true}); }

 private:
    struct Stored {
        std::string key, value;
    };
    std::string new_value(uint32_t bytes);
    void send(uint32_t server, Invoke request);
    void on_end(const Answer& answer, const KvCommand& command, const KvResult& result);

    const Parts parts_;
    const uint64_t keys_kept_ = parts_.dice.one_of({2, 12, 40});  // they are no old keys yet
    uint64_t writes_ = 0;
    std::vector<std::string> in_doubt_;  // the keys of puts without an answer, the oldest first
    std::deque<Stored> stored_;          // in the order of their answers, and not replaced since
    Stored newest_;                      // the last one that was added there
};

}  // namespace wavetank
