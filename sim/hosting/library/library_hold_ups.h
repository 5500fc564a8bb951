// The goroutines that a library's kit holds up, and what their server does meanwhile.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "sim/hosting/library/library_start.h"
#include "sim/record/requirements.h"
#include "sim/world/world.h"

namespace wavetank {

class LibraryHoldUps {
 public:
    // The kit reads `offer`, which all servers of the run share.
    LibraryHoldUps(World& world, const LibraryStart& start, wt_hold_ups& offer,
                   const Capabilities& can)
        : world_(world), start_(start), offer_(offer), can_(can) {}

    // Before each start. The kit's calls of `to_begin` and `to_end` must lead to `begin` and `end`.
    void offer(decltype(wt_hold_ups::begin) to_begin, decltype(wt_hold_ups::end) to_end);
    // Before each call of the library.
    void update_offer();
    void begin(uint64_t number, const char* where, bool is_gap);
    // `now` is the last state that the server has shown, also if it is half changed.
    void end(uint64_t number, const wt_state& now);
    bool any() const { return !held_.empty(); }

    void on_message() { ++received_; }  // also of a client
    void on_state(const wt_state& now) {
        for (auto& [number, held] : held_) held.before = held.before.value_or(now);
    }
    void on_crash() { held_.clear(); }

 private:
    struct HoldUp {
        std::string where;  // only with a trace
        bool is_gap;
        Instant since;
        std::optional<wt_state> before;  // at the end of the event in which it began
        uint64_t received;               // received_ at its beginning
    };
    Requirements::Entry& requirement();

    World& world_;
    const LibraryStart& start_;
    wt_hold_ups& offer_;
    const Capabilities& can_;
    std::map<uint64_t, HoldUp> held_;
    uint64_t received_ = 0;
};

}  // namespace wavetank
