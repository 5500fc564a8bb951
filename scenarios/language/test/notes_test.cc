// An untrue story fails or gets a note, and a true one passes without a note.
#include <fmt/format.h>
#include <gmock/gmock.h>

#include <random>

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

void expect_notes(std::span<const std::pair<std::string, const char*>> cases) {
    for (const auto& [text, words] : cases) {
        const std::string result = result_of(text);
        EXPECT_THAT(result, testing::AllOf(testing::StartsWith("NOTE"), HasSubstr(words))) << text;
    }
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
        {kBusy + "expect { metric: TERM min: 0 }", "every value"},
        {kBusy + "lose_disk { @3 }; mark {}; when { committed: 9 since_mark: true }; when { server "
                 "{ target { followers: true } is: CAUGHT_UP } }",
         "leaves out"},
        {kBusy + "expect { metric: LEADERS max: 3 }", "every value"},
        {kCalm + "crash { @3 }; after: '1s' expect { not { server { @3 is: LEADER } } }",
         "were down"},
        {kCalm + "pause { @3 }; after: '1s' resume { @3 }; when { server { @3 is: CAUGHT_UP } }",
         "at once"},
        {kBusy + "campaign { @2 }; after: '1s' transfer { to { servers: 2 } }",
         "began an election"},
        {"liveness { owed: false }" + kBusy + "crash { @* }; invoke {}; after: '1s' wait {}",
         "no operation was answered"},
        {kBusy +
             "change_members { remove { servers: 3 } }; change_members { remove { servers: 2 } }",
         "not finished"},
        {kBusy + "change_members { add { servers: 3 } }", "members already"},
        {kBusy + "transfer { to { servers: 2 } }; transfer { to { servers: 3 } }", "not finished"},
        {"clients { count: 1 readers: 1 mix { put: 1 } value_bytes: 9000 request_timeout: '50ms' "
         "operation_timeout: '100ms' } client_network { bytes_per_second: 30000 }" +
             kBusy + "wait {}",
         "no put was answered"},
        {"clients { mix { get: 1 } watches: '50%' }" + kBusy + "wait {}", "no watch was told"},
        {"nemesis { crash: 1 interval { constant: '1h' } }" + kBusy + "wait {}", "kind crash"},
        {"servers: 1 nemesis { crash: 1 keep_majority_running: true } | at: '9s' wait {}",
         "kind crash"},
    };
    expect_notes(cases);
}

