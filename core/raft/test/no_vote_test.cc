// Servers that have lost entries which they had acknowledged: what the server does, and what its
// leader does.
#include <gtest/gtest.h>

#include "core/raft/test/one_core.h"

namespace wavetank {
namespace {

AppendEntries says_acknowledged(const AppendWords& words, uint64_t acknowledged,
                                uint64_t epoch = 0) {
    AppendEntries message = append_entries(words);
    message.acknowledged = LogIndex(acknowledged);
    message.epoch = epoch;
    return message;
}

// The disk is an older copy, which ends at entry 2. Before, the server had acknowledged entries up
// to 5 to server 2.
class PutBackTest : public testing::Test {
 protected:
    bool votes_for(uint32_t candidate) {
        OneCore core = core_;
        core.wake_after(seconds(10));
        core.recv(candidate, request_vote(core.term() + 1, 99, 99));
        const auto replies = core.sent_to<RequestVoteReply>(candidate);
        return replies.size() == 1 && replies[0].granted;
    }
    std::vector<AppendEntriesReply> replies() const { return core_.sent_to<AppendEntriesReply>(2); }

    OneCore core_{{.term = 1, .log = {1, 1}}};
    const AppendEntries heartbeat_ =
        says_acknowledged({.term = 1, .prev = 5, .prev_term = 1, .commit = 5}, 5);
};

TEST_F(PutBackTest, GivesUpItsVoteBeforeItAnswers) {
    EXPECT_TRUE(votes_for(3));
    core_.use_slow_disk();
    core_.recv(2, heartbeat_);
    EXPECT_EQ(core_.happened<EntriesLost>(),
              (std::vector<EntriesLost>{{ServerId(2), LogIndex(5)}}));
    EXPECT_FALSE(core_.raft.joined());
    EXPECT_TRUE(replies().empty());
    core_.sync_all();
    core_.recv(2, heartbeat_);
    ASSERT_EQ(replies().size(), 1U);
    EXPECT_NE(replies()[0].no_vote, 0U);
    EXPECT_FALSE(replies()[0].success);
    EXPECT_TRUE(core_.happened<EntriesLost>().empty()) << "it is said once";
    EXPECT_FALSE(votes_for(3));
    core_.restart();
    EXPECT_FALSE(votes_for(3)) << "a restart gives no vote";
    core_.wake_after(seconds(10));
    EXPECT_EQ(core_.raft.role(), Role::Follower) << "nor does it campaign";
}

TEST_F(PutBackTest, VotesAgainWhenItsLeaderSaysSo) {
    core_.recv(2, heartbeat_);
    core_.recv(2, heartbeat_);
    ASSERT_EQ(replies().size(), 1U);
    const uint64_t number = replies()[0].no_vote;
    AppendEntries entries =
        says_acknowledged({.term = 1, .prev = 2, .prev_term = 1, .terms = {1, 1, 1}}, 0, 1);
    entries.gives_vote = number + 1;  // for an earlier loss
    core_.recv(2, entries);
    ASSERT_EQ(replies().size(), 1U);
    EXPECT_TRUE(replies()[0].success);
    EXPECT_EQ(replies()[0].no_vote, number);
    EXPECT_FALSE(votes_for(3));
    entries.gives_vote = number;
    core_.recv(2, entries);
    ASSERT_EQ(replies().size(), 1U);
    EXPECT_EQ(replies()[0].no_vote, 0U);
    EXPECT_TRUE(votes_for(3));
    core_.restart();
    EXPECT_TRUE(votes_for(3));
}

// The copy has other entries at the indexes that the server has acknowledged.
TEST_F(PutBackTest, OtherEntriesAreAsGoodAsNone) {
    core_ = OneCore({.term = 2, .log = {1, 1, 1, 1, 1, 1}});
    core_.recv(2, says_acknowledged({.term = 3, .prev = 5, .prev_term = 3}, 5));
    EXPECT_EQ(core_.happened<EntriesLost>().size(), 1U);
}

TEST_F(PutBackTest, WhatWasNeverAcknowledgedIsNotLost) {
    core_.recv(2, says_acknowledged({.term = 1, .prev = 5, .prev_term = 1}, 2));
    EXPECT_TRUE(core_.raft.joined());
    ASSERT_EQ(replies().size(), 1U);
    EXPECT_EQ(replies()[0].no_vote, 0U);
    // A message of an older epoch is from before the loss, when the server had acknowledged more.
    core_.recv(2, says_acknowledged({.term = 1, .prev = 2, .prev_term = 1}, 0, 7));
    core_.recv(2, says_acknowledged({.term = 1, .prev = 5, .prev_term = 1}, 5, 6));
    EXPECT_TRUE(core_.raft.joined());
}

class VotelessPeerTest : public testing::Test {
 protected:
    VotelessPeerTest() {
        leader_.become_leader();
        leader_.propose({"x"});
        leader_.acknowledge_all(2);
        EXPECT_EQ(progress().match_index, LogIndex(3));
        leader_.recv(2, lost());
    }
    const Progress& progress() const { return *leader_.raft.progress(ServerId(2)); }
    static AppendEntriesReply lost() {
        AppendEntriesReply reply = rejects({.term = 2, .rejected = 3});
        reply.no_vote = 7;
        return reply;
    }
    AppendEntriesReply acknowledges_to(uint64_t match, uint64_t no_vote) const {
        AppendEntriesReply reply = acknowledges(2, match, 0);
        reply.epoch = progress().epoch;
        reply.no_vote = no_vote;
        return reply;
    }

