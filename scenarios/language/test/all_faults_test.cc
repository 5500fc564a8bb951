// Each action of the schema has a consequence that does not occur without it. If it can come to
// nothing, its step fails, or the result says so.
#include <gmock/gmock.h>

#include "scenarios/language/test/whole_language.h"
#include "scenarios/language/warnings.h"

namespace wavetank::all_faults {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

const std::string kAllDown = kCalm + "crash { @* }; after: '10ms' wait {}; ";
const std::string kWriters = "clients { mix { put: 1 } }" + kBusy;
const std::string kFiles = "disk { storage: LOG_FILES }" + kBusy;
const std::string kPauses = "nemesis { pause: 1 interval { constant: '200ms' } } |";
const std::string kNewLeader = "clients { count: 0 } | campaign { @1 }; when { leader_is: 1 }; ";
const std::string kNoRecovery = "liveness { owed: false }";

const std::string kMark = "after: '50ms' mark {}; after: '250ms' expect { since_mark: true ";
const std::string kThirdFallsBehind = kMark + "server { @3 commit { max: 0 } } }";
const std::string kThirdGoesOn = kMark + "server { @3 commit { min: 5 } } }";
const std::string kNoAnswers = kMark + "metric: OPERATIONS_OK max: 0 }";
const std::string kThirdStops = "when { disk_stops: 1 } within: '5s'";
const std::string kThirdIsRefused =
    "crash { target { servers: 3 may_be_nobody: true } }; restart { @3 }; expect { disks_refused: "
    "1 }";

struct Case {
    std::string before;
    std::string action;
    std::string consequence;
    std::string idle_after = {};  // empty: it always has an effect, or it is no fault
};
const Case kCases[] = {
    {kCalm, "crash { @3 }", "expect { server { @3 is: DOWN } }", kCalm + "lose_disk { @3 }; "},
    {kCalm + "crash { @3 }; ", "restart { @3 }", "expect { server { @3 is: UP } }", kCalm},
    {kBusy, "pause { @3 }", kThirdFallsBehind, kAllDown},
    {kBusy + "pause { @3 }; ", "resume { @3 }", kThirdGoesOn, kBusy},
    {kBusy + "crash { @1 }; ", "campaign { @2 }",
     "after: '1us' expect { server { @2 is: CANDIDATE } }; after: '50ms' wait {}", kAllDown},
    {kBusy, "partition { shape: ISOLATE @3 }", kThirdFallsBehind, kAllDown},
    {kBusy, "cut { from { servers: 1 } to { servers: 3 } }", kThirdFallsBehind, kAllDown},
    {kBusy, "cut { from { servers: 3 } to { servers: 1 } both_ways: true }", kThirdFallsBehind,
     kAllDown},
    {kBusy + "partition { shape: ISOLATE @3 }; ",
     "restore { from { servers: 3 } to { servers: 1 } both_ways: true }", kThirdGoesOn, kBusy},
    {kBusy, "clog { from { servers: 1 } to { servers: 3 } }", kThirdFallsBehind, kAllDown},
    {kBusy + "clog { from { all: true } to { servers: 3 } }; ",
     "release { from { all: true } to { servers: 3 } }", kThirdGoesOn, kBusy},
    {kBusy, "set_quality { from { servers: 1 } to { servers: 3 } quality { loss: '100%' } }",
     kThirdFallsBehind, kAllDown},
    {kBusy + "partition { shape: ISOLATE @3 }; ", "heal_network {}", kThirdGoesOn},
    {kCalm, "change_clock { @1 freeze_for: '500ms' }",
     "after: '600ms' expect { metric: TERM min: 2 }", kAllDown},
    {kCalm, "invoke {}", "when { operations_ok: 1 } within: '1s'"},
    {kBusy, "stop_clients {}", kNoAnswers},
    {kBusy + "stop_clients {}; ", "start_clients {}", kThirdGoesOn},
    {kPauses, "stop_nemesis {}", "always { holds { server { @* is_not: PAUSED } } lasts: '2s' }"},
    {kPauses + "stop_nemesis {}; ", "start_nemesis {}",
     "when { server { @1 is: PAUSED } } within: '9s'"},
    {kCalm, "change_members { remove { servers: 3 } }", "when { changes_done: 1 } within: '1s'",
     kNewLeader},
    {kCalm, "transfer { to { servers: 3 } }", "when { leader_is: 3 } within: '1s'", kNewLeader},
    {kBusy, "take_snapshot { @3 }", "when { snapshots_taken: 1 } within: '1s'",
     "clients { count: 0 } |"},
    {kCalm + "change_members { remove { servers: 3 } }; after: '1s' crash { @3 }; ",
     "wipe_disk { @3 }", "restart { @3 }; expect { server { @3 term { max: 0 } } }", kCalm},
    {kWriters, "stall_disk { @* }", kNoAnswers, kCalm},
    {kWriters + "stall_disk { @* }; ", "release_disk { @* }", kThirdGoesOn, kCalm},
    {kBusy, "fail_disk { @3 write: true }", kThirdStops, kCalm},
    {kFiles, "fail_disk { @3 read: true }", kThirdIsRefused, kBusy},
    {kFiles, "fail_disk { @3 open: true }", kThirdIsRefused},
    {"disk { storage: SQLITE }" + kBusy, "fill_disk { @3 }", kThirdStops,
     "disk { storage: SQLITE }" + kCalm},
    {kWriters, "slow_disk { @* write { constant: '400ms' } }", kNoAnswers, kCalm},
    {kBusy + "fail_disk { @3 write: true }; ", "mend_disk { @3 }", kThirdGoesOn, kCalm},
    {kFiles, "rot_disk { @3 entry: 3 }", kThirdIsRefused, kNoRecovery + kFiles},
    {kFiles, "misplace_write { @3 }", "after: '1s' " + kThirdIsRefused, kNoRecovery + kFiles},
    {kCalm, "save_disk { @* }", "restore_disk { @* }; expect { server { @* log: 1 } }"},
    {kFiles, "roll_back_disk { @3 }", "expect { need_operator: 1 }"},
    {kFiles, "clone_disk { @3 from { servers: 2 } }", kThirdIsRefused},
    {kBusy, "lose_disk { @3 }", "expect { need_operator: 1 }"},
    {kFiles, "lose_log { @3 }", kThirdIsRefused},
    {kCalm, "swap_disk { @3 }", "expect { server { @3 term { max: 0 } } }",
     kCalm + "lose_disk { @2 }; "},
    {kCalm + "lose_disk { @3 }; ", "replace_server { @3 }",
     "when { servers_replaced: 1 } within: '5s'", kNoRecovery + kAllDown},
    {kCalm + "save_disk { @* }; transfer {}; after: '1s' wait {}; ", "restore_disk { @* }",
     "expect { server { @* log: 1 } }"},
    {kBusy, "backup { within: '1s' }", "restore_backup {}", kAllDown},
    {kBusy + "backup {}; invoke { key: 'x' value: '1' }; after: '1s' wait {}; ",
     "restore_backup {}", "after: '2s' expect { key { name: 'x' exists: false } }", kCalm},
    {kCalm, "recover { @3 }", "when { voters: 1 } within: '2s'"},
};

TEST(AllFaults, ActOrSayThatTheyDidNot) {
    for (const Case& each : kCases) {
        SCOPED_TRACE(each.action);
        const std::string step = "label: 'act' " + each.action + "; ";
        const auto setup = setup_of_text(from_shorthand(each.before + step + each.consequence));
        const RunRecord acted = run_simulation(setup, 1);
        EXPECT_EQ(outcome_of(acted), "pass");
        EXPECT_THAT(unmet_in(acted), Not(Contains(HasSubstr("(act)"))));
        EXPECT_THAT(step_warnings(setup), IsEmpty());
        const RunRecord without = run_shorthand(each.before + each.consequence);
        EXPECT_TRUE(without.verdict() == Verdict::Fail && without.timeline.has_value());
        if (each.idle_after.empty()) continue;
        const RunRecord idle = run_shorthand(each.idle_after + step + "after: '1s' wait {}");
        if (idle.verdict() == Verdict::Pass) {
            EXPECT_THAT(unmet_in(idle), Contains(HasSubstr("(act): the step had no effect")));
        } else {
            EXPECT_THAT(outcome_of(idle), testing::StartsWith("act: "));
        }
    }
}

TEST(AllFaults, HaveACase) {
    // These fields of a step do nothing to the cluster.
    std::set<std::string> covered = {
        "at",     "after",  "jitter", "when", "within", "label",       "mark",        "measure",
        "expect", "always", "choose", "wait", "repeat", "may_be_idle", "independent", "assume"};
    covered.insert("run");  // it needs an executable, as in the test executable_commands_steps
    for (const Case& each : kCases) covered.insert(each.action.substr(0, each.action.find(' ')));
    EXPECT_THAT(covered, testing::ContainerEq(fields_in_schema("Step")));
}

TEST(AllFaults, EachRandomOneActsOrIsNamed) {
    std::set<std::string> kinds = fields_in_schema("Nemesis");
    for (const char* setting :
         {"interval", "duration", "follow_up", "slow", "lossy", "corrupt", "slow_write",
          "voters_min", "witnesses_max", "clock_step_max", "drift_ppm_max", "keep_majority_running",
          "active_max", "wait_for_answer", "majority_rounds"})
        EXPECT_EQ(kinds.erase(setting), 1U);
    kinds.erase("command");  // it needs an executable, as in the test executable_commands_faults
    for (const std::string& kind : kinds) {
        SCOPED_TRACE(kind);
        const std::string file =
            "servers: 5 disk { storage: LOG_FILES } clients { count: 1 } nemesis { interval { "
            "constant: '400ms' } duration { constant: '200ms' } " +
            kind + (kind == "ambush" ? ": '50%' pause" : "") + ": 1 } |";
        std::vector<Step> faults;
        const auto run = [&](const char* steps) {
            return run_simulation(setup_of_text(from_shorthand(file + steps)), 1,
                                  {.faults = &faults});
        };
        // A fault may hit an idle link, so it needs several tries.
        EXPECT_THAT(unmet_in(run("at: '8s' wait {}"), true), IsEmpty());
        EXPECT_FALSE(faults.empty());
        const auto idle = unmet_in(run("stop_nemesis {}; at: '1s' wait {}"), true);
        EXPECT_THAT(idle, Contains(HasSubstr("of the kind " + kind)));
        EXPECT_EQ(idle.size(), kind == "ambush" ? 2U : 1U);  // an ambush is a pause
        EXPECT_TRUE(faults.empty());
    }
}

TEST(AllFaults, ALaterDiskErrorDoesNotSuspendOneThatLasts) {
    for (const std::string later : {"write: true only_call: 1000", "read: true only_call: 1"}) {
        EXPECT_EQ(outcome_of_text(R"(
            step { at: "1s" fail_disk { target { servers: 1 } sync: true } }
            step { when { disk_stops: 1 } fail_disk { target { servers: 1 } )" +
                                  later + R"( } }
            step { restart { target { servers: 1 } } }
            step { after: "1s" restart { target { down: true } } }
            step { after: "1s" expect { server { target { servers: 1 } is: DOWN } } })"),
                  "pass");
    }
}

TEST(AllFaults, HeldMessagesActOnlyIfTheyArrive) {
    const std::string hold = R"(
        step { when { operations_ok: 20 } choose { target { random_followers: 1 name: "a" } } }
        step { set_quality { from { all: true } to { named: "a" } quality { hold: "100%" }
                             lasts: "50ms" } }
        step { after: "100ms" wait {} }
    )";
    const std::string restart = R"(
        step { crash { target { named: "a" } restart_after: "10ms" } }
        step { after: "1s" wait {} }
    )";
    EXPECT_THAT(result_of_seeds(setup_of_text(hold), 3), HasSubstr("no held message arrived"));
    EXPECT_EQ(result_of_seeds(setup_of_text(hold + restart), 3), "pass");
    // The run ends before the fault does, so no server restarts or begins a term.
    const std::string random = R"(
        nemesis { interval { constant: "300ms" } duration { constant: "10s" } old_messages: 1 }
        options { election_timeout_min: "1s" election_timeout_max: "2s" }
        clients { count: 1 }
        step { at: "400ms" wait {} }
    )";
    EXPECT_THAT(result_of_seeds(setup_of_text(random), 1), HasSubstr("old_messages held back"));
}

