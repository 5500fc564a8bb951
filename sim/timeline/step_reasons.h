// Why a question of a timeline has failed, as far as the state of the cluster shows it: no
// majority, no leader, stopped clients, a refused request. Each reason is a fact of this moment,
// and is only given for questions that it can explain.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/fault/fault.h"
#include "sim/fault/request_log.h"
#include "sim/workload/clients.h"
#include "sim/world/world.h"

namespace wavetank {

struct FailedQuestion {
    const Expect& question;
    bool too_high = false;               // its number
    std::vector<uint32_t> servers = {};  // the positions of those that make it fail
};

std::vector<Reason> reasons_for(const FailedQuestion& failed, const World& world,
                                const Clients& clients, const RequestLog& requests);

}  // namespace wavetank
