// Many or slow connections do not lock out other clients.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <future>

#include "core/http/test/gateway_cluster.h"
#include "core/http/test/open_metrics_reader.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

constexpr const char* kHalfARequest = "PUT /v1/kv/k HTTP/1.1\r\nHost: localhost\r\n";

std::string sample(HttpCaller& caller, const std::string& series) {
    OpenMetricsReader reader;
    EXPECT_EQ(reader.read(caller.call("GET", "/metrics").body), "");
    return reader.samples().at(series);
}

TEST(HttpFloodTest, IdleConnectionsGiveWayToNewOnes) {
    GatewayCluster cluster(1);
    cluster.setup.limits.connections_max = 256;
    cluster.open();
    std::deque<HttpCaller> idle;
    for (int i = 0; i < 300; ++i) idle.emplace_back(cluster.gateway->port());
    HttpCaller caller = cluster.caller();
    EXPECT_EQ(caller.call("PUT", "/v1/kv/k", "v").status, 200U);
    EXPECT_TRUE(idle.front().closed()) << "the one that was idle for longest";
    EXPECT_EQ(idle.back().call("GET", "/v1/kv/k?raw").body, "v");
}

TEST(HttpFloodTest, SlowConnectionsGiveWayAfterAWhile) {
    GatewayCluster cluster(1);
    cluster.setup.limits.connections_max = 4;
    cluster.setup.limits.patience = Duration{};
    cluster.open();
    std::deque<HttpCaller> slow;
    for (int i = 0; i < 20; ++i) {
        slow.emplace_back(cluster.gateway->port());
        slow.back().send(kHalfARequest);
        if (i % 2 == 0) slow.back().send("Content-Length: 9\r\n\r\nv");
    }
    HttpCaller caller = cluster.caller();
    EXPECT_EQ(caller.call("PUT", "/v1/kv/k", "v").status, 200U);
}

// Some connections are closed just when their request has arrived.
TEST(HttpFloodTest, ConnectionsMayGiveWayAtAnyMoment) {
    GatewayCluster cluster(1);
    cluster.setup.limits.connections_max = 4;
    cluster.setup.limits.patience = Duration{};
    cluster.open();
    const auto knock = [&] {
        for (int i = 0; i < 200; ++i) {
            HttpCaller caller = cluster.caller();
            for (int again = 0; again < 3; ++again) caller.call("GET", "/v1/kv/k");
        }
    };
    std::vector<std::future<void>> knocking;
    for (int i = 0; i < 8; ++i) knocking.push_back(std::async(std::launch::async, knock));
    for (auto& each : knocking) each.get();
    EXPECT_EQ(cluster.caller().call("PUT", "/v1/kv/k", "v").status, 200U);
}

TEST(HttpFloodTest, AClientThatTakesNoAnswersIsEnded) {
    GatewayCluster cluster(1);
    cluster.setup.limits.request_timeout = milliseconds(500);
    cluster.open();
    HttpCaller caller = cluster.caller();
    ASSERT_EQ(caller.call("PUT", "/v1/kv/k", std::string(1 << 20, 'v')).status, 200U);
    HttpCaller slow = cluster.caller();
    for (int i = 0; i < 64; ++i) slow.send("GET /v1/kv/k?raw HTTP/1.1\r\nHost: localhost\r\n\r\n");
    while (sample(caller, "wavetank_http_connections_open") != "1") {
    }
}

// All connections are in the middle of a request, and none of them may be closed yet.
TEST(HttpFloodTest, WhereThereIsNoPlaceAProbeIsAnswered) {
    GatewayCluster cluster(1);
    cluster.setup.limits.connections_max = 4;
    cluster.setup.limits.patience = seconds(30);
    cluster.open();
    std::deque<HttpCaller> slow;
    for (uint8_t host = 1; host <= 4; ++host) {
        slow.emplace_back(cluster.gateway->port(), host);
        slow.back().send(std::string(kHalfARequest) +
                         "Expect: 100-continue\r\nContent-Length: 9\r\n\r\n");
        EXPECT_EQ(slow.back().hear(true).status, 100U);
    }
    HttpCaller caller = cluster.caller(9);
    const auto said = caller.call("PUT", "/v1/kv/k", "v");
    EXPECT_EQ(said.status, 503U);
    EXPECT_EQ(said.error(), "too many connections; nothing was done");
    EXPECT_EQ(said.field("Retry-After"), "1");
    EXPECT_EQ(cluster.caller(9).call("GET", "/livez").status, 200U);
}

