// The printed text is parsed as the same setup, and printing that gives the same text.
#include "scenarios/language/print.h"
#include "core/base/text.h"

#include <google/protobuf/text_format.h>
#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

#include "core/base/text.h"
#include "scenario.pb.h"
#include "scenarios/generate/swarm.h"
#include "scenarios/language/files.h"
#include "scenarios/language/parse.h"
#include "sim/run/simulation.h"

namespace wavetank {
namespace {

// The canonical form contains every field (see the last tests of this file).
void expect_round_trip(const Setup& setup) {
    const std::string text = print_scenario(setup);
    const auto again = parse_scenario(text, "printed");
    ASSERT_TRUE(again.ok()) << again.error().message << "\n" << text;
    EXPECT_EQ(print_scenario(again.value()), text);
}

TEST(Print, EveryFileOfTheLibraryComesBack) {
    const auto files = find_scenarios({WAVETANK_SOURCE_DIR "/scenarios/library"});
    ASSERT_TRUE(files.ok());
    for (const std::string& file : files.value()) {
        const auto setup = parse_scenario(read_file(file).value(), file);
        ASSERT_TRUE(setup.ok()) << setup.error().message;
        expect_round_trip(setup.value());
    }
}

// When each operation began and ended, to the nanosecond, and all that the run has counted.
std::vector<int64_t> course_of(const Setup& setup, uint64_t seed, const RunOptions& options = {}) {
    Simulation simulation(setup, seed, options);
    simulation.run_until(UINT64_MAX);
    std::vector<int64_t> course;
    for (const Operation& operation : simulation.history().operations())
        course.insert(course.end(), {operation.invoked_at.nanos, operation.completed_at.nanos});
    const RunRecord record = simulation.finish();
    EXPECT_NE(record.verdict(), Verdict::Fail) << record.findings[0].message;
    course.insert(course.end(), {record.ended.nanos, static_cast<int64_t>(record.messages_sent)});
    return course;
}

// `shrink` and `explain` depend on this.
TEST(Print, RandomFaultsAsStepsGiveTheSameRun) {
    int with_faults = 0;
    int different = 0;
    for (uint64_t seed = 1; seed <= 100; ++seed) {
        SCOPED_TRACE(seed);
        wavetank::Setup setup = draw_swarm(seed);
        if (!setup.nemesis) continue;
        ++with_faults;
        std::vector<Step> steps;
        Duration duration;
        const auto drawn = course_of(setup, seed, {.faults = &steps, .duration = &duration});
        // Only these faults aim at the nanosecond of an event (sim/fault/drawn_faults.h).
        const bool may_differ =
            setup.nemesis->crash_at_writes > 0 || !setup.nemesis->ambush.never();
        for (Step& step : steps) step.independent = !setup.timeline.empty();
        setup.timeline.insert(setup.timeline.end(), steps.begin(), steps.end());
        setup.duration = duration;
        setup.nemesis.reset();
        const auto written = parse_scenario(print_scenario(setup), "printed");
        ASSERT_TRUE(written.ok()) << written.error().message;
        const bool is_same = course_of(written.value(), seed) == drawn;
        EXPECT_TRUE(is_same || may_differ);
        different += is_same ? 0 : 1;
    }
    EXPECT_GT(with_faults, 50);
    EXPECT_LE(different * 100, with_faults * 8) << different << " of " << with_faults;
}

// Every field of the schema with a value that is not its default, in canonical form.
constexpr const char* kEverything = R"(name: "a \"quoted\" name"
story: "All that can be said."
seed: 18
seed: 18446744073709551615
sample { seeds: 40 situations_min: 3 }
servers: 7
members { voters: [1, 2, 3, 4, 5] learners: [6, 7] }
options {
    election_timeout_min: "200ms"
    election_timeout_max: "400ms"
    heartbeat_interval: "20ms"
    entries_per_message_max: 1
    bytes_per_message_max: 2
    window_messages_max: 3
    window_bytes_max: 4
    writes_in_flight_max: 5
    uncommitted_bytes_max: 6
    pending_reads_max: 7
    open_proposals_max: 8
    forward_proposals: true
    follower_reads: true
    lease_duration: "100ms"
    priority: 3
    snapshot_entries: 10
    snapshot_bytes: 11
    snapshot_bytes_min: 5
    snapshot_trailing_entries: 12
    snapshot_piece_bytes: 13
    snapshot_transfers_max: 14
    apply_entries_max: 15
    log_memory_entries: 16
    catch_up_rounds_max: 17
    snapshot_trailing_bytes: 18
    log_memory_bytes: 19
}
server_options {
    server: 4
    options { election_timeout_min: "250ms" forward_proposals: false snapshot_entries: 0 }
}
server_priority { server: 2 priority: 0 }
sessions {
    sessions_max: 18
    replies_max: 19
    expire_after: "20s"
    request_ids_max: 21
    reply_bytes_max: 22
}
server_sessions { server: 2 sessions { replies_max: 23 } }
network {
    latency { exponential { min: "1ms" mean: "3ms" cap: "1s" } }
    loss: "1.5%"
    duplicate: "0.000001%"
    reorder: "100%"
    reorder_delay { constant: "2ms" }
    bytes_per_second: 8
    queue_bytes_max: 9
    corrupt: "0.5%"
    hold: "2%"
    cut_connections: "3%"
}
client_network { latency { normal { mean: "5ms" deviation: "1ms" cap: "9ms" } } }
link { from: 1 to: 2 quality { loss: "0%" } }
link { quality { latency { lognormal { median: "1ms" p84: "2ms" cap: "1m" } } } }
message_fault { from: 1 to_client: 2 number: 3 fate: LOST }
message_fault { from_client: 2 to: 1 number: 4 fate: REORDERED may_be_nobody: true }
encoded_links: true
socket_buffer_bytes: 8192
timers: true
sizes_divided_by: 4
operator_pause: "3ms"
disk { write { bimodal { fast: "1ms" slow: "9ms" slow_share: "5%" } } on_crash: LOSE_ALL }
server_disk {
    server: 3
    quality {
        write { table { quantile: ["1ns", "2us", "3.5ms"] } }
        bytes_per_second: 10
        on_crash: TORN
        storage: LOG_FILES
        powersafe_overwrite: false
    }
}
processor {
    turn { constant: "1ms" }
    input: "3us"
    bytes_per_second: 11
    turn_bytes_max: 12
    sync: "13us"
    reply_bytes_per_second: 14
    shared_cores: 15
}
clock { server: 1 offset: "-1ms" }
clock { server: 2 drift_ppm: -3 }
clock { server: 4 error_bound: "0s" }
past_entries: 250
initial { server: 1 term: 4 voted_for: 5 log: [1, 1, 2] }
initial { server: 2 log: [3] }
initial { server: 3 term: 3 }
initial { server: 4 term: 3 }
initial { server: 5 term: 3 }
clients {
    count: 4
    lanes: 2
    readers: 3
    operations_max: 5
    think { uniform { min: "1ms" max: "2ms" } }
    rate: 100
    command: ["2 put {key} {unique}", "1 ?size"]
    mix { get: 1 put: 2 append: 3 cas: 4 erase: 5 }
    keys: 6
    new_keys_every: "7s"
    values: SMALL
    small_values: 7
    value_bytes: 8
    appends_in_a_row_max: 9
    request_timeout: "1s"
    operation_timeout: "2s"
    backoff { constant: "0s" }
    keep_alive: "3s"
    repeats: 2
    watches: "10%"
    may_be_unanswered: true
    size_may_be_refused: true
    patient: false
}
region { name: "east" servers: [1, 2, 3] clients: [1] }
region { name: "west" servers: [4, 5, 6, 7] }
round_trip { between: ["east", "west"] time: "80ms" }
step { at: "1s" after: "2s" when { leader_exists: true } within: "1s" label: "first" mark {} }
step { when { leader_is: 2 } within: "1s" assume: true }
step { jitter: "5ms" mark { name: "begin" } }
step { measure { name: "waited" since: "begin" } }
step { measure { name: "terms" metric: TERM since_mark: true } }
step { may_be_idle: true expect { all_of { new_leader: true } all_of { write_outage_max: "1s" } } }
step { expect { any_of { not { no_leader: true } } any_of { voters: 3 } } }
step { measure { name: "short" holds { outage_max: "1s" may_be_nobody: true } } }
step { expect { server { target { all: true } entry { index: 2 term: 3 } } } }
step { expect { server { target { all: true } log: [1, 3] } } }
step { cut { from { leader: true } to { all: true } both_ways: true } }
step { restore { from { leader: true } to { all: true } both_ways: true } }
step { set_quality { from { all: true } to { all: true } quality { loss: "5%" } both_ways: true } }
step { crash { target { servers: [1, 2] may_be_nobody: true } moment: AT_EVENT cause: KILL } }
step { crash { target { leader: true may_be_nobody: true } restart_after: "1s" } }
step { restart { target { followers: true } } }
step { restart { target { servers: [2] } sessions {} } }
step { pause { target { random: 2 } resume_after: "3s" } }
step { resume { target { random_followers: 1 } } }
step { partition { shape: ISOLATE target { minority: true } cut_clients: true heal_after: "1s" } }
step { partition { shape: BRIDGE target { minority_with_leader: true } } }
step { partition { shape: RING } }
step { cut { from { leader: true } to { all: true } } }
step { restore { from { leader: true } to { all: true } } }
step { clog { from { leader: true } to { all: true } lasts: "2s" } }
step { release { from { leader: true } to { all: true } } }
step { set_quality { from { all: true } to { servers: [3] } quality { loss: "50%" } lasts: "3s" } }
step { heal_network {} }
step { change_clock { target { all: true } step: "-2s" drift_ppm: 4 drift_for: "5s" } }
step { change_clock { target { all: true } step: "0s" } }
step { change_clock { target { all: true } freeze_for: "1s" } }
step { change_clock { target { all: true } strobe { by: "-5ms" every: "1ms" lasts: "1s" } } }
step { change_members { set { voters: [2, 3] learners: [1] } } }
step { change_members { set { voters: [2, 3] learners: [1] witnesses: [5] } } }
step { change_members { add { servers: [4] } as: WITNESS } }
step { change_members { add { servers: [4] } may_be_nobody: true } }
step { change_members { add { random: 1 } as: LEARNER remove { leader: true } } }
step { change_members { remove { servers: [4] } } }
step { transfer { to { servers: [3] } may_be_nobody: true } }
step { transfer {} }
step { take_snapshot { target { followers: true } } }
step { wipe_disk { target { servers: [4] } } }
step { wipe_disk { target { servers: [5] } members_too: true create: true } }
step { stall_disk { target { leader: true } release_after: "1s" } }
step { release_disk { target { all: true } } }
step { fail_disk { target { all: true } read: true write: true sync: true mend_after: "1s" } }
step { fail_disk { target { all: true } sync: true only_call: 2 in_one_commit: true } }
step { at: "1ms" independent: true fail_disk { target { all: true } open: true remove: true } }
step { fill_disk { target { all: true } mend_after: "1s" } }
step { slow_disk { target { all: true } write { constant: "5ms" } mend_after: "1s" } }
step { slow_disk { target { all: true } bytes_per_second: 6 } }
step { mend_disk { target { all: true } } }
step { rot_disk { target { all: true } bits: 3 } }
step { rot_disk { target { all: true } file: DATABASE } }
step { rot_disk { target { all: true } file: WAL offset: 0 } }
step { rot_disk { target { all: true } entry: 9 } }
step { misplace_write { target { all: true } where: ELSEWHERE } }
step { save_disk { target { all: true } } }
step { roll_back_disk { target { all: true } } }
step { restore_disk { target { all: true } } }
step { clone_disk { target { leader: true } from { servers: [3] } } }
step { lose_disk { target { all: true } } }
step { lose_log { target { all: true } part: END } }
step { swap_disk { target { all: true } older_copy: true } }
step { swap_disk { target { all: true } create: true } }
step { backup { within: "9s" } }
step { backup { may_fail: true } }
step { restore_backup { older: true may_fail: true } }
step { restore_backup {} }
step { recover { target { servers: [1] } } }
step { recover { target { servers: [2] } again: true may_fail: true } }
step { replace_server { target { all: true } } }
step { expect { disk_stops: 1 } }
step { expect { disks_refused: 2 since_mark: true } }
step { expect { servers_replaced: 3 } }
step { expect { need_operator: 0 } }
step { invoke { count: 2 concurrent: false stick: true target { servers: [1] } } }
step { invoke { key: "x" value: "" expected: "y" } }
step { invoke { key: "x" read: true once: true } }
step { choose { target { down: true name: "a" } } }
step { choose { target { named: "a" except: "a" name: "b" may_be_nobody: true } } }
step { expect { server { target { named: "b" } is: CAUGHT_UP } } }
step { expect { server { target { all: true } is_not: UP } } }
step { expect { server { target { servers: [1] } follows { leader: true } } } }
step { expect { server { target { leader: true } term { max: 0 } } since_mark: true } }
step { expect { server { target { leader: true } commit { min: 1 max: 2 } } } }
step { always { holds { key { name: "x" value: "" } } lasts: "1s" } }
step { always { holds { key { name: "x" exists: false target { all: true } } } until: "quiet" } }
step { always { holds { key { name: "x" exists: true } } also_in_recovery: true } }
step { label: "quiet" stop_clients {} }
step { start_clients {} }
step { stop_nemesis {} }
step { mark { name: "copy" } }
step { run { setup: "./a" removes { servers: [2] } restores: "copy" } }
step { when { logs: "b*" } run { workload: "./b" } }
step { when { server { target { servers: [1] } logs: "c" } since_mark: true } run { fault: "./c" } }
step { run { check: "./d" target { last_to_log: "d" } } }
step { restart { target { servers: [2] } command: "./e" } }
step { start_nemesis {} }
step { after: "1s" wait {} }
step { when { no_leader: true } }
step { expect { one_leader: true } }
step { expect { leader_is: 3 } }
step { expect { committed: 4 since_mark: true } }
step { expect { operations_ok: 5 } }
step { expect { all_answered: true } }
step { expect { caught_up: true } }
step { expect { voters: 3 } }
step { expect { learners: 0 } }
step { expect { joint: true } }
step { expect { joint: false } }
step { expect { changes_done: 1 since_mark: true } }
step { expect { transfers_done: 1 } }
step { expect { snapshots_taken: 1 } }
step { expect { snapshots_installed: 1 } }
step { expect { lease_reads: 1 } }
step { expect { sessions_expired: 1 } }
step { expect { log_entries_max: 10 } }
step { expect { metric: VOTERS min: 1 max: 2 } }
step { expect { metric: LOG_ENTRIES min: 5 } }
step { expect { metric: BYTES min: 0 } }
step { expect { metric: TERM min: 1 max: 2 since_mark: true } }
needs: LEADER_REPLACEMENT
needs: TRANSFERS
needs: MEMBERSHIP_CHANGES
needs: LEADER_REMOVAL
needs: OLD_IDS
nemesis {
    interval { constant: "1s" }
    duration { constant: "2s" }
    wait_for_answer: "3s"
    crash: 1
    crash_leader: 2
    crash_several: 3
    crash_loop: 4
    pause: 5
    partition: 6
    isolate_leader: 7
    one_way: 8
    half_dead_link: 9
    clog: 10
    slow_link: 11
    lossy_network: 12
    clock_step: 13
    clock_drift: 14
    clock_freeze: 15
    clock_strobe: 16
    stall_disk: 17
    change_members: 18
    transfer: 19
    snapshot: 20
    corrupt_network: 21
    fail_disk: 1
    fill_disk: 2
    slow_disk: 3
    rot_disk: 4
    misplace_write: 5
    roll_back_disk: 6
    clone_disk: 7
    lose_disk: 8
    isolate_leaders: 22
    swap_disk: 23
    lose_log: 24
    lag_disk: 25
    fail_disk_call: 25
    old_messages: 26
    leader_returns: 27
    command: 29
    majority_rounds: 28
    crash_at_writes: 5
    ambush: "25%"
    follow_up: "40%"
    slow { loss: "1%" }
    lossy { duplicate: "2%" }
    corrupt: "3%"
    slow_write { constant: "7ms" }
    voters_min: 4
    witnesses_max: 2
    clock_step_max: "1s"
    drift_ppm_max: 15
    keep_majority_running: true
    active_max: 16
}
hold_ups { places: "10%" longest: "30ms" places_max: 3 after_unlocks: true after_first_write: true }
duration: "11s"
liveness {
    owed: false
    leader_within: "1s"
    commit_within: "2s"
    caught_up_within: "20s"
    fast_links_and_disks: true
    bare_majority_first: true
    stuck_after: "4s"
    throughput_period: "1s"
}
linearizability { expansions_max: 1 bytes_max: 2 }
beyond_limit: true
events_max: 3
oracles: false
conformance: false
known_failure { rule: "crash" message: "m" reason: "r" ends_run: true }
measure {
    seeds: 7
    warmup: "1s"
    figure: ["waited", "outage.max"]
    limit: "waited.p99 < 1s"
    variant { name: "calm" set: "nemesis=" }
}
matrix { leave_out: ["loss", "reads"] }
)";

TEST(Print, EverythingComesBackLetterForLetter) {
    const auto setup = parse_scenario(kEverything, "everything");
    ASSERT_TRUE(setup.ok()) << setup.error().message;
    EXPECT_EQ(print_scenario(setup.value()), kEverything);
    expect_round_trip(setup.value());
}

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

// The names of all fields that are set anywhere in the message.
void collect_set(const Message& message, std::set<std::string>* names) {
    std::vector<const FieldDescriptor*> fields;
    message.GetReflection()->ListFields(message, &fields);
    for (const FieldDescriptor* field : fields) {
        names->emplace(field->full_name());
        if (field->type() != FieldDescriptor::TYPE_MESSAGE) continue;
        if (!field->is_repeated()) {
            collect_set(message.GetReflection()->GetMessage(message, field), names);
            continue;
        }
        for (int i = 0; i < message.GetReflection()->FieldSize(message, field); ++i) {
            collect_set(message.GetReflection()->GetRepeatedMessage(message, field, i), names);
        }
    }
}

// The names of all fields in the schema.
void collect_all(const Descriptor& type, std::set<std::string>* names) {
    for (int i = 0; i < type.field_count(); ++i) {
        const FieldDescriptor& field = *type.field(i);
        if (!names->emplace(field.full_name()).second) continue;
        if (field.type() == FieldDescriptor::TYPE_MESSAGE)
            collect_all(*field.message_type(), names);
    }
}

// These blocks are not part of a `Setup`.
constexpr const char* kOrigin = R"(origin { system: "a.so" upgrade: "b.so" directory: "/c"
    application: "d" real: true check_determinism: true swarm: true files_digest: "1" processor_digest: "2"
    start_time: "2s" failover_time: "3s" needs: "votes" })";
