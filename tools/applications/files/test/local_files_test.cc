// `get`, `put` and `list` with links, pipes, devices and folders.
#include <fstream>

#include "tools/applications/files/chunks/chunk.h"
#include "tools/applications/files/source.h"
#include "tools/applications/files/test/files_cluster.h"

namespace wavetank {
namespace {

using LocalFilesTest = FilesCluster;

TEST_F(LocalFilesTest, GetReplacesNothingButRegularFiles) {
    start({"VOTER"});
    output("echo hello | f put - in/note; mkdir out");
    EXPECT_EQ(output("f get in/note -; test ! -e ./-"), "hello\n");
    EXPECT_EQ(output("mkfifo pipe; cat pipe & f get in/note pipe; wait; test -p pipe"), "hello\n");
    EXPECT_EQ(output("echo a > log; f get in/note /dev/stdout >> log; cat log"), "a\nhello\n");
    output("echo old > real; chmod 600 real; ln -s real link; f get in/note link; test -L link");
    EXPECT_EQ(output("cat real; stat -c %a real"), "hello\n600\n");
    output("ln -s new out/dangling; f get in/note out/dangling; f get in/note out");
    output("echo old > one; ln one two; f get in/note one");
    EXPECT_EQ(output("cat out/new out/note two"), "hello\nhello\nhello\n");

    output("ln -s loop loop; ln -s /dev/full full; ln -s real taken.part");
    for (const auto& [path, reason] :
         std::map<std::string, std::string>{{"full", "No space left on device"},
                                            {"nowhere/x", "No such file or directory"},
                                            {"nowhere/", "No such file or directory"},
                                            {"real/x", "Not a directory"},
                                            {"loop", "Too many levels of symbolic links"},
                                            {"taken", "is in the way"}}) {
        const Ended ended = shell("f get in/note " + path);
        EXPECT_EQ(ended.code, 1) << path;
        EXPECT_THAT(ended.err, testing::HasSubstr(reason));
    }
    EXPECT_EQ(shell("rm 1/chunks/*; f get in/note gone").code, 1);
    EXPECT_EQ(output("find . -name '*.part'"), "./taken.part\n");
}

TEST_F(LocalFilesTest, PutStoresAllBytesWhateverTheSizeSays) {
    start({"VOTER"});
    output("f put /proc/version v; f get v - | cmp - /proc/version");
    output("f put /dev/null empty; f get empty - | cmp - /dev/null");
    // More chunks than `get` keeps in memory for a stream.
    output(
        "big() { seq 1000000; head -c 60M /dev/zero; echo end; }\n"
        "big | f put - big; f get big - | cmp - <(big)");
    output("f put <(head -c 4M /dev/zero) whole; f get whole - | cmp - <(head -c 4M /dev/zero)");
    EXPECT_THAT(shell("f put 1").err, testing::HasSubstr("Is a directory"));
}

TEST_F(LocalFilesTest, AFileThatChangesWhileItIsReadIsNoticed) {
    write("file", std::string(2 * kChunkBytes, 'a'));
    Source source = Source::open(folder_ + "/file").value();
    const auto chunks = source.scan([&](uint64_t done) {
        if (done == kChunkBytes) std::ofstream(folder_ + "/file") << "shorter";
    });
    ASSERT_FALSE(chunks.ok());
    EXPECT_THAT(chunks.error().message, testing::HasSubstr("has changed"));
}

TEST_F(LocalFilesTest, FilesAreListedByPrefix) {
    start({"VOTER"});
    output("for name in a b b/1 b/2 bb c; do echo | f put - $name; done");
    EXPECT_EQ(output("f list b | tr -d ' '"), "1b\n1b/1\n1b/2\n1bb\n");
    EXPECT_EQ(output("f list b/ | tr -d ' '"), "1b/1\n1b/2\n");
    EXPECT_EQ(output("f list ba; f list d; f list | wc -l"), "6\n");
}

}  // namespace
}  // namespace wavetank
