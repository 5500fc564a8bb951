// Servers of other applications, and of earlier releases.
#include "core/tcp/greetings.h"

#include <gtest/gtest.h>

#include <vector>

#include "core/tcp/send_queue.h"

namespace wavetank {
namespace {

TEST(Greetings, AServerOfAnotherApplicationIsIgnoredUntilItIsReplaced) {
    std::vector<std::string> lines;
    const OperatorLog log = [&](const std::string& line) { lines.push_back(line); };
    Greetings ours("chat", log);
    const ServerId other(2);
    EXPECT_TRUE(ours.admit(other, PreVote{}));
    for (int i = 0; i < 2; ++i) EXPECT_FALSE(ours.admit(other, Greetings("files", log).ours()));
    EXPECT_FALSE(ours.admit(other, PreVote{}));
    EXPECT_TRUE(ours.admit(ServerId(3), PreVote{}));
    EXPECT_EQ(lines.size(), 1U);
    ours.admit(other, ours.ours());
    EXPECT_TRUE(ours.admit(other, PreVote{}));
}

TEST(Greetings, NewerFieldsGoOnlyToServersThatHaveGreeted) {
    const auto sent = [](Instant time, bool longer_log, bool greeted) {
        SendQueue queue{SendQueue::Limits{}};
        queue.push(AppendEntries{.term = Term(1), .time = time});
        queue.push(PreVoteReply{.term = Term(1), .longer_log = longer_log});
        std::string out;
        queue.pop_into(out, SIZE_MAX, greeted);
        return out;
    };
    EXPECT_EQ(sent(Instant{5}, true, false), sent(Instant{}, false, true));
    EXPECT_NE(sent(Instant{5}, true, true), sent(Instant{}, false, true));
}

}  // namespace
}  // namespace wavetank
