// A complete benchmark run with a fake system: conditions, stored results and progress output.
#include "tools/throughput/sitting.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <sstream>

#include "core/process/temporary_folder.h"
#include "reports/results/result_file.h"
#include "tools/throughput/test/scripted_system.h"

namespace wavetank::bench {
namespace {

using testing::HasSubstr;
using testing::Not;

class SittingTest : public testing::Test {
 protected:
    Result<ThroughputSession> hold(uint32_t repeats) {
        SittingSetup setup{.systems = {&system_},
                           .build = {.version = "1.0", .commit = "abc"},
                           .directory = folder_->path(),
                           .result_file = file(),
                           .progress = progress_};
        setup.plan.repeats = repeats;
        setup.plan.tables = {{.title = "t", .payload_bytes = {4}, .concurrency = {1, 64}}};
        return hold_sitting(setup);
    }
    std::string file() const { return folder_->path() + "/results.sqlite"; }
    void SetUp() override {
        Result<TemporaryFolder> made = TemporaryFolder::make("bench", testing::TempDir());
        ASSERT_TRUE(made.ok()) << made.error().message;
        folder_ = std::move(made.value());
    }

    std::vector<std::string> calls_;
    ScriptedSystem system_{"scripted", &calls_};
    std::ostringstream progress_;
    std::optional<TemporaryFolder> folder_;
};

TEST_F(SittingTest, WhatIsMeasuredIsKept) {
    const Result<ThroughputSession> held = hold(2);
    ASSERT_TRUE(held.ok()) << held.error().message;
    EXPECT_EQ(held.value().samples.size(), 4u);
    const Result<ThroughputSession> kept = read_result_file(file());
    ASSERT_TRUE(kept.ok()) << kept.error().message;
    ThroughputSession expected = held.value();
    EXPECT_EQ(kept.value(), expected);
}

TEST_F(SittingTest, ConditionsStateBuildMachineAndDisk) {
    const Result<ThroughputSession> held = hold(1);
    ASSERT_TRUE(held.ok());
    std::string all;
    for (const auto& [name, text] : held.value().conditions) all += name + ": " + text + "\n";
    EXPECT_THAT(all, HasSubstr("build: wavetank 1.0"));
    EXPECT_THAT(all, HasSubstr("processor: "));
    EXPECT_THAT(all, HasSubstr("disk: fdatasync after 4 KiB appended "));
    EXPECT_THAT(all, HasSubstr("method: 10s for each measurement after 1s of warm-up; latencies "));
    EXPECT_THAT(all, HasSubstr("scripted: scripted\n"));
}

TEST_F(SittingTest, TellsWhatItMeasuresAndHowLongItWillTake) {
    ASSERT_TRUE(hold(1).ok());
    const std::string text = progress_.str();
    EXPECT_THAT(text, HasSubstr("[1/2] scripted, 3 servers, 4 B, 1 in flight: 5 messages/s, "
                                "p99 40 us"));
    EXPECT_THAT(text, HasSubstr("[2/2, 0:00 to go] scripted"));
    EXPECT_THAT(text, Not(HasSubstr("\x1b")));
}

TEST_F(SittingTest, DoesNotBeginIfResultsCannotBeKept) {
    ASSERT_TRUE(hold(1).ok());
    calls_.clear();
    EXPECT_FALSE(hold(1).ok());
    EXPECT_TRUE(calls_.empty());
}

}  // namespace
}  // namespace wavetank::bench
