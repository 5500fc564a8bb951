// The note that links a recording to the one before it.
#include <gtest/gtest.h>

#include <filesystem>

#include "core/base/text.h"
#include "core/process/temporary_folder.h"
#include "core/recording/recording_file.h"

namespace wavetank {
namespace {

TEST(RecordingNote, IsReplacedAsAWhole) {
    const Result<TemporaryFolder> folder = TemporaryFolder::make("note", testing::TempDir());
    const std::string data = folder.value().path();
    const auto start = [&](uint64_t id) {
        const RecordingFile file({.folder = data,
                                  .data = data,
                                  .bytes_max = 1 << 20,
                                  .id = id,
                                  .log = [](const std::string&) {}});
        return read_file(data + "/last_recording").value();
    };
    const std::string first = start(1);
    std::filesystem::create_hard_link(data + "/last_recording", data + "/old");
    EXPECT_NE(start(3), first);
    EXPECT_EQ(read_file(data + "/old"), first) << "a kill would have left it half written";
}

}  // namespace
}  // namespace wavetank
