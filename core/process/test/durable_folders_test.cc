// Which folders are synced when new ones are made.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <filesystem>
#include <string>
#include <vector>

#include "core/base/text.h"
#include "core/process/durable_file.h"
#include "core/process/temporary_folder.h"

namespace {

thread_local std::vector<std::filesystem::path>* synced_paths = nullptr;

}  // namespace

// Replaces the function of the C library in this test program, because a sync leaves no trace.
extern "C" int fsync(int fd) {
    if (synced_paths != nullptr) {
        synced_paths->push_back(std::filesystem::canonical("/proc/self/fd/" + std::to_string(fd)));
    }
    return static_cast<int>(::syscall(SYS_fsync, fd));
}

namespace wavetank {
namespace {

std::vector<std::filesystem::path> synced_for(const std::string& folder) {
    std::vector<std::filesystem::path> paths;
    synced_paths = &paths;
    EXPECT_FALSE(create_durable_folders(folder));
    synced_paths = nullptr;
    EXPECT_TRUE(std::filesystem::is_directory(folder));
    return paths;
}

TEST(DurableFolders, TheParentOfEachNewOneIsSynced) {
    const TemporaryFolder directory = TemporaryFolder::make("test").value();
    const std::filesystem::path top = std::filesystem::canonical(directory.path());
    EXPECT_THAT(synced_for(directory.path_of("new/1/")), testing::ElementsAre(top, top / "new"));
    EXPECT_THAT(synced_for(directory.path_of("new/1/../2")), testing::ElementsAre(top / "new"));
    EXPECT_THAT(synced_for(directory.path_of("new/2")), testing::IsEmpty());
}

TEST(DurableFolders, AFileInTheWayIsAnError) {
    const TemporaryFolder directory = TemporaryFolder::make("test").value();
    ASSERT_FALSE(write_file(directory.path_of("file"), ""));
    for (const char* name : {"file", "file/1"}) {
        EXPECT_THAT(create_durable_folders(directory.path_of(name)).value_or(Error{}).message,
                    testing::StartsWith("cannot create " + directory.path_of(name)));
    }
}

}  // namespace
}  // namespace wavetank
