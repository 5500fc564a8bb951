// Meets a requirement when one of its faults has touched something: a message, a call to a disk, or
// a running server. A cut link on which nothing is sent has no effect. This only reads, so a run is
// the same without it.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/fault/ongoing_faults.h"

namespace wavetank {

class FaultProbes {
 public:
    // Both must outlive this object.
    FaultProbes(const World& world, const OngoingFaults& ongoing)
        : world_(world), ongoing_(ongoing) {}

    // Watches the faults that have begun after the one with this number. False if there is none.
    bool watch(uint64_t number, Requirements::Entry& entry);
    // To be called after each event in which a fault may have ended.
    void look();

 private:
    struct Probe {
        OngoingFaults::Fault fault;
        bool slows_disk = false;
        uint64_t before = 0;
        Requirements::Entry* entry = nullptr;
    };
    uint64_t touches(const Probe& probe) const;

    const World& world_;
    const OngoingFaults& ongoing_;
    std::vector<Probe> probes_;
};

}  // namespace wavetank
