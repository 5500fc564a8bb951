// What a new cluster of real servers may have lost, and what it must have kept.
#include <gtest/gtest.h>

#include "sim/check/clients/lineage.h"

namespace wavetank {
namespace {

class RealLineageTest : public testing::Test {
 protected:
    static Instant second(int64_t number) { return Instant() + seconds(number); }
    void write(uint64_t sequence, int64_t ended, OperationOutcome outcome = OperationOutcome::Ok) {
        const std::size_t place =
            history_.invoke(ClientId(1), sequence, {Call::Kind::Command, "x"}, second(ended - 1));
        history_.name(place, SessionId(1), sequence);
        history_.complete(place, outcome, "", second(ended));
    }
    // It has only this command.
    void begin_cluster(uint64_t kept, int64_t complete_until, int64_t now) {
        const auto lacks = [kept](SessionId, uint64_t sequence) { return sequence != kept; };
        lineage_.on_new_real_cluster({.complete_until = second(complete_until), .lacks = lacks},
                                     history_.operations(), second(now));
    }
    bool is_owed(std::size_t place) const {
        return !lineage_.is_lost(place) && !lineage_.may_be_lost(history_.operations()[place]);
    }
    History history_;
    Lineage lineage_;
};

TEST_F(RealLineageTest, AnEarlierAnswerIsOwedWhateverTheNewStateSays) {
    write(1, 2);
    write(2, 4);
    write(3, 6);
    begin_cluster(2, 3, 7);
    EXPECT_TRUE(is_owed(0));
    EXPECT_FALSE(is_owed(1) || lineage_.is_lost(1));
    EXPECT_TRUE(lineage_.is_lost(2));
}

TEST_F(RealLineageTest, TheSessionsOfALaterClusterSayNothingOfAnEarlierOne) {
    write(1, 2, OperationOutcome::Info);
    begin_cluster(1, 3, 4);
    write(2, 6, OperationOutcome::Info);
    begin_cluster(3, 7, 8);
    EXPECT_FALSE(lineage_.is_lost(0));
    EXPECT_TRUE(lineage_.is_lost(1));
}

}  // namespace
}  // namespace wavetank
