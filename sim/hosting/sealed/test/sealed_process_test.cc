// A program does in a sealed process what it does on Linux, and does it again with the same seed.
#include "sim/hosting/sealed/sealed_process.h"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <sched.h>

#include <filesystem>
#include <fstream>
#include <set>

#include "core/process/temporary_folder.h"
#include "sim/hosting/sealed/test/node_for_tests.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

constexpr const char* kSucceeds = "exits with status 0";

void write_script(const std::string& path, const std::string& text) {
    std::ofstream(path) << text;
    std::filesystem::permissions(path, std::filesystem::perms::owner_all);
}

std::string chance_of(uint64_t seed) {
    NodeForTests node;
    EXPECT_EQ(node.run({.words = {"probe", "chance"}, .seed = seed}), kSucceeds);
    return node.output;
}

TEST(SealedProcess, RepeatsItsThreadsAddressesAndChanceOnEachCore) {
    const std::string first = chance_of(1);
    cpu_set_t all;
    ASSERT_EQ(::sched_getaffinity(0, sizeof all, &all), 0);
    for (std::size_t core = 0; core < CPU_SETSIZE; ++core) {
        if (!CPU_ISSET(core, &all)) continue;
        cpu_set_t one;
        CPU_ZERO(&one);
        CPU_SET(core, &one);
        ::sched_setaffinity(0, sizeof one, &one);
        EXPECT_EQ(chance_of(1), first);
    }
    ::sched_setaffinity(0, sizeof all, &all);
}

TEST(SealedProcess, SwitchesThreadsByTheSeed) {
    std::set<std::string> orders;
    for (uint64_t seed = 1; seed <= 5; ++seed) orders.insert(chance_of(seed).substr(0, 60));
    EXPECT_GE(orders.size(), 4);
}

TEST(SealedProcess, HasTheTimeoutsSignalsAndNamesOfLinux) {
    for (const char* job : {"time_out", "signals", "names"}) {
        NodeForTests node;
        EXPECT_EQ(node.run({{"probe", job}}), kSucceeds) << job << ": " << node.errors;
    }
}

TEST(SealedProcess, ReportsTheSignalThatEndsIt) {
    EXPECT_EQ(NodeForTests().run({{"probe", "abort"}}), "is ended by SIGABRT");
    EXPECT_EQ(NodeForTests().run({{"probe", "sigpipe", "default"}}), "is ended by SIGPIPE");
    EXPECT_EQ(NodeForTests().run({{"probe", "sigpipe", "ignored"}}), kSucceeds);
    EXPECT_EQ(NodeForTests().run({{"probe", "sigpipe", "flag"}}), kSucceeds);
}

TEST(SealedProcess, NamesABusyLoop) {
    NodeForTests node;
    const SealedProcess& process =
        node.start({.words = {"probe", "spin"}, .busy_limit = milliseconds(50)});
    node.run_for(seconds(1));
    ASSERT_TRUE(process.end());
    EXPECT_EQ(process.end()->kind, SealedEnd::Kind::BusyLoop);
}

TEST(SealedProcess, RepeatsASpinningThreadAndARandomDevice) {
    for (const char* job : {"spin", "random_device"}) {
        std::set<std::string> outputs;
        for (int i = 0; i < 3; ++i) {
            NodeForTests node;
            EXPECT_EQ(node.run({{"probe", job, "without counting"}}), kSucceeds) << node.errors;
            outputs.insert(node.output);
        }
        EXPECT_EQ(outputs.size(), 1) << job;
    }
}

TEST(SealedProcess, LetsTimePassInALoopThatPolls) {
    EXPECT_EQ(NodeForTests().run({{"probe", "poll_time"}}), "is ended by SIGALRM");
}

TEST(SealedProcess, SeesAStepOfTheWallClock) {
    NodeForTests node;
    const SealedProcess& process = node.start({{"probe", "wall"}});
    node.run_for(milliseconds(100));
    ASSERT_FALSE(process.end());
    node.machine.step = seconds(4000);
    node.run_for(milliseconds(100));
    ASSERT_TRUE(process.end());
    EXPECT_EQ(process.end()->deed, kSucceeds) << node.errors;
}

