// Directories that release 82b04be has written are converted on a simulated disk, which crashes,
// fills up, or is damaged.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>

#include "core/raft/version_1_entry.h"
#include "core/server/version_1_state.h"
#include "core/storage/inspection.h"
#include "core/storage/test/test_directory.h"
#include "sim/disk/test/storage_host.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

class OldDirectory {
 public:
    // `folder` is in one of the archives of that release, and ends with the server's id.
    explicit OldDirectory(const std::string& folder) {
        const TestDirectory unpacked;
        for (const char* archive : {"data", "witness_data", "unfinished"}) {
            const std::string command = "tar -C " + unpacked.path() + " -xf " WAVETANK_SOURCE_DIR +
                                        "/tools/releases/82b04be/" + archive + ".tar.xz";
            CHECK(std::system(command.c_str()) == 0);
        }
        for (const std::string name : {"/raft.db", "/raft.db-wal"}) {
            image_.files["data" + name] = unpacked.read(folder + name);
            CHECK(!image_.files["data" + name].empty());
        }
        setup.server = ServerId(static_cast<uint32_t>(folder.back() - '0'));
        put_back();
    }
    void put_back() {
        disk.crash();
        disk.replace(image_);
    }
    // With log files, as a real server starts.
    Result<Recovered> start() {
        auto opened = SimulatedLogFiles::open(setup, disk);
        if (!opened.ok()) return opened.error();
        return opened.value()->recover();
    }
    std::string refusal() {
        const Result<Recovered> found = start();
        return found.ok() ? "" : found.error().message;
    }
    uint64_t digest_after_start() {
        const Result<Recovered> found = start();
        EXPECT_TRUE(found.ok()) << found.error().message;
        return found.ok() ? digest_of(found.value()) : 0;
    }
    void tamper(const std::string& sql) {
        auto database = SqliteDatabase::open({"data/raft.db", vfs_.name()}, SQLITE_OPEN_READWRITE);
        ASSERT_FALSE(database.value().execute(sql));
    }
    int64_t version() {
        auto database = SqliteDatabase::open({"data/raft.db", vfs_.name()}, SQLITE_OPEN_READONLY);
        return database.value().integer("PRAGMA user_version").value();
    }
    Inspection inspect() { return inspect_storage({"data/raft.db", vfs_.name(), {}}).value(); }

    SimDisk disk{1};

 private:
    SimVfs vfs_{disk, "version_1_test"};
    SimDisk::Image image_;

 public:
    SqliteStorage::Setup setup{.directory = "data",
                               .cluster = 4711,
                               .vfs = vfs_.name(),
                               .conversion = {.snapshot = [](std::string_view data) {
                                   return convert_snapshot_of_version_1(data, {});
                               }}};
};

TEST(Version1, EntriesKeepTheirBytesAndSayWhereTheyComeFrom) {
    OldDirectory old("killed/2");
    std::vector<Entry> before;
    const Result<Inspection> seen = inspect_storage(
        {"data/raft.db", old.setup.vfs, [&](LogIndex, const Entry& e) { before.push_back(e); }});
    EXPECT_TRUE(seen.value().needs_conversion);
    EXPECT_THAT(seen.value().damage, testing::IsEmpty());
    ASSERT_FALSE(before.empty());
    for (Entry& entry : before) entry.error = kClockErrorOfVersion1;

    const Recovered found = old.start().value();
    EXPECT_EQ(found.entries, before);
    EXPECT_EQ(found.hard_state, seen.value().state.value_or(StoredState()).hard_state);
    EXPECT_TRUE(found.snapshot.has_value());
}

// At each call of the disk, until a start is complete. The second start is interrupted as well.
TEST(Version1, ACrashAtAnyPointLosesNothing) {
    for (const char* folder : {"killed/5", "witness/3"}) {
        OldDirectory old(folder);
        const uint64_t expected = old.digest_after_start();
        uint64_t calls = 0;
        for (bool complete = false; !complete && !HasFailure(); ++calls) {
            SimVfs::seed_sqlite(calls);
            old.put_back();
            old.disk.die_after(calls);
            complete = old.start().ok() && !old.disk.dead();
            if (calls % 2 == 0) old.disk.crash();
            if (calls % 2 == 1) old.disk.end_process();
            old.disk.die_after(calls / 2 + calls % 7);
            (void)old.start();
            old.disk.crash();
            EXPECT_EQ(old.digest_after_start(), expected) << folder << ", call " << calls;
        }
        EXPECT_GT(calls, 100U);
    }
}

TEST(Version1, AFullDiskLosesNothing) {
    OldDirectory old("stopped/3");
    const uint64_t used = old.disk.bytes_used();
    const uint64_t expected = old.digest_after_start();
    int still_old = 0;
    for (uint64_t room = 0; !HasFailure(); room += 4096) {
        old.put_back();
        old.disk.limit(used + room);
        const std::string refusal = old.refusal();
        old.disk.limit(std::nullopt);
        if (refusal.empty()) break;
        EXPECT_THAT(refusal, HasSubstr("no space left")) << room;
        EXPECT_THAT(refusal, testing::Not(HasSubstr("cannot be trusted"))) << room;
        old.disk.end_process();
        still_old += old.version() == 1 ? 1 : 0;
        EXPECT_EQ(old.digest_after_start(), expected) << room;
    }
    EXPECT_GT(still_old, 3);
}

