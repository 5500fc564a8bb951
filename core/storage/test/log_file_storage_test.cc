// Moving a log into files, using the files again, and refusing what does not belong together.
#include "core/storage/log_file_storage.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "core/storage/inspection.h"
#include "core/storage/test/storage_contract.h"
#include "core/storage/test/stores.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

class LogFileStorageTest : public testing::Test {
 protected:
    LogFileStorageTest() { setup_.vfs = vfs_without_sync(); }

    void open() { reopen<LogInFiles>(setup_, storage_); }
    void commit(std::vector<Write> writes) {
        const Result<WriteId> done = storage_->commit(writes);
        ASSERT_TRUE(done.ok()) << done.error().message;
    }
    // The reason why it does not open or recover; empty if it does.
    template <class Kind>
    std::string refusal() {
        storage_.reset();
        auto opened = Kind::open(setup_);
        if (!opened.ok()) return opened.error().message;
        const Result<Recovered> found = opened.value()->recover();
        return found.ok() ? "" : found.error().message;
    }
    std::size_t log_files() const {
        const auto names = SystemDirectory(directory_.path()).list().value();
        return static_cast<std::size_t>(std::count_if(names.begin(), names.end(), is_log_file));
    }
    // The last one with entries of x.
    std::string newest_log_file() const {
        std::string newest;
        for (const std::string& name : SystemDirectory(directory_.path()).list().value()) {
            const bool used =
                is_log_file(name) && directory_.read(name).find("xxx") != std::string::npos;
            if (used) newest = std::max(newest, name);
        }
        return newest;
    }
    // A server with every kind of state, whose log is in the database.
    Recovered make_database() {
        std::unique_ptr<SqliteStorage> storage;
        reopen<LogInDatabase>(setup_, storage);
        Write write = append_many(1, 1, 700);
        write.hard_state = HardState{Term(3), ServerId(2), true};
        const std::vector<Write> writes = {write, take_snapshot(2, "the state", 5, 3),
                                           piece(3, snapshot_of("coming", 900), 0, "com")};
        EXPECT_TRUE(storage->commit(writes).ok());
        return storage->recover().value();
    }

    // The first step of moving a log into files.
    void begin_move() {
        SqliteStorage::Setup setup = setup_;
        setup.log_files = true;
        auto database = SqliteStorage::open(setup);
        ASSERT_TRUE(database.ok() && database.value()->recover().ok());
        ASSERT_FALSE(database.value()->begin_log_files());
    }

    TestDirectory directory_;
    SqliteStorage::Setup setup_ = setup_in(directory_.path());
    std::unique_ptr<LogFileStorage> storage_;
};

void expect_equal(const Recovered& a, const Recovered& b) {
    EXPECT_EQ(a.configuration, b.configuration);
    EXPECT_EQ(a.hard_state, b.hard_state);
    EXPECT_EQ(a.base, b.base);
    EXPECT_TRUE(a.entries == b.entries);
    EXPECT_EQ(a.snapshot, b.snapshot);
    EXPECT_EQ(a.partial, b.partial);
}

TEST_F(LogFileStorageTest, ZerosGoOnlyAsFarAsTheNextBatchesNeedThem) {
    // Its new files show where nothing was written.
    struct Marked : SystemDirectory {
        explicit Marked(const TestDirectory& in) : SystemDirectory(in.path()), place(in) {}
        void fill(const std::string& name, uint64_t bytes, Zeros zeros) override {
            EXPECT_EQ(zeros, Zeros::Reserved);
            if (place.read(name).empty()) place.write(name, std::string(bytes, '~'));
        }
        const TestDirectory& place;
    };
    auto opened = LogFileStorage::open({.database = setup_,
                                        .directory = std::make_shared<Marked>(directory_),
                                        .file_bytes = 16 << 20});
    storage_ = std::move(opened.value());
    ASSERT_TRUE(storage_->recover().ok());
    commit({append(1, 1, {command(1, "xxx")})});
    EXPECT_EQ(directory_.read(newest_log_file()).rfind('\0') + 1, 256U << 10);
}

