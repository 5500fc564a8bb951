// The rules that oracles check. Each has an id, which findings carry and by which failures are
// grouped; a kind; and a sentence, which the reader of a failure needs before the evidence. Results
// and hunts store the ids, so an id never changes.
#pragma once

#include <cstdint>
#include <string_view>

namespace wavetank {

constexpr std::string_view kAckTruth = "ack truth";
constexpr std::string_view kAcknowledgedWrites = "acknowledged writes";
constexpr std::string_view kActiveConfiguration = "active configuration";
constexpr std::string_view kAnswers = "answers";
constexpr std::string_view kApplicationRule = "application";
constexpr std::string_view kBounds = "resource bounds";
constexpr std::string_view kCandidacy = "candidacy";
constexpr std::string_view kCommitRule = "commit rule";
constexpr std::string_view kCompaction = "compaction";
constexpr std::string_view kDurableQuorum = "durable quorum";
constexpr std::string_view kElectionSafety = "election safety";
constexpr std::string_view kElectionTimeout = "election timeout";
constexpr std::string_view kEntryTime = "entry time";
constexpr std::string_view kEqualsPrefix = "snapshot equals prefix";
constexpr std::string_view kExactlyOnce = "exactly once";
constexpr std::string_view kHeartbeats = "heartbeats";
constexpr std::string_view kLaterTerm = "later term";
constexpr std::string_view kLeaderAppendOnly = "leader append-only";
constexpr std::string_view kLeaderCompleteness = "leader completeness";
constexpr std::string_view kLeaderWork = "leader's work";
constexpr std::string_view kLeaseExclusivity = "lease exclusivity";
constexpr std::string_view kLogMatching = "log matching";
constexpr std::string_view kLogSearch = "log search";
constexpr std::string_view kLogTime = "log time";
constexpr std::string_view kMessageTruth = "message truth";
constexpr std::string_view kMonotonic = "monotonic";
constexpr std::string_view kNoPhantom = "no phantom";
constexpr std::string_view kOutcomeTruth = "outcome truth";
constexpr std::string_view kPersistBeforeSend = "persist before send";
constexpr std::string_view kQuorumCheck = "quorum check";
constexpr std::string_view kReadIndex = "read index";
constexpr std::string_view kRecovery = "recovery";
constexpr std::string_view kRefusals = "refusals";
constexpr std::string_view kRefusedMessage = "refused message";
constexpr std::string_view kRepetition = "needless repetition";
constexpr std::string_view kReplies = "linearizable replies";
constexpr std::string_view kRequests = "client requests";
constexpr std::string_view kRoleEdges = "role edges";
constexpr std::string_view kSessionRules = "session rules";
constexpr std::string_view kConfigurationSafety = "configuration safety";
constexpr std::string_view kStateMachineSafety = "state machine safety";
constexpr std::string_view kStickiness = "leader stickiness";
constexpr std::string_view kStatus = "status answers";
constexpr std::string_view kTransfers = "snapshot transfers";
constexpr std::string_view kTruncation = "truncation";
constexpr std::string_view kSnapshotTruth = "snapshot truth";
constexpr std::string_view kVoteTruth = "vote truth";
constexpr std::string_view kWriteTruth = "write truth";
constexpr std::string_view kApplying = "applying";
constexpr std::string_view kBroadcasts = "broadcasts";
constexpr std::string_view kDiskWork = "disk work";
constexpr std::string_view kFlow = "replication flow";
constexpr std::string_view kLeaseUse = "lease use";
constexpr std::string_view kClientRules = "client rules";
constexpr std::string_view kLostVotes = "lost votes";
constexpr std::string_view kMembershipSteps = "membership steps";

enum class RuleKind : uint8_t {
    Safety,       // no correct Raft breaks it
    Liveness,     // something that must happen does not, or not in time
    Conformance,  // the documented policy of this core; another correct Raft may differ
};
constexpr std::string_view name_of(RuleKind kind) {
    constexpr std::string_view kNames[] = {"safety", "liveness", "conformance"};
    return kNames[static_cast<std::size_t>(kind)];
}

struct OracleRule {
    std::string_view oracle;  // the id
    RuleKind kind;
    std::string_view rule;
};
inline constexpr OracleRule kOracleRules[] = {
    {kAckTruth, RuleKind::Safety,
     "A server acknowledges only entries that it got from the leader of the term."},
    {kAcknowledgedWrites, RuleKind::Safety,
     "A write that a client was told is done must not be lost."},
    {kActiveConfiguration, RuleKind::Safety, "A server uses the newest configuration in its log."},
    {kAnswers, RuleKind::Conformance,
     "A server answers every message and request that needs an answer."},
    {kApplicationRule, RuleKind::Safety,
     "The state of the application keeps the rules of its complaint()."},
    {kCandidacy, RuleKind::Conformance,
     "Only a voter that may lead campaigns, and only with enough pre-votes."},
    {kRequests, RuleKind::Conformance,
     "A server answers each client request once, in time and truthfully."},
    {kCommitRule, RuleKind::Safety,
     "A server commits only entries that no later leader can replace."},
    {kCompaction, RuleKind::Safety,
     "A server removes only log entries that its snapshot contains."},
    {kConfigurationSafety, RuleKind::Safety,
     "Members change one step at a time, and the majorities of two steps overlap."},
    {kMembershipSteps, RuleKind::Conformance,
     "Voters change through a joint configuration, and only to ready ones."},
    {kLostVotes, RuleKind::Conformance,
     "A server that has lost its disk counts only when it has safely got its vote back."},
    {kBroadcasts, RuleKind::Conformance,
     "A leader writes to all followers exactly when it has a reason."},
    {kDiskWork, RuleKind::Conformance,
     "A server writes each change at once and only once, and keeps what its options say."},
    {kFlow, RuleKind::Conformance,
     "A leader sends each follower what it needs next, as soon and as much as it may."},
    {kLeaseUse, RuleKind::Conformance,
     "A leader answers reads under its lease while it lasts, and renews it."},
    {kApplying, RuleKind::Conformance,
     "A server applies entries when they are committed and on its own disk."},
    {kClientRules, RuleKind::Conformance,
     "A client repeats a request at the right server and time, until its time is over."},
    {"crash", RuleKind::Safety, "A server program must not crash."},
    {"determinism", RuleKind::Safety, "The same scenario and seed must give the same run."},
    {kDurableQuorum, RuleKind::Safety,
     "An entry is committed only when a majority has it on disk."},
    {kElectionSafety, RuleKind::Safety, "At most one server wins an election in a term."},
    {kElectionTimeout, RuleKind::Conformance,
     "A server acts on its election timeout and on votes, not early or late."},
    {kEntryTime, RuleKind::Safety, "A log entry carries the true time at which it was appended."},
    {"equality", RuleKind::Safety,
     "Servers that have applied the same entries have the same state."},
    {kExactlyOnce, RuleKind::Safety, "Each command of a client session is executed once."},
    {"hang", RuleKind::Liveness, "A run must end."},
    {kHeartbeats, RuleKind::Conformance, "A leader sends heartbeats to every member in time."},
    {"judgement", RuleKind::Liveness, "A run passes only if the oracles could judge it."},
    {kLaterTerm, RuleKind::Liveness, "A server that learns of a later term adopts it."},
    {kLeaderAppendOnly, RuleKind::Safety, "A leader only appends to its log."},
    {kLeaderCompleteness, RuleKind::Safety, "A new leader has every committed entry."},
    {kStickiness, RuleKind::Conformance,
     "Servers that hear their leader do not vote for another one."},
    {kLeaderWork, RuleKind::Conformance,
     "A leader replicates and commits entries as soon as it can."},
    {kLeaseExclusivity, RuleKind::Safety,
     "A leader reads under its lease only while no later leader can commit."},
    {"linearizability", RuleKind::Safety,
     "Clients see one order of operations that agrees with real time."},
    {kReplies, RuleKind::Safety, "Every reply is that of a fresh state machine with the same log."},
    {"liveness", RuleKind::Liveness, "After the faults have ended, the cluster must work again."},
    {kLogMatching, RuleKind::Safety,
     "Logs with the same entry at an index are equal up to that index."},
    {kLogSearch, RuleKind::Liveness,
     "A leader whose entries are refused tries an earlier place in the log."},
    {kLogTime, RuleKind::Safety,
     "The time that the application sees follows true time, whatever the clocks say."},
    {kMessageTruth, RuleKind::Safety, "What a server says in a message is true of its state."},
    {kMonotonic, RuleKind::Safety, "Terms, commit indexes and applied indexes never go back."},
    {kRepetition, RuleKind::Conformance,
     "A leader sends entries again only when it has a reason to."},
    {kNoPhantom, RuleKind::Safety, "Every log entry comes from the log of a leader."},
    {kOutcomeTruth, RuleKind::Safety,
     "A server reports the outcome of a proposal only if it is true."},
    {kPersistBeforeSend, RuleKind::Safety, "A server promises only what is on its disk."},
    {"progress", RuleKind::Liveness, "A scenario must come to its end."},
    {kQuorumCheck, RuleKind::Conformance,
     "A leader steps down exactly if it loses its majority, disk or vote."},
    {kReadIndex, RuleKind::Safety,
     "A read sees everything that was committed when it was requested."},
    {kRecovery, RuleKind::Safety, "After a crash, a server has what its disk held."},
    {kRefusals, RuleKind::Conformance, "A server refuses a request only for a valid reason."},
    {kRefusedMessage, RuleKind::Safety,
     "A server sends only messages that a correct server can send."},
    {kBounds, RuleKind::Conformance,
     "Messages, queues and logs stay within their configured limits."},
    {kRoleEdges, RuleKind::Conformance,
     "A server changes its role only in the documented ways, and reports it."},
    {"service", RuleKind::Liveness,
     "Clients get answers while a majority of the servers can serve them."},
    {kSessionRules, RuleKind::Safety, "Sessions begin, end and execute commands by the rules."},
    {kEqualsPrefix, RuleKind::Safety,
     "A snapshot equals the committed log entries that it replaces."},
    {kSnapshotTruth, RuleKind::Safety,
     "A snapshot holds exactly the committed log up to its index."},
    {kTransfers, RuleKind::Conformance,
     "A leader sends a snapshot until it has arrived, and keeps the log after it."},
    {kStateMachineSafety, RuleKind::Safety, "All servers apply the same entry at an index."},
    {kStatus, RuleKind::Conformance,
     "A server tells operators the truth about itself and the members."},
    {"timeline", RuleKind::Liveness,
     "The cluster must do what the scenario expects, in the given time."},
    {kTruncation, RuleKind::Safety,
     "A server removes only log entries that conflict with the leader's log."},
    {kVoteTruth, RuleKind::Safety,
     "A server votes once in a term, and only for a valid candidate."},
    {kWriteTruth, RuleKind::Safety, "A server writes to its disk what is in its memory, in order."},
};

// For example "At most one server wins an election in a term." Empty for an unknown oracle.
constexpr std::string_view rule_of(std::string_view oracle) {
    for (const OracleRule& each : kOracleRules) {
        if (each.oracle == oracle) return each.rule;
    }
    return "";
}

// An unknown rule, perhaps of a later release, is taken for one of safety.
constexpr RuleKind kind_of(std::string_view oracle) {
    for (const OracleRule& each : kOracleRules) {
        if (each.oracle == oracle) return each.kind;
    }
    return RuleKind::Safety;
}

}  // namespace wavetank
