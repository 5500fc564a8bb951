// Operating a cluster: hosts move, ports are in use, addresses differ inside and outside of a host,
// processes are killed and restarted at once, disks are full. Each command is from
// docs/real-hosts.md, or is what a service manager would do.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <memory>
#include <regex>
#include <set>
#include <thread>

#include "core/tcp/sockets/listener.h"
#include "tools/cluster/ports.h"
#include "tools/wavetank/test/program_folder.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

class OperationsTest : public ProgramFolder {
 protected:
    // The file of a cluster whose servers use these ports on the loopback address.
    static std::string file_of(const std::vector<uint16_t>& ports, const std::string& more = "") {
        std::string file = "cluster: 4711\n";
        for (std::size_t i = 0; i < ports.size(); ++i) {
            file += "servers { id: " + std::to_string(i + 1) +
                    " host: \"127.0.0.1\" port: " + std::to_string(ports[i]) + " }\n";
        }
        return file + more;
    }
    static std::vector<uint16_t> ports(std::size_t count) { return free_ports(count).value(); }
    std::string serve(uint32_t id, const std::string& file) const {
        const std::string name = std::to_string(id);
        return "serve --id " + name + " --dir " + folder_ + "/" + name + " --cluster " + folder_ +
               "/" + file;
    }
    void start(uint32_t id, const std::string& file, const std::string& flags = "") {
        running_[id] = std::make_unique<Background>(serve(id, file) + flags,
                                                    folder_ + "/" + std::to_string(id) + ".log");
    }
    void stop(uint32_t id) { running_.erase(id); }
    Ended client(const std::string& words, const std::string& file) const {
        return wavetank("client --timeout 60s --cluster " + folder_ + "/" + file + " " + words);
    }
    // Waits until the condition is true. False if it is not after a very long time.
    template <typename Condition>
    static bool await(Condition condition) {
        for (int i = 0; i < 6000; ++i) {
            if (condition()) return true;
            std::this_thread::sleep_for(std::chrono::milliseconds(10));
        }
        return false;
    }
    // Checks the output of `status`, as an operator would: every server answers, and all have
    // committed the same entries.
    bool all_have_caught_up(const std::string& file) const {
        const std::string status = client("status", file).out;
        std::set<std::string> committed;
        const std::regex pattern("[.][.][0-9]+ +([0-9]+) ");
        for (std::sregex_iterator at(status.begin(), status.end(), pattern), end; at != end; ++at) {
            committed.insert(at->str(1));
        }
        return committed.size() == 1 && status.find("no answer") == std::string::npos;
    }

    std::map<uint32_t, std::unique_ptr<Background>> running_;
};

// The hosts get the new file one after the other, and a majority is always running.
TEST_F(OperationsTest, AHostMovesWhileTheClusterGoesOn) {
    std::vector<uint16_t> at = ports(4);
    const uint16_t later = at.back();
    at.pop_back();
    const std::string before = file_of(at);
    at[2] = later;
    const std::string after = file_of(at);
    for (const char* file : {"f1", "f2", "f3"}) write(file, before);
    write("admin", after);
    for (const uint32_t id : {1U, 2U, 3U}) start(id, "f" + std::to_string(id), " --create");
    ASSERT_EQ(client("put a 1", "f1").code, 0);
    stop(3);
    write("f3", after);
    start(3, "f3");
    ASSERT_TRUE(await([&] { return all_have_caught_up("admin"); }));
    for (const uint32_t next : {1U, 2U}) {
        stop(next);
        // Two servers are running, and one of them may still use the old address of server 3.
        const std::string value = std::to_string(next);
        ASSERT_EQ(client("put b " + value, "admin").code, 0);
        write("f" + value, after);
        start(next, "f" + value);
        ASSERT_TRUE(await([&] { return all_have_caught_up("admin"); }));
    }
    EXPECT_EQ(client("get b", "admin").out, "2\n");
}

TEST_F(OperationsTest, AServerIsAddedWithoutRestartingTheOthers) {
    const std::vector<uint16_t> at = ports(5);
    const std::string three = file_of({at[0], at[1], at[2]});
    write("cluster.textproto", three);
    const std::string cluster = " --timeout 60s --dir " + folder_;
    ASSERT_EQ(wavetank("cluster start" + cluster).code, 0);
    ASSERT_EQ(client("put k v", "cluster.textproto").code, 0);

    // A file with an error changes nothing.
    write("cluster.textproto", "cluster: 4712 servers { id: 1 host: \"127.0.0.1\" port: 1 }");
    ASSERT_EQ(wavetank("cluster reload 1" + cluster).code, 0);
    EXPECT_TRUE(
        await([&] { return read("1.log").find("and nothing changes") != std::string::npos; }));

    write("cluster.textproto", three + "servers { id: 4 host: \"127.0.0.1\" port: " +
                                   std::to_string(at[3]) + " role: SPARE }\n");
    ASSERT_EQ(wavetank("cluster reload 1 2 3" + cluster).code, 0);
    for (const char* log : {"1.log", "2.log", "3.log"}) {
        EXPECT_TRUE(await([&] {
            return read(log).find("server 4 is new, at 127.0.0.1:" + std::to_string(at[3])) !=
                   std::string::npos;
        }));
    }
    ASSERT_EQ(wavetank("cluster start 4" + cluster).code, 0);
    const Ended added = client("member add 4", "cluster.textproto");
    ASSERT_EQ(added.code, 0) << added.err;
    EXPECT_THAT(client("member list", "cluster.textproto").out, HasSubstr("   4  voter"));
}