TEST(Notes, ApplyToEachRoundAndKindOfCheck) {
    const std::pair<std::string, const char*> cases[] = {
        {kCut + "when { leader_exists: true } within: '50s'; after: '1s' heal_network {}",
         "at once"},
        {kCut + "repeat { times: 40 step { wait {} } }; when { leader_exists: true }", "at once"},
        {kCut + "when { leader_exists: true } measure { name: 'failover' }", "measured 0 ms"},
        {kCut + "after: '1s' when { new_leader: true }; measure { name: 'failover' }",
         "measured 1 s"},
        {kCut + "after: '1s' when { new_leader: true } within: '50ms'", "end of at and after"},
        {kBusy + "crash { @1 restart_after: '10ms' }; mark {}; when { new_leader: true }",
         "no leader at the mark"},
        {kBusy + "mark {}; repeat { times: 2 step { crash { target { random_followers: 1 } } } "
                 "step { when { operations_ok: 20 since_mark: true } within: '2s' } }",
         "move the mark next to that step (in round 2)"},
        {"clients { operations_max: 10 }" + kBusy +
             "always { holds { write_outage_max: '100ms' } }; after: '1s' crash { @1 }",
         "no client wrote after line"},
        {"nemesis { crash_leader: 1 ambush: '0%' interval { constant: '2s' } } | at: '1s' always { "
         "holds { outage_max: '200ms' } lasts: '500ms' }; at: '3s' wait {}",
         "no fault fell into the 500 ms"},
        {"| at: '1s' mark {}; after: '1s' expect { " + kSameTerm +
             " }; crash { target { leader: true } }",
         "no fault fell into the 1 s"},
        {kBusy + "always { holds { not { server { target { servers: [2, 3] } is: LEADER } } } }; "
                 "crash { @1 }",
         "is_not: LEADER"},
        {kCalm + "invoke { key: 'x' value: '1' }; after: '1s' expect { key { name: 'y' exists: "
                 "false } }",
         "key was never written"},
        {kCalm + "invoke { key: 'x' value: '1' }; after: '1s' expect { not { key { name: 'x' "
                 "value: '2' } } }",
         "value was never written"},
        {kBusy + "crash { @3 restart_after: '9s' }; after: '1s' when { caught_up: true }; after: "
                 "'9s' wait {}",
         "caught_up ignores"},
        {"servers: 5" + kBusy +
             "crash { @3 restart_after: '9s' }; crash { @4 restart_after: '10ms' }; after: '10ms' "
             "wait {}; when { caught_up: true }; after: '9s' wait {}",
         "caught_up ignores"},
        {kCut + "always { holds { write_outage_max: '2s' } lasts: '2s' }", "raise lasts"},
        {kBusy + "mark {}; crash { @1 }; expect { write_outage_max: '150ms' since_mark: true }",
         "at once"},
    };
    expect_notes(cases);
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
            "crash { @1 }; mark {}; when { new_leader: true } within: '2s' measure { name: "
            "'failover' }",
        kBusy +
            "crash { @1 }; mark {}; when { committed: 20 since_mark: true }; when { caught_up: "
            "true }",
        kBusy +
            "crash { @3 restart_after: '1s' }; after: '2s' when { server { @* is: UP } } within: "
            "'100ms'",
        kCut + "after: '1s' when { new_leader: true } within: '2s'",
        "| at: '1s' mark {}; after: '1s' expect { " + kSameTerm +
            " }; crash { target { leader: true } }; when { new_leader: true }",
        kCalm +
            "after: '1s' expect { key { name: 'x' exists: false } }; invoke { key: 'x' value: '1' "
            "}; after: '1s' wait {}",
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

// A timeline that ends with a claim, and the same with all servers paused after its last cause.
struct Drawn {
    std::string real;
    std::string control;
};
Drawn draw_timeline(uint64_t seed) {
    std::mt19937_64 bits(seed);
    const auto one_of = [&](std::initializer_list<const char*> texts) {
        return std::string(texts.begin()[bits() % texts.size()]);
    };
    std::string text = kBusy + "mark {}; ";
    for (uint64_t earlier = bits() % 3; earlier > 0; --earlier) {
        text += one_of(
            {"crash { @2 restart_after: '200ms' }; ", "pause { @3 resume_after: '300ms' }; ",
             "partition { shape: ISOLATE @1 heal_after: '600ms' }; ", "invoke { count: 3 }; "});
        text += "after: '1500ms' wait {}; ";
    }
    text += one_of({"mark {}; ", ""});
    text +=
        one_of({"crash { target { leader: true } }; ", "crash { target { random_followers: 1 } }; ",
                "partition { shape: ISOLATE target { leader: true } }; ", "transfer {}; ",
                "stall_disk { target { random_followers: 1 } }; ",
                "partition { shape: ISOLATE @3 }; after: '1s' heal_network {}; "});
    const std::string claim = fmt::format(
        "{}label: 'claim' when {{ {} }} within: '{}'",
        one_of({"", "mark {}; ", "repeat { times: 40 step { wait {} } }; "}),
        one_of({"leader_exists: true", "new_leader: true", "committed: 2", "operations_ok: 3",
                "operations_ok: 30 since_mark: true", "committed: 20 since_mark: true", "voters: 3",
                "server { @3 is: FOLLOWER }", "metric: TERM min: 2", "not { no_leader: true }",
                "any_of [{ committed: 2 }, { new_leader: true }]"}),
        one_of({"2s", "60s"}));
    return {text + claim, text + "pause { @* }; " + claim};
}

// The rules need no second run. This compares them with one.
TEST(Notes, AgreeWithControlRuns) {
    int idle = 0;
    int tested = 0;
    for (uint64_t seed = 1; seed <= 120; ++seed) {
        const Drawn drawn = draw_timeline(seed);
        const RunRecord real = run_shorthand(drawn.real, seed);
        if (real.verdict() != Verdict::Pass) continue;
        const bool needs_no_server = run_shorthand(drawn.control, seed).verdict() == Verdict::Pass;
        EXPECT_EQ(testing::Matches(testing::Contains(HasSubstr("(claim)")))(unmet_in(real)),
                  needs_no_server)
            << "seed " << seed << ": " << drawn.real;
        ++(needs_no_server ? idle : tested);
    }
    EXPECT_GE(std::min(idle, tested), 30);
}

TEST(Notes, AControlRunFailsBecauseItsServersArePaused) {
    for (const char* condition : {"new_leader: true", "metric: TERM min: 2"}) {
        const RunRecord control =
            run_shorthand(fmt::format("{}crash {{ @1 }}; mark {{}}; pause {{ @* }}; label: 'claim' "
                                      "when {{ {} }} within: '2s'",
                                      kBusy, condition));
        EXPECT_THAT(outcome_of(control), HasSubstr("servers 2 and 3 are paused"));
    }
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

TEST(Notes, SayThatNoClientWasServedUnderRandomFaults) {
    const auto nemesis = [](const std::string& most) {
        return "nemesis { crash: 1 interval { constant: '10ms' } duration { constant: '30s' } "
               "active_max: " +
               most + " } ";
    };
    const std::string warm =
        "| stop_nemesis {} may_be_idle: true; when { operations_ok: 20 } "
        "start_nemesis {}; ";
    for (const std::string& steps :
         {warm + "at: '5s' wait {}", warm + "at: '5s' stop_nemesis {}; at: '9s' wait {}",
          std::string("| at: '5s' wait {}")}) {
        EXPECT_THAT(result_of(nemesis("3") + steps), HasSubstr("no client was served")) << steps;
        EXPECT_EQ(result_of(nemesis("3") + "clients { may_be_unanswered: true }" + steps), "pass");
        EXPECT_EQ(result_of(nemesis("1") + steps), "pass") << steps;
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
