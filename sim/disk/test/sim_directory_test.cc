// The storage with its log in files, on a simulated disk: as sim_vfs_test.cc.
#include "sim/disk/sim_directory.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "sim/disk/test/storage_host.h"

namespace wavetank {
namespace {

using FilesHost = StorageHost<SimulatedLogFiles>;

TEST(SimDirectory, NothingAcknowledgedIsLostInACrash) {
    for (uint64_t seed = 1; seed <= 40 && !testing::Test::HasFailure(); ++seed) {
        crash_again_and_again<FilesHost>(seed, 25);
    }
}

// Label slow: executed by the test sim_vfs_crashes.
TEST(SimDirectory, DISABLED_NothingIsLostInManyCrashes) {
    for (uint64_t seed = 100; seed < 1'100 && !testing::Test::HasFailure(); ++seed) {
        crash_again_and_again<FilesHost>(seed, 40);
    }
}

TEST(SimDirectory, NothingAcknowledgedIsLostAfterErrors) {
    for (uint64_t seed = 1; seed <= 40 && !testing::Test::HasFailure(); ++seed) {
        fail_again_and_again<FilesHost>(seed, 25);
    }
}

// Label slow: executed by the test sim_vfs_crashes.
TEST(SimDirectory, DISABLED_NothingIsLostAfterManyErrors) {
    for (uint64_t seed = 100; seed < 700 && !testing::Test::HasFailure(); ++seed) {
        fail_again_and_again<FilesHost>(seed, 40);
    }
}

// After a power cut, a file that was being made may begin with the blocks of a deleted, longer one.
TEST(SimDirectory, TheBeginningOfADeletedFileInANewOneIsNoDamage) {
    FilesHost host(7);
    ASSERT_EQ(host.start(), "");
    for (int i = 0; i < 5; ++i) ASSERT_TRUE(host.commit());
    const std::string name = "data/log-000002";
    const std::string deleted = host.disk().image().files.at(name);
    ASSERT_TRUE(deleted.starts_with("WvTkLog1"));
    while (host.disk().exists(name)) ASSERT_TRUE(host.commit());
    host.crash();
    SimDisk::Image image = host.disk().image();
    image.files.erase(name);
    image.files["data/log-009999"] = deleted.substr(0, BatchHeader::kSectorBytes);
    host.disk().replace(image);
    ASSERT_EQ(host.start(), "");
    host.expect_nothing_lost();
}

TEST(SimDirectory, RotIsFoundOrHarmless) {
    rot_is_found_or_harmless<FilesHost>(30);
}

TEST(SimDirectory, WritesThatWentAstrayAreFoundOrHarmless) {
    int found = 0;
    for (uint64_t seed = 1; seed <= 300 && !testing::Test::HasFailure(); ++seed) {
        FilesHost host(seed);
        ASSERT_EQ(host.start(), "");
        for (uint64_t i = host.random().below(20) + 1; i > 0; --i) ASSERT_TRUE(host.commit());
        const bool elsewhere = host.random().below(2) == 0;
        host.disk().misplace_next(elsewhere ? SimDisk::Misplaced::Elsewhere
                                            : SimDisk::Misplaced::Nowhere);
        for (uint64_t i = host.random().below(10); i > 0; --i) ASSERT_TRUE(host.commit());
        const bool sealed = host.random().below(2) == 0;
        ASSERT_TRUE(!sealed || host.seal());
        host.crash();
        const std::string refusal = host.start();
        const std::string fault = elsewhere ? "misdirected" : "phantom";
        expect_found_or_harmless(
            host, {refusal, fault + ", seed " + std::to_string(seed), sealed, elsewhere ? 4U : 2U});
        found += refusal.empty() ? 0 : 1;
    }
    EXPECT_GT(found, 30);
}

TEST(SimDirectory, AnErrorOfTheDiskIsAnErrorOfTheCommit) {
    for (const SimDisk::Errors errors :
         {SimDisk::Errors{.write = true}, SimDisk::Errors{.sync = true}}) {
        FilesHost host(7);
        ASSERT_EQ(host.start(), "");
        for (int i = 0; i < 10; ++i) ASSERT_TRUE(host.commit());
        host.disk().fail(errors);
        EXPECT_FALSE(host.commit());
        host.disk().fail({});
        EXPECT_FALSE(host.commit()) << "an error is final";
        host.crash();
        EXPECT_EQ(host.start(), "");
        EXPECT_GE(host.found(), host.acknowledged());
    }
}

template <class Storage>
Result<Recovered> recover(const Result<std::unique_ptr<Storage>>& opened) {
    return opened.ok() ? opened.value()->recover() : Result<Recovered>(opened.error());
}

// The log of a database is moved into files and back, with crashes at any call.
TEST(SimDirectory, AnInterruptedMoveLosesNothing) {
    int crashes = 0;
    for (uint64_t seed = 1; seed <= 60 && !testing::Test::HasFailure(); ++seed) {
        SimDisk disk(seed);
        const SimVfs vfs(disk, "sim_move");
        SimVfs::seed_sqlite(seed);
        SqliteStorage::Setup setup;
        setup.directory = "data";
        setup.cluster = 0xc1;
        setup.server = ServerId(1);
        setup.vfs = vfs.name();
        RandomWrites random(seed);
        MemoryStorage model{Recovered{}};
        {
            const auto storage = SimulatedSqlite::open(setup, disk).value();
            ASSERT_TRUE(storage->recover().ok());
            for (int i = 0; i < 100; ++i) {
                Write write = random.next(model);
                ASSERT_TRUE(storage->commit(std::span(&write, 1)).ok());
                model.submit(write);
                model.sync_one();
            }
        }
        disk.crash();
        for (int attempt = 1; attempt <= 12; ++attempt) {
            if (attempt < 12) disk.die_after(1 + random.below(1'000));
            const LogFileStorage::Setup files = SimulatedLogFiles::with_files(setup, disk);
            const Result<Recovered> found = random.below(2) == 0
                                                ? recover(LogFileStorage::open(files))
                                                : recover(LogFileStorage::open_database(files));
            if (found.ok()) {
                EXPECT_EQ(digest_of(found.value()), digest_of(model.recover().value()));
            } else {
                EXPECT_TRUE(disk.dead()) << found.error().message << ", seed " << seed;
                ++crashes;
            }
            disk.crash();
        }
    }
    EXPECT_GT(crashes, 100);
}

TEST(SimDirectory, WhatAStartHasFoundIsDurable) {
    what_a_start_has_found_is_durable<FilesHost>();
}

// The disk becomes full at any call: in a batch, in a new file, in the database, or at a start.
TEST(SimDirectory, AFullDiskLosesNothingAndServesAgain) {
    int refused = 0;
    for (uint64_t seed = 1; seed <= 60 && !testing::Test::HasFailure(); ++seed) {
        FilesHost host(seed);
        ASSERT_EQ(host.start(), "");
        for (int i = 0; i < 10; ++i) ASSERT_TRUE(host.commit());
        host.disk().limit(host.disk().bytes_used() + host.random().below(40'000));
        int commits = 0;
        while (commits < 10'000 && host.commit()) ++commits;
        EXPECT_LT(commits, 10'000);
        host.crash();
        const std::string refusal = host.start();
        EXPECT_THAT(refusal, testing::Not(testing::HasSubstr("Replace the server")));
        refused += refusal.empty() ? 0 : 1;
        host.crash();
        host.disk().limit(std::nullopt);
        ASSERT_EQ(host.start(), "");
        host.expect_nothing_lost();
    }
    EXPECT_GT(refused, 5);
}

}  // namespace
}  // namespace wavetank
