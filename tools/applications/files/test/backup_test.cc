// A backup has the chunks, and data directories know their application.
#include "tools/applications/files/test/files_cluster.h"

namespace wavetank {
namespace {

using FilesBackupTest = FilesCluster;

TEST_F(FilesBackupTest, HasTheChunks) {
    start({"VOTER", "VOTER", "VOTER"});
    output("seq 1500000 > file; f put file; f backup saved");
    cluster("kill");
    output("rm -r 1 2 3; sed -i s/4711/4712/ cluster.textproto");
    cluster("start --restore " + folder_ + "/saved");
    output("f get file - | cmp - file");
}

TEST_F(FilesBackupTest, SaysWhatIsLost) {
    start({"VOTER"});
    output("echo lost | f put - lost; f backup whole; cp whole copy; rm 1/chunks/*");
    output("seq 3000000 > file; f put file");
    EXPECT_THAT(shell("f backup whole").err, testing::HasSubstr("name another file"));
    output("cmp whole copy; ! f get lost -");
    const Ended backup = shell("f backup saved");
    EXPECT_EQ(backup.code, 74);
    EXPECT_THAT(backup.err, testing::HasSubstr("lacks 1 parts"));
    cluster("kill");
    output("sed -i s/4711/4712/ cluster.textproto");
    EXPECT_THAT(shell("f recover --dir 1").out, testing::HasSubstr("Lost: 1 parts"));
    output("f recover --dir 1 --yes");
    cluster("start");
    output("f get file - | cmp - file");
}

TEST_F(FilesBackupTest, AnotherProgramNeitherOpensTheDataNorJoins) {
    start({"VOTER", "SPARE"});
    output("echo kept | f put - kept");
    cluster("kill");
    const std::string other = WAVETANK_SERVER " serve --cluster cluster.textproto";
    const Ended refused = shell(other + " --id 1 --dir 1");
    EXPECT_EQ(refused.code, 1);
    EXPECT_THAT(refused.err, testing::HasSubstr("belongs to the application files"));

    cluster("start 1");
    const Ended added = shell(other +
                              " --id 2 --dir other --join & trap 'kill $!' EXIT\n"
                              "until grep -q 'another application' 1.log; do sleep 0.1; done\n"
                              "f client --timeout 2s member add 2");
    EXPECT_NE(added.code, 0);
    EXPECT_EQ(output("f get kept -"), "kept\n");
    EXPECT_THAT(run(WAVETANK_SERVER, "inspect " + folder_ + "/other").out,
                testing::HasSubstr("no entries"));
}

}  // namespace
}  // namespace wavetank
