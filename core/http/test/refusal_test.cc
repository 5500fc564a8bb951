// What the gateway refuses. Each case gets the right status and a reason in JSON, or the connection
// ends. Also tests a cluster that does not answer.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/http/test/gateway_cluster.h"
#include "core/http/test/open_metrics_reader.h"

namespace wavetank {
namespace {

using nlohmann::json;
using testing::HasSubstr;

// A cluster with one server, whose gateway has low limits.
class HttpRefusalTest : public testing::Test {
 protected:
    HttpRefusalTest() {
        cluster_.setup.limits.body_bytes_max = 1000;
        cluster_.setup.limits.header_bytes_max = 500;
        cluster_.open();
    }
    void expect_refused(const HttpCaller::Said& said, unsigned status, const std::string& why) {
        EXPECT_EQ(said.status, status);
        EXPECT_THAT(said.error(), HasSubstr(why));
        EXPECT_EQ(said.field("Content-Type"), "application/json");
    }
    // Sends the bytes on a new connection, which must be closed after the answer.
    void expect_end(const std::string& bytes, unsigned status, const std::string& why) {
        HttpCaller caller = cluster_.caller();
        caller.send(bytes);
        expect_refused(caller.hear(), status, why);
        EXPECT_TRUE(caller.closed());
    }

