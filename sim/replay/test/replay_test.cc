// Recordings of correct servers never fail, whatever they lack; and what they lack never passes.
#include "sim/replay/replay.h"

#include <gmock/gmock.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include <csignal>

#include "core/base/text.h"
#include "core/recording/recording_reader.h"
#include "sim/replay/recordings.h"
#include "sim/replay/test/recorded_cluster.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

// Its replies differ from the tenth command on.
class OtherMachine : public Machine {
 public:
    std::string apply(const Command& command) override {
        return kv_.apply(command) + (++commands_ >= 10 ? "!" : "");
    }
    std::string query(std::string_view question) const override { return kv_.query(question); }
    bool depends_on_time() const override { return kv_.depends_on_time(); }
    void freeze() override { kv_.freeze(); }
    bool save_some(std::string& out, std::size_t most) override { return kv_.save_some(out, most); }
    void thaw() override { kv_.thaw(); }
    bool load(std::string_view saved) override { return kv_.load(saved); }
    uint64_t digest() const override { return kv_.digest(); }

 private:
    KvMachine kv_;
    int commands_ = 0;
};

class ReplayTest : public testing::Test, protected RecordedCluster {
 protected:
    static Result<Recordings> find(const std::vector<std::string>& folders) {
        return find_recordings(folders, make_machine<KvMachine>()->application_name());
    }
    RunRecord replay(Replay::Setup setup = {.machine = make_machine<KvMachine>}) {
        const Recordings recordings = find({folder()}).value();
        Replay replay(recordings, std::move(setup));
        while (!replay.over()) replay.step();
        return replay.finish();
    }
    static std::string said(const RunRecord& record) {
        std::string verdict = name_of(record.verdict());
        if (record.findings.empty()) return verdict;
        return verdict + ", " + record.findings[0].oracle + ": " + record.findings[0].message;
    }
    static std::string not_checked(const RunRecord& record) {
        std::string all;
        for (const Check& check : record.checks) {
            if (!check.missing_because.empty()) all += check.what + "\n";
        }
        return all;
    }
    static testing::Matcher<std::string> is_unknown(const std::string& why) {
        return testing::AllOf(testing::StartsWith("unknown"), HasSubstr(why));
    }
    std::string file(uint32_t server, uint64_t start) {
        return host(server).folder() + "/" + name_of_recording(start);
    }
    // Each server is down for a time, and then needs entries from a disk, or a snapshot.
    void run_with_restarts(const Start& how) {
        options.snapshot_entries = 40;
        options.snapshot_trailing_entries = 20;
        options.log_memory_entries = 4;
        options.log_memory_bytes = 200;
        start_all(how);
        run(60);
        for (uint32_t id = 1; id <= 3; ++id) {
            host(id).stop();
            run(id == 1 ? 10 : 90);
            Start again = how;
            again.clock_ahead = how.clock_ahead * (id == 2 ? -1 : int64_t{id} + 1);
            host(id).start(again);
            run(40);
        }
        stop_all();
    }
};

TEST_F(ReplayTest, RestartsAndSnapshotsRepeatAndPass) {
    run_with_restarts({});
    const RunRecord record = replay();
    EXPECT_EQ(said(record), "pass");
    EXPECT_GT(record.operations_ok, 100U);
    EXPECT_GT(record.snapshots_installed, 0U);
    EXPECT_THAT(record.checks, testing::Contains(Check{"disks", ""}));
    EXPECT_EQ(replay().digest, record.digest);
    EXPECT_EQ(std::filesystem::status(file(1, 1)).permissions(),
              std::filesystem::perms::owner_read | std::filesystem::perms::owner_write);
}

TEST_F(ReplayTest, WrongClocksChangeNothing) {
    run_with_restarts({.clock_ahead = seconds(3600)});
    EXPECT_EQ(said(replay()), "pass");
}

TEST_F(ReplayTest, LeasesPassWithClocksWithinTheirBounds) {
    options.lease_duration = milliseconds(400);
    run_with_restarts({.clock_ahead = milliseconds(10), .clock_error = milliseconds(40)});
    const RunRecord record = replay();
    EXPECT_EQ(said(record), "pass");
    EXPECT_GT(record.lease_reads, 10U);
}

TEST_F(ReplayTest, AWipedServerJoinsAgain) {
    start_all({});
    run(80);
    host(2).stop();
    host(2).wipe();
    host(2).start({});
    run(100);
    ASSERT_TRUE(host(2).replica().raft().joined());
    EXPECT_EQ(said(replay()), "pass");  // while all of them run
}

