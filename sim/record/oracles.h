// The oracles: their names in findings, by which failures are also grouped, and the rule that each
// of them checks. The reader of a failure needs the rule first, before the evidence.
#pragma once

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

struct OracleRule {
    std::string_view oracle;
    std::string_view rule;
};
inline constexpr OracleRule kOracleRules[] = {
    {kAckTruth, "A server acknowledges only entries that it got from the leader of the term."},
    {kAcknowledgedWrites, "A write that a client was told is done must not be lost."},
    {kActiveConfiguration, "A server uses the newest configuration in its log."},
    {kAnswers, "A server answers every message and request that needs an answer."},
    {kApplicationRule, "The state of the application keeps the rules of its complaint()."},
    {kCandidacy, "Only a voter that may lead and has not lost its disk asks for votes."},
    {kRequests, "A server answers each client request once, in time and truthfully."},
    {kCommitRule, "A server commits only entries that no later leader can replace."},
    {kCompaction, "A server removes only log entries that its snapshot contains."},
    {kConfigurationSafety,
     "Members change in overlapping steps, and only to voters that are ready."},
    {"crash", "A server program must not crash."},
    {"determinism", "The same scenario and seed must give the same run."},
    {kDurableQuorum, "An entry is committed only when a majority has it on disk."},
    {kElectionSafety, "At most one server wins an election in a term."},
    {kElectionTimeout, "A server acts on its election timeout and on votes, not early or late."},
    {kEntryTime, "A log entry carries the true time at which it was appended."},
    {"equality", "Servers that have applied the same entries have the same state."},
    {kExactlyOnce, "Each command of a client session is executed once."},
    {"hang", "A run must end."},
    {kHeartbeats, "A leader sends heartbeats to every member in time."},
    {"judgement", "A run passes only if the oracles could judge it."},
    {kLaterTerm, "A server that learns of a later term adopts it."},
    {kLeaderAppendOnly, "A leader only appends to its log."},
    {kLeaderCompleteness, "A new leader has every committed entry."},
    {kStickiness, "Servers that hear their leader do not vote for another one."},
    {kLeaderWork, "A leader replicates and commits entries as soon as it can."},
    {kLeaseExclusivity, "A leader reads under its lease only while no later leader can commit."},
    {"linearizability", "Clients see one order of operations that agrees with real time."},
    {kReplies, "Every reply is that of a fresh state machine with the same log."},
    {"liveness", "After the faults have ended, the cluster must work again."},
    {kLogMatching, "Logs with the same entry at an index are equal up to that index."},
    {kLogSearch, "A leader whose entries are refused tries an earlier place in the log."},
    {kMessageTruth, "What a server says in a message is true of its state."},
    {kMonotonic, "Terms, commit indexes and applied indexes never go back."},
    {kRepetition, "A leader sends entries again only when it has a reason to."},
    {kNoPhantom, "Every log entry comes from the log of a leader."},
    {kOutcomeTruth, "A server reports the outcome of a proposal only if it is true."},
    {kPersistBeforeSend, "A server promises only what is on its disk."},
    {"progress", "A scenario must come to its end."},
    {kQuorumCheck, "A leader steps down exactly if it loses its majority, disk or vote."},
    {kReadIndex, "A read sees everything that was committed when it was requested."},
    {kRecovery, "After a crash, a server has what its disk held."},
    {kRefusals, "A server refuses a request only for a valid reason."},
    {kRefusedMessage, "A server sends only messages that a correct server can send."},
    {kBounds, "Messages, queues and logs stay within their configured limits."},
    {kRoleEdges, "A server changes its role only in the ways that Raft allows."},
    {"service", "Clients get answers while a majority of the servers can serve them."},
    {kSessionRules, "Sessions begin, end and execute commands by the rules."},
    {kEqualsPrefix, "A snapshot equals the committed log entries that it replaces."},
    {kSnapshotTruth, "A snapshot holds exactly the committed log up to its index."},
    {kTransfers, "A leader sends a snapshot until it has arrived, and keeps the log after it."},
    {kStateMachineSafety, "All servers apply the same entry at an index."},
    {kStatus, "A server tells operators the truth about itself and the members."},
    {"timeline", "The cluster does what the scenario expects, in the given time."},
    {kTruncation, "A server removes only log entries that conflict with the leader's log."},
    {kVoteTruth, "A server votes once in a term, and only for a valid candidate."},
    {kWriteTruth, "A server writes to its disk what is in its memory, in order."},
};

// For example "At most one server wins an election in a term." Empty for an unknown oracle.
constexpr std::string_view rule_of(std::string_view oracle) {
    for (const OracleRule& each : kOracleRules) {
        if (each.oracle == oracle) return each.rule;
    }
    return "";
}

}  // namespace wavetank
