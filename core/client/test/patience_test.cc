// When a lane stays with its server, when it leaves, and what it keeps back.
#include "core/client/patience.h"

#include <gtest/gtest.h>

#include <functional>
#include <optional>
#include <vector>

namespace wavetank {
namespace {

constexpr ServerId kServer(1);
constexpr Instant kStart = Instant() + seconds(100);
constexpr PatientLane::Wait kWait{kServer, seconds(1), kStart + seconds(10)};

// Each wait lasts until its deadline. The server answers questions at once, or not at all.
class FakeHost final : public PatientLane::Host {
 public:
    explicit FakeHost(PatientProcess& patience) : patience_(patience) {}
    Instant now() override { return clock; }
    bool has_reply() const override { return refusal.has_value(); }
    void wait_for_reply(Instant deadline) override {
        if (on_wait) on_wait();
        clock = deadline;
    }
    void resume() override { on_resume(); }
    void refuse(ReplyStatus status, ServerId) override { refusal = status; }
    void ask_status(ServerId server, bool is_overdue) override {
        overdue.push_back(is_overdue);
        if (clock >= answers_until) return;
        patience_.on_reply(server, {.leader = ServerId(clock < leads_until ? 1 : 2)}, clock);
    }

    std::function<void()> on_wait;
    std::function<void()> on_resume;
    Instant clock = kStart;
    Instant answers_until = Instant::never();
    Instant leads_until = Instant::never();
    std::optional<ReplyStatus> refusal;
    std::vector<bool> overdue;  // for each question

 private:
    PatientProcess& patience_;
};

class PatienceTest : public testing::Test {
 protected:
    static ClientRequest request(RequestKind kind, std::size_t bytes = 1) {
        return {.kind = kind, .body = Payload::copy_of(std::string(bytes, 'x'))};
    }
    Duration stays() {
        const ClientRequest command = request(RequestKind::Command);
        EXPECT_TRUE(lane_.await_turn(command, kWait));
        return lane_.await_reply(kWait) - kStart;
    }

    PatientProcess patience_{1000};
    FakeHost host_{patience_};
    PatientLane lane_{patience_, host_};
    PatientLane other_{patience_, host_};
};

TEST_F(PatienceTest, ARequestStaysWithALeaderUntilItsTimeIsOver) {
    EXPECT_EQ(stays(), seconds(10));
    EXPECT_EQ(host_.overdue, std::vector<bool>(39, false));
}

TEST_F(PatienceTest, AFrozenServerIsLeftAfterOneTimeout) {
    host_.answers_until = kStart;
    EXPECT_EQ(stays(), seconds(1));
    EXPECT_EQ(host_.overdue, (std::vector<bool>{false, true, true}));
}

TEST_F(PatienceTest, TheTimeoutCountsFromTheLastSign) {
    host_.answers_until = kStart + milliseconds(3001);
    EXPECT_EQ(stays(), seconds(4));
}

TEST_F(PatienceTest, AServerThatNoLongerLeadsIsLeftAtOnce) {
    host_.leads_until = kStart + seconds(3);
    EXPECT_EQ(stays(), milliseconds(3250));
}

TEST_F(PatienceTest, APartOfAReplyIsASign) {
    host_.answers_until = kStart;
    patience_.on_part(kServer, kStart + milliseconds(500));
    EXPECT_EQ(stays(), milliseconds(1500));
}

TEST_F(PatienceTest, AFollowerThatCarriesOutOtherCommandsIsNotLeft) {
    host_.leads_until = kStart;
    ASSERT_TRUE(other_.await_turn(request(RequestKind::Command), kWait));
    host_.clock = kStart + milliseconds(500);
    other_.on_reply({.leader = ServerId(2)});
    host_.clock = kStart;
    EXPECT_EQ(stays(), milliseconds(1500));
}

TEST_F(PatienceTest, ALateAnswerOfAnotherServerIsNoSign) {
    host_.leads_until = kStart;
    const ClientRequest command = request(RequestKind::Command);
    ASSERT_TRUE(other_.await_turn(command, {ServerId(2), kWait.patience, kWait.give_up}));
    ASSERT_TRUE(other_.await_turn(command, kWait));
    host_.clock = kStart + milliseconds(500);
    other_.on_reply({.leader = ServerId(2)});
    host_.clock = kStart;
    EXPECT_EQ(stays(), seconds(1));
}

TEST_F(PatienceTest, AServerThatDoesNotLeadIsNotCalledBusy) {
    host_.leads_until = kStart;
    ASSERT_TRUE(other_.await_turn(request(RequestKind::Command, 1000), kWait));
    EXPECT_FALSE(lane_.await_turn(request(RequestKind::Command),
                                  {kServer, seconds(1), kStart + milliseconds(600)}));
    EXPECT_EQ(host_.refusal, ReplyStatus::NotLeader);
}

TEST_F(PatienceTest, ALaneIsResumedWhenItsTurnComes) {
    for (const RequestKind kind : {RequestKind::Command, RequestKind::Query}) {
        struct Resumed {};
        host_.on_resume = [] { throw Resumed(); };
        host_.on_wait = [&] {
            other_.leave_window();
            EXPECT_THROW(patience_.resume_due(host_.clock), Resumed);
        };
        ASSERT_TRUE(other_.await_turn(request(kind, 1000), kWait));
        EXPECT_TRUE(lane_.await_turn(request(kind), kWait));
    }
}

TEST_F(PatienceTest, ACommandWithoutRoomIsNeverSent) {
    ASSERT_TRUE(other_.await_turn(request(RequestKind::Command, 1000), kWait));
    EXPECT_TRUE(lane_.await_turn(request(RequestKind::Query), kWait)) << "it has its own window";
    EXPECT_FALSE(lane_.await_turn(request(RequestKind::Command), kWait));
    EXPECT_EQ(host_.refusal, ReplyStatus::Busy);
    EXPECT_EQ(host_.clock, kWait.give_up);
}

TEST_F(PatienceTest, ALaneThatWaitsForItsTurnLeavesASilentServer) {
    host_.answers_until = kStart;
    ASSERT_TRUE(other_.await_turn(request(RequestKind::Command, 1000), kWait));
    other_.on_reply({.status = ReplyStatus::Busy, .leader = kServer});  // it keeps its room
    EXPECT_FALSE(lane_.await_turn(request(RequestKind::Command), kWait));
    EXPECT_EQ(host_.refusal, ReplyStatus::NotLeader);
    EXPECT_EQ(host_.clock, kStart + seconds(1));
}

TEST_F(PatienceTest, ExpectedRepliesFillTheWindowButWatchesPass) {
    ClientRequest query = request(RequestKind::Query);
    ASSERT_TRUE(other_.await_turn(query, kWait));
    other_.on_reply({.leader = kServer, .body = std::string(5000, 'x')});
    host_.clock = kStart + seconds(2);
    ASSERT_TRUE(other_.await_turn(query, kWait));
    EXPECT_FALSE(lane_.await_turn(query, kWait));
    query.known_answer = 1;
    EXPECT_TRUE(lane_.await_turn(query, kWait));
}

}  // namespace
}  // namespace wavetank
