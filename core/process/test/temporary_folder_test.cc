// The end of a temporary folder.
#include "core/process/temporary_folder.h"

#include <gtest/gtest.h>

#include <filesystem>

namespace wavetank {
namespace {

TEST(TemporaryFolder, GoesWithAllThatIsInIt) {
    std::string path;
    {
        const Result<TemporaryFolder> folder = TemporaryFolder::make("test");
        ASSERT_TRUE(folder.ok());
        path = folder.value().path();
        std::filesystem::create_directories(path + "/a/b");
    }
    EXPECT_FALSE(std::filesystem::exists(path));
    EXPECT_FALSE(TemporaryFolder::make("test", "/no/such/place").ok());
}

}  // namespace
}  // namespace wavetank
