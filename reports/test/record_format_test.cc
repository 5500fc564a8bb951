// Records, event digests and traces are the same after writing and reading.
#include "reports/stored/record_format.h"

#include <gtest/gtest.h>

#include <algorithm>

#include <fstream>
#include <set>
#include <sstream>

#include "core/base/output_file.h"
#include "core/base/text.h"
#include "reports/narration.h"
#include "reports/stored/event_digests.h"
#include "reports/stored/failure_folder.h"
#include "reports/stored/trace_file.h"
#include "reports/test/session_builder.h"

namespace wavetank {
namespace {

RunRecord full_record() {
    RunRecord record = example_session().runs[2].record;
    record.findings.pop_back();  // its text changes when it is written
    record.findings[0].facts = {{"server 3", "wins term 2", 7}};
    record.digest = UINT64_MAX;
    record.ended = Instant{5};
    record.messages_sent = 1;
    record.deliveries = 2;
    record.operations_ok = 3;
    record.operations_fail = 4;
    record.operations_info = 5;
    record.elections_won = 6;
    record.crashes = 7;
    record.highest_term = 8;
    record.highest_commit = 9;
    record.longest_unavailability = milliseconds(10);
    record.changes_done = 11;
    record.transfers_done = 12;
    record.snapshots_taken = 13;
    record.snapshots_installed = 14;
    record.lease_reads = 15;
    record.lease_margin = microseconds(16);
    record.lease_drift_ppm = 17;
    record.checks = {{"logs", ""}, {"disks", "there are none"}};
    record.sometimes_reached = {"x", "y"};
    return record;
}

void expect_same(const RunRecord& a, const RunRecord& b) {
    EXPECT_EQ(encode_record(a), encode_record(b));
    EXPECT_EQ(a.digest, b.digest);
    EXPECT_EQ(a.verdict(), b.verdict());
    EXPECT_EQ(a.highest_commit, b.highest_commit);
    EXPECT_EQ(a.longest_unavailability, b.longest_unavailability);
    EXPECT_EQ(a.changes_done, b.changes_done);
    EXPECT_EQ(a.transfers_done, b.transfers_done);
    EXPECT_EQ(a.snapshots_taken, b.snapshots_taken);
    EXPECT_EQ(a.snapshots_installed, b.snapshots_installed);
    EXPECT_EQ(a.lease_reads, b.lease_reads);
    EXPECT_EQ(a.lease_margin, b.lease_margin);
    EXPECT_EQ(a.lease_drift_ppm, b.lease_drift_ppm);
    EXPECT_EQ(a.sometimes_reached, b.sometimes_reached);
    EXPECT_EQ(a.checks, b.checks);
    ASSERT_EQ(a.findings.size(), b.findings.size());
    EXPECT_EQ(a.findings[0].message, b.findings[0].message);
    EXPECT_EQ(a.findings[0].verdict(), b.findings[0].verdict());
    ASSERT_EQ(a.findings[0].facts.size(), b.findings[0].facts.size());
    EXPECT_EQ(a.findings[0].facts[0].who, b.findings[0].facts[0].who);
    EXPECT_EQ(a.findings[0].facts[0].what, b.findings[0].facts[0].what);
    EXPECT_EQ(a.findings[0].facts[0].event, b.findings[0].facts[0].event);
}

std::string content_of(const std::string& path) {
    std::ifstream file(path, std::ios::binary);
    return {std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()};
}

TEST(RecordFormat, ComesBackFromBytesAndJson) {
    const RunRecord record = full_record();
    const Result<RunRecord> from_bytes = decode_record(encode_record(record));
    ASSERT_TRUE(from_bytes.ok());
    expect_same(record, from_bytes.value());
    const Result<RunRecord> from_json = record_from_json(record_to_json(record, BuildInfo()));
    ASSERT_TRUE(from_json.ok());
    expect_same(record, from_json.value());
}

TEST(RecordFormat, HasEveryCount) {
    RunRecord record;
    uint64_t next = 0;
    for (const RunCount& count : kRunCounts) record.*count.value = ++next;
    const std::string json = record_to_json(record, BuildInfo());
    EXPECT_NE(json.find("\"value\": " + std::to_string(record.corrupted)), std::string::npos)
        << json;
    const Result<RunRecord> back = record_from_json(json);
    ASSERT_TRUE(back.ok());
    for (const RunCount& count : kRunCounts) {
        EXPECT_EQ(back.value().*count.value, record.*count.value) << count.name;
    }
}

TEST(RecordFormat, NonsenseIsAnError) {
    EXPECT_FALSE(decode_record("\xff\xff").ok());
    EXPECT_FALSE(record_from_json("{").ok());
    EXPECT_FALSE(record_from_json("{\"digest\": \"none\"}").ok());
}

TEST(RecordFormat, SessionBecomesJson) {
    const std::string json = session_to_json(example_session());
    for (const char* part :
         {"\"verdict\": \"fail\"", "\"failed\": 2", "\"a mark nobody saw\"",
          "\"reproduce\": \"wavetank run scenarios/partition.textproto --seed 7\""}) {
        EXPECT_NE(json.find(part), std::string::npos) << part << "\n" << json;
    }
}

TEST(RecordFormat, SessionComesBackFromJson) {
    const Session session = example_session();
    const Result<Session> back = session_from_json(session_to_json(session));
    ASSERT_TRUE(back.ok());
    EXPECT_EQ(digest_of(back.value()), digest_of(session));
    EXPECT_EQ(back.value().sometimes_reached.size(), session.sometimes_reached.size());
    EXPECT_EQ(back.value().wall.nanos, session.wall.nanos);
    EXPECT_FALSE(session_from_json("[]").ok());
}

TEST(RecordFormat, ASessionIsReadRunByRun) {
    Session session = example_session();
    session.host = R"("runs":[{ \)";
    session.runs[2].record.findings[1].message = R"(\" }]} "fail" \)";
    const std::string json = session_to_json(session);
    std::istringstream in(json);
    std::vector<std::string> messages;
    const Result<Session> rest = read_json(
        in, true, [&](RunEntry run) { messages.push_back(run.record.findings.back().message); });
    ASSERT_TRUE(rest.ok()) << rest.error().message;
    EXPECT_TRUE(rest.value().runs.empty());
    EXPECT_EQ(messages, (std::vector<std::string>{R"(\" }]} "fail" \)", "no answer"}));
    for (std::size_t size = 0; size + 2 < json.size(); size += 97) {
        EXPECT_FALSE(session_from_json(json.substr(0, size)).ok()) << size;
    }
}

TEST(EventDigests, ComeBackFromTheFileAndNameTheFirstDifference) {
    const std::string path = testing::TempDir() + "/events.digests";
    const EventDigests run{.seed = 7, .digests = {1, 2, UINT64_MAX}};
    ASSERT_FALSE(write_event_digests(path, run));
    const Result<EventDigests> back = read_event_digests(path);
    ASSERT_TRUE(back.ok());
    EXPECT_EQ(back.value().seed, 7u);
    EXPECT_EQ(back.value().digests, run.digests);

    const std::string bytes = content_of(path);
    for (const std::size_t size : {0u, 7u, 8u, 20u, 24u, 40u, 47u}) {
        ASSERT_FALSE(write_file(path, std::string_view(bytes).substr(0, size)));
        EXPECT_FALSE(read_event_digests(path).ok()) << size;
    }
    EXPECT_FALSE(read_event_digests("/nowhere/at/all").ok());

    using Digests = std::vector<uint64_t>;
    EXPECT_EQ(first_different_event(run.digests, run.digests), std::nullopt);
    EXPECT_EQ(first_different_event(run.digests, Digests{1, 3, 3}), 2u);
    EXPECT_EQ(first_different_event(run.digests, Digests{1, 2}), 3u);
}

TEST(Trace, LinesAreNarratedAndWrittenAsJson) {
    const TraceEvent event{.number = 12,
                           .at = Instant{1'500'000'000},
                           .kind = TraceKind::Deliver,
                           .server = ServerId(2),
                           .peer = ServerId(1),
                           .words = "say \"hello\"\nagain"};
    EXPECT_EQ(narration_line(event), "     12    1.500000 deliver 2<-1  say \"hello\"; again");
    EXPECT_EQ(narration_line(event, 50),
              "     12    1.500000 deliver 2<-1  say \"hello\";\n"
              "                                  again");
    EXPECT_EQ(narration_line({.number = 1, .kind = TraceKind::Fault, .words = "heal"}),
              "      1    0.000000 fault   -     heal");
    const std::string path = testing::TempDir() + "/trace.ndjson";
    TraceFile file(path);
    file.write(event);
    EXPECT_EQ(file.problem(), std::nullopt);
    EXPECT_EQ(content_of(path),
              "{\"number\":12,\"at_nanos\":\"1500000000\",\"kind\":\"deliver\",\"server\":2,"
              "\"peer\":1,\"words\":\"say \\\"hello\\\"\\nagain\"}\n");
    EXPECT_NE(TraceFile("/nowhere/at/all").problem(), std::nullopt);
}

TEST(FailureFolder, HoldsWhatIsNeededToReproduce) {
    const Session session = example_session();
    const std::string folder =
        failure_folder(testing::TempDir() + "/out", {.scenario = "a-b_c", .seed = 7});
    EXPECT_TRUE(folder.ends_with("/out/a-b_c-seed-7")) << folder;
    ASSERT_FALSE(write_failure(folder, session, session.runs[2], "name: 'x'\n"));
    EXPECT_EQ(content_of(folder + "/scenario.textproto"), "name: 'x'\n");
    EXPECT_TRUE(record_from_json(content_of(folder + "/record.json")).ok());
    EXPECT_TRUE(content_of(folder + "/reproduce.txt")
                    .starts_with("# The same run again:\nwavetank run " + folder + " --seed 7\n"));
    EXPECT_TRUE(make_folder("/proc/no/such"));

    const auto run = recorded_run(folder + "/scenario.textproto");
    ASSERT_TRUE(run.ok() && run.value());
    EXPECT_EQ(run.value()->seed, session.runs[2].record.seed);
    EXPECT_EQ(run.value()->scenario, session.runs[2].record.scenario);
    EXPECT_FALSE(recorded_run(folder + "/other.textproto").value());
    ASSERT_FALSE(write_file(folder + "/record.json", "{"));
    EXPECT_FALSE(recorded_run(folder + "/scenario.textproto").ok());
}

TEST(FailureFolder, EveryScenarioHasItsOwn) {
    std::set<std::string> folders;
    for (const char* name : {"a b", "a-b", "a/b", "a[b"})
        folders.insert(failure_folder("", {name, 1}));
    EXPECT_EQ(folders.size(), 4U);
}

TEST(Outline, TellsALongRunInADozenLines) {
    Outline outline;
    uint64_t number = 0;
    const auto tell = [&](TraceEvent event, bool same_event = false) {
        event.number = number += same_event ? 0 : 1;
        outline.on_event(event);
    };
    tell({.kind = TraceKind::Deliver, .words = "a message"});
    tell({.server = ServerId(3), .topic = TraceTopic::Elected, .gist = "leads term 1"});
    tell({.kind = TraceKind::Step, .words = "line 7: step { crash {} }", .gist = "line 7"});
    tell({.kind = TraceKind::Fault, .words = "crash of server 3"}, true);
    tell({.kind = TraceKind::Fault, .server = ServerId(3), .words = "crashes"}, true);
    EXPECT_EQ(outline.text(),
              "  event        time\n"
              "      2     0.000 s  server 3 leads term 1\n"
              "      3     0.000 s  line 7: crash of server 3\n");
    for (int i = 0; i < 50; ++i) {
        tell({.kind = TraceKind::Fault, .words = "isolate 1"});
        tell({.server = ServerId(2), .topic = TraceTopic::Elected, .gist = "leads"});
    }
    tell({.kind = TraceKind::Fault, .words = "the faults end", .topic = TraceTopic::Recovery});
    tell(
        {.kind = TraceKind::Fault, .words = "a test of the recovery", .fault = FaultKind::Request});
    const std::string text = outline.text();
    EXPECT_EQ(std::ranges::count(text, '\n'), Outline::kLinesMax + 1) << text;
    EXPECT_NE(text.find("0 steps, 46 faults, 46 leaders"), text.npos) << text;
    EXPECT_TRUE(text.ends_with("the faults end\n")) << text;
}

TEST(StoredTimes, AnImpossibleOneCountsAsZero) {
    for (const std::string time : {"-1", "1e30", R"("NaN")"}) {
        const Result<Session> session = session_from_json(R"({"wall_seconds":)" + time + "}");
        ASSERT_TRUE(session.ok()) << time;
        EXPECT_EQ(session.value().wall, Duration()) << time;
    }
}

TEST(StoredTimes, TheirSumDoesNotOverflow) {
    Session session;
    for (int i = 0; i < 10; ++i) add_run(session, {.wall = seconds(1'000'000'000)});
    complete(session, {});
    EXPECT_EQ(suites_of(session).at(0).wall.nanos, INT64_MAX);
}

}  // namespace
}  // namespace wavetank
