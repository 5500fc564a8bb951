// The steps of a failed scenario in each form of the result.
#include "reports/steps.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "core/base/text.h"
#include "reports/ci/junit.h"
#include "reports/result.h"
#include "reports/stored/record_format.h"
#include "reports/summary.h"
#include "reports/test/session_builder.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

using testing::HasSubstr;
using testing::Not;

// Of 40 steps, one in each line, this one has failed.
Session session_with_failed_step(uint32_t failed) {
    RunEntry entry = run_entry("mine", 1, Verdict::Fail);
    entry.record.findings = {finding(std::string(kTimelineRule), Verdict::Fail, "too late")};
    FailedTimeline& timeline = entry.record.timeline.emplace();
    timeline = {
        .story = "All goes well.", .fact = "too late", .signature = "s", .steps_in_file = 40};
    for (uint32_t i = 1; i <= 40; ++i) {
        timeline.steps.push_back({.number = i,
                                  .line = i,
                                  .text = "step { number " + std::to_string(i) + " }",
                                  .state = i < failed    ? StepState::Done
                                           : i == failed ? StepState::Failed
                                                         : StepState::NotReached,
                                  .at = Instant{} + seconds(i),
                                  .event = i,
                                  .note = i + 1 == failed ? "the leader: server 3" : "",
                                  .servers = {ServerId(3)}});
    }
    Session session;
    session.planned = 1;
    add_run(session, std::move(entry));
    complete(session, {});
    return session;
}

TEST(Steps, TheScreenHasThoseThatLedToTheFailure) {
    const std::string text = result_text(session_with_failed_step(30), {});
    EXPECT_THAT(text, HasSubstr("failed story: \"All goes well.\""));
    EXPECT_THAT(text, HasSubstr("29.000 s  step { number 29 }  # the leader: server 3"));
    EXPECT_THAT(text, HasSubstr("> line 30  30.000 s  step { number 30 }"));
    EXPECT_THAT(text, HasSubstr("23 steps before"));
    EXPECT_THAT(text, HasSubstr("10 steps not run"));
    EXPECT_THAT(text, Not(HasSubstr("what the scenario expects")));
    EXPECT_LE(lines_of(text).size(), 24U);
    EXPECT_THAT(result_text(session_with_failed_step(1), {}),
                HasSubstr("not run  step { number 2 }"));
}

TEST(Steps, ALongOneStaysOnOneLine) {
    Session session = session_with_failed_step(30);
    const std::string step =
        "step { when { operations_ok: 20 since_mark: true } crash { target { leader: true } "
        "restart_after: \"3s\" } }";
    session.runs[0].record.timeline.value().steps[29].text = step;
    EXPECT_THAT(result_text(session, {}), HasSubstr(step + "\n"));
    EXPECT_THAT(junit_xml(session, JunitFlavor::Strict), HasSubstr(step.substr(0, 90)));
}

TEST(Steps, JunitAndDetailsHaveAllOfThem) {
    const Session session = session_with_failed_step(30);
    for (const std::string& text :
         {junit_xml(session, JunitFlavor::Strict), session_summary(session)}) {
        for (const char* words : {"All goes well.", "number 1 }", " line 30 ", "number 40 }"}) {
            EXPECT_THAT(text, HasSubstr(words));
        }
    }
}

TEST(Steps, ComeBackFromJson) {
    const Session session = session_with_failed_step(30);
    const RunRecord again = session_from_json(session_to_json(session)).value().runs.at(0).record;
    EXPECT_THAT(story_and_steps(again), HasSubstr("> line 30"));
    EXPECT_EQ(story_and_steps(again), story_and_steps(session.runs[0].record));
    EXPECT_EQ(again.timeline.value().signature, "s");
    EXPECT_EQ(again.timeline.value().steps[0].servers.size(), 1U);
}

TEST(Steps, APolicyIsWaivedByItsOwnRule) {
    Session session = session_with_failed_step(1);
    session.runs[0].record.findings[0].oracle = kFlow;
    EXPECT_THAT(result_text(session, {}), HasSubstr("--known-failure 'replication flow'"));
}

TEST(Steps, ThoseOfTheSwarmHaveNumbersAndNoStory) {
    Session session = session_with_failed_step(1);
    session.runs[0].record.timeline.value().steps[0].line = 0;
    EXPECT_THAT(result_text(session, {}), HasSubstr("> step 1"));
    EXPECT_THAT(result_text(session, {}), Not(HasSubstr("failed story")));
}

}  // namespace
}  // namespace wavetank