TEST(AllFaults, ActAlsoWithoutSuccess) {
    const std::string no_recovery = "liveness { owed: false }";
    const std::string cases[] = {
        "| campaign { @3 }; when { server { @3 is: CANDIDATE } } within: '50ms' crash { @3 }",
        kBusy + "crash { @2 }; transfer { to { servers: 2 } }",
        kBusy + "transfer { to { servers: 2 } }; crash { @* }",
        "servers: 4 members { voters: [1, 2, 3] }" + no_recovery + kBusy +
            "pause { @4 }; change_members { add { servers: 4 } }",
        no_recovery + kBusy + "crash { target { servers: [2, 3] } }; invoke { stick: true @1 }",
        no_recovery + kBusy + "lose_disk { @3 }; replace_server { @3 }; when { voters: 2 } " +
            "within: '1s' crash { @* }",
        kBusy + "crash { @* }; invoke {}",
        kBusy + "stall_disk { @3 }; take_snapshot { @3 }"};
    for (const std::string& file : cases) {
        const RunRecord record = run_shorthand(file + "; after: '1s' wait {}");
        EXPECT_EQ(outcome_of(record), "pass") << file;
        EXPECT_THAT(unmet_in(record), Not(Contains(HasSubstr("had no effect")))) << file;
    }
}

