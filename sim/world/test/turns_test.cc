// Servers with a processor handle all inputs that wait in one turn, and their disks all writes.
#include <gtest/gtest.h>

#include <vector>

#include "sim/world/test/small_world.h"

namespace wavetank {
namespace {

// What the only server does.
class Parts final : public Observer {
 public:
    void on_step(const Observation& now) override {
        if (now.part == StepPart::Held) proposals += now.output->proposed.size();
        if (now.part == StepPart::Drain) proposals_at_drains += now.output->proposed.size();
        if (std::holds_alternative<Written>(*now.input)) ++reports;
    }
    void on_write(ServerId, const Write& write) override {
        entries.push_back(0);
        for (const EntryRange& range : write.append) entries.back() += range.size();
    }

    std::size_t proposals = 0;
    std::size_t proposals_at_drains = 0;
    std::size_t reports = 0;
    std::vector<uint32_t> entries;  // of each write
};

class Turns : public testing::Test {
 protected:
    void SetUp() override {
        small_.world.start_all();
        ASSERT_TRUE(small_.run_until_holds([&] { return small_.has_leader(); }));
        ASSERT_TRUE(small_.open_session(0));
        small_.run_for(milliseconds(20));
        parts_ = Parts();
    }
    static SmallWorld::Setup setup() {
        const auto always = [](Duration span) {
            return Latency{.kind = LatencyKind::Constant, .base = span};
        };
        SmallWorld::Setup setup{.servers = 1};
        setup.client_network.latency = always(microseconds(100));
        setup.disk.write = always(milliseconds(10));
        setup.options.heartbeat_interval = milliseconds(75);
        setup.processor = {.turn = always(milliseconds(1)), .input = microseconds(100)};
        return setup;
    }

    Parts parts_;
    SmallWorld small_{setup(), &parts_};
};

TEST_F(Turns, InputsThatArriveDuringATurnShareTheNextOne) {
    for (int i = 0; i < 6; ++i) small_.put(0);
    ASSERT_TRUE(small_.run_until_holds([&] { return small_.replies.size() == 6; }));
    EXPECT_EQ(parts_.entries, (std::vector<uint32_t>{1, 5}));
    EXPECT_EQ(parts_.proposals, 6U) << "each is seen with its input";
    EXPECT_EQ(parts_.proposals_at_drains, 0U) << "and not again";
}

TEST_F(Turns, ATurnTakesTheTimeOfItsInputs) {
    const Instant sent = small_.world.now();
    for (int i = 0; i < 6; ++i) small_.put(0);
    ASSERT_TRUE(small_.run_until_holds([&] { return parts_.entries.size() == 2; }));
    EXPECT_EQ(small_.world.now() - sent, microseconds(100 + 1100 + 1500));
}

TEST_F(Turns, TheWritesThatWaitAreReportedAsOne) {
    for (int i = 0; i < 4; ++i) {
        small_.put(0);
        small_.run_for(milliseconds(2));
    }
    ASSERT_TRUE(small_.run_until_holds([&] { return small_.replies.size() == 4; }));
    EXPECT_EQ(parts_.entries.size(), 4U);
    EXPECT_EQ(parts_.reports, 2U);
}

TEST_F(Turns, ACrashLosesTheInputsThatWait) {
    small_.put(0);
    small_.run_for(microseconds(500));
    small_.world.crash(0);
    small_.world.start(0);
    small_.run_for(seconds(1));
    EXPECT_EQ(parts_.proposals, 0U);
    EXPECT_TRUE(small_.has_leader());
}

TEST_F(Turns, AnOperatorIsAnsweredAtOnce) {
    small_.put(0);
    small_.run_for(microseconds(500));
    EXPECT_NE(small_.world.admin_requests().answer_to(small_.world.ask(0, RequestKind::Status, "")),
              nullptr);
    EXPECT_EQ(parts_.proposals, 1U) << "in the same turn";
}

}  // namespace
}  // namespace wavetank
