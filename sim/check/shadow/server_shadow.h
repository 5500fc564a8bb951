// ServerShadow: the oracles' own copy of one server, in parts by how long they last: its memory,
// its disk, and what stays for the whole run. When a part is lost, a new object replaces it. So
// nothing old can be left in it.
#pragma once

#include <algorithm>
#include <limits>
#include <vector>

#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/raft/options.h"
#include "core/raft/role.h"
#include "sim/check/shadow/by_term.h"
#include "sim/check/shadow/disk_shadow.h"
#include "sim/check/shadow/log_shadow.h"

namespace wavetank {

// The candidate that a server has voted for in a term. The record is kept for ever once the vote is
// durable or was sent to another server; otherwise until the server crashes.
struct VoteRecord {
    ServerId candidate;
    bool durable = false;
    bool promised = false;
    bool on_lost_disk = false;  // its disk was wiped; the server no longer knows this vote
    uint64_t event = 0;         // in which it was first seen
};

// The log that a candidate described in its RequestVote, or PreVote, for a term.
struct Campaign {
    LogIndex last_index;
    Term last_term;
    uint64_t start = 0;  // RequestVote::start
    bool two_voters = false;
};

// The highest index of something, in the newest term in which it occurred.
struct Reached {
    Term term;
    LogIndex end;
    void raise(Term now, LogIndex to) {
        end = now == term ? std::max(end, to) : to;
        term = now;
    }
};

// The memory of a server after its last step.
struct MemoryShadow {
    bool running = false;  // false: the server is down, and nothing else here has a meaning
    Term term;
    ServerId vote;
    Role role = Role::Follower;
    LogIndex commit;
    LogIndex announced_applied;  // what the core told its host to apply
    LogIndex applied;            // what was applied, or loaded with a snapshot
    bool more_to_apply = false;  // the next step has no input, only more entries to apply
    bool in_turn = false;        // it has not drained its core since its last step
    LogShadow log;               // also has the compacted entries
    LogIndex base;               // the log in memory begins after this index
    LogIndex snapshot;           // last index of its newest snapshot
    // False if the server waits to be added to the cluster. Then it knows only the configurations
    // in its log, until it gets a snapshot.
    bool knows_initial = false;
    ConfigurationId configuration_checked{UINT32_MAX};  // the last one compared with its memory

    // The state before the last step.
    struct Before {
        Term term;
        ServerId vote;
        Role role = Role::Follower;
        LogIndex commit;
        bool more_to_apply = false;
        bool in_turn = false;
        EntryId last;
        ConfigurationId configuration;  // in force
    } before;
    // False if the last step has left role, log and all indexes as they were, without a write or a
    // new snapshot to load. Most steps do, and then the checks of this state need no repetition.
    bool changed = true;

    static constexpr Instant kNoTime{std::numeric_limits<int64_t>::min()};
    Instant local_time = kNoTime;  // by its own clock; never decreases
    struct {
        Term term;
        Instant at;  // by its own clock
    } heard_leader;  // when it last accepted a message of the leader of `term`
    // As the leader of `term`: its lease lasts while its clock is certainly before `until`.
    struct {
        Term term;
        Instant until;
    } lease;
    // The end of its log, and its term, when its clock last jumped. Those entries give no lease.
    LogIndex jumped_after;
    Term jumped_in;
    bool gives_lease(Term of_leader, LogIndex index) const {
        return of_leader != jumped_in || index > jumped_after;
    }
    ClockReading clock_reading;  // of the last step
    Instant clock_read_at;       // in true time
    Term transfer_campaign;      // the term of its last candidacy that a leader requested
    bool write_failed = false;   // the server was told that a write has failed

    uint64_t chain = 0;               // the core's digest of that log
    uint64_t steps = 0;               // since the start
    uint64_t whole_scan_at = 0;       // the step at which the whole log is compared next
    std::size_t writes_to_check = 0;  // the unsynced writes that were issued in the present step

    // How many times in a row the server has rejected AppendEntries of the leader of `term` with
    // the same prev_log_index (`index`), while its own log ended at `log_end`. Of the rejections
    // between two that the leader receives, only one counts.
    struct Refusals {
        Term term;
        LogIndex index;
        EntryId log_end;
        uint64_t count = 0;
        bool received = false;  // the leader has received one since the last that counted
    };
    Refusals refusals;
    // The last index up to which its log is verified by messages of the leader of `term`.
    Reached verified;
    // The newest ReadIndex round that it has sent as the leader of `term`.
    struct {
        Term term;
        uint64_t round = 0;
        void raise(Term now, uint64_t to) {
            if (now < term) return;
            round = now == term ? std::max(round, to) : to;
            term = now;
        }
    } round_sent;
};

struct ServerShadow {
    ServerId id;
    std::size_t position = 0;  // in Shadow::servers()
    Options options;           // of the last start

    MemoryShadow memory;  // until a crash
    DiskShadow disk;      // until it is wiped

    // --- For the whole run ---

    bool emptied = false;    // its disk was wiped while it was a member (see Cluster::beyond_limit)
    bool abandoned = false;  // its log cannot be followed any more; a finding was reported

    // What it has sent may arrive at any later time.
    ByTerm<VoteRecord> votes;
    ByTerm<Campaign> campaigns;
    ByTerm<Campaign> pre_campaigns;
    ByTerm<std::vector<ServerId>> pre_votes;  // the servers that granted it a pre-vote
    ByTerm<uint64_t> rounds_seen;             // the newest ReadIndex round that it answered
    ByTerm<uint64_t> rounds_answered;         // the same, as a server with a vote
    Reached acknowledged_with_vote;           // the highest match_index as such a server
    // The highest match_index that it sent to the leader of the term before its disk was wiped. The
    // leader counts on it until it hears of the loss.
    ByTerm<LogIndex> acknowledged_before;
    bool lost_acknowledged(Term term, LogIndex index) const {
        const LogIndex* acknowledged = acknowledged_before.find(term);
        return acknowledged != nullptr && *acknowledged >= index;
    }

    // The first time when the error of its clock exceeded its bound, or, if it has no bound and the
    // servers use leases, when the clock jumped forward.
    struct {
        bool broken = false;
        bool jumped = false;
        Instant at;
        Duration off;
    } clock;
};

}  // namespace wavetank
