// What a scenario asks for outside of its steps, and what a run has not done of that.
#pragma once

#include <vector>

#include "sim/fault/request_log.h"
#include "sim/observe/findings.h"
#include "sim/setup/setup.h"
#include "sim/workload/outages.h"
#include "sim/world/world.h"

namespace wavetank {

// The periods in which random faults were injected, and the longest outage of each.
struct NemesisTime {
    Duration all;
    Duration without_service;
    uint64_t elections_won = 0;  // until the end of the last one
    void add_period(Instant from, Instant now, const Outages& outages);
    // True if nearly all of that time was an outage, which elections cannot explain, and which the
    // scenario does not allow.
    bool has_served_nobody(const Setup& setup) const;
};

// To be called when the faults end, before the network is repaired. The fault of a single message
// is for each run, so its absence is a doubt in `findings`.
std::vector<Unmet> unmet_settings(const Setup& setup, const World& world, Findings& findings);

// Those of them that are known before a run, because the system ignores them.
std::vector<Unmet> unsupported_settings(const Setup& setup);

// The random faults that may act late, and have not. To be called before the recovery makes
// requests of its own.
std::vector<Unmet> idle_random_faults(const Setup& setup, const World& world,
                                      const RequestLog& requests);

// The settings that also hold in the recovery, and have not been used. To be called when the faults
// end. At the end of the run, the second function removes those that the recovery has used.
std::vector<Unmet> unused_settings(const Setup& setup, const World& world);
void drop_used_in_recovery(const Setup& setup, const World& world, std::vector<Unmet>* unused);

}  // namespace wavetank
