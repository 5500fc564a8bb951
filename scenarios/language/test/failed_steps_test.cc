// What the record says about a failed step: the reason, and the steps of the file.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "scenarios/language/test/run_text.h"

namespace wavetank {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

FailedTimeline failure_of_text(const std::string& text) {
    return run_simulation(setup_of_text(text), 1).timeline.value();
}

std::vector<std::string> rows_of(const FailedTimeline& timeline) {
    std::vector<std::string> rows(timeline.steps.size());
    for (std::size_t i = 0; i < rows.size(); ++i) {
        const StepRecord& step = timeline.steps[i];
        rows[i] = std::to_string(step.line) + " " + name_of(step.state) +
                  (step.note.empty() ? "" : " # " + step.note);
    }
    return rows;
}

TEST(FailedSteps, HaveTheirTextsTimesAndServers) {
    const FailedTimeline timeline = failure_of_text(R"(
        step { change_clock { target { servers: 1 } step: "1s" } }
        step { at: '1s'   # a comment
               crash { target {leader: true} } }
        step: [{ after: "1ms" expect { voters: 9 } },
               { after: "1s" wait {} }])");
    EXPECT_EQ(timeline.story, "s");
    EXPECT_THAT(rows_of(timeline), ElementsAre("2 done", "3 done # the leader: server 1",
                                               "5 failed", "6 not reached"));
    EXPECT_EQ(timeline.steps[1].text, "step { at: '1s' crash { target {leader: true} } }");
    EXPECT_THAT(timeline.steps[1].servers, ElementsAre(ServerId(1)));
    EXPECT_EQ(timeline.steps[2].at, Instant{} + milliseconds(1001));
}

TEST(FailedSteps, ARepeatShowsTheRoundThatFailed) {
    const FailedTimeline timeline = failure_of_text(R"(step { repeat { times: 9
        step { after: "10ms" expect { no_leader: true } }
        step { repeat { times: 2
            step { after: "100ms" wait {} } } } } })");
    EXPECT_THAT(rows_of(timeline),
                ElementsAre("1 done # round 2 of 9", "2 failed", "3 not reached", "4 not reached"));
    EXPECT_EQ(timeline.steps[0].text, "step { repeat { times: 9 ... } }");
    EXPECT_EQ(timeline.steps[3].depth, 2U);
}

TEST(FailedSteps, ALongFileKeepsTheStepsNearTheFailure) {
    std::string many;
    for (int i = 0; i < 300; ++i) many += "step { after: \"1us\" wait {} }\n";
    const FailedTimeline timeline = failure_of_text(many + "step { expect { voters: 9 } }" + many);
    EXPECT_EQ(timeline.steps_in_file, 601U);
    ASSERT_EQ(timeline.steps.size(), 201U);
    EXPECT_EQ(timeline.steps[100].state, StepState::Failed);
}

TEST(FailedSteps, TellTheReasonThatApplies) {
    const std::string served = R"(step { after: "100ms" mark {} }
        step { when { operations_ok: 5 since_mark: true } within: "500ms" })";
    const std::string four = R"(step { when { voters: 9 } within: "50ms" })";
    const std::pair<std::string, const char*> cases[] = {
        {"servers: 5 step { crash { target { servers: [1, 2, 3] } } }" + served,
         "servers 1, 2 and 3 are down; the 2 voters that are left are no majority"},
        {"step { crash { target { servers: 2 } } } step { pause { target { servers: 3 } } }" +
             served,
         "server 2 is down; server 3 is paused; the voter that is left is no majority"},
        {"step { partition { shape: ISOLATE target { all: true } } }" + served,
         "no voter reaches a majority"},
        {"step { stop_clients {} }" + served, "the clients are stopped"},
        {"step { crash { target { leader: true } } }" + four, "there is no leader"},
        {R"(servers: 4 members { voters: [1, 2, 3] } step { change_members { add { servers: 4 } } }
            step { when { voters: 4 } change_members { remove { leader: true } } })" +
             four,
         "change of line 6 was not made: the change of line 5 was not finished"},
        {R"(servers: 5 step { change_members { remove { servers: 5 } } }
            step { after: "500us" partition { shape: ISOLATE target { leader: true } } }
            step { after: "1s" wait {} })" +
             four,
         "change of line 5 may not have been made: its leader was deposed"},
        {"step { transfer {} } step { change_members { remove { servers: 3 } } }" + four,
         "the transfer of line 5 was not finished"},
        {"step { pause { target { leader: true } } } step { transfer {} }" + four,
         "the leader was paused"}};
    for (const auto& [steps, reason] : cases) {
        EXPECT_THAT(failure_of_text(kFirstServerLeads + steps).reason, HasSubstr(reason));
    }
    EXPECT_EQ(
        failure_of_text(kFirstServerLeads + ("step { crash { target { servers: 3 } } }" + four))
            .reason,
        "")
        << "a crash that leaves a majority explains nothing";
}

}  // namespace
}  // namespace wavetank