TEST(SealedProcess, SharesItsNodeWithAnotherAndHasAChannel) {
    NodeForTests node;
    const SealedProcess& server = node.start({{"probe", "echo"}});
    node.run_for(milliseconds(100));
    SealedProcess& client = node.start({.words = {"probe", "relay"}, .has_input = true});
    std::string lines;
    for (int i = 0; i < 10'000; ++i) lines += "line " + std::to_string(i) + "\n";
    client.write_input(lines);
    node.run_for(seconds(10));
    EXPECT_TRUE(node.output == lines) << node.errors;
    client.kill();
    node.run_for(seconds(1));
    ASSERT_TRUE(server.end());
    EXPECT_EQ(server.end()->deed, kSucceeds);
}

TEST(SealedProcess, StoresAMappedFileAtMsync) {
    NodeForTests node;
    ASSERT_EQ(node.run({{"probe", "map"}}), kSucceeds) << node.errors;
    node.machine.restart();
    char bytes[5] = {};
    const long file = node.machine(SYS_openat, AT_FDCWD, "/data/mapped", O_RDONLY);
    node.machine(SYS_pread64, file, &bytes[0], 4, 4096);
    EXPECT_STREQ(bytes, "kept");
}

TEST(SealedProcess, RunsAStartScriptThatEndsInExec) {
    const TemporaryFolder folder = TemporaryFolder::make("sealed").value();
    for (const std::string shell : {"/bin/sh", "/bin/bash -e", "/usr/bin/env bash"}) {
        write_script(folder.path_of("start"), "#!" + shell + R"(
            cd /tmp
            echo "$1" >note
            echo "$0" >/dev/stderr
            exec 7<note
            exec env PATH=/data:/bin sh -c 'cd /; exec cat - /tmp/note <&7'
        )");
        NodeForTests node({{folder.path(), "/scripts"}});
        EXPECT_EQ(node.run({{"/scripts/start", "a word"}}), kSucceeds) << shell << node.errors;
        EXPECT_EQ(node.output, "a word\na word\n");
        EXPECT_EQ(node.errors, "/scripts/start\n");
    }
}

TEST(SealedProcess, SaysWhyAProgramCannotStart) {
    const TemporaryFolder folder = TemporaryFolder::make("sealed").value();
    write_script(folder.path_of("text"), "no program");
    write_script(folder.path_of("loop"), "#!/scripts/loop");
    std::ofstream(folder.path_of("plain")) << "#!/bin/sh";
    for (const auto& [program, reason] : {std::pair{"/scripts/text", "neither an executable"},
                                          {"/scripts/loop", "too many scripts"},
                                          {"/scripts/plain", "is not executable"},
                                          {"/scripts/none", "does not exist"},
                                          {"none", "PATH"}}) {
        NodeForTests node({{folder.path(), "/scripts"}});
        const auto process = SealedProcess::start(node, node.files, {{program}});
        ASSERT_FALSE(process.ok());
        EXPECT_THAT(process.error().message, HasSubstr(reason));
    }
}

TEST(RealFiles, HaveDigestsOfWhatWasRead) {
    const TemporaryFolder folder = TemporaryFolder::make("sealed").value();
    std::ofstream(folder.path_of("unread")) << "x";
    std::filesystem::create_symlink(folder.path_of("settings"), folder.path_of("link"));
    const auto digests_with = [&](const std::string& text) {
        std::ofstream(folder.path_of("settings")) << text;
        NodeForTests node({{folder.path(), "/project"}});
        EXPECT_EQ(node.run({{"cat", "/project/link"}}), kSucceeds);
        EXPECT_EQ(node.output, text + "\n");
        return node.files.digests();
    };
    const auto first = digests_with("one");
    EXPECT_FALSE(first.contains("/project/unread"));
    EXPECT_NE(digests_with("other").at("/project/settings"), first.at("/project/settings"));
    EXPECT_EQ(digests_with("one"), first);
}

TEST(RealFiles, AreListedInOrderWithoutThoseLeftOut) {
    const TemporaryFolder folder = TemporaryFolder::make("sealed").value();
    for (const char* name : {"c", "a", "failures", "b"}) std::ofstream(folder.path_of(name)) << "x";
    NodeForTests node({{folder.path(), "/project"}, {"", "/project/failures"}});
    EXPECT_EQ(node.run({{"ls", "-U", "/project"}}), kSucceeds) << node.errors;
    EXPECT_EQ(node.output, "a\nb\nc\n");
    EXPECT_TRUE(node.files.digests().contains("/project"));
}

}  // namespace
}  // namespace wavetank