    GatewayCluster cluster_{1};
};

TEST_F(HttpRefusalTest, WhatMeansNothing) {
    HttpCaller caller = cluster_.caller();
    expect_refused(caller.call("GET", "/"), 404, "there is nothing at this path");
    expect_refused(caller.call("GET", "/v1/kv"), 404, "there is nothing at this path");
    expect_refused(caller.call("GET", "/v1/kv/"), 400, "the key is empty");
    expect_refused(caller.call("GET", "/v1/kv/%"), 400, "is not a percent-encoding");
    expect_refused(caller.call("GET", "*"), 400, "must begin with a slash");
    expect_refused(caller.call("GET", "/v1/kv/k?rw"), 400, "an unknown parameter");
    expect_refused(caller.call("GET", "/v1/kv/k?raw=1"), 400, "has no value");
    expect_refused(caller.call("GET", "/v1/kv/k?raw&raw"), 400, "twice");
    expect_refused(caller.call("GET", "/v1/kv/k?expected=1"), 400, "is for PUT");
    expect_refused(caller.call("PUT", "/v1/kv/k?raw", "v"), 400, "is for GET");
    expect_refused(caller.call("GET", "/metrics?x"), 400, "an unknown parameter");
    expect_refused(caller.call("GET", "/v1/kv/k", "body"), 400, "a GET has no body");
    expect_refused(caller.call("DELETE", "/v1/kv/k", "body"), 400, "a DELETE has no body");
    expect_refused(caller.call("PUT", "/v1/kv/k", "v", {{"If-None-Match", "*"}}), 400,
                   "conditional requests are not supported");
}

TEST_F(HttpRefusalTest, MethodsThatAreNotAllowed) {
    HttpCaller caller = cluster_.caller();
    const auto patch = caller.call("PATCH", "/v1/kv/k", "v");
    expect_refused(patch, 405, "PATCH is not allowed here");
    EXPECT_EQ(patch.field("Allow"), "GET, HEAD, PUT, POST, DELETE");
    EXPECT_EQ(caller.call("DELETE", "/v1/members").field("Allow"), "GET, HEAD, POST");
    EXPECT_EQ(caller.call("GET", "/v1/transfer").field("Allow"), "POST");
    EXPECT_EQ(caller.call("PUT", "/healthz", "x").field("Allow"), "GET, HEAD");
    EXPECT_EQ(caller.call("POST", "/metrics", "x").status, 405U);
    EXPECT_EQ(caller.call("HE", "/metrics").status, 405U);
}

TEST_F(HttpRefusalTest, BodiesThatAreNoOrders) {
    HttpCaller caller = cluster_.caller();
    expect_refused(caller.call("POST", "/v1/members", R"({"remove": 1})"), 415,
                   "Content-Type: application/json");
    expect_refused(caller.post("/v1/members", "{"), 400, "the body is not JSON");
    expect_refused(caller.post("/v1/members", "{}"), 400, "write {\"add\": ID}");
    expect_refused(caller.post("/v1/transfer", "[]"), 400, "not a JSON object");
}

TEST_F(HttpRefusalTest, TooMuch) {
    const std::string head = "PUT /v1/kv/k HTTP/1.1\r\nHost: localhost\r\n";
    expect_end(head + "Content-Length: 1001\r\n\r\n", 413, "the body has more than 1000 bytes");
    expect_end(head + "Content-Length: 1001\r\n\r\n" + std::string(1001, 'x'), 413, "more than");
    expect_end(head + "Transfer-Encoding: chunked\r\n\r\n3e9\r\n" + std::string(1001, 'x') +
                   "\r\n0\r\n\r\n",
               413, "more than 1000 bytes");
    expect_end("GET /" + std::string(600, 'x') + " HTTP/1.1\r\nHost: localhost\r\n\r\n", 431,
               "more than 500 bytes");
    expect_end(head + "X: " + std::string(600, 'x') + "\r\n\r\n", 431, "more than 500 bytes");
    HttpCaller caller = cluster_.caller();
    EXPECT_EQ(caller.call("PUT", "/v1/kv/k", std::string(1000, 'x')).status, 200U);
}

TEST_F(HttpRefusalTest, WhatIsNoHttp) {
    expect_end("hello\r\n\r\n", 400, "this is not an HTTP request");
    expect_end("GET / HTTP/2.0\r\nHost: localhost\r\n\r\n", 400, "this is not an HTTP request");
    expect_end(std::string("\x16\x03\x01\x02\0\x01\0\r\n\r\n", 11), 400,
               "this is not an HTTP request");
    expect_end("GET / HTTP/1.1\r\n\r\n", 400, "no Host header");
    expect_end("PUT /v1/kv/k HTTP/1.1\r\nHost: localhost\r\nContent-Length: -1\r\n\r\n", 400,
               "this is not an HTTP request");
    expect_end(
        "PUT /v1/kv/k HTTP/1.1\r\nHost: localhost\r\nExpect: wonders\r\nContent-Length: 1\r\n\r\n",
        417, "supported is 100-continue");
}

TEST_F(HttpRefusalTest, ContinueIsSaidBeforeTheBody) {
    HttpCaller caller = cluster_.caller();
    caller.send(
        "PUT /v1/kv/k HTTP/1.1\r\nHost: localhost\r\nExpect: 100-continue\r\n"
        "Content-Length: 2\r\n\r\n");
    EXPECT_EQ(caller.hear(true).status, 100U);
    caller.send("ab");
    EXPECT_EQ(caller.hear().status, 200U);
    EXPECT_EQ(caller.call("GET", "/v1/kv/k?raw").body, "ab");
}

TEST_F(HttpRefusalTest, AnOldClientIsServedOnce) {
    HttpCaller caller = cluster_.caller();
    caller.send("PUT /v1/kv/k HTTP/1.0\r\nContent-Length: 1\r\n\r\nv");
    EXPECT_EQ(caller.hear().status, 200U);
    EXPECT_TRUE(caller.closed());
}

// --- Limits of time and number ---

TEST(HttpLimitsTest, AConnectionThatSaysNothingEnds) {
    GatewayCluster cluster(1);
    cluster.setup.limits.idle_timeout = milliseconds(50);
    cluster.setup.limits.fields_timeout = milliseconds(50);
    cluster.open();
    HttpCaller silent = cluster.caller();
    HttpCaller slow = cluster.caller();
    slow.send("GET /v1/kv/k HTTP/1.1\r\nHos");
    EXPECT_TRUE(silent.closed());
    const auto said = slow.hear();
    EXPECT_EQ(said.status, 408U);
    EXPECT_EQ(said.error(), "the request's headers did not arrive within 50ms");
    EXPECT_TRUE(slow.closed());
}

TEST(HttpLimitsTest, ABodyThatDoesNotComeIsToldSo) {
    GatewayCluster cluster(1);
    cluster.setup.limits.request_timeout = milliseconds(50);
    cluster.open();
    HttpCaller caller = cluster.caller();
    caller.send("PUT /v1/kv/k HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\nv");
    const auto said = caller.hear();
    EXPECT_EQ(said.status, 408U);
    EXPECT_EQ(said.error(), "the request's body did not arrive within 50ms");
    EXPECT_TRUE(caller.closed());
}

TEST(HttpLimitsTest, ADiskThatDoesNotAnswerIsNotAlive) {
    GatewayCluster cluster(1);
    Duration silence = seconds(9);
    cluster.setup.server_counts = [&] { return TcpServer::Counts{.disk_silence = silence}; };
    cluster.open();
    HttpCaller caller = cluster.caller();
    EXPECT_EQ(caller.call("GET", "/livez").status, 200U);
    silence = seconds(10);
    const auto dead = caller.call("GET", "/livez");
    EXPECT_EQ(dead.status, 503U);
    EXPECT_EQ(dead.error(), "the disk has finished no write for 10s");
}

// --- A cluster without majority ---

// Server 1 runs the gateway, and is the only one of three servers that still runs.
class MinorityTest : public testing::Test {
 protected:
    MinorityTest() {
        cluster_.setup.lanes.operation_timeout = milliseconds(300);
        cluster_.setup.lanes.request_timeout = milliseconds(300);
        cluster_.setup.lanes.data = 2;
    }
    void lose_majority() {
        EXPECT_TRUE(cluster_.cluster.stop(2).ok());
        EXPECT_TRUE(cluster_.cluster.stop(3).ok());
    }
    GatewayCluster cluster_{3};
};

TEST_F(MinorityTest, NothingWasDoneIsSaidOnlyIfItIsTrue) {
    EXPECT_NE(cluster_.cluster.await_leader(), 0U);
    lose_majority();
    cluster_.open();
    HttpCaller caller = cluster_.caller();
    // No session can be opened, so the command was not sent.
    const auto put = caller.call("PUT", "/v1/kv/k", "v");
    EXPECT_EQ(put.status, 503U);
    EXPECT_THAT(put.error(), HasSubstr("Nothing was done"));
    EXPECT_EQ(put.field("Retry-After"), "1");
    const auto get = caller.call("GET", "/v1/kv/k");
    EXPECT_EQ(get.status, 503U);
    EXPECT_THAT(get.error(),
                testing::AnyOf(HasSubstr("is there a majority?"), HasSubstr("gets no answer at")));
}

TEST_F(MinorityTest, HealthAndMetricsGoOn) {
    EXPECT_NE(cluster_.cluster.await_leader(), 0U);
    const std::size_t before = cluster_.cluster.lines().size();
    lose_majority();
    cluster_.setup.lanes.request_timeout = seconds(2);
    cluster_.open();
    // Whatever its role was, it cannot reach the other servers now.
    EXPECT_TRUE(cluster_.cluster.lines().await("[1] ", before));
    HttpCaller caller = cluster_.caller();
    auto health = caller.call("GET", "/healthz");
    // A follower keeps its leader until an election timeout has passed.
    while (health.status == 200 || health.error().find("gets no answer at") != std::string::npos) {
        health = caller.call("GET", "/healthz");
    }
    EXPECT_EQ(health.status, 503U);
    EXPECT_THAT(health.error(), HasSubstr("it knows no leader"));
    EXPECT_EQ(json::parse(health.body)["status"], "unavailable");
    EXPECT_EQ(caller.call("GET", "/v1/members").status, 503U);
    EXPECT_EQ(caller.call("GET", "/readyz").status, 503U);
    EXPECT_EQ(caller.call("GET", "/livez").status, 200U) << "to restart it would help nobody";
    OpenMetricsReader reader;
    ASSERT_EQ(reader.read(caller.call("GET", "/metrics").body), "");
    EXPECT_EQ(reader.samples().at("wavetank_raft_leader_id"), "0");
}

// The leader has moved to another address. It has connected to the other servers, but this gateway
// still uses the old address.
TEST_F(MinorityTest, AGatewayThatDoesNotReachTheLeaderIsNotReady) {
    const uint32_t leader = cluster_.cluster.await_leader();
    ASSERT_NE(leader, 0U);
    cluster_.setup.self = ServerId(leader == 1 ? 2 : 1);
    cluster_.setup.client.servers[ServerId(leader)] = {"127.0.0.1", 1};
    cluster_.open();
    HttpCaller caller = cluster_.caller();
    auto ready = caller.call("GET", "/readyz");
    while (ready.error().find("knows no leader") != std::string::npos) {
        ready = caller.call("GET", "/readyz");
    }
    EXPECT_EQ(ready.status, 503U);
    EXPECT_THAT(ready.error(), HasSubstr("gets no answer at 127.0.0.1:1"));
    const auto put = caller.call("PUT", "/v1/kv/k", "v");
    EXPECT_EQ(put.status, 503U);
    EXPECT_THAT(put.error(), HasSubstr("Nothing was done"));
    EXPECT_THAT(put.error(), HasSubstr("read the cluster's file again"));
}

TEST_F(MinorityTest, ADeadServerIsTold) {
    EXPECT_NE(cluster_.cluster.await_leader(), 0U);
    EXPECT_TRUE(cluster_.cluster.stop(1).ok());
    cluster_.open();
    HttpCaller caller = cluster_.caller();
    const auto health = caller.call("GET", "/healthz");
    EXPECT_EQ(health.status, 503U);
    EXPECT_THAT(health.error(), HasSubstr("server 1 does not answer"));
    EXPECT_EQ(caller.call("GET", "/livez").status, 503U);
    OpenMetricsReader reader;
    ASSERT_EQ(reader.read(caller.call("GET", "/metrics").body), "");
    EXPECT_EQ(reader.samples().at("wavetank_up"), "0");
}

TEST_F(MinorityTest, MoreRequestsThanLanesAreRefusedAtOnce) {
    EXPECT_NE(cluster_.cluster.await_leader(), 0U);
    lose_majority();
    cluster_.setup.lanes.operation_timeout = seconds(60);
    cluster_.setup.drain_timeout = milliseconds(20);
    cluster_.open();
    HttpCaller first = cluster_.caller();
    HttpCaller second = cluster_.caller();
    HttpCaller third = cluster_.caller();
    first.send("PUT /v1/kv/k HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n");
    second.send("PUT /v1/kv/k HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n");
    // Its metrics show when both requests are in progress, besides the request for the metrics.
    const std::string series = "wavetank_http_requests_in_progress";
    for (std::string now; now != "3";) {
        OpenMetricsReader reader;
        ASSERT_EQ(reader.read(third.call("GET", "/metrics").body), "");
        now = reader.samples().at(series);
    }
    const auto refused = third.call("PUT", "/v1/kv/k", "v");
    EXPECT_EQ(refused.status, 503U);
    EXPECT_THAT(refused.error(), HasSubstr("too many requests are in progress"));
    EXPECT_EQ(refused.field("Retry-After"), "1");
    // Stopping does not wait for these requests.
    cluster_.gateway.reset();
    EXPECT_TRUE(first.closed());
    EXPECT_TRUE(second.closed());
}

}  // namespace
}  // namespace wavetank
