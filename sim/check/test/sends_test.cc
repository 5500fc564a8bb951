// Tests of persist before send, message truth and ack truth. The known bugs named here are in
// scenarios/bugs.
#include "sim/check/safety/sends.h"

#include "sim/check/test/story.h"

namespace wavetank {
namespace {

TEST(PersistBeforeSend, RequestVoteNeedsADurableVote) {  // known bug V02
    Story story(3);
    Story::Server& s = story.server(1);
    s.role = Role::Candidate;
    s.term = Term(1);
    s.vote = s.id;
    story.write(1, story.hard_state(1));
    story.step(1, {BecamePreCandidate{Term(0)}, BecameCandidate{Term(1)}});
    story.send(1, 2, RequestVote{Term(1), LogIndex(), Term()});
    story.expect("persist before send", "server 1 sends RequestVote with a vote for 1 in term 1");
}

TEST(PersistBeforeSend, RequestVoteNeedsADurableLog) {  // a crash may lose the rest
    Story story(3);
    begin(story);
    story.append(1, Story::entry(1, "a"));
    story.take(1, 2, 2, 2);
    Story::Server& s = story.server(2);
    s.role = Role::Candidate;
    s.term = Term(2);
    s.vote = s.id;
    story.step(2, {BecamePreCandidate{Term(1)}, BecameCandidate{Term(2)}});
    story.send(2, 3, RequestVote{Term(2), LogIndex(2), Term(1)});
    story.expect("persist before send", "asks for votes with a log up to entry 2 of term 1");
}

TEST(PersistBeforeSend, AGrantNeedsADurableVote) {  // known bug V05
    Story story(3);
    story.campaign(1, 1);
    story.server(2).term = Term(1);
    story.server(2).vote = ServerId(1);
    story.write(2, story.hard_state(2));
    story.step(2);
    story.send(2, 1, RequestVoteReply{Term(1), true});
    story.expect("persist before send", "has term 0 and no vote on disk");
}

TEST(PersistBeforeSend, AnAcknowledgementNeedsADurableLog) {  // known bug D01
    Story story(3);
    begin(story);
    story.append(1, Story::entry(1, "a"));
    story.take(1, 2, 2, 2);
    story.acknowledge(2, 1, 2);
    story.expect("persist before send", "server 2 acknowledges up to index 2 in term 1");
}

TEST(PersistBeforeSend, AVoteIsOnTheDisk) {
    Story story(3);
    begin(story);
    AppendEntriesReply reply;
    reply.term = Term(1);
    reply.success = true;
    reply.match_index = LogIndex(1);
    story.send(2, 1, reply);
    story.expect_clean();
    story.server(2).joined = false;
    story.write(2, story.hard_state(2));
    story.sync(2);
    story.send(2, 1, reply);
    story.expect("persist before send",
                 "server 2 acknowledges entries of server 1 in term 1 as a server with a vote");
}

TEST(PersistBeforeSend, AnAcknowledgementNeedsADurableTerm) {
    Story story(3);
    begin(story);
    story.elect(2, 2, {1});
    Story::Server& s = story.server(3);
    s.term = Term(2);
    s.vote = ServerId();
    story.step(3);
    story.send(2, 3, AppendEntries{Term(2), LogIndex(1), Term(1), LogIndex(1), 0, {}});
    story.acknowledge(3, 2, 1);
    story.expect("persist before send", "server 3 has term 1 on disk");
}

TEST(MessageTruth, NoTermAboveTheSenders) {
    Story story(3);
    begin(story);
    story.send(2, 3, RequestVoteReply{Term(9), false});
    story.expect("message truth",
                 "server 2 in term 1 sends RequestVoteReply of term 9 to server 3");
}

TEST(MessageTruth, OnlyTheWinnerSendsAppendEntries) {  // not a deposed leader
    Story story(3);
    begin(story);
    story.elect(2, 2, {3});
    Story::Server& s = story.server(1);
    s.role = Role::Follower;
    s.term = Term(2);
    s.vote = ServerId();
    story.step(1, {SteppedDown{Term(1), StepDownReason::HigherTerm}, BecameFollower{Term(2), {}}});
    story.send(1, 3, AppendEntries{Term(2), LogIndex(1), Term(1), LogIndex(1), 0, {}});
    story.expect("message truth", "sends AppendEntries of term 2 to server 3, but server 2");
}

TEST(MessageTruth, AppendEntriesCarriesTheLeadersLog) {
    Story story(3);
    begin(story);
    story.append(1, Story::entry(1, "a"));
    const EntryRange other = EntryRange::of(LogIndex(2), std::vector<Entry>{Story::entry(1, "b")});
    story.send(1, 2, AppendEntries{Term(1), LogIndex(1), Term(1), LogIndex(1), 0, other});
    story.send(1, 2, AppendEntries{Term(1), LogIndex(1), Term(0), LogIndex(1), 0, {}});  // bug R06
    EXPECT_EQ(story.findings.count(), 2U);
    story.expect("message truth",
                 "sends server 2 1 entries after index 1 of term 1 that are not those");
}

TEST(MessageTruth, NoCommitIndexAboveTheOwn) {
    Story story(3);
    begin(story);
    story.send(1, 2, AppendEntries{Term(1), LogIndex(1), Term(1), LogIndex(2), 0, {}});
    story.expect("message truth", "sends commit index 2 to server 2; its own is 1");
}

TEST(MessageTruth, ACandidateDescribesItsOwnLog) {
    Story story(3);
    begin(story);
    story.send(2, 3, PreVote{Term(2), LogIndex(4), Term(1)});
    story.expect("message truth", "says in PreVote that its log ends at index 4 of term 1");
}

TEST(MessageTruth, APreVoteIsEarned) {
    Story story(3);
    begin(story);
    story.pass(seconds(1));
    story.send(2, 3, PreVoteReply{Term(1), Term(2), true});
    story.expect("leader stickiness", "a pre-vote for term 2, although it has never asked for one");

    Story second(3);
    second.elect(1, 1, {2});
    second.replicate(1, 2, 1, 1);
    second.pass(seconds(1));
    second.adopt(3, 1);
    second.send(3, 2, PreVote{Term(2), LogIndex(0), Term(0)});
    second.send(2, 3, PreVoteReply{Term(1), Term(2), true});
    second.expect("leader stickiness", "although its own log is more up to date");
    second.adopt(2, 2);
    second.send(2, 3, PreVoteReply{Term(2), Term(2), true});
    second.expect("leader stickiness", "although that is no later term");
}

TEST(MessageTruth, OnlyALeaderAsksForACampaignThatDeposes) {  // known bug T08
    Story story(3);
    begin(story);
    story.campaign(2, 2);
    story.expect_clean();
    story.ask_votes(2, true);
    story.expect("message truth",
                 "server 2 says in RequestVote of term 2 that a leader has asked it to campaign");
}

TEST(MessageTruth, WhoIsAskedToCampaignHasEverything) {  // known bug T01
    Story story(3);
    begin(story);
    story.append(1, Story::entry(1, "a"));
    story.take(1, 2, 2, 2);
    story.send(1, 2, TimeoutNow{Term(1)});
    story.expect("leader's work",
                 "asks server 2 to campaign, whose disk has a log up to entry 1 of term 1; the "
                 "leader has a log up to entry 2 of term 1");
    Story second(4, Story::members(3));
    begin(second);
    second.take(1, 4, 1, 1);
    second.sync(4);
    second.send(1, 4, TimeoutNow{Term(1)});
    second.expect("leader's work", "asks server 4 to campaign, which must not lead in {1,2,3}");
    second.send(2, 3, TimeoutNow{Term(1)});
    second.expect("message truth", "sends TimeoutNow of term 1 to server 3, but server 1");
}

TEST(MessageTruth, WhatWasTakenOverIsInTheLog) {
    Story story(3);
    begin(story);
    story.append(1, Story::entry(1, "a"));
    story.send(1, 3, ForwardProposalReply{Term(1), 5, true, LogIndex(2)});
    story.expect_clean();
    story.send(1, 3, ForwardProposalReply{Term(1), 6, true, LogIndex(3)});
    story.expect("message truth",
                 "has appended a proposal at index 3 in term 1; its log has nothing there");
}

TEST(MessageTruth, SnapshotsComeFromTheLeader) {
    Story story(3);
    begin(story);
    story.apply(1, 1, 7);
    story.snapshot(1, 1, 1);
    story.expect_clean();
    story.send(2, 3, InstallSnapshot{Term(1), *story.server(1).snapshot, 0, Payload(), 0});
    story.expect(
        "message truth",
        "sends InstallSnapshot of term 1 to server 3, but server 1 (0: none) leads that term");
    story.send(1, 3,
               InstallSnapshot{Term(1), *story.server(1).snapshot, 3, Payload::copy_of("xyz"), 0});
    story.expect("message truth", "sends server 3 3 bytes from offset 3 of a snapshot of 5");
}

TEST(AckTruth, NotMoreThanTheLeaderHas) {  // known bug R03
    Story story(3);
    begin(story);
    story.append(1, Story::entry(1, "x"));  // no other server has it
    story.elect(2, 2, {3});
    Story::Server& s = story.server(1);
    s.role = Role::Follower;
    s.term = Term(2);
    s.vote = ServerId();
    story.write(1, story.hard_state(1));
    story.step(1, {SteppedDown{Term(1), StepDownReason::HigherTerm}, BecameFollower{Term(2), {}}});
    story.sync(1);
    story.send(2, 1, AppendEntries{Term(2), LogIndex(1), Term(1), LogIndex(1), 0, {}});
    story.expect_clean();
    story.acknowledge(1, 2, 2);
    story.expect("ack truth", "server 1 acknowledges entry 2 of term 1");
}

TEST(AckTruth, NotMoreThanWasSent) {  // known bug R03, in a case where it does no harm yet
    Story story(3);
    begin(story);
    story.append(1, Story::entry(1, "a"));
    story.replicate(1, 2, 2, 2);
    story.replicate(1, 3, 2, 2);
    story.elect(2, 2, {3});
    story.send(2, 3, AppendEntries{Term(2), LogIndex(1), Term(1), LogIndex(1), 0, {}});
    story.expect_clean();
    story.acknowledge(3, 2, 2);
    story.expect("ack truth", "and has sent it entries up to index 1");
}

TEST(AckTruth, OnlyToTheLeader) {  // known bug R22
    Story story(3);
    begin(story);
    story.append(1, Story::entry(1, "a"));
    story.take(1, 2, 2, 2);
    story.sync(2);
    story.acknowledge(2, 3, 2);
    story.expect("ack truth", "acknowledges an entry that the leader's log does not have");
}

TEST(AckTruth, ALeaderBelievesWhatWasSaid) {
    Story story(3);
    begin(story);
    story.append(1, Story::entry(1, "a"));
    story.take(1, 2, 2, 2);
    story.believe(1, 2, 2);
    story.expect("ack truth", "server 2 has acknowledged entries up to index 1 in term");
}

TEST(AckTruth, ADelayedAcknowledgementOfALostSuffixIsLegal) {
    Story story(5);
    story.elect(1, 1, {2, 3});
    story.append(1, Story::entry(1, "a"));
    story.take(1, 2, 1, 2);
    story.sync(2);
    story.acknowledge(2, 1, 2);  // still on the way
    story.elect(3, 2, {4, 5});
    story.replicate(3, 2, 1, 1);  // server 2 loses both entries
    story.believe(1, 2, 2);
    story.expect_clean();
}

TEST(AckTruth, ThePeersDiskIsLookedAt) {
    Story story(3);
    begin(story);
    story.append(1, Story::entry(1, "a"));
    story.replicate(1, 2, 2, 2);
    story.crash(2);
    Recovered shorter = story.image(2);
    shorter.entries.pop_back();
    story.start(2, shorter);
    story.expect("recovery", "that no crash can have left");
    story.believe(1, 2, 2);
    story.expect("ack truth", "counts server 2 as having its log up to index 2");
}

// Server `from` rejects messages of the leader, and the leader receives each rejection.
void refuse(Story& story, uint32_t from, uint32_t leader, const AppendEntriesReply& refusal,
            int times) {
    for (int i = 0; i < times; ++i) {
        story.send(from, leader, refusal);
        story.step(leader, {}, Recv{ServerId(from), refusal});
    }
}

TEST(LogSearch, ALeaderTriesAnotherPlace) {  // known bug R11
    Story story(3);
    begin(story);
    AppendEntriesReply refusal;
    refusal.term = Term(1);
    refusal.rejected_index = LogIndex(2);
    refuse(story, 2, 1, refusal, 1999);
    refusal.rejected_index = LogIndex(1);
    refuse(story, 2, 1, refusal, 1999);
    story.expect_clean();
    refuse(story, 2, 1, refusal, 1);
    story.expect("log search",
                 "server 2 has rejected AppendEntries of server 1 2000 times in a row in term 1, "
                 "always after index 1");
}

// A server that was paused answers all waiting messages at once.
TEST(LogSearch, ALeaderMustHearOfARejectionFirst) {
    Story story(3);
    begin(story);
    AppendEntriesReply refusal;
    refusal.term = Term(1);
    refusal.rejected_index = LogIndex(1);
    for (int i = 0; i < 3000; ++i) story.send(2, 1, refusal);
    story.expect_clean();
}

// Thousands of its messages may arrive late and all at once.
TEST(LogSearch, ADeposedLeaderHearsTheNewTermAsOftenAsItAsks) {
    Story story(3);
    begin(story);
    story.elect(3, 2, {2});
    AppendEntriesReply refusal;
    refusal.term = Term(2);
    for (int i = 0; i < 3000; ++i) story.send(2, 1, refusal);
    story.expect_clean();
    refusal.rejected_index = LogIndex(7);
    refuse(story, 2, 3, refusal, 2000);
    story.expect("log search", "rejected AppendEntries of server 3 2000 times in a row in term 2");
}

TEST(MessageTruth, WhatIsOnTheDiskWasRead) {
    Story story(3);
    begin(story);
    const Story::Server& leader = story.server(1);
    const AppendEntries message{leader.term, LogIndex(), Term(), leader.commit, 0, EntryRange()};
    story.oracles.on_send(ServerId(1), Send{ServerId(2), message, 1});
    story.expect("message truth", "without the 1 entries and 0 bytes that it had to read");
}

TEST(Findings, KeepsTheFirstAndCountsAll) {
    Findings findings;
    findings.now(7, Instant{9});
    for (uint64_t i = 0; i < 20; ++i) findings.report("one", "number {}", i);
    for (uint64_t i = 0; i < 20; ++i) {
        findings.report("oracle " + std::to_string(i), std::string("message"));
    }
    EXPECT_EQ(findings.count(), 40U);
    ASSERT_EQ(findings.kept().size(), Findings::kKeptMax);
    EXPECT_EQ(findings.kept()[2].message, "number 2");
    EXPECT_EQ(findings.kept()[3].oracle, "oracle 0");
    EXPECT_EQ(findings.kept()[0].event, 7U);
    EXPECT_EQ(findings.kept()[0].at, Instant{9});
}

}  // namespace
}  // namespace wavetank