TEST_F(LogFileStorageTest, TakesTheLogOutOfADatabase) {
    const Recovered before = make_database();
    ASSERT_NO_FATAL_FAILURE(open());
    expect_equal(storage_->recover().value(), before);
    EXPECT_EQ(storage_->read_entries(LogIndex(4), 1)->first_index(), LogIndex(4));
    ASSERT_NO_FATAL_FAILURE(open());
    expect_equal(storage_->recover().value(), before);
    EXPECT_THAT(refusal<LogInDatabase>(), HasSubstr("its log is in files"));
}

TEST_F(LogFileStorageTest, PutsTheLogBackIntoTheDatabase) {
    make_database();
    ASSERT_NO_FATAL_FAILURE(open());
    commit({append(1, 701, {command(3, "new")})});
    const Recovered before = storage_->recover().value();
    storage_.reset();
    auto database = LogFileStorage::open_database(LogInFiles::with_files(setup_));
    ASSERT_TRUE(database.ok()) << database.error().message;
    expect_equal(database.value()->recover().value(), before);
    EXPECT_EQ(log_files(), 0U);
    EXPECT_TRUE(database.value()->commit(std::vector{append(1, 702, {command(3, "newer")})}).ok());
    database.value().reset();
    EXPECT_EQ(refusal<LogInDatabase>(), "");
}

// It has the highest number, so it could be taken for the beginning of an empty log.
TEST_F(LogFileStorageTest, RefusesASealThatWasWrittenToTheBeginningOfAFile) {
    ASSERT_NO_FATAL_FAILURE(open());
    commit({append(1, 1, {command(1, "xxx")})});
    ASSERT_FALSE(storage_->seal());
    storage_.reset();
    constexpr std::size_t kSector = BatchHeader::kSectorBytes;
    const std::string name = newest_log_file();
    std::string log = directory_.read(name);
    const std::size_t seal = log.rfind("WvTkLog1");
    ASSERT_GT(seal, log.find("xxx"));
    log.replace(0, kSector, log.substr(seal, kSector));
    log.replace(seal, kSector, kSector, '\0');
    directory_.write(name, log);
    EXPECT_THAT(refusal<LogInFiles>(), HasSubstr("the log's files"));
}

// The entries alone would be a log without the term and the vote.
TEST_F(LogFileStorageTest, RefusesEntriesThatWereWrittenToTheBeginningOfAFile) {
    ASSERT_NO_FATAL_FAILURE(open());
    commit({append(1, 1, {command(1, "xxx")})});
    const std::string name = newest_log_file();
    std::string log = directory_.read(name);
    storage_.reset();
    constexpr std::size_t kSector = BatchHeader::kSectorBytes;
    log.replace(0, kSector, log.substr(log.rfind("WvTkLog1"), kSector));
    directory_.write(name, log);
    EXPECT_THAT(refusal<LogInFiles>(), HasSubstr("the log's files"));
}

// A batch with a vote looks like the first batch of a file. The next one is in the old file.
TEST_F(LogFileStorageTest, RefusesAVoteThatWasWrittenToTheBeginningOfAnotherFile) {
    ASSERT_NO_FATAL_FAILURE(open());
    commit({append(1, 1, {command(1, "xxx")})});
    Write vote;
    vote.id = WriteId(2);
    vote.hard_state = HardState{Term(2), ServerId(2), true};
    commit({vote});
    commit({append(3, 2, {command(2, "acknowledged")})});
    const std::string name = newest_log_file();
    std::string log = directory_.read(name);
    storage_.reset();
    constexpr std::size_t kSector = BatchHeader::kSectorBytes;
    const std::size_t batch = (log.find("acknowledged") / kSector - 1) * kSector;
    directory_.write("log-000099", log.substr(batch, kSector) + std::string(kSector, '\0'));
    directory_.write(name, log.replace(batch, kSector, kSector, '\0'));
    EXPECT_THAT(refusal<LogInFiles>(), HasSubstr("is in the wrong place"));
}

