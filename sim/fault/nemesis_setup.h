// The settings for random faults: which kinds there are, how often each happens, and how severe it
// is.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "sim/disk/disk_change.h"
#include "sim/world/conditions.h"

namespace wavetank {

// After a pause drawn from `interval`, one kind of fault is drawn by weight. It lasts for a time
// drawn from `duration`. Weight 0 disables a kind.
struct NemesisSetup {
    Latency interval{.kind = LatencyKind::Exponential, .base = {}, .spread = seconds(1)};
    Latency duration{.kind = LatencyKind::Exponential, .base = {}, .spread = seconds(1)};
    // The first pause, and the duration of the run, begin with the first answer to a client, or
    // after this time.
    Duration wait_for_answer = {};
    uint32_t crash = 0;  // one server, at any event
    uint32_t crash_leader = 0;
    uint32_t crash_several = 0;  // a random number of servers, possibly all, at the same time
    uint32_t crash_loop = 0;     // one server, several quick crashes and restarts in a row
    uint32_t pause = 0;
    uint32_t partition = 0;  // a random shape
    uint32_t isolate_leader = 0;
    // Leaders are isolated one after another, and each is connected again when the next one is
    // isolated. So several servers may believe they are the leader, and have entries that the
    // others lack.
    uint32_t isolate_leaders = 0;
    uint32_t one_way = 0;         // one server, whose sent or received messages are lost
    uint32_t half_dead_link = 0;  // one direction of one link of the leader
    uint32_t clog = 0;            // one direction of one link
    uint32_t slow_link = 0;       // one direction of one link: `slow` latency
    uint32_t lossy_network = 0;   // all links: `lossy`
    uint32_t clock_step = 0;      // one server, to `clock_step_max` ahead or behind at most
    uint32_t clock_drift = 0;     // one server, up to `drift_ppm_max` either way
    uint32_t clock_freeze = 0;    // one server, for as long as the fault lasts
    uint32_t clock_strobe = 0;    // one server, up to `clock_step_max`, every 1 to 50 ms
    uint32_t stall_disk = 0;      // the disk of one server hangs
    uint32_t fail_disk = 0;       // some calls fail on the disk of one server, which then stops
    uint32_t slow_disk = 0;       // the disk of one server takes `slow_write` for a write
    // The same, for kLagDurations times as long, and not counted among the active faults. So the
    // disk falls behind while other faults come and go. One disk at a time.
    uint32_t lag_disk = 0;
    // One server starts again with an empty disk, or with its disk as it was at the start of the
    // fault. Only if enough other servers have everything that is on the disk.
    uint32_t swap_disk = 0;
    // The following are only for servers with SQLite, and within the limit that the cluster can
    // survive (disk_health.h), except in runs with beyond_limit. At the end of such a fault the
    // server starts again. If its disk is damaged, the server is replaced.
    uint32_t fill_disk = 0;        // the disk of one server is full
    uint32_t rot_disk = 0;         // up to 4 bits on the disk of one server change
    uint32_t misplace_write = 0;   // the next write of one server is lost or misplaced
    uint32_t roll_back_disk = 0;   // the disk of one server is set back to the start of the fault
    uint32_t clone_disk = 0;       // one server gets a copy of another one's disk
    uint32_t lose_disk = 0;        // the disk of one server is lost
    uint32_t lose_log = 0;         // one server loses some of the newest file of its log
    uint32_t change_members = 0;   // adds, removes, replaces, demotes or promotes a random server
    uint32_t transfer = 0;         // leadership, to a random server or the leader's choice
    uint32_t snapshot = 0;         // one server takes a snapshot
    uint32_t corrupt_network = 0;  // all links: `corrupt` of the messages with payloads
    // Crashes or pauses servers, or lets their disks fail, at writes that do more than append
    // commands: a term or vote, a configuration, a truncation, a piece of a snapshot, a snapshot.
    // At first one of this number of writes of each kind, later fewer. 0: none. This is not a
    // weight; these faults happen in addition to the others.
    uint32_t crash_at_writes = 0;
    // The share of the rare states (sim/world/pair_coverage.h) for which further faults wait.
    Ratio ambush;
    // After this share of the membership changes, transfers and snapshots, another fault follows
    // within 50 ms, because many bugs need a fault during such an operation. Often the server that
    // was added, or is to lead, is paused.
    Ratio follow_up;
    LinkQuality slow{.latency = {.kind = LatencyKind::Uniform,
                                 .base = milliseconds(50),
                                 .spread = milliseconds(500)}};
    LinkQuality lossy{
        .loss = Ratio::of(1, 5), .duplicate = Ratio::of(1, 10), .reorder = Ratio::of(1, 4)};
    Ratio corrupt = Ratio::of(1, 20);
    Latency slow_write{
        .kind = LatencyKind::Uniform, .base = milliseconds(10), .spread = milliseconds(90)};
    // Membership changes leave at least this number of voters.
    uint32_t voters_min = 1;
    Duration clock_step_max = milliseconds(500);
    int64_t drift_ppm_max = 100'000;
    // Crashes, pauses, stalled disks and membership changes always leave a majority of the voters
    // working.
    bool keep_majority_running = false;
    bool beyond_limit = false;  // of disk faults; see Setup
    uint32_t active_max = 3;    // faults at the same time
    // Servers are added as witnesses while there are fewer than this number.
    uint32_t witnesses_max = 0;
    // Further weights.
    uint32_t fail_disk_call = 0;  // a single call fails on the disk of one server
    // The links to one server hold half of their messages (LinkQuality::hold). It often restarts at
    // the end.
    uint32_t old_messages = 0;
    uint32_t leader_returns = 0;             // see nemesis_past.cc
    uint32_t command = 0;                    // one of `commands` runs for a random server
    std::vector<std::string> commands = {};  // the faults of the executable; no field of a file
    // No weight: so many rounds come before all other faults (majority/rounds.h).
    uint32_t majority_rounds = 0;
};

// A kind of fault. A new one needs a weight in NemesisSetup and in the scenario schema, a row here,
// and a case in Nemesis::begin, unless it is a change of a disk.
enum class NemesisKind : uint8_t {
    Crash,
    CrashLeader,
    CrashSeveral,
    CrashLoop,
    Pause,
    Partition,
    IsolateLeader,
    OneWay,
    HalfDeadLink,
    Clog,
    SlowLink,
    LossyNetwork,
    ClockStep,
    ClockDrift,
    ClockFreeze,
    ClockStrobe,
    StallDisk,
    ChangeMembers,
    Transfer,
    Snapshot,
    CorruptNetwork,
    FailDisk,
    FillDisk,
    SlowDisk,
    RotDisk,
    MisplaceWrite,
    RollBackDisk,
    CloneDisk,
    LoseDisk,
    IsolateLeaders,
    SwapDisk,
    LoseLog,
    LagDisk,
    FailDiskCall,
    OldMessages,
    LeaderReturns,
    Command,
};
constexpr int64_t kLagDurations = 8;
enum class NemesisClass : uint8_t {
    Fault,
    RestoredDisk,  // rare in the swarm, because afterwards most oracles are off
    DiskDamage,    // only for servers with SQLite
    Request,       // of an operator; followed by another fault more often
    Addition,      // the swarm adds it to the faults of any profile
};
struct NemesisFault {
    NemesisKind kind;
    const char* name;  // in scenario files
    uint32_t NemesisSetup::*weight;
    NemesisClass of = NemesisClass::Fault;
    std::optional<DiskChangeKind> disk_change = {};  // which it makes on one server
};
// The order in which kinds are drawn. New kinds must be added at the end, so that a seed still
// gives the same run.
inline constexpr NemesisFault kNemesisFaults[] = {
    {NemesisKind::Crash, "crash", &NemesisSetup::crash},
    {NemesisKind::CrashLeader, "crash_leader", &NemesisSetup::crash_leader},
    {NemesisKind::CrashSeveral, "crash_several", &NemesisSetup::crash_several},
    {NemesisKind::CrashLoop, "crash_loop", &NemesisSetup::crash_loop},
    {NemesisKind::Pause, "pause", &NemesisSetup::pause},
    {NemesisKind::Partition, "partition", &NemesisSetup::partition},
    {NemesisKind::IsolateLeader, "isolate_leader", &NemesisSetup::isolate_leader},
    {NemesisKind::OneWay, "one_way", &NemesisSetup::one_way},
    {NemesisKind::HalfDeadLink, "half_dead_link", &NemesisSetup::half_dead_link},
    {NemesisKind::Clog, "clog", &NemesisSetup::clog},
    {NemesisKind::SlowLink, "slow_link", &NemesisSetup::slow_link},
    {NemesisKind::LossyNetwork, "lossy_network", &NemesisSetup::lossy_network},
    {NemesisKind::ClockStep, "clock_step", &NemesisSetup::clock_step},
    {NemesisKind::ClockDrift, "clock_drift", &NemesisSetup::clock_drift},
    {NemesisKind::ClockFreeze, "clock_freeze", &NemesisSetup::clock_freeze},
    {NemesisKind::ClockStrobe, "clock_strobe", &NemesisSetup::clock_strobe},
    {NemesisKind::StallDisk, "stall_disk", &NemesisSetup::stall_disk},
    {NemesisKind::ChangeMembers, "change_members", &NemesisSetup::change_members,
     NemesisClass::Request},
    {NemesisKind::Transfer, "transfer", &NemesisSetup::transfer, NemesisClass::Request},
    {NemesisKind::Snapshot, "snapshot", &NemesisSetup::snapshot, NemesisClass::Request},
    {NemesisKind::CorruptNetwork, "corrupt_network", &NemesisSetup::corrupt_network},
    {NemesisKind::FailDisk, "fail_disk", &NemesisSetup::fail_disk, NemesisClass::Fault,
     DiskChangeKind::Fail},
    {NemesisKind::FillDisk, "fill_disk", &NemesisSetup::fill_disk, NemesisClass::DiskDamage,
     DiskChangeKind::Fill},
    {NemesisKind::SlowDisk, "slow_disk", &NemesisSetup::slow_disk, NemesisClass::Fault,
     DiskChangeKind::Slow},
    {NemesisKind::RotDisk, "rot_disk", &NemesisSetup::rot_disk, NemesisClass::DiskDamage,
     DiskChangeKind::Rot},
    {NemesisKind::MisplaceWrite, "misplace_write", &NemesisSetup::misplace_write,
     NemesisClass::DiskDamage, DiskChangeKind::Misplace},
    {NemesisKind::RollBackDisk, "roll_back_disk", &NemesisSetup::roll_back_disk,
     NemesisClass::DiskDamage, DiskChangeKind::RollBack},
    {NemesisKind::CloneDisk, "clone_disk", &NemesisSetup::clone_disk, NemesisClass::DiskDamage,
     DiskChangeKind::Clone},
    {NemesisKind::LoseDisk, "lose_disk", &NemesisSetup::lose_disk, NemesisClass::DiskDamage,
     DiskChangeKind::Lose},
    {NemesisKind::IsolateLeaders, "isolate_leaders", &NemesisSetup::isolate_leaders},
    {NemesisKind::SwapDisk, "swap_disk", &NemesisSetup::swap_disk, NemesisClass::RestoredDisk},
    {NemesisKind::LoseLog, "lose_log", &NemesisSetup::lose_log, NemesisClass::DiskDamage,
     DiskChangeKind::LoseLog},
    {NemesisKind::LagDisk, "lag_disk", &NemesisSetup::lag_disk},
    {NemesisKind::FailDiskCall, "fail_disk_call", &NemesisSetup::fail_disk_call,
     NemesisClass::Addition},
    {NemesisKind::OldMessages, "old_messages", &NemesisSetup::old_messages, NemesisClass::Addition},
    {NemesisKind::LeaderReturns, "leader_returns", &NemesisSetup::leader_returns,
     NemesisClass::Addition},
    {NemesisKind::Command, "command", &NemesisSetup::command, NemesisClass::Addition},
};

// True if any kind of fault is enabled.
inline bool has_faults(const NemesisSetup& nemesis) {
    for (const NemesisFault& fault : kNemesisFaults) {
        if (nemesis.*fault.weight > 0) return true;
    }
    return nemesis.majority_rounds > 0;
}

}  // namespace wavetank
