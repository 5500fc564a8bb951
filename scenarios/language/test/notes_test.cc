// An untrue story fails or gets a note, and a true one passes without a note.
#include <fmt/format.h>
#include <gmock/gmock.h>

#include "scenarios/language/print.h"
#include "scenarios/language/test/whole_language.h"

namespace wavetank::notes {
namespace {

using testing::HasSubstr;

const std::string kCut = kBusy + "mark {}; partition { shape: ISOLATE @1 }; ";
const std::string kTwoDown = "crash { target { servers: [2, 3] } }; ";
const std::string kSameTerm = "metric: TERM max: 0 since_mark: true";
const std::string kMany = "clients { count: 60 } client_network { latency { constant: '20ms' } }";

std::string result_of(const std::string& text) {
    return result_of_seeds(setup_of_text(from_shorthand(text)), 4);
}

TEST(Notes, NameWhatNoSeedHasTested) {
    const std::pair<std::string, const char*> cases[] = {
        {kCut + "when { leader_exists: true } within: '1ms'", "new_leader"},
        {kCut + "when { leader_exists: true } within: '1s' crash { target { leader: true } }",
         "at once"},
        {kCut + "when { not { no_leader: true } }", "at once"},
        {kCut + "after: '60ms' expect { " + kSameTerm + " }; after: '2s' wait {}", "ended before"},
        {kCut + "after: '60ms' expect { leader_exists: true }; after: '2s' wait {}",
         "ended before"},
        {kCut + "always { holds { " + kSameTerm + " } lasts: '60ms' }", "ended before"},
        {kBusy + kTwoDown + "after: '1s' expect { outage_max: '2s' }", "ended before"},
        {kBusy + kTwoDown + "after: '2s' expect { operations_ok: 5 }", "since_mark"},
        {kBusy + kTwoDown + "when { any_of [{ committed: 2 }, { leader_is: 2 }] }", "since_mark"},
        {kBusy + kTwoDown + "when { all_of [{ committed: 2 }, { no_leader: true }] }",
         "since_mark"},
        {kBusy + "always { holds { operations_ok: 5 } }; " + kTwoDown + "wait {}", "never falls"},
        {kBusy + "always { holds { leader_is: 1 } }", "at which it began"},
        {kMany + kBusy + "mark {}; after: '15ms' " + kTwoDown +
             "when { operations_ok: 1 since_mark: true }",
         "only operations from before"},
        {kBusy + kTwoDown + "after: '1s' stop_clients {}; when { all_answered: true }", "given up"},
        {kBusy + "pause { @* }; after: '1s' expect { one_leader: true }", "paused"},
        {kBusy + "pause { @1 }; after: '2s' expect { server { @1 is: LEADER } }", "keeps its role"},
        {kCut + "after: '2s' expect { server { target { leader: true } is: LEADER } }", "a name"},
        {kBusy + "mark {}; crash { @1 }; when { leader_exists: true }; when { new_leader: true } "
                 "within: '1ms'",
         "has no within"},
        {kCut + "always { holds { write_outage_max: '3s' } lasts: '2s' }", "raise lasts"},
        {kBusy + "crash { @3 }; after: '2s' expect { metric: SNAPSHOTS_INSTALLED max: 0 }",
         "still down"},
        {kCalm + "after: '1s' partition { shape: ISOLATE @3 }; after: '2s' expect { server { @3 "
                 "is: CAUGHT_UP } }",
         "fall behind"},
        {kCalm + "invoke { key: 'x' value: '1' }; after: '1s' crash { @* restart_after: '1s' }; "
                 "when { key { name: 'x' exists: false } }",
         "applied their logs"},
        {"clients { readers: 2 }" + kBusy +
             "stall_disk { @* }; mark {}; when { operations_ok: 10 since_mark: true }",
         "only reads"},
        {kBusy + "expect { metric: TERM min: 0 }", "every value"},
        {kBusy + "expect { metric: LEADERS max: 3 }", "every value"},
        {kCalm + "crash { @3 }; after: '1s' expect { not { server { @3 is: LEADER } } }",
         "were down"},
        {kCalm + "pause { @3 }; after: '1s' resume { @3 }; when { server { @3 is: CAUGHT_UP } }",
         "at once"},
        {kBusy + "campaign { @2 }; after: '1s' transfer { to { servers: 2 } }", "won the election"},
        {kBusy + kTwoDown + "invoke {}; after: '1s' wait {}", "no write was answered"},
        {kBusy +
             "change_members { remove { servers: 3 } }; change_members { remove { servers: 2 } }",
         "not finished"},
        {kBusy + "change_members { add { servers: 3 } }", "members already"},
        {kBusy + "transfer { to { servers: 2 } }; transfer { to { servers: 3 } }", "not finished"},
        {"clients { count: 1 readers: 1 mix { put: 1 } value_bytes: 9000 } client_network { "
         "bytes_per_second: 1000000 queue_bytes_max: 5000 }" +
             kBusy + "wait {}",
         "no put was answered"},
        {"clients { mix { get: 1 } watches: '50%' }" + kBusy + "wait {}", "no watch was told"},
        {"nemesis { crash: 1 interval { constant: '1h' } }" + kBusy + "wait {}", "kind crash"},
        {"servers: 1 nemesis { crash: 1 keep_majority_running: true } | at: '9s' wait {}",
         "kind crash"},
    };
    for (const auto& [text, words] : cases) {
        const std::string result = result_of(text);
        EXPECT_THAT(result, testing::AllOf(testing::StartsWith("NOTE"), HasSubstr(words))) << text;
    }
}

TEST(Notes, SpareWhatCanFail) {
    const std::string cases[] = {
        kCut + "when { new_leader: true } within: '2s'; expect { metric: TERM min: 2 }",
        kCut + "may_be_idle: true when { leader_exists: true } within: '1s'; after: '1s' wait {}",
        kBusy + "mark {}; crash { @3 }; after: '60ms' expect { " + kSameTerm +
            " }; after: '1s' wait {}",
        kBusy +
            "crash { @1 }; always { holds { no_leader: true } lasts: '80ms' }; after: '2s' wait {}",
        kBusy + "crash { @3 }; expect { server { @3 is: DOWN } }",
        kBusy +
            "crash { @3 }; when { one_leader: true } within: '1s' transfer {}; when { leader_is: 2 "
            "}",
        kBusy + "mark {}; campaign { @2 }; after: '1s' expect { " + kSameTerm + " }",
        kCalm + kTwoDown + "invoke {}; after: '1s' expect { metric: OPERATIONS_OK max: 0 }",
        kCalm + kTwoDown +
            "invoke {}; after: '1s' mark {}; restart { @* }; when { operations_ok: 1 since_mark: "
            "true }",
        kBusy + kTwoDown +
            "after: '1s' always { holds { no_leader: true } }; after: '1s' restart { @* }",
        kBusy +
            "always { holds { all_of [{ leader_is: 1 }, { outage_max: '1s' }] } }; crash { @3 }",
    };
    for (const std::string& text : cases) EXPECT_EQ(result_of(text), "pass") << text;
}

TEST(Notes, DoNotChangeARun) {
    const std::string rest = "after: '60ms' expect { leader_is: 1 }; after: '1s' wait {}";
    EXPECT_EQ(run_shorthand(kCut + rest).digest,
              run_shorthand(kCut + "may_be_idle: true " + rest).digest);
}

// The rule needs no second run. This compares it with one, in which all servers are paused.
TEST(Notes, AgreeWithControlRuns) {
    const std::string causes[] = {"crash { @1 }; ", "crash { @3 }; ",
                                  "partition { shape: ISOLATE @1 }; ", "transfer {}; ",
                                  "partition { shape: ISOLATE @3 }; after: '1s' heal_network {}; "};
    int idle = 0;
    int tested = 0;
    for (const std::string& cause : causes) {
        for (const char* condition :
             {"leader_exists: true", "new_leader: true", "committed: 2", "operations_ok: 3",
              "operations_ok: 3 since_mark: true", "voters: 3", "server { @3 is: FOLLOWER }",
              "metric: TERM min: 2"}) {
            const auto run = [&](const char* control) {
                return run_shorthand(
                    fmt::format("{}{}mark {{}}; {}label: 'claim' when {{ {} }} within: '2s'", kBusy,
                                cause, control, condition));
            };
            const RunRecord real = run("");
            if (real.verdict != Verdict::Pass) continue;
            const bool needs_no_server = run("pause { @* }; ").verdict == Verdict::Pass;
            EXPECT_EQ(testing::Matches(testing::Contains(HasSubstr("(claim)")))(real.remarks),
                      needs_no_server)
                << cause << condition;
            ++(needs_no_server ? idle : tested);
        }
    }
    EXPECT_GE(std::min(idle, tested), 10);
}

TEST(SinceMark, CountsNoEarlierWork) {
    const std::string restarted =
        kCalm + "invoke { count: 5 }; after: '1s' crash { @* }; mark {}; restart { @* }; ";
    for (const std::string& text :
         {kMany + kBusy +
              "crash { @* }; mark {}; when { operations_ok: 1 since_mark: true } within: '1s'",
          restarted + "when { committed: 5 since_mark: true } within: '2s'",
          restarted + "when { metric: TERM min: 1 since_mark: true } within: '50ms'"})
        EXPECT_THAT(result_of(text), HasSubstr("since the mark to be at least")) << text;
}

TEST(Always, CoversAFaultOfTheLastStep) {
    const std::pair<std::string, std::string> cases[] = {
        {kSameTerm, "crash { @1 }"},
        {kSameTerm, "stall_disk { @1 }"},
        {kSameTerm, "transfer {}"},
        {"outage_max: '100ms'", "crash { @1 }"},
        {"outage_max: '3s'", kTwoDown + "wait {}"},
        {"leader_exists: true", kTwoDown + "wait {}"}};
    for (const auto& [condition, last] : cases) {
        const std::string text =
            fmt::format("{}mark {{}}; always {{ holds {{ {} }} }}; {}", kBusy, condition, last);
        EXPECT_THAT(result_of(text), HasSubstr("all the time")) << text;
    }
}

TEST(Recovery, HasTheTimeThatTheSettingsNeed) {
    const auto slow =
        setup_of_text(from_shorthand("options { election_timeout_min: '6s' election_timeout_max: "
                                     "'9s' heartbeat_interval: '1s' } "
                                     "| when { operations_ok: 50 } crash { @* }"));
    EXPECT_EQ(result_of_seeds(slow, 5), "pass");
    EXPECT_THAT(print_scenario(slow), testing::Not(HasSubstr("liveness")));
    EXPECT_EQ(result_of("clients { operation_timeout: '100us' may_be_unanswered: true }" + kBusy +
                        "wait {}"),
              "pass");
}

TEST(Conditions, MistakesInTheirPartsAreNamed) {
    const std::pair<const char*, const char*> cases[] = {
        {"not { new_leader: true }", "no step before has a mark"},
        {"all_of { server { target { named: 'x' } is: UP } }", "no step gives the name"},
        {"not {}", "asks nothing"},
        {"one_leader: true any_of { committed: 1 }", "two questions"},
        {"not { outage_max: '1s' }", "goes with all_of"},
        {"all_of { committed: 1 } since_mark: true", "single question"}};
    for (const auto& [condition, words] : cases) {
        const auto setup =
            parse_scenario(fmt::format("story: 's' step {{ expect {{ {} }} }}", condition), "f");
        ASSERT_FALSE(setup.ok()) << condition;
        EXPECT_THAT(setup.error().message, HasSubstr(words));
    }
}

}  // namespace
}  // namespace wavetank::notes
