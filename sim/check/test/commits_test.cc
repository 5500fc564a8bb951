// Tests of monotonic, durable quorum and state machine safety. The known bugs named here are in
// scenarios/bugs.
#include "sim/check/safety/commits.h"

#include "sim/check/test/story.h"

namespace wavetank {
namespace {

TEST(Commits, ALegalSequenceIsAccepted) {
    Story story(3);
    begin(story);
    for (const uint32_t id : {1U, 2U, 3U}) story.apply(id, 1, 77);
    story.append(1, Story::entry(1, "a"));
    story.replicate(1, 2, 2, 2);
    story.commit(1, 2);
    story.apply(1, 2, 78);
    story.crash(1);
    story.start(1, story.image(1));
    story.elect(2, 2, {3});
    story.replicate(2, 3, 2, 3);
    story.commit(2, 3);
    story.apply(2, 2, 78);
    story.oracles.safety().finish();
    story.expect_clean();
}

TEST(Commits, AServerWithoutAVoteDoesNotCount) {  // known bug W09
    Story story(3);
    begin(story);
    story.append(1, Story::entry(1, "a"));
    story.take(1, 2, 2, 2);
    story.sync(2);
    story.oracles.safety().shadow().server(ServerId(2)).disk.hard_state.joined = false;
    AppendEntriesReply reply;
    reply.term = Term(1);
    reply.success = true;
    reply.match_index = LogIndex(2);
    reply.no_vote = 5;
    story.send(2, 1, reply);
    story.believe(1, 2, 2);
    story.commit(1, 2);
    story.expect("commit rule", "a majority of servers that have a vote");
}

TEST(Monotonic, CommitIndexNeverFalls) {  // known bug C05
    Story story(3);
    begin(story);
    story.server(2).commit = LogIndex(0);
    story.step(2);
    story.expect("monotonic", "the commit index of server 2 (term 1) fell from 1 to 0");
}

TEST(Monotonic, TermNeverFalls) {
    Story story(3);
    begin(story);
    story.server(2).term = Term(0);
    story.step(2);
    story.expect("monotonic", "the term of server 2 fell from 1 to 0");
}

TEST(Monotonic, AppliedStaysBelowCommitAndNeverFalls) {
    Story story(3);
    begin(story);
    story.server(2).applied = LogIndex(1);
    story.step(2);
    story.expect_clean();
    story.server(2).applied = LogIndex(0);
    story.step(2);
    story.expect("monotonic", "the applied index of server 2 (term 1) fell from 1 to 0");
    story.server(2).applied = LogIndex(2);
    story.step(2);
    story.expect("monotonic", "has applied index 2, but its commit index is 1");
}

TEST(Monotonic, CommitStaysWithinTheLog) {
    Story story(3);
    begin(story);
    story.server(2).commit = LogIndex(5);
    story.step(2);
    story.expect("monotonic", "has commit index 5, but its log ends at 1");
}

TEST(DurableQuorum, AMajorityOfDisks) {  // known bug R19: counts its own unsynced entry
    Story story(3);
    begin(story);
    story.server(1).log.append(Story::entry(1, "a"));
    story.write(1, story.entries(1, 2));
    story.step(1);
    story.replicate(1, 2, 2, 2);
    story.expect_clean();
    story.commit(1, 2);
    story.expect("durable quorum", "cluster has it on disk at {2} of {1,2,3}");
}

TEST(DurableQuorum, OnlyEntriesOfTheOwnTerm) {  // known bug C01, paper figure 8
    Story story(5);
    story.elect(1, 2, {2, 3});
    story.replicate(1, 2, 1, 1);
    story.server(1).role = Role::Follower;
    story.step(1, {SteppedDown{Term(2), StepDownReason::QuorumLost}, BecameFollower{Term(2), {}}});
    story.elect(5, 3, {3, 4});
    story.elect(1, 4, {2, 3});
    story.replicate(1, 3, 1, 1);
    story.expect_clean();
    story.commit(1, 1);
    story.expect("commit rule", "commits up to entry 1 of term 2");
}

TEST(DurableQuorum, WhatIsChosenIsChosenForEver) {
    Story story(3);
    begin(story);
    story.append(1, Story::entry(1, "a"));
    story.replicate(1, 2, 2, 2);
    story.commit(1, 2);
    // Server 3 does not have the entry, but wins, and commits another one with server 2.
    story.elect(3, 2, {2});
    story.take(3, 2, 2, 2);
    story.sync(2);
    story.expect("durable quorum", "no majority has entry 2 of term 1 on disk any more");
    story.acknowledge(2, 3, 2);
    story.commit(3, 2);
    story.expect("durable quorum", "server 3 commits another entry than the one");
}

TEST(DurableQuorum, ALateCommitAgainstALaterWinner) {
    Story story(3);
    story.elect(1, 1, {2});
    story.replicate(1, 2, 1, 1);
    story.campaign(3, 2);
    story.grant(2, 3, 2);  // already wrong: server 3 lacks the entry
    story.win(3);
    story.commit(1, 1);
    story.expect("leader completeness", "commits entry 1 of term 1, which that log lacks");
}

TEST(DurableQuorum, AFollowerCommitsOnlyWhatIsChosen) {
    Story story(3);
    begin(story);
    story.append(1, Story::entry(1, "a"));
    story.replicate(1, 2, 2, 2);
    story.commit(2, 2);
    story.expect("durable quorum", "server 2 commits entry 2 of term 1");
}

TEST(DurableQuorum, AFollowerCommitsOnlyWhatWasVerified) {  // known bug C03
    Story story(3);
    begin(story);
    story.append(1, Story::entry(1, "a"));
    story.replicate(1, 2, 2, 2);
    story.replicate(1, 3, 2, 2);
    story.commit(1, 2);
    story.elect(2, 2, {3});
    Story::Server& l = story.server(2);
    story.commit(2, 2);  // only for this test: a leader of term 2 that knows what is committed
    const AppendEntries heartbeat{l.term, LogIndex(1), Term(1), l.commit, 0, {}};
    story.send(2, 3, heartbeat);
    story.commit(3, 2, Recv{l.id, heartbeat});
    story.expect("commit rule", "server 3 had its log confirmed by the leader up to index 1");
}

TEST(DurableQuorum, WhatWasSentAndNotReceivedVerifiesNothing) {  // known bug L13
    Story story(3);
    begin(story);
    story.append(1, Story::entry(1, "a"));
    story.replicate(1, 2, 2, 2);
    story.replicate(1, 3, 2, 2);
    story.commit(1, 2);
    story.elect(2, 2, {3});
    Story::Server& l = story.server(2);
    story.send(2, 3, AppendEntries{l.term, LogIndex(2), Term(1), l.commit, 0, {}});
    story.expect_clean();
    story.commit(3, 2);
    story.expect("commit rule", "server 3 had its log confirmed by the leader up to index 0");
}

TEST(StateMachineSafety, TheSameEntryAndDigestEverywhere) {
    Story story(3);
    begin(story);
    story.apply(1, 1, 77);
    story.apply(2, 1, 78);
    story.expect("state machine safety",
                 "servers 1 and 2 have different states after the same entries");
}

TEST(StateMachineSafety, CarriedOutEverywhereOrNowhere) {
    Story story(3);
    begin(story);
    story.apply(1, 1, 77);
    story.apply(2, 1, 77, true);
    story.expect("state machine safety", "only one of the servers 1 and 2 executes a command");
    story.expect("state machine safety", "only one of the servers 1 and 2 executes a command");
}

TEST(StateMachineSafety, InOrderAndWithoutGaps) {
    Story story(3);
    begin(story);
    story.append(1, Story::entry(1, "a"));
    story.replicate(1, 2, 2, 2);
    story.commit(1, 2);
    story.apply(1, 2, 77);
    story.expect("state machine safety", "server 1 applies index 2 after index 0");
}

TEST(StateMachineSafety, OnlyWhatIsCommitted) {
    Story story(3);
    begin(story);
    story.apply(1, 1, 77);
    story.append(1, Story::entry(1, "a"));
    story.oracles.on_apply(ServerId(1),
                           {LogIndex(2), story.server(1).log.entry_at(LogIndex(2)), false, 78});
    story.expect("state machine safety", "server 1 applies index 2, but its commit index is 1");
    story.expect("state machine safety", "applies an entry that the cluster has not committed");
}

TEST(StateMachineSafety, OnlyWhatIsOnTheOwnDisk) {
    Story story(3);
    begin(story);
    story.append(1, Story::entry(1, "a"));
    story.replicate(1, 2, 2, 2);
    story.commit(1, 2);
    story.take(1, 3, 2, 2);
    story.learn(1, 3, 2);
    story.apply(3, 1, 77);
    story.expect_clean();
    story.apply(3, 2, 78);
    story.expect("applying", "server 3 applies entry 2 of term 1");
    story.expect("applying", "before it is on its own disk");
}

TEST(StateMachineSafety, WhatTheLogHolds) {
    Story story(3);
    begin(story);
    story.server(1).applied = LogIndex(1);
    story.step(1);
    const Entry other = Story::entry(1, "other");
    story.oracles.on_apply(ServerId(1), {LogIndex(1), other, false, 77});
    story.expect("state machine safety", "that is not the one in its log, entry 1 of term 1");
}

}  // namespace
}  // namespace wavetank
