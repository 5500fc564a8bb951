// A list of functions to call at given times, for example to start and end faults. Each is a
// Control event in the world's queue, so its place among all other events is part of the run.
#pragma once

#include <functional>

#include "sim/kernel/slab.h"
#include "sim/world/world.h"

namespace wavetank {

class Agenda {
 public:
    explicit Agenda(World& world) : world_(world) {}

    // Calls `what` at `when`, or now if that time has passed.
    void at(Instant when, std::function<void()> what) {
        const uint32_t number = entries_.take();
        entries_[number] = std::move(what);
        world_.push(std::max(when, world_.now()), {EventKind::Control, number, 0});
    }
    // To be called for each Control event. The function may add to the agenda.
    void run(uint32_t number) {
        const std::function<void()> what = std::exchange(entries_[number], nullptr);
        entries_.give_back(number);
        what();
    }

 private:
    World& world_;
    Slab<std::function<void()>> entries_;
};

}  // namespace wavetank
