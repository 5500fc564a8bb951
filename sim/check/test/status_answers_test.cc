// Tests of what servers report to operators about themselves.
#include "sim/check/conformance/status_answers.h"

#include <gtest/gtest.h>

#include <functional>

namespace wavetank {
namespace {

// Server 1 leads term 1. Servers 1 and 2 are voters, and server 3 is a learner. Server 3 has
// acknowledged nothing.
struct Status {
    Status()
        : shadow({{ServerId(1), ServerId(2), ServerId(3)}, members()}),
          leaders(shadow, findings),
          oracle(shadow, findings, &leaders) {
        ServerShadow& server = shadow.server(ServerId(1));
        server.memory.knows_initial = true;
        server.memory.role = Role::Leader;
        server.memory.term = Term(1);
        Observation now;
        const Input input = Wake{};
        const Output output;
        const Log log;
        now.server = server.id;
        now.input = &input;
        now.current_term = server.memory.term;
        now.role = Role::Leader;
        now.log = &log;
        now.output = &output;
        leaders.on_step(ServerStep{.now = now, .server = server, .handled = false});
        truth.server = truth.leader = server.id;
        truth.role = Role::Leader;
        truth.term = server.memory.term;
        truth.configuration = members();
        truth.peers = {{ServerId(2), LogIndex()}, {ServerId(3), LogIndex()}};
    }
    static Configuration members() {
        return Configuration(Configuration::Members{
            .voters = {ServerId(1), ServerId(2)}, .outgoing = {}, .learners = {ServerId(3)}});
    }
    void answer(const std::string& body) {
        ClientRequest request;
        request.request = 1;
        request.kind = RequestKind::Status;
        oracle.on_request(ServerId(1), request);
        ClientReply reply;
        reply.request = 1;
        reply.body = body;
        oracle.on_reply(ServerId(1), reply);
    }
    std::string words() const { return findings.empty() ? "" : findings.kept().front().message; }

    Findings findings;
    Shadow shadow;
    LeaderOracle leaders;
    StatusOracle oracle;
    ServerStatus truth;
};

// The oracle's message if `lie` changes the answer of the server.
std::string said_to(const std::function<void(ServerStatus&)>& lie) {
    Status status;
    lie(status.truth);
    status.answer(encode(status.truth));
    return status.words();
}

TEST(StatusAnswers, AreTrue) {
    EXPECT_EQ(said_to([](ServerStatus&) {}), "");
    EXPECT_EQ(said_to([](ServerStatus& s) { s.term = Term(2); }),
              "server 1 (leader, term 1) reports that its term is 2; it is 1");
    EXPECT_EQ(said_to([](ServerStatus& s) { s.leader = ServerId(2); }),
              "server 1 (leader, term 1) reports that its leader is 2; it is 1");
    EXPECT_EQ(said_to([](ServerStatus& s) { s.commit = LogIndex(1); }),
              "server 1 (leader, term 1) reports that its commit index is 1; it is 0");
    EXPECT_NE(said_to([](ServerStatus& s) { s.durable = LogIndex(1); }), "");
    EXPECT_NE(said_to([](ServerStatus& s) { s.configuration = Configuration(); }), "");
    Status nonsense;
    nonsense.answer("x");
    EXPECT_EQ(nonsense.words(), "server 1 answers an operator with 1 bytes that cannot be read");
}

TEST(StatusAnswers, LeadersTellOfAllMembers) {
    EXPECT_EQ(said_to([](ServerStatus& s) { s.peers.pop_back(); }),
              "server 1, leader of term 1, does not report the progress of server 3, a member of " +
                  Status::members().to_string());
    EXPECT_EQ(said_to([](ServerStatus& s) { s.peers.back().match = LogIndex(7); }),
              "server 1, leader of term 1, reports that server 3 has its log up to index 7; that "
              "server has acknowledged index 0");
    EXPECT_EQ(said_to([](ServerStatus& s) {
                  s.peers.push_back({ServerId(1), LogIndex()});
              }),
              "server 1 (leader, term 1) reports on 3 peers; it has 2");
}

TEST(StatusAnswers, AFalseNumberIsNoPolicy) {
    Status status;
    status.findings.ignore_conformance();
    status.truth.leader = ServerId();
    status.truth.commit = LogIndex(9);
    status.answer(encode(status.truth));
    EXPECT_TRUE(status.words().ends_with("commit index is 9; it is 0")) << status.words();
}

}  // namespace
}  // namespace wavetank
