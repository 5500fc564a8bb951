// A fault that a file asks for either happens, or the result says that it did not.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "scenarios/language/test/run_text.h"
#include "sim/setup/needs.h"
#include "sim/setup/systems.h"

namespace wavetank {
namespace {

using testing::AllOf;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

// The text stands in line 2. Server 1 leads from the start.
RunRecord run_with(const std::string& text) {
    const std::string end = R"(step { after: "500ms" wait {} })";
    return run_simulation(setup_of_text("\n" + text + kFirstServerLeads + end), 1);
}
void expect_unknown(const std::string& text, const char* reason) {
    const RunRecord record = run_with(text);
    EXPECT_EQ(record.verdict(), Verdict::Unknown) << text;
    EXPECT_THAT(outcome_of(record), AllOf(StartsWith("line 2: "), HasSubstr(reason)));
}

TEST(IdleFaults, AMessageFaultThatHappensPasses) {
    for (const std::string fate : {"LOST", "DUPLICATED", "REORDERED"}) {
        const RunRecord record =
            run_with("message_fault { from: 1 to: 2 number: 3 fate: " + fate + "}");
        EXPECT_EQ(outcome_of(record), "pass");
    }
    int corrupted = 0;
    for (int number = 1; number <= 10; ++number) {
        const RunRecord record = run_with("message_fault { from: 1 to: 2 fate: CORRUPTED number: " +
                                          std::to_string(number) + "}");
        EXPECT_EQ(record.verdict() == Verdict::Pass, record.corrupted == 1) << number;
        corrupted += static_cast<int>(record.corrupted);
    }
    EXPECT_GT(corrupted, 0);
}

TEST(IdleFaults, AMessageFaultThatDoesNotHappenIsUnknown) {
    expect_unknown("message_fault { from: 1 to: 2 number: 1000000 fate: LOST }", "end with number");
    expect_unknown("message_fault { from: 1 to: 2 number: 1 fate: CORRUPTED }", "no payload");
    expect_unknown("message_fault { from_client: 1 to: 1 number: 1 fate: CORRUPTED }",
                   "only messages between servers");
    expect_unknown(R"(message_fault { from: 1 to: 2 number: 1 fate: LOST }
                      step { partition { shape: ISOLATE target { servers: 2 } } })",
                   "the link was cut");
}

TEST(IdleFaults, AFileMayAllowThat) {
    const RunRecord record =
        run_with("message_fault { from: 1 to: 2 number: 1000000 fate: LOST may_be_nobody: true }");
    EXPECT_EQ(outcome_of(record), "pass");
}

TEST(IdleFaults, AStepThatMayFindNobodyMustFindSomebodyOnce) {
    const std::string crash = "crash { target { leader: true may_be_nobody: true } }";
    EXPECT_THAT(unmet_in(run_with("step { " + crash + " }")),
                Contains("line 2: the step had no effect: there is no leader"));
    EXPECT_THAT(unmet_in(run_with("step { may_be_idle: true " + crash + " }")),
                Not(Contains(StartsWith("line 2"))));
}

TEST(IdleFaults, ALoggedFaultAllowsIt) {
    std::vector<MessageFault> faults;
    run_simulation(setup_of_text(R"(network { loss: "20%" })"), 1, {.message_faults = &faults});
    EXPECT_TRUE(faults.empty()) << "the faults have ended at once";
    run_simulation(setup_of_text(R"(network { loss: "20%" } step { at: "1s" wait {} })"), 1,
                   {.message_faults = &faults});
    ASSERT_FALSE(faults.empty());
    EXPECT_TRUE(faults.front().may_be_nobody);
}

TEST(IdleFaults, TheResultNamesWhatChanceHasLeftOut) {
    EXPECT_THAT(unmet_in(run_with(R"(nemesis { interval { constant: "1h" } crash: 1 })"), true),
                ElementsAre(StartsWith("line 2: nemesis: no fault of the kind crash has had")));
    EXPECT_THAT(unmet_in(run_with(R"(nemesis { interval { constant: "300ms" } clog: 1 })"), true),
                ElementsAre());
    EXPECT_THAT(unmet_in(run_with(R"(link { from: 2 to: 3 quality { loss: "1%" } }
                                     link { from: 1 to: 3 quality { loss: "1%" } })")),
                AllOf(Contains(StartsWith("line 2: link: its settings applied to no message")),
                      Not(Contains(StartsWith("line 3: link")))));
}

TEST(IdleFaults, ALinkMayBeUsedOnlyInTheRecovery) {
    const std::string link = R"(link { from: 2 quality { latency { constant: "9ms" } } }
                                step { crash { target { servers: 2 } } })";
    const auto is_unused = Contains(HasSubstr("applied to no message"));
    EXPECT_THAT(unmet_in(run_with(link)), Not(is_unused));
    EXPECT_THAT(unmet_in(run_with(link + "liveness { owed: false }")), is_unused);
    EXPECT_THAT(unmet_in(run_with(link + "liveness { fast_links_and_disks: true }")), is_unused);
}

TEST(IdleFaults, ALibraryDoesNotLoseRandomFaultsInSilence) {
    wavetank::Setup some = setup_of_text("nemesis { crash: 1 transfer: 1 crash_at_writes: 9 }");
    some.system.library = "other.so";
    leave_out_impossible_faults(&some);
    EXPECT_EQ(unmet_need(some), "");
    some.system.library.clear();
    EXPECT_THAT(unmet_in(run_simulation(some, 1), true),
                AllOf(Contains(HasSubstr("does not support transfer")),
                      Contains(HasSubstr("does not support crash_at_writes"))));
    wavetank::Setup all = setup_of_text("nemesis { swap_disk: 1 }");
    all.system.library = "other.so";
    leave_out_impossible_faults(&all);
    EXPECT_EQ(unmet_need(all), "the random fault swap_disk");
}

}  // namespace
}  // namespace wavetank
