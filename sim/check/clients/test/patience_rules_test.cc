#include "sim/check/clients/patience_rules.h"

#include <gtest/gtest.h>

namespace wavetank {
namespace {

class PatienceRulesTest : public testing::Test {
 protected:
    static Instant at(int64_t millis) { return Instant() + milliseconds(millis); }
    void SetUp() override { ASSERT_FALSE(rules_.on_request({1, 0}, ServerId(1), 7, at(0))); }
    void hears(uint32_t leader, int64_t millis, uint32_t process = 1) {
        const ClientReply status{.client = ClientId(9), .leader = ServerId(leader)};
        rules_.on_heard(process, ServerId(1), status, at(millis));
    }
    bool may_repeat(int64_t millis) const {
        return !PatienceRules(rules_).on_request({1, 0}, ServerId(2), 7, at(millis));
    }
    PatienceRules rules_{milliseconds(100)};
};

TEST_F(PatienceRulesTest, ARequestStaysWhileItsServerLeads) {
    hears(1, 90);
    EXPECT_FALSE(may_repeat(189));
    EXPECT_TRUE(may_repeat(190));
    hears(2, 120);
    EXPECT_TRUE(may_repeat(120));
}

TEST_F(PatienceRulesTest, ASilentServerMustBeLeft) {
    hears(1, 150, 2);
    hears(2, 150);
    EXPECT_TRUE(may_repeat(200));
    EXPECT_FALSE(may_repeat(201));
}

TEST_F(PatienceRulesTest, ARefusedRequestMayBeRepeated) {
    hears(1, 10);
    rules_.on_reply(0, {.request = 7, .status = ReplyStatus::Busy});
    EXPECT_TRUE(may_repeat(20));
}

}  // namespace
}  // namespace wavetank
