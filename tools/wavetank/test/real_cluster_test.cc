// A cluster of real processes, controlled by commands as a person would use them. Servers are
// killed with kill -9, and all acknowledged data must still exist afterwards.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <regex>
#include <thread>

#include "core/base/check.h"
#include "tools/cluster/ports.h"
#include "tools/wavetank/test/program_folder.h"

namespace wavetank {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;

class RealClusterTest : public ProgramFolder {
 protected:
    RealClusterTest() {
        std::string file = "cluster: 4711\n";
        const std::vector<uint16_t> ports = free_ports(4).value();
        for (std::size_t i = 0; i < ports.size(); ++i) {
            file += "servers { id: " + std::to_string(i + 1) +
                    " host: \"127.0.0.1\" port: " + std::to_string(ports[i]) +
                    (i == 3 ? " role: SPARE" : "") + " }\n";
        }
        write("cluster.textproto", file);
    }
    Ended cluster(const std::string& words) const {
        return wavetank("cluster " + words + " --timeout 60s --dir " + folder_);
    }
    Ended client(const std::string& words) const {
        return wavetank("client " + words + " --timeout 60 --cluster " + folder_ +
                        "/cluster.textproto");
    }
    // Starts the cluster and returns the leader that `cluster start` prints.
    std::string start(const std::string& servers = "") {
        const Ended started = cluster("start " + servers);
        EXPECT_EQ(started.code, 0) << started.err;
        return started.out.substr(0, started.out.find(" leads")).substr(7);
    }

