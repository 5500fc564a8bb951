// Proves that a healed cluster serves each kind of request of its workload, with values of their
// size. One client writes in each way and reads the key back, so the history check sees the result.
// It also repeats reads that got no answer.
//
// Each request goes first to one member, which the seed chooses. That one may refuse it, but must
// not stay silent. Only a follower that serves no request at all may ignore clients.
#pragma once

#include <deque>
#include <string>

#include "sim/setup/setup.h"
#include "sim/workload/clients.h"

namespace wavetank {

class ServiceProbe {
 public:
    // All must outlive this object. Requires that the members have caught up.
    ServiceProbe(const Setup& setup, World& world, Clients& clients, uint64_t seed);

    // Repeats the present request, or makes the next one. Returns the number that are left.
    std::size_t advance();
    // "the cluster answered no get". Requires that a request is left.
    std::string missing() const;

 private:
    struct Request {
        std::string name;
        Client::Extra operation;
        bool was_answered = false;  // by any server
    };
    void take(const Client::Attempt& attempt);

    World& world_;
    Client& client_;
    std::deque<Request> left_;
    std::deque<Request> ignored_;  // by the first server
    ServerId first_;
    bool first_serves_ = false;
    bool is_asking_ = false;
    Duration patience_;
    const Duration patience_max_;
    const Duration pause_;  // before each request, if the clients always make one
    Instant next_at_;
};

// The size of the largest value that clients or steps write.
uint32_t largest_value(const Setup& setup);

}  // namespace wavetank
