// Files in a cluster of real servers that are killed, and whose chunks are damaged or deleted.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/base/hash.h"
#include "tools/cluster/ports.h"
#include "tools/wavetank/test/program_folder.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

constexpr int kPieces = 10;  // chunks of the test file

class RealFilesTest : public ProgramFolder {
 protected:
    void start(const std::string& more = "") {
        std::string file = "cluster: 4711\n" + more;
        int id = 0;
        for (const uint16_t port : free_ports(3).value()) {
            file += "servers { id: " + std::to_string(++id) +
                    " host: \"127.0.0.1\" port: " + std::to_string(port) + " }\n";
        }
        write("cluster.textproto", file);
        cluster("start");
        std::string bytes(((kPieces - 1) * 4 << 20) + 12345, '\0');
        for (std::size_t i = 0; i < bytes.size(); i += 100) bytes[i] = static_cast<char>(mix(i, 1));
        write("file", bytes);
    }
    void cluster(const std::string& words) const {
        const Ended ended = wavetank("cluster " + words + " --timeout 60s --dir " + folder_);
        EXPECT_EQ(ended.code, 0) << ended.err;
    }
    // The options and the path of a command of our own.
    std::string words(const std::string& command) const {
        return command + " --cluster " + folder_ + "/cluster.textproto ";
    }
    Ended put() const { return wavetank(words("put") + folder_ + "/file"); }
    Ended get() const { return wavetank(words("get") + "file " + folder_ + "/copy"); }
    void expect_copy() const {
        EXPECT_EQ(run("cmp", folder_ + "/file " + folder_ + "/copy").code, 0);
    }
    int wait_for(pid_t process) const {
        int status = 0;
        EXPECT_EQ(::waitpid(process, &status, 0), process);
        return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
    }
    std::vector<std::filesystem::path> chunks(int server) const {
        std::vector<std::filesystem::path> paths;
        std::error_code failure;
        const std::string folder = folder_ + "/" + std::to_string(server) + "/chunks";
        for (const auto& file : std::filesystem::directory_iterator(folder, failure)) {
            if (file.path().extension().empty()) paths.push_back(file.path());
        }
        std::sort(paths.begin(), paths.end());
        return paths;
    }
    // Waits until each server has so many chunks.
    void await_chunks(std::size_t count) const {
        for (int i = 0; i < 300; ++i) {
            if (chunks(1).size() == count && chunks(2).size() == count &&
                chunks(3).size() == count) {
                return;
            }
            wavetank(words("status"));
        }
        ADD_FAILURE() << read("stdout");
    }
};

TEST_F(RealFilesTest, ServersDieWhileAFileIsStoredAndFetched) {
    start();
    const pid_t putting = start_program(words("put") + folder_ + "/file", folder_ + "/put");
    cluster("kill leader");
    EXPECT_EQ(wait_for(putting), 0) << read("put");
    cluster("start");
    const pid_t getting =
        start_program(words("get") + "file " + folder_ + "/copy", folder_ + "/get");
    cluster("kill leader");
    EXPECT_EQ(wait_for(getting), 0) << read("get");
    expect_copy();
    cluster("start");
    await_chunks(kPieces);
}

TEST_F(RealFilesTest, AnInterruptedUploadGoesOn) {
    start();
    const pid_t putting = start_program(words("put") + folder_ + "/file", folder_ + "/put");
    while (wavetank(words("client") + "ask version").out == "0\n") continue;
    ::kill(putting, SIGKILL);
    wait_for(putting);
    const Ended again = put();
    EXPECT_EQ(again.code, 0) << again.err;
    EXPECT_LT(std::stoi(again.out), kPieces) << again.out;
    EXPECT_EQ(get().code, 0);
    expect_copy();
}

TEST_F(RealFilesTest, DamagedAndLostChunksAreReplaced) {
    start();
    EXPECT_EQ(put().code, 0);
    await_chunks(kPieces);
    for (int server = 1; server <= 3; ++server) {
        const auto paths = chunks(server);
        for (int i = 0; i < kPieces; ++i) {
            if (i % 3 == server % 3) continue;  // each chunk is good at one server
            std::ofstream(paths.at(static_cast<std::size_t>(i)), std::ios::in) << "damaged";
        }
    }
    const Ended got = get();
    EXPECT_EQ(got.code, 0) << got.err;
    expect_copy();
    await_chunks(kPieces);

    for (int server = 1; server <= 3; ++server) std::filesystem::remove(chunks(server).front());
    std::filesystem::remove(folder_ + "/copy");
    const Ended lost = get();
    EXPECT_EQ(lost.code, 1);
    EXPECT_THAT(lost.err, HasSubstr("No server has 1 of its chunks any more"));
    EXPECT_THAT(put().out, HasSubstr("1 of 10 chunks were sent"));
    EXPECT_EQ(get().code, 0);
    expect_copy();

    EXPECT_EQ(wavetank(words("list")).out, "    37761081  file\n");
    EXPECT_EQ(wavetank(words("remove") + "file").code, 0);
    await_chunks(0);
}

TEST_F(RealFilesTest, ChunksAreEncrypted) {
    const Ended made = run(WAVETANK_SOURCE_DIR "/tools/test-ca",
                           "--dir " + folder_ +
                               "/ca --cluster 4711 --server 1 --server 2 --server 3"
                               " --client client=read+write+admin --client files=read+write");
    ASSERT_EQ(made.code, 0) << made.err;
    start("tls: \"ca\"\n");
    const Ended stored = put();
    EXPECT_EQ(stored.code, 0) << stored.err;
    const Ended got = get();
    EXPECT_EQ(got.code, 0) << got.err;
    expect_copy();
    await_chunks(kPieces);
}

TEST_F(RealFilesTest, ChunksOfANewerVersionAreRefusedAndKept) {
    start();
    cluster("stop");
    std::filesystem::create_directories(folder_ + "/1/chunks");
    write("1/chunks/unknown to this version", "data");
    write("1/chunks.version", "2\n");
    const Ended ended = wavetank(words("serve") + "--id 1 --dir " + folder_ + "/1");
    EXPECT_EQ(ended.code, 64);
    EXPECT_THAT(ended.err, HasSubstr("chunks has version 2, this program knows versions up to 1"));
    EXPECT_EQ(read("1/chunks/unknown to this version"), "data");
}

}  // namespace
}  // namespace wavetank
