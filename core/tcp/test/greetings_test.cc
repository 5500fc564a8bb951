// Servers of other applications, and of earlier releases.
#include "core/tcp/greetings.h"

#include <gtest/gtest.h>

#include <vector>

#include "core/application/application.h"
#include "core/applications/key_value/kv.h"
#include "core/tcp/send_queue.h"

namespace wavetank {
namespace {

struct Notes : Application {
    std::string apply(const Command&) override { return ""; }
    void state(Archive&) override {}
    std::vector<std::string> examples() const override { return {"1 put x", "1 take"}; }
};
struct MoreNotes : Notes {
    std::vector<std::string> examples() const override { return {"1 put x", "1 take", "1 drop"}; }
};
struct Seats : Notes {
    std::vector<std::string> examples() const override { return {"1 put x", "1 reserve"}; }
};

bool admits_after(Greetings& ours, const std::vector<Message>& greeting) {
    for (const Message& each : greeting) EXPECT_FALSE(ours.admit(ServerId(2), each));
    return ours.admit(ServerId(2), PreVote{});
}

TEST(Greetings, AServerOfAnotherApplicationIsIgnoredUntilItIsReplaced) {
    std::vector<std::string> lines;
    const OperatorLog log = [&](const std::string& line) { lines.push_back(line); };
    Greetings ours(*make_machine<Notes>(), log);
    EXPECT_TRUE(admits_after(ours, {}));
    EXPECT_FALSE(admits_after(ours, Greetings(KvMachine(), log).ours()));
    const Greetings seats(*make_machine<Seats>(), log);
    EXPECT_FALSE(admits_after(ours, seats.ours()));
    EXPECT_FALSE(admits_after(ours, {seats.with({ServerId(2), Term(1), 3})}));
    EXPECT_TRUE(ours.admit(ServerId(3), PreVote{}));
    EXPECT_EQ(lines.size(), 1U);
    EXPECT_TRUE(admits_after(ours, Greetings(*make_machine<MoreNotes>(), log).ours()));
}

TEST(Greetings, AnEarlierReleaseIsJudgedByItsName) {
    const auto old = [](const char* name) {
        return std::vector<Message>{
            ForwardProposalReply{Term(), digest_of_name(name), true, LogIndex(1)}};
    };
    Greetings notes(*make_machine<MoreNotes>(), [](const std::string&) {});
    Greetings store(KvMachine(), [](const std::string&) {});
    for (const std::string name : {"", "Notes", "wavetank"}) {
        EXPECT_EQ(admits_after(notes, old(name.c_str())), name != "wavetank");
        EXPECT_EQ(admits_after(store, old(name.c_str())), name == "wavetank");
    }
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
