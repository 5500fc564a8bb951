// The parts of a random setup, in the order in which they are drawn. The network conditions come
// first, because timeouts must be long enough for them.
#pragma once

#include <string>

#include "scenarios/generate/draws.h"
#include "sim/setup/setup.h"

namespace wavetank {

Latency uniform(Duration least, Duration most);
// A distribution of a random kind with typical values near `usual`.
Latency draw_latency(Draws& draws, const std::string& name, Duration usual);

// Links and disks.
void draw_conditions(Draws& draws, Setup* setup);
// The longest time of a round trip between servers, including the disk write, under the drawn
// conditions, if no message is lost.
Duration slowest_round(const Setup& setup);

// Servers and members.
void draw_members(Draws& draws, Setup* setup);
// All options except leases, and the session limits. Requires the network conditions.
void draw_options(Draws& draws, Setup* setup);
// Requires the options and the duration of the run.
void draw_clients(Draws& draws, Setup* setup);
void draw_nemesis(Draws& draws, Setup* setup);
// In some seeds, one operation again and again, between short faults. Requires the nemesis.
void draw_focus(Draws& draws, Setup* setup);
// In a few seeds, more entries wait for a stalled disk than one write takes. Requires the nemesis.
void draw_large_backlog(Draws& draws, Setup* setup);
// In some seeds, snapshots that are interrupted for long. Requires the clients and the nemesis.
void draw_interrupted_snapshots(Draws& draws, Setup* setup);
// In some seeds, disks that are slower than elections. Requires the nemesis.
void draw_slow_elections(Draws& draws, Setup* setup);
// In some seeds, one early message of each server is seconds late. Requires the final servers.
void draw_late_single_messages(Draws& draws, Setup* setup);
// In some seeds, backups, restores, recoveries, and mistakes with them. Requires the nemesis.
void draw_operator(Draws& draws, Setup* setup);
// Options that differ on single servers. Requires all other options and the clients.
void draw_server_options(Draws& draws, Setup* setup);
// Limits of sessions that differ on single servers. Requires the common ones and the clients.
void draw_server_sessions(Draws& draws, Setup* setup);
// Initial terms, votes and logs of the members. Requires the members.
void draw_past(Draws& draws, Setup* setup);
// Which servers should lead. Requires members and nemesis.
void draw_priorities(Draws& draws, Setup* setup);
// Clocks, and whether there are leases. Requires everything else that affects clocks.
void draw_clocks(Draws& draws, Setup* setup);

// One disk is many writes behind, while leaders and members change several times.
void draw_lagging_disk(Draws& draws, Setup* setup);
// A busy cluster loses messages, so leaders go back to entries that a follower has compacted.
void draw_lossy_compaction(Draws& draws, Setup* setup);
// Last, because a turn must be short beside the timeouts of servers and clients.
void draw_processor(Draws& draws, Setup* setup);

}  // namespace wavetank