TEST(AllFaults, TheRecoveryWaitsForTheirTime) {
    for (const char* fault : {"crash { @3 restart_after: '5s' }", "pause { @3 resume_after: '5s' }",
                              "partition { shape: ISOLATE @3 heal_after: '5s' }"}) {
        const RunRecord record = run_shorthand(kBusy + fault);
        EXPECT_THAT(unmet_in(record), IsEmpty()) << fault;
        EXPECT_GT(record.ended, Instant{} + seconds(5)) << fault;
        EXPECT_LT(run_shorthand(kBusy + "may_be_idle: true " + fault).ended, record.ended);
    }
}

TEST(AllFaults, OneThatTheRecoveryEndsEarlyIsNamed) {
    const std::string crash = kBusy + "crash { @3 restart_after: '1h' }; ";
    EXPECT_THAT(unmet_in(run_shorthand(crash + "after: '900ms' wait {}")),
                ElementsAre(HasSubstr("the recovery ended this fault")));
    EXPECT_THAT(unmet_in(run_shorthand(crash + "restart { @3 }")), IsEmpty());
}

TEST(Campaign, TheChosenServerWinsWithAnySeed) {
    const std::string wins = "campaign { @3 }; when { leader_is: 3 } within: '30ms'";
    const std::string files[] = {
        kCalm + "jitter: '50ms' crash { @1 }; " + wins,
        "servers: 5 " + kCalm + "jitter: '50ms' partition { shape: ISOLATE @1 }; " + wins,
        "processor { turn { constant: '1ms' } }" + kCalm + "jitter: '50ms' pause { @1 }; " + wins,
        "initial { server: 1 term: 7 } initial { server: 2 term: 7 } clients { count: 0 } |" + wins,
        "server_priority { server: 3 priority: 1 } clients { count: 0 } |" + wins,
        kCalm + "jitter: '50ms' campaign { @3 }; always { holds { leader_is: 1 } lasts: '1s' }"};
    for (const std::string& file : files) {
        const auto setup = setup_of_text(from_shorthand(file));
        for (uint64_t seed = 1; seed <= 200; ++seed)
            ASSERT_EQ(outcome_of(run_simulation(setup, seed)), "pass") << file << ", seed " << seed;
    }
}

