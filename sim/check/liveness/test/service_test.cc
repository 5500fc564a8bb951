// How long clients may wait, and which requests of operators must succeed.
#include "sim/check/liveness/client_limits.h"

#include <gtest/gtest.h>

#include "sim/check/liveness/recovery_time.h"
#include "sim/check/liveness/slow_work.h"
#include "sim/fault/test/fault_world.h"
#include "sim/record/check_reasons.h"
#include "sim/timeline/operator_requests.h"

namespace wavetank {
namespace {

using RunSetup = wavetank::Setup;  // because the test has its own Setup

constexpr Instant kStart = Instant{} + seconds(1);
// Far more than a cluster with default options needs.
constexpr Duration kLong = seconds(60);

TEST(ServiceJudge, NoClientWaitsForeverInTimesOfCalm) {
    ServiceJudge service{service_of(RunSetup())};
    service.on_conditions(true, kStart);
    service.on_invoke(0, kStart);
    EXPECT_FALSE(service.complaint(kStart + recovery_time(RunSetup())));
    EXPECT_TRUE(service.complaint(kStart + kLong));
    service.on_complete(0, true, kStart + seconds(1));
    EXPECT_FALSE(service.complaint(kStart + kLong));
}

TEST(ServiceJudge, AnOperationGivenUpIsNoAnswer) {
    ServiceJudge service{service_of(RunSetup())};
    service.on_conditions(true, kStart);
    for (int64_t i = 0; i < 60; ++i) {
        service.on_invoke(0, kStart + seconds(i));
        service.on_invoke(1, kStart + seconds(i));
        service.on_complete(0, false, kStart + seconds(i + 1));
        service.on_complete(1, true, kStart + seconds(i + 1));
    }
    const auto complaint = service.complaint(kStart + kLong);
    ASSERT_TRUE(complaint);
    EXPECT_EQ(complaint->client, ClientId(1)) << complaint->words;
}

TEST(ServiceJudge, NothingIsPromisedWhileConditionsChange) {
    ServiceJudge service{service_of(RunSetup())};
    service.on_invoke(0, kStart);
    service.on_conditions(false, kStart);
    EXPECT_FALSE(service.complaint(kStart + kLong));
    service.on_conditions(true, kStart + kLong);
    EXPECT_FALSE(service.complaint(kStart + kLong + seconds(1)));
    EXPECT_TRUE(service.complaint(kStart + kLong * 2));
}

TEST(ServiceJudge, ClientsWaitLongerWhileAClockIsSlow) {
    ServiceJudge service{service_of(RunSetup())};
    service.on_invoke(0, kStart);
    service.on_conditions(true, kStart, -990'000);
    EXPECT_FALSE(service.complaint(kStart + kLong));
    EXPECT_TRUE(service.complaint(kStart + kLong * 100));
    service.on_conditions(true, kStart, -999'999);
    EXPECT_FALSE(service.complaint(kStart + kLong * 100));
    service.on_conditions(true, kStart);
    EXPECT_TRUE(service.complaint(kStart + kLong));
}

TEST(ServiceJudge, NothingIsPromisedIfAnswersTakeLongerThanElectionTimeouts) {
    RunSetup setup;
    setup.network.latency.base = setup.options.election_timeout_min / 3;
    ServiceJudge in_time(service_of(setup));
    setup.network.latency.base = setup.options.election_timeout_min / 2;
    ServiceJudge too_late(service_of(setup));
    for (ServiceJudge* service : {&in_time, &too_late}) {
        service->on_conditions(true, kStart);
        service->on_invoke(0, kStart);
    }
    EXPECT_TRUE(in_time.complaint(kStart + kLong));
    EXPECT_FALSE(too_late.complaint(kStart + kLong));
}

TEST(ServiceJudge, LossExcusesOnlyTheWaitThatItCanExplain) {
    for (const bool of_clients : {false, true}) {
        const auto judge_at = [&](uint64_t percent, Duration wait) {
            RunSetup setup;
            setup.links.push_back({ServerId(1), ServerId(2), {}});
            LinkQuality& link = of_clients ? setup.client_network : setup.links[0].quality;
            link.loss = Ratio::of(percent, 100);
            ServiceJudge service{service_of(setup)};
            service.on_conditions(true, kStart);
            service.on_invoke(0, kStart);
            return service.complaint(kStart + wait) ? "fails" : service.unchecked_because();
        };
        EXPECT_EQ(judge_at(30, seconds(5)), "");
        EXPECT_EQ(judge_at(30, kLong), kSlownessExplainsIt);
        EXPECT_EQ(judge_at(30, kLong * 100), "fails");
        EXPECT_EQ(judge_at(1, kLong), "fails");
        EXPECT_EQ(judge_at(100, kLong * 10'000), kSlownessExplainsIt);
    }
}

TEST(SlowWork, AnIdleNarrowLinkExplainsNothing) {
    const auto explains = [](uint64_t bytes_per_second) {
        FaultWorld w{SmallWorld::Setup{.servers = 3}};
        EXPECT_TRUE(w.elect());
        LinkQuality narrow;
        narrow.bytes_per_second = bytes_per_second;
        for (uint32_t from = 0; from < 3; ++from)
            w.world().network().set_standing({from, (from + 1) % 3}, narrow);
        w.run_for(seconds(1));
        SlowWork work(milliseconds(500));
        for (int i = 0; i < 4; ++i) {
            w.run_for(milliseconds(500));
            work.follow(w.world(), w.world().now());
        }
        return w.world().now() < work.explains_until(seconds(1));
    };
    EXPECT_FALSE(explains(100'000));
    EXPECT_TRUE(explains(1'000)) << "even heartbeats fill it";
}

TEST(LeadersCanWin, IfAMajorityMayLead) {
    RunSetup setup;
    setup.servers = 3;
    setup.priorities = {{ServerId(1), 0}};
    EXPECT_TRUE(leaders_can_win(setup));
    setup.priorities.push_back({ServerId(3), 0});
    EXPECT_FALSE(leaders_can_win(setup));
    setup.members = Configuration::Members{.voters = {ServerId(2)}};
    EXPECT_TRUE(leaders_can_win(setup));
}

TEST(ServiceJudge, ARecoveryTakesLongerWithSlowerParts) {
    RunSetup slow;
    slow.network.latency = {.kind = LatencyKind::Constant, .base = milliseconds(50)};
    EXPECT_GE(slowest_round_trip(slow).total(), milliseconds(100));
    EXPECT_GT(recovery_time(slow), recovery_time(RunSetup()));
}

class OperatorRequestsTest : public testing::Test {
 protected:
    void SetUp() override {
        ASSERT_TRUE(w_.elect());
        w_.run_for(milliseconds(200));
    }
    FaultWorld w_{SmallWorld::Setup{.servers = 3}};
    OperatorRequests requests_{w_.world(), w_.faults};
};

TEST_F(OperatorRequestsTest, AreDoneByAHealthyCluster) {
    ASSERT_TRUE(w_.run_until_holds([&] { return requests_.done(); }, seconds(5)))
        << requests_.missing();
    EXPECT_GE(w_.world().counts().transfers_done, 1U);
    EXPECT_GE(w_.world().counts().changes_done, 2U);
    EXPECT_EQ(present_configuration(w_.world()).voters().size(), 3U);
}

TEST_F(OperatorRequestsTest, WhatIsNotDoneIsNamed) {
    const uint32_t leader = *current_leader(w_.world());
    for (uint32_t other = 0; other < 3; ++other) {
        if (other != leader) w_.world().stall_disk(other);
    }
    EXPECT_FALSE(w_.run_until_holds([&] { return requests_.done(); }, seconds(5)));
    EXPECT_EQ(requests_.missing().find("the leadership is not transferred to server"), 0U);
}

}  // namespace
}  // namespace wavetank
