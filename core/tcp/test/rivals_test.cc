// When the claims of another leader prove a split, and who stops.
#include "core/tcp/rivals.h"

#include <gtest/gtest.h>

#include "core/applications/key_value/kv.h"
#include "core/tcp/greetings.h"

namespace wavetank {
namespace {

const LeaderClaim kEarlierLeader{ServerId(1), Term(1'800'000'000'000'000), 3};
const LeaderClaim kLaterLeader{ServerId(4), Term(1'800'000'000'000'009), 3};

std::optional<Rivals::Split> split_after(const LeaderClaim& theirs, const LeaderClaim& ours,
                                         const std::vector<int>& times) {
    Rivals rivals(seconds(2));
    std::optional<Rivals::Split> split;
    for (const int time : times)
        split = rivals.hear(theirs, ours, false, Instant{} + seconds(time));
    return split;
}

TEST(Rivals, ADeposedLeaderIsNoProof) {
    EXPECT_FALSE(split_after(kEarlierLeader, kLaterLeader, {10, 11, 12, 13}));
    EXPECT_FALSE(split_after(kEarlierLeader, kLaterLeader, {10, 11, 60, 61}));  // it was paused
}

TEST(Rivals, ExactlyOneOfTwoLastingLeadersStops) {
    const std::vector<int> times = {10, 11, 12, 13, 14, 15};
    EXPECT_TRUE(split_after(kEarlierLeader, kLaterLeader, times).value().we_stop);
    EXPECT_FALSE(split_after(kLaterLeader, kEarlierLeader, times).value().we_stop);
    const LeaderClaim alone{ServerId(1), Term(7), 1};
    EXPECT_TRUE(split_after(kLaterLeader, alone, times).value().we_stop);
    EXPECT_FALSE(split_after(alone, kLaterLeader, times).value().we_stop);
}

TEST(Rivals, TheOneThatStaysHasItsProofBeforeTheOtherStops) {
    Rivals stays(seconds(2));
    Rivals stops(seconds(2));
    bool told = false;
    // The one that stays gets its first claim half a second later.
    for (Instant now; !stops.hear(kEarlierLeader, kLaterLeader, false, now);
         now = now + milliseconds(50)) {
        if (now < Instant{} + milliseconds(500)) continue;
        told |= stays.hear(kLaterLeader, kEarlierLeader, false, now).has_value();
    }
    EXPECT_TRUE(told);
}

TEST(Rivals, OneTermIsAProofAtOnce) {
    EXPECT_TRUE(
        split_after({ServerId(2), kLaterLeader.term, 3}, kLaterLeader, {10}).value().we_stop);
}

TEST(Rivals, AGreetingCarriesTheClaim) {
    const Greetings greetings(KvMachine(), [](const std::string&) {});
    EXPECT_FALSE(claim_in(ServerId(4), greetings.ours().back()));
    const LeaderClaim claim = claim_in(ServerId(4), greetings.with(kLaterLeader)).value();
    EXPECT_EQ(claim.term, kLaterLeader.term);
    EXPECT_EQ(claim.voters, 3);
}

}  // namespace
}  // namespace wavetank
