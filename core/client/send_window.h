// SendWindow: how many bytes of commands, or of queries, a client process leaves unanswered at one
// server. Their expected replies count, too.
//
// A request cannot be taken back. If it waits in the network until its lane gives up, it only
// delays the others, until none is answered in time. So the window is about what the server has
// carried out lately, as in a leader's backlog. Further requests wait in the client, where that
// costs nothing.
#pragma once

#include <algorithm>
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

    explicit SendWindow(uint64_t burst_bytes = kBurstBytes) : burst_bytes_(burst_bytes) {}

    // `patience`: after this time, a lane leaves a silent server.
    void expect_answers_within(Duration patience) { period_ = patience / 3; }
    bool is_open(Instant now) const { return waiting_.empty() && has_room(now); }
    void take(uint64_t bytes) {
        unanswered_ += bytes;
        ++requests_;
    }
    void give_back(uint64_t bytes) {
        CHECK(bytes <= unanswered_);
        unanswered_ -= bytes;
        --requests_;
    }
    void on_success(uint64_t bytes, Instant now, Duration latency, uint64_t reply_bytes = 0) {
        carried_out_.add(bytes + reply_bytes, now, period_);
        reply_bytes_ = std::max(reply_bytes, (reply_bytes_ * 3 + reply_bytes) / 4);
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
    // The bursts of many processes add up, so the burst is smaller while answers are slow.
    bool has_room(Instant now) const {
        const uint64_t burst = latency_ > period_ * 3 ? burst_bytes_ / 4 : burst_bytes_;
        return unanswered_ + requests_ * reply_bytes_ < burst + carried_out_.sum(now, period_);
    }

    uint64_t burst_bytes_;
    Queue waiting_;
    uint64_t unanswered_ = 0;
    uint64_t requests_ = 0;     // that these bytes belong to
    uint64_t reply_bytes_ = 0;  // what a reply is expected to have; it shrinks slowly
    RecentBytes carried_out_;
    Duration period_;
    Duration latency_;  // of the last success
    Instant last_success_;
};

}  // namespace wavetank
