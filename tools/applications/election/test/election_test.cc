// Five members in this process, over real TCP connections that can be cut, with their data in
// files.
#include "core/applications/election/election.h"

#include <gtest/gtest.h>

#include <array>
#include <atomic>
#include <filesystem>
#include <thread>

#include "core/storage/sqlite_storage.h"
#include "tools/cluster/ports.h"
#include "tools/relay/control.h"
#include "tools/relay/relay.h"

namespace wavetank {
namespace {

constexpr uint32_t kMembers = 5;
constexpr std::chrono::seconds kPatience(60);  // for a busy machine

class ElectionTest : public testing::Test {
 protected:
    ElectionTest() {
        std::string pattern = testing::TempDir() + "/election_XXXXXX";
        CHECK(::mkdtemp(pattern.data()) != nullptr);
        folder_ = pattern;
        ports_ = free_ports(kMembers).value();
        Relay::Setup relay{.routes = {}, .control = folder_ + "/relay"};
        for (uint32_t from = 1; from <= kMembers; ++from) {
            for (uint32_t to = 1; to <= kMembers; ++to) {
                if (from == to) continue;
                relay.routes.push_back({.link = {ServerId(from), ServerId(to)},
                                        .listen = {host(from, to), ports_[to - 1]},
                                        .target = {"127.0.0.1", ports_[to - 1]}});
            }
        }
        relay_ = Relay::make(relay).value();
        relaying_ = std::thread([this] { relay_->run(); });
    }
    ~ElectionTest() override {
        for (auto& member : members_) member.reset();
        relay_->stop();
        relaying_.join();
        std::filesystem::remove_all(folder_);
    }

    static std::string host(uint32_t from, uint32_t to) {
        return from == to ? "127.0.0.1"
                          : "127.2." + std::to_string(from) + "." + std::to_string(to);
    }
    std::string directory(uint32_t id) const { return folder_ + "/" + std::to_string(id); }
    Election::Setup setup(uint32_t id, bool first) const {
        Election::Setup setup{.id = id, .members = {}, .directory = directory(id), .create = first};
        setup.election_timeout = std::chrono::milliseconds(200);
        for (uint32_t to = 1; to <= kMembers; ++to) {
            setup.members[to] = host(id, to) + ":" + std::to_string(ports_[to - 1]);
        }
        return setup;
    }
    void start(uint32_t id, bool first = true) {
        auto started = Election::start(setup(id, first));
        ASSERT_TRUE(started.ok()) << started.error().message;
        members_[id - 1] = std::move(started.value());
    }
    void start_all(bool first = true) {
        for (uint32_t id = 1; id <= kMembers; ++id) start(id, first);
    }
    Election& member(uint32_t id) { return *members_[id - 1]; }

    // Waits for a leader other than `not_this`. Zero if there is none.
    uint32_t await_leader(uint32_t not_this = 0) {
        const auto end = std::chrono::steady_clock::now() + kPatience;
        while (std::chrono::steady_clock::now() < end) {
            for (uint32_t id = 1; id <= kMembers; ++id) {
                if (id != not_this && members_[id - 1] && member(id).is_leader()) return id;
            }
            std::this_thread::sleep_for(std::chrono::milliseconds(1));
        }
        return 0;
    }
    void cut_off(uint32_t id) {
        Cuts cuts;
        for (uint32_t other = 1; other <= kMembers; ++other) {
            if (other == id) continue;
            cuts[{ServerId(id), ServerId(other)}] = Cut::Drop;
            cuts[{ServerId(other), ServerId(id)}] = Cut::Drop;
        }
        ASSERT_TRUE(tell_relay(folder_ + "/relay", kOrderCut, cuts).ok());
    }
    void heal() { ASSERT_TRUE(tell_relay(folder_ + "/relay", kOrderHeal, {}).ok()); }

    // Two members led at the same time if both say so before and after the same moment.
    bool two_lead() {
        std::array<uint64_t, kMembers> before{};
        for (uint32_t id = 1; id <= kMembers; ++id) {
            const MemberState state = member(id).state();
            before[id - 1] = state.leads ? state.term : 0;
        }
        uint32_t leaders = 0;
        for (uint32_t id = 1; id <= kMembers; ++id) {
            const MemberState state = member(id).state();
            if (state.leads && state.term == before[id - 1]) ++leaders;
        }
        return leaders > 1;
    }