// No later batch proves that it was durable, but a crash cannot have put it there. It is also
// refused if only its first sector has moved, and if a torn batch with its number is in its place.
TEST_F(LogFileStorageTest, RefusesALastBatchInTheWrongPlace) {
    ASSERT_NO_FATAL_FAILURE(open());
    commit({append(1, 1, {command(1, std::string(2000, 'x'))})});
    const std::string name = newest_log_file();
    const std::string log = directory_.read(name);
    storage_.reset();
    constexpr std::size_t kSector = BatchHeader::kSectorBytes;
    const std::size_t batch = log.rfind("WvTkLog1");
    for (const std::size_t moved : {kSector, 5 * kSector}) {
        for (const std::size_t left : {std::size_t{0}, kSector}) {
            std::string changed = log + std::string(20 * kSector, '\0');
            changed.replace(batch + 10 * kSector, moved, log.substr(batch, moved));
            changed.replace(batch + left, kSector, kSector, '\0');
            directory_.write(name, changed);
            EXPECT_THAT(refusal<LogInFiles>(), HasSubstr("is in the wrong place"));
        }
    }
}

// A crash before the transaction that removes the log from the database.
TEST_F(LogFileStorageTest, AnInterruptedMoveBeginsAgain) {
    const Recovered before = make_database();
    ASSERT_NO_FATAL_FAILURE(begin_move());
    directory_.write("log-000001", "the beginning of a copy");
    directory_.write("log-000007", std::string(LogInFiles::kFileBytes, 'x'));
    ASSERT_NO_FATAL_FAILURE(open());
    expect_equal(storage_->recover().value(), before);
}

// For example on a full disk. Nothing needs to be copied, because the log is still in the database.
TEST_F(LogFileStorageTest, AnInterruptedMoveIsGivenUp) {
    const Recovered before = make_database();
    ASSERT_NO_FATAL_FAILURE(begin_move());
    directory_.write("log-000001", "the beginning of a copy");
    auto database = LogFileStorage::open_database(LogInFiles::with_files(setup_));
    ASSERT_TRUE(database.ok()) << database.error().message;
    expect_equal(database.value()->recover().value(), before);
    EXPECT_EQ(log_files(), 0U);
    database.value().reset();
    EXPECT_EQ(refusal<LogInDatabase>(), "");
}

// Otherwise the old log would be copied again, over everything that was written since.
TEST_F(LogFileStorageTest, RefusesADatabaseFromBeforeTheMove) {
    make_database();
    const std::string database = directory_.read("raft.db");
    const std::string wal = directory_.read("raft.db-wal");
    ASSERT_NO_FATAL_FAILURE(open());
    commit({append(1, 701, {command(3, "new")})});
    storage_.reset();
    const std::string log = directory_.read("log-000001");
    std::filesystem::remove(directory_.file("raft.db-shm"));
    directory_.write("raft.db", database);
    directory_.write("raft.db-wal", wal);
    EXPECT_THAT(inspect_storage({directory_.file("raft.db"), "", nullptr}).value().damage,
                testing::ElementsAre(kOlderDatabase));
    EXPECT_THAT(refusal<LogInFiles>(), HasSubstr(kOlderDatabase));
    EXPECT_EQ(directory_.read("log-000001"), log);
}

