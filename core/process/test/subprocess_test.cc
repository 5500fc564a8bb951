// Starting programs, and what is left of them afterwards.
#include "core/process/subprocess.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <filesystem>
#include <thread>

#include "core/process/test/eventually.h"

namespace wavetank {
namespace {

TEST(Subprocess, ReportsOutputAndCode) {
    const Result<ProgramResult> result =
        run_to_end({.setup = {.words = {"sh", "-c", "cat; echo no luck >&2; exit 3"}},
                    .input = std::string(200'000, 'x'),
                    .with_errors = true});
    ASSERT_TRUE(result.ok()) << result.error().message;
    EXPECT_EQ(result.value().code, 3);
    EXPECT_EQ(result.value().output, std::string(200'000, 'x') + "no luck\n");
    EXPECT_EQ(run_in_shell("kill -TERM $$").code, 128 + SIGTERM);
}

TEST(Subprocess, AMissingProgramIsAnError) {
    const Result<Subprocess> missing = Subprocess::start({.words = {"wavetank-no-such-program"}});
    ASSERT_FALSE(missing.ok());
    EXPECT_THAT(missing.error().message, testing::HasSubstr("No such file or directory"));
}

TEST(Subprocess, LeavesOutOnlyTheNamedVariable) {
    ::setenv("WAVETANK_A", "a", 1);
    ::setenv("WAVETANK_AB", "b", 1);
    const Subprocess::Setup setup{.words = {"sh", "-c", "echo $WAVETANK_A$WAVETANK_AB"},
                                  .without_variable = "WAVETANK_A"};
    EXPECT_EQ(run_to_end({.setup = setup}).value().output, "b\n");
}

TEST(Subprocess, IsMeasuredWhileItRunsAndKilledWithItsOwner) {
    pid_t id = 0;
    {
        Result<Subprocess> busy = Subprocess::start({.words = {"sh", "-c", "while :; do :; done"}});
        ASSERT_TRUE(busy.ok());
        id = busy.value().id();
        EXPECT_TRUE(eventually([&] { return usage_of(id).cpu > milliseconds(5); }));
        EXPECT_GT(usage_of(id).memory_peak_bytes, 0U);
        EXPECT_EQ(busy.value().code(), std::nullopt);
    }
    EXPECT_FALSE(std::filesystem::exists("/proc/" + std::to_string(id)));
}

TEST(Subprocess, ATiedOneEndsWithTheThread) {
    Result<Subprocess> tied = Error{"not started"};
    std::thread([&] {
        tied = Subprocess::start({.words = {"sleep", "100"}, .tied = true});
        if (tied.ok()) tied.value().await_word("100");
    }).join();
    ASSERT_TRUE(tied.ok()) << tied.error().message;
    EXPECT_EQ(tied.value().wait(), 128 + SIGKILL);
}

}  // namespace
}  // namespace wavetank
