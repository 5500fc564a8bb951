// The kinds of rules decide which findings count, and which come first.
#include "sim/observe/findings.h"

#include <gtest/gtest.h>

#include <set>

#include "sim/record/oracles.h"

namespace wavetank {
namespace {

TEST(Findings, SafetyComesFirstHoweverManyOthersThereAre) {
    Findings findings;
    for (const OracleRule& rule : kOracleRules) {
        if (rule.kind != RuleKind::Safety) findings.report(rule.oracle, std::string("lesser"));
    }
    EXPECT_FALSE(findings.unsafe());
    findings.report(kElectionSafety, std::string("two leaders"));
    EXPECT_TRUE(findings.unsafe());
    EXPECT_EQ(findings.kept().front().oracle, kElectionSafety);
}

TEST(Findings, WithoutConformanceOnlyItsRulesAreIgnored) {
    Findings findings;
    findings.ignore_conformance();
    findings.report(kHeartbeats, std::string("late"));
    EXPECT_TRUE(findings.kept().empty());
    findings.report(kLogSearch, std::string("stuck"));
    EXPECT_EQ(findings.kept().at(0).kind, Finding::Kind::Violation);
}

TEST(Findings, TheSiteDoesNotDependOnTheWords) {
    Findings findings;
    findings.report(kVoteTruth, "server {} votes twice", ServerId(1));
    EXPECT_EQ(findings.kept().front().site, "findings_test/TestBody");
}

TEST(Findings, TheSameOneIsKeptOnce) {
    Findings findings;
    for (const uint32_t server : {1U, 1U, 2U})
        findings.report(kVoteTruth, "server {} votes twice", ServerId(server));
    EXPECT_EQ(findings.kept().size(), 2U);
}

// Results and hunts of earlier releases have these ids.
TEST(Rules, KeepTheirIds) {
    std::set<std::string_view> ids;
    for (const OracleRule& rule : kOracleRules) EXPECT_TRUE(ids.insert(rule.oracle).second);
    for (const char* id : {"ack truth",
                           "acknowledged writes",
                           "active configuration",
                           "answers",
                           "application",
                           "candidacy",
                           "client requests",
                           "commit rule",
                           "compaction",
                           "configuration safety",
                           "crash",
                           "determinism",
                           "durable quorum",
                           "election safety",
                           "election timeout",
                           "entry time",
                           "equality",
                           "exactly once",
                           "hang",
                           "heartbeats",
                           "judgement",
                           "later term",
                           "leader append-only",
                           "leader completeness",
                           "leader stickiness",
                           "leader's work",
                           "lease exclusivity",
                           "linearizability",
                           "linearizable replies",
                           "liveness",
                           "log matching",
                           "log search",
                           "message truth",
                           "monotonic",
                           "needless repetition",
                           "no phantom",
                           "outcome truth",
                           "persist before send",
                           "progress",
                           "quorum check",
                           "read index",
                           "recovery",
                           "refusals",
                           "refused message",
                           "resource bounds",
                           "role edges",
                           "service",
                           "session rules",
                           "snapshot equals prefix",
                           "snapshot transfers",
                           "snapshot truth",
                           "state machine safety",
                           "status answers",
                           "timeline",
                           "truncation",
                           "vote truth",
                           "write truth"}) {
        EXPECT_TRUE(ids.contains(id)) << id;
    }
}

}  // namespace
}  // namespace wavetank