    OneCore leader_{{.servers = 5, .term = 1, .log = {1}}};
};

TEST_F(VotelessPeerTest, NothingOfItCountsAnyMore) {
    EXPECT_EQ(leader_.happened<PeerLostEntries>(),
              (std::vector<PeerLostEntries>{{ServerId(2), LogIndex(3)}}));
    const auto asked = leader_.sent_to<AppendEntries>(2);
    ASSERT_FALSE(asked.empty());
    EXPECT_EQ(asked[0].epoch, progress().epoch);
    EXPECT_EQ(asked[0].acknowledged, LogIndex());
    // Acknowledgements sent before the loss are ignored, and a repeated answer changes nothing.
    leader_.acknowledge_all(2);
    leader_.recv(2, lost());
    EXPECT_TRUE(leader_.happened<PeerLostEntries>().empty());
    EXPECT_EQ(progress().match_index, LogIndex());
    leader_.recv(2, acknowledges_to(4, 7));
    EXPECT_EQ(progress().match_index, LogIndex(4));
    leader_.acknowledge_all(3);
    EXPECT_EQ(leader_.commit(), 0U) << "two of five count";
    leader_.acknowledge_all(4);
    EXPECT_EQ(leader_.commit(), 4U);
}

// It has restarted while it waits for a snapshot. Its log may be long, so it is not sent from the
// beginning.
TEST_F(VotelessPeerTest, AnAnswerThatChecksNothingSaysNothingOfTheLog) {
    leader_.recv(2, acknowledges_to(0, 8));
    EXPECT_EQ(progress().no_vote, 8U);
    EXPECT_EQ(progress().next_index, LogIndex(leader_.last()));
}

// The vote comes back with an entry that was appended after the loss and committed by others.
TEST_F(VotelessPeerTest, GetsItsVoteWhenOthersHaveCommittedAnEntry) {
    ASSERT_EQ(leader_.last(), 4U);
    const auto gives = [&] {
        const auto sent = leader_.sent_to<AppendEntries>(2);
        return std::any_of(sent.begin(), sent.end(),
                           [](const AppendEntries& message) { return message.gives_vote == 7; });
    };
    leader_.recv(2, acknowledges_to(4, 7));
    EXPECT_FALSE(gives());
    leader_.acknowledge_all(3);
    leader_.acknowledge_all(4);
    EXPECT_TRUE(gives());
    leader_.propose({"y"});
    leader_.acknowledge_all(3);
    leader_.recv(2, acknowledges_to(5, 7));
    EXPECT_EQ(leader_.commit(), 4U);
    leader_.recv(2, acknowledges_to(5, 0));
    EXPECT_EQ(leader_.commit(), 5U);
}

// The first answer with a vote may be one that acknowledges nothing new. No other one need follow.
TEST_F(VotelessPeerTest, WhatItHasAcknowledgedCountsWithItsVote) {
    leader_.recv(2, acknowledges_to(4, 7));
    leader_.acknowledge_all(3);
    leader_.acknowledge_all(4);
    leader_.propose({"y"});
    leader_.acknowledge_all(3);
    leader_.recv(2, acknowledges_to(5, 7));
    ASSERT_EQ(leader_.commit(), 4U);
    AppendEntriesReply late_rejection = rejects({.term = 2, .rejected = 3});
    late_rejection.epoch = progress().epoch;
    for (const AppendEntriesReply& reply : {acknowledges_to(0, 0), late_rejection}) {
        OneCore leader = leader_;
        leader.recv(2, reply);
        EXPECT_EQ(leader.commit(), 5U) << reply.success;
    }
}

}  // namespace
}  // namespace wavetank
