// Each condition of the schema holds in one situation, and does not hold in another one.
#include <gmock/gmock.h>

#include <sstream>

#include "scenarios/language/print.h"
#include "scenarios/language/test/whole_language.h"

namespace wavetank::all_conditions {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

const std::string kSettle = "; after: '100ms' wait {}; ";
const std::string kStart = "clients { count: 0 } |";
const std::string kOpen = kCalm + "invoke { key: 'x' value: '1' }; ";
const std::string kWritten = kOpen + "wait {}" + kSettle;
const std::string kThirdDown = kCalm + "crash { @3 }; ";
const std::string kAllDown = kCalm + "crash { @* }; ";
const std::string kThirdBehind = kCalm + "pause { @3 }; invoke { key: 'x' value: '2' }" + kSettle;
const std::string kTwoLeaders = kCalm + "pause { @1 }; campaign { @2 }" + kSettle;
const std::string kTransferred = kCalm + "transfer { to { servers: 2 } }" + kSettle;
const std::string kRemoved = kCalm + "change_members { remove { servers: 3 } }" + kSettle;
const std::string kJoint =
    kCalm + "stall_disk { @2 }; change_members { remove { servers: 3 } }" + kSettle;
const std::string kLearner = "members { voters: [1, 2] learners: 3 }" + kCalm;
const std::string kAlone = kCalm + "partition { shape: ISOLATE @3 }; after: '1s' wait {}; ";
const std::string kSnapshot = kWritten + "take_snapshot { @1 }" + kSettle;
const std::string kInstalled = "options { snapshot_entries: 10 snapshot_trailing_entries: 1 }" +
                               kBusy + "crash { @3 restart_after: '2s' }; after: '3s' wait {}; ";
const std::string kLease =
    "options { lease_duration: '1s' } clock { error_bound: '1ms' } | at: '2s' wait {}; ";
const std::string kExpired = "sessions { sessions_max: 1 } | at: '2s' wait {}; ";
const std::string kDiskStop = kBusy + "fail_disk { @3 write: true }" + kSettle;
const std::string kDiskLost = kCalm + "lose_disk { @3 }; ";
const std::string kRefused = kDiskLost + "restart { @3 }; ";
const std::string kReplaced = kDiskLost + "replace_server { @3 }; after: '3s' wait {}; ";
const std::string kDark = kBusy + "crash { @* restart_after: '1s' }; after: '3s' wait {}; ";
const std::string kReaders = "clients { readers: 2 }" + kBusy;

struct Case {
    const char* covers;  // names of the schema
    std::string condition;
    std::string holds_after;
    std::string fails_after;
};
const Case kCases[] = {
    {"leader_exists", "leader_exists: true", kCalm, kAllDown},
    {"no_leader", "no_leader: true", kStart, kCalm},
    {"one_leader", "one_leader: true", kCalm, kTwoLeaders},
    {"leader_is", "leader_is: 2", kTwoLeaders, kCalm},
    {"committed", "committed: 2", kWritten, kCalm},
    {"operations_ok", "operations_ok: 1", kWritten, kOpen},
    {"all_answered", "all_answered: true", kWritten, kOpen},
    {"caught_up", "caught_up: true", kWritten, kThirdBehind},
    {"may_be_nobody", "caught_up: true may_be_nobody: true", kAllDown, kThirdBehind},
    {"voters", "voters: 2", kRemoved, kCalm},
    {"learners", "learners: 1", kLearner, kCalm},
    {"joint", "joint: true", kJoint, kRemoved},
    {"joint", "joint: false", kRemoved, kJoint},
    {"changes_done", "changes_done: 1", kRemoved, kJoint},
    {"transfers_done", "transfers_done: 1", kTransferred, kTwoLeaders},
    {"snapshots_taken", "snapshots_taken: 1", kSnapshot, kWritten},
    {"snapshots_installed", "snapshots_installed: 1", kInstalled, kSnapshot},
    {"lease_reads", "lease_reads: 1", kLease, kBusy},
    {"sessions_expired", "sessions_expired: 1", kExpired, kBusy},
    {"log_entries_max", "log_entries_max: 1", kCalm, kWritten},
    {"disk_stops", "disk_stops: 1", kDiskStop, kThirdDown},
    {"disks_refused", "disks_refused: 1", kRefused, kDiskLost},
    {"servers_replaced", "servers_replaced: 1", kReplaced, kDiskLost},
    {"need_operator", "need_operator: 1", kDiskLost, kThirdDown},
    {"outage_max", "outage_max: '1s'", kBusy, kDark},
    {"outage_max", "outage_max: '1s' since_mark: true", kDark + "mark {}" + kSettle,
     kBusy + "mark {}; crash { @* }; after: '2s' wait {}; "},
    {"write_outage_max", "write_outage_max: '100ms'", kReaders + "wait {}; after: '1s' wait {}; ",
     kReaders +
         "stall_disk { target { followers: true } }; after: '1s' expect { outage_max: '200ms' }; "},
    {"new_leader", "new_leader: true", kCalm + "mark {}; transfer {}" + kSettle,
     kTransferred + "mark {}; partition { shape: ISOLATE @2 }; "},
    {"new_leader", "new_leader: true", kCalm + "crash { @1 }; mark {}; after: '1s' wait {}; ",
     kTwoLeaders + "mark {}; crash { @2 }; "},
    {"all_of", "all_of [{ leader_is: 2 }, { one_leader: true }]", kTransferred, kTwoLeaders},
    {"any_of", "any_of [{ leader_is: 3 }, { server { @3 is: DOWN } }]", kThirdDown, kCalm},
    {"not", "not { leader_is: 1 }", kTransferred, kCalm},
    {"not", "not { any_of [{ committed: 2 }, { no_leader: true }] }", kCalm, kWritten},
    {"since_mark", "operations_ok: 1 since_mark: true", kBusy + "mark {}" + kSettle,
     kBusy + "mark {}; "},
    {"metric min LEADER", "metric: LEADER min: 2", kTransferred, kCalm},
    {"LEADERS", "metric: LEADERS min: 2", kTwoLeaders, kTransferred},
    {"max TERM", "metric: TERM max: 1", kAlone, kTransferred},
    {"COMMIT", "metric: COMMIT min: 1 max: 1", kCalm, kWritten},
    {"BEHIND", "metric: BEHIND min: 1 max: 1", kThirdBehind, kWritten},
    {"MESSAGES", "metric: MESSAGES min: 12", kCalm, kStart},
    {"BYTES", "metric: BYTES min: 1", kWritten, kCalm},
    {"OPERATIONS_OK", "metric: OPERATIONS_OK min: 1 max: 1", kWritten, kBusy},
    {"OPERATIONS_OPEN", "metric: OPERATIONS_OPEN min: 1", kOpen, kWritten},
    {"VOTERS", "metric: VOTERS min: 3", kThirdDown, kLearner},
    {"LEARNERS", "metric: LEARNERS max: 0", kRemoved, kLearner},
    {"JOINT", "metric: JOINT min: 1", kJoint, kCalm},
    {"CHANGES_DONE", "metric: CHANGES_DONE max: 0", kJoint, kRemoved},
    {"TRANSFERS_DONE", "metric: TRANSFERS_DONE max: 0", kCalm, kTransferred},
    {"SNAPSHOTS_TAKEN", "metric: SNAPSHOTS_TAKEN max: 0", kWritten, kSnapshot},
    {"SNAPSHOTS_INSTALLED", "metric: SNAPSHOTS_INSTALLED max: 0", kSnapshot, kInstalled},
    {"LOG_ENTRIES", "metric: LOG_ENTRIES min: 2", kWritten, kCalm},
    {"LEASE_READS", "metric: LEASE_READS max: 0", kBusy, kLease},
    {"SESSIONS_EXPIRED", "metric: SESSIONS_EXPIRED max: 0", kBusy, kExpired},
    {"DISK_STOPS", "metric: DISK_STOPS max: 0", kThirdDown, kDiskStop},
    {"DISKS_REFUSED", "metric: DISKS_REFUSED max: 0", kDiskLost, kRefused},
    {"SERVERS_REPLACED", "metric: SERVERS_REPLACED max: 0", kDiskLost, kReplaced},
    {"VOTER_CHANGES", "metric: VOTER_CHANGES min: 1 max: 1",
     kCalm +
         "change_members { remove { servers: 3 } }; when { server { @* log: [1, 1] } } "
         "crash { @1 restart_after: '1s' }; after: '3s' expect { metric: CHANGES_DONE max: 0 }; ",
     kJoint},
    {"NEED_OPERATOR", "metric: NEED_OPERATOR max: 0", kReplaced, kDiskLost},
    {"server server.target server.is is.UP", "server { @* is: UP }", kThirdBehind, kThirdDown},
    {"is.DOWN", "server { @* is: DOWN }", kAllDown, kThirdDown},
    {"is.PAUSED", "server { @3 is: PAUSED }", kThirdBehind, kThirdDown},
    {"is.LEADER", "server { @1 is: LEADER }", kTwoLeaders, kTransferred},
    {"is.FOLLOWER", "server { @3 is: FOLLOWER }", kCalm, kAlone},
    {"is.CANDIDATE", "server { @3 is: CANDIDATE }", kAlone, kCalm},
    {"is.VOTER", "server { @3 is: VOTER }", kThirdDown, kLearner},
    {"is.LEARNER", "server { @3 is: LEARNER }", kLearner, kRemoved},
    {"is.MEMBER", "server { @3 is: MEMBER }", kLearner, kRemoved},
    {"is.CAUGHT_UP", "server { @* is: CAUGHT_UP }", kWritten, kThirdDown},
    {"server.is_not", "server { @2 is_not: LEADER }", kCalm, kTransferred},
    {"server.follows", "server { @3 follows { servers: 2 } }", kTransferred, kCalm},
    {"server.term", "server { @1 term { min: 2 } }", kTransferred, kTwoLeaders},
    {"server.commit", "server { @3 commit { min: 3 } }", kWritten, kThirdBehind},
    {"server.entry", "server { @3 entry { index: 2 term: 2 } }", kTransferred, kWritten},
    {"server.entry", "server { @3 entry { index: 2 term: 1 } }", kWritten, kTransferred},
    {"server.entry", "server { @3 entry { index: 1 term: 1 } }", kThirdDown, kDiskLost},
    {"server.log", "server { @1 log: [1, 2] }", kTransferred, kTwoLeaders},
    {"server.log", "server { @* log: 1 }", kAllDown, kTransferred},
    {"key key.name key.value", "key { name: 'x' value: '1' }", kWritten, kThirdBehind},
    {"key.exists key.target", "key { name: 'x' exists: false @3 }", kThirdBehind, kWritten},
};

std::string asking(const std::string& condition) {
    return "label: 'asked' expect { " + condition + " }" + kSettle + "wait {}";
}

TEST(AllConditions, HoldAndFail) {
    for (const Case& each : kCases) {
        SCOPED_TRACE(each.condition);
        const auto holds = setup_of_text(from_shorthand(each.holds_after + asking(each.condition)));
        EXPECT_EQ(outcome_of(run_simulation(holds, 1)), "pass");
        const RunRecord failed = run_shorthand(each.fails_after + asking(each.condition));
        EXPECT_EQ(failed.verdict(), Verdict::Fail);
        EXPECT_THAT(outcome_of(failed), testing::StartsWith("asked: expected"));
        const auto asked = [](const wavetank::Setup& setup) {
            return std::get<Expect>(setup.timeline.at(setup.timeline.size() - 3).action.value());
        };
        EXPECT_EQ(asked(parse_scenario(print_scenario(holds), "f").value()), asked(holds));
    }
}

TEST(AllConditions, HaveACase) {
    // These need an executable; the test executable_commands_steps has their cases.
    std::set<std::string> covered = {"logs", "server.logs"};
    for (const Case& each : kCases) {
        std::istringstream names(each.covers);
        for (std::string name; names >> name; covered.insert(name))
            EXPECT_THAT(from_shorthand(each.condition), HasSubstr(name.substr(name.find('.') + 1)));
    }
    std::set<std::string> all = fields_in_schema("Condition");
    all.merge(values_in_schema("Condition.Metric"));
    all.merge(fields_in_schema("ServerCondition", "server."));
    all.merge(values_in_schema("ServerCondition.State", "is."));
    all.merge(fields_in_schema("KeyCondition", "key."));
    EXPECT_THAT(covered, testing::ContainerEq(all));
}

TEST(AllConditions, TheResultRemarksIfNobodyWasAsked) {
    const std::pair<std::string, std::string> vacuous[] = {
        {kAllDown, "caught_up: true"},
        {kThirdDown, "caught_up: true"},
        {kStart, "caught_up: true"},
        {kAllDown, "no_leader: true"},
        {kAllDown, "metric: TERM max: 0"},
        {kAllDown, "metric: COMMIT max: 0"},
        {kAllDown, "log_entries_max: 0"},
        {kStart, "joint: false"},
        {kStart, "learners: 0"},
        {kCalm, "all_answered: true"},
        {kCalm, "outage_max: '1ms'"},
        {kThirdDown, "server { @3 is_not: LEADER }"},
        {kThirdDown, "server { target { followers: true } is: UP }"}};
    for (const auto& [before, condition] : vacuous) {
        SCOPED_TRACE(condition);
        EXPECT_THAT(unmet_in(run_shorthand(before + asking(condition))),
                    ElementsAre(HasSubstr("(asked): ")));
        const std::string allowed = condition + " may_be_nobody: true";
        EXPECT_THAT(unmet_in(run_shorthand(before + asking(allowed))), IsEmpty());
    }
    EXPECT_THAT(unmet_in(run_shorthand(kWritten + asking("caught_up: true"))), IsEmpty());
    EXPECT_THAT(unmet_in(run_shorthand(kThirdDown + "when { caught_up: true }")),
                ElementsAre(HasSubstr("CAUGHT_UP")));
    const std::string never =
        kThirdDown + "always { holds { server { @3 is_not: LEADER } } }" + kSettle;
    EXPECT_THAT(unmet_in(run_shorthand(never + "wait {}")), ElementsAre(HasSubstr("were down")));
    EXPECT_THAT(unmet_in(run_shorthand(never + "restart { @3 }")), IsEmpty());
}

TEST(OutageBound, CoversItsWholeSpanAndNoMore) {
    const auto verdict = [](const std::string& text) { return run_shorthand(text).verdict(); };
    const std::string bound = "always { holds { outage_max: '100ms' } ";
    EXPECT_EQ(verdict("|" + bound + "}; at: '1s' wait {}"), Verdict::Pass) << "the first election";
    EXPECT_EQ(verdict(kDark + bound + "lasts: '1s' }"), Verdict::Pass) << "an earlier outage";
    const std::string dark = "; crash { @* }; label: 'end' after: ";
    EXPECT_EQ(verdict(kBusy + bound + "}" + dark + "'60ms' wait {}"), Verdict::Fail)
        << "it goes on in the recovery";
    EXPECT_EQ(verdict(kBusy + bound + "until: 'end' }" + dark + "'60ms' wait {}"), Verdict::Pass);
    // No event comes between the operation and the end of these bounds.
    const std::string quiet = "clients { count: 0 request_timeout: '1s' } |" + kLeads +
                              "crash { @* }; after: '2s' invoke {}; ";
    EXPECT_EQ(verdict(quiet + bound + "lasts: '101ms' }"), Verdict::Fail);
    EXPECT_EQ(verdict(quiet + bound + "until: 'end' }; label: 'end' after: '101ms' wait {}"),
              Verdict::Fail);
}

}  // namespace
}  // namespace wavetank::all_conditions
