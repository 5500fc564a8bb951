// A download with servers whose snapshots change, or are wrong.
#include "core/backup/download.h"

#include <gtest/gtest.h>

#include "core/base/hash.h"
#include "core/env/backup_messages.h"

namespace wavetank {
namespace {

class DownloadTest : public testing::Test {
 protected:
    void SetUp() override {
        ASSERT_EQ(download_.next().kind, RequestKind::ConfirmIndex);
        ASSERT_FALSE(download_.take(encode_confirmed_index(LogIndex(5))));
    }
    // A server with this snapshot answers the next request with three bytes.
    std::optional<Error> serve(uint64_t index, const std::string& data, uint64_t damage = 0) {
        const auto wanted = decode_snapshot_piece_request(download_.next().body);
        if (!wanted || wanted->at_least != LogIndex(5)) return Error{"wrong request"};
        const std::string piece = data.substr(std::min(wanted->offset, data.size()), 3);
        return download_.take(encode(SnapshotPieceReply{.application = "Jobs",
                                                        .last = {.index = LogIndex(index)},
                                                        .bytes = data.size(),
                                                        .digest = hash_bytes(data) + damage,
                                                        .data = piece}));
    }
    Download download_;
};

TEST_F(DownloadTest, BeginsAgainWithAnotherSnapshot) {
    ASSERT_FALSE(serve(5, "abcdefg"));
    while (!download_.done()) ASSERT_FALSE(serve(6, "ABCDEFG"));
    EXPECT_EQ(download_.state().data, "ABCDEFG");
    EXPECT_EQ(download_.state().last.index, LogIndex(6));
}

TEST_F(DownloadTest, RefusesAnOlderSnapshot) {
    EXPECT_TRUE(serve(4, "abc"));
}

TEST_F(DownloadTest, ComparesTheDigest) {
    EXPECT_TRUE(serve(5, "abc", 1));
    EXPECT_FALSE(download_.done());
}

}  // namespace
}  // namespace wavetank
