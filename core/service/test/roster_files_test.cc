// The versions of the file `joined-servers`.
#include "core/service/joining/roster_files.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/base/text.h"
#include "core/storage/test/test_directory.h"

namespace wavetank {
namespace {

Result<RosterFiles::Joined> joined_in(const std::string& text) {
    const TestDirectory folder;
    EXPECT_FALSE(write_file(folder.path() + "/joined-servers", text));
    return RosterFiles(folder.path()).joined(7);
}

TEST(RosterFiles, Version1NeedsNoLineOfItsOwn) {
    for (const char* text : {"7\n4 127.0.0.1:7004 -\n", "version 1\n7\n4 127.0.0.1:7004 -\n"}) {
        const Result<RosterFiles::Joined> joined = joined_in(text);
        ASSERT_TRUE(joined.ok()) << joined.error().message;
        EXPECT_EQ(joined.value().at(ServerId(4)).address.port, 7004);
    }
}

TEST(RosterFiles, ANewerVersionIsRefused) {
    const Result<RosterFiles::Joined> joined = joined_in("version 2\n7\n");
    ASSERT_FALSE(joined.ok());
    EXPECT_THAT(joined.error().message, testing::HasSubstr("has version 2"));
}

}  // namespace
}  // namespace wavetank