// New checksums must not hide it.
TEST(Version1, DamageIsFoundAndNotConverted) {
    OldDirectory old("stopped/2");
    for (const char* damage : {
             "UPDATE runs SET entries = CAST(substr(entries, 1, length(entries) - 1) || 'Z' AS "
             "BLOB) WHERE first = (SELECT max(first) FROM runs WHERE length(entries) > 90)",
             "DELETE FROM runs WHERE first = (SELECT first FROM runs LIMIT 1 OFFSET 2)",
             "DELETE FROM runs WHERE first = (SELECT max(first) FROM runs)",
             "UPDATE pieces SET content = CAST(substr(content, 1, length(content) - 1) || 'Z' AS "
             "BLOB)",
             "DELETE FROM pieces",
             "UPDATE records SET content = substr(content, 2) WHERE id = 2",
         }) {
        old.put_back();
        old.tamper(damage);
        EXPECT_THAT(old.refusal(), HasSubstr("cannot be trusted")) << damage;
        const Inspection found = old.inspect();
        EXPECT_EQ(found.schema, 1) << damage;
        EXPECT_EQ(found.damage.size(), 1U) << damage;
    }
}

TEST(Version1, NothingIsConvertedForAnotherServerOrWithOtherSessions) {
    OldDirectory old("stopped/2");
    old.setup.cluster = 1;
    EXPECT_THAT(old.refusal(), HasSubstr("it belongs to server 2 of cluster 4711"));
    old.setup.cluster = 4711;
    old.setup.conversion.snapshot = [](std::string_view) { return std::nullopt; };
    EXPECT_THAT(old.refusal(), HasSubstr("do not fit the options"));
    old.setup.conversion = {};
    EXPECT_THAT(old.refusal(), HasSubstr("start `wavetank serve`"));
    EXPECT_EQ(old.inspect().schema, 1);
}

TEST(Version1, AWitnessKeepsItsTermAndHasNoVoteUntilItHasCaughtUp) {
    for (const char* folder : {"witness/3", "witness_without_snapshot/3"}) {
        OldDirectory old(folder);
        const Inspection before = old.inspect();
        EXPECT_TRUE(before.of_witness);
        HardState expected = before.state.value_or(StoredState()).hard_state;
        EXPECT_TRUE(expected.current_term);
        expected.joined = false;
        expected.put_back = true;
        const Recovered found = old.start().value();
        EXPECT_EQ(found.hard_state, expected);
        EXPECT_TRUE(found.entries.empty());
        EXPECT_FALSE(found.snapshot.has_value());
    }
}

TEST(Version1, AClusterThatNeedsTheVotesOfItsWitnessesIsNotConverted) {
    for (const char* folder : {"half/1", "half/4"}) {
        OldDirectory old(folder);
        EXPECT_THAT(old.refusal(), HasSubstr("remove one witness")) << folder;
        EXPECT_EQ(old.inspect().schema, 1);
    }
}

TEST(Version1, AnUnfinishedSnapshotIsDropped) {
    OldDirectory old("unfinished/3");
    const Inspection before = old.inspect();
    EXPECT_THAT(before.damage, testing::IsEmpty());
    EXPECT_TRUE(before.state.value_or(StoredState()).collecting.has_value());
    const Result<Recovered> found = old.start();
    ASSERT_TRUE(found.ok()) << found.error().message;
    EXPECT_FALSE(found.value().partial.has_value());
}

// Release b4c874ca knows the versions up to 4.
TEST(Version1, AConvertedDatabaseHasAVersionOfItsOwn) {
    OldDirectory old("stopped/2");
    ASSERT_EQ(old.refusal(), "");
    EXPECT_EQ(old.version(), 6);
    ASSERT_TRUE(
        LogFileStorage::open_database(SimulatedLogFiles::with_files(old.setup, old.disk)).ok());
    EXPECT_EQ(old.version(), 5);
}

TEST(Version1, TheOptionsMayChangeOnlyWhenEntry1IsGone) {
    for (const bool has_entry_1 : {true, false}) {
        OldDirectory old(has_entry_1 ? "witness_without_snapshot/1" : "witness/1");
        old.setup.conversion.options = "at the conversion";
        const Recovered found = old.start().value();
        const SqliteDatabase::Place place{"data/raft.db", old.setup.vfs};
        EXPECT_FALSE(check_options_of_version_1(place, found, old.setup.conversion));
        EXPECT_EQ(check_options_of_version_1(place, found, {.options = "other"}).has_value(),
                  has_entry_1);
    }
}

}  // namespace
}  // namespace wavetank