TEST(StepWarnings, NameStepsThatFailInEveryRun) {
    const char* other_way =
        "cut { from { servers: 1 } to { servers: 2 } }; "
        "restore { from { servers: 2 } to { servers: 1 } }";
    const char* healed =
        "clog { from { all: true } to { all: true } }; heal_network {}; "
        "release { from { all: true } to { all: true } }";
    for (const char* steps :
         {"restart { @2 }", "crash { @1 }; restart { @2 }",
          "crash { @2 }; restart { @* }; restart { @2 }", "resume { @* }", "release_disk { @1 }",
          "mend_disk { @1 }", "wipe_disk { @1 }", "restore_backup {}", other_way, healed,
          "crash { target { leader: true } }", "transfer {}", "when { operations_ok: 1 }",
          "when { changes_done: 1 }", "when { transfers_done: 1 }", "when { lease_reads: 1 }",
          "when { voters: 4 }"}) {
        const auto setup =
            setup_of_text(from_shorthand(std::string("clients { count: 0 } |") + steps));
        EXPECT_EQ(step_warnings(setup).size(), 1U) << steps;
        // The cluster is idle, not stuck.
        const bool waits = std::string_view(steps).starts_with("when {");
        EXPECT_EQ(run_simulation(setup, 1).verdict(), waits ? Verdict::Unknown : Verdict::Fail)
            << steps;
    }
}

TEST(StepWarnings, NameTheTrapOfCaughtUp) {
    const auto warnings = [](const std::string& time) {
        return step_warnings(setup_of_text(from_shorthand("crash { @1 restart_after: '1s' }; " +
                                                          time + " when { caught_up: true }")));
    };
    EXPECT_THAT(warnings("after: '999ms'"), ElementsAre(HasSubstr("CAUGHT_UP")));
    EXPECT_THAT(warnings("after: '1s'"), IsEmpty());
}

}  // namespace
}  // namespace wavetank::all_faults
