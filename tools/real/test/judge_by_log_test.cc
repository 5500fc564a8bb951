// The judgement by the log: what fits passes; lost, doubled and wrong replies are found.
#include "tools/real/judge_by_log.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/application/application.h"
#include "core/server/replicated_state.h"
#include "core/server/session_command.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

struct Counter : Application {
    uint64_t count = 0;
    std::string apply(const Command&) override { return std::to_string(++count); }
    void state(Archive& archive) override { archive(count); }
    std::vector<std::string> examples() const override { return {"1 add"}; }
};

class TortureLogTest : public testing::Test {
 protected:
    TortureLogTest() { append({.kind = SessionCommandKind::Open, .client = ClientId(1)}); }

    void append(const SessionCommand& command) {
        log_.push_back({Term(1), EntryKind::Command, encode_session_command(command)});
    }
    void add(uint64_t sequence) {
        append({.session = SessionId(1), .sequence = sequence, .unacknowledged = 1, .body = "add"});
    }
    void hear(uint64_t sequence, const std::string& reply) {
        const std::size_t place =
            history_.invoke(ClientId(1), sequence, {Call::Kind::Command, "add"}, Instant{});
        history_.name(place, SessionId(1), sequence);
        history_.complete(place, OperationOutcome::Ok, reply, Instant{});
    }
    std::string judge() {
        ReplicatedState state(make_machine<Counter>());
        LogIndex index;
        for (const Entry& entry : log_) state.apply(index = index.next(), entry);
        Findings findings;
        judge_by_log(make_machine<Counter>, log_, state.digest() + wrong_digest_,
                     history_.operations(), findings);
        return findings.empty() ? "" : findings.kept().front().message;
    }

    std::vector<Entry> log_;
    History history_;
    uint64_t wrong_digest_ = 0;
};

TEST_F(TortureLogTest, WhatFitsPasses) {
    add(1);
    add(1);  // a repetition has no effect
    add(2);
    hear(1, "1");
    hear(2, "2");
    EXPECT_EQ(judge(), "");
}

TEST_F(TortureLogTest, AnAcknowledgedCommandIsLost) {
    add(1);
    hear(1, "1");
    hear(2, "2");
    EXPECT_THAT(judge(), HasSubstr("was acknowledged, but is lost"));
}

TEST_F(TortureLogTest, AReplyDoesNotFit) {
    add(1);
    hear(1, "2");
    EXPECT_THAT(judge(), HasSubstr("a reply does not fit the order of the commands"));
}

TEST_F(TortureLogTest, TheServersHaveAnotherState) {
    add(1);
    wrong_digest_ = 1;
    EXPECT_THAT(judge(), HasSubstr("another state"));
}

}  // namespace
}  // namespace wavetank
