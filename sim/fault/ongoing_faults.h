// The faults that are active at the moment. Several faults can have the same effect on the same
// server, disk, clock or link, also at the same time. For example, a server stays down until the
// last of its crashes has ended. Each fault ends only itself, so the timer of an earlier one never
// ends a later one. A restart, a resume or the end of all faults ends all of them at that place,
// and their timers then do nothing.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <utility>
#include <variant>
#include <vector>

#include "sim/fault/fault.h"
#include "sim/world/world.h"

namespace wavetank {

class OngoingFaults {
 public:
    // `world` must outlive this object.
    explicit OngoingFaults(World& world) : world_(world) {}

    enum class Kind : uint8_t {
        Down,
        Paused,
        DiskStalled,
        DiskDisturbed,
        ClockFrozen,
        ClockDrifts,
        LinkCut,
        LinkClogged,
        LinkQuality,
    };
    struct Place {
        Kind kind = Kind::Down;
        uint32_t from = 0;  // the server's position, or the start of the link
        uint32_t to = 0;    // the end of the link; Down, Paused: which run of the process
        friend auto operator<=>(const Place&, const Place&) = default;
    };
    // What happens there, if the kind does not say it.
    using Effect = std::variant<std::monostate, CrashMoment, DiskChange, LinkQuality, int64_t>;
    struct Fault {
        Place place;
        uint64_t number = 0;  // 0: the fault could not start, so there is nothing to end
    };

    uint64_t last_number() const { return last_number_; }
    Instant first_began() const { return first_began_; }
    // Those that have begun after the fault with this number, and have not ended.
    std::vector<Fault> begun_after(uint64_t number) const;
    bool is_ongoing(const Fault& fault) const;
    // Requires that it is ongoing.
    const Effect& effect_of(const Fault& fault) const;
    // Calls `visit(place, effect)` for each fault.
    void for_each(const auto& visit) const {
        for (const auto& [place, here] : ongoing_) {
            for (const Ongoing& each : here) visit(place, each.effect);
        }
    }

    // The functions that end faults return whether there was one.

    // Ends this fault. Returns false if it had already ended.
    bool end(const Fault& fault);

    // If a server is marked to crash at its next event, and its restart is due before that event,
    // it crashes first. Has no effect on a server that is down for another reason than a crash.
    Fault crash(uint32_t position, CrashMoment moment);
    // Returns false if the server runs and is not marked for crash.
    bool restart(uint32_t position);
    // True if the server crashed or is marked for crash, and no such fault has ended yet.
    bool keep_down(uint32_t position) const { return ongoing_.contains(down(position)); }
    // Ends the crashes without a restart. If the server is marked for crash, it crashes now.
    void forget_crashes(uint32_t position);
    Fault pause(uint32_t position);
    bool resume(uint32_t position);

    Fault stall_disk(uint32_t position);
    bool release_disk(uint32_t position);
    // For the changes that a Mend ends: Fail, Fill, Slow.
    Fault disturb_disk(uint32_t position, const DiskChange& change);
    bool mend_disk(uint32_t position);

    Fault freeze_clock(uint32_t position);
    Fault drift_clock(uint32_t position, int64_t drift_ppm);
    // All clocks run again, without drift.
    void end_clock_faults();

    Fault cut(Network::Direction link) { return begin(of({Kind::LinkCut}, link), {}); }
    bool restore(Network::Direction link) { return end_all(of({Kind::LinkCut}, link)); }
    Fault clog(Network::Direction link) { return begin(of({Kind::LinkClogged}, link), {}); }
    bool release(Network::Direction link) { return end_all(of({Kind::LinkClogged}, link)); }
    Fault change_quality(Network::Direction link, const LinkQuality& quality) {
        return begin(of({Kind::LinkQuality}, link), quality);
    }
    void heal_links();

 private:
    struct Ongoing {
        uint64_t number;
        Effect effect;
    };
    static Place of(Place place, Network::Direction link) {
        return {place.kind, link.from, link.to};
    }
    Place down(uint32_t position) const {
        return {Kind::Down, position, world_.node(position).starts()};
    }
    Place paused(uint32_t position) const {
        return {Kind::Paused, position, world_.node(position).incarnation()};
    }
    Fault begin(Place place, Effect effect);
    bool end_all(const Place& place);
    // Applies the faults that are left at this place to the world, oldest first.
    void settle(const Place& place, const std::vector<Ongoing>& left);

    World& world_;
    std::map<Place, std::vector<Ongoing>> ongoing_;  // no list is empty
    uint64_t last_number_ = 0;
    Instant first_began_ = Instant::never();
};

}  // namespace wavetank
