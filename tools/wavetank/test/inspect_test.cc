// `wavetank inspect` with the database of a server: its output and its exit code.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

#include "core/storage/sqlite_storage.h"
#include "core/storage/test/test_directory.h"
#include "tools/wavetank/cluster/commands.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

class InspectTest : public testing::Test {
 protected:
    void make_disk() const {
        SqliteStorage::Setup setup;
        setup.directory = folder_;
        setup.cluster = 0xc1;
        setup.server = ServerId(3);
        setup.configuration = Configuration::of_voters({ServerId(1), ServerId(3)});
        auto storage = SqliteStorage::open(setup);
        ASSERT_TRUE(storage.ok()) << storage.error().message;
        ASSERT_TRUE(storage.value()->recover().ok());
        std::vector<Entry> entries(2);
        entries[0].term = Term(4);
        entries[1].term = Term(4);
        entries[1].kind = EntryKind::Command;
        entries[1].payload = Payload::copy_of("x = \n1");
        Write write;
        write.id = WriteId(1);
        write.hard_state = HardState{Term(4), ServerId(1), true};
        write.append.push_back(EntryRange::of(LogIndex(1), entries));
        ASSERT_TRUE(storage.value()->commit(std::span(&write, 1)).ok());
    }
    int inspect(const std::vector<std::string>& arguments) {
        out_.str("");
        err_.str("");
        return run_command(*subcommand_of<kInspectCommand>(),
                           {.name = "wavetank", .out = out_, .err = err_}, arguments);
    }

    TestDirectory directory_;
    const std::string folder_ = directory_.path();
    std::ostringstream out_;
    std::ostringstream err_;
};

TEST_F(InspectTest, TellsWhatIsThere) {
    ASSERT_NO_FATAL_FAILURE(make_disk());
    EXPECT_EQ(inspect({folder_}), 0);
    EXPECT_THAT(out_.str(), HasSubstr("server      3 of cluster 193\n"
                                      "term        4, vote for server 1\n"
                                      "log         entries 1 to 2, 6 bytes in 1 rows, seal 3\n"
                                      "members     {1,3}\n"
                                      "verdict     intact\n"));
    EXPECT_EQ(inspect({folder_ + "/raft.db", "--entries", "2..9"}), 0);
    EXPECT_THAT(out_.str(), HasSubstr("        2      4  command              6  x = .1\n"));
}

TEST_F(InspectTest, DamageIsExitCodeOne) {
    ASSERT_NO_FATAL_FAILURE(make_disk());
    auto database = SqliteDatabase::open({folder_ + "/raft.db", ""}, SQLITE_OPEN_READWRITE);
    ASSERT_TRUE(database.ok());
    ASSERT_FALSE(database.value().execute("DELETE FROM runs"));
    EXPECT_EQ(inspect({folder_}), 1);
    EXPECT_THAT(out_.str(), HasSubstr("damage      the log ends at 0, but entry 2 was there"));
    EXPECT_THAT(out_.str(), HasSubstr("verdict     damaged"));
}

TEST_F(InspectTest, APathThatCannotBeLookedUpIsAnError) {
    std::filesystem::create_symlink("loop", directory_.file("loop"));
    EXPECT_EQ(inspect({directory_.file("loop")}), kExitUsage);
    EXPECT_THAT(err_.str(), HasSubstr("loop': Too many levels of symbolic links"));
}

}  // namespace
}  // namespace wavetank
