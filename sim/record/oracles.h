// The rules that oracles check. Each has an id, which findings carry and by which failures are
// grouped; a kind; a topic; and a sentence, which the reader of a failure needs before the
// evidence. Results and hunts store the ids, so an id never changes.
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
constexpr std::string_view kReplyTruth = "reply truth";
constexpr std::string_view kRequestScope = "request scope";
constexpr std::string_view kStorageGrowth = "storage growth";
constexpr std::string_view kBackupTruth = "backup truth";
constexpr std::string_view kAssertionRule = "assertion";
constexpr std::string_view kCheckRule = "check";
constexpr std::string_view kWorkloadRule = "workload";
constexpr std::string_view kCrashRule = "crash";
constexpr std::string_view kDeterminismRule = "determinism";
constexpr std::string_view kEqualityRule = "equality";
constexpr std::string_view kHangRule = "hang";
constexpr std::string_view kJudgementRule = "judgement";
constexpr std::string_view kLimitRule = "limit";
constexpr std::string_view kLinearizabilityRule = "linearizability";
constexpr std::string_view kLivenessRule = "liveness";
constexpr std::string_view kProgressRule = "progress";
constexpr std::string_view kServiceRule = "service";
constexpr std::string_view kTesterRule = "tester";
constexpr std::string_view kTimelineRule = "timeline";

// Finding::site of a failure that the deadlock of a server explains.
constexpr std::string_view kDeadlockSite = "deadlock";

enum class RuleKind : uint8_t {
    Safety,       // no correct Raft breaks it
    Liveness,     // something that must happen does not, or not in time
    Expectation,  // a step of the scenario does not find what it demands
    Conformance,  // the documented policy of this core; another correct Raft may differ
};
constexpr std::string_view name_of(RuleKind kind) {
    constexpr std::string_view kNames[] = {"safety", "liveness", "expectation", "conformance"};
    return kNames[static_cast<std::size_t>(kind)];
}
// In JSON, a failed expectation has the kind that the releases gave it.
constexpr std::string_view stored_name_of(RuleKind kind) {
    return name_of(kind == RuleKind::Expectation ? RuleKind::Liveness : kind);
}

// What an oracle looks at, and so what the explanation of its failure follows.
enum class RuleTopic : uint8_t {
    Entries,
    Elections,
    Disks,
    Reads,
    Members,
    Snapshots,
    Commands,
    Progress,
    Messages,
    Timers,
    Run,  // all servers, for example if a scenario expects too much
};

