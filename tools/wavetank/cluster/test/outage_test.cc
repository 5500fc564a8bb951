// Real servers while things around them fail: the log's reader, the cluster's file, the server's
// own process.
#include <fcntl.h>
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <array>

#include "core/process/test/eventually.h"
#include "core/tcp/sockets/listener.h"
#include "tools/wavetank/test/program_folder.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

class OutageTest : public ProgramFolder {
 protected:
    void describe(uint32_t servers, const std::string& more = "") const {
        std::string file = "cluster: 7\n" + more;
        std::vector<Listener> taken;
        for (uint32_t id = 1; id <= servers; ++id) {
            taken.push_back(Listener::open({"127.0.0.1", 0}).value());
            file += fmt::format("servers {{ id: {} host: \"127.0.0.1\" port: {} }}\n", id,
                                taken.back().port());
        }
        write("cluster.textproto", file);
    }
    Ended cluster(const std::string& words) const {
        return wavetank("cluster " + words + " --timeout 60s --dir " + folder_);
    }
    Ended client(const std::string& words) const {
        return wavetank("client --timeout 60s --cluster " + folder_ + " " + words);
    }
    std::string serve() const {
        return fmt::format("serve --id 1 --create --cluster {0} --dir {0}/1", folder_);
    }
    // Zero until the file has a whole line.
    pid_t pid_in(const std::string& file) const {
        const std::string text = read(file);
        return text.ends_with('\n') ? std::stoi(text) : 0;
    }
    // Returns the reading end of a pipe with the name "log".
    int open_log_pipe() const {
        const std::string path = folder_ + "/log";
        CHECK(::mkfifo(path.c_str(), 0600) == 0);
        return ::open(path.c_str(), O_RDWR | O_NONBLOCK | O_CLOEXEC);
    }
};

TEST_F(OutageTest, LogsOutlastTheServerAndRemoveLeavesThisMachineAlone) {
    describe(1);
    ASSERT_EQ(cluster("start").code, 0);
    ASSERT_EQ(cluster("kill").code, 0);
    EXPECT_EQ(cluster("remove").code, 64);
    EXPECT_THAT(read("1.log"), HasSubstr("leads term"));
    EXPECT_EQ(cluster("logs 1").out, read("1.log"));
}

TEST_F(OutageTest, AServerOutlivesTheReaderOfItsLog) {
    describe(1);
    const int reader = open_log_pipe();
    const Background server(serve(), folder_ + "/log");
    EXPECT_EQ(client("put a 1").code, 0);
    ::close(reader);
    // Its stop writes to the log, and must end with code 0.
}

TEST_F(OutageTest, AServerDoesNotWaitForTheReaderOfItsLog) {
    describe(1);
    const int reader = open_log_pipe();
    std::array<char, 4096> page{};
    while (::write(reader, page.data(), page.size()) > 0) {
    }
    {
        const Background server(serve(), folder_ + "/log");
        EXPECT_EQ(client("put a 1").code, 0);
        while (::read(reader, page.data(), page.size()) > 0 && page[0] == 0) {
        }
    }
    // The server may have written as soon as there was room.
    std::string lines(page.data());
    page = {};
    if (::read(reader, page.data(), page.size() - 1) > 0) lines += page.data();
    EXPECT_THAT(lines, HasSubstr("lines could not be written"));
    ::close(reader);
}

TEST_F(OutageTest, TheCommandEndsWhileItsServerAndItsGuardAreFrozen) {
    describe(1);
    const std::string job = fmt::format(
        "cd {}; grep SigIgn /proc/$$/status >ignored; echo $$ >job; exec sleep 1000", folder_);
    ASSERT_EQ(cluster("start --while-leading '" + job + "'").code, 0);
    ASSERT_TRUE(eventually([&] { return pid_in("job") != 0; }));
    ASSERT_EQ(cluster("pause").code, 0);
    const pid_t first = pid_in("job");
    const std::string threads = fmt::format("/proc/{}/task", pid_in("1.pid"));
    for (const auto& thread : std::filesystem::directory_iterator(threads)) {
        std::ifstream children(thread.path() / "children");
        for (pid_t child = 0; children >> child;) {
            if (child != first) ::kill(child, SIGSTOP);
        }
    }
    EXPECT_TRUE(eventually([&] { return !process_runs(first); }));
    ASSERT_EQ(cluster("resume").code, 0);
    std::string ignored;
    ASSERT_TRUE(eventually([&] {
        const pid_t next = pid_in("job");
        ignored = read("ignored");
        return next != 0 && next != first && ignored.ends_with('\n');
    }));
    EXPECT_EQ(std::stoull(ignored.substr(ignored.find('\t')), nullptr, 16) >> (SIGPIPE - 1) & 1,
              0U);
}

TEST_F(OutageTest, UnusableFilesDoNotBlockTheWayOut) {
    describe(3);
    ASSERT_EQ(cluster("start").code, 0);
    ASSERT_EQ(cluster("pause 3").code, 0);
    const std::string good = read("cluster.textproto");
    const auto expect_end = [&](const std::string& verb, int id, const char* warning) {
        const Ended ended = cluster(fmt::format("{} {}", verb, id));
        EXPECT_EQ(ended.code, 0);
        EXPECT_THAT(ended.err, HasSubstr(warning));
        EXPECT_FALSE(process_runs(pid_in(fmt::format("{}.pid", id))));
    };
    write("cluster.textproto", good + "servers { id: 4 prot: 1 }");
    EXPECT_EQ(cluster("resume").code, 0);
    EXPECT_THAT(cluster("kill leader").err, HasSubstr("give a server's id"));
    expect_end("stop", 1, "prot");
    write("cluster.textproto", good + "tls: \"lost\"");
    expect_end("kill", 2, "ca.pem");
    std::filesystem::remove(folder_ + "/cluster.textproto");
    EXPECT_TRUE(process_runs(pid_in("3.pid")));
    EXPECT_EQ(cluster("stop").code, 0);
    EXPECT_FALSE(process_runs(pid_in("3.pid")));
    EXPECT_EQ(wavetank("cluster stop --dir " + folder_ + "/typo").code, 64);
}

TEST_F(OutageTest, Ipv6AddressesArePrintedInBrackets) {
    write("cluster.textproto", "cluster: 7 servers { id: 1 host: \"::1\" port: 1 }");
    EXPECT_THAT(cluster("status").out, HasSubstr("[::1]:1"));
}

}  // namespace
}  // namespace wavetank
