// Requests that a browser sends for a web page of another site are refused; all others are not.
#include "core/http/web_pages.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/http/test/gateway_cluster.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

const GatewayNames kNames{.servers = {"host-1.example", "10.0.0.1"}, .others = {"db.example"}};

unsigned status_of(const HttpRequest& request) {
    const auto refused = refuse_foreign_page(request, kNames);
    return refused ? refused->status : 200;
}

// A web page's host name may be made to point to our address.
TEST(WebPagesTest, OnlyNamesOfOursAreAnswered) {
    for (const char* host :
         {"", "localhost", "LocalHost:7101", "a.localhost", "127.0.0.1", "127.0.0.1:7101",
          "192.0.2.7:80", "127.1", "[::1]:7101", "[2001:db8::1]", "host-1.example:7101",
          "Host-1.Example.", "db.example"}) {
        EXPECT_EQ(status_of({.method = "PUT", .host = host}), 200U) << host;
    }
    for (const char* host :
         {"evil.example", "evil.example:7101", "127.0.0.1.evil.example", "localhost.evil.example",
          "host-1.example.evil", "xlocalhost", "[evil.example]", "host-1", "[", ":80"}) {
        EXPECT_EQ(status_of({.method = "GET", .host = host}), 421U) << host;
    }
    const auto refused = refuse_foreign_page({.host = "Evil.example:80"}, kNames);
    EXPECT_THAT(refused->body,
                HasSubstr(R"(add http_name: \"evil.example\" to the cluster's file)"));
}

TEST(WebPagesTest, PagesOfOthersMayNotUseIt) {
    const auto from = [](const std::string& origin) {
        return status_of({.method = "PUT", .host = "127.0.0.1:7101", .origin = origin});
    };
    EXPECT_EQ(from("http://127.0.0.1:7101"), 200U) << "its own";
    EXPECT_EQ(from("https://db.example"), 200U) << "a proxy's, which the operator has named";
    for (const char* origin : {"null", "http://evil.example", "http://127.0.0.1:8080",
                               "http://localhost:7101", "http://host-1.example", "x"}) {
        EXPECT_EQ(from(origin), 403U) << origin;
    }
}

TEST(WebPagesTest, AnIpv6AddressIsTheSameInEachOfItsForms) {
    const GatewayNames names{.servers = {"::1"}, .others = {"2001:DB8:0::7", "[2001:db8::8]"}};
    const auto from = [&](const char* origin) {
        return refuse_foreign_page({.method = "PUT", .host = "[0::1]:7101", .origin = origin},
                                   names);
    };
    for (const char* origin :
         {"http://[::1]:7101", "http://[2001:db8::7]", "https://[2001:db8::8]:1"}) {
        EXPECT_FALSE(from(origin)) << origin;
    }
    for (const char* origin : {"http://[::1]", "http://[::1]:7102", "http://2001"}) {
        EXPECT_TRUE(from(origin)) << origin;
    }
    EXPECT_THAT(from("http://[2001:db8:0:0::9]:80").value().body,
                HasSubstr(R"(http_name: \"2001:db8::9\")"));
}

TEST(WebPagesTest, WhatABrowserSendsWithoutAskingIsRefusedButLinksMayBeFollowed) {
    const auto sent = [](const char* method, const char* site, const char* mode) {
        return status_of(
            {.method = method, .host = "localhost", .fetch_site = site, .fetch_mode = mode});
    };
    EXPECT_EQ(sent("GET", "cross-site", "no-cors"), 403U);
    EXPECT_EQ(sent("GET", "same-site", "cors"), 403U);
    EXPECT_EQ(sent("POST", "cross-site", "navigate"), 403U);
    EXPECT_EQ(sent("GET", "cross-site", "navigate"), 200U);
    EXPECT_EQ(sent("GET", "same-origin", "cors"), 200U);
    EXPECT_EQ(sent("GET", "none", "navigate"), 200U);
}

TEST(WebPagesTest, NothingIsDoneForThem) {
    GatewayCluster cluster(1);
    cluster.setup.names.others = {"db.example"};
    cluster.open();
    HttpCaller caller = cluster.caller();
    const HttpCaller::Fields page = {{"Origin", "http://evil.example"}};
    EXPECT_EQ(caller.call("PUT", "/v1/kv/k", "v", page).status, 403U);
    EXPECT_EQ(caller.call("PUT", "/v1/kv/k", "v", {{"Sec-Fetch-Site", "cross-site"}}).status, 403U);
    caller.host = "evil.example";
    EXPECT_EQ(caller.call("PUT", "/v1/kv/k", "v").status, 421U);
    caller.host = "db.example";
    const auto read = caller.call("GET", "/v1/kv/k");
    EXPECT_EQ(read.status, 404U);
    EXPECT_EQ(read.field("X-Content-Type-Options"), "nosniff");
    caller.host = "localhost\r\nHost: evil.example";
    EXPECT_EQ(caller.call("GET", "/v1/kv/k").error(), "the request has the header Host twice");
}

}  // namespace
}  // namespace wavetank
