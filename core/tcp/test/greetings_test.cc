// Servers of other applications.
#include "core/tcp/greetings.h"

#include <gtest/gtest.h>

#include <vector>

#include "core/application/application.h"
#include "core/applications/key_value/kv.h"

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

}  // namespace
}  // namespace wavetank
