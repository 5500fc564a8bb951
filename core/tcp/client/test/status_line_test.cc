// How a real client waits for a slow server, and which connections it opens for that.
#include <gtest/gtest.h>

#include "core/tcp/client/client_loop.h"
#include "core/tcp/client/test/scripted_server.h"

namespace wavetank {
namespace {

struct Calls {
    int lanes = 1;
    std::size_t bytes = 1;
    Duration request_timeout = seconds(2);
    Duration operation_timeout = seconds(60);
};
struct Results {
    int answered = 0;
    int without_effect = 0;
};

Results call(ScriptedServer& server, const Calls& calls) {
    const auto loop = ClientLoop::make({.cluster = ClusterId(1),
                                        .servers = {{ServerId(1), server.address()}},
                                        .log = [](const std::string&) {}});
    SharedSession shared;
    Results results;
    for (int i = 0; i < calls.lanes; ++i) {
        loop->add([&, i](ClientLoop::Lane& lane) {
            ClientSession session(
                lane, shared,
                {lane.id(), {ServerId(1)}, calls.request_timeout, calls.operation_timeout});
            if (session.call(false, std::string(calls.bytes, 'x'), std::to_string(i)))
                ++results.answered;
            if (session.had_no_effect()) ++results.without_effect;
        });
    }
    loop->run();
    server.stop();
    return results;
}

// Keeps the command until it has answered six questions on the connection `heard`.
struct SlowLeader {
    void operator()(ScriptedServer& server, std::size_t from, const ClientRequest& request) {
        connections = std::max(connections, from + 1);
        if (request.kind == RequestKind::Command) return copies.push_back(request);
        if (from != heard) return;
        server.reply(from, request, ReplyStatus::Ok);
        if (++questions == 6) server.reply(0, copies.at(0), ReplyStatus::Ok);
    }
    std::size_t heard = 0;
    std::size_t connections = 0;
    int questions = 0;
    std::vector<ClientRequest> copies = {};
};

TEST(StatusLine, OneConnectionIsEnoughWhileTheLeaderAnswersOnIt) {
    SlowLeader leader{.heard = 0};
    ScriptedServer server(std::ref(leader));
    EXPECT_EQ(call(server, {}).answered, 1);
    EXPECT_EQ(leader.copies.size(), 1U);
    EXPECT_EQ(leader.connections, 1U);
}

TEST(StatusLine, ASecondConnectionShowsThatTheLeaderLives) {
    SlowLeader leader{.heard = 1};
    ScriptedServer server(std::ref(leader));
    EXPECT_EQ(call(server, {}).answered, 1);
    EXPECT_EQ(leader.copies.size(), 1U);
}

TEST(StatusLine, ASecondConnectionDoesNotKeepARequestOnAStuckOneForEver) {
    int copies = 0;
    ScriptedServer server(
        [&](ScriptedServer& self, std::size_t from, const ClientRequest& request) {
            if (from != 0 || (request.kind == RequestKind::Command && ++copies == 2))
                self.reply(from, request, ReplyStatus::Ok);
        });
    EXPECT_EQ(call(server, {}).answered, 1);
}

TEST(StatusLine, ASilentServerGetsOnlyABurstAndTheOtherCommandsHaveNoEffect) {
    int received = 0;
    ScriptedServer server([&](ScriptedServer&, std::size_t, const ClientRequest&) { ++received; });
    const Results results = call(server, {64, 64 << 10, seconds(60), seconds(1)});
    EXPECT_LE(received, 4);
    EXPECT_EQ(results.without_effect, 60);
}

TEST(StatusLine, ACommandOnALostConnectionMayHaveHadAnEffect) {
    ScriptedServer server([](ScriptedServer& self, std::size_t from, const ClientRequest& request) {
        from == 0 ? self.close(0) : self.reply(from, request, ReplyStatus::Refused);
    });
    EXPECT_EQ(call(server, {}).without_effect, 0);
}

}  // namespace
}  // namespace wavetank
