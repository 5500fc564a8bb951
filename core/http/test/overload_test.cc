// What the gateway says if the leader has no room for a request.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/http/gateway.h"
#include "core/http/test/http_caller.h"
#include "core/tcp/client/test/scripted_server.h"

namespace wavetank {
namespace {

class OverloadTest : public testing::Test {
 protected:
    // The leader gives this reply to each command and query.
    HttpCaller open(ReplyStatus status) {
        server_.emplace([status](ScriptedServer& self, std::size_t from,
                                 const ClientRequest& asked) {
            self.reply(from, asked, asked.kind < RequestKind::Status ? status : ReplyStatus::Ok);
        });
        Gateway::Setup setup;
        // The pause lasts until the end, so no copy is under way then.
        setup.client = {.cluster = ClusterId(1),
                        .servers = {{ServerId(1), server_->address()}},
                        .log = [](const std::string&) {},
                        .backoff_min = seconds(60),
                        .backoff_max = seconds(60)};
        setup.self = ServerId(1);
        setup.lanes.request_timeout = seconds(30);
        setup.lanes.operation_timeout = seconds(2);
        setup.build = {{"version", "test"}};
        setup.server_counts = [] { return TcpServer::Counts(); };
        setup.log = [](const std::string&) {};
        setup.listener = Listener::open({"127.0.0.1", 0}).value();
        gateway_ = Gateway::open(std::move(setup));
        return HttpCaller(gateway_->port());
    }

    std::optional<ScriptedServer> server_;
    std::unique_ptr<Gateway> gateway_;
};

TEST_F(OverloadTest, WhatWasTurnedAwayGets503AndIsCounted) {
    HttpCaller caller = open(ReplyStatus::Busy);
    for (const auto& answer : {caller.call("PUT", "/v1/kv/k", "v", {{"Idempotency-Key", "a"}}),
                               caller.call("GET", "/v1/kv/k")}) {
        EXPECT_EQ(answer.status, 503U);
        EXPECT_EQ(answer.field("Retry-After"), "1");
        EXPECT_THAT(answer.error(), testing::HasSubstr("overloaded"));
    }
    EXPECT_THAT(caller.call("GET", "/metrics").body,
                testing::HasSubstr("wavetank_http_requests_refused_total 2\n"));
}

TEST_F(OverloadTest, AWriteThatMayHaveBeenAcceptedStillGets504) {
    HttpCaller caller = open(ReplyStatus::Unknown);
    const auto put = caller.call("PUT", "/v1/kv/k", "v", {{"Idempotency-Key", "a"}});
    EXPECT_EQ(put.status, 504U);
    EXPECT_THAT(put.error(), testing::HasSubstr("the result is unknown"));
    EXPECT_THAT(put.error(), testing::HasSubstr("it may have taken effect, or may still do so"));
}

TEST_F(OverloadTest, AWriteThatFoundNoLeaderGets503) {
    HttpCaller caller = open(ReplyStatus::NotLeader);
    const auto put = caller.call("PUT", "/v1/kv/k", "v", {{"Idempotency-Key", "a"}});
    EXPECT_EQ(put.status, 503U);
    EXPECT_THAT(put.error(), testing::HasSubstr("no server accepted this"));
    EXPECT_THAT(put.error(), testing::HasSubstr("An earlier request with this Idempotency-Key"));
}

TEST_F(OverloadTest, ATransferWithoutALeaderGets503) {
    EXPECT_EQ(open(ReplyStatus::NotLeader).post("/v1/transfer", "{}").status, 503U);
}

}  // namespace
}  // namespace wavetank
