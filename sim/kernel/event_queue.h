// The queue of future events. They are ordered by virtual time, and events with equal times by the
// order in which they were pushed. So events at the same time happen in the order in which they
// were caused.
//
// The next few events are in a sorted array, the *run*. An event that comes before the end of the
// run is inserted there. All others are in a radix heap (Ahuja, Mehlhorn, Orlin and Tarjan 1990),
// which requires that time never goes back. Its buckets depend on a base time, which is not after
// any waiting event. The bucket of an event is the highest bit in which its time differs from the
// base. So all events of a lower bucket come before those of a higher one.
//
// When the run is empty, the lowest bucket becomes the next run, if it is small. If it is large,
// its first time becomes the new base, and its events are distributed to lower buckets. So a push
// writes to one place, and an event is compared only with the few events next to it. Events with
// equal times are always in the same place, in the order in which they were pushed.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <vector>

#include "core/base/check.h"
#include "core/base/inlining.h"
#include "core/base/time.h"

namespace wavetank {

enum class EventKind : uint8_t {
    PeerMessage,    // subject: number of the message in flight
    ClientRequest,  // subject: number of the message in flight
    ClientReply,    // subject: number of the message in flight
    Deadline,       // subject: node position; token: number of its start
    DiskDone,       // subject: node position; token: number of its start
    ClientTimer,    // subject: client position; token: number of the wait
    Control,        // subject: chosen by the simulation
    DiskIdle,       // subject: node position; token: number of its start
    PeerBytes,      // subject: number of the message in flight, from a server of a library
    TurnEnd,        // subject: node position; token: number of the turn
    AdminRequest,   // subject: number of the request; is never queued, but waits for a turn
    PeerPart,       // subject: number of the slow message, of which more has arrived
};

// 16 bytes, because events are moved several times.
struct QueuedEvent {
    Instant at;
    uint32_t token = 0;
    uint32_t subject : 28 = 0;
    EventKind kind : 4 = EventKind::Control;
};

class EventQueue {
 public:
    bool empty() const { return size_ == 0; }
    std::size_t size() const { return size_; }

    struct What {
        EventKind kind;
        uint32_t subject = 0;
        uint32_t token = 0;
    };
    // Requires that `at` is not before zero, and not before the event that was popped last, and
    // that the subject is below 2^28.
    WAVETANK_OUTLINE void push(Instant at, What what) {
        CHECK(at >= now_);
        CHECK(what.subject <= kSubjectMax);
        const QueuedEvent event{at, what.token, what.subject & kSubjectMax, what.kind};
        ++size_;
        if (at <= run_end_) {
            insert_in_run(event);
        } else {
            put(event);
        }
    }

    // The next event. Requires !empty().
    const QueuedEvent& first() {
        CHECK(size_ > 0);
        if (run_.empty()) refill_run();
        return run_.back();
    }
    QueuedEvent pop() {
        const QueuedEvent event = first();
        run_.pop_back();
        --size_;
        now_ = event.at;
        return event;
    }

 private:
    using Events = std::vector<QueuedEvent>;
    static constexpr uint32_t kSubjectMax = (1U << 28) - 1;
    static constexpr std::size_t kRunMax = 16;  // larger buckets are distributed first
    static constexpr std::size_t kRunFull = 4 * kRunMax;

    void put(QueuedEvent event) {
        const auto bucket =
            static_cast<std::size_t>(std::bit_width(static_cast<uint64_t>(event.at.nanos ^ base_)));
        buckets_[bucket].push_back(event);
        in_use_ |= uint64_t{1} << bucket;
    }

    void insert_in_run(QueuedEvent event) {
        if (run_.size() >= kRunFull) {
            dissolve_run();
            put(event);
            return;
        }
        run_.emplace_back();
        sink(run_.data(), &run_.back(), event);
    }

    // Moves `last` to its place among the sorted events from `first` on.
    static void sink(QueuedEvent* first, QueuedEvent* last, QueuedEvent event) {
        for (; last > first && last[-1].at <= event.at; --last) *last = last[-1];
        *last = event;
    }

    // Called when so many events were inserted that the run is too long. Moves them back to the
    // buckets.
    WAVETANK_RARE void dissolve_run() {
        if (base_ > now_.nanos) set_base_back();
        for (; !run_.empty(); run_.pop_back()) put(run_.back());
        run_end_ = Instant{now_.nanos - 1};
    }

    // After `first`, the base may be ahead of events that were pushed since.
    WAVETANK_RARE void set_base_back() {
        Events all;
        for (Events& bucket : buckets_) {
            all.insert(all.end(), bucket.begin(), bucket.end());
            bucket.clear();
        }
        in_use_ = 0;
        base_ = now_.nanos;
        for (const QueuedEvent event : all) put(event);
    }

    // Requires that the run is empty and the queue is not.
    WAVETANK_OUTLINE void refill_run() {
        Events* lowest = &take_lowest();
        while (lowest != &buckets_[0] && lowest->size() > kRunMax) {
            deal_out(*lowest);
            lowest = &take_lowest();
        }
        std::swap(run_, *lowest);
        QueuedEvent* const first = run_.data();
        QueuedEvent* const end = first + run_.size();
        for (QueuedEvent* event = first + 1; event < end; ++event) sink(first, event, *event);
        run_end_ = first->at;
    }

    Events& take_lowest() {
        const auto lowest = static_cast<std::size_t>(std::countr_zero(in_use_));
        in_use_ &= in_use_ - 1;
        return buckets_[lowest];
    }

    // Moves all events of the lowest non-empty bucket to lower ones.
    void deal_out(Events& bucket) {
        Instant first = bucket.front().at;
        for (const QueuedEvent& event : bucket) first = std::min(first, event.at);
        base_ = first.nanos;
        for (const QueuedEvent event : bucket) put(event);
        bucket.clear();
    }

    Instant now_;  // time of the event that was popped last
    std::size_t size_ = 0;

    // Sorted, the next event last. All events in the buckets come after `run_end_`.
    Events run_;
    Instant run_end_{-1};

    // buckets_[b] has the events whose time differs from the base in bit b - 1 and in no higher
    // bit. buckets_[0] has those whose time equals the base. No event is before the base.
    std::array<Events, 64> buckets_;
    uint64_t in_use_ = 0;  // bit b: buckets_[b] is not empty
    int64_t base_ = 0;
};

}  // namespace wavetank
