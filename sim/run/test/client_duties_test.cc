// Each option of a client has a rule that fails if its promise is broken.
#include "sim/check/clients/client_duties.h"

#include <gmock/gmock.h>

namespace wavetank {
namespace {

// Session 7 is open, and was last used at 10 ms.
class ClientDutiesTest : public testing::Test {
 protected:
    void SetUp() override {
        ASSERT_EQ(ask(RequestKind::OpenSession, 0), "");
        answer(ReplyStatus::Ok, 5);
        ASSERT_EQ(ask(RequestKind::Command, 5), "");
        answer(ReplyStatus::Ok, 10);
    }
    std::string ask(RequestKind kind, int64_t at) {
        ++request_.request;
        request_.kind = kind;
        request_.session = SessionId(kind == RequestKind::OpenSession ? 0 : 7);
        return repeat(at);
    }
    std::string repeat(int64_t at) {
        return duties_.on_request(0, request_, Instant() + milliseconds(at)).value_or("");
    }
    void answer(ReplyStatus status, int64_t at) {
        ClientReply reply{.request = request_.request, .status = status};
        reply.session = SessionId(7);
        duties_.on_reply(0, reply, Instant() + milliseconds(at));
    }

 private:
    ClientRequest request_;
    ClientDuties duties_{{.clients = 1,
                          .request_timeout = milliseconds(50),
                          .operation_timeout = milliseconds(200),
                          .keep_alive = milliseconds(100)}};
};

TEST_F(ClientDutiesTest, AnIdleSessionIsKeptAliveInTime) {
    EXPECT_EQ(ask(RequestKind::KeepAlive, 110), "");
    answer(ReplyStatus::Ok, 120);
    EXPECT_THAT(ask(RequestKind::KeepAlive, 219), testing::HasSubstr("already keeps it alive"));
    answer(ReplyStatus::Ok, 230);
    EXPECT_THAT(ask(RequestKind::Command, 331), testing::HasSubstr("session 7 unused for 101 ms"));
}

TEST_F(ClientDutiesTest, BothTimeoutsAreKept) {
    EXPECT_EQ(ask(RequestKind::Command, 20), "");
    EXPECT_EQ(repeat(70), "");
    EXPECT_THAT(repeat(119), testing::HasSubstr("request_timeout"));
    EXPECT_THAT(repeat(221), testing::HasSubstr("operation_timeout"));
}

TEST_F(ClientDutiesTest, ASessionIsUsedUntilItHasExpired) {
    EXPECT_THAT(ask(RequestKind::OpenSession, 20), testing::HasSubstr("is open"));
    EXPECT_EQ(ask(RequestKind::Command, 30), "");
    answer(ReplyStatus::SessionExpired, 40);
    EXPECT_THAT(ask(RequestKind::Command, 50), testing::HasSubstr("has expired"));
    EXPECT_EQ(ask(RequestKind::OpenSession, 60), "");
}

}  // namespace
}  // namespace wavetank
