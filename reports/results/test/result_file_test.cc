// The results are the same after writing and reading. Other files are refused.
#include "reports/results/result_file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

namespace wavetank::bench {
namespace {

using testing::HasSubstr;

class ResultFileTest : public testing::Test {
 protected:
    ResultFileTest() {
        std::filesystem::remove_all(folder_);
        std::filesystem::create_directories(folder_);
    }
    ~ResultFileTest() override { std::filesystem::remove_all(folder_); }

    std::string path(const std::string& name) const { return folder_ + "/" + name; }
    static std::string error_of(const Result<ThroughputSession>& read) {
        return read.ok() ? "" : read.error().message;
    }

 private:
    const std::string folder_ = testing::TempDir() + "result_file_" +
                                testing::UnitTest::GetInstance()->current_test_info()->name();
};

ThroughputSession session_with_samples() {
    ThroughputSession session{.started = "2026-01-02T03:04:05Z"};
    session.conditions = {{"build", "wavetank 1.0"}, {"disk", "slow"}};
    session.references = {{.table = "t", .system = "old", .payload_bytes = 200, .figure = "crash"}};
    session.bars = {{.against = "other", .concurrency = 64, .percent_min = 800}};
    ThroughputSample sample{.system = "wavetank"};
    sample.cell = {
        .table = "t", .servers = 5, .payload_bytes = 200, .concurrency = 64, .rate = 3'000};
    sample.repeat = 2;
    sample.messages = 999;
    sample.refused = 3;
    sample.failed = 1;
    sample.unsent = 2;
    sample.elapsed = milliseconds(30);
    sample.p50 = nanoseconds(1);
    sample.p99 = nanoseconds(2);
    sample.p999 = nanoseconds(3);
    sample.max = nanoseconds(4);
    sample.client_cpu = milliseconds(5);
    session.samples.push_back(sample);
    sample.syncs = 12;
    sample.commits = 6;
    sample.server_cpu = milliseconds(7);
    sample.memory_peak_bytes = 8'000'000;
    sample.others_percent = 9;
    sample.steal_percent = 4;
    sample.problem = "said 'no'";
    session.samples.push_back(sample);
    return session;
}

TEST_F(ResultFileTest, ReadsWhatWasWritten) {
    ThroughputSession session = session_with_samples();
    session.samples[0].cell.messages = session.references[0].messages = 1'000;
    {
        ThroughputSession head = session;
        const ThroughputSample last = head.samples.back();
        head.samples.pop_back();
        Result<ResultFile> file = ResultFile::create(path("r.sqlite"), head);
        ASSERT_TRUE(file.ok()) << file.error().message;
        EXPECT_FALSE(file.value().add(last));
    }
    const Result<ThroughputSession> read = read_result_file(path("r.sqlite"));
    ASSERT_TRUE(read.ok()) << read.error().message;
    EXPECT_EQ(read.value(), session);
}

TEST_F(ResultFileTest, ReadsFilesFromBeforeTheStealTimeWasRecorded) {
    ThroughputSession session = session_with_samples();
    ASSERT_TRUE(ResultFile::create(path("r.sqlite"), session).ok());
    EXPECT_FALSE(
        SqliteDatabase::open({path("r.sqlite"), ""}, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE)
            .value()
            .execute("ALTER TABLE sample DROP COLUMN messages; "
                     "ALTER TABLE reference DROP COLUMN messages; "
                     "ALTER TABLE sample DROP COLUMN steal_percent; PRAGMA user_version = 3"));
    session.samples.back().steal_percent.reset();
    const Result<ThroughputSession> read = read_result_file(path("r.sqlite"));
    ASSERT_TRUE(read.ok()) << read.error().message;
    EXPECT_EQ(read.value(), session);
}

TEST_F(ResultFileTest, ReadsAllOfAFileOfTheFirstRelease) {
    std::filesystem::copy_file(WAVETANK_SOURCE_DIR "/bench/test/releases/82b04be/bench.sqlite",
                               path("r.sqlite"));
    EXPECT_FALSE(
        SqliteDatabase::open({path("r.sqlite"), ""}, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE)
            .value()
            .execute("INSERT INTO reference VALUES ('t', 's', 50, 4, '7.6'); "
                     "INSERT INTO bar VALUES ('etcd', 2, 250)"));
    const Result<ThroughputSession> read = read_result_file(path("r.sqlite"));
    ASSERT_TRUE(read.ok()) << read.error().message;
    const ThroughputSession& session = read.value();
    EXPECT_EQ(session.started, "2026-12-26T05:36:54Z");
    EXPECT_EQ(session.conditions.size(), 9u);
    EXPECT_THAT(
        session.references,
        testing::ElementsAre(ThroughputReference{
            .table = "t", .system = "s", .payload_bytes = 4, .figure = "7.6", .messages = 50}));
    EXPECT_THAT(session.bars, testing::ElementsAre(ThroughputBar{"etcd", 2, 250}));
    const ThroughputSample first{.system = "wavetank",
                                 .cell = {.table = "Throughput",
                                          .servers = 1,
                                          .payload_bytes = 4,
                                          .concurrency = 2,
                                          .messages = 50},
                                 .messages = 50,
                                 .elapsed = nanoseconds(191'747'300),
                                 .p50 = nanoseconds(6'029'311),
                                 .p99 = nanoseconds(20'630'566),
                                 .p999 = nanoseconds(20'630'566),
                                 .max = nanoseconds(20'630'566),
                                 .syncs = 28,
                                 .commits = 27,
                                 .server_cpu = nanoseconds(20'170'612),
                                 .memory_peak_bytes = 16'527'360,
                                 .client_cpu = nanoseconds(6'629'041)};
    EXPECT_THAT(session.samples, testing::ElementsAre(first, testing::_));
}

TEST_F(ResultFileTest, DoesNotWriteOverAFile) {
    ASSERT_TRUE(ResultFile::create(path("r.sqlite"), {}).ok());
    const Result<ResultFile> again = ResultFile::create(path("r.sqlite"), {});
    ASSERT_FALSE(again.ok());
    EXPECT_THAT(again.error().message, HasSubstr("exists already"));
}

TEST_F(ResultFileTest, RefusesWhatIsNoResultFile) {
    EXPECT_THAT(error_of(read_result_file(path("none"))), HasSubstr("there is no file"));
    std::ofstream(path("text")) << "this is not a database, however long it may be";
    EXPECT_THAT(error_of(read_result_file(path("text"))), HasSubstr("file is not a database"));
    {
        Result<SqliteDatabase> other =
            SqliteDatabase::open({path("other"), ""}, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE);
        ASSERT_TRUE(other.ok());
        EXPECT_FALSE(other.value().execute("CREATE TABLE t(a)"));
    }
    EXPECT_THAT(error_of(read_result_file(path("other"))),
                HasSubstr("it is not a file of 'wavetank bench'"));
}

TEST_F(ResultFileTest, KeepsTheLogBesideAnEmptyFile) {
    for (const char* rest : {"", "S"}) {
        std::ofstream(path("emptied")) << rest;
        std::ofstream(path("emptied-wal")) << "the last writes";
        EXPECT_THAT(error_of(read_result_file(path("emptied"))), HasSubstr("it is not a file of"));
        EXPECT_TRUE(std::filesystem::exists(path("emptied-wal"))) << rest;
    }
}

TEST_F(ResultFileTest, RefusesANewerFormAndWrongNumbers) {
    ASSERT_TRUE(ResultFile::create(path("r.sqlite"), session_with_samples()).ok());
    const auto alter = [&](const std::string& sql) {
        Result<SqliteDatabase> database = SqliteDatabase::open(
            {path("r.sqlite"), ""}, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE);
        ASSERT_TRUE(database.ok());
        EXPECT_FALSE(database.value().execute(sql));
    };
    alter("UPDATE sample SET elapsed_ns = -5");
    EXPECT_THAT(error_of(read_result_file(path("r.sqlite"))),
                HasSubstr("column elapsed_ns holds '-5', which is no number from 0 on"));
    alter("PRAGMA user_version = 2");
    EXPECT_THAT(error_of(read_result_file(path("r.sqlite"))), HasSubstr("no release has written"));
    alter("PRAGMA user_version = 7");
    EXPECT_THAT(error_of(read_result_file(path("r.sqlite"))),
                HasSubstr("its form is 7, so a newer wavetank wrote it"));
}

TEST_F(ResultFileTest, RefusesNumbersThatAreTooLarge) {
    for (const std::string column : {"elapsed_ns", "client_cpu_ns", "kernel_cpu_ns", "servers"}) {
        ASSERT_TRUE(ResultFile::create(path(column), session_with_samples()).ok());
        EXPECT_FALSE(SqliteDatabase::open({path(column), ""}, SQLITE_OPEN_READWRITE)
                         .value()
                         .execute("UPDATE sample SET " + column + " = 1 << 62"));
        EXPECT_THAT(error_of(read_result_file(path(column))), HasSubstr("column " + column));
    }
}

}  // namespace
}  // namespace wavetank::bench
