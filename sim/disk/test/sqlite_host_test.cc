// A node's disk with the production storage must always contain the same as its memory storage,
// also after crashes.
#include "sim/disk/sqlite_host.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "core/storage/sqlite_storage.h"
#include "core/storage/test/random_writes.h"
#include "sim/disk/sqlite_leftovers.h"
#include "sim/disk/sqlite_places.h"

namespace wavetank {
namespace {

Recovered beginning() {
    Recovered initial;
    initial.configuration = Configuration::of_voters({ServerId(1), ServerId(2)});
    initial.hard_state = HardState{Term(1), ServerId(2), true};
    initial.entries.resize(300);
    for (Entry& entry : initial.entries) entry.term = Term(1);
    return initial;
}

SqliteHost::Setup host_setup(uint32_t server, uint64_t seed, bool log_files) {
    return {.server = ServerId(server),
            .seed = seed,
            .log_files = log_files,
            .report = [seed](const StorageDefect& defect) {
                ADD_FAILURE() << "seed " << seed << ": the storage " << defect.what;
            }};
}

uint64_t found_by(SqliteHost& host, const MemoryStorage& shadow) {
    const SqliteHost::Found found = host.recover(shadow);
    EXPECT_EQ(found.state, DiskState::Sound);
    return digest_of(found.recovered.value());
}

// With the log in the database, and in files of its own.
class EachHost : public testing::TestWithParam<bool> {};

TEST_P(EachHost, BeginsWithWhatItWasGiven) {
    SqliteHost host(host_setup(1, 5, GetParam()), beginning());
    EXPECT_EQ(found_by(host, MemoryStorage(beginning())), digest_of(beginning()));
    EXPECT_EQ(host.read_entries(LogIndex(257), 44)->size(), 44U);
}

TEST_P(EachHost, KeepsWhatTheShadowKeeps) {
    for (uint64_t seed = 1; seed <= 30; ++seed) {
        SqliteHost host(host_setup(1, seed, GetParam()), beginning());
        MemoryStorage shadow(beginning());
        RandomWrites random(seed);
        for (int life = 0; life < 10; ++life) {
            // The expected state when all queued writes are durable.
            MemoryStorage ahead = shadow;
            std::size_t queued = 0;
            for (int i = 0; i < 20; ++i) {
                Write write = random.next(ahead);
                host.submit(write);
                Write copy = write;
                ahead.submit(copy);
                ahead.sync_one();
                shadow.submit(write);
                ++queued;
                for (uint64_t done = random.below(3); done > 0 && queued > 0; --done, --queued) {
                    EXPECT_TRUE(host.sync_one());
                    shadow.sync_one();
                }
                EXPECT_TRUE(queued > 0 || random.below(3) > 0 || host.seal()) << seed;
            }
            SqliteHost::Crash crash{.whole = random.below(queued + 1),
                                    .calls_of_next = random.below(10),
                                    .sealing = random.below(2) == 0,
                                    .process_only = random.below(3) == 0,
                                    .writes_of_next = 1 + random.below(3)};
            if (random.below(3) == 0) crash.calls_of_start = random.below(24);
            EXPECT_EQ(host.crash(crash, shadow), DiskState::Sound);
            EXPECT_EQ(shadow.pending(), 0U);
            EXPECT_EQ(found_by(host, shadow), digest_of(shadow.recover().value())) << seed;
            random.restart();
        }
        host.wipe();
        EXPECT_EQ(found_by(host, MemoryStorage(Recovered{})), digest_of(Recovered{}));
    }
}

TEST(SqliteHost, AFailingCallWaitsForACommitThatHasIt) {
    SqliteHost host(host_setup(1, 3, true), beginning());
    const MemoryStorage shadow(beginning());
    const DiskChange fifth_call{.kind = DiskChangeKind::Fail,
                                .errors = {.write = true, .sync = true, .only_call = 5},
                                .in_one_commit = true};
    const std::vector<Entry> entries = {{.term = Term(1)}};
    uint64_t commits = 0;
    const auto commit = [&] {
        Write write;
        write.id = WriteId(++commits);
        write.append.push_back(EntryRange::of(LogIndex(300 + commits), entries));
        host.submit(write);
        return host.sync_one();
    };
    while (commits < 100) ASSERT_TRUE(commit());
    ASSERT_TRUE(host.change(fifth_call, shadow, nullptr).ok());
    while (commits < 200 && commit()) continue;
    EXPECT_GT(commits, 103U) << "a plain commit has two calls";
    EXPECT_LE(commits, 164U) << "the file is full by then";
}

// A host that has restarted several times, for faults of its disk.
class DamagedHost : public EachHost {
 protected:
    void begin(uint64_t seed) {
        host_.emplace(host_setup(1, seed, GetParam()), beginning());
        shadow_.emplace(beginning());
        random_.emplace(seed);
        write(40);
    }
    // Returns false if a write failed.
    bool write(int count) {
        for (int i = 0; i < count; ++i) {
            Write write = random_->next(*shadow_);
            host_->submit(write);
            shadow_->submit(write);
            if (!host_->sync_one()) return false;
            shadow_->sync_one();
        }
        return true;
    }
    DiskState crash(const SqliteHost::Crash& how = {}) {
        random_->restart();
        return host_->crash(how, *shadow_);
    }
    // Queues writes that each begin a new term. Returns the term before them.
    Term queue_terms(uint64_t count) {
        const Term before = shadow_->hard_state().current_term;
        for (uint64_t i = 1; i <= count; ++i) {
            Write write;
            write.id = WriteId(1'000 + i);
            write.hard_state = HardState{Term(before.value() + i), ServerId(), true};
            host_->submit(write);
            shadow_->submit(write);
        }
        return before;
    }
    uint64_t terms_since(Term before) const {
        return shadow_->hard_state().current_term.value() - before.value();
    }
    DiskState change(const DiskChange& change, const SqliteHost* other = nullptr) {
        return host_->change(change, *shadow_, other).value();
    }
    // The error for a fault at this place. If the place does not exist, nothing may be changed.
    std::string refused(const RotPlace& place) {
        const auto state =
            host_->change({.kind = DiskChangeKind::Rot, .place = place}, *shadow_, nullptr);
        return state.ok() ? "it was done" : state.error().message;
    }
    SqliteHost::Found start() { return host_->recover(*shadow_); }

    std::optional<SqliteHost> host_;
    std::optional<MemoryStorage> shadow_;
    std::optional<RandomWrites> random_;
};

// A failed call stops the server and damages nothing. When the disk works again, everything durable
// is there, and the failed write is there completely or not at all.
TEST_P(DamagedHost, ErrorsEndTheServerAndDamageNothing) {
    for (uint64_t seed = 1; seed <= 20; ++seed) {
        for (const SimDisk::Errors errors :
             {SimDisk::Errors{.write = true}, SimDisk::Errors{.sync = true},
              SimDisk::Errors{.read = true, .sync = true}}) {
            begin(seed);
            change({.kind = DiskChangeKind::Fail, .errors = errors});
            EXPECT_FALSE(write(200));
            EXPECT_EQ(crash(), DiskState::Sound);
            const bool starts = start().recovered.ok();
            EXPECT_TRUE(!starts || !errors.read);
            EXPECT_EQ(start().state, DiskState::Sound) << "it may start another time";
            change({.kind = DiskChangeKind::Mend});
            EXPECT_TRUE(start().recovered.ok());
            EXPECT_EQ(crash(), DiskState::Sound);
        }
    }
}

TEST_P(DamagedHost, ACommitOfSeveralWritesIsInterruptedAsAWhole) {
    std::set<uint64_t> survivors;
    for (uint64_t seed = 1; seed <= 30; ++seed) {
        begin(seed);
        const Term before = queue_terms(5);
        EXPECT_EQ(crash({.whole = 1, .calls_of_next = 1 + seed % 3, .writes_of_next = 3}),
                  DiskState::Sound);
        survivors.insert(terms_since(before));
    }
    EXPECT_THAT(survivors, testing::ElementsAre(1, 4));
}

// The next process finds the writes in the system's cache. A power cut must not take them back, and
// a copy of the files has them, too.
TEST_P(DamagedHost, TheCacheOutlivesAFailedSync) {
    int in_cache = 0;
    for (uint64_t seed = 1; seed <= 20; ++seed) {
        begin(seed);
        const Term before = queue_terms(3);
        change({.kind = DiskChangeKind::Fail, .errors = {.sync = true}});
        EXPECT_FALSE(host_->sync(3));
        EXPECT_EQ(crash({.calls_of_next = {}, .process_only = true}), DiskState::Sound);
        in_cache += terms_since(before) == 3 ? 1 : 0;
        change({.kind = DiskChangeKind::Save});
        EXPECT_FALSE(start().recovered.ok());
        change({.kind = DiskChangeKind::Mend});
        EXPECT_TRUE(start().recovered.ok());
        EXPECT_EQ(crash(), DiskState::Sound);
        EXPECT_EQ(change({.kind = DiskChangeKind::Restore}), DiskState::Sound);
    }
    EXPECT_GT(in_cache, 10);
}

// The model gets a write that the storage never sees, so it seems to have lost it.
TEST_P(EachHost, ReportsWhatWasWrittenAndWhatWasFound) {
    std::vector<StorageDefect> defects;
    SqliteHost::Setup setup = host_setup(1, 5, GetParam());
    setup.report = [&](const StorageDefect& defect) { defects.push_back(defect); };
    SqliteHost host(setup, beginning());
    Recovered written = beginning();
    written.entries.push_back(written.entries.back());
    MemoryStorage shadow(written);
    EXPECT_EQ(host.crash({}, shadow), DiskState::Outdated);
    ASSERT_EQ(defects.size(), 1U);
    EXPECT_EQ(defects[0].kind, StorageDefect::Kind::Data);
    EXPECT_THAT(defects[0].what, testing::EndsWith("in: log"));
    EXPECT_THAT(defects[0].written, testing::HasSubstr("entries 1 to 301"));
    EXPECT_THAT(defects[0].found, testing::HasSubstr("entries 1 to 300"));
}

TEST_P(DamagedHost, AFullDiskEndsTheServerAndDamagesNothing) {
    for (uint64_t seed = 1; seed <= 20; ++seed) {
        begin(seed);
        change({.kind = DiskChangeKind::Fill});
        EXPECT_FALSE(write(3000)) << "SQLite's log is used again for a while";
        EXPECT_EQ(crash(), DiskState::Sound);
        change({.kind = DiskChangeKind::Mend});
        EXPECT_TRUE(start().recovered.ok());
        EXPECT_TRUE(write(20));
        EXPECT_EQ(crash(), DiskState::Sound);
    }
}

// Damage is found when the server starts, or has no effect. There is one exception: if SQLite's log
// was not sealed, damage at its end looks like a torn write, and then the disk is older than
// before.
TEST_P(DamagedHost, RotIsFoundOrDidNotMatter) {
    std::map<DiskState, int> seen;
    for (uint64_t seed = 1; seed <= 300; ++seed) {
        begin(seed);
        const bool sealed = seed % 4 > 0;
        EXPECT_TRUE(!sealed || seed % 8 >= 4 || host_->seal());
        change({.kind = DiskChangeKind::Rot,
                .bits = sealed ? 1 : 1 + static_cast<uint32_t>(seed % 3)});
        EXPECT_TRUE(!sealed || seed % 8 < 4 || host_->seal());
        DiskState state = crash();
        EXPECT_FALSE(sealed && state == DiskState::Outdated) << seed;
        if (state == DiskState::Sound) state = start().state;
        ++seen[state];
        EXPECT_EQ(start().recovered.ok(), state != DiskState::Refused);
        EXPECT_EQ(start().state, state);
    }
    EXPECT_GT(seen[DiskState::Refused], 100);
    EXPECT_GT(seen[DiskState::Sound], 0);
    EXPECT_LT(seen[DiskState::Outdated], 20);
}

// One changed bit is found. In the last transaction of SQLite's log it looks like a torn write.
TEST_P(DamagedHost, RotAtAnEntryIsFound) {
    std::map<DiskState, int> seen;
    for (uint64_t seed = 1; seed <= 40; ++seed) {
        begin(seed);
        const LogIndex first = shadow_->base().index.next();
        const uint64_t entries = shadow_->last_index().next().value() - first.value();
        if (entries == 0) continue;
        const LogIndex entry = first.plus((entries - 1) * (seed % 4) / 3);
        if (const std::string answer = refused({.entry = entry}); answer != "it was done") {
            EXPECT_THAT(answer, testing::HasSubstr("lies on several pages"));
            continue;
        }
        const DiskState state = crash();
        ++seen[state];
        // With a log in files, the whole batch of the entry is missing.
        if (state != DiskState::Refused || GetParam()) continue;
        const std::string why = start().recovered.error().message;
        EXPECT_TRUE(why.find(fmt::format("entry {} does not fit its checksum", entry.value())) !=
                        std::string::npos ||
                    why.find("-wal file is damaged") != std::string::npos)
            << why;
    }
    EXPECT_EQ(seen[DiskState::Sound], 0);
    EXPECT_GT(seen[DiskState::Refused], 20);
    EXPECT_LT(seen[DiskState::Outdated], 15) << "every fourth is in the last run";
}

TEST_P(DamagedHost, RotInAFileStaysThere) {
    std::map<DiskState, int> of_database;
    for (uint64_t seed = 1; seed <= 20; ++seed) {
        begin(seed);
        change({.kind = DiskChangeKind::Rot,
                .bits = 400,
                .place = {.file = RotPlace::File::Database, .offset = {}}});
        ++of_database[crash()];
        begin(seed);
        change({.kind = DiskChangeKind::Rot,
                .bits = 8,
                .place = {.file = RotPlace::File::Wal, .offset = 0}});
        EXPECT_EQ(crash(), DiskState::Refused) << "no frame counts without the log's header";
    }
    EXPECT_EQ(of_database[DiskState::Outdated], 0) << "what is torn is in SQLite's log";
    EXPECT_GT(of_database[DiskState::Refused], 10);
}

TEST_P(DamagedHost, RotWhereNothingIsIsRefused) {
    begin(1);
    const LogIndex beyond = shadow_->last_index().next();
    EXPECT_EQ(refused({.entry = beyond}),
              "no bit was changed: its durable log has no entry " + std::to_string(beyond.value()));
    EXPECT_THAT(refused({.file = RotPlace::File::Database, .offset = 1 << 30}),
                testing::MatchesRegex("no bit was changed: data/raft.db has [0-9]+ bytes, so there "
                                      "is none at 1073741824"));
    EXPECT_EQ(crash(), DiskState::Sound);
    EXPECT_TRUE(start().recovered.ok());
    host_->wipe();
    shadow_.emplace(Recovered{});
    EXPECT_EQ(refused({.entry = LogIndex(1)}),
              "no bit was changed: its durable log has no entry 1");
}

TEST_P(DamagedHost, AMisplacedWriteIsFoundOrDidNotMatter) {
    std::map<DiskState, int> seen;
    for (uint64_t seed = 1; seed <= 200; ++seed) {
        begin(seed);
        const auto where =
            seed % 2 == 0 ? SimDisk::Misplaced::Nowhere : SimDisk::Misplaced::Elsewhere;
        change({.kind = DiskChangeKind::Misplace, .where = where});
        EXPECT_TRUE(write(1 + static_cast<int>(seed % 20)));
        const bool sealed = seed % 4 < 2;
        EXPECT_TRUE(!sealed || host_->seal());
        const DiskState state = crash();
        EXPECT_FALSE(sealed && state == DiskState::Outdated) << seed;
        ++seen[state];
    }
    EXPECT_GT(seen[DiskState::Refused], 50);
    EXPECT_LT(seen[DiskState::Outdated], 20);
}

TEST_P(DamagedHost, ARolledBackDiskIsIntactAndOld) {
    begin(1);
    change({.kind = DiskChangeKind::Save});
    crash();
    EXPECT_EQ(change({.kind = DiskChangeKind::RollBack}), DiskState::Sound)
        << "nothing was written";
    EXPECT_TRUE(start().recovered.ok());
    EXPECT_TRUE(write(5));
    crash();
    EXPECT_EQ(change({.kind = DiskChangeKind::RollBack}), DiskState::Outdated);
    EXPECT_TRUE(start().recovered.ok()) << "the storage cannot know";
    EXPECT_EQ(start().state, DiskState::Outdated);
    host_->wipe();
    shadow_.emplace(Recovered{});
    EXPECT_EQ(found_by(*host_, *shadow_), digest_of(Recovered{}));
}

// Only an older copy of the newest file looks intact, if the log was not sealed.
TEST_P(DamagedHost, ALostEndOfTheLogIsFound) {
    int older = 0;
    for (uint64_t seed = 1; seed <= 60; ++seed) {
        begin(seed);
        change({.kind = DiskChangeKind::Save});
        EXPECT_TRUE(write(1 + static_cast<int>(seed % 5)));
        const bool sealed = seed % 2 == 0;
        EXPECT_TRUE(!sealed || host_->seal());
        EXPECT_EQ(crash(), DiskState::Sound);
        const auto part = static_cast<LogPart>(seed % 3);
        const DiskChange loss = {.kind = DiskChangeKind::LoseLog, .lost = part};
        const Result<DiskState> state = host_->change(loss, *shadow_, nullptr);
        ASSERT_EQ(state.ok(), GetParam()) << "SQLite has no such files";
        if (!GetParam()) return;
        const bool may_be_older = part == LogPart::Recent && !sealed;
        EXPECT_TRUE(state.value() == DiskState::Refused || may_be_older) << seed;
        EXPECT_EQ(start().recovered.ok(), state.value() != DiskState::Refused);
        older += state.value() == DiskState::Outdated ? 1 : 0;
    }
    EXPECT_GT(older, 0);
}

TEST_P(EachHost, ACrashDoesNotStartTheStorage) {
    std::vector<std::string> lines;
    SqliteHost::Setup setup = host_setup(1, 5, GetParam());
    setup.trace = {[] { return true; }, [&](std::string line) { lines.push_back(line); }};
    SqliteHost host(setup, beginning());
    MemoryStorage shadow(beginning());
    EXPECT_EQ(host.crash({}, shadow), DiskState::Sound);
    EXPECT_THAT(lines.back(), testing::StartsWith("loses its power"));
    EXPECT_EQ(found_by(host, shadow), digest_of(beginning()));
    EXPECT_THAT(lines.back(), testing::HasSubstr("opens its storage: writes"));
}

// The model has another vote than the storage. Only a side trial compares that after these writes.
TEST_P(EachHost, MakesASideTrialAfterSomeCommits) {
    std::string defects;
    for (uint64_t seed = 1; seed <= 10; ++seed) {
        SqliteHost::Setup setup = host_setup(1, seed, GetParam());
        setup.report = [&](const StorageDefect& defect) { defects += defect.what; };
        SqliteHost host(setup, beginning());
        Recovered written = beginning();
        written.hard_state.voted_for = ServerId(1);
        const MemoryStorage shadow(written);
        for (uint64_t id = 1; id <= 100; ++id) {
            Write write;
            write.id = WriteId(id);
            write.hard_state = beginning().hard_state;
            host.submit(write);
            ASSERT_TRUE(host.sync_one());
            host.compare(shadow);
        }
    }
    EXPECT_THAT(defects, testing::HasSubstr("fails a trial on a copy of its disk"));
}

TEST_P(DamagedHost, ACopyOfADamagedDiskIsDamaged) {
    begin(1);
    change({.kind = DiskChangeKind::Rot, .place = {.file = RotPlace::File::Wal, .offset = 0}});
    change({.kind = DiskChangeKind::Save});
    crash();
    EXPECT_EQ(change({.kind = DiskChangeKind::Restore}), DiskState::Refused);
}

TEST_P(DamagedHost, ANewDiskDoesNotMisplaceTheWriteOfTheOldOne) {
    begin(1);
    crash();
    change({.kind = DiskChangeKind::Misplace, .where = SimDisk::Misplaced::Nowhere});
    host_->wipe(beginning());
    shadow_.emplace(beginning());
    EXPECT_EQ(crash(), DiskState::Sound);
}

TEST_P(DamagedHost, TheDiskOfAnotherServerIsRefused) {
    begin(1);
    const SqliteHost other(host_setup(2, 7, GetParam()), beginning());
    crash();
    EXPECT_EQ(change({.kind = DiskChangeKind::Clone}, &other), DiskState::Refused);
    const SqliteHost::Found found = start();
    ASSERT_FALSE(found.recovered.ok());
    EXPECT_NE(found.recovered.error().message.find("it belongs to server 2"), std::string::npos);
}

const auto kind_of = [](const auto& param) { return param.param ? "log_files" : "sqlite"; };
INSTANTIATE_TEST_SUITE_P(BothLogs, EachHost, testing::Bool(), kind_of);
INSTANTIATE_TEST_SUITE_P(BothLogs, DamagedHost, testing::Bool(), kind_of);

TEST(SqliteHost, OnlyFramesOfAnEarlierLogMayFollowTheEnd) {
    const auto frame = [](const char* salts) {
        return std::string(8, '\0') + salts + std::string(8 + 512, '\0');
    };
    const std::string header = std::string("01234567\0\0\2\0....", 16) + "new salt" + "checksum";
    const std::string committed = header + frame("new salt");
    const auto left = [&](const std::string& rest, const char* salts_before) {
        return leftover_wal_bytes({committed + rest, committed.size(), salts_before});
    };
    const uint64_t bytes = frame("old salt").size();
    EXPECT_EQ(left(frame("old salt"), "old salt"), 0U);
    EXPECT_EQ(left(frame("old salt"), "new salt"), bytes) << "the start has not begun it again";
    EXPECT_EQ(left(frame("new salt") + frame("old salt"), "old salt"), bytes);
    EXPECT_EQ(left(frame("old salt") + "torn", "old salt"), 4U);
}

// The storage removes a few rows at a time. Until then they are counted, and in the end none is
// left.
TEST(SqliteHost, LeftoversAreCountedAndGo) {
    SimDisk disk(1);
    const SimVfs vfs(disk, "leftovers");
    SqliteStorage::Setup setup;
    setup.directory = kSqliteDirectory;
    setup.cluster = 1;
    setup.server = ServerId(1);
    setup.configuration = beginning().configuration;
    setup.vfs = vfs.name();
    const auto storage = SqliteStorage::open(setup).value();
    ASSERT_TRUE(storage->recover().ok());
    const auto commit = [&](Write write) {
        write.id = WriteId(1);
        EXPECT_TRUE(storage->commit(std::span(&write, 1)).ok());
        return leftover_rows(disk.image(), "leftovers_copy").value().all();
    };
    Entry entry;
    entry.term = Term(1);
    for (uint64_t i = 1; i <= 20; ++i) {
        Write one;  // one row for each
        one.append.push_back(EntryRange::of(LogIndex(i), std::vector<Entry>{entry}));
        EXPECT_EQ(commit(one), 0U);
    }
    const Payload data = Payload::copy_of("state");
    Write snapshot;
    snapshot.snapshot = SnapshotMeta{
        {LogIndex(20), Term(1), 0, {}}, beginning().configuration, data.size(), data.digest()};
    snapshot.pieces.push_back({*snapshot.snapshot, 0, data});
    snapshot.compaction = {snapshot.snapshot->last, false};
    uint64_t left = commit(snapshot);
    EXPECT_GT(left, 10U);
    for (uint64_t before = left; left > 0; before = left) {
        Write next;
        next.hard_state = HardState{Term(2), ServerId(), true};
        left = commit(next);
        ASSERT_LT(left, before);
    }
}

TEST(SqliteHost, NamesTheFieldThatDiffers) {
    std::string found;
    SqliteHost host({.server = ServerId(1),
                     .report = [&](const StorageDefect& defect) { found = defect.found; }},
                    beginning(), {});
    Recovered written = beginning();
    written.hard_state.put_back = true;
    (void)host.recover(MemoryStorage(written, {}));
    EXPECT_THAT(found, testing::EndsWith("; put_back is false instead of true"));
}

}  // namespace
}  // namespace wavetank
