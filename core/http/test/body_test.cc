// A body is taken whole and as it is, or the request is refused.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/http/test/gateway_cluster.h"

namespace wavetank {
namespace {

struct Upload {
    unsigned status;
    std::string rest;  // after the field Host
    std::string version = "1.1";

    unsigned send(const GatewayCluster& cluster, const std::string& start) const {
        HttpCaller caller = cluster.caller();
        caller.send(start + " HTTP/" + version + "\r\nHost: localhost\r\n" + rest);
        caller.end_sending();
        return caller.hear().status;
    }
};

std::vector<Upload> wrong_uploads() {
    const std::string sized = "Content-Length: 2\r\n\r\nzz";
    const std::string chunks = "\r\n2\r\nzz\r\n0\r\n\r\n";
    const std::string chunked = "Transfer-Encoding: chunked\r\n";
    return {{400, "Content-Range: bytes 6-7/8\r\n" + sized},
            {400, "content-range:\r\n" + sized},
            {400, "Upload-Offset: 6\r\n" + sized},
            {400, "Upload-Complete: ?0\r\n" + sized},
            {400, "Content-Type: Multipart/Byteranges; boundary=x\r\n" + sized},
            {400, "Content-Range: bytes 0-1/4\r\n" + sized},
            {400, "Content-Range: bytes 0-1/*\r\n" + sized},
            {400, "Content-Range: bytes 0-3/4\r\n" + sized},
            {400, "Content-Range: bytes 0-3/4\r\n" + chunked + chunks},
            {400, "Upload-Offset: 0\r\n" + sized},
            {400, "Transfer-Encoding: gzip\r\n\r\nzz"},
            {400, "Transfer-Encoding: identity\r\n\r\nzz"},
            {400, "Transfer-Encoding:\r\n\r\nzz"},
            {400, "Transfer-Encoding: gzip\r\n" + sized},
            {400, "Transfer-Encoding: chunked, gzip\r\n" + chunks},
            {400, "Transfer-Encoding: chunked, chunked\r\n" + chunks},
            {400, "Transfer-Encoding: chunked;x=1\r\n" + chunks},
            {501, "Transfer-Encoding: gzip, chunked\r\n" + chunks},
            {501, "Transfer-Encoding: gzip\r\n" + chunked + chunks},
            {400, chunked + "Content-Length: 2\r\n" + chunks},
            {400, "Content-Length: 2\r\n" + chunked + chunks},
            {400, chunked + chunks, "1.0"},
            {400, chunked + "\r\n2\r\nzz\r\n0\r\nContent-Range: bytes 6-7/8\r\n\r\n"},
            {431, chunked + "\r\n2\r\nzz\r\n0\r\nX: " + std::string(65534, 'a') + "\r\n\r\n"},
            {431, chunked + "\r\n2\r\nzz\r\n0\r\n" + std::string(65534, 'a') + ": x\r\n\r\n"},
            {400, "Content-Length: 1\r\n" + sized},
            {400, "Content-Length: 1, 2\r\n\r\nzz"},
            {400, "Content-Length: 3\r\n\r\nzz"},
            {400, "Content-Length: 3\r\n\r\n"},
            {400, chunked + "\r\n2\r\nzz\r\n"},
            {411, "\r\nzz"},
            {411, "\r\nzz", "1.0"},
            {411, "Expect: 100-continue\r\n\r\n"}};
}

TEST(HttpBodyTest, APartOfABodyChangesNothing) {
    GatewayCluster cluster(1);
    cluster.open();
    HttpCaller caller = cluster.caller();
    ASSERT_EQ(caller.call("PUT", "/v1/kv/k", "whole").status, 200U);
    for (const Upload& upload : wrong_uploads()) {
        for (const char* start : {"PUT /v1/kv/k", "POST /v1/kv/k", "POST /v1/command"}) {
            EXPECT_EQ(upload.send(cluster, start), upload.status) << start << "\n" << upload.rest;
        }
    }
    EXPECT_EQ(caller.call("GET", "/v1/kv/k?raw").body, "whole");
}

TEST(HttpBodyTest, HarmlessFieldsAreAccepted) {
    GatewayCluster cluster(1);
    cluster.open();
    for (const Upload& upload : std::vector<Upload>{
             {200, "Transfer-Encoding: Chunked\r\n\r\n1\r\na\r\n0\r\nX-Sum: 1\r\n\r\n"},
             {200, "Content-Encoding: identity\r\nContent-Length: 1\r\n\r\nb"},
             {200, "\r\nGET /livez HTTP/1.1\r\n"},
             {200, "Expect: 100-continue\r\nContent-Length: 1\r\n\r\nc", "1.0"},
             {200, "Content-Encoding: gzip\r\nContent-Length: 1\r\n\r\nd"},
             {200, "Content-Transfer-Encoding: base64\r\nContent-Length: 1\r\n\r\ne"},
             {200, "Content-Range: bytes 0-1/2\r\nContent-Length: 2\r\n\r\nfg"},
             {200,
              "Content-Range: bytes 0-0/1\r\nTransfer-Encoding: "
              "chunked\r\n\r\n1\r\nh\r\n0\r\n\r\n"},
             {200, "Upload-Offset: 0\r\nUpload-Complete: ?1\r\nContent-Length: 1\r\n\r\ni"}}) {
        EXPECT_EQ(upload.send(cluster, "POST /v1/kv/k"), upload.status) << upload.rest;
    }
    EXPECT_EQ(cluster.caller().call("GET", "/v1/kv/k?raw").body, "abcdefghi");
}

TEST(HttpBodyTest, AnOldClientIsToldThatItsConnectionStays) {
    GatewayCluster cluster(1);
    cluster.open();
    HttpCaller caller = cluster.caller();
    caller.send("PUT /v1/kv/k HTTP/1.0\r\nConnection: Keep-Alive\r\nContent-Length: 1\r\n\r\nv");
    EXPECT_EQ(caller.hear().field("Connection"), "keep-alive");
    caller.send("GET /v1/kv/k?raw HTTP/1.0\r\n\r\n");
    EXPECT_EQ(caller.hear().body, "v");
    EXPECT_TRUE(caller.closed());
}

}  // namespace
}  // namespace wavetank
