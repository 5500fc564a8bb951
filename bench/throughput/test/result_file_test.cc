// The results are the same after writing and reading. Other files are refused.
#include "bench/throughput/result_file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "bench/throughput/database.h"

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
    const ThroughputSession session = session_with_samples();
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
    EXPECT_FALSE(Database::open(path("r.sqlite"), Database::Mode::Create)
                     .value()
                     .run("ALTER TABLE sample DROP COLUMN steal_percent; PRAGMA user_version = 3"));
    session.samples.back().steal_percent.reset();
    const Result<ThroughputSession> read = read_result_file(path("r.sqlite"));
    ASSERT_TRUE(read.ok()) << read.error().message;
    EXPECT_EQ(read.value(), session);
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
        Result<Database> other = Database::open(path("other"), Database::Mode::Create);
        ASSERT_TRUE(other.ok());
        EXPECT_FALSE(other.value().run("CREATE TABLE t(a)"));
    }
    EXPECT_THAT(error_of(read_result_file(path("other"))),
                HasSubstr("it is not a file of 'wavetank bench'"));
}

TEST_F(ResultFileTest, RefusesANewerFormAndWrongNumbers) {
    ASSERT_TRUE(ResultFile::create(path("r.sqlite"), session_with_samples()).ok());
    const auto alter = [&](const std::string& sql) {
        Result<Database> database = Database::open(path("r.sqlite"), Database::Mode::Create);
        ASSERT_TRUE(database.ok());
        EXPECT_FALSE(database.value().run(sql));
    };
    alter("UPDATE sample SET elapsed_ns = -5");
    EXPECT_THAT(error_of(read_result_file(path("r.sqlite"))),
                HasSubstr("column elapsed_ns holds '-5', which is no number from 0 on"));
    alter("PRAGMA user_version = 1");
    EXPECT_THAT(error_of(read_result_file(path("r.sqlite"))),
                HasSubstr("its form is 1, this program reads forms 3 and 4"));
}

}  // namespace
}  // namespace wavetank::bench