// The address in the file belongs to a NAT or a port mapping, and the host itself does not have it.
TEST_F(OperationsTest, AServerListensWhereItIsTold) {
    const std::vector<uint16_t> at = ports(2);
    const std::string port = std::to_string(at[0]);
    write("cluster", "cluster: 5 servers { id: 1 host: \"192.0.2.1\" port: " + port + " }");
    write("here", "cluster: 5 servers { id: 1 host: \"127.0.0.1\" port: " + port + " }");
    const Ended refused = wavetank(serve(1, "cluster") + " --create --insecure");
    EXPECT_EQ(refused.code, 64);
    EXPECT_THAT(refused.err, HasSubstr("cannot listen at 192.0.2.1:" + port));
    start(1, "cluster",
          " --create --listen 127.0.0.1 --http-listen 127.0.0.1:" + std::to_string(at[1]));
    ASSERT_EQ(client("put k v", "here").code, 0) << read("1.log");
    EXPECT_THAT(read("1.log"),
                HasSubstr("gateway is at http://127.0.0.1:" + std::to_string(at[1])));
    EXPECT_THAT(read("1.log"), HasSubstr("listens at 127.0.0.1:" + port));
    stop(1);
    EXPECT_THAT(wavetank(serve(1, "cluster") + " --listen 0.0.0.0").err,
                HasSubstr("give --tls DIR, or --insecure"));
    EXPECT_THAT(wavetank(serve(1, "cluster") + " --listen 127.0.0.1 --http-listen 0.0.0.0:1").err,
                HasSubstr("the HTTP gateway would listen at 0.0.0.0"));
    EXPECT_THAT(wavetank(serve(1, "cluster") + " --listen 127.0.0.1:x").err,
                HasSubstr("\"127.0.0.1:x\" is not an address"));
}

TEST_F(OperationsTest, AFirstStartThatWasRefusedCanBeRepeated) {
    auto taken = std::make_unique<Listener>(Listener::open({"127.0.0.1", 0}).value());
    const std::string port = std::to_string(taken->port());
    const std::string server = "cluster: 5 servers { id: 1 host: \"127.0.0.1\" port: ";
    write("by-port", server + port + " }");
    write("by-http-port", server + std::to_string(ports(1)[0]) + " http_port: " + port + " }");
    write("by-name", "cluster: 5 servers { id: 1 host: \"no..name\" port: 7001 }");
    write("by-certificate", server + port + " } tls: \"none\"");
    for (const char* file : {"by-port", "by-http-port", "by-name", "by-certificate"}) {
        EXPECT_EQ(wavetank(serve(1, file) + " --create --insecure").code, 64) << file;
        EXPECT_FALSE(std::filesystem::exists(folder_ + "/1")) << file;
    }
    taken.reset();
    start(1, "by-port", " --create");
    EXPECT_EQ(client("put k v", "by-port").code, 0);
}

TEST_F(OperationsTest, AKilledClusterStartsAgainAtOnce) {
    write("cluster.textproto", file_of(ports(3)));
    const std::string cluster = " --timeout 60s --dir " + folder_;
    for (int i = 0; i < 10; ++i) {
        const Ended started = wavetank("cluster start" + cluster);
        ASSERT_EQ(started.code, 0) << started.err;
        ASSERT_EQ(wavetank("cluster kill" + cluster).code, 0);
    }
}

