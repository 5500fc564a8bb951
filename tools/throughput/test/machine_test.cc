// Tests the measurements of the machine.
#include "tools/throughput/machine.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

namespace wavetank::bench {
namespace {

using testing::HasSubstr;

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
