// What makes a worker unfit for another run of a library.
#include "tools/runner/workers/process_traces.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <functional>
#include <thread>

#include "tools/runner/workers/worker_pool.h"

namespace wavetank {
namespace {

// In a new process.
bool leaves_traces(const std::function<void()>& act) {
    const auto run = [&](const RunTask&, const LiveReport&) {
        const ProcessTraces before;
        act();
        return std::string(before.are_left() ? "yes" : "no");
    };
    return std::get<std::string>(run_in_one_worker({}, {.run = run}).result) == "yes";
}

TEST(ProcessTraces, AreOpenFilesThreadsAndChildren) {
    EXPECT_FALSE(leaves_traces([] { ::close(::dup(STDERR_FILENO)); }));
    EXPECT_TRUE(leaves_traces([] { EXPECT_GE(::dup(STDERR_FILENO), 0); }));
    EXPECT_TRUE(leaves_traces([] { std::thread([] {}).join(); }));
    EXPECT_TRUE(leaves_traces([] {
        if (::fork() == 0) ::_exit(0);
    }));
}

}  // namespace
}  // namespace wavetank
