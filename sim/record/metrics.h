// The metrics of a run: what the simulated cluster counts, and what the timeline of a scenario can
// ask for. A new count is a member of RunCounts and a row of kRunCounts. With that it is part of
// the run record and of `run --details`. As a row of kMetrics, with a word in
// scenarios/language/timeline.proto, scenarios can use it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <iterator>

namespace wavetank {

struct RunCounts {
    uint64_t events = 0;
    uint64_t messages_sent = 0;  // between servers
    uint64_t payload_bytes_sent = 0;
    uint64_t corrupted = 0;   // messages with a changed payload
    uint64_t deliveries = 0;  // messages that arrived, including those of clients
    uint64_t elections_won = 0;
    uint64_t crashes = 0;
    uint64_t changes_done = 0;         // membership changes, whoever requested them
    uint64_t transfers_done = 0;       // leadership transfers
    uint64_t snapshots_taken = 0;      // by a server, of its own state
    uint64_t snapshots_installed = 0;  // from a leader
    uint64_t lease_reads = 0;          // reads without a ReadIndex round
    uint64_t sessions_expired = 0;     // replies with that status
    uint64_t disk_stops = 0;           // servers that stopped because of their disk
    uint64_t disks_refused = 0;        // starts that failed because of the disk
    uint64_t servers_replaced = 0;
    uint64_t voter_changes = 0;      // committed, whichever leader has finished them
    uint64_t majorities_served = 0;  // rounds in which a bare majority has answered a write
    uint64_t keys_read_back = 0;     // after the faults
};

struct RunCount {
    const char* name;
    uint64_t RunCounts::*value;
    // What --details calls it; null if the text there has a sentence for it.
    const char* words = nullptr;
};
inline constexpr RunCount kRunCounts[] = {
    {"events", &RunCounts::events},
    {"messages_sent", &RunCounts::messages_sent},
    {"payload_bytes_sent", &RunCounts::payload_bytes_sent},
    {"corrupted", &RunCounts::corrupted},
    {"deliveries", &RunCounts::deliveries},
    {"elections_won", &RunCounts::elections_won},
    {"crashes", &RunCounts::crashes},
    {"changes_done", &RunCounts::changes_done},
    {"transfers_done", &RunCounts::transfers_done},
    {"snapshots_taken", &RunCounts::snapshots_taken},
    {"snapshots_installed", &RunCounts::snapshots_installed},
    {"lease_reads", &RunCounts::lease_reads},
    {"sessions_expired", &RunCounts::sessions_expired, "requests of expired sessions"},
    {"disk_stops", &RunCounts::disk_stops, "servers stopped by their disk"},
    {"disks_refused", &RunCounts::disks_refused, "starts refused because of the disk"},
    {"servers_replaced", &RunCounts::servers_replaced, "servers replaced"},
    {"voter_changes", &RunCounts::voter_changes, "changes of the voters"},
    {"majorities_served", &RunCounts::majorities_served, "bare majorities that served"},
    {"keys_read_back", &RunCounts::keys_read_back, "written keys read back"},
};

// --- For timelines. sim/timeline/questions.cc computes the metrics that are no counts. ---

enum class Metric : uint8_t {
    Leader,
    Leaders,
    HighestTerm,
    Commit,
    Behind,
    Messages,
    Bytes,
    OperationsOk,
    OperationsOpen,
    Voters,
    Learners,
    Joint,
    ChangesDone,
    TransfersDone,
    SnapshotsTaken,
    SnapshotsInstalled,
    LogEntries,
    LeaseReads,
    SessionsExpired,
    DiskStops,
    DisksRefused,
    ServersReplaced,
    VoterChanges,
    NeedOperator,
    Outage,       // in nanoseconds; files ask for it with `outage_max`
    WriteOutage,  // the same with `write_outage_max`
    NewLeader,    // 1 or 0; files ask for it with `new_leader`
};

struct MetricFacts {
    Metric metric;
    const char* name;   // in messages, and in capital letters in scenario files
    const char* words;  // "the highest term"
    bool counts_up;     // so that "since the mark" makes sense
    uint64_t RunCounts::*count = nullptr;
};
inline constexpr MetricFacts kMetrics[] = {
    {Metric::Leader, "leader", "the leader's number (0: no leader)", false},
    {Metric::Leaders, "leaders", "the number of servers that believe they lead", false},
    {Metric::HighestTerm, "term", "the highest term", true},
    {Metric::Commit, "commit", "the highest commit index", true},
    {Metric::Behind, "behind", "the number of servers behind the highest commit index", false},
    {Metric::Messages, "messages", "the number of messages between servers", true,
     &RunCounts::messages_sent},
    {Metric::Bytes, "bytes", "the number of payload bytes between servers", true,
     &RunCounts::payload_bytes_sent},
    {Metric::OperationsOk, "operations_ok", "the number of operations answered ok", true},
    {Metric::OperationsOpen, "operations_open", "the number of open operations", false},
    {Metric::Voters, "voters", "the number of voters", false},
    {Metric::Learners, "learners", "the number of learners", false},
    {Metric::Joint, "joint", "the number of joint configurations", false},
    {Metric::ChangesDone, "changes_done", "the number of membership changes done", true,
     &RunCounts::changes_done},
    {Metric::TransfersDone, "transfers_done", "the number of leadership transfers done", true,
     &RunCounts::transfers_done},
    {Metric::SnapshotsTaken, "snapshots_taken", "the number of snapshots taken", true,
     &RunCounts::snapshots_taken},
    {Metric::SnapshotsInstalled, "snapshots_installed",
     "the number of snapshots installed that a leader sent", true, &RunCounts::snapshots_installed},
    {Metric::LogEntries, "log_entries", "the length of the longest log", false},
    {Metric::LeaseReads, "lease_reads", "the number of reads that a lease allowed", true,
     &RunCounts::lease_reads},
    {Metric::SessionsExpired, "sessions_expired", "the number of requests whose session was gone",
     true, &RunCounts::sessions_expired},
    {Metric::DiskStops, "disk_stops", "the number of servers that stopped because of their disk",
     true, &RunCounts::disk_stops},
    {Metric::DisksRefused, "disks_refused", "the number of starts that the disk did not allow",
     true, &RunCounts::disks_refused},
    {Metric::ServersReplaced, "servers_replaced", "the number of servers replaced", true,
     &RunCounts::servers_replaced},
    {Metric::VoterChanges, "voter_changes", "the number of committed changes of the voters", true,
     &RunCounts::voter_changes},
    {Metric::NeedOperator, "need_operator", "the number of servers that wait to be replaced",
     false},
    {Metric::Outage, "outage", "the longest outage", true},
    {Metric::WriteOutage, "write_outage", "the longest outage of writes", true},
    {Metric::NewLeader, "new_leader", "a leader other than the one at the mark", false},
};

constexpr bool is_outage(Metric metric) {
    return metric == Metric::Outage || metric == Metric::WriteOutage;
}

constexpr const MetricFacts& facts_of(Metric metric) {
    return kMetrics[static_cast<std::size_t>(metric)];
}
constexpr const char* name_of(Metric metric) {
    return facts_of(metric).name;
}
static_assert([] {
    for (std::size_t i = 0; i < std::size(kMetrics); ++i) {
        if (facts_of(static_cast<Metric>(i)).metric != static_cast<Metric>(i)) return false;
    }
    return std::size(kMetrics) == static_cast<std::size_t>(Metric::NewLeader) + 1;
}());

}  // namespace wavetank
