// An outage is a time in which clients wait and none of them gets an answer, whatever the reason.
// After an operation that was given up, it goes on until the next answer, or until the clients are
// stopped. Results, figures and conditions all take their outages from here.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "core/base/time.h"

namespace wavetank {

class Outages {
 public:
    struct Span {
        Instant from;
        Instant to;
        uint64_t last_event = 0;  // zero: it is open
        Duration length() const { return to - from; }
    };

    // The wait for the start of the cluster is no outage, so nothing counts before the first call.
    void count_from(Instant time) { start_ = std::min(start_, time); }
    void on_begin(Instant now) {
        if (!is_open()) since_ = now;
        ++waiting_;
    }
    void on_end(bool answered, Instant now, uint64_t event) {
        --waiting_;
        gave_up_ = !answered;
        if (answered || is_abandoned()) close(now, event);
    }
    // A step of the scenario stops or starts the clients.
    void set_stopped(bool stopped, Instant now, uint64_t event) {
        stopped_ = stopped;
        if (is_abandoned()) close(now, event);
    }

    bool is_open() const { return waiting_ > 0 || gave_up_; }
    Instant open_since() const { return since_; }
    // Only the time from `from` on counts.
    Span longest(Instant from, Instant now) const {
        from = std::max(from, start_);
        Span longest;
        const auto take = [&](Span span) {
            span.from = std::min(std::max(span.from, from), span.to);
            if (span.length() > longest.length()) longest = span;
        };
        for (const Span& span : ended_) take(span);
        if (is_open()) take({since_, now});
        return longest;
    }

 private:
    bool is_abandoned() const { return stopped_ && gave_up_ && waiting_ == 0; }
    void close(Instant now, uint64_t event) {
        gave_up_ = false;
        while (!ended_.empty() && ended_.back().length() <= now - since_) ended_.pop_back();
        ended_.push_back({since_, now, event});
        since_ = now;
    }

    Instant start_ = Instant::never();
    uint64_t waiting_ = 0;
    bool gave_up_ = false;
    bool stopped_ = false;
    Instant since_;
    std::vector<Span> ended_;  // only those that are longer than all later ones
};

}  // namespace wavetank
