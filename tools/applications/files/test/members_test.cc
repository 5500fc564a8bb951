// Membership changes never lose chunks, and are no trap.
#include "tools/applications/files/test/files_cluster.h"

namespace wavetank {
namespace {

using FilesMembersTest = FilesCluster;

TEST_F(FilesMembersTest, TheLastHolderStaysUntilTheOthersHaveTheChunks) {
    start({"VOTER", "SPARE"});
    output("seq 1500000 > file; f put file; f client --timeout 60s member add 2");
    EXPECT_EQ(output("ls 2/chunks | wc -l"), "3\n");

    // Server 2 loses its chunks, and cannot store any.
    output("mv 2/chunks 2/away; touch 2/chunks");
    const Ended refused = shell("f client --timeout 60s member add 1 --role learner");
    EXPECT_EQ(refused.code, 1);
    EXPECT_THAT(refused.err, testing::HasSubstr("server 2 lacks 3"));

    // A damaged copy does not count.
    output("for chunk in 2/away/*; do echo x > $chunk; done; rm 2/chunks; mv 2/away 2/chunks");
    output("f client --timeout 60s member remove 1");
    cluster("kill 1");
    output("f get file - | cmp - file");
    EXPECT_THAT(output("f status"), testing::Not(testing::HasSubstr("server 1")));
}

TEST_F(FilesMembersTest, ADeadServerIsReplacedAlthoughAChunkIsLost) {
    start({"VOTER", "VOTER", "VOTER", "SPARE"});
    output("echo lost | f put - lost");
    cluster("kill");
    output("rm -rf ?/chunks");
    cluster("start 1 2 4");
    output("echo kept | f put - kept");
    output("f client --timeout 60s member remove 3; f client --timeout 60s member add 4");
    EXPECT_EQ(output("cat 4/chunks/*"), "kept\n");
}

}  // namespace
}  // namespace wavetank
