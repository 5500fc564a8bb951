// A guarded command ends at its deadline, and with its guard, without help from this process.
#include "core/service/command_guard.h"

#include <gtest/gtest.h>

#include <csignal>
#include <filesystem>
#include <fstream>

#include "core/base/check.h"
#include "core/base/text.h"
#include "core/process/temporary_folder.h"
#include "core/process/test/eventually.h"

namespace wavetank {
namespace {

class CommandGuardTest : public testing::Test {
 protected:
    // The command is a shell with a child. Returns when both run.
    GuardedCommand start() {
        auto started =
            GuardedCommand::start("sleep 1000 & echo $! >$FOLDER/child; wait",
                                  {"FOLDER=" + folder_}, time_since_boot() + seconds(999));
        CHECK(started.ok());
        CHECK(eventually([&] { return read("child").ends_with('\n'); }));
        child_ = std::stoi(read("child"));
        std::ifstream children("/proc/thread-self/children");
        for (pid_t each = 0; children >> each;) {
            if (each != started.value().process()) guard_ = each;
        }
        CHECK(guard_ > 0);
        return std::move(started.value());
    }
    bool all_end(const GuardedCommand& command) const {
        return eventually([&] { return command.has_ended() && !process_runs(child_); });
    }

    std::string read(const std::string& name) const {
        return read_file(temporary_.value().path_of(name)).value_or("");
    }

    Result<TemporaryFolder> temporary_ = TemporaryFolder::make("test");
    std::string folder_ = temporary_.value().path();
    pid_t child_ = 0;
    pid_t guard_ = 0;
};

TEST_F(CommandGuardTest, TheGroupEndsAtTheNewestDeadline) {
    const GuardedCommand command = start();
    command.extend(time_since_boot() + milliseconds(50));
    EXPECT_TRUE(all_end(command));
}

TEST_F(CommandGuardTest, TheGroupEndsWhenTheGuardIsKilled) {
    const GuardedCommand command = start();
    EXPECT_FALSE(command.guard_has_ended());
    ASSERT_EQ(::kill(guard_, SIGKILL), 0);
    EXPECT_TRUE(all_end(command));
    command.extend(time_since_boot() + seconds(999));  // raises no SIGPIPE
    EXPECT_TRUE(eventually([&] { return command.guard_has_ended(); }));
}

TEST_F(CommandGuardTest, ACommandDoesNotBeginAfterItsDeadline) {
    const auto late = GuardedCommand::start(": >" + folder_ + "/ran", {}, time_since_boot());
    ASSERT_TRUE(late.ok());
    EXPECT_TRUE(eventually([&] { return late.value().has_ended(); }));
    EXPECT_FALSE(std::filesystem::exists(folder_ + "/ran"));
}

}  // namespace
}  // namespace wavetank
