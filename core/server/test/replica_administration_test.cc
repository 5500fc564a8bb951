// Requests of operators to a small cluster, and the replies.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/env/administration.h"
#include "core/server/test/small_cluster.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

class ReplicaAdministrationTest : public testing::Test {
 protected:
    void SetUp() override { cluster_.lead(1); }

    ClientReply ask(uint32_t server, RequestKind kind, const std::string& body) {
        auto replies = cluster_.ask(
            server, {.client = ClientId(9), .kind = kind, .body = Payload::copy_of(body)});
        cluster_.run_for(seconds(1));
        for (ClientReply& late : std::exchange(cluster_.environment(server).replies, {})) {
            replies.push_back(std::move(late));
        }
        EXPECT_EQ(replies.size(), 1U);
        return replies.empty() ? ClientReply{} : replies[0];
    }
    ServerStatus status(uint32_t server) {
        const auto read = decode_server_status(ask(server, RequestKind::Status, "").body);
        EXPECT_TRUE(read.has_value());
        return read.value_or(ServerStatus{});
    }
    static std::string wanted(LogIndex expected, const std::vector<uint32_t>& voters) {
        MembersRequest wanted{expected, {}};
        for (const uint32_t id : voters) wanted.members.voters.push_back(ServerId(id));
        return encode(wanted);
    }

    SmallCluster cluster_{{}};
};

TEST_F(ReplicaAdministrationTest, EveryServerTellsHowItIs) {
    const ServerStatus leader = status(1);
    EXPECT_EQ(leader.server, ServerId(1));
    EXPECT_EQ(leader.role, Role::Leader);
    EXPECT_EQ(leader.leader, ServerId(1));
    EXPECT_EQ(leader.commit, leader.last);
    EXPECT_EQ(leader.applied, leader.commit);
    ASSERT_EQ(leader.peers.size(), 2U);
    EXPECT_EQ(leader.peers[0].match, leader.last);
    EXPECT_EQ(leader.configuration.to_string(), "{1,2,3}");

    const ServerStatus follower = status(2);
    EXPECT_EQ(follower.role, Role::Follower);
    EXPECT_EQ(follower.leader, ServerId(1));
    EXPECT_EQ(follower.digest, leader.digest);
    EXPECT_TRUE(follower.peers.empty());
}

TEST_F(ReplicaAdministrationTest, MembersChangeAndTheOperatorHearsOfItsEnd) {
    EXPECT_EQ(ask(1, RequestKind::ChangeMembers, wanted(LogIndex(0), {1, 2})).status,
              ReplyStatus::Ok);
    EXPECT_EQ(status(1).configuration.to_string(), "{1,2}");
}

TEST_F(ReplicaAdministrationTest, ARepeatedChangeIsBusyAndThenDone) {
    const std::string body = wanted(LogIndex(0), {1, 2});
    const ClientRequest request{
        .client = ClientId(9), .kind = RequestKind::ChangeMembers, .body = Payload::copy_of(body)};
    cluster_.cut(2);
    ASSERT_TRUE(cluster_.ask(1, request).empty());
    EXPECT_EQ(cluster_.ask(1, request).at(0).status, ReplyStatus::Busy);
    cluster_.heal();
    cluster_.run_for(seconds(1));
    cluster_.environment(1).replies.clear();  // the first reply is lost
    EXPECT_EQ(ask(1, RequestKind::ChangeMembers, body).status, ReplyStatus::Ok);
}

TEST_F(ReplicaAdministrationTest, WhoLookedAtOlderMembersIsRefused) {
    ASSERT_EQ(ask(1, RequestKind::ChangeMembers, wanted(LogIndex(0), {1, 2})).status,
              ReplyStatus::Ok);
    const ClientReply late = ask(1, RequestKind::ChangeMembers, wanted(LogIndex(0), {1, 3}));
    EXPECT_EQ(late.status, ReplyStatus::Refused);
    EXPECT_THAT(late.body, HasSubstr("have changed since"));
    EXPECT_EQ(status(1).configuration.to_string(), "{1,2}");
}

TEST_F(ReplicaAdministrationTest, OnlyALeaderChangesMembersOrHandsOver) {
    const ClientReply change = ask(2, RequestKind::ChangeMembers, wanted(LogIndex(0), {1, 2}));
    EXPECT_EQ(change.status, ReplyStatus::NotLeader);
    EXPECT_EQ(change.leader, ServerId(1));
    const ClientReply transfer =
        ask(2, RequestKind::Transfer, encode(TransferRequest{ServerId(3)}));
    EXPECT_EQ(transfer.status, ReplyStatus::NotLeader);
}

TEST_F(ReplicaAdministrationTest, TheLeadershipIsHandedOver) {
    const ClientReply reply = ask(1, RequestKind::Transfer, encode(TransferRequest{ServerId(3)}));
    EXPECT_EQ(reply.status, ReplyStatus::Ok);
    EXPECT_EQ(cluster_.raft(3).role(), Role::Leader);
}

TEST_F(ReplicaAdministrationTest, AnyServerTakesASnapshotIfThereIsSomethingNew) {
    EXPECT_EQ(status(2).snapshot, LogIndex());
    EXPECT_EQ(ask(2, RequestKind::TakeSnapshot, "").status, ReplyStatus::Ok);
    EXPECT_EQ(status(2).snapshot, status(2).applied);
    const ClientReply again = ask(2, RequestKind::TakeSnapshot, "");
    EXPECT_EQ(again.status, ReplyStatus::Refused);
    EXPECT_THAT(again.body, HasSubstr("nothing new"));
}

TEST_F(ReplicaAdministrationTest, ASnapshotThatDoesNotFitIsRefused) {
    cluster_.environment(2).room = 4 << 20;  // just enough for a snapshot of no bytes
    const ClientReply reply = ask(2, RequestKind::TakeSnapshot, "");
    EXPECT_EQ(reply.status, ReplyStatus::Refused);
    EXPECT_THAT(reply.body, HasSubstr("too full for a snapshot"));
    EXPECT_EQ(status(2).snapshot, LogIndex());
}

TEST_F(ReplicaAdministrationTest, WhatIsNotPossibleIsRefusedInWords) {
    const ClientReply to_itself =
        ask(1, RequestKind::Transfer, encode(TransferRequest{ServerId(1)}));
    EXPECT_EQ(to_itself.status, ReplyStatus::Refused);
    EXPECT_THAT(to_itself.body, HasSubstr("is already the leader"));
    EXPECT_EQ(ask(1, RequestKind::Transfer, "?").status, ReplyStatus::Refused);
    const ClientReply nobody = ask(1, RequestKind::ChangeMembers, wanted(LogIndex(0), {}));
    EXPECT_EQ(nobody.status, ReplyStatus::Refused);
    EXPECT_THAT(nobody.body, HasSubstr("not valid"));
}

}  // namespace
}  // namespace wavetank
