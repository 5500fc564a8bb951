// Two users at a cluster of real servers, and two clusters that exchange messages. Each server is
// killed once, so also the one that a user's client talks to.
#include <gtest/gtest.h>

#include <cstdio>

#include "tools/throughput/child_process.h"
#include "tools/wavetank/test/program_folder.h"

namespace wavetank {
namespace {

class RealChatTest : public ProgramFolder {
 protected:
    // Starts a cluster in a folder below ours.
    void start(const std::string& cluster, uint32_t servers) {
        std::string file = "cluster: " + std::to_string(100 + clusters_.size()) + "\n";
        uint32_t id = 0;
        for (const uint16_t port : bench::free_ports(servers).value()) {
            file += "servers { id: " + std::to_string(++id) +
                    " host: \"127.0.0.1\" port: " + std::to_string(port) + " }\n";
        }
        clusters_.push_back(cluster);
        std::filesystem::create_directory(folder_ + "/" + cluster);
        write(cluster + "/cluster.textproto", file);
        command(cluster, "start");
    }
    ~RealChatTest() override {
        for (const std::string& cluster : clusters_) command(cluster, "kill");
    }
    void command(const std::string& cluster, const std::string& words) {
        const Ended ended =
            wavetank("cluster " + words + " --timeout 60s --dir " + folder_ + "/" + cluster);
        EXPECT_EQ(ended.code, 0) << ended.err;
    }
    std::string file_of(const std::string& cluster) const {
        return folder_ + "/" + cluster + "/cluster.textproto";
    }
    // A user at a terminal: what is written to the stream is typed. Output goes to NAME.out.
    FILE* talk(const std::string& name) const {
        const std::string words = std::string(WAVETANK_STUB) + " talk --cluster " +
                                  file_of("east") + " --as " + name + " >" + folder_ + "/" + name +
                                  ".out 2>" + folder_ + "/" + name + ".err";
        return ::popen(words.c_str(), "we");  // e: the servers do not inherit it
    }

    std::vector<std::string> clusters_;
};

TEST_F(RealChatTest, NothingIsLostOrRepeatedWhenServersDie) {
    start("east", 3);
    FILE* bob = talk("bob");
    FILE* alice = talk("alice");
    std::string expected;
    uint32_t number = 0;
    const auto type = [&] {
        for (int i = 0; i < 20; ++i) {
            std::fprintf(alice, "bob %u\n", ++number);
            expected += "alice: " + std::to_string(number) + "\n";
        }
        std::fflush(alice);
    };
    for (const char* server : {"1", "2", "3"}) {
        type();
        command("east", std::string("kill ") + server);
        type();
        command("east", std::string("start ") + server);
    }
    EXPECT_EQ(::pclose(alice), 0) << read("alice.err");
    EXPECT_EQ(::pclose(bob), 0) << read("bob.err");
    EXPECT_EQ(read("bob.out"), expected);
    FILE* again = talk("bob");
    EXPECT_EQ(::pclose(again), 0);
    EXPECT_EQ(read("bob.out"), "") << "they have been read";
}

TEST_F(RealChatTest, AClusterPullsEachMessageOnce) {
    start("east", 1);
    start("west", 1);
    const auto tell = [&](const std::string& cluster, const std::string& words) {
        return wavetank("client --cluster " + file_of(cluster) + " " + words).out;
    };
    tell("east", "do register bob");
    tell("west", "do register alice");
    tell("west", "do send alice bob 1st");
    tell("west", "do send alice carol hi");
    const std::string pull = "pull --from " + file_of("west") + " --cluster " + file_of("east");
    EXPECT_EQ(wavetank(pull).out, "1 new messages\n");
    EXPECT_EQ(wavetank(pull).out, "0 new messages\n");
    tell("west", "do send alice bob 2nd");
    EXPECT_EQ(wavetank(pull).out, "1 new messages\n");
    EXPECT_EQ(tell("east", "ask inbox bob"), "1 alice 1st\n2 alice 2nd\n\n");
    EXPECT_EQ(tell("west", "ask inbox carol"), "1 alice hi\n\n");
}

}  // namespace
}  // namespace wavetank
