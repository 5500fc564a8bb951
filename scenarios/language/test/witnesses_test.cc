// A witness in a scenario is a voter that keeps all data and serves no client.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "scenarios/language/print.h"
#include "scenarios/language/test/run_text.h"
#include "sim/setup/needs.h"
#include "sim/setup/systems.h"

namespace wavetank {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

// Steps that ask the leader to let server 3 lead.
constexpr const char* kThirdServerLeads = R"(
    step { after: "100ms" transfer { to { servers: 3 } } }
    step { when { leader_is: 3 } within: "1s" }
)";
constexpr const char* kMayNotLead = "it is not a voter that may lead";

std::string with_members(const std::string& members) {
    return "members { " + members + " }" + kFirstServerLeads;
}

TEST(Witnesses, AreVotersWithPriorityZero) {
    const auto setup = setup_of_text(R"(servers: 4
members { voters: [1, 3] witnesses: 2 }
server_priority { server: 2 priority: 3 }
step { change_members { add { servers: 4 } as: WITNESS } }
nemesis { change_members: 1 witnesses_max: 1 })");
    EXPECT_EQ(Configuration(setup.members.value()).to_string(), "{1,2,3}");
    EXPECT_THAT(setup.notices, testing::IsEmpty());
    EXPECT_THAT(print_scenario(setup), HasSubstr("members { voters: [1, 3] witnesses: [2] }"));
    wavetank::Setup of_library = setup;
    of_library.system.library = "other.so";
    EXPECT_EQ(unmet_need(of_library), "witnesses");
}

TEST(Witnesses, OneWithTheNewestEntriesBlocksNoElectionWhateverTheFileSays) {
    const std::string ahead = R"(servers: 2 members { voters: 1 witnesses: 2 }
        initial { server: 1 term: 1 } initial { server: 2 log: [1] }
        step { when { leader_is: 1 } within: "5s" } )";
    const std::string off = "options { interim_leader: false }";
    EXPECT_EQ(outcome_of_text(ahead), "pass");
    EXPECT_EQ(outcome_of_text(ahead + off), "pass");
    EXPECT_THAT(setup_of_text(off).notices, ElementsAre(HasSubstr("has no effect")));
}

TEST(Witnesses, SomeOtherVoterMustLead) {
    const auto setup = parse_scenario(R"(story: "s" members { voters: 1 witnesses: 2 }
                                         server_priority { server: 1 priority: 0 })",
                                      "f");
    ASSERT_FALSE(setup.ok());
    EXPECT_THAT(setup.error().message, HasSubstr("all voters have priority 0"));
}

TEST(Witnesses, MakeAMajorityButAreNoTransferTarget) {
    const std::string start = with_members("voters: [1, 2] witnesses: 3");
    EXPECT_EQ(outcome_of_text(start + R"(step { crash { target { servers: 2 } } } step { mark {} }
                  step { when { operations_ok: 20 since_mark: true } within: "5s" })"),
              "pass");
    EXPECT_THAT(outcome_of_text(start + kThirdServerLeads), HasSubstr(kMayNotLead));
}

TEST(Witnesses, ThoseThatAreAddedAreNoTransferTarget) {
    for (const char* change :
         {"add { servers: 3 } as: WITNESS", "set { voters: [1, 2] witnesses: 3 }"}) {
        EXPECT_THAT(
            outcome_of_text(with_members("voters: [1, 2]") + "step { change_members { " + change +
                            " } } step { when { voters: 3 } }" + kThirdServerLeads),
            HasSubstr(kMayNotLead));
    }
}

TEST(Witnesses, OneThatIsAddedAgainAsAVoterMayLead) {
    EXPECT_EQ(outcome_of_text(with_members("voters: [1, 2] witnesses: 3") + R"(
                  step { change_members { remove { servers: 3 } } }
                  step { when { changes_done: 1 } change_members { add { servers: 3 } } }
                  step { when { changes_done: 2 } })" +
                              kThirdServerLeads),
              "pass");
}

TEST(Witnesses, AMemberKeepsItsKindAndMostVotersAreNone) {
    const auto outcome = [](const std::string& change) {
        return outcome_of_text(with_members("voters: [1, 2] witnesses: 3") +
                               "step { change_members { " + change +
                               R"( } } step { when { changes_done: 1 } within: "1s" })");
    };
    EXPECT_THAT(outcome("set { voters: [1, 2, 3] }"), HasSubstr("before it stops being a witness"));
    EXPECT_THAT(outcome("set { voters: 1 witnesses: 2 }"),
                HasSubstr("before it becomes a witness"));
    EXPECT_THAT(outcome("remove { servers: [1, 2] }"), HasSubstr("most voters would be witnesses"));
}

TEST(Witnesses, RandomChangesAddAsManyAsAllowed) {
    for (const std::size_t allowed : {0U, 1U, 2U}) {
        auto setup = setup_of_text(R"(servers: 7 members { voters: [1, 2, 3] } clients { count: 1 }
            nemesis { interval { constant: "100ms" } duration { constant: "10ms" }
                      change_members: 1 voters_min: 3 witnesses_max: )" +
                                   std::to_string(allowed) + " }");
        setup.duration = seconds(15);
        std::vector<Step> faults;
        EXPECT_EQ(outcome_of(run_simulation(setup, 1, {.faults = &faults})), "pass");
        std::size_t most = 0;
        for (const Step& step : faults) {
            const auto* change =
                step.action ? std::get_if<ChangeMembership>(&*step.action) : nullptr;
            if (change != nullptr) most = std::max(most, change->witnesses.size());
        }
        EXPECT_EQ(most, allowed);
    }
}

}  // namespace
}  // namespace wavetank
