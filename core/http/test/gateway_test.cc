// Every path of the gateway, with a real cluster.
#include "core/http/gateway.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>

#include "core/http/test/gateway_cluster.h"
#include "core/http/test/open_metrics_reader.h"

namespace wavetank {
namespace {

using nlohmann::json;
using testing::HasSubstr;

class GatewayTest : public testing::Test {
 protected:
    static uint16_t opened(GatewayCluster& cluster) {
        cluster.open();
        EXPECT_NE(cluster.cluster.await_leader(), 0U);
        return cluster.gateway->port();
    }

    GatewayCluster cluster_{3};
    HttpCaller caller_{opened(cluster_)};
};

TEST_F(GatewayTest, KeysAreStoredReadAndDeleted) {
    const auto stored = caller_.call("PUT", "/v1/kv/colour", "green");
    EXPECT_EQ(stored.status, 200U);
    EXPECT_EQ(json::parse(stored.body), json({{"stored", true}}));
    const auto read = caller_.call("GET", "/v1/kv/colour");
    EXPECT_EQ(read.status, 200U);
    EXPECT_EQ(read.field("Content-Type"), "application/json");
    EXPECT_EQ(json::parse(read.body), json({{"key", "colour"}, {"value", "green"}}));
    EXPECT_EQ(caller_.call("DELETE", "/v1/kv/colour").status, 200U);
    EXPECT_EQ(caller_.call("GET", "/v1/kv/colour").status, 404U);
    EXPECT_EQ(caller_.call("DELETE", "/v1/kv/colour").error(), "there is no such key");
}

TEST_F(GatewayTest, KeysAndValuesMayHaveAnyBytes) {
    std::string bytes;
    for (int byte = 0; byte < 256; ++byte) bytes.push_back(static_cast<char>(byte));
    ASSERT_EQ(caller_.call("PUT", "/v1/kv/a%00%2f%ff/b", bytes).status, 200U);
    const auto raw = caller_.call("GET", "/v1/kv/a%00/%ff%2fb?raw");
    EXPECT_EQ(raw.status, 200U);
    EXPECT_EQ(raw.field("Content-Type"), "application/octet-stream");
    EXPECT_EQ(raw.body, bytes);
    const json said = json::parse(caller_.call("GET", "/v1/kv/a%00%2f%ff/b").body);
    EXPECT_EQ(said["key_base64"], "YQAv/y9i");
    EXPECT_THAT(said["value_base64"].get<std::string>(), testing::StartsWith("AAECAwQF"));
    ASSERT_EQ(caller_.call("PUT", "/v1/kv/empty").status, 200U);
    EXPECT_EQ(json::parse(caller_.call("GET", "/v1/kv/empty").body)["value"], "");
}

TEST_F(GatewayTest, AConditionalPutStoresOnlyOverWhatIsExpected) {
    EXPECT_EQ(caller_.call("PUT", "/v1/kv/k?expected=", "a").status, 412U);
    ASSERT_EQ(caller_.call("PUT", "/v1/kv/k", "a b").status, 200U);
    EXPECT_EQ(caller_.call("PUT", "/v1/kv/k?expected=a%20b", "c").status, 200U);
    const auto refused = caller_.call("PUT", "/v1/kv/k?expected=a%20b", "d");
    EXPECT_EQ(refused.status, 412U);
    EXPECT_THAT(refused.error(), HasSubstr("nothing was stored"));
    EXPECT_EQ(caller_.call("GET", "/v1/kv/k?raw").body, "c");
}

HttpCaller::Fields key(const std::string& text) {
    return {{"Idempotency-Key", text}};
}

TEST_F(GatewayTest, AnExpectedValueWithAPlusSignMatchesOneValue) {
    const auto swap = [&](const std::string& value, const std::string& expected) {
        EXPECT_EQ(caller_.call("PUT", "/v1/kv/k", value).status, 200U);
        const unsigned status = caller_.call("PUT", "/v1/kv/k?expected=" + expected, "new").status;
        EXPECT_EQ(caller_.call("GET", "/v1/kv/k?raw").body, status == 200 ? "new" : value);
        return status;
    };
    EXPECT_EQ(swap("a+b", "a+b"), 412U);
    EXPECT_EQ(swap("a+b", "a%2Bb"), 200U);
    EXPECT_EQ(swap("a b+c", "a%20b+c"), 200U);
    EXPECT_EQ(swap("a b", "a+b"), 200U);
    EXPECT_EQ(swap("1 + 1", "1+%2B+1"), 200U);
    EXPECT_EQ(swap("a b", "a%2Bb"), 412U);
    EXPECT_EQ(swap("a+b", "a%20b"), 412U);
    EXPECT_EQ(swap("a b c", "a%20b+c"), 412U);
    EXPECT_EQ(swap("a-b", "a+b"), 412U);
}

TEST_F(GatewayTest, AnAppendIsRefusedIfTheValueCouldNotBeReadAfterIt) {
    const std::string piece(1'000'000, 'x');
    for (int i = 0; i < 16; ++i) ASSERT_EQ(caller_.call("POST", "/v1/kv/k", piece).status, 200U);
    const auto refused = caller_.call("POST", "/v1/kv/k", piece);
    EXPECT_EQ(refused.status, 409U);
    EXPECT_THAT(refused.error(), HasSubstr("16777215"));
    ASSERT_EQ(caller_.call("POST", "/v1/kv/k", piece.substr(0, 777'215)).status, 200U);
    EXPECT_EQ(caller_.call("POST", "/v1/kv/k", "x").status, 409U);
    EXPECT_EQ(caller_.call("GET", "/v1/kv/k?raw").body.size(), 16'777'215U);
}

// The first answer may have been lost.
TEST_F(GatewayTest, AWriteWithAKeyIsDoneOnceAndAnsweredAsTheFirstTime) {
    ASSERT_EQ(caller_.call("PUT", "/v1/kv/stock", "100").status, 200U);
    HttpCaller other(cluster_.gateway->port());
    for (HttpCaller* each : {&caller_, &other, &caller_}) {
        const auto taken = each->call("PUT", "/v1/kv/stock?expected=100", "90", key("take 10"));
        EXPECT_EQ(taken.status, 200U) << taken.body;
        EXPECT_EQ(json::parse(taken.body), json({{"stored", true}}));
    }
    EXPECT_EQ(caller_.call("PUT", "/v1/kv/stock?expected=100", "80", key("take 20")).status, 412U);
    ASSERT_EQ(caller_.call("PUT", "/v1/kv/stock", "100").status, 200U);
    EXPECT_EQ(caller_.call("PUT", "/v1/kv/stock?expected=100", "80", key("take 20")).status, 412U)
        << "that was the answer";
    for (int i = 0; i < 2; ++i) {
        EXPECT_EQ(caller_.call("DELETE", "/v1/kv/stock", "", key("\"drop\"")).status, 200U);
    }
    EXPECT_EQ(caller_.call("DELETE", "/v1/kv/stock", "", key("drop")).status, 200U)
        << "the quotation marks do not belong to it";
    EXPECT_EQ(caller_.call("DELETE", "/v1/kv/stock", "", key("drop again")).status, 404U);
}

TEST_F(GatewayTest, APostAppends) {
    for (const char* order : {"1", "2", "2", "3"}) {
        const auto said = caller_.call("POST", "/v1/kv/orders", order, key(order));
        EXPECT_EQ(said.status, 200U) << said.body;
    }
    EXPECT_EQ(caller_.call("GET", "/v1/kv/orders?raw").body, "123");
}

TEST_F(GatewayTest, AKeyIsOfOneRequest) {
    ASSERT_EQ(caller_.call("PUT", "/v1/kv/a", "1", key("k")).status, 200U);
    const auto other = caller_.call("PUT", "/v1/kv/a", "2", key("k"));
    EXPECT_EQ(other.status, 422U);
    EXPECT_THAT(other.error(), HasSubstr("was used for another command"));
    EXPECT_EQ(caller_.call("DELETE", "/v1/kv/a", "", key("k")).status, 422U);
    EXPECT_EQ(caller_.call("GET", "/v1/kv/a?raw", "", key("k")).body, "1") << "reads need none";
    EXPECT_EQ(caller_.call("PUT", "/v1/kv/a", "2", key(std::string(256, 'x'))).status, 400U);
    EXPECT_EQ(caller_.call("PUT", "/v1/kv/a", "2", key("")).status, 400U);
}

// Both requests are sent before the first one is answered.
TEST_F(GatewayTest, TwoAtOnceWithOneKeyAreOne) {
    ASSERT_EQ(caller_.call("PUT", "/v1/kv/n", "1").status, 200U);
    std::vector<std::future<unsigned>> calls;
    for (int i = 0; i < 20; ++i) {
        calls.push_back(std::async(std::launch::async, [this] {
            return cluster_.caller().call("PUT", "/v1/kv/n?expected=1", "2", key("k")).status;
        }));
    }
    for (auto& call : calls) EXPECT_EQ(call.get(), 200U);
}

TEST_F(GatewayTest, HeadIsGetWithoutBody) {
    ASSERT_EQ(caller_.call("PUT", "/v1/kv/k", "12345").status, 200U);
    const auto head = caller_.call("HEAD", "/v1/kv/k?raw");
    EXPECT_EQ(head.status, 200U);
    EXPECT_EQ(head.field("Content-Length"), "5");
    EXPECT_EQ(head.body, "");
    EXPECT_EQ(caller_.call("HEAD", "/v1/kv/none").status, 404U);
    EXPECT_EQ(caller_.call("HEAD", "/v1/transfer").status, 405U);
    EXPECT_EQ(caller_.call("GET", "/v1/kv/k?raw").body, "12345");  // on the same connection
}

TEST_F(GatewayTest, RequestsMayBePipelined) {
    std::string bytes;
    for (int i = 0; i < 20; ++i) {
        const std::string value = std::to_string(i);
        bytes += "PUT /v1/kv/k HTTP/1.1\r\nHost: localhost\r\nContent-Length: " +
                 std::to_string(value.size()) + "\r\n\r\n" + value +
                 "GET /v1/kv/k?raw HTTP/1.1\r\nHost: localhost\r\n\r\n";
    }
    caller_.send(bytes);
    for (int i = 0; i < 20; ++i) {
        EXPECT_EQ(caller_.hear().status, 200U);
        EXPECT_EQ(caller_.hear().body, std::to_string(i));
    }
}

TEST_F(GatewayTest, ManyConnectionsAtOnce) {
    std::vector<std::future<unsigned>> puts;
    for (int i = 0; i < 40; ++i) {
        puts.push_back(std::async(std::launch::async, [this, i] {
            return cluster_.caller().call("PUT", "/v1/kv/k" + std::to_string(i), "v").status;
        }));
    }
    for (auto& put : puts) EXPECT_EQ(put.get(), 200U);
    for (int i = 0; i < 40; ++i) {
        EXPECT_EQ(caller_.call("GET", "/v1/kv/k" + std::to_string(i) + "?raw").body, "v");
    }
}

TEST_F(GatewayTest, WritesGoOnWhenTheLeaderEnds) {
    for (int round = 0; round < 2; ++round) {
        ASSERT_EQ(caller_.call("PUT", "/v1/kv/k", std::to_string(round)).status, 200U);
        const uint32_t leader = cluster_.cluster.await_leader();
        const std::size_t before = cluster_.cluster.lines().size();
        EXPECT_TRUE(cluster_.cluster.stop(leader).ok());
        EXPECT_EQ(caller_.call("GET", "/v1/kv/k?raw").body, std::to_string(round));
        cluster_.cluster.restart(leader);
        EXPECT_TRUE(
            cluster_.cluster.lines().await("[" + std::to_string(leader) + "] follows", before));
    }
}

TEST_F(GatewayTest, MembersAreListedRemovedAndAdded) {
    const json listed = json::parse(caller_.call("GET", "/v1/members").body);
    const uint32_t leader = listed["leader"];
    ASSERT_EQ(listed["members"].size(), 3U);
    const uint32_t other = leader % 3 + 1;
    const auto removed = caller_.post("/v1/members", "{\"remove\": " + std::to_string(other) + "}");
    ASSERT_EQ(removed.status, 200U) << removed.body;
    EXPECT_EQ(json::parse(caller_.call("GET", "/v1/members").body)["members"].size(), 2U);
    const auto again = caller_.post("/v1/members", "{\"remove\": " + std::to_string(other) + "}");
    EXPECT_EQ(again.status, 409U);
    EXPECT_THAT(again.error(), HasSubstr("is not a member"));
    const HttpCaller::Fields repeatable = {{"Content-Type", "application/json"},
                                           {"Idempotency-Key", "remove it"}};
    EXPECT_EQ(
        caller_
            .call("POST", "/v1/members", "{\"remove\": " + std::to_string(other) + "}", repeatable)
            .status,
        200U);
    const auto added = caller_.post(
        "/v1/members", "{\"add\": " + std::to_string(other) + ", \"as\": \"learner\"}");
    ASSERT_EQ(added.status, 200U) << added.body;
    EXPECT_THAT(caller_.call("GET", "/v1/members").body, HasSubstr("\"role\":\"learner\""));
    EXPECT_THAT(caller_.post("/v1/members", R"({"add": 9})").error(), HasSubstr("has no server 9"));
}

TEST_F(GatewayTest, AWitnessIsAddedAsAVoterWithANotice) {
    const uint32_t leader = json::parse(caller_.call("GET", "/v1/members").body)["leader"];
    const uint32_t other = leader == 3 ? 2 : 3;
    const std::string id = std::to_string(other);
    EXPECT_EQ(caller_.post("/v1/members", "{\"remove\": " + id + "}").body, "{\"done\":true}\n");
    const auto added = caller_.post("/v1/members", R"({"as": "witness", "add": )" + id + "}");
    ASSERT_EQ(added.status, 200U) << added.body;
    EXPECT_EQ(json::parse(added.body)["done"], true);
    EXPECT_THAT(json::parse(added.body).value("notice", ""),
                HasSubstr("Server " + id + " may lead, unless"));
    EXPECT_EQ(json::parse(caller_.call("GET", "/v1/members").body)["members"][other - 1]["role"],
              "voter");
}

TEST_F(GatewayTest, TheLeadershipIsTransferred) {
    const uint32_t leader = json::parse(caller_.call("GET", "/v1/members").body)["leader"];
    const uint32_t target = leader % 3 + 1;
    const std::size_t before = cluster_.cluster.lines().size();
    const auto done = caller_.post("/v1/transfer", "{\"to\": " + std::to_string(target) + "}");
    ASSERT_EQ(done.status, 200U) << done.body;
    // The answer comes when the old leader has stepped down; the votes may not have arrived yet.
    EXPECT_TRUE(
        cluster_.cluster.lines().await("[" + std::to_string(target) + "] leads term", before));
    EXPECT_EQ(json::parse(caller_.call("GET", "/v1/members").body)["leader"], target);
    EXPECT_EQ(caller_.post("/v1/transfer", "{\"to\": " + std::to_string(target) + "}").status,
              409U);
    EXPECT_EQ(caller_.post("/v1/transfer", "{\"to\": 9}").status, 400U);
    const HttpCaller::Fields repeatable = {{"Content-Type", "application/json"},
                                           {"Idempotency-Key", "move it"}};
    const std::string order = "{\"to\": " + std::to_string(target) + "}";
    EXPECT_EQ(caller_.call("POST", "/v1/transfer", order, repeatable).status, 200U);
    EXPECT_EQ(caller_.call("POST", "/v1/transfer", "{}", repeatable).status, 400U);
}

TEST_F(GatewayTest, HealthOfAServerThatKnowsItsLeader) {
    auto health = caller_.call("GET", "/healthz");
    // A follower learns about its leader a little later than this test.
    while (health.status == 503) {
        ASSERT_THAT(health.error(), HasSubstr("it knows no leader"));
        health = caller_.call("GET", "/healthz");
    }
    ASSERT_EQ(health.status, 200U) << health.body;
    const json said = json::parse(health.body);
    EXPECT_EQ(said["status"], "ok");
    EXPECT_EQ(said["server"], 1);
    EXPECT_NE(said["leader"], nullptr);
}

// In a cluster with one server, every answered command is already applied.
class LonelyGatewayTest : public testing::Test {
 protected:
    LonelyGatewayTest() { cluster_.open(); }
    std::map<std::string, std::string> metrics() const {
        const auto said = cluster_.caller().call("GET", "/metrics");
        EXPECT_EQ(said.status, 200U);
        EXPECT_EQ(said.field("Content-Type"), OpenMetricsText::kContentType);
        OpenMetricsReader reader;
        EXPECT_EQ(reader.read(said.body), "");
        return reader.samples();
    }
    GatewayCluster cluster_{1};
};

TEST_F(LonelyGatewayTest, MetricsAreOpenMetricsAndCount) {
    HttpCaller caller = cluster_.caller();
    ASSERT_EQ(caller.call("PUT", "/v1/kv/k", "v").status, 200U);
    ASSERT_EQ(caller.call("GET", "/v1/kv/none").status, 404U);
    const auto samples = metrics();
    EXPECT_EQ(samples.at("wavetank_up"), "1");
    EXPECT_EQ(samples.at("wavetank_loop_steps_total"), "22");
    EXPECT_EQ(samples.at(R"(wavetank_http_answers_total{status="200"})"), "1");
    EXPECT_EQ(samples.at(R"(wavetank_http_answers_total{status="404"})"), "1");
    EXPECT_EQ(samples.at("wavetank_http_connections_open"), "2");
    EXPECT_EQ(samples.at("wavetank_sessions"), "1");
    EXPECT_EQ(samples.at(R"(wavetank_raft_role{wavetank_raft_role="leader"})"), "1");
    EXPECT_EQ(samples.at(R"(wavetank_build_info{version="test"})"), "1");
}

TEST_F(LonelyGatewayTest, AcceptChoosesTheFormatOfMetrics) {
    HttpCaller caller = cluster_.caller();
    const auto get = [&](const char* accept) {
        return caller.call("GET", "/metrics", "", {{"Accept", accept}});
    };
    for (const char* accept : {"*/*", "", "text/html", "text/plain;q=0", "text/plain;q=0.5, */*",
                               "application/openmetrics-text;version=1.0.0,text/plain;q=0.5"}) {
        EXPECT_EQ(get(accept).field("Content-Type"), OpenMetricsText::kContentType) << accept;
    }
    for (const char* accept :
         {"Text/Plain", "text/*", "text/plain, */*", "text/plain;version=0.0.4;q=1,*/*;q=0.1",
          "application/openmetrics-text; q=0.2, text/plain; q=0.3"}) {
        EXPECT_THAT(get(accept).field("Content-Type"), HasSubstr("text/plain; version=0.0.4"))
            << accept;
    }
    const std::string text = get("text/plain").body;
    EXPECT_THAT(text, HasSubstr("# TYPE wavetank_build_info gauge\nwavetank_build_info{"));
    EXPECT_THAT(text, HasSubstr("# TYPE wavetank_raft_role gauge\n"));
    EXPECT_THAT(text, HasSubstr("_loop_turns_total counter\nwavetank_loop_turns_total 11\n"));
    EXPECT_THAT(text, testing::Not(testing::ContainsRegex("# (EOF|UNIT)")));
}

TEST_F(LonelyGatewayTest, AnEndedGatewayHasClosedItsSessionAndItsConnections) {
    HttpCaller caller = cluster_.caller();
    ASSERT_EQ(caller.call("PUT", "/v1/kv/k", "v").status, 200U);
    std::promise<void> ended;
    cluster_.gateway->stop([&] { ended.set_value(); });
    ended.get_future().wait();
    EXPECT_TRUE(caller.closed());
    cluster_.open();
    EXPECT_EQ(metrics().at("wavetank_sessions"), "0");
}

}  // namespace
}  // namespace wavetank
