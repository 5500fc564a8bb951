// Random membership changes: every kind happens, within its limits, and the cluster continues to
// work.
#include "sim/fault/membership_changes.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "sim/fault/test/fault_world.h"

namespace wavetank {
namespace {

std::size_t differ(const std::vector<ServerId>& a, const std::vector<ServerId>& b) {
    return static_cast<std::size_t>(std::count_if(a.begin(), a.end(), [&](ServerId id) {
        return std::find(b.begin(), b.end(), id) == b.end();
    }));
}

// "voter +1 -1": what has changed in the members.
std::string change_in_words(const Configuration& before, const Configuration& after) {
    const std::size_t joined = differ(after.all(), before.all());
    const std::size_t left = differ(before.all(), after.all());
    if (joined > 0 && left > 0) return "replaced";
    if (left > 0) return "removed";
    if (joined > 0) {
        return after.learners().size() > before.learners().size() ? "learner added" : "voter added";
    }
    return after.voters().size() < before.voters().size() ? "demoted" : "promoted";
}

class Wipes final : public Observer {
 public:
    void on_wiped(ServerId) override { ++count; }
    int count = 0;
};

struct Life {
    std::set<std::string> changes;
    std::size_t fewest_voters = 99;
    std::size_t most_voters = 0;
    int wipes = 0;
    uint64_t done = 0;
};

// A cluster with two membership changes a second for two minutes.
Life live(NemesisSetup setup, uint64_t seed) {
    Wipes wipes;
    FaultWorld w(SmallWorld::Setup{.servers = 7, .members = 3, .seed = seed}, &wipes);
    EXPECT_TRUE(w.elect());
    MembershipChanges changes(w.world(), w.faults, setup);
    Life life;
    for (int i = 0; i < 240; ++i) {
        const Configuration before = present_configuration(w.world());
        if (changes.strike(std::vector<bool>(7, true))) {
            life.changes.insert(change_in_words(before, *changes.accepted()));
            life.fewest_voters = std::min(life.fewest_voters, changes.accepted()->voters().size());
            life.most_voters = std::max(life.most_voters, changes.accepted()->voters().size());
        }
        w.run_for(milliseconds(500));
    }
    EXPECT_TRUE(w.elect()) << "seed " << seed;
    life.done = w.world().counts().changes_done;
    life.wipes = wipes.count;
    return life;
}

TEST(MembershipChanges, EveryKindOfChangeHappens) {
    NemesisSetup setup;
    setup.voters_min = 2;
    for (uint64_t seed = 1; seed <= 3; ++seed) {
        const Life life = live(setup, seed);
        EXPECT_EQ(life.changes, (std::set<std::string>{"voter added", "learner added", "removed",
                                                       "replaced", "demoted", "promoted"}))
            << "seed " << seed;
        EXPECT_GE(life.fewest_voters, 2U);
        EXPECT_GE(life.most_voters, 4U);
        EXPECT_GT(life.wipes, 10) << "seed " << seed;
        EXPECT_GT(life.done, 150U) << "seed " << seed;
    }
}

TEST(MembershipChanges, KeepsWithinItsBounds) {
    NemesisSetup setup;
    setup.voters_min = 3;
    const Life life = live(setup, 5);
    EXPECT_EQ(life.fewest_voters, 3U);
    setup.voters_min = 1;
    EXPECT_EQ(live(setup, 5).fewest_voters, 1U);
}

TEST(MembershipChanges, NothingIsAskedWhereNobodyLeads) {
    FaultWorld w(SmallWorld::Setup{.servers = 5, .members = 3});
    MembershipChanges changes(w.world(), w.faults, NemesisSetup{});
    EXPECT_FALSE(changes.strike(std::vector<bool>(5, true)));
    EXPECT_FALSE(changes.accepted());
    ASSERT_TRUE(w.elect());
    EXPECT_TRUE(changes.strike(std::vector<bool>(5, true)));
    EXPECT_TRUE(changes.accepted());
}

// Only two of three voters work, so neither may be removed, and a new voter must work.
TEST(MembershipChanges, AMajorityOfTheNewMembersMustWork) {
    NemesisSetup setup;
    setup.keep_majority_running = true;
    int accepted = 0;
    for (uint64_t seed = 1; seed <= 60; ++seed) {
        FaultWorld w(SmallWorld::Setup{.servers = 5, .members = 3, .seed = seed});
        ASSERT_TRUE(w.elect());
        std::vector<bool> working(5, true);
        working[(*current_leader(w.world()) + 1) % 3] = false;
        MembershipChanges changes(w.world(), w.faults, setup);
        if (!changes.strike(working)) continue;
        ++accepted;
        EXPECT_TRUE(majority_among(*changes.accepted(), working)) << "seed " << seed;
    }
    EXPECT_GT(accepted, 20);
    EXPECT_LT(accepted, 60);
}

}  // namespace
}  // namespace wavetank
