// Two users at a cluster of real servers, and two clusters that exchange messages. Each server is
// killed once, so also the one that a user's client talks to.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdio>

#include "tools/cluster/ports.h"
#include "tools/wavetank/test/program_folder.h"

namespace wavetank {
namespace {

class RealChatTest : public ProgramFolder {
 protected:
    // Starts a cluster in a folder below ours.
    void start(const std::string& cluster, uint32_t servers, bool tls = false) {
        const std::string number = std::to_string(100 + clusters_.size());
        std::string file = "cluster: " + number + "\n";
        if (spread_) file += "options { follower_reads: true forward_proposals: true }\n";
        if (tls) file += "tls: \"tls\"\n";
        uint32_t id = 0;
        for (const uint16_t port : free_ports(servers).value()) {
            file += "servers { id: " + std::to_string(++id) +
                    " host: \"127.0.0.1\" port: " + std::to_string(port) + " }\n";
        }
        clusters_.push_back(cluster);
        std::filesystem::create_directory(folder_ + "/" + cluster);
        write(cluster + "/cluster.textproto", file);
        if (tls) {
            const Ended made = run(WAVETANK_SOURCE_DIR "/tools/test-ca",
                                   "--server 1 --client client=read+write --cluster " + number +
                                       " --dir " + folder_ + "/" + cluster + "/tls");
            EXPECT_EQ(made.code, 0) << made.err;
        }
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

    // Runs a script in our folder. `talk CLUSTER NAME` is a user there.
    Ended shell(const std::string& script, const std::string& program = "bash") const {
        write("script", "cd " + folder_ + "\nchat=" WAVETANK_STUB "\n" +
                            "talk() { $chat talk --timeout 100s --cluster $1 --as $2; }\n" +
                            script);
        return run(program, folder_ + "/script");
    }

    bool spread_ = false;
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

TEST_F(RealChatTest, WhatCouldNotBeShownStaysUnread) {
    start("east", 1);
    shell("seq -f 'bob %g' 4 | talk east alice");
    EXPECT_EQ(shell("talk east bob >/dev/full").code, 74);
    EXPECT_EQ(shell("talk east bob >&-").code, 74);
    shell("talk east bob | true");
    EXPECT_EQ(shell("talk east bob | head -1").out, "alice: 1\n");
    // The reader takes one line, and keeps the pipe open until `talk` has ended by a signal.
    const Ended stopped = shell(
        "mkfifo in out; $chat talk --cluster east --as bob <>in >out & exec 3<out\n"
        "read -r line <&3; echo $line; kill $!; wait $!");
    EXPECT_EQ(stopped.out, "alice: 2\n");
    EXPECT_EQ(stopped.code, 128 + SIGTERM);
    EXPECT_EQ(shell("talk east bob").out, "alice: 3\nalice: 4\n");
    EXPECT_EQ(shell("talk east bob").out, "");
}

TEST_F(RealChatTest, MessagesFollowAUserWhileLeadersDie) {
    spread_ = true;
    start("east", 3);
    start("west", 1, true);
    start("north", 1);
    shell("echo '/join #all' | talk east bob; echo 'bob 1' | talk east alice");
    const Ended linked = shell("$chat link east west/cluster.textproto north --timeout 100s");
    ASSERT_EQ(linked.code, 0) << linked.err;
    EXPECT_EQ(shell("talk west bob").out, "alice: 1\n");
    shell("echo 'bob 2' | talk east alice");
    command("east", "kill leader");
    shell("echo '#all 3' | talk north alice");
    command("west", "kill");
    command("west", "start");
    EXPECT_EQ(shell("talk west bob").out, "alice: 2\nalice#all: 3\n");
    shell("echo 'bob 4' | talk north alice");
    const Ended pulled = shell("$chat pull --from north --cluster west");
    EXPECT_EQ(pulled.code, 0) << pulled.err;
    EXPECT_EQ(shell("talk east bob").out, "alice: 4\n");
    EXPECT_EQ(shell("talk west bob; talk north bob").out, "");
    command("west", "stop");
}

// In a network namespace, so that no broadcast leaves this machine.
TEST_F(RealChatTest, AClusterIsFoundByItsNameInAFileFromWindows) {
    if (run("unshare", "-rn ip link set lo up").code != 0) GTEST_SKIP() << "no network namespaces";
    std::filesystem::create_directory(folder_ + "/east");
    write("east/cluster.peers", "\xEF\xBB\xBF# peers\r\n\r\n find:west \r\n");
    const Ended received = shell(
        "ip link set lo up\n"
        "trap '$chat cluster kill --dir east; $chat cluster kill --dir west' EXIT\n"
        "start() { $chat cluster start --servers 1 --timeout 60s \"$@\" >&2; }\n"
        "start --dir east; start --dir west --port 7011 --announce west\n"
        "echo ../east >west/cluster.peers\n"
        "talk east bob; echo 'bob hi' | talk west alice\n"
        "timeout 100 $chat client --cluster east watch inbox bob | grep -m1 alice",
        "unshare -rn bash");
    EXPECT_EQ(received.out, "1 alice hi\n") << received.err << read("east/1.log");
}

TEST_F(RealChatTest, TheFollowersOfANewClusterServeClients) {
    clusters_.emplace_back("east");
    const uint16_t port = free_ports(1).value().front();
    command("east", "start --servers 1 --port " + std::to_string(port));
    EXPECT_THAT(read("east/cluster.textproto"), testing::HasSubstr("follower_reads: true"));
    EXPECT_THAT(read("east/cluster.textproto"), testing::HasSubstr("forward_proposals: true"));
}

}  // namespace
}  // namespace wavetank