TEST_F(ReplayTest, TheOraclesFindAForgottenVote) {
    start_all({});
    run(60);
    stop_all();
    start_all({.forgets_vote = true});
    EXPECT_THAT(said(replay()), testing::StartsWith("fail, recovery"));
}

TEST_F(ReplayTest, TheFirstTurnThatDiffersIsNamed) {
    run_with_restarts({});
    const RunRecord record = replay({.machine = make_machine<OtherMachine>, .build = "ours"});
    EXPECT_THAT(said(record), testing::ContainsRegex(
                                  "^fail, determinism: server . differs .* in turn [0-9]+ of"));
    EXPECT_GE(record.highest_commit, 12U);
    EXPECT_LE(record.highest_commit, 20U);
    EXPECT_THAT(said(replay({.machine = make_machine<OtherMachine>, .build = "newer"})),
                is_unknown("Build ours has recorded it"));
}

TEST_F(ReplayTest, AFileThatEndsAnywhereIsUnknown) {
    run_with_restarts({});
    for (const std::string& path : {file(1, 1), file(3, 2)}) {
        const std::string whole = *read_file(path);
        for (std::size_t size = 0; size < whole.size(); size += size < 700 ? 45 : 997) {
            CHECK(!write_file(path, whole.substr(0, size)));
            EXPECT_THAT(said(replay()), is_unknown("not complete")) << path << " " << size;
        }
        CHECK(!write_file(path, whole));
    }
}

TEST_F(ReplayTest, AChangedByteIsUnknown) {
    run_with_restarts({});
    const std::string whole = *read_file(file(2, 1));
    for (std::size_t at = RecordingHead::kBytes; at < whole.size(); at += at < 60 ? 1 : 499) {
        std::string changed = whole;
        changed[at] ^= 4;
        CHECK(!write_file(file(2, 1), changed));
        EXPECT_THAT(said(replay()), is_unknown("is damaged")) << at;
    }
}

TEST_F(ReplayTest, AMissingServerIsUnknown) {
    run_with_restarts({});
    const uint64_t committed = replay().highest_commit;
    std::filesystem::remove_all(host(2).folder());
    const RunRecord record = replay();
    EXPECT_THAT(said(record), is_unknown("server 2, which has no recording"));
    EXPECT_GE(record.highest_commit + 2, committed);
    EXPECT_THAT(record.checks,
                testing::Contains(Check{"disks", "the recordings are not complete"}));
}

TEST_F(ReplayTest, RecordingsOfTwoRunsAreUnknown) {
    RecordedCluster other;
    other.start_all({.records = false});  // so that it gets other seeds
    other.stop_all();
    other.start_all({});
    other.run(100);
    other.stop_all();
    start_all({});
    run(100);
    stop_all();
    std::filesystem::remove_all(host(1).folder());
    std::filesystem::rename(other.host(1).folder(), host(1).folder());
    const RunRecord record = replay();
    EXPECT_THAT(said(record), is_unknown("is of another run"));
    EXPECT_THAT(not_checked(record), HasSubstr("one leader in a term"));
}

TEST_F(ReplayTest, RecordingsInDeeperFoldersAreNamed) {
    start_all({});
    run(60);
    stop_all();
    std::filesystem::create_directories(folder() + "/old/run");
    std::filesystem::copy(host(1).folder(), folder() + "/old/1");
    EXPECT_THAT(not_checked(replay()), HasSubstr("/old/1"));
    std::filesystem::create_directories(folder() + "/old/run/all");
    std::filesystem::rename(folder() + "/old/1", folder() + "/old/run/all/1");
    EXPECT_THAT(find({folder() + "/old/run"}).error().message, HasSubstr("/old/run/all'"));
}

TEST_F(ReplayTest, AnOlderCopyDoesNotHideTheRecording) {
    start_all({});
    run(60);
    const std::string copy = folder() + "/copy";
    std::filesystem::copy(host(1).folder(), copy);
    run(60);
    EXPECT_THAT(find({copy, host(1).folder()}).error().message, HasSubstr("is an older copy"));
    EXPECT_TRUE(find({host(1).folder(), copy}).ok());
}

TEST_F(ReplayTest, ATailThatEndsInABlockIsDamaged) {
    start_all({});
    run(60);
    const Recordings recordings = find({host(1).folder()}).value();
    const StartFile& start = recordings.clusters.at(0).servers.at(0).starts.at(0);
    ASSERT_FALSE(start.tail.empty());
    RecordingReader reader(start.path, start.bytes, start.tail.substr(0, start.tail.size() - 1));
    ASSERT_TRUE(reader.read_start());
    for (RecordedCall call; reader.read_call(call);) {
    }
    EXPECT_TRUE(reader.damaged());
}

