// The production storage on a simulated disk: everything that it accepts or refuses must be
// correct. The histories are random, and so are the moments at which the host crashes.
#include "sim/disk/sim_vfs.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "sim/disk/test/storage_host.h"

namespace wavetank {
namespace {

using testing::AnyOf;
using testing::HasSubstr;

using Host = StorageHost<SimulatedSqlite>;

TEST(SimVfs, NothingAcknowledgedIsLostInACrash) {
    uint64_t crashes = 0;
    for (uint64_t seed = 1; seed <= 40 && !testing::Test::HasFailure(); ++seed) {
        crashes += crash_again_and_again<Host>(seed, 25);
    }
    EXPECT_EQ(crashes, 1'000U);
}

// Label slow: executed by the test sim_vfs_crashes.
TEST(SimVfs, DISABLED_NothingIsLostInManyCrashes) {
    for (uint64_t seed = 100; seed < 1'100 && !testing::Test::HasFailure(); ++seed) {
        crash_again_and_again<Host>(seed, 40);
    }
}

TEST(SimVfs, NothingAcknowledgedIsLostAfterErrors) {
    for (uint64_t seed = 1; seed <= 40 && !testing::Test::HasFailure(); ++seed) {
        fail_again_and_again<Host>(seed, 25);
    }
}

// Label slow: executed by the test sim_vfs_crashes.
TEST(SimVfs, DISABLED_NothingIsLostAfterManyErrors) {
    for (uint64_t seed = 100; seed < 700 && !testing::Test::HasFailure(); ++seed) {
        fail_again_and_again<Host>(seed, 40);
    }
}

// The power has failed while the header of an empty log was written.
TEST(SimVfs, GarbageInPlaceOfTheFirstHeaderIsNoDamage) {
    Host host(7);
    ASSERT_EQ(host.start(), "");
    host.crash();
    ASSERT_EQ(host.start(), "");  // copies the log into the database
    host.crash();
    SimDisk::Image image = host.disk().image();
    image.files["data/raft.db-wal"] = std::string(32, 'g');
    host.disk().replace(image);
    ASSERT_EQ(host.start(), "");
    ASSERT_TRUE(host.commit());
    host.crash();
    ASSERT_EQ(host.start(), "");
    host.expect_nothing_lost();
    host.crash();

    image = host.disk().image();
    image.files["data/raft.db-wal"].replace(0, 32, 32, 'g');
    host.disk().replace(image);
    EXPECT_THAT(host.start(), HasSubstr("the header of its -wal file is damaged"));
}

// The journal of the very first transaction has come back after a power cut, and SQLite has emptied
// the database. A second crash came before it deleted the new log.
TEST(SimVfs, AHeaderWithoutFramesIsNoSignOfALostDatabase) {
    Host host(7);
    ASSERT_EQ(host.start(), "");
    host.crash();
    const std::string log = host.disk().image().files.at("data/raft.db-wal");
    host.disk().replace({{{"data/raft.db", ""}, {"data/raft.db-wal", log}}});
    EXPECT_THAT(host.start(), HasSubstr("the database was lost"));
    host.disk().replace({{{"data/raft.db", ""}, {"data/raft.db-wal", log.substr(0, 32)}}});
    ASSERT_EQ(host.start(), "");
    EXPECT_TRUE(host.commit());
}

TEST(SimVfs, RotIsFoundOrHarmless) {
    rot_is_found_or_harmless<Host>(50);
}

TEST(SimVfs, WritesThatWentAstrayAreFoundOrHarmless) {
    int found = 0;
    for (uint64_t seed = 1; seed <= 300 && !testing::Test::HasFailure(); ++seed) {
        Host host(seed);
        ASSERT_EQ(host.start(), "");
        for (uint64_t i = host.random().below(20) + 1; i > 0; --i) ASSERT_TRUE(host.commit());
        // The first write after a start begins SQLite's log again.
        if (host.random().below(2) == 0) {
            host.crash();
            ASSERT_EQ(host.start(), "");
        }
        const bool elsewhere = host.random().below(2) == 0;
        host.disk().misplace_next(elsewhere ? SimDisk::Misplaced::Elsewhere
                                            : SimDisk::Misplaced::Nowhere);
        // The next write may belong to a checkpoint, to the seal or to the restart.
        if (host.random().below(2) == 0) {
            for (uint64_t i = host.random().below(30) + 1; i > 0; --i) ASSERT_TRUE(host.commit());
        }
        const bool sealed = host.random().below(2) == 0;
        ASSERT_TRUE(!sealed || host.seal());
        host.crash();
        const std::string refusal = host.start();
        // A misplaced block overwrites the same number of bytes of earlier transactions.
        const std::string fault = elsewhere ? "misdirected" : "phantom";
        expect_found_or_harmless(
            host, {refusal, fault + ", seed " + std::to_string(seed), sealed, elsewhere ? 4U : 2U});
        found += refusal.empty() ? 0 : 1;
    }
    EXPECT_GT(found, 30);
}

TEST(SimVfs, AnErrorOfTheDiskIsAnErrorOfTheCommit) {
    for (const SimDisk::Errors errors :
         {SimDisk::Errors{.write = true}, SimDisk::Errors{.sync = true}}) {
        Host host(7);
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

TEST(SimVfs, WhatAStartHasFoundIsDurable) {
    what_a_start_has_found_is_durable<Host>();
}

TEST(SimVfs, AnErrorWhileReadingRefusesTheDisk) {
    Host host(7);
    ASSERT_EQ(host.start(), "");
    for (int i = 0; i < 10; ++i) ASSERT_TRUE(host.commit());
    host.crash();
    host.disk().fail({.read = true});
    EXPECT_THAT(host.start(), AnyOf(HasSubstr("cannot"), HasSubstr("error")));
    host.disk().fail({});
    EXPECT_EQ(host.start(), "");
    host.expect_nothing_lost();
}

TEST(SimVfs, AFullDiskLosesNothingAndServesAgain) {
    Host host(8);
    ASSERT_EQ(host.start(), "");
    for (int i = 0; i < 10; ++i) ASSERT_TRUE(host.commit());
    host.disk().limit(40'000);
    int commits = 0;
    while (commits < 10'000 && host.commit()) ++commits;
    EXPECT_LT(commits, 10'000);
    host.crash();
    host.disk().limit(std::nullopt);
    ASSERT_EQ(host.start(), "");
    EXPECT_GE(host.found(), host.acknowledged());
}

TEST(SimVfs, ADiskThatIsLostIsANewOne) {
    Host host(9);
    ASSERT_EQ(host.start(), "");
    for (int i = 0; i < 10; ++i) ASSERT_TRUE(host.commit());
    host.crash();
    const SimDisk::Image full = host.disk().image();
    host.disk().replace({});
    EXPECT_EQ(host.start(), "");
    EXPECT_EQ(host.found(), 0U);
    host.crash();
    host.disk().replace(full);
    EXPECT_EQ(host.start(), "");
    EXPECT_EQ(host.found(), host.acknowledged());
}

// A disk that was rolled back looks intact.
TEST(SimVfs, ADiskThatIsRolledBackHoldsWhatItHeldThen) {
    Host host(10);
    ASSERT_EQ(host.start(), "");
    for (int i = 0; i < 10; ++i) ASSERT_TRUE(host.commit());
    const SimDisk::Image old = host.disk().image();
    for (int i = 0; i < 10; ++i) ASSERT_TRUE(host.commit());
    host.crash();
    host.disk().replace(old);
    EXPECT_EQ(host.start(), "");
    EXPECT_EQ(host.found(), 10U);
}

TEST(SimVfs, AnotherServersDiskIsRefused) {
    Host host(11);
    ASSERT_EQ(host.start(), "");
    ASSERT_TRUE(host.commit());
    host.crash();
    SimDisk other_disk(12);
    other_disk.replace(host.disk().image());
    const SimVfs vfs(other_disk, "sim_other");
    SqliteStorage::Setup setup;
    setup.directory = "data";
    setup.cluster = 0xc1;
    setup.server = ServerId(2);
    setup.vfs = vfs.name();
    const auto opened = SqliteStorage::open(setup);
    ASSERT_FALSE(opened.ok());
    EXPECT_THAT(opened.error().message, HasSubstr("it belongs to server 1"));
}

// The same seed gives the same bytes on the disk, and another seed gives others.
TEST(SimVfs, IsDeterministic) {
    const auto bytes_of = [](uint64_t seed) {
        Host host(seed);
        for (int life = 0; life < 5; ++life) {
            host.disk().die_after(400);
            if (host.start().empty()) {
                host.expect_nothing_lost();
                while (host.commit()) continue;
            }
            host.crash();
        }
        return host.disk().image().files;
    };
    EXPECT_EQ(bytes_of(20), bytes_of(20));
    EXPECT_NE(bytes_of(20), bytes_of(22));
}

}  // namespace
}  // namespace wavetank
