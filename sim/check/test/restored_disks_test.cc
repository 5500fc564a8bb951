// A server with an older disk gives up its vote, and waits until it gets it back.
#include "sim/check/safety/restored_disks.h"

#include <gtest/gtest.h>

namespace wavetank {
namespace {

class RestoredDisks : public testing::Test {
 protected:
    RestoredDisks() { oracle_.on_start(ServerId(2)); }

    // Server 2 answers its leader. True if there is no finding so far.
    bool may_answer(AppendEntries request, AppendEntriesReply reply) {
        request.term = reply.term = Term(3);
        const Input input = Recv{ServerId(1), request};
        Output output;
        output.sends.emplace_back(ServerId(1), reply);
        oracle_.on_step(
            {.server = ServerId(2), .input = &input, .current_term = Term(3), .output = &output});
        return findings_.empty();
    }

    Findings findings_;
    RestoredDiskOracle oracle_{findings_};
};

TEST_F(RestoredDisks, AServerThatLacksAcknowledgedEntriesHasNoVote) {
    const AppendEntries request{.epoch = 1, .acknowledged = LogIndex(5)};
    EXPECT_TRUE(may_answer(request, {.rejected_index = LogIndex(6)}));
    EXPECT_TRUE(may_answer({.acknowledged = LogIndex(5)}, {.rejected_index = LogIndex(5)}));
    EXPECT_FALSE(may_answer(request, {.rejected_index = LogIndex(5)}));
}

TEST_F(RestoredDisks, OnlyALeaderGivesTheVoteBack) {
    EXPECT_TRUE(may_answer({}, {.success = true, .no_vote = 7}));
    EXPECT_TRUE(may_answer({.gives_vote = 7}, {.success = true}));
    EXPECT_TRUE(may_answer({}, {.success = true, .no_vote = 8}));
    EXPECT_FALSE(may_answer({.gives_vote = 7}, {.success = true}));
}

}  // namespace
}  // namespace wavetank