    std::string folder_;
    std::vector<uint16_t> ports_;
    std::unique_ptr<Relay> relay_;
    std::thread relaying_;
    std::array<std::unique_ptr<Election>, kMembers> members_;
};

TEST_F(ElectionTest, APartitionedLeaderStopsBeforeANewOneBegins) {
    start_all();
    std::atomic<bool> done = false;
    std::atomic<uint64_t> twice = 0;
    std::thread watcher([&] {
        while (!done) {
            if (two_lead()) ++twice;
            std::this_thread::sleep_for(std::chrono::milliseconds(1));
        }
    });
    uint32_t leader = await_leader();
    for (int round = 0; round < 3; ++round) {
        const uint64_t term = member(leader).state().term;
        cut_off(leader);
        const uint32_t next = await_leader(leader);
        EXPECT_NE(next, 0U);
        if (next == 0) break;
        EXPECT_GT(member(next).state().term, term);
        heal();
        // The old leader learns who leads now.
        MemberState state = member(leader).state();
        const auto end = std::chrono::steady_clock::now() + kPatience;
        while ((state.leader == 0 || state.term <= term) &&
               std::chrono::steady_clock::now() < end) {
            state = member(leader).await_change(state, kPatience);
        }
        EXPECT_NE(state.leader, 0U);
        EXPECT_GT(state.term, term);
        leader = await_leader();
    }
    done = true;
    watcher.join();
    EXPECT_EQ(twice, 0U);
}

TEST_F(ElectionTest, AMemberCanCutItselfOff) {
    start_all();
    const uint32_t leader = await_leader();
    ASSERT_NE(leader, 0U);
    const uint64_t term = member(leader).state().term;
    member(leader).partition();
    const uint32_t next = await_leader(leader);
    ASSERT_NE(next, 0U);
    EXPECT_FALSE(member(leader).is_leader());
    EXPECT_EQ(member(leader).state().term, term) << "it has not heard of the new leader";
    member(leader).heal();
    MemberState state = member(leader).state();
    const auto end = std::chrono::steady_clock::now() + kPatience;
    while (state.term == term && std::chrono::steady_clock::now() < end) {
        state = member(leader).await_change(state, kPatience);
    }
    EXPECT_GT(state.term, term);
}

TEST_F(ElectionTest, TermAndVoteSurviveARestart) {
    start_all();
    const uint32_t leader = await_leader();
    ASSERT_NE(leader, 0U);
    const uint64_t term = member(leader).state().term;
    // Nobody can win a later election while the others stop.
    for (uint32_t id = 1; id <= kMembers; ++id) cut_off(id);
    for (auto& stopped : members_) stopped.reset();
    heal();
    uint32_t votes = 0;
    std::vector<ServerId> voters;
    for (uint32_t id = 1; id <= kMembers; ++id) voters.push_back(ServerId(id));
    for (const ServerId id : voters) {
        const auto storage = SqliteStorage::open({.directory = directory(id.value()),
                                                  .cluster = 1,
                                                  .server = id,
                                                  .configuration = Configuration::of_voters(voters),
                                                  .vfs = "",
                                                  .opening = SqliteStorage::Opening::OnlyOld});
        ASSERT_TRUE(storage.ok()) << storage.error().message;
        const Result<Recovered> found = storage.value()->recover();
        ASSERT_TRUE(found.ok()) << found.error().message;
        const HardState& state = found.value().hard_state;
        if (state.current_term == Term(term) && state.voted_for == ServerId(leader)) ++votes;
    }
    EXPECT_GE(votes, 3U);

    EXPECT_FALSE(Election::start(setup(1, true)).ok()) << "it is not the first start";
    start_all(false);
    const uint32_t next = await_leader();
    ASSERT_NE(next, 0U);
    EXPECT_GT(member(next).state().term, term);
}

TEST_F(ElectionTest, ThreeOfFiveAreNeeded) {
    start(1);
    start(2);
    const MemberState alone = member(1).await_change({}, std::chrono::seconds(2));
    EXPECT_EQ(alone, MemberState{}) << "no leader, and no new term";
    EXPECT_FALSE(member(2).is_leader());
    start(3);
    const uint32_t leader = await_leader();
    ASSERT_NE(leader, 0U);
    EXPECT_GT(member(leader).time_left().count(), 0);
    member(leader).stop();
    EXPECT_FALSE(member(leader).await_leadership());
    EXPECT_FALSE(member(leader).state().running);
}

TEST_F(ElectionTest, AWrongSetupIsExplained) {
    const auto error_of = [](const Election::Setup& setup) {
        const auto started = Election::start(setup);
        return started.ok() ? "" : started.error().message;
    };
    Election::Setup wrong = setup(1, false);
    EXPECT_NE(error_of(wrong).find("set `create`"), std::string::npos) << error_of(wrong);
    wrong.listen = "0.0.0.0";
    EXPECT_NE(error_of(wrong).find("set `tls`"), std::string::npos) << error_of(wrong);
    wrong.id = 6;
    EXPECT_EQ(error_of(wrong), "id 6 is not one of the members");
}

}  // namespace
}  // namespace wavetank
