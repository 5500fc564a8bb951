// Backup, restore and recovery with real servers, as docs/data.md describes them; and the mistakes
// of operators that once lost data.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "core/process/test/eventually.h"
#include "tools/cluster/ports.h"
#include "tools/wavetank/test/program_folder.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

class BackupTest : public ProgramFolder {
 protected:
    void describe(uint64_t number, const std::string& of_third = "") const {
        std::string file = fmt::format("cluster: {}\n", number);
        for (uint32_t id = 1; id <= 3; ++id) {
            file += fmt::format("servers {{ id: {} host: \"127.0.0.1\" port: {} {} }}\n", id,
                                ports_[id - 1], id == 3 ? of_third : "");
        }
        write("cluster.textproto", file);
    }
    // Runs in the folder, with the cluster's file.
    Ended here(const std::string& words) const {
        return run("cd " + folder_ + " && " WAVETANK_STUB, words + " --cluster cluster.textproto");
    }
    std::string done(const std::string& words) const {
        const Ended ended = here(words);
        EXPECT_EQ(ended.code, 0) << words << "\n" << ended.err;
        return ended.out;
    }
    std::string client(const std::string& words) const {
        return done("client --timeout 60s " + words);
    }
    void cluster(const std::string& words) const {
        const Ended ended = wavetank("cluster " + words + " --timeout 60s --dir " + folder_);
        EXPECT_EQ(ended.code, 0) << words << "\n" << ended.err;
    }
    std::string serve(int id, const std::string& flags = "") const {
        return fmt::format("serve --id {0} --cluster {1} --dir {1}/{0} {2}", id, folder_, flags);
    }
    void lose(const std::string& name) const { std::filesystem::remove_all(folder_ + "/" + name); }

    const std::vector<uint16_t> ports_ = free_ports(3).value();
};

TEST_F(BackupTest, IsRestoredIntoANewCluster) {
    describe(7);
    cluster("start");
    client("put a before");
    EXPECT_THAT(done("backup saved"), HasSubstr("verified"));
    EXPECT_THAT(wavetank("inspect " + folder_ + "/saved").out, HasSubstr("verdict     intact"));
    client("put a after");
    cluster("kill");
    EXPECT_THAT(here("restore saved --id 1 --dir new").err, HasSubstr("has the same number"));
    describe(8);
    EXPECT_THAT(here("restore saved --id 1 --dir 1").err, HasSubstr("into a new folder"));
    for (const char* id : {"1", "2"}) lose(id);
    for (const char* id : {"1", "2", "2"})
        done(fmt::format("restore saved --id {0} --dir {0}", id));
    cluster("start 1 2");
    EXPECT_EQ(client("get a"), "before\n");
    EXPECT_EQ(wavetank(serve(3)).code, 1) << "an old server is refused";
    client("put a again");
    cluster("kill");
    EXPECT_THAT(here("restore saved --id 1 --dir 1").err, HasSubstr("has the data of a server"));
}

TEST_F(BackupTest, ADamagedOneIsNotRestored) {
    describe(7);
    cluster("start");
    done("backup saved");
    write("saved", read("saved").substr(0, 40));
    EXPECT_EQ(wavetank("inspect " + folder_ + "/saved").code, 1);
    describe(8);
    EXPECT_THAT(here("restore saved --id 1 --dir new").err, HasSubstr("damaged or cut off"));
    EXPECT_FALSE(std::filesystem::exists(folder_ + "/new"));
}

TEST_F(BackupTest, OneServerIsRecoveredAndTheClusterGrowsAgain) {
    describe(7);
    cluster("start");
    cluster("stop 3");
    client("put a kept");
    cluster("stop 1");
    cluster("start 3");
    client("put a lost");
    describe(8);
    EXPECT_THAT(here("recover --dir 1 --yes").err, HasSubstr("a majority is there"));
    EXPECT_THAT(here("recover --dir 2 --yes").err, HasSubstr("stop it first"));
    cluster("kill");
    const std::string before = read("1/raft.db");
    const Ended told = here("recover --dir 1");
    EXPECT_EQ(told.code, 1);
    EXPECT_THAT(told.out, HasSubstr("Lost: all that the others have committed after entry"));
    EXPECT_EQ(read("1/raft.db"), before);

    describe(8, "priority: 0");
    EXPECT_THAT(here("recover --dir 3 --yes").err, HasSubstr("give it a priority"));

    done("recover --dir 1 --yes");
    EXPECT_THAT(here("recover --dir 1 --yes").err, HasSubstr("recovered before"));
    EXPECT_THAT(wavetank("inspect " + folder_ + "/1/before-recovery-of-7").out,
                testing::AllOf(HasSubstr("1 of cluster 7"), HasSubstr("verdict     intact")));
    for (const char* id : {"2", "3"}) lose(id);
    cluster("start --join");
    client("member add 2");
    client("member add 3");
    cluster("kill 1");
    EXPECT_EQ(client("get a"), "kept\n");
}

TEST_F(BackupTest, ACreatedServerDoesNotHelpToLoseAWrite) {
    describe(7);
    cluster("start");
    client("put a 1");
    cluster("kill 2");
    client("put a 2");
    cluster("kill");
    lose("3");
    const Background third(serve(3, "--create"), folder_ + "/3.log");
    const Background second(serve(2), folder_ + "/2.log");
    ASSERT_TRUE(eventually([&] { return read("3.log").find("is not new") != std::string::npos; }));
    cluster("start 1");
    EXPECT_EQ(client("get a"), "2\n");
}

TEST_F(BackupTest, StatusTellsWhyNobodyLeadsAndAWitnessBlocksNoElection) {
    describe(7, "priority: 0");
    cluster("start");
    client("put a 1");
    cluster("kill 2");
    client("put a 2");
    cluster("kill 1");
    EXPECT_TRUE(eventually(
        [&] { return here("client status").out.find("too few voters") != std::string::npos; }));
    const Background second(serve(2), folder_ + "/2.log");
    EXPECT_EQ(client("get a"), "2\n");
}

}  // namespace
}  // namespace wavetank
