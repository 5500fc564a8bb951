// A process that was started is found at once.
#include "tools/cluster/kept_process.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>

namespace wavetank {
namespace {

// Otherwise it would count as a server that has ended by itself.
TEST(KeptProcess, ItsStartWaitsUntilItShowsItsOwnWords) {
    const std::string mark = testing::TempDir() + "kept-" + std::to_string(::getpid());
    const KeptProcess process{.pid_file = mark + ".pid", .log = mark + ".log", .mark = mark};
    const std::string script = "sleep 0.1; exec tail -F " + mark + " /dev/null";
    ASSERT_FALSE(process.start({"sh", "-c", script}));
    EXPECT_FALSE(process.gone());
    EXPECT_TRUE(process.signal(SIGKILL));
    EXPECT_TRUE(process.await_end(seconds(60)));
    std::filesystem::remove(process.pid_file);
    std::filesystem::remove(process.log);
    std::filesystem::remove(mark + ".born");
}

}  // namespace
}  // namespace wavetank
