// Remembers when each kind of fault was last in force, for the evidence of a check.
#pragma once

#include <array>
#include <cstdint>

#include "sim/fault/ongoing_faults.h"
#include "sim/record/evidence.h"

namespace wavetank {

class FaultsInForce {
 public:
    // Both must outlive this object.
    FaultsInForce(const World& world, const OngoingFaults& ongoing)
        : world_(world), ongoing_(ongoing) {}

    // To be called whenever a fault may have begun or ended.
    void look();
    // Those that were in force at some moment after `start`, or are now.
    InForceSet since(Instant start) const;

 private:
    const World& world_;
    const OngoingFaults& ongoing_;
    InForceSet now_;
    std::array<Instant, kInForceKinds> ended_ = {};
    uint64_t disk_errors_ = 0;
};

// The errors that all servers have got from their disks so far.
uint64_t disk_errors_of(const World& world);

}  // namespace wavetank