TEST(HttpFloodTest, SlowBodiesDoNotLockOutAProbe) {
    GatewayCluster cluster(1);
    cluster.setup.limits.connections_max = 4;
    cluster.setup.limits.patience = seconds(30);
    cluster.open();
    std::deque<HttpCaller> slow;
    for (int i = 0; i < 100; ++i) {
        slow.emplace_back(cluster.gateway->port(), static_cast<uint8_t>(1 + i % 4));
        slow.back().send(std::string(kHalfARequest) +
                         "Expect: 100-continue\r\nContent-Length: 9\r\n\r\n");
        ASSERT_EQ(slow.back().hear(true).status, 100U);
    }
    EXPECT_EQ(cluster.caller().call("GET", "/livez").status, 200U);
}

// There is room for many connections, but not for as many bodies.
TEST(HttpFloodTest, FewRequestsMayHaveABody) {
    GatewayCluster cluster(1);
    cluster.setup.limits.exchanges_max = 4;
    cluster.setup.limits.patience = seconds(600);
    cluster.open();
    std::deque<HttpCaller> slow;
    for (const unsigned status : {100U, 100U, 100U, 503U}) {
        slow.emplace_back(cluster.gateway->port());
        slow.back().send(std::string(kHalfARequest) +
                         "Expect: 100-continue\r\nContent-Length: 9\r\n\r\n");
        EXPECT_EQ(slow.back().hear(true).status, status);
    }
    EXPECT_EQ(cluster.caller().call("GET", "/livez").status, 200U);
    EXPECT_EQ(cluster.caller(2).call("PUT", "/v1/kv/k", "v").status, 200U);
}

TEST(HttpFloodTest, OneAddressDoesNotGetAllConnections) {
    GatewayCluster cluster(1);
    cluster.setup.limits.connections_max = 8;
    cluster.open();
    HttpCaller other = cluster.caller(2);
    EXPECT_EQ(other.call("PUT", "/v1/kv/k", "v").status, 200U);
    std::deque<HttpCaller> flood;
    for (int i = 0; i < 50; ++i) {
        flood.emplace_back(cluster.gateway->port());
        EXPECT_EQ(flood.back().call("GET", "/livez").status, 200U);
    }
    EXPECT_EQ(other.call("GET", "/v1/kv/k?raw").body, "v") << "it was idle for longest";
}

TEST(HttpFloodTest, OneAddressDoesNotKeepAllLanesBusy) {
    GatewayCluster cluster(3);
    EXPECT_NE(cluster.cluster.await_leader(), 0U);
    EXPECT_TRUE(cluster.cluster.stop(2).ok());
    EXPECT_TRUE(cluster.cluster.stop(3).ok());
    cluster.setup.lanes.data = 4;
    cluster.setup.lanes.operation_timeout = seconds(60);
    cluster.setup.drain_timeout = milliseconds(20);
    cluster.open();
    HttpCaller watch = cluster.caller();
    const std::string in_progress = "wavetank_http_requests_in_progress";
    std::deque<HttpCaller> flood;
    const std::string put = std::string(kHalfARequest) + "Content-Length: 0\r\n\r\n";
    for (int i = 0; i < 3; ++i) {
        flood.emplace_back(cluster.gateway->port());
        flood.back().send(put);
    }
    while (sample(watch, in_progress) != "4") {
    }
    const auto refused = watch.call("PUT", "/v1/kv/k", "v");
    EXPECT_EQ(refused.status, 503U);
    EXPECT_THAT(refused.error(), HasSubstr("in progress from this address"));
    HttpCaller other = cluster.caller(2);
    other.send(put);
    while (sample(watch, in_progress) != "5") {
    }
}

}  // namespace
}  // namespace wavetank