constexpr const char* kExecutable =
    R"( executable { command: "./e" client: "http:80" client_command: "./f"
    http: "ok=200" status: "{term}" read: "/g" setup: "./h" workload: "./i" fault: "./j"
    check: "./k" })";

TEST(Print, AnOriginIsWrittenAsItWasRead) {
    for (const char* block : {kOrigin, kExecutable}) {
        scenario::Scenario read;
        scenario::Scenario written;
        ASSERT_TRUE(google::protobuf::TextFormat::ParseFromString(block, &read));
        ASSERT_TRUE(google::protobuf::TextFormat::ParseFromString(with_origin("", origin_of(block)),
                                                                  &written));
        EXPECT_EQ(written.DebugString(), read.DebugString());
    }
}

// Finds fields that were added to the schema, but not to parsing or printing.
TEST(Print, EverythingIsEveryFieldOfTheSchema) {
    scenario::Scenario message;
    ASSERT_TRUE(google::protobuf::TextFormat::ParseFromString(
        std::string(kEverything) + kOrigin + kExecutable, &message));
    std::set<std::string> given = {
        // `repeat` is expanded, so it is never printed.
        "wavetank.scenario.Step.repeat",
        "wavetank.scenario.Repeat.times",
        "wavetank.scenario.Repeat.step",
        // It does not go with leases. AllConditions prints and reads it.
        "wavetank.scenario.Step.campaign",
        // It is computed from the rest.
        "wavetank.scenario.Origin.checksum",
        // It has no effect.
        "wavetank.config.Options.interim_leader",
    };
    collect_set(message, &given);
    std::set<std::string> all;
    collect_all(*scenario::Scenario::descriptor(), &all);
    for (const std::string& name : all) EXPECT_TRUE(given.contains(name)) << name;
}

TEST(Print, RepetitionsAreWrittenOut) {
    const auto setup = parse_scenario(
        "story: \"s\" step { repeat { times: 2 step { mark {} } step { label: \"put\" invoke {} } "
        "} }",
        "f");
    ASSERT_TRUE(setup.ok()) << setup.error().message;
    EXPECT_EQ(print_scenario(setup.value()),
              "name: \"f\"\n"
              "story: \"s\"\n"
              "servers: 3\n"
              "step { mark {} }\n"
              "step { label: \"put, round 1\" invoke {} }\n"
              "step { mark {} }\n"
              "step { label: \"put, round 2\" invoke {} }\n");
    expect_round_trip(setup.value());
}

}  // namespace
}  // namespace wavetank
