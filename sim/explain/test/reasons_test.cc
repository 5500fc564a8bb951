// A reason says what else was true at the step, in a small recording of three servers.
#include "sim/explain/reasons.h"

#include <gtest/gtest.h>

#include "sim/explain/shown_steps.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

using Did = Moment::Kind;
using State = Recording::State;

State follower(uint32_t mark, uint64_t term, std::vector<Recording::Terms> log, uint64_t last) {
    return {.mark = mark,
            .role = Role::Follower,
            .term = Term(term),
            .last = LogIndex(last),
            .log = std::move(log)};
}
State leader(State state) {
    state.role = Role::Leader;
    return state;
}

// Server 1 has entry 5 of term 1. Server 2 wins term 2 without it, and writes another one.
class Reasons : public testing::Test {
 protected:
    Reasons() {
        const Term one(1);
        const Term two(2);
        for (uint64_t event = 10; event <= 60; event += 10) {
            run_.marks.push_back({.event = event, .server = ServerId(2), .words = "", .cause = {}});
        }
        run_.states[ServerId(1)] = {leader(follower(0, 1, {{LogIndex(1), one}}, 5))};
        run_.states[ServerId(2)] = {
            follower(0, 1, {{LogIndex(1), one}}, 4),
            leader(follower(1, 2, {{LogIndex(1), one}}, 4)),
            leader(follower(3, 2, {{LogIndex(1), one}, {LogIndex(5), two}}, 5))};
        run_.states[ServerId(3)] = {follower(0, 1, {{LogIndex(1), one}}, 4)};
        finding_.subject.add(LogIndex(5));
    }
    std::string why(const Moment& moment, uint32_t mark) const {
        return reason_of(run_, finding_, {.fact = {}, .places = {}, .moment = moment}, mark);
    }
    static Moment of(Did kind, uint32_t server, uint64_t term, uint64_t index = 0) {
        return {.kind = kind,
                .server = ServerId(server),
                .term = Term(term),
                .from = LogIndex(index),
                .to = LogIndex(index)};
    }

    Recording run_;
    Finding finding_;
};

TEST_F(Reasons, LeaderLacksAnEntry) {
    EXPECT_EQ(why(of(Did::Leads, 2, 2), 1), "it does not have entry 5 of term 1");
}

TEST_F(Reasons, WhoHasAnEntryInTheEnd) {
    EXPECT_EQ(why(of(Did::Appends, 2, 2, 5), 3), "in the end only server 2 has entry 5 of term 2");
    run_.entries = {{LogIndex(5), Term(2), "put a 1", ClientId(4), 55}};
    EXPECT_EQ(why(of(Did::Appends, 2, 2, 5), 3), "client 4 is told that it is done");
}

TEST_F(Reasons, VoterHasANewerLogOrVotesTwice) {
    Moment vote = of(Did::Votes, 1, 2);
    vote.other = ServerId(2);
    EXPECT_EQ(why(vote, 0), "its own log is newer, with entry 5 of term 1");
    State other = follower(1, 2, {}, 0);
    other.voted_for = ServerId(3);
    run_.states[ServerId(1)].push_back(other);
    EXPECT_EQ(why(vote, 0), "it votes for server 3 in the same term");
}

TEST_F(Reasons, WhatACrashTookAway) {
    std::vector<State>& states = run_.states[ServerId(3)];
    states[0].voted_for = ServerId(1);
    State down = states[0];
    down.mark = 2;
    down.role.reset();
    State again = states[0];
    again.mark = 4;
    states.push_back(down);
    EXPECT_EQ(why(of(Did::Down, 3, 0), 2), "it stays down until the end");
    states.push_back(again);
    EXPECT_EQ(why(of(Did::Down, 3, 0), 2), "it still has its vote and its log afterwards");
    states.back().last = LogIndex(3);
    EXPECT_EQ(why(of(Did::Down, 3, 0), 2), "it does not have its entries from 4 on any more");
    states.back().voted_for = ServerId();
    EXPECT_EQ(why(of(Did::Down, 3, 0), 2),
              "it does not know any more that it voted for server 1 in term 1");
}

TEST_F(Reasons, RemovedEntryIsCommitted) {
    run_.states[ServerId(2)].push_back(follower(4, 3, {{LogIndex(1), Term(1)}}, 4));
    EXPECT_EQ(why(of(Did::Removes, 2, 0, 5), 4), "no server knows yet that they are committed");
    run_.states[ServerId(1)][0] =
        follower(0, 2, {{LogIndex(1), Term(1)}, {LogIndex(5), Term(2)}}, 5);
    run_.states[ServerId(1)][0].commit = LogIndex(5);
    EXPECT_EQ(why(of(Did::Removes, 2, 0, 5), 4),
              "server 1 knows that entry 5 of term 2 is committed");
}

TEST_F(Reasons, WhenAMessageArrives) {
    run_.marks[2].at = run_.marks[0].at + microseconds(320);
    const Said said{.from = {.server = ServerId(1)}, .to = {.server = ServerId(3)}};
    const auto why_sent = [&](uint32_t came) {
        run_.flights = {{.left = 0, .came = came, .from = ServerId(1), .to = ServerId(3)}};
        return reason_of(run_, finding_, {.fact = {}, .places = {}, .said = said}, 0);
    };
    EXPECT_EQ(why_sent(2), "it arrives after 0.32 ms");
    run_.states[ServerId(3)].push_back(follower(1, 2, {{LogIndex(1), Term(1)}}, 4));
    EXPECT_EQ(why_sent(2), "it arrives after 0.32 ms, when server 3 is in term 2");
    run_.states[ServerId(3)].back().role.reset();
    EXPECT_EQ(why_sent(2), "server 3 crashes then");
}

TEST_F(Reasons, DifferentEntriesOfTheSameTermAreNotCounted) {
    EXPECT_EQ(why(of(Did::Appends, 2, 2, 5), 3), "in the end only server 2 has entry 5 of term 2");
    finding_.oracle = kLogMatching;
    EXPECT_EQ(why(of(Did::Appends, 2, 2, 5), 3), "it leads term 2 then");
}

TEST_F(Reasons, WhatAFindingContradicts) {
    finding_.event = 40;
    Fact commits{.who = "server 2", .what = "commits entry 5 of term 2", .event = 40};
    commits.subject.add(ServerId(2));
    finding_.facts = {{.who = "cluster", .what = "committed entry 5 of term 1", .event = 10},
                      commits};
    EXPECT_EQ(shown_steps(run_, {}, &finding_).back().why,
              "but the cluster committed entry 5 of term 1");
}

TEST_F(Reasons, EntryThatTheNetworkLoses) {
    run_.flights = {{.left = 2,
                     .came = {},
                     .lost = true,
                     .from = ServerId(1),
                     .to = ServerId(3),
                     .first = LogIndex(5),
                     .last = LogIndex(6)}};
    Moment fault = of(Did::Fault, 0, 0);
    fault.fault = FaultKind::Network;
    EXPECT_EQ(why(fault, 1), "entry 5 is lost on its way to server 3");
    EXPECT_EQ(why(fault, 3), "no message is lost afterwards");
}

// A deposed leader that does not know it may answer reads.
TEST_F(Reasons, WhoBelievesToLead) {
    Moment clock = of(Did::Fault, 1, 0);
    clock.fault = FaultKind::Clock;
    EXPECT_EQ(why(clock, 0), "it leads term 1 then");
    EXPECT_EQ(why(clock, 2), "it believes that it leads term 1, but server 2 leads term 2");
}

}  // namespace
}  // namespace wavetank
