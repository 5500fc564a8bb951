// The parts of a random setup, in the order in which they are drawn. The network conditions come
// first, because timeouts must be long enough for them.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "scenarios/generate/draws.h"
#include "scenarios/generate/swarm.h"
#include "sim/setup/setup.h"

namespace wavetank {

Latency uniform(Duration least, Duration most);
// A distribution of a random kind with typical values near `usual`.
Latency draw_latency(Draws& draws, const std::string& name, Duration usual);

// Links and disks. Without a `storage` it draws one.
void draw_conditions(Draws& draws, std::optional<StorageKind> storage, Setup* setup);

// Ends the faults after this many election timeouts, but not within the first 750 ms.
void shorten(int64_t timeouts, Setup* setup);

// Servers, and one of these numbers of members; if there are none, a usual one.
void draw_members(Draws& draws, std::span<const uint32_t> sizes, Setup* setup);
// All options except leases, and the session limits. Requires the network conditions.
void draw_options(Draws& draws, Setup* setup);
// Requires the options and the duration of the run.
void draw_clients(Draws& draws, Setup* setup);
// What the seeds of every profile may have besides its faults: single disk calls that fail,
// messages from the past, an operator's long work, and small sizes. Requires the profile's shape.
void draw_additions(Draws& draws, SwarmTarget target, Setup* setup);
// In some seeds, one early message of each server is seconds late. Requires the nemesis.
void draw_late_single_messages(Draws& draws, Setup* setup);
// Options that differ on single servers. Requires all other options and the clients.
void draw_server_options(Draws& draws, Setup* setup);
// Limits of sessions that differ on single servers. Requires the common ones and the clients.
void draw_server_sessions(Draws& draws, Setup* setup);
// Initial terms, votes and logs of the members. Requires the members.
void draw_past(Draws& draws, Setup* setup);
// Which servers should lead. Requires members and nemesis.
void draw_priorities(Draws& draws, SwarmTarget target, Setup* setup);
// Clocks, and whether there are leases. Requires everything else that affects clocks.
void draw_clocks(Draws& draws, Setup* setup);
// Last, because a turn must be short beside the timeouts of servers and clients.
void draw_processor(Draws& draws, Setup* setup);

// The whole setup of a seed with rounds of bare majorities, which bring their own requests.
void draw_majority_rounds(Draws& draws, const SystemSetup& system, Setup* setup);
// Stretches all times that were drawn for the election timeouts, if an executable is slower.
void follow_server_times(const SystemSetup& system, Setup* setup);

// --- The shapes of the profiles (swarm_profiles.h). They require the clients. ---

// Any kinds of faults, or none.
void draw_nemesis(Draws& draws, Setup* setup);
// One operation again and again, between short faults.
void draw_focus(Draws& draws, Setup* setup);
// One disk is many writes behind, while leaders and members change several times.
void draw_lagging_disk(Draws& draws, Setup* setup);
// The same without crashes, so what waits for the disk is written in the end.
void draw_changes_behind_disk(Draws& draws, Setup* setup);
// A busy cluster loses messages, so leaders go back to entries that a follower has compacted.
void draw_lossy_compaction(Draws& draws, Setup* setup);
// One server is sick for the rest of the run, and the servers stand in three regions.
void draw_lasting_fault(Draws& draws, Setup* setup);
// One server misses so many writes that it needs a snapshot, even if its Raft has its own
// threshold.
void draw_long_absence(Draws& draws, Setup* setup);
// Faults that wait for rare states, with few others.
void draw_ambush(Draws& draws, Setup* setup);
void draw_ambush_in_snapshots(Draws& draws, Setup* setup);
// The founder gets a new disk, and restarts before it knows that its cluster is not new.
void draw_created_again(Draws& draws, Setup* setup);
// Each new leader is cut off at once, with a minority.
void draw_leaders_of_minorities(Draws& draws, Setup* setup);
// More entries wait for a stalled disk than one write takes.
void draw_large_backlog(Draws& draws, Setup* setup);
// A change of members waits behind many entries at each stage, and leaderships end meanwhile.
void draw_changes_behind_entries(Draws& draws, Setup* setup);
// A short fault leaves more work than slow links can carry before the clients ask again.
void draw_overload(Draws& draws, Setup* setup);
// One message takes longer than an election timeout.
void draw_large_messages(Draws& draws, Setup* setup);
// The links from or to the leader become so slow that a message takes many election timeouts.
void draw_trickling_leader(Draws& draws, Setup* setup);
// All disks become slower than an election timeout. Then the leader fails, and clients must be
// served again.
void draw_slow_disks(Draws& draws, Setup* setup);
// Power cuts in transactions of SQLite that take several writes.
void draw_large_transactions(Draws& draws, Setup* setup);
void draw_interrupted_snapshots(Draws& draws, Setup* setup);
// Disks that are slower than elections.
void draw_slow_elections(Draws& draws, Setup* setup);
// Backups, restores, recoveries, and mistakes with them.
void draw_operator(Draws& draws, Setup* setup);
void draw_large_cluster(Draws& draws, Setup* setup);
// Servers fall behind, and get their entries from the leader's files.
void draw_long_log(Draws& draws, Setup* setup);
// A whole setup for the user's own commands, and the share of the seeds that have it.
void draw_for_commands(Draws& draws, const SystemSetup& system, Setup* setup);
uint64_t percent_for_commands(const SystemSetup& system);
// Lets the nemesis of any setup run the executable's faults.
void add_fault_commands(const SystemSetup& system, Setup* setup);
void draw_idle_hours(Draws& draws, Setup* setup);
// For these: a round trip with its write takes a good part of an election timeout.
void draw_short_timeouts(Draws& draws, Setup* setup);

}  // namespace wavetank
