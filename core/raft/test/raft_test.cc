// The tests for raft.cc: messages that wait for the disk (obligations), proposals and their limit,
// failed writes, and the drain.
#include "core/raft/raft.h"

#include <gtest/gtest.h>

#include "core/raft/test/one_core.h"

namespace wavetank {
namespace {

// --- Deferred messages (obligations): paper figure 2, "Updated on stable storage before responding
// to RPCs" ---

TEST(DeferredMessages, VoteIsRequestedOnlyAfterTheOwnVoteIsDurable) {
    OneCore core({.term = 1, .slow_disk = true});
    core.become_candidate();
    ASSERT_EQ(core.raft.role(), Role::Candidate);
    EXPECT_TRUE(core.sends.empty());
    ASSERT_EQ(core.open_writes.size(), 1U);
    EXPECT_EQ(core.open_writes[0].hard_state, (HardState{Term(2), ServerId(1), true}));
    core.sync();
    EXPECT_EQ(core.sent<RequestVote>().size(), 2U);
}

TEST(DeferredMessages, ASingleServerLeadsOnlyAfterItsVoteIsDurable) {
    OneCore core({.servers = 1, .slow_disk = true});
    core.wake();
    EXPECT_EQ(core.raft.role(), Role::Candidate);
    core.sync();
    EXPECT_EQ(core.raft.role(), Role::Leader);
    EXPECT_EQ(core.commit(), 0U) << "its own entry counts once it is durable";
    core.sync();
    EXPECT_EQ(core.commit(), 1U);
}

// The campaign waits for the first of two writes, and begins while the second is in flight.
void campaign_behind_a_write(OneCore& core) {
    core.recv(2, append_entries({.term = 1, .terms = {1}}));
    core.recv(2, append_entries({.term = 1, .terms = {1, 1}}));
    core.wake();
    EXPECT_TRUE(core.sent<PreVote>().empty());
    core.sync();
    core.wake();
    core.recv(3, PreVoteReply{Term(1), Term(2), true});
}

// The entries that RequestVote mentions must be durable as well.
TEST(DeferredMessages, VoteIsRequestedOnlyAfterTheLogIsDurable) {
    OneCore core({.term = 1, .slow_disk = true});
    campaign_behind_a_write(core);
    ASSERT_EQ(core.open_writes.size(), 2U);
    core.sync();
    EXPECT_TRUE(core.sent<RequestVote>().empty());
    core.sync();
    ASSERT_EQ(core.sent<RequestVote>().size(), 2U);
    EXPECT_EQ(core.sent<RequestVote>()[0].second, request_vote(2, 2, 1));
}

TEST(DeferredMessages, VoteIsGrantedOnlyAfterItIsDurable) {
    OneCore core({.term = 1, .slow_disk = true});
    core.recv(2, request_vote(2));
    EXPECT_EQ(core.raft.voted_for(), ServerId(2));
    EXPECT_TRUE(core.sends.empty());
    ASSERT_EQ(core.open_writes.size(), 1U);
    EXPECT_EQ(core.open_writes[0].hard_state, (HardState{Term(2), ServerId(2), true}));
    core.sync();
    ASSERT_EQ(core.sent_to<RequestVoteReply>(2).size(), 1U);
    EXPECT_EQ(core.sent_to<RequestVoteReply>(2)[0], (RequestVoteReply{Term(2), true}));
}

TEST(DeferredMessages, ARepeatedRequestDoesNotMakeTheGrantLeaveEarlier) {
    OneCore core({.term = 1, .slow_disk = true});
    core.recv(2, request_vote(2));
    core.recv(2, request_vote(2));
    EXPECT_TRUE(core.sends.empty());
    core.sync();
    EXPECT_GE(core.sent_to<RequestVoteReply>(2).size(), 1U);
}

TEST(DeferredMessages, RefusalsPromiseNothingAndLeaveAtOnce) {
    OneCore core({.term = 1, .log = {1}, .slow_disk = true});
    core.recv(2, request_vote(2, 0, 0));
    ASSERT_EQ(core.sent_to<RequestVoteReply>(2).size(), 1U);
    EXPECT_FALSE(core.sent_to<RequestVoteReply>(2)[0].granted);
    core.recv(3, append_entries({.term = 2, .prev = 5, .prev_term = 2}));
    ASSERT_EQ(core.sent_to<AppendEntriesReply>(3).size(), 1U);
    EXPECT_FALSE(core.sent_to<AppendEntriesReply>(3)[0].success);
}

TEST(DeferredMessages, EntriesAreAcknowledgedOnlyAfterTheyAreDurable) {
    OneCore core({.term = 1, .slow_disk = true});
    core.recv(2, append_entries({.term = 1, .terms = {1, 1, 1}}));
    EXPECT_EQ(core.last(), 3U);
    EXPECT_TRUE(core.sends.empty());
    core.sync();
    ASSERT_EQ(core.sent_to<AppendEntriesReply>(2).size(), 1U);
    EXPECT_EQ(core.sent_to<AppendEntriesReply>(2)[0], acknowledges(1, 3));
}

// The term must be durable, too: if it were lost at a restart, the server could acknowledge entries
// in one term and then vote for a candidate of the same term.
TEST(DeferredMessages, EvenAHeartbeatIsAcknowledgedOnlyAfterTheTermIsDurable) {
    OneCore core({.term = 1, .log = {1}, .slow_disk = true});
    core.recv(2, append_entries({.term = 4, .prev = 1, .prev_term = 1}));
    EXPECT_TRUE(core.sends.empty());
    core.sync();
    EXPECT_EQ(core.sent_to<AppendEntriesReply>(2).at(0), acknowledges(4, 1));
    core.recv(2, append_entries({.term = 4, .prev = 1, .prev_term = 1}));
    EXPECT_EQ(core.sent_to<AppendEntriesReply>(2).size(), 1U) << "nothing to wait for any more";
}

// An acknowledgement contains exactly what was verified: prev + n, never the last index.
TEST(DeferredMessages, AcknowledgementIsExactlyWhatTheMessageVerified) {
    OneCore core({.term = 2, .log = {1, 1, 1, 1, 1}});
    core.recv(2, append_entries({.term = 2, .prev = 2, .prev_term = 1}));
    EXPECT_EQ(core.sent_to<AppendEntriesReply>(2).at(0), acknowledges(2, 2));
    core.recv(2, append_entries({.term = 2, .prev = 2, .prev_term = 1, .terms = {1}}));
    EXPECT_EQ(core.sent_to<AppendEntriesReply>(2).at(0), acknowledges(2, 3));
    EXPECT_EQ(core.last(), 5U);
}

TEST(DeferredMessages, AcknowledgementsOfOneWriteBecomeOne) {
    OneCore core({.term = 1, .slow_disk = true});
    core.recv(2, append_entries({.term = 1, .terms = {1}}));
    for (uint64_t round = 1; round <= 50; ++round) {
        core.recv(2, append_entries({.term = 1, .prev = 1, .prev_term = 1, .round = round}));
    }
    // Each heartbeat was answered at once with what was durable: nothing.
    EXPECT_EQ(core.sent_to<AppendEntriesReply>(2).back(), acknowledges(1, 0, 50));
    const std::size_t before = core.sends.size();
    core.sync();
    EXPECT_EQ(core.sends.size(), before + 1);
    EXPECT_EQ(core.sent_to<AppendEntriesReply>(2).back(), acknowledges(1, 1, 50));
}

TEST(DeferredMessages, AcknowledgementIsDroppedWhenTheTermHasMovedOn) {
    OneCore core({.term = 1, .slow_disk = true});
    core.recv(2, append_entries({.term = 1, .terms = {1, 1}}));
    core.recv(3, append_entries({.term = 2, .prev = 9, .prev_term = 2}));
    core.sync();
    EXPECT_TRUE(core.sent_to<AppendEntriesReply>(2).empty());
    core.sync_all();
    EXPECT_TRUE(core.sent_to<AppendEntriesReply>(2).empty());
}

TEST(DeferredMessages, GrantIsDroppedWhenTheTermHasMovedOn) {
    OneCore core({.term = 1, .slow_disk = true});
    core.recv(2, request_vote(2));
    core.recv(3, request_vote(3));
    core.sync_all();
    EXPECT_TRUE(core.sent_to<RequestVoteReply>(2).empty());
    EXPECT_EQ(core.sent_to<RequestVoteReply>(3).at(0), (RequestVoteReply{Term(3), true}));
}

TEST(DeferredMessages, OwnVoteIsDroppedWhenTheCampaignIsOver) {
    OneCore core({.term = 1, .slow_disk = true});
    core.become_candidate();
    core.recv(2, append_entries({.term = 2}));
    core.sync_all();
    EXPECT_TRUE(core.sent<RequestVote>().empty());
    EXPECT_EQ(core.raft.role(), Role::Follower);
}

// A slow disk finishes the write only after the timeout: the campaign must wait for it.
TEST(DeferredMessages, ACampaignOutlastsTheWritesBeforeItsOwnVote) {
    OneCore core({.term = 1, .slow_disk = true});
    campaign_behind_a_write(core);
    core.wake();
    core.sync();
    core.wake();
    EXPECT_TRUE(core.sends.empty());
    core.sync();
    EXPECT_EQ(core.sent<RequestVote>().size(), 2U);
    EXPECT_EQ(core.raft.role(), Role::Candidate);
}

// The ABA race (etcd: async_storage_writes_append_aba_race): a late completion for entries that
// were overwritten must not acknowledge the entries that replaced them.
TEST(DeferredMessages, LateCompletionOfOverwrittenEntriesAcknowledgesNothing) {
    OneCore core({.servers = 7, .term = 1, .slow_disk = true});
    core.recv(2, append_entries({.term = 1, .terms = {1, 1, 1}}));
    core.recv(3, append_entries({.term = 3, .terms = {3, 3, 3}}));
    ASSERT_EQ(core.open_writes.size(), 2U);
    EXPECT_EQ(core.open_writes[1].truncate_from, LogIndex(1));
    core.sync();  // the write of term 1
    EXPECT_TRUE(core.sent<AppendEntriesReply>().empty());
    EXPECT_EQ(core.raft.durable_index(), LogIndex(0));
    core.sync();
    ASSERT_EQ(core.sent<AppendEntriesReply>().size(), 1U);
    EXPECT_EQ(core.sent_to<AppendEntriesReply>(3).at(0), acknowledges(3, 3));
}

TEST(DeferredMessages, WhatWasPromisedSurvivesACrash) {
    OneCore core({.term = 1, .slow_disk = true});
    core.recv(2, append_entries({.term = 1, .terms = {1, 1}}));
    core.sync();
    core.recv(2, append_entries({.term = 1, .prev = 2, .prev_term = 1, .terms = {1}}));
    core.restart();
    EXPECT_EQ(core.terms(), (std::vector<uint64_t>{1, 1}));
    EXPECT_EQ(core.term(), 1U);
}

// --- Applying ---

// Committed is not enough: an entry must be durable here before it is applied, or a restart could
// undo it.
TEST(Apply, OnlyWhatIsCommittedAndDurable) {
    OneCore core({.term = 1, .slow_disk = true});
    core.recv(2, append_entries({.term = 1, .terms = {1, 1, 1}, .commit = 2}));
    EXPECT_EQ(core.commit(), 2U);
    EXPECT_TRUE(core.applied.empty());
    core.sync();
    EXPECT_EQ(core.applied, (std::vector<uint64_t>{1, 2}));
    core.recv(2, append_entries({.term = 1, .prev = 3, .prev_term = 1, .commit = 3}));
    EXPECT_EQ(core.applied, (std::vector<uint64_t>{3}));
    core.recv(2, append_entries({.term = 1, .prev = 3, .prev_term = 1, .commit = 3}));
    EXPECT_TRUE(core.applied.empty()) << "each entry once, in order";
}

// --- Proposals ---

TEST(Proposals, OnlyALeaderAccepts) {
    OneCore core({.term = 1});
    EXPECT_EQ(core.propose({"x"}).status, ProposeStatus::NotLeader);
    core.become_pre_candidate();
    EXPECT_EQ(core.propose({"x"}).status, ProposeStatus::NotLeader);
    core.recv(2, PreVoteReply{Term(1), Term(2), true});
    EXPECT_EQ(core.propose({"x"}).status, ProposeStatus::NotLeader);
    EXPECT_EQ(core.last(), 0U);
    core.recv(2, RequestVoteReply{Term(2), true});
    const ProposeDone done = core.propose({"x"});
    EXPECT_EQ(done.status, ProposeStatus::Accepted);
    EXPECT_EQ(done.index, LogIndex(2));
    EXPECT_EQ(core.raft.log().term_at(LogIndex(2)), Term(2));
}

TEST(Proposals, AllOrNone) {
    OneCore core({.options = {.uncommitted_bytes_max = 10}});
    core.become_leader();
    EXPECT_EQ(core.propose({"1234", "5678"}).status, ProposeStatus::Accepted);
    EXPECT_EQ(core.propose({"9", "012"}).status, ProposeStatus::Busy);
    EXPECT_EQ(core.last(), 3U);
    const ProposeDone done = core.propose({"9", "0"});
    EXPECT_EQ(done.status, ProposeStatus::Accepted);
    EXPECT_EQ(done.index, LogIndex(4));
    EXPECT_EQ(core.last(), 5U);
}

TEST(Proposals, WithoutCommandsAreInvalid) {
    OneCore core({});
    EXPECT_EQ(core.propose({}).status, ProposeStatus::Invalid);
    core.become_leader();
    const uint64_t last = core.last();
    EXPECT_EQ(core.propose({}).status, ProposeStatus::Invalid);
    EXPECT_EQ(core.last(), last);
}

// Payloads may be empty; then only the number of entries is limited.
TEST(Proposals, TooManyUncommittedEntriesAreRefused) {
    OneCore core({.options = {.open_proposals_max = 3}});
    core.become_leader();
    const auto forward = [&](uint64_t context) {
        ForwardProposal request;
        request.term = core.raft.current_term();
        request.context = context;
        request.entries = EntryRange::of(LogIndex(1), std::vector{command(1, "")});
        core.recv(2, request);
        return core.last();
    };
    EXPECT_EQ(forward(1), 2U);
    EXPECT_EQ(forward(2), 3U);
    EXPECT_EQ(forward(3), 4U);
    EXPECT_EQ(forward(4), 4U);
    core.acknowledge_all(2);
    EXPECT_EQ(forward(5), 5U);
}

// Our own transport refuses such a message, but another one may accept it.
TEST(Messages, WithImpossibleIndexesAreRefused) {
    OneCore core({.term = 1});
    for (const uint64_t index : {UINT64_MAX, UINT64_MAX - 1, UINT64_MAX / 2 + 1}) {
        InstallSnapshot install;
        install.term = Term(2);
        install.meta.last = {LogIndex(index), Term(1), 7, ClockReading()};
        install.meta.configuration = core.raft.configuration();
        install.data = Payload::copy_of("state");
        install.meta.bytes = install.data.size();
        install.meta.digest = install.data.digest();
        core.recv(2, install);
        core.recv(2, append_entries({.term = 2, .prev = index, .prev_term = 1, .terms = {2}}));
        core.recv(2, ForwardProposalReply{Term(2), 1, true, LogIndex(index)});
        EXPECT_EQ(core.term(), 1U) << index;
        EXPECT_EQ(core.last(), 0U) << index;
    }
}

// Two leaders may divide a snapshot into pieces of different sizes. Early pieces from one of them
// must not keep out the missing one.
TEST(ReceivedSnapshot, EarlyPiecesLeaveRoomForTheMissingOne) {
    OneCore core({.term = 1, .options = {.window_messages_max = 8, .window_bytes_max = 1}});
    const std::string state = "abcdef";
    const auto piece = [&](uint64_t offset, uint64_t size) {
        InstallSnapshot install;
        install.term = Term(2);
        install.meta.last = {LogIndex(5), Term(1), 7, ClockReading()};
        install.meta.configuration = core.raft.configuration();
        install.meta.bytes = state.size();
        install.meta.digest = Payload::copy_of(state).digest();
        install.offset = offset;
        install.data = Payload::copy_of(state.substr(offset, size));
        return install;
    };
    core.recv(2, piece(4, 2));
    core.recv(2, piece(0, 3));
    const auto replies = core.sent<InstallSnapshotReply>();
    ASSERT_EQ(replies.size(), 1U);
    EXPECT_EQ(replies[0].second.next_offset, 3U);
}

TEST(Proposals, OneLargerThanTheWholeBoundIsTakenWhenNothingWaits) {
    OneCore core({.options = {.uncommitted_bytes_max = 10}});
    core.become_leader();
    EXPECT_EQ(core.propose({std::string(500, 'x')}).status, ProposeStatus::Accepted);
    EXPECT_EQ(core.propose({"y"}).status, ProposeStatus::Busy);
    core.acknowledge_all(2);
    EXPECT_EQ(core.propose({"y"}).status, ProposeStatus::Accepted);
}

TEST(Proposals, UncommittedBytesGoBackToZero) {
    OneCore core({.options = {.uncommitted_bytes_max = 100}});
    core.become_leader();
    for (int i = 0; i < 100; ++i) {
        ASSERT_EQ(core.propose({std::string(50, 'a'), std::string(50, 'b')}).status,
                  ProposeStatus::Accepted);
        ASSERT_EQ(core.propose({"c"}).status, ProposeStatus::Busy);
        core.acknowledge_all(2);
        ASSERT_EQ(core.commit(), core.last());
    }
}

TEST(Proposals, UncommittedBytesOfEarlierTermsCount) {
    OneCore core({.term = 1, .log = {1, 1, 1}, .options = {.uncommitted_bytes_max = 40}});
    core.become_leader();  // three entries of 14 bytes are not committed
    EXPECT_EQ(core.propose({"x"}).status, ProposeStatus::Busy);
    core.acknowledge_all(2);
    EXPECT_EQ(core.propose({std::string(40, 'x')}).status, ProposeStatus::Accepted);
}

TEST(Proposals, UncommittedBytesAreCountedAnewByTheNextLeadership) {
    OneCore core({.options = {.uncommitted_bytes_max = 40}});
    core.become_leader();
    core.propose({std::string(30, 'x')});
    core.recv(2, append_entries({.term = 5, .terms = {5}}));  // removes it
    core.become_leader();
    EXPECT_EQ(core.propose({std::string(26, 'x')}).status, ProposeStatus::Accepted)
        << "the new leader's first entry has 14 bytes";
    EXPECT_EQ(core.propose({"x"}).status, ProposeStatus::Busy);
}

// --- Failed writes ---

TEST(WriteFailure, IsFinal) {
    OneCore core({.term = 1, .slow_disk = true});
    core.recv(2, append_entries({.term = 1, .terms = {1}}));
    core.step(WriteFailed{core.open_writes[0].id});
    EXPECT_TRUE(core.raft.write_failed());
    EXPECT_EQ(core.deadline, Instant::never());
    core.step(Written{core.open_writes[0].id});
    core.recv(2, append_entries({.term = 1, .prev = 1, .prev_term = 1}));
    core.recv(3, request_vote(7, 9, 6));
    core.recv(3, PreVote{Term(9), LogIndex(9), Term(8)});
    core.now = core.now + seconds(100);
    core.step(Wake{});
    EXPECT_TRUE(core.sends.empty());
    EXPECT_EQ(core.term(), 1U);
    EXPECT_EQ(core.propose({"x"}).status, ProposeStatus::NotLeader);
    core.read(9);
    ASSERT_EQ(core.reads.size(), 1U);
    EXPECT_FALSE(core.reads[0].ok);
}

TEST(WriteFailure, ALeaderThatCannotWriteStepsDown) {
    OneCore core({});
    core.become_leader();
    core.acknowledge_all(2);
    core.use_slow_disk();
    core.read(5);
    core.propose({"x"});
    core.step(WriteFailed{core.open_writes[0].id});
    EXPECT_EQ(core.raft.role(), Role::Follower);
    ASSERT_EQ(core.happened<SteppedDown>().size(), 1U);
    EXPECT_EQ(core.happened<SteppedDown>()[0].reason, StepDownReason::WriteFailed);
    ASSERT_EQ(core.reads.size(), 1U);
    EXPECT_FALSE(core.reads[0].ok);
    EXPECT_TRUE(core.sends.empty());
    core.acknowledge_all(2);
    EXPECT_EQ(core.commit(), 1U);
}

// --- Drain ---

TEST(Drain, SecondDrainHasNothingToSay) {
    OneCore core({});
    core.become_leader();
    core.propose({"x"});
    Output output;
    core.raft.drain(output);
    EXPECT_FALSE(output.write.id);
    EXPECT_TRUE(output.sends.empty());
    EXPECT_TRUE(output.proposed.empty());
    EXPECT_TRUE(output.events.empty());
    EXPECT_GT(output.apply_from, output.apply_upto);
    EXPECT_EQ(output.deadline, core.deadline);
}

TEST(Drain, ALateWriteTakesWhatCameMeanwhile) {
    OneCore core({.options = {.writes_in_flight_max = 1}, .slow_disk = true});
    core.recv(2, append_entries({.term = 1, .terms = {1}}));
    core.recv(2, append_entries({.term = 1, .prev = 1, .prev_term = 1, .terms = {1}}));
    core.recv(2, append_entries({.term = 1, .prev = 2, .prev_term = 1, .terms = {1}}));
    EXPECT_EQ(core.open_writes.size(), 1U);
    core.sync();
    EXPECT_EQ(core.sent_to<AppendEntriesReply>(2).at(0), acknowledges(1, 1));
    ASSERT_EQ(core.open_writes.size(), 1U);
    EXPECT_EQ(core.open_writes[0].append.at(0).size(), 2U);
    core.sync();
    EXPECT_EQ(core.sent_to<AppendEntriesReply>(2).at(1), acknowledges(1, 3));
}

// --- Options ---

TEST(Options, SayWhatIsWrong) {
    const auto why_not = [](auto change) {
        Options options;
        options.id = ServerId(1);
        change(options);
        const char* why = "valid";
        const bool valid = options.valid(&why);
        EXPECT_EQ(valid, std::string(why) == "valid");
        return std::string(why);
    };
    EXPECT_EQ(why_not([](Options&) {}), "valid");
    EXPECT_NE(why_not([](Options& o) { o.id = ServerId(); }), "valid");
    EXPECT_NE(why_not([](Options& o) { o.heartbeat_interval = {}; }), "valid");
    EXPECT_NE(why_not([](Options& o) { o.election_timeout_min = o.heartbeat_interval; }), "valid");
    EXPECT_NE(why_not([](Options& o) { o.election_timeout_max = o.election_timeout_min; }),
              "valid");
    EXPECT_NE(why_not([](Options& o) { o.entries_per_message_max = 0; }), "valid");
    EXPECT_NE(why_not([](Options& o) { o.bytes_per_message_max = 0; }), "valid");
    EXPECT_NE(why_not([](Options& o) { o.window_messages_max = 0; }), "valid");
    EXPECT_NE(why_not([](Options& o) { o.window_bytes_max = 0; }), "valid");
    EXPECT_NE(why_not([](Options& o) { o.writes_in_flight_max = 0; }), "valid");
}

}  // namespace
}  // namespace wavetank
