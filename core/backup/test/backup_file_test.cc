// A backup is whole or refused, and replaces another one only when it is whole.
#include "core/backup/backup_file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/resource.h>

#include <csignal>
#include <filesystem>
#include <map>

#include "core/storage/test/test_directory.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

class BackupFileTest : public testing::Test {
 protected:
    std::optional<Error> save(const std::string& state) const {
        const auto writer = BackupWriter::open(path_);
        if (!writer.ok()) return writer.error();
        if (auto error = writer.value()->add("chunk", "bytes")) return error;
        const LogBase last{.index = LogIndex(7), .term = Term(2), .chain = 9};
        const auto bytes = writer.value()->finish({{"Jobs", last, state}, 4711, 1'000'000});
        return bytes.ok() ? std::nullopt : std::optional(bytes.error());
    }

    const TestDirectory folder_;
    const std::string path_ = folder_.file("backup");
};

TEST_F(BackupFileTest, HasWhatWasWritten) {
    ASSERT_FALSE(save("state"));
    std::map<std::string, std::string> parts;
    const Result<Backup> read = read_backup(path_, [&](const auto& name, auto content) {
        parts[name] = content;
        return std::optional<Error>();
    });
    ASSERT_TRUE(read.ok());
    EXPECT_EQ(parts, (std::map<std::string, std::string>{{"chunk", "bytes"}}));
    EXPECT_EQ(read.value().cluster, 4711U);
    EXPECT_EQ(read.value().made_at, 1'000'000);
    EXPECT_EQ(read.value().state.application, "Jobs");
    EXPECT_EQ(read.value().state.last.index, LogIndex(7));
    EXPECT_EQ(read.value().state.data, "state");
}

TEST_F(BackupFileTest, EveryChangeIsFound) {
    ASSERT_FALSE(save("state"));
    const std::string whole = folder_.read("backup");
    for (std::size_t at = 0; at < whole.size(); ++at) {
        folder_.write("backup", whole.substr(0, at));
        EXPECT_FALSE(read_backup(path_).ok()) << "cut at " << at;
        std::string changed = whole;
        changed[at] = static_cast<char>(changed[at] ^ 1 << at % 8);
        folder_.write("backup", changed);
        EXPECT_FALSE(read_backup(path_).ok()) << "changed at " << at;
    }
    folder_.write("backup", whole + "x");
    EXPECT_FALSE(read_backup(path_).ok());
}

TEST_F(BackupFileTest, ANewerVersionIsNamed) {
    folder_.write("backup", "WvTkBak2");
    EXPECT_THAT(read_backup(path_).error().message, HasSubstr("version 2"));
}

TEST_F(BackupFileTest, ReplacesOnlyABackup) {
    folder_.write("backup", "a letter");
    EXPECT_THAT(save("state").value_or(Error{}).message, HasSubstr("is not a backup"));
    EXPECT_EQ(folder_.read("backup"), "a letter");
}

TEST_F(BackupFileTest, HasOneWriter) {
    const auto first = BackupWriter::open(path_);
    ASSERT_TRUE(first.ok());
    EXPECT_THAT(save("state").value_or(Error{}).message, HasSubstr("another process"));
}

TEST_F(BackupFileTest, TheEarlierOneOutlivesAFullDisk) {
    ASSERT_FALSE(save("old"));
    const std::string before = folder_.read("backup");
    rlimit usual{};
    ASSERT_EQ(::getrlimit(RLIMIT_FSIZE, &usual), 0);
    const auto handler = std::signal(SIGXFSZ, SIG_IGN);
    for (rlim_t room = 0; room < before.size(); ++room) {
        const rlimit small{room, usual.rlim_max};
        ::setrlimit(RLIMIT_FSIZE, &small);
        const std::optional<Error> error = save("new");
        ::setrlimit(RLIMIT_FSIZE, &usual);
        EXPECT_TRUE(error) << room;
        EXPECT_EQ(folder_.read("backup"), before);
        EXPECT_FALSE(std::filesystem::exists(path_ + ".part"));
    }
    std::signal(SIGXFSZ, handler);
}

}  // namespace
}  // namespace wavetank