TEST_F(OperationsTest, ATakenPortIsToldAndTheOthersRunOn) {
    const std::string cluster = " --timeout 60s --dir " + folder_;
    auto taken = std::make_unique<Listener>(Listener::open({"127.0.0.1", 0}).value());
    const std::string port = std::to_string(taken->port());
    // The new cluster is not created, so the command can be repeated with another port.
    const Ended refused = wavetank("cluster start --port " + port + cluster);
    EXPECT_EQ(refused.code, 64);
    EXPECT_THAT(refused.err, HasSubstr("cannot listen at 127.0.0.1:" + port));
    EXPECT_FALSE(std::filesystem::exists(folder_ + "/cluster.textproto"));

    const std::vector<uint16_t> free = ports(2);
    write("cluster.textproto", file_of({free[0], taken->port(), free[1]}));
    const Ended started = wavetank("cluster start" + cluster);
    EXPECT_EQ(started.code, 1);
    EXPECT_THAT(started.err, HasSubstr("cannot listen at 127.0.0.1:" + port));
    EXPECT_THAT(started.err, HasSubstr("these servers run on: 1, 3; to end them: "));
    EXPECT_EQ(client("put k v", "cluster.textproto").code, 0);
    EXPECT_THAT(wavetank("cluster start --port 7001" + cluster).err,
                HasSubstr("are for a new one"));
    taken.reset();
    EXPECT_EQ(wavetank("cluster start" + cluster).code, 0);
}

// If a server were replaced because its disk is full, its data would be lost.
TEST_F(OperationsTest, AFullDiskIsNoReasonToReplaceTheServer) {
    write("one", file_of(ports(1)));
    start(1, "one", " --create");
    ASSERT_EQ(client("put k v", "one").code, 0);
    stop(1);
    // No file can grow beyond 36 KiB: SQLite's shared memory fits, but another transaction does
    // not.
    const Ended full =
        run("ulimit -f 72; trap '' XFSZ; exec " + std::string(WAVETANK_STUB), serve(1, "one"));
    EXPECT_EQ(full.code, 1) << full.err;
    EXPECT_THAT(full.err, HasSubstr("keep the server's directory"));
    EXPECT_THAT(full.err, testing::Not(HasSubstr("Replace")));
    start(1, "one");
    EXPECT_EQ(client("get k", "one").out, "v\n");
}

TEST_F(OperationsTest, AServerThatIsNotInTheFileAnyMoreCanBeEnded) {
    const std::vector<uint16_t> at = ports(3);
    write("cluster.textproto", file_of(at));
    const std::string cluster = " --timeout 60s --dir " + folder_;
    ASSERT_EQ(wavetank("cluster start" + cluster).code, 0);
    write("cluster.textproto", file_of({at[0], at[1]}));
    ASSERT_EQ(wavetank("cluster reload" + cluster).code, 0);
    EXPECT_TRUE(await(
        [&] { return read("1.log").find("server 3 is not there any more") != std::string::npos; }));
    EXPECT_THAT(wavetank("cluster status" + cluster).out,
                HasSubstr("is no longer in the cluster's file"));
    ASSERT_EQ(wavetank("cluster stop" + cluster).code, 0);
    EXPECT_THAT(read("3.log"), HasSubstr("stopped after"));
    EXPECT_THAT(wavetank("cluster status" + cluster).out,
                testing::Not(HasSubstr("is no longer in the cluster's file")));
}

TEST_F(OperationsTest, AServerThatRunsElsewhereIsNotStarted) {
    std::vector<uint16_t> at = ports(4);
    write("cluster.textproto", file_of({at[0], at[1], at[2]}));
    const std::string cluster = "cluster start --dir " + folder_;
    ASSERT_EQ(wavetank(cluster + " --timeout 60s").code, 0);
    write("cluster.textproto", file_of({at[0], at[1], at[3]}));
    const Ended again = wavetank(cluster + " --timeout 1s");
    EXPECT_EQ(again.code, 1);
    EXPECT_THAT(again.err, HasSubstr("server 3 runs, but does not answer at 127.0.0.1:" +
                                     std::to_string(at[3])));
}

TEST_F(OperationsTest, OutputThatCannotBeWrittenIsNoSuccess) {
    write("cluster.textproto", file_of(ports(1)));
    ASSERT_EQ(wavetank("cluster start --timeout 60s --dir " + folder_).code, 0);
    ASSERT_EQ(client("put k v", "cluster.textproto").code, 0);
    const std::string cluster = " --cluster " + folder_ + "/cluster.textproto";
    for (const std::string& words :
         {std::string("--version"), std::string("--help"), "client get k" + cluster,
          "client status" + cluster, "inspect " + folder_ + "/1",
          "cluster status --dir " + folder_}) {
        const std::string command = std::string(WAVETANK_STUB) + " " + words;
        int status = std::system((command + " >/dev/full 2>" + folder_ + "/stderr").c_str());
        EXPECT_EQ(WEXITSTATUS(status), 74) << words;
        EXPECT_THAT(read("stderr"), HasSubstr("the output could not be written")) << words;
        status = std::system(("bash -c '" + command + " | true' 2>" + folder_ + "/stderr").c_str());
        EXPECT_EQ(read("stderr"), "") << words;
    }
}

}  // namespace
}  // namespace wavetank
