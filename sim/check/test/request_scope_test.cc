// A leader that does what an operator has asked for, and one that does a little more.
#include "sim/check/safety/request_scope.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/env/administration.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

Configuration members_of(std::initializer_list<uint32_t> voters,
                         std::initializer_list<uint32_t> learners,
                         std::initializer_list<uint32_t> outgoing = {}) {
    Configuration::Members members;
    for (const uint32_t id : voters) members.voters.emplace_back(id);
    for (const uint32_t id : learners) members.learners.emplace_back(id);
    for (const uint32_t id : outgoing) members.outgoing.emplace_back(id);
    return Configuration(members);
}

// Server 1 leads the voters 1 to 3 and the learner 4.
struct ScopedLeader {
    ScopedLeader() {
        server.memory.role = Role::Leader;
        server.memory.term = Term(1);
        server.memory.knows_initial = true;
    }
    void ask(RequestKind kind, const std::string& body, const Input& input) {
        oracle.on_request(server.id, {.request = 1, .kind = kind, .body = Payload::copy_of(body)});
        step(input, {});
    }
    void ask_for(const Configuration& wanted) {
        ask(RequestKind::ChangeMembers, encode(MembersRequest{LogIndex(), wanted.members()}),
            ChangeMembers{7, wanted.members()});
    }
    void step(const Input& input, const Output& output, const Configuration* appends = nullptr) {
        MemoryShadow& memory = server.memory;
        memory.before.last = memory.log.last();
        memory.before.configuration = shadow.tree[memory.before.last].configuration;
        if (appends != nullptr) {
            const Entry entry{Term(1), EntryKind::Configuration,
                              Payload::copy_of(encode(*appends))};
            memory.log.push(shadow.tree.find_or_add(memory.before.last, entry).id);
        }
        Observation now;
        now.input = &input;
        now.output = &output;
        now.role = Role::Leader;
        now.current_term = Term(1);
        oracle.on_step(server, now);
    }
    // Returns the first finding so far.
    std::string append(const Configuration& next) {
        step(Wake{}, {}, &next);
        return words();
    }
    std::string words() const { return findings.empty() ? "" : findings.kept().front().message; }

    Findings findings;
    Shadow shadow{{members_of({1, 2, 3, 4, 5}, {}).all(), members_of({1, 2, 3}, {4})}};
    RequestScope oracle{shadow, findings};
    ServerShadow& server = shadow.server(ServerId(1));
};

TEST(RequestScope, AVoterIsReplacedStepByStep) {
    ScopedLeader leader;
    leader.ask_for(members_of({1, 2, 5}, {4}));
    leader.append(members_of({1, 2, 3}, {4, 5}));
    leader.append(members_of({1, 2, 5}, {4}, {1, 2, 3}));
    EXPECT_EQ(leader.append(members_of({1, 2, 5}, {4})), "");
}

TEST(RequestScope, OtherServersKeepTheirRoles) {
    const std::pair<Configuration, const char*> steps[] = {
        {members_of({1, 2, 3}, {5}), "server 4"},  // known bug M31
        {members_of({1, 2, 4, 5}, {}, {1, 2, 3}), "server 4"},
        {members_of({1, 5}, {2, 4}, {1, 2, 3}), "server 2"},
        {members_of({1, 2, 5}, {3, 4}, {1, 2, 3}), "server 3"}};
    for (const auto& [next, who] : steps) {
        ScopedLeader leader;
        leader.ask_for(members_of({1, 2, 5}, {4}));
        EXPECT_THAT(leader.append(next), HasSubstr(std::string("changes the role of ") + who));
        EXPECT_TRUE(leader.findings.unsafe());
    }
}

TEST(RequestScope, ARequestEndsWithItsResult) {
    ScopedLeader leader;
    leader.ask_for(members_of({1, 2, 3}, {}));
    Output output;
    output.changes.push_back({7, ChangeStatus::Busy});
    leader.step(Wake{}, output);
    EXPECT_THAT(leader.append(members_of({1, 2, 3}, {})), HasSubstr("nobody has asked for"));
}

TEST(RequestScope, ATransferChangesOnlyTheLeaderAndOnlyToItsTarget) {
    for (const uint32_t target : {0U, 2U, 3U}) {
        ScopedLeader leader;
        leader.ask(RequestKind::Transfer, encode(TransferRequest{ServerId(target)}),
                   Transfer{7, ServerId(target)});
        Output output;
        output.sends.push_back({ServerId(2), TimeoutNow{Term(1)}});
        leader.step(Wake{}, output);
        EXPECT_EQ(leader.findings.unsafe(), target == 3) << leader.words();
        EXPECT_NE(leader.append(members_of({1, 2, 3}, {})), "");
    }
}

}  // namespace
}  // namespace wavetank