TEST_F(LogFileStorageTest, UsesFilesAgainAfterACompaction) {
    ASSERT_NO_FATAL_FAILURE(open());
    const std::string large(1'000, 'x');
    for (uint64_t i = 1; i <= 300; ++i) {
        commit({append(2 * i, i, {command(1, large)})});
        if (i % 20 == 0) commit({take_snapshot(2 * i + 1, "state", i, i - 5)});
    }
    EXPECT_LE(log_files(), 6U) << "of the 30 that were written";
    ASSERT_NO_FATAL_FAILURE(open());
    EXPECT_EQ(storage_->recover().value().entries.size(), 5U);
    EXPECT_FALSE(storage_->damage());
}

TEST_F(LogFileStorageTest, MakesNoNewFilesIfEachCompactionFreesSeveral) {
    ASSERT_NO_FATAL_FAILURE(open());
    const std::string large(LogInFiles::kFileBytes / 4, 'x');
    std::vector<std::vector<std::string>> names;  // after each compaction
    for (uint64_t i = 1; i <= 180; ++i) {
        commit({append(2 * i, i, {command(1, large)})});
        if (i % 30 != 0) continue;
        commit({take_snapshot(2 * i + 1, "state", i, i)});
        names.push_back(SystemDirectory(directory_.path()).list().value());
    }
    EXPECT_THAT(names[5], testing::UnorderedElementsAreArray(names[2]));
    ASSERT_NO_FATAL_FAILURE(open());
    EXPECT_EQ(storage_->recover().value().base.index, LogIndex(180));
}

TEST_F(LogFileStorageTest, ABatchMayBeLargerThanAFile) {
    ASSERT_NO_FATAL_FAILURE(open());
    const std::string large(5 * LogInFiles::kFileBytes, 'x');
    commit({append(1, 1, {command(1, "a"), command(1, large), command(1, "b")})});
    commit({append(2, 4, {command(1, "c")})});
    EXPECT_EQ((*storage_->read_entries(LogIndex(2), 1))[0].payload.size(), large.size());
    ASSERT_NO_FATAL_FAILURE(open());
    EXPECT_EQ(storage_->recover().value().entries.size(), 4U);
}

TEST_F(LogFileStorageTest, RefusesMissingFilesOfTheLog) {
    ASSERT_NO_FATAL_FAILURE(open());
    commit({append(1, 1, {command(1, "a")})});
    storage_.reset();
    SystemDirectory directory(directory_.path());
    ASSERT_FALSE(LogFiles::remove_all(directory));
    EXPECT_THAT(refusal<LogInFiles>(), HasSubstr("the database knows batch"));
    EXPECT_THAT(refusal<LogInFiles>(), HasSubstr("Replace the server"));
}

// In each case the server was killed, and had no time to seal its log.
TEST_F(LogFileStorageTest, RefusesALostEndOfTheLog) {
    ASSERT_NO_FATAL_FAILURE(open());
    const std::string large(LogInFiles::kFileBytes / 4, 'x');
    for (uint64_t i = 1; i <= 4; ++i) commit({append(i, i, {command(1, large)})});
    const std::string newest = newest_log_file();
    const std::string older = directory_.read(newest);
    commit({append(5, 5, {command(1, large)})});
    ASSERT_EQ(newest_log_file(), newest);
    storage_.reset();
    const std::string content = directory_.read(newest);

    std::filesystem::remove(directory_.file(newest));
    EXPECT_THAT(refusal<LogInFiles>(), HasSubstr("the database knows batch"));
    for (const std::size_t left : {content.size() - 1, content.size() / 2}) {
        directory_.write(newest, content.substr(0, left));
        EXPECT_THAT(refusal<LogInFiles>(), HasSubstr(newest + " was truncated"));
    }
    directory_.write(newest, content);
    ASSERT_NO_FATAL_FAILURE(open());
    EXPECT_TRUE(storage_->seal_due()) << "the database does not know the last batch yet";
    EXPECT_FALSE(storage_->seal());
    storage_.reset();
    directory_.write(newest, older);
    EXPECT_THAT(refusal<LogInFiles>(), HasSubstr("the database knows batch"));
}

// A large batch gets a file of its own, so the spare one is shorter than the next should be.
TEST_F(LogFileStorageTest, RefusesALostEndOfAFileThatWasMadeTooShort) {
    for (uint64_t last = 3; last <= 30; ++last) {
        const TestDirectory place;
        setup_.directory = place.path();
        ASSERT_NO_FATAL_FAILURE(open());
        commit({append(1, 1, {command(1, "a")})});
        commit({append(2, 2, {command(1, std::string(LogInFiles::kFileBytes, 'b'))})});
        for (uint64_t i = 3; i <= last; ++i) {
            commit({append(i, i, {command(1, i == last ? "the last entry" : "c")})});
        }
        storage_.reset();
        const auto names = SystemDirectory(place.path()).list();
        for (const std::string& name : names.value()) {
            const std::string content = place.read(name);
            place.write(name, content.substr(0, content.find("the last entry")));
        }
        EXPECT_THAT(refusal<LogInFiles>(), HasSubstr(" was truncated")) << last;
    }
}

// If there was no place for the next file when it should have been made ahead, there may be later.
TEST_F(LogFileStorageTest, ANextFileThatCouldNotBeMadeIsMadeLater) {
    ASSERT_NO_FATAL_FAILURE(open());
    commit({append(1, 1, {command(1, "a")})});
    for (int name = 9; name > 0; --name) {
        if (std::filesystem::remove(directory_.file(fmt::format("log-{:06}", name)))) break;
    }
    const std::string large(LogInFiles::kFileBytes / 2, 'x');
    commit({append(2, 2, {command(1, large)}), append(3, 3, {command(1, large)})});
    commit({append(4, 4, {command(1, large)})});
    ASSERT_NO_FATAL_FAILURE(open());
    EXPECT_EQ(storage_->recover().value().entries.size(), 4U);
}

TEST_F(LogFileStorageTest, OnlyAReaderOpensAFileThatItCannotWrite) {
    constexpr uid_t kNobody = 65534;
    directory_.write("log-000001", "");
    const std::string file = directory_.file("log-000001");
    std::filesystem::permissions(file, std::filesystem::perms::owner_read);
    const bool is_root = ::geteuid() == 0;  // root may write to every file
    if (is_root) {
        ASSERT_EQ(::chown(directory_.path().c_str(), kNobody, kNobody), 0);
        ASSERT_EQ(::chown(file.c_str(), kNobody, kNobody), 0);
        ASSERT_EQ(::seteuid(kNobody), 0);
    }
    using Access = SystemDirectory::Access;
    const auto refused = SystemDirectory(directory_.path()).open("log-000001");
    const auto read = SystemDirectory(directory_.path(), Access::ReadOnly).open("log-000001");
    if (is_root) {
        ASSERT_EQ(::seteuid(0), 0);
    }
    ASSERT_FALSE(refused.ok());
    EXPECT_THAT(refused.error().message, HasSubstr("log-000001: Permission denied"));
    EXPECT_TRUE(read.ok());
}

TEST_F(LogFileStorageTest, RefusesALogWithoutItsDatabase) {
    ASSERT_NO_FATAL_FAILURE(open());
    commit({append(1, 1, {command(1, "a")})});
    storage_.reset();
    for (const char* name : {"raft.db", "raft.db-wal", "raft.db-shm"}) {
        std::filesystem::remove(directory_.file(name));
    }
    EXPECT_THAT(refusal<LogInFiles>(), HasSubstr("raft.db is missing"));
    EXPECT_FALSE(std::filesystem::exists(directory_.file("raft.db")));
}

TEST_F(LogFileStorageTest, SaysWhatToDoWithoutADirectory) {
    setup_.directory = directory_.file("missing");
    setup_.opening = SqliteStorage::Opening::OnlyOld;
    setup_.advice = "look elsewhere";
    EXPECT_THAT(refusal<LogInFiles>(), HasSubstr("it holds no database: look elsewhere"));
}

TEST_F(LogFileStorageTest, RefusesFilesOfAnotherLog) {
    ASSERT_NO_FATAL_FAILURE(open());
    commit({append(1, 1, {command(1, "a")})});
    storage_.reset();
    const std::string log = directory_.read("log-000001");
    const TestDirectory other;
    SqliteStorage::Setup setup = setup_in(other.path());
    setup.vfs = setup_.vfs;
    std::unique_ptr<LogFileStorage> storage;
    ASSERT_NO_FATAL_FAILURE(reopen<LogInFiles>(setup, storage));
    storage.reset();
    other.write("log-000001", log);
    auto opened = LogInFiles::open(setup);
    ASSERT_TRUE(opened.ok());
    EXPECT_THAT(opened.value()->recover().error().message, HasSubstr("end with batch 0"))
        << "the key is random, and not that of this server's other logs";
}

TEST_F(LogFileStorageTest, ACommitIsOneSync) {
    ASSERT_NO_FATAL_FAILURE(open());
    commit({append(1, 1, {command(1, "a")})});
    const uint64_t before = storage_->syncs();
    Write write = append(2, 2, {command(1, "b")});
    write.hard_state = HardState{Term(1), ServerId(2)};
    commit({write, append(3, 3, {command(1, "c")})});
    EXPECT_EQ(storage_->syncs(), before + 1);
    EXPECT_TRUE(storage_->seal_due());
    EXPECT_FALSE(storage_->seal());
    EXPECT_FALSE(storage_->seal_due());
}

TEST_F(LogFileStorageTest, ASealThatFailsIsFinal) {
    struct Breaking : SystemDirectory {
        using SystemDirectory::SystemDirectory;
        std::optional<Error> sync() override { return error; }
        std::optional<Error> error;
    };
    const auto files = std::make_shared<Breaking>(directory_.path());
    LogFileStorage::Setup setup = LogInFiles::with_files(setup_);
    setup.directory = files;
    storage_ = LogFileStorage::open(setup).value();
    ASSERT_TRUE(storage_->recover().ok());
    // This batch fills a file of its own, so the seal needs the next one.
    commit({append(1, 1, {command(1, std::string(LogInFiles::kFileBytes, 'x'))})});
    files->error = Error{"broken"};
    EXPECT_TRUE(storage_->seal());
    files->error.reset();
    EXPECT_FALSE(storage_->commit(std::vector{append(2, 2, {command(1, "b")})}).ok());
}

TEST_F(LogFileStorageTest, TellsAFileOfANewerVersionFromADamagedOne) {
    open();
    commit({append(1, 1, {command(1, "xxx")})});
    storage_.reset();
    const std::string name = newest_log_file();
    std::string bytes = directory_.read(name);
    ASSERT_TRUE(bytes.starts_with("WvTkLog1"));
    bytes[7] = '3';  // one bit
    directory_.write(name, bytes);
    EXPECT_THAT(refusal<LogInFiles>(), HasSubstr("cannot be trusted"));

    bytes[BatchHeader::kBytes - 1] ^= 1;  // its checksum would cover the other digit
    directory_.write(name, bytes);
    EXPECT_THAT(refusal<LogInFiles>(), HasSubstr(name + " has version 3, this program knows"));
    const Result<Inspection> found = inspect_storage({.path = directory_.file("raft.db")});
    ASSERT_FALSE(found.ok());
    EXPECT_THAT(found.error().message, HasSubstr("use the newer program"));
    EXPECT_EQ(directory_.read(name), bytes);
}

// The crash comes after the first batches of a file, and before the database is told of the file.
TEST_F(LogFileStorageTest, MissesAFileThatItHasOnlyFoundAtAStart) {
    ASSERT_NO_FATAL_FAILURE(open());
    std::string first;
    std::string database;
    std::string wal;
    uint64_t entries = 0;
    while (entries < 8 || newest_log_file() == first) {
        first = newest_log_file();
        database = directory_.read("raft.db");
        wal = directory_.read("raft.db-wal");
        ++entries;
        commit({append(entries, entries, {command(1, "xxx")})});
    }
    storage_.reset();
    directory_.write("raft.db", database);
    directory_.write("raft.db-wal", wal);
    ASSERT_NO_FATAL_FAILURE(open());
    ASSERT_EQ(storage_->recover().value().entries.size(), entries);
    storage_.reset();
    std::filesystem::remove(directory_.file(newest_log_file()));
    EXPECT_THAT(refusal<LogInFiles>(), HasSubstr("the database knows batch"));
}

}  // namespace
}  // namespace wavetank
