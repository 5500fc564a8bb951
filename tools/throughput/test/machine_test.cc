// Tests the measurements of the machine.
#include "tools/throughput/machine.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include "core/process/temporary_folder.h"

namespace wavetank::bench {
namespace {

using testing::HasSubstr;

TEST(Machine, CountsTheKernelsWorkersThatComeAndGo) {
    const Result<TemporaryFolder> folder = TemporaryFolder::make("proc", testing::TempDir());
    const std::filesystem::path top = folder.value().path();
    const auto thread = [&](const char* id, const char* name, int nanos) {
        std::filesystem::create_directory(top / id);
        std::ofstream(top / id / "comm") << name << "\n";
        std::ofstream(top / id / "schedstat") << nanos << " 5 6\n";
    };
    thread("1", "init", 1);
    EXPECT_FALSE(work_between(kernel_work(top), kernel_work(top)));
    thread("2", "kworker/0:1-dio/vda", 100);
    thread("3", "kworker/1:1", 9000);
    const KernelWork before = kernel_work(top);
    thread("1", "init", 5000);
    thread("2", "kworker/0:1-events", 130);
    std::filesystem::remove_all(top / "3");
    thread("4", "jbd2/vda-8", 7);
    EXPECT_EQ(work_between(before, kernel_work(top)), nanoseconds(37));
}

TEST(Machine, SyncsAreMeasuredAndLeaveNothing) {
    const std::string folder = testing::TempDir() + "syncs";
    std::filesystem::create_directories(folder);
    const Result<SyncLatency> syncs = measure_syncs(folder);
    ASSERT_TRUE(syncs.ok()) << syncs.error().message;
    EXPECT_GT(syncs.value().append_p50.nanos, 0);
    EXPECT_GE(syncs.value().overwrite_p99, syncs.value().overwrite_p50);
    EXPECT_TRUE(std::filesystem::is_empty(folder));
    std::filesystem::remove_all(folder);
    const Result<SyncLatency> nowhere = measure_syncs(folder);
    ASSERT_FALSE(nowhere.ok());
    EXPECT_THAT(nowhere.error().message, HasSubstr("No such file or directory"));
}

TEST(Machine, StealTimeIsAPartOfTheWorkingTime) {
    EXPECT_EQ(steal_percent({.busy = seconds(57), .stolen = seconds(3)}, seconds(20)), 5U);
    EXPECT_EQ(steal_percent({.busy = milliseconds(30), .stolen = milliseconds(10)}, seconds(5)),
              0U);
    EXPECT_EQ(steal_percent({}, Duration{}), 0U);
}

}  // namespace
}  // namespace wavetank::bench
