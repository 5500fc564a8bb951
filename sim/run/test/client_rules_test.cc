// Clients that repeat requests, change servers and follow hints correctly, and clients that do not.
#include "sim/check/clients/client_rules.h"

#include <gtest/gtest.h>

#include "sim/check/liveness/client_limits.h"
#include "sim/run/simulation.h"

namespace wavetank {
namespace {

class ClientRulesTest : public testing::Test {
 protected:
    static wavetank::Setup setup() {
        wavetank::Setup setup;
        setup.workload.patient = false;
        setup.workload.request_timeout = milliseconds(100);
        setup.workload.operation_timeout = seconds(1);
        setup.workload.backoff = {.kind = LatencyKind::Constant, .base = milliseconds(10)};
        return setup;
    }
    std::string ask(uint32_t server, int64_t at) {
        ClientRequest request;
        request.request = 7;
        return rules_.on_request(0, ServerId(server), request, at_ms(at)).value_or("");
    }
    // The first command of a request, sent by one of the client's concurrent operations.
    std::string command(uint64_t lane, uint64_t sequence, uint64_t unacknowledged,
                        uint64_t session = 5) {
        ClientRequest request;
        request.request = ++requests_;
        request.kind = RequestKind::Command;
        request.session = SessionId(session);
        request.sequence = sequence;
        request.unacknowledged = unacknowledged;
        return rules_.on_request(lane, ServerId(1), request, at_ms(0)).value_or("");
    }
    void answer(ReplyStatus status, uint32_t leader = 0, int64_t at = 0) {
        rules_.on_reply(0,
                        {.client = ClientId(1),
                         .request = 7,
                         .status = status,
                         .leader = ServerId(leader),
                         .session = {},
                         .body = {}},
                        at_ms(at));
    }
    std::string give_up(int64_t at) {
        return rules_.on_complete(0, false, Instant{}, at_ms(at)).value_or("");
    }
    static Instant at_ms(int64_t at) { return Instant{} + milliseconds(at); }
    uint64_t requests_ = 7;
    ClientRules rules_{client_rules_of(setup())};
};

TEST_F(ClientRulesTest, ASilentServerIsNotAskedAgain) {
    EXPECT_EQ(ask(1, 0), "");
    EXPECT_EQ(ask(2, 100), "");
    EXPECT_EQ(ask(2, 200), "client 1 asks server 2 again, which has not answered");
    answer(ReplyStatus::Busy, 2);
    EXPECT_EQ(ask(2, 210), "");
    answer(ReplyStatus::Busy);
    EXPECT_EQ(ask(2, 220), "client 1 asks server 2 again, which does not lead");
}

TEST_F(ClientRulesTest, AHintIsFollowed) {
    EXPECT_EQ(ask(1, 0), "");
    answer(ReplyStatus::NotLeader, 3);
    EXPECT_EQ(ask(3, 1), "");
    answer(ReplyStatus::NotLeader, 1);
    EXPECT_EQ(ask(2, 2), "client 1 was referred to server 1, but asks server 2");
}

TEST_F(ClientRulesTest, ARequestIsRepeatedInTime) {
    EXPECT_EQ(ask(1, 0), "");
    EXPECT_EQ(ask(2, 110), "");
    EXPECT_EQ(ask(3, 230).find("client 1 repeats request 7 after 120ms"), 0U);
    EXPECT_EQ(ask(1, 330), "");
    EXPECT_EQ(give_up(430).find("client 1 gives up after 430ms"), 0U);
    EXPECT_EQ(ask(2, 950),
              "client 1 repeats request 7 after 620ms; it must do so after 110ms at the latest");
    EXPECT_EQ(give_up(1000), "");
    EXPECT_EQ(give_up(1200).find("client 1 gives up after 1.2s, 250ms after"), 0U);
    answer(ReplyStatus::SessionExpired);
    EXPECT_EQ(give_up(1200), "");
}

TEST_F(ClientRulesTest, WhatIsDecidedIsNotAskedAgain) {
    EXPECT_EQ(ask(1, 0), "");
    answer(ReplyStatus::Refused, 0, 10);
    EXPECT_EQ(ask(1, 20), "client 1 repeats request 7, which already has its final answer");
}

TEST_F(ClientRulesTest, HintsAreNotFollowedInCirclesWithoutAPause) {
    EXPECT_EQ(ask(1, 0), "");
    answer(ReplyStatus::NotLeader, 2, 10);
    EXPECT_EQ(ask(2, 10), "");
    answer(ReplyStatus::NotLeader, 1, 20);
    EXPECT_EQ(ask(1, 20), "client 1 repeats request 7 2 times without a pause");
}

// A pause may be drawn from zero on.
TEST(ClientRules, APauseOfZeroIsAPause) {
    wavetank::Setup setup;
    setup.duration = seconds(1);
    setup.client_network.latency = {.kind = LatencyKind::Constant, .base = milliseconds(1)};
    setup.workload.backoff = {};
    const RunRecord record = run_simulation(setup, 1);
    EXPECT_EQ(record.verdict(), Verdict::Pass)
        << (record.findings.empty() ? "no findings" : record.findings[0].message);
}

TEST_F(ClientRulesTest, CommandsAcknowledgeWhatHasArrived) {
    EXPECT_EQ(command(0, 1, 1), "");
    EXPECT_EQ(command(1, 2, 1), "");
    (void)rules_.on_complete(0, true, at_ms(0), at_ms(0));
    EXPECT_EQ(command(0, 3, 2), "");
    (void)rules_.on_complete(1, true, at_ms(0), at_ms(0));
    EXPECT_EQ(command(1, 4, 2),
              "client 2 asks to keep the replies from command 2 of session 5 on, but it still "
              "waits for those from command 3 on");
    EXPECT_EQ(command(2, 1, 1, 0).find("client 3 names no session in request"), 0U);
}

}  // namespace
}  // namespace wavetank
