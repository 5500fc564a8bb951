// The simulated operator gives a library only the orders that it supports, and takes no disk that
// it may still need.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/fault/membership_changes.h"
#include "sim/fault/test/fault_world.h"
#include "sim/hosting/library/library_server.h"

namespace wavetank {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Pair;

// Servers that show what the test says, and answer no order.
struct Stage {
    std::map<uint32_t, wt_state> shows;
    std::vector<uint32_t> first_members;  // host->servers at each start
    std::vector<std::pair<int, uint32_t>> orders;
    bool syncs = false;  // in each event
    int unsupported = 0;
    uint64_t learners = 0;
};
Stage stage;

class LibraryMembersTest : public testing::Test {
 protected:
    // Server 1 leads.
    void begin(uint32_t members, int unsupported = 0) {
        stage = {.shows = {{1, {.term = 1, .role = WT_LEADER}}}, .unsupported = unsupported};
        library_.create = [](wt_host* host) -> void* {
            stage.first_members.push_back(host->servers);
            return host;
        };
        library_.look = [](void* host, wt_state* state) {
            *state = stage.shows[static_cast<wt_host*>(host)->id];
        };
        library_.order = [](void* host, uint64_t, int order, uint32_t who) {
            if (order != WT_SNAPSHOT) stage.orders.emplace_back(order, who);
            if (stage.syncs) wt_sync(static_cast<wt_host*>(host));
        };
        library_.unsupported_orders = [] { return stage.unsupported; };
        WorldSetup setup = SmallWorld::world_setup({.servers = 4, .members = members});
        const Node::MakeServer servers = library_servers({&library_, &library_});
        for (Node::Setup& node : setup.nodes) node.server = servers;
        world_.emplace(setup, 1, nullptr, nullptr);
        agenda_.emplace(*world_);
        faults_.emplace(*world_, *agenda_);
        world_->start_all();
    }
    // The server has an event, and shows that these voters are committed.
    void show(uint32_t server, uint64_t voters, uint64_t index) {
        wt_state& state = stage.shows[server];
        state.voters = voters;
        state.voters_index = state.commit = state.applied = state.last = index;
        world_->take_snapshot(server - 1);
        while (world_->step().any) {
        }
    }
    bool ask_for(const std::vector<uint32_t>& voters) {
        return faults_->ask_for(Configuration::Members{.voters = only(voters).servers});
    }
    bool may_lose(uint32_t server) const { return faults_->health().may_lose(server - 1); }