TEST_F(ReplayTest, AStartThatWasNotRecordedIsUnknown) {
    start_all({});
    for (const bool records : {false, true}) {
        run(60);
        stop_all();
        start_all({.records = records});
    }
    run(60);
    EXPECT_THAT(said(replay()), is_unknown("may have changed between its recordings"));
}

TEST_F(ReplayTest, ARecordingThatBeginsAfterSnapshotsIsUnknown) {
    run_with_restarts({.records = false});
    start_all({});
    run(60);
    EXPECT_THAT(said(replay()), is_unknown("data from before its first recording"));
}

TEST_F(ReplayTest, TheLimitEndsTheRecordingOnly) {
    run_with_restarts({.bytes_max = 4096});
    uint64_t bytes = 0;
    for (const auto& each : std::filesystem::directory_iterator(host(1).folder())) {
        bytes += each.file_size();
    }
    EXPECT_LE(bytes, 4096U);
    EXPECT_THAT(host(1).log, HasSubstr("reached its limit"));
    EXPECT_THAT(said(replay()), is_unknown("limit of size"));
}

TEST_F(ReplayTest, ALongRecordingLeavesNoUnusedSpace) {
    const std::string path = folder() + "/long";
    std::filesystem::create_directories(path);
    const std::string piece(1000, 'x');
    {
        RecordingFile file({.folder = path,
                            .data = path,
                            .bytes_max = 1 << 30,
                            .id = 1,
                            .log = [](const std::string&) {}});
        for (int i = 0; i < 3000; ++i) {
            file.bytes(piece);
            file.flush();
        }
    }
    struct stat made = {};
    ASSERT_EQ(::stat((path + "/" + name_of_recording(1)).c_str(), &made), 0);
    EXPECT_EQ(made.st_size, RecordingHead::kBytes + 3000 * (1000 + kRecordingBlockHeadBytes));
    EXPECT_LT(made.st_blocks * 512, made.st_size + 500'000);
}

TEST_F(ReplayTest, AFailedWriteEndsTheRecordingOnly) {
    rlimit before{};
    ::getrlimit(RLIMIT_FSIZE, &before);
    const rlimit small{.rlim_cur = 5000, .rlim_max = before.rlim_max};
    const auto handler = std::signal(SIGXFSZ, SIG_IGN);
    ::setrlimit(RLIMIT_FSIZE, &small);
    start_all({});
    run(200);
    ::setrlimit(RLIMIT_FSIZE, &before);
    std::signal(SIGXFSZ, handler);
    EXPECT_GT(host(1).replica().raft().commit_index().value(), 100U);
    EXPECT_THAT(host(1).log, HasSubstr("the server goes on without it"));
    EXPECT_THAT(said(replay()), is_unknown("could not be written to its end"));
}

TEST_F(ReplayTest, ATailThatIsMissingOrEmptiedEndsTheRecordingOnly) {
    start_all({});
    run(4000);
    ASSERT_GT(std::filesystem::file_size(file(1, 1)), RecordingTail::kBytes / 2);
    EXPECT_EQ(said(replay()), "pass");
    const CrashGuard guard(host(1).file());
    std::filesystem::resize_file(RecordingTail::path_beside(file(1, 1)), 0);
    EXPECT_THAT(said(replay()), is_unknown("has lost its end"));
    run(10);
    EXPECT_THAT(host(1).log, HasSubstr("the server goes on without it"));
    EXPECT_THAT(said(replay()), is_unknown("could not be written to its end"));
}

TEST_F(ReplayTest, TheTurnOfACrashIsKept) {
    start_all({});
    const uint64_t events = replay().events;
    EXPECT_DEATH(host(1).crash_after({.client = ClientId(2), .request = 1}), "");
    const RunRecord record = replay();
    EXPECT_EQ(said(record), "pass");
    EXPECT_EQ(record.events, events + 1);
}

TEST_F(ReplayTest, WhatCannotBeReplayedIsRefused) {
    EXPECT_THAT(find({folder()}).error().message, HasSubstr("has no recording"));
    EXPECT_THAT(find({folder() + "/none"}).error().message, HasSubstr("cannot read"));
    start_all({});
    EXPECT_THAT(find_recordings({folder()}, "Chat").error().message, HasSubstr("program is Chat"));
    CHECK(!write_file(file(1, 1), read_file(file(1, 1))->replace(7, 1, "2")));
    EXPECT_THAT(find({folder()}).error().message, HasSubstr("has version 2"));
}

}  // namespace
}  // namespace wavetank
