// How a run begins: what a Setup means for the simulated world and for the oracles.
#pragma once

#include <vector>

#include "sim/check/shadow/shadow.h"
#include "sim/setup/setup.h"
#include "sim/world/world.h"

namespace wavetank {

class HostedSystem;  // sim/hosting/hosted_system.h
class RealServers;   // sim/setup/real_servers.h

// As many as operations of the timeline can be open at the same time.
uint32_t extra_clients_for(const Setup& setup);
Cluster cluster_of(const Setup& setup);
Configuration initial_members(const Setup& setup);
uint32_t priority_of(const Setup& setup, ServerId server);
// True if a server is a witness at the start, or may be added as one.
bool has_witnesses(const Setup& setup);
// Gives each link the time between the regions of its ends.
void set_distances(const Setup& setup, Network* network);
// `hosted` is setup.system, and null for our own core. It must outlive the world.
WorldSetup world_setup(const Setup& setup, const HostedSystem* hosted, RealServers* real = nullptr);

}  // namespace wavetank
