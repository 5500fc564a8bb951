// Proves that a healed cluster serves each kind of request of its workload, with values of their
// size. One client writes in each way and reads the key back, so the history check sees the result.
// It also repeats reads that got no answer.
//
// Each request goes first to one member, which the seed chooses. That one may refuse it, but must
// not stay silent. Only a follower that serves no request at all may ignore clients. A store gets a
// write only once, so one that this member has neither done nor refused is made again at another.
//
// The servers of an executable then get one read each. If two of them reply, its followers do, and
// so all must.
//
// With WorkloadSetup::size_may_be_refused, the probe starts again with small values if the size is
// refused. Followers refuse everything, so that needs a proof: within one term, one server serves a
// request, refuses the large write, and then serves a smaller one. A limit must not shrink, so
// that one is nearly as large as the largest write that was acknowledged in the run.
#pragma once

#include <algorithm>
#include <deque>
#include <optional>
#include <string>
#include <vector>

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
    // Empty, or a clause to append if the size of that request may be the cause.
    std::string advice() const;
    // How many were answered after a large write was refused; it counts only the first two. The
    // proof needs a second one if the leader has changed since the probe began.
    uint32_t small_writes() const { return std::min(small_writes_, 2U); }
    bool is_size_refused() const { return is_size_refused_; }
    bool has_left_out_reads() const { return has_left_out_reads_; }

 private:
    struct Request {
        std::string name;
        Client::Extra operation;
        bool was_answered = false;  // by any server
        bool was_refused = false;   // a write, by the server that served last
        bool skips_first = false;   // the first server has had its turn,
        bool was_ignored = false;   // and has given no reply
    };
    void plan(uint32_t value_bytes);
    void take(const Client::Attempt& attempt);
    bool take_from_first(const Client::Attempt& attempt);
    void take_roll_call(const Client::Attempt& attempt);
    void note_server(const Client::Attempt& attempt);
    void try_small_write(const Client::Attempt& failed);
    void take_small_write(const Client::Attempt& attempt);

    const Setup& setup_;
    Clients& clients_;
    World& world_;
    Client& client_;
    std::deque<Request> left_;
    std::deque<Request> ignored_;    // by the first server
    std::vector<ServerId> members_;  // that get a read at the end; empty after that
    std::size_t called_ = 0;         // of them, in the present round
    std::vector<ServerId> silent_;   // in that round
    ServerId last_silent_;
    ServerId first_;
    bool first_serves_ = false;
    bool is_asking_ = false;
    Duration patience_;
    const Duration patience_max_;
    const Duration pause_;  // before each request, if the clients always make one
    Instant next_at_;
    ServerId serving_;  // has served the last request that was answered
    Term serving_term_;
    std::optional<Client::Extra> small_write_;  // is made before the present request is repeated
    uint32_t small_writes_ = 0;
    bool is_size_refused_ = false;
    bool has_left_out_reads_ = false;  // that got no answer before
};

// The size of the largest value that clients or steps write.
uint32_t largest_value(const Setup& setup);

}  // namespace wavetank
