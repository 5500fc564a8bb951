// What an interrupted program still does.
#include "tools/wavetank/base/end_by_signal.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <iostream>

namespace wavetank {
namespace {

TEST(SignalGuard, ASignalThatNobodyNoticedIsNotLost) {
    const auto ends = [](bool notices) {
        {
            const SignalGuard signals;
            std::raise(SIGINT);
            if (notices && signals.caught() != SIGINT) std::_Exit(4);
        }
        std::_Exit(3);
    };
    EXPECT_EXIT(ends(true), testing::ExitedWithCode(3), "");
    EXPECT_EXIT(ends(false), testing::KilledBySignal(SIGINT), "");
}

TEST(SignalGuard, ASignalBetweenTwoInnerOnesReachesTheSecond) {
    const SignalGuard outer;
    { const SignalGuard first; }
    std::raise(SIGINT);
    { const SignalGuard unasked; }
    EXPECT_EQ(SignalGuard().caught(), SIGINT);
}

TEST(EndBySignal, RemovesTheFolder) {
    const std::string folder = testing::TempDir() + "end_by_signal";
    std::filesystem::create_directories(folder + "/data");
    const auto interrupted = [&] {
        const EndBySignal signals(std::cerr, folder, "run it again");
        std::raise(SIGINT);
        std::this_thread::sleep_for(std::chrono::minutes(1));
    };
    EXPECT_EXIT(interrupted(), testing::ExitedWithCode(130), "interrupted; run it again");
    EXPECT_FALSE(std::filesystem::exists(folder));
}

}  // namespace
}  // namespace wavetank
