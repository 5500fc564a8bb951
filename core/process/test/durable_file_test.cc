// What a replacement leaves in the folder.
#include "core/process/durable_file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "core/base/text.h"
#include "core/process/temporary_folder.h"

namespace wavetank {
namespace {

TEST(DurableFile, IsReplacedWholeAlsoAfterALongerDraft) {
    const Result<TemporaryFolder> folder = TemporaryFolder::make("test");
    const Draft file{folder.value().path_of("file")};
    ASSERT_FALSE(write_file(file.draft, "left by a crash"));
    EXPECT_FALSE(replace_durably(file, "new"));
    EXPECT_EQ(read_file(file.path), "new");
    EXPECT_FALSE(std::filesystem::exists(file.draft));
}

TEST(DurableFile, AFullDiskLeavesTheOldContent) {
    const Result<TemporaryFolder> folder = TemporaryFolder::make("test");
    const Draft file{folder.value().path_of("file")};
    ASSERT_FALSE(replace_durably(file, "old"));
    std::filesystem::create_symlink("/dev/full", file.draft);
    EXPECT_THAT(replace_durably(file, "new").value_or(Error{}).message,
                testing::HasSubstr("No space left"));
    EXPECT_EQ(read_file(file.path), "old");
    EXPECT_FALSE(std::filesystem::is_symlink(file.draft));
}

}  // namespace
}  // namespace wavetank