    bool leads(const std::string& server) {
        return std::regex_search(client("status").out, std::regex("\n *" + server + " +leader"));
    }
};

TEST_F(RealClusterTest, WhatWasAcknowledgedSurvivesKills) {
    start("1 2 3");
    for (const char* key : {"a", "b", "c"}) {
        ASSERT_EQ(client(std::string("put ") + key + " " + key + "1").code, 0);
    }
    ASSERT_EQ(cluster("kill leader").code, 0);
    ASSERT_EQ(client("put a a2").code, 0);
    ASSERT_EQ(cluster("kill").code, 0);
    // The servers apply their logs again, and then set new limits.
    write("cluster.textproto", read("cluster.textproto") + "sessions { sessions_max: 1 }\n");
    start("1 2 3");
    EXPECT_EQ(client("get a").out, "a2\n");
    EXPECT_EQ(client("get b").out, "b1\n");
    EXPECT_EQ(client("get c").out, "c1\n");
    EXPECT_EQ(client("put a a3").code, 0);
    EXPECT_THAT(read("1.log") + read("2.log") + read("3.log"),
                HasSubstr("the limits of client sessions are now those in the cluster's file"));
}

// Also if nobody has kept the text that the servers have logged.
TEST_F(RealClusterTest, LogsGoBackIntoTheDatabase) {
    start("1 2 3");
    ASSERT_EQ(client("put colour green").code, 0);
    ASSERT_EQ(cluster("stop").code, 0);
    EXPECT_TRUE(std::filesystem::exists(folder_ + "/1/log-000001"));
    for (const char* file : {"/1.log", "/2.log", "/3.log"}) {
        ASSERT_TRUE(std::filesystem::remove(folder_ + file));
    }
    write("cluster.textproto", read("cluster.textproto") + "log_files: false\n");
    start("1 2 3");
    EXPECT_EQ(client("get colour").out, "green\n");
    EXPECT_FALSE(std::filesystem::exists(folder_ + "/1/log-000001"));
}

TEST_F(RealClusterTest, OperationsAnswerByTheirExitCodes) {
    start("1 2 3");
    EXPECT_EQ(client("get nothing").code, 1);
    EXPECT_EQ(client("append k x").code, 0);
    EXPECT_EQ(client("append k y").code, 0);
    EXPECT_EQ(client("get k").out, "xy\n");
    EXPECT_EQ(client("cas k no z").code, 1);
    EXPECT_EQ(client("cas k xy z").code, 0);
    EXPECT_EQ(client("get k").out, "z\n");
    EXPECT_EQ(client("delete k").code, 0);
    EXPECT_EQ(client("delete k").code, 1);
    EXPECT_THAT(client("gett k").err, HasSubstr("did you mean 'get'?"));
    EXPECT_THAT(client("cas k").err, HasSubstr("write cas KEY EXPECTED NEW"));
}

// A script uses a very short timeout, and repeats each request until it is acknowledged.
TEST_F(RealClusterTest, ARequestThatIsRepeatedUnderItsIdIsDoneOnce) {
    start("1 2 3 4");  // a client without an answer asks each of them for the reason
    const std::string append = "client append orders --cluster " + folder_ + "/cluster.textproto ";
    std::string expected;
    for (int order = 1; order <= 150; ++order) {
        const std::string number = std::to_string(order);
        const std::string words = append + number + ", --request-id order-" + number;
        int patience = 3;
        while (true) {
            const Ended ended = wavetank(words + " --timeout " + std::to_string(patience) + "ms");
            if (ended.code == 0) break;
            ASSERT_EQ(ended.code, 2) << ended.err;
            patience *= 2;
        }
        expected += number + ",";
        // Simulates a script that was killed before it has read the answer.
        if (order % 10 == 0) {
            const Ended again = wavetank(words);
            ASSERT_EQ(again.code, 0) << again.err;
        }
    }
    EXPECT_EQ(client("get orders").out, expected + "\n");
    const Ended other = client("append orders x --request-id order-1");
    EXPECT_EQ(other.code, 1);
    EXPECT_THAT(other.err, HasSubstr("was used for another command"));
    EXPECT_EQ(client("get orders").out, expected + "\n");
}

TEST_F(RealClusterTest, MembersComeAndGo) {
    start("1 2 3 4");
    ASSERT_EQ(client("put k v").code, 0);
    const Ended added = client("member add 4");
    ASSERT_EQ(added.code, 0) << added.err;
    EXPECT_THAT(client("member list").out, HasSubstr("   4  voter"));
    ASSERT_EQ(client("transfer 4").code, 0);
    // The transfer is answered when the old leader steps down. A read waits for the new one.
    EXPECT_EQ(client("get k").out, "v\n");
    EXPECT_THAT(client("status").out, testing::ContainsRegex("\n *4 +leader"));
    EXPECT_EQ(client("snapshot 3").code, 0);
    ASSERT_EQ(client("member remove 1").code, 0);
    EXPECT_THAT(client("member list").out, testing::Not(HasSubstr("   1  ")));
    EXPECT_THAT(client("status").out, testing::ContainsRegex("\n *1 +not a member"));
    EXPECT_EQ(client("get k").out, "v\n");
    EXPECT_THAT(client("member add 9").err, HasSubstr("has no server 9"));
    // With 2 down, 3 is needed: {2,4} could not commit.
    ASSERT_EQ(cluster("kill 2").code, 0);
    const Ended refused = client("member remove 3");
    EXPECT_EQ(refused.code, 1);
    EXPECT_THAT(refused.err, HasSubstr("these do not answer: 2. Start or remove them first"));
    EXPECT_EQ(client("put k w").code, 0);
}

TEST_F(RealClusterTest, APausedServerComesBack) {
    start("1 2 3");
    ASSERT_EQ(cluster("pause 1").code, 0);
    EXPECT_THAT(cluster("status").out, testing::ContainsRegex("\n *1 +[0-9]+ \\(paused\\)"));
    ASSERT_EQ(client("put k v").code, 0);
    ASSERT_EQ(cluster("resume 1").code, 0);
    EXPECT_EQ(client("get k").out, "v\n");
    ASSERT_EQ(cluster("pause 1").code, 0);
    EXPECT_EQ(cluster("stop").code, 0) << "a paused server can be stopped";
    EXPECT_THAT(read("1.log"), HasSubstr("stopped after"));
}

TEST_F(RealClusterTest, AServerWithoutItsDiskJoinsOrDoesNotStart) {
    start("1 2 3");
    ASSERT_EQ(client("put k v").code, 0);
    ASSERT_EQ(cluster("kill 2").code, 0);
    std::filesystem::remove_all(folder_ + "/2");
    const Ended refused = cluster("start 2");
    EXPECT_EQ(refused.code, 1);
    EXPECT_THAT(refused.err, HasSubstr("it holds no database: give --create if"));
    EXPECT_THAT(refused.err, HasSubstr("member remove 2"));
    ASSERT_EQ(client("member remove 2").code, 0);
    ASSERT_EQ(cluster("start --join 2").code, 0);
    const Ended added = client("member add 2");
    ASSERT_EQ(added.code, 0) << added.err;
    // The server has caught up and can vote: when the leader, server 3, is killed, two of three
    // servers elect a new one.
    if (!leads("3")) {
        ASSERT_EQ(client("transfer 3").code, 0);
        // The transfer is done when server 3 may campaign; this command waits until it leads.
        ASSERT_EQ(client("put k v").code, 0);
        ASSERT_TRUE(leads("3"));
    }
    ASSERT_EQ(cluster("kill 3").code, 0);
    ASSERT_EQ(client("put k w").code, 0);
    EXPECT_EQ(client("get k").out, "w\n");
    EXPECT_TRUE(leads("1") || leads("2"));
}

TEST_F(RealClusterTest, TheFirstStartIsSaidToBeTheFirst) {
    const std::string one = folder_ + "/one.textproto";
    ASSERT_FALSE(write_file(one, "cluster: 12 servers { id: 1 host: \"127.0.0.1\" port: " +
                                     std::to_string(free_ports(1).value().front()) + " }\n"));
    const std::string serve = "serve --id 1 --cluster " + one + " --dir " + folder_ + "/data";
    EXPECT_EQ(wavetank(serve).code, 1);
    EXPECT_THAT(wavetank(serve + " --create --join").err, HasSubstr("exclude each other"));
    for (const char* flag : {" --create", "", " --join"}) {
        const Background server(serve + flag, folder_ + "/serve.log");
        const Ended put = wavetank("client put k v --timeout 60s --cluster " + one);
        EXPECT_EQ(put.code, 0) << flag << put.err;
    }
    const Ended again = wavetank(serve + " --create");
    EXPECT_EQ(again.code, 1);
    EXPECT_THAT(again.err, HasSubstr("it holds a database already: leave out --create"));
}

TEST_F(RealClusterTest, LinksAreCutAndHealed) {
    EXPECT_THAT(cluster("partition 1").err, HasSubstr("start it with --cuttable"));
    start("--cuttable 1 2 3");
    ASSERT_EQ(client("put k v").code, 0);
    const Ended cut = cluster("partition leader");
    ASSERT_EQ(cut.code, 0) << cut.err;
    EXPECT_THAT(cut.out, testing::ContainsRegex("cut: [123] to [123],[123],4 \\(drop\\)\n"));
    EXPECT_THAT(cluster("status").out, HasSubstr(" (drop)\n"));
    // The others elect a leader among themselves. This needs the vote of the new member, because
    // the old server is gone.
    ASSERT_EQ(client("put k w").code, 0);
    EXPECT_EQ(client("get k").out, "w\n");
    EXPECT_EQ(cluster("heal").out, "no link is cut\n");
    // All three servers are separated from each other: nothing can be committed until the links are
    // healed.
    ASSERT_EQ(cluster("partition --how reset 1 2 3").code, 0);
    EXPECT_EQ(
        wavetank("client put k x --timeout 2s --cluster " + folder_ + "/cluster.textproto").code,
        2);
    ASSERT_EQ(cluster("heal").code, 0);
    ASSERT_EQ(client("put k y").code, 0);
    EXPECT_THAT(cluster("partition --one-way --how stall 1 2").out, "cut: 1 to 2 (stall)\n");
    EXPECT_THAT(cluster("partition 1,2 2").err, HasSubstr("server 2 is named twice"));
    EXPECT_THAT(cluster("partition 7").err, HasSubstr("the cluster has no server 7"));
    EXPECT_THAT(cluster("partition --how saw 1").err, HasSubstr("drop, stall or reset"));
}

TEST_F(RealClusterTest, AClusterWithARelayTakesNewServersFromItsFile) {
    start("--cuttable 1 2 3");
    ASSERT_EQ(cluster("stop").code, 0);
    write("cluster.textproto", read("cluster.textproto") +
                                   "servers { id: 5 host: \"127.0.0.1\" role: SPARE port: " +
                                   std::to_string(free_ports(1).value()[0]) + " }\n");
    start("1 2 3 5");
    const Ended added = client("member add 5");
    EXPECT_EQ(added.code, 0) << added.err;
}

TEST_F(RealClusterTest, TortureEndsWithAVerdict) {
    start("1 2 3");
    EXPECT_THAT(wavetank("torture --duration 5s --dir " + folder_).err,
                HasSubstr("runs with links that cannot be cut; stop the cluster"));
    ASSERT_EQ(cluster("stop").code, 0);
    const Ended ended = wavetank("torture --duration 8s --seed 1 --dir " + folder_);
    EXPECT_EQ(ended.code, 0) << ended.err;
    EXPECT_THAT(ended.out, HasSubstr("no acknowledged write is lost, and all servers are equal"));
    EXPECT_THAT(ended.out, testing::ContainsRegex("[1-9][0-9]* (kills|pauses|cuts)"));
    EXPECT_THAT(cluster("status").out, testing::ContainsRegex("\nrelay +not running"));
    EXPECT_EQ(wavetank("run " + folder_ + "/torture.textproto --seed 1").code, 0);
}

TEST_F(RealClusterTest, TortureTakesOverAClusterWithItsIdsAndKeys) {
    write("cluster.textproto",
          std::regex_replace(read("cluster.textproto"), std::regex("id: ([123])"), "id: $010"));
    start("--cuttable");
    for (int run = 0; run < 2; ++run) {
        const Ended ended = wavetank("torture --duration 2s --dir " + folder_);
        EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
        EXPECT_THAT(ended.err, HasSubstr("numbers the servers from 1"));
        EXPECT_THAT(ended.out, testing::Not(HasSubstr("is of another run")));
    }
    EXPECT_THAT(read("torture.textproto"), HasSubstr("voters: [2, 3, 4]"));
}

TEST_F(RealClusterTest, TortureWithDisastersAndSkewedClocks) {
    // libfaketime is loaded before the sanitizer, and blocks an allocator that asks for the time.
    ::setenv("ASAN_OPTIONS", "verify_asan_link_order=0:allocator_release_to_os_interval_ms=-1", 0);
    const std::string file = read("cluster.textproto");
    write("cluster.textproto",
          std::regex_replace(file.substr(0, file.rfind("servers")), std::regex("id: 3"), "id: 7"));
    const std::string torture = "torture --duration 3s --disasters --skew-clocks --dir " + folder_;
    const Ended ended = wavetank(torture);
    EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
    EXPECT_THAT(ended.err, HasSubstr("that server was recovered"));
    EXPECT_THAT(ended.out, HasSubstr("the time of the state has advanced by"));
    EXPECT_THAT(wavetank(torture).err, HasSubstr("needs a new DIR"));
}

// If a server ends and `torture` has not killed it, this is a failure.
TEST_F(RealClusterTest, AServerThatEndsByItselfFailsTheTorture) {
    const pid_t torture =
        start_program("torture --duration 600s --dir " + folder_, folder_ + "/torture.log");
    int status = 0;
    while (::waitpid(torture, &status, WNOHANG) == 0) {
        const pid_t server = std::atoi(read("1.pid").c_str());  // 0: the file is just being written
        if (server > 0 && read("torture.log").find("faults begin") != std::string::npos) {
            ::kill(server, SIGKILL);
        }
        std::this_thread::sleep_for(std::chrono::milliseconds(20));
    }
    EXPECT_TRUE(WIFEXITED(status) && WEXITSTATUS(status) == 1);
    EXPECT_THAT(read("torture.log"), HasSubstr("server 1 has ended by itself"));
    EXPECT_THAT(read("torture.log"), HasSubstr("the end of its log"));
}

TEST_F(RealClusterTest, AnInterruptedTortureEndsWhatItHasStarted) {
    const pid_t torture =
        start_program("torture --duration 600s --dir " + folder_, folder_ + "/torture.log");
    int status = 0;
    bool interrupted = false;
    while (::waitpid(torture, &status, WNOHANG) == 0) {
        if (!interrupted && read("torture.log").find("faults begin") != std::string::npos) {
            interrupted = true;
            EXPECT_THAT(wavetank("torture --dir " + folder_).err, HasSubstr("another torture"));
            ::kill(torture, SIGINT);
        }
        std::this_thread::sleep_for(std::chrono::milliseconds(20));
    }
    EXPECT_TRUE(WIFEXITED(status) && WEXITSTATUS(status) == 128 + SIGINT) << read("torture.log");
    EXPECT_THAT(read("torture.log"), HasSubstr("interrupted: no verdict"));
    const std::string left = cluster("status").out;
    EXPECT_THAT(left, testing::ContainsRegex("\nrelay +not running"));
    EXPECT_THAT(left, testing::Not(testing::ContainsRegex("\n[0-9]+ +[0-9]+ +http"))) << left;
}

TEST_F(RealClusterTest, AClosedTerminalEndsTheTorture) {
    std::signal(SIGHUP, SIG_DFL);  // the tests may run under nohup
    const pid_t torture =
        start_program("torture --duration 600s --dir " + folder_, folder_ + "/torture.log");
    int status = 0;
    while (read("torture.log").find("faults begin") == std::string::npos) {
        ASSERT_EQ(::waitpid(torture, &status, WNOHANG), 0) << read("torture.log");
        std::this_thread::sleep_for(std::chrono::milliseconds(20));
    }
    // Both the shell and the kernel send it.
    while (::waitpid(torture, &status, WNOHANG) == 0) {
        ::kill(torture, SIGHUP);
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
    EXPECT_THAT(read("torture.log"), HasSubstr("the servers that it started are stopped"));
}

TEST_F(RealClusterTest, AnInterruptedBenchRemovesItsData) {
    const std::string data = folder_ + "/data";
    std::filesystem::create_directory(data);
    const pid_t bench = start_program(
        "bench cluster --duration 1h --dir " + data + " --results " + folder_ + "/b.sqlite",
        folder_ + "/bench.log");
    int status = 0;
    while (::waitpid(bench, &status, WNOHANG) == 0) {
        if (read("bench.log").find("results go to") != std::string::npos) ::kill(bench, SIGINT);
        std::this_thread::sleep_for(std::chrono::milliseconds(200));
    }
    EXPECT_TRUE(WIFEXITED(status) && WEXITSTATUS(status) == 128 + SIGINT) << read("bench.log");
    EXPECT_TRUE(std::filesystem::is_empty(data));
    EXPECT_THAT(read("bench.log"), HasSubstr("prints what was measured"));
}

TEST_F(RealClusterTest, ThroughputOfAClusterThatRunsIsMeasured) {
    const std::string bench = "bench cluster --cluster " + folder_ +
                              "/cluster.textproto --warmup-duration 10ms --payload 4 "
                              "--repeats 1 --format csv --results " +
                              folder_;
    const Ended nobody = wavetank(bench + "/none.sqlite --duration 100ms --concurrency 1");
    EXPECT_EQ(nobody.code, 1);
    EXPECT_THAT(nobody.out, HasSubstr("is there a leader?"));
    start("1 2 3");
    const Ended measured = wavetank(bench + "/some.sqlite --messages 20 --concurrency 1,8");
    EXPECT_EQ(measured.code, 0) << measured.err;
    // Three servers: the fourth one in the file is a spare.
    EXPECT_THAT(measured.out, HasSubstr("wavetank,3,4,1,0,"));
    EXPECT_THAT(measured.out, HasSubstr("wavetank,3,4,8,0,"));
    EXPECT_THAT(measured.err, HasSubstr("results go to " + folder_ + "/some.sqlite"));
    EXPECT_EQ(wavetank("bench show --format csv " + folder_ + "/some.sqlite").out, measured.out);
    EXPECT_EQ(client("put k v").code, 0) << "the cluster was not stopped";
    const Ended at_rate = wavetank(bench + "/rate.sqlite --duration 1s --concurrency 8 --rate 200");
    // All were sent and answered, but on a busy machine some too late to count.
    EXPECT_THAT(at_rate.out, ContainsRegex("wavetank,3,4,8,200,1,[0-9]+,0,0,"));
}

TEST_F(RealClusterTest, AGatewayNeedsAPortOfItsOwn) {
    const std::string port = std::to_string(free_ports(1).value()[0]);
    ASSERT_FALSE(write_file(folder_ + "/cluster.textproto",
                            "cluster: 1 servers { id: 1 host: \"127.0.0.1\" port: " + port +
                                " http_port: " + port + " }"));
    EXPECT_THAT(
        wavetank("serve --id 1 --dir " + folder_ + "/1 --cluster " + folder_ + "/cluster.textproto")
            .err,
        HasSubstr("http_port is that of the server itself"));
    const std::vector<uint16_t> ports = free_ports(2).value();
    ASSERT_FALSE(write_file(
        folder_ + "/cluster.textproto",
        "cluster: 1 servers { id: 1 host: \"127.0.0.1\" port: " + std::to_string(ports[0]) +
            " http_port: " + std::to_string(ports[1]) + " }"));
    start("1");
    const std::string url = "http://127.0.0.1:" + std::to_string(ports[1]);
    EXPECT_THAT(cluster("status").out, HasSubstr(url));
    EXPECT_THAT(read("1.log"), HasSubstr("its HTTP gateway is at " + url));
    // Another cluster, but the same HTTP port.
    ASSERT_FALSE(write_file(folder_ + "/other.textproto",
                            "cluster: 2 servers { id: 1 host: \"127.0.0.1\" port: " + port +
                                " http_port: " + std::to_string(ports[1]) + " }"));
    const Ended second = wavetank("serve --id 1 --create --dir " + folder_ + "/other --cluster " +
                                  folder_ + "/other.textproto");
    EXPECT_EQ(second.code, 64);
    EXPECT_THAT(second.err, HasSubstr("cannot listen at 127.0.0.1:" + std::to_string(ports[1])));
}

TEST_F(RealClusterTest, AServerThatCannotServeSaysWhy) {
    EXPECT_THAT(wavetank("serve --id 9 --dir x --cluster " + folder_ + "/cluster.textproto").err,
                HasSubstr("the cluster has no server 9"));
    EXPECT_THAT(wavetank("serve --id 1").err, HasSubstr("--cluster is missing"));
    ASSERT_FALSE(write_file(folder_ + "/open.textproto",
                            "cluster: 1 servers { id: 1 host: \"0.0.0.0\" port: 1 }"));
    EXPECT_THAT(
        wavetank("serve --id 1 --dir " + folder_ + "/x --cluster " + folder_ + "/open.textproto")
            .err,
        HasSubstr("give --tls DIR, or --insecure if that is what you want"));
    start("1 2 3");
    const Ended second = wavetank("serve --id 1 --create --dir " + folder_ + "/other --cluster " +
                                  folder_ + "/cluster.textproto");
    EXPECT_EQ(second.code, 64);
    EXPECT_THAT(second.err, HasSubstr("cannot listen at 127.0.0.1:"));
}

}  // namespace
}  // namespace wavetank
