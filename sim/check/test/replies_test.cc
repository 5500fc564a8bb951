// Replies without a model: what fits the order of the log passes, and each kind of contradiction is
// found.
#include "sim/check/clients/replies.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>

#include "core/server/session_command.h"
#include "sim/check/clients/watches.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

// "add" adds one and replies with the sum; every query gets the sum.
class Counter : public Machine {
 public:
    std::string apply(const Command&) override { return std::to_string(++count_); }
    std::string query(std::string_view) const override { return std::to_string(count_); }
    void freeze() override {}
    bool save_some(std::string&, std::size_t) override { return true; }
    void thaw() override {}
    bool load(std::string_view) override { return false; }
    uint64_t digest() const override { return count_; }
    std::string complaint() const override { return count_ > 5 ? "more than five" : ""; }

 private:
    uint64_t count_ = 0;
};

// Its answers to queries differ from those of its model.
class WrongCounter final : public Counter {
 public:
    std::string query(std::string_view question) const override {
        return Counter::query(question) + "!";
    }
    MakeMachine model() const override {
        return []() -> std::unique_ptr<Machine> { return std::make_unique<Counter>(); };
    }
};

class RepliesTest : public testing::Test {
 protected:
    // Adds a command to the log. `sequence` is its number in session 1.
    void apply(uint64_t sequence) {
        SessionCommand command{.session = SessionId(1), .sequence = sequence, .body = "add"};
        const Entry entry{Term(1), EntryKind::Command, encode_session_command(command)};
        ++index_;
        replies_.on_apply({.index = LogIndex(index_), .entry = entry, .executed = true},
                          {index_ * 10, Instant()});
    }
    // Each operation has a client of its own, so it is sent when the test says so.
    std::size_t send(uint64_t sequence) {
        const auto kind = sequence == 0 ? Call::Kind::Query : Call::Kind::Command;
        const std::size_t place = history_.invoke(ClientId(1), 1, {kind, "add"}, Instant{});
        if (sequence > 0) history_.name(place, SessionId(1), sequence);
        return place;
    }
    void hear(std::size_t place, const std::string& reply) {
        history_.complete(place, OperationOutcome::Ok, reply, Instant{});
    }
    void watch(ServerId server, const std::string& known) {
        begin_watch(server, known);
        watches_.on_confirmed(server, 1, LogIndex(7));
    }
    void begin_watch(ServerId server, const std::string& known) {
        watches_.on_request(
            server, {.client = ClientId(1), .request = 1, .known_answer = digest_of_answer(known)});
        watches_.on_read(server, 1);
    }
    std::string found() {
        Findings findings;
        replies_.judge(std::make_unique<Counter>(), history_.operations(), findings);
        return findings.empty() ? "" : findings.kept().front().message;
    }

    // Server 1 has applied the log up to `index`. Its commands begin at 7.
    std::string found_at(uint64_t index) {
        Counter machine;
        for (uint64_t i = 7; i <= index; ++i) machine.apply({});
        Findings findings;
        watches_.judge(ServerId(1), machine, LogIndex(index), findings);
        return findings.empty() ? "" : findings.kept().front().message;
    }

    Watches watches_;
    Replies replies_;
    History history_;
    uint64_t index_ = 6;  // the log begins later than at 1
};

TEST_F(RepliesTest, RightAnswersPass) {
    apply(1);
    apply(2);
    const std::size_t first = send(1);
    const std::size_t early = send(0);
    hear(first, "1");
    const std::size_t second = send(2);
    const std::size_t late = send(0);
    hear(second, "2");
    hear(early, "0");
    hear(late, "2");
    EXPECT_EQ(found(), "");
}

TEST_F(RepliesTest, FindsAWrongReply) {
    apply(1);
    hear(send(1), "2");
    EXPECT_THAT(found(), HasSubstr("does not fit the order"));
}

TEST_F(RepliesTest, FindsAnOrderThatContradictsRealTime) {
    apply(2);
    apply(1);
    hear(send(1), "2");
    hear(send(2), "1");
    EXPECT_THAT(found(), HasSubstr("contradicts real time"));
}

TEST_F(RepliesTest, FindsAnAnswerThatIsOutOfDate) {
    apply(1);
    hear(send(1), "1");
    hear(send(0), "0");
    EXPECT_THAT(found(), HasSubstr("not true at any time"));
}

TEST_F(RepliesTest, FindsAnAnswerFromTheFuture) {
    apply(1);
    hear(send(0), "1");
    hear(send(1), "1");
    EXPECT_THAT(found(), HasSubstr("not true at any time while the query was open"));
}

TEST_F(RepliesTest, FindsQueriesThatGoBack) {
    apply(1);
    const std::size_t write = send(1);
    hear(send(0), "1");
    hear(send(0), "0");
    hear(write, "1");
    EXPECT_THAT(found(), HasSubstr("not true at any time"));
}

TEST_F(RepliesTest, ComparesWithAModelIfThereIsOne) {
    apply(1);
    hear(send(1), "1");
    Findings findings;
    replies_.judge(std::make_unique<WrongCounter>(), history_.operations(), findings);
    EXPECT_TRUE(findings.empty());
    hear(send(0), "1!");
    replies_.judge(std::make_unique<WrongCounter>(), history_.operations(), findings);
    ASSERT_FALSE(findings.empty());
    EXPECT_EQ(findings.kept().front().facts.back().who, "the model");
}

TEST_F(RepliesTest, AsksTheStateMachineForComplaints) {
    for (uint64_t sequence = 1; sequence <= 6; ++sequence) apply(sequence);
    EXPECT_THAT(found(), HasSubstr("more than five"));
    Findings findings;
    replies_.judge(std::make_unique<Counter>(), history_.operations(), findings);
    const Finding& finding = findings.kept().front();
    EXPECT_EQ(finding.event, 120U) << "in which the sixth command was applied";
    ASSERT_EQ(finding.facts.size(), 5U);
    EXPECT_EQ(finding.facts.front().who, "entry 8");
    EXPECT_EQ(finding.facts.back().what, "0.000 s: 'add' -> '6'");
}

TEST_F(RepliesTest, AppliesAgainAfterDisksWereRestored) {
    apply(1);
    apply(2);
    apply(3);
    SessionCommand command{.session = SessionId(1), .sequence = 4, .body = "add"};
    const Entry other{Term(2), EntryKind::Command, encode_session_command(command)};
    replies_.on_apply_again({.index = LogIndex(8), .entry = other, .executed = true});
    hear(send(4), "2");
    EXPECT_EQ(found(), "");
}

TEST_F(RepliesTest, AWatchCountsFromTheIndexOfItsRead) {
    begin_watch(ServerId(1), "1");
    EXPECT_EQ(found_at(8), "") << "the read is not confirmed";
    watches_.on_confirmed(ServerId(1), 1, LogIndex(9));
    EXPECT_EQ(found_at(8), "") << "its index is not applied";
    watches_.on_confirmed(ServerId(1), 1, LogIndex(8));
    EXPECT_THAT(found_at(8), HasSubstr("does not tell client 1"));
}

TEST_F(RepliesTest, ClientsAreToldOfChanges) {
    watch(ServerId(1), "1");
    watch(ServerId(2), "1");
    EXPECT_EQ(found_at(7), "") << "server 1 has not applied the second command";
    EXPECT_THAT(found_at(8), HasSubstr("does not tell client 1"));
    watches_.on_reply(ServerId(1), {.client = ClientId(1), .request = 1});
    EXPECT_EQ(found_at(9), "");
}

}  // namespace
}  // namespace wavetank
