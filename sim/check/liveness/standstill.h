// What the servers and the network can add to the result of a run, mostly of one in which nothing
// goes on.
#pragma once

#include <string>
#include <vector>

#include "sim/record/run_record.h"
#include "sim/world/world.h"

namespace wavetank {

// If a server is in a deadlock, that becomes the cause of each finding that waits for something.
// Otherwise a stall gets facts about where the threads of its servers wait.
void blame_deadlock(World& world, std::vector<Finding>& findings);
// "212000 messages went from server 1 to server 2, and 211000 back"; empty if none was sent.
std::string busiest_link(const World& world);

}  // namespace wavetank