    SystemLibrary library_;
    std::optional<World> world_;
    std::optional<Agenda> agenda_;
    std::optional<Faults> faults_;
};

TEST_F(LibraryMembersTest, AServerThatWaitsKnowsTheFirstMembers) {
    begin(3);
    EXPECT_THAT(stage.first_members, ElementsAre(3, 3, 3, 3));
}

TEST_F(LibraryMembersTest, OldMembersCountUntilEachServerHasSyncedAfterTheChange) {
    begin(2);
    for (const uint32_t server : {1U, 3U}) show(server, 0b111, 5);
    stage.syncs = true;
    for (const uint32_t server : {1U, 3U}) show(server, 0b111, 5);
    EXPECT_FALSE(may_lose(1)) << "server 2 does not know of server 3";
    show(2, 0b111, 5);
    EXPECT_FALSE(may_lose(1)) << "server 2 may forget it";
    EXPECT_TRUE(may_lose(3));
    show(2, 0b111, 5);
    EXPECT_TRUE(may_lose(1));
}

TEST_F(LibraryMembersTest, AnOpenOrderCountsUntilALaterLeaderHasGoneOn) {
    begin(3);
    ASSERT_TRUE(ask_for({1, 2}));
    stage.shows[1].role = WT_FOLLOWER;
    show(1, 0b111, 0);
    stage.shows[2] = {.term = 2, .role = WT_LEADER};
    show(2, 0b111, 0);
    EXPECT_FALSE(may_lose(1)) << "the new leader may have the entry that removes server 3";
    show(2, 0b111, 1);
    EXPECT_TRUE(may_lose(1));
}

TEST_F(LibraryMembersTest, AnOpenOrderNeedsTheOldAndTheNewMajority) {
    for (const uint64_t shown : {0b111U, 0b11U}) {
        begin(3);
        const auto suffices = [&](const std::vector<bool>& working) {
            return surely_majority_among(*world_, present_configuration(*world_), working);
        };
        EXPECT_TRUE(suffices({true, false, true, false}));
        ASSERT_TRUE(ask_for({1, 2}));
        show(1, shown, 5);
        EXPECT_FALSE(suffices({true, false, true, false}));
        EXPECT_TRUE(suffices({true, true, false, false}));
    }
    begin(4);
    ASSERT_TRUE(ask_for({1, 2, 3}));
    show(1, 0b111, 5);
    EXPECT_FALSE(
        surely_majority_among(*world_, present_configuration(*world_), {true, true, false, false}));
}

TEST_F(LibraryMembersTest, OnlyAnAdditionWithARemovalHasHalves) {
    begin(3);
    const std::vector<ServerId> all = only({1, 2, 3, 4}).servers;
    ASSERT_TRUE(ask_for({1, 2, 3, 4}));
    EXPECT_TRUE(world_->member_history().halves_of(all).empty());
    ASSERT_TRUE(ask_for({1, 2}));
    EXPECT_THAT(world_->member_history().halves_of(all),
                ElementsAre(only({1, 2, 3}).servers, only({1, 2, 4}).servers));
}

TEST_F(LibraryMembersTest, ALibraryWithoutDemotionIsAskedForNone) {
    library_.learners = [](void*) { return stage.learners; };
    begin(3, WT_NO_DEMOTION);
    MembershipChanges changes(*world_, *faults_, {});
    for (int i = 0; i < 100; ++i) changes.strike(std::vector<bool>(4, true));
    EXPECT_THAT(stage.orders, testing::Contains(Pair(WT_ADD_LEARNER, 4)));
    EXPECT_THAT(stage.orders,
                testing::Not(testing::Contains(Pair(WT_ADD_LEARNER, testing::Lt(4U)))));
    faults_->carry_out(
        ChangeMembership{.set = Configuration::Members{.voters = only({1, 2}).servers,
                                                       .learners = only({3}).servers}});
    EXPECT_EQ(faults_->unsupported(), "the demotion of server 3 to a learner");
}

TEST_F(LibraryMembersTest, OpenOrdersNeverRemoveAllVoters) {
    begin(2);
    EXPECT_TRUE(ask_for({1}));
    EXPECT_FALSE(ask_for({2}));
    EXPECT_THAT(stage.orders, ElementsAre(Pair(WT_REMOVE, 2)));
    EXPECT_THAT(faults_->requests().why_not(RequestKind::ChangeMembers, true).value().words,
                HasSubstr("it would leave no voter"));
}

TEST_F(LibraryMembersTest, TheFirstMembersInTheLogAreNoChange) {
    begin(2);
    show(1, 0b1, 1);
    show(1, 0b11, 2);
    EXPECT_EQ(world_->counts().changes_done, 0U);
    ASSERT_TRUE(ask_for({1}));
    show(1, 0b1, 5);
    EXPECT_EQ(world_->counts().changes_done, 1U);
}

TEST_F(LibraryMembersTest, AnAnsweredOrderCountsUntilAWholeStateIsShown) {
    begin(2);
    library_.order = [](void* server, uint64_t request, int order, uint32_t) {
        auto* host = static_cast<wt_host*>(server);
        if (order == WT_REMOVE) host->reply(host, request, {});
    };
    stage.shows[1].role += WT_HALF_CHANGED;
    ASSERT_TRUE(ask_for({1}));
    show(1, 0b1, 5);
    EXPECT_FALSE(ask_for({2})) << "the last whole state still has both voters";
    stage.shows[1].role = WT_LEADER;
    show(1, 0b1, 5);
    EXPECT_FALSE(world_->member_history().has_open_changes());
}

TEST_F(LibraryMembersTest, RandomOrdersTogetherLeaveEnoughVoters) {
    begin(4);
    MembershipChanges changes(*world_, *faults_, {.voters_min = 2});
    for (int i = 0; i < 100; ++i) changes.strike(std::vector<bool>(4, true));
    EXPECT_EQ(world_->member_history().staying(only({1, 2, 3, 4}).servers).size(), 2U);
}

TEST_F(LibraryMembersTest, AnOldIdReturnsOnlyIfTheLibrarySupportsThat) {
    for (const bool supported : {true, false}) {
        begin(3, supported ? 0 : WT_NO_OLD_IDS);
        ASSERT_TRUE(ask_for({1, 2}));
        show(1, 0b11, 5);
        EXPECT_TRUE(ask_for({1, 2, 4}));
        faults_->carry_out(ChangeMembership{.add = only({3})});
        EXPECT_EQ(stage.orders.size(), supported ? 3U : 2U);
        EXPECT_EQ(faults_->unsupported(),
                  supported ? "" : "adding server 3 again after its removal");
    }
}

TEST_F(LibraryMembersTest, AReplacementIsANewServerIfOneWaits) {
    begin(2);
    show(1, 0b111, 5);
    ASSERT_TRUE(ask_for({1, 2}));
    show(1, 0b11, 6);
    faults_->carry_out(ReplaceServer{.target = only({2})});
    stage.shows[1].voters = 0b1;
    stage.shows[1].voters_index = stage.shows[1].commit = 7;
    stage.shows[1].applied = stage.shows[1].last = 7;
    world_->take_snapshot(0);
    for (int i = 0; i < 200; ++i) {
        const World::Stepped stepped = world_->step();
        if (stepped.control) agenda_->run(stepped.subject);
    }
    EXPECT_THAT(stage.orders, testing::Contains(Pair(WT_ADD, 4)));
    EXPECT_THAT(stage.orders, testing::Not(testing::Contains(Pair(WT_ADD, 3))));
}

TEST_F(LibraryMembersTest, ALeaderThatCannotRemoveItselfIsNotAskedTo) {
    begin(3, WT_NO_LEADER_REMOVAL);
    MembershipChanges changes(*world_, *faults_, {});
    for (int i = 0; i < 100; ++i) changes.strike(std::vector<bool>(4, true));
    EXPECT_THAT(stage.orders, testing::Contains(Pair(WT_REMOVE, 2)));
    EXPECT_THAT(stage.orders, testing::Not(testing::Contains(Pair(WT_REMOVE, 1))));
    EXPECT_EQ(faults_->unsupported(), "");
    faults_->carry_out(ChangeMembership{.remove = only({1})});
    EXPECT_THAT(faults_->unsupported(), HasSubstr("the removal of the leader"));
}

TEST_F(LibraryMembersTest, LearnersAreAddedPromotedDemotedAndRemoved) {
    library_.learners = [](void*) { return stage.learners; };
    begin(3);
    faults_->carry_out(ChangeMembership{.add = only({4}), .as = MemberKind::Learner});
    stage.learners = 0b1000;
    show(1, 0b111, 5);
    EXPECT_THAT(world_->committed_configuration().configuration.learners(),
                ElementsAre(ServerId(4)));
    faults_->carry_out(ChangeMembership{.add = only({4})});
    faults_->ask_for(
        Configuration::Members{.voters = only({1, 2}).servers, .learners = only({3, 4}).servers});
    faults_->carry_out(ChangeMembership{.remove = only({4})});
    EXPECT_THAT(stage.orders, ElementsAre(Pair(WT_ADD_LEARNER, 4), Pair(WT_ADD, 4),
                                          Pair(WT_ADD_LEARNER, 3), Pair(WT_REMOVE, 4)));
    EXPECT_FALSE(world_->member_history().was_ordered_out(ServerId(3)));
}

TEST_F(LibraryMembersTest, AServerThatWasOrderedOutGetsNoOtherRole) {
    library_.learners = [](void*) { return stage.learners; };
    begin(3, WT_NO_OLD_IDS);
    stage.learners = 0b1000;
    show(1, 0b111, 5);
    faults_->carry_out(ChangeMembership{.remove = only({4})});
    EXPECT_FALSE(ask_for({1, 2, 3, 4}));
    faults_->carry_out(ChangeMembership{.remove = only({3})});
    EXPECT_FALSE(faults_->ask_for(
        Configuration::Members{.voters = only({1, 2}).servers, .learners = only({3, 4}).servers}));
    EXPECT_THAT(stage.orders, ElementsAre(Pair(WT_REMOVE, 4), Pair(WT_REMOVE, 3)));
}

TEST_F(LibraryMembersTest, RandomOrdersHaveLearnersOnlyIfTheLibraryHasThem) {
    for (const bool has_them : {false, true}) {
        if (has_them) library_.learners = [](void*) { return stage.learners; };
        begin(3);
        MembershipChanges changes(*world_, *faults_, {});
        for (int i = 0; i < 100; ++i) changes.strike(std::vector<bool>(4, true));
        EXPECT_EQ(std::ranges::count(stage.orders, std::pair<int, uint32_t>(WT_ADD_LEARNER, 4)) > 0,
                  has_them);
    }
}

TEST_F(LibraryMembersTest, NoLeaderIsPossibleIfOnlyANonVoterHasTheLongestLog) {
    begin(3);
    stage.shows[1].role = WT_FOLLOWER;
    for (const uint32_t server : {1U, 2U, 3U}) show(server, 0b1111, 5);
    world_->crash(0);
    show(4, 0b111, 5);
    EXPECT_TRUE(a_leader_is_possible(*world_));
    show(4, 0b111, 6);
    EXPECT_FALSE(a_leader_is_possible(*world_));
}

TEST_F(LibraryMembersTest, FaultsCanAimAtVotesVotersAndShorterLogs) {
    begin(3);
    std::vector<std::string> states;
    world_->pair_coverage().set_listener(
        [&](uint32_t, const char* it) { states.emplace_back(it); });
    stage.shows[2].term = 1;
    show(2, 0b111, 5);
    stage.shows[2].vote = 1;
    show(2, 0b11, 4);
    EXPECT_THAT(states,
                ElementsAre(HasSubstr("votes"), HasSubstr("voters"), HasSubstr("shortens")));
}

TEST_F(LibraryMembersTest, ALeaderThatStoresALaterTermDoesNotWinIt) {
    begin(3);
    library_.order = [](void* host, uint64_t, int, uint32_t) {
        stage.shows[1].term = 2;
        wt_sync_later(static_cast<wt_host*>(host), 1);
    };
    library_.synced = [](void*, uint64_t) { stage.shows[1].role = WT_FOLLOWER; };
    show(1, 0b111, 5);
    EXPECT_EQ(world_->counts().elections_won, 1U);
}

}  // namespace
}  // namespace wavetank