struct OracleRule {
    std::string_view oracle;  // the id
    RuleKind kind;
    RuleTopic topic;
    std::string_view rule;
};
inline constexpr OracleRule kOracleRules[] = {
    {kAckTruth, RuleKind::Safety, RuleTopic::Messages,
     "A server acknowledges only entries that it got from the leader of the term."},
    {kAcknowledgedWrites, RuleKind::Safety, RuleTopic::Commands,
     "A write that a client was told is done must not be lost."},
    {kActiveConfiguration, RuleKind::Safety, RuleTopic::Members,
     "A server uses the newest configuration in its log."},
    {kAnswers, RuleKind::Conformance, RuleTopic::Messages,
     "A server answers every message and request that needs an answer."},
    {kApplicationRule, RuleKind::Safety, RuleTopic::Entries,
     "The state of the application keeps the rules of its complaint()."},
    {kCandidacy, RuleKind::Conformance, RuleTopic::Elections,
     "Only a voter that may lead campaigns, and only with enough pre-votes."},
    {kRequests, RuleKind::Conformance, RuleTopic::Commands,
     "A server answers each client request once, in time and truthfully."},
    {kCommitRule, RuleKind::Safety, RuleTopic::Entries,
     "A server commits only entries that no later leader can replace."},
    {kCompaction, RuleKind::Safety, RuleTopic::Snapshots,
     "A server removes only log entries that its snapshot contains."},
    {kConfigurationSafety, RuleKind::Safety, RuleTopic::Members,
     "Members change one step at a time, and the majorities of two steps overlap."},
    {kMembershipSteps, RuleKind::Conformance, RuleTopic::Members,
     "Voters change through a joint configuration, and only to ready ones."},
    {kLostVotes, RuleKind::Conformance, RuleTopic::Elections,
     "A server that has lost its disk counts only when it has safely got its vote back."},
    {kBroadcasts, RuleKind::Conformance, RuleTopic::Messages,
     "A leader writes to all followers exactly when it has a reason."},
    {kDiskWork, RuleKind::Conformance, RuleTopic::Disks,
     "A server writes each change at once and only once, and keeps what its options say."},
    {kFlow, RuleKind::Conformance, RuleTopic::Messages,
     "A leader sends each follower what it needs next, as soon and as much as it may."},
    {kLeaseUse, RuleKind::Conformance, RuleTopic::Reads,
     "A leader answers reads under its lease while it lasts, and renews it."},
    {kApplying, RuleKind::Conformance, RuleTopic::Disks,
     "A server applies entries when they are committed and on its own disk."},
    {kClientRules, RuleKind::Conformance, RuleTopic::Commands,
     "A client repeats a request at the right server and time, until its time is over."},
    {kCrashRule, RuleKind::Safety, RuleTopic::Messages, "A server program must not crash."},
    {kDeterminismRule, RuleKind::Safety, RuleTopic::Entries,
     "The same scenario and seed must give the same run."},
    {kDurableQuorum, RuleKind::Safety, RuleTopic::Entries,
     "An entry is committed only when a majority has it on disk."},
    {kElectionSafety, RuleKind::Safety, RuleTopic::Elections,
     "At most one server wins an election in a term."},
    {kElectionTimeout, RuleKind::Conformance, RuleTopic::Timers,
     "A server acts on its election timeout and on votes, not early or late."},
    {kEntryTime, RuleKind::Safety, RuleTopic::Timers,
     "A log entry carries the true time at which it was appended."},
    {kEqualityRule, RuleKind::Safety, RuleTopic::Run,
     "Servers that have applied the same entries have the same state."},
    {kExactlyOnce, RuleKind::Safety, RuleTopic::Commands,
     "Each command of a client session is executed once."},
    {kHangRule, RuleKind::Liveness, RuleTopic::Messages, "A run must end."},
    {kHeartbeats, RuleKind::Conformance, RuleTopic::Timers,
     "A leader sends heartbeats to every member in time."},
    {kJudgementRule, RuleKind::Liveness, RuleTopic::Entries,
     "A run passes only if the oracles could judge it."},
    {kLaterTerm, RuleKind::Liveness, RuleTopic::Elections,
     "A server that learns of a later term adopts it."},
    {kLeaderAppendOnly, RuleKind::Safety, RuleTopic::Entries, "A leader only appends to its log."},
    {kLeaderCompleteness, RuleKind::Safety, RuleTopic::Entries,
     "A new leader has every committed entry."},
    {kStickiness, RuleKind::Conformance, RuleTopic::Elections,
     "Servers that hear their leader do not vote for another one."},
    {kLeaderWork, RuleKind::Conformance, RuleTopic::Messages,
     "A leader replicates and commits entries as soon as it can."},
    {kLeaseExclusivity, RuleKind::Safety, RuleTopic::Reads,
     "A leader reads under its lease only while no later leader can commit."},
    {kLimitRule, RuleKind::Expectation, RuleTopic::Run,
     "What is measured stays within the limits of the scenario."},
    {kLinearizabilityRule, RuleKind::Safety, RuleTopic::Reads,
     "Clients see one order of operations that agrees with real time."},
    {kReplies, RuleKind::Safety, RuleTopic::Reads,
     "Every reply is that of a fresh state machine with the same log."},
    {kLivenessRule, RuleKind::Liveness, RuleTopic::Progress,
     "After the faults have ended, the cluster must work again."},
    {kLogMatching, RuleKind::Safety, RuleTopic::Entries,
     "Logs with the same entry at an index are equal up to that index."},
    {kLogSearch, RuleKind::Liveness, RuleTopic::Messages,
     "A leader whose entries are refused tries an earlier place in the log."},
    {kLogTime, RuleKind::Safety, RuleTopic::Entries,
     "The time that the application sees follows true time, whatever the clocks say."},
    {kMessageTruth, RuleKind::Safety, RuleTopic::Messages,
     "What a server says in a message is true of its state."},
    {kMonotonic, RuleKind::Safety, RuleTopic::Disks,
     "Terms, commit indexes and applied indexes never go back."},
    {kRepetition, RuleKind::Conformance, RuleTopic::Messages,
     "A leader sends entries again only when it has a reason to."},
    {kNoPhantom, RuleKind::Safety, RuleTopic::Entries,
     "Every log entry comes from the log of a leader."},
    {kOutcomeTruth, RuleKind::Safety, RuleTopic::Commands,
     "A server reports the outcome of a proposal only if it is true."},
    {kPersistBeforeSend, RuleKind::Safety, RuleTopic::Disks,
     "A server promises only what is on its disk."},
    {kProgressRule, RuleKind::Liveness, RuleTopic::Run, "A scenario must come to its end."},
    {kQuorumCheck, RuleKind::Conformance, RuleTopic::Timers,
     "A leader steps down exactly if it loses its majority, disk or vote."},
    {kReadIndex, RuleKind::Safety, RuleTopic::Reads,
     "A read sees everything that was committed when it was requested."},
    {kRecovery, RuleKind::Safety, RuleTopic::Disks,
     "After a crash, a server has what its disk held."},
    {kRefusals, RuleKind::Conformance, RuleTopic::Messages,
     "A server refuses a request if it must, and only for a valid reason."},
    {kRefusedMessage, RuleKind::Safety, RuleTopic::Messages,
     "A server sends only messages that a correct server can send."},
    {kBounds, RuleKind::Conformance, RuleTopic::Messages,
     "Messages, queues and logs stay within their configured limits."},
    {kRoleEdges, RuleKind::Conformance, RuleTopic::Elections,
     "A server changes its role only in the documented ways, and reports it."},
    {kServiceRule, RuleKind::Liveness, RuleTopic::Progress,
     "Clients get answers while a majority of the servers can serve them."},
    {kSessionRules, RuleKind::Safety, RuleTopic::Commands,
     "Sessions begin, end and execute commands by the rules."},
    {kEqualsPrefix, RuleKind::Safety, RuleTopic::Snapshots,
     "A snapshot equals the committed log entries that it replaces."},
    {kSnapshotTruth, RuleKind::Safety, RuleTopic::Snapshots,
     "A snapshot holds exactly the committed log up to its index."},
    {kTransfers, RuleKind::Conformance, RuleTopic::Snapshots,
     "A leader sends a snapshot until it has arrived, and keeps the log after it."},
    {kStateMachineSafety, RuleKind::Safety, RuleTopic::Entries,
     "All servers apply the same entry at an index."},
    {kStatus, RuleKind::Conformance, RuleTopic::Entries,
     "A server tells operators the truth about itself and the members."},
    {kTesterRule, RuleKind::Safety, RuleTopic::Messages,
     "A server must keep the rules that its tester checks."},
    {kTimelineRule, RuleKind::Expectation, RuleTopic::Run,
     "The cluster must do what the scenario expects, in the given time."},
    {kTruncation, RuleKind::Safety, RuleTopic::Entries,
     "A server removes only log entries that conflict with the leader's log."},
    {kVoteTruth, RuleKind::Safety, RuleTopic::Elections,
     "A server votes once in a term, and only for a valid candidate."},
    {kWriteTruth, RuleKind::Safety, RuleTopic::Disks,
     "A server writes to its disk what is in its memory, in order."},
    {kReplyTruth, RuleKind::Safety, RuleTopic::Commands,
     "A server's reply is true, and a request is carried out only if its condition holds."},
    {kRequestScope, RuleKind::Safety, RuleTopic::Members,
     "A request changes only the members, the leader or the session that it names."},
    {kStorageGrowth, RuleKind::Safety, RuleTopic::Disks,
     "A storage removes what it no longer uses, and no request makes it outgrow a full disk."},
    {kAssertionRule, RuleKind::Safety, RuleTopic::Run,
     "The assertions in the servers and in your commands hold."},
    {kCheckRule, RuleKind::Safety, RuleTopic::Run, "Each of your checks exits with the status 0."},
    {kWorkloadRule, RuleKind::Safety, RuleTopic::Run,
     "Each of your workloads exits with the status 0."},
    {kBackupTruth, RuleKind::Safety, RuleTopic::Run,
     "Backups and disaster recoveries keep the whole state, and start one cluster with later "
     "terms."},
};

// A rule of a later release is taken for one of safety, without a sentence.
constexpr OracleRule row_of_rule(std::string_view oracle) {
    for (const OracleRule& each : kOracleRules) {
        if (each.oracle == oracle) return each;
    }
    return {oracle, RuleKind::Safety, RuleTopic::Entries, ""};
}
// For example "At most one server wins an election in a term."
constexpr std::string_view rule_of(std::string_view oracle) {
    return row_of_rule(oracle).rule;
}
// The event in which such a rule is broken never ends.
constexpr bool ends_process(std::string_view oracle) {
    return oracle == kCrashRule || oracle == kHangRule || oracle == kTesterRule;
}
constexpr RuleKind kind_of(std::string_view oracle) {
    return row_of_rule(oracle).kind;
}

}  // namespace wavetank
