// SendWindow: how many bytes of commands a client process leaves unanswered at one server.
//
// A command that waits in the network for longer than its lane's patience is sent again, and its
// copies delay the others further, until none is answered in time. So the window is about what the
// server has carried out lately, as in a leader's backlog. Further commands wait in the client,
// where that costs nothing.
#pragma once

#include <cstdint>
#include <iterator>
#include <map>

#include "core/base/check.h"
#include "core/base/time.h"
#include "core/raft/backlog.h"

namespace wavetank {

template <typename Lane>
class SendWindow {
 public:
    // With this on top, the window grows in each round trip while the server keeps up.
    static constexpr uint64_t kBurstBytes = 256 << 10;
    using Queue = std::multimap<Instant, Lane*>;  // by the time at which a lane gives up

    // `patience`: after this time, a lane sends its command again.
    void expect_answers_within(Duration patience) { period_ = patience / 3; }
    bool is_open(Instant now) const { return waiting_.empty() && has_room(now); }
    void take(uint64_t bytes) { unanswered_ += bytes; }
    void give_back(uint64_t bytes) {
        CHECK(bytes <= unanswered_);
        unanswered_ -= bytes;
    }
    void on_success(uint64_t bytes, Instant now, Duration latency) {
        carried_out_.add(bytes, now, period_);
        last_success_ = now;
        latency_ = latency;
    }
    Instant last_success() const { return last_success_; }

    typename Queue::iterator enter(Lane& lane, Instant give_up) {
        return waiting_.emplace(give_up, &lane);
    }
    void leave(typename Queue::iterator place) { waiting_.erase(place); }
    // The lane that may send now, if any. It is the most urgent one that still has time for an
    // answer: in a long queue, the first lane would give up just after it has sent.
    Lane* next(Instant now) const {
        if (waiting_.empty() || !has_room(now)) return nullptr;
        const auto in_time = waiting_.lower_bound(now + latency_ * 2 + period_);
        return (in_time != waiting_.end() ? in_time : std::prev(in_time))->second;
    }

 private:
    bool has_room(Instant now) const {
        return unanswered_ < kBurstBytes + carried_out_.sum(now, period_);
    }

    Queue waiting_;
    uint64_t unanswered_ = 0;
    RecentBytes carried_out_;
    Duration period_;
    Duration latency_;  // of the last success
    Instant last_success_;
};

}  // namespace wavetank
