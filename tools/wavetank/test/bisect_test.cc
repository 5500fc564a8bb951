// `bisect` in a small git repository, whose commits "build" a program or a library by copying it.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tools/wavetank/test/program_folder.h"

namespace wavetank {
namespace {

using testing::HasSubstr;
using testing::Not;

class BisectTest : public ProgramFolder {
 protected:
    BisectTest() {
        write("calm.textproto", "story: \"Nothing happens.\" duration: \"1s\"");
        EXPECT_EQ(in_folder("git", "init -q").code, 0);
    }
    Ended in_folder(const std::string& program, const std::string& arguments) const {
        return run("cd " + folder_ + " && " + program, arguments);
    }
    // A commit with this title and tag, whose build script has this text.
    void commit(const std::string& title, const std::string& build) const {
        write("build.sh", "# " + title + "\n" + build + "\n");
        const std::string git = "git -c user.name=a -c user.email=a@b -c commit.gpgsign=false ";
        EXPECT_EQ(
            in_folder("git add build.sh && " + git + "commit -q -m " + title + " && git tag", title)
                .code,
            0);
    }
    // A build of a program that ends with this code.
    static std::string ends_with(int code) {
        return "printf '#!/bin/sh\\nexit " + std::to_string(code) + "' >program; chmod +x program";
    }
    Ended bisect(const std::string& commits) const {
        return in_folder(
            WAVETANK_PROGRAM,
            "bisect " + commits + " 1 calm.textproto --build 'sh build.sh' --program program");
    }
};

TEST_F(BisectTest, NamesTheFirstBadCommitBehindOneThatCannotBeBuilt) {
    commit("first", ends_with(0));
    commit("second", ends_with(0));
    commit("unbuildable", "false");
    commit("fourth", ends_with(0));
    commit("culprit", ends_with(1));
    commit("last", ends_with(1));
    const Ended found = bisect("first last");
    EXPECT_EQ(found.code, 0) << found.err;
    EXPECT_THAT(found.out, HasSubstr(" culprit\n"));
    EXPECT_THAT(read("build.sh"), HasSubstr("# last")) << "the working folder stays as it is";
}

TEST_F(BisectTest, DoesNotGuessBetweenCommitsWithoutAVerdict) {
    commit("first", ends_with(0));
    commit("unknown", ends_with(2));
    commit("last", ends_with(1));
    const Ended found = bisect("first last");
    EXPECT_EQ(found.code, 2) << found.err;
    EXPECT_THAT(found.out, HasSubstr("one of 2 commits"));
    EXPECT_THAT(found.out, Not(HasSubstr(" first\n")));
}

TEST_F(BisectTest, BuildsWithSubmodules) {
    const std::string git = "git -c user.name=a -c user.email=a@b -c commit.gpgsign=false ";
    ASSERT_EQ(
        in_folder("git init -q elsewhere && cd elsewhere && touch needed && git add . && " + git,
                  "commit -q -m one")
            .code,
        0);
    ASSERT_EQ(
        in_folder("git -c protocol.file.allow=always", "submodule -q add ./elsewhere part").code,
        0);
    std::filesystem::remove_all(folder_ + "/elsewhere");
    commit("first", "test -f part/needed || exit 1\n" + ends_with(0));
    commit("culprit", ends_with(1));
    const Ended found = bisect("first culprit");
    EXPECT_EQ(found.code, 0) << found.err;
}

TEST_F(BisectTest, TriesBothEnds) {
    commit("first", ends_with(1));
    commit("second", ends_with(1));
    commit("last", "echo no compiler; false");
    EXPECT_THAT(bisect("first second").err, HasSubstr("must pass with GOOD"));
    const Ended unbuilt = bisect("first last");
    EXPECT_EQ(unbuilt.code, 1);
    EXPECT_THAT(unbuilt.err, HasSubstr("no compiler"));
    EXPECT_EQ(bisect("last first").code, 64);
    EXPECT_THAT(bisect("first nowhere").err, HasSubstr("'nowhere' is no commit"));
}

TEST_F(BisectTest, LeavesOutACommitThatBreaksAnotherRule) {
    // The program runs this scenario instead of the given one.
    const auto runs = [](const std::string& scenario) {
        return "echo 'story: \"x\" " + scenario +
               "' >s.textproto\n"
               "printf '#!/bin/sh\\nshift 2; exec " WAVETANK_PROGRAM
               " run s.textproto \"$@\"' >program\n"
               "chmod +x program";
    };
    commit("first", runs(""));
    for (const char* title : {"other", "still", "again"}) commit(title, runs("events_max: 5"));
    commit("repaired", runs(""));
    commit("culprit", runs("step { expect { leader_exists: true } }"));
    const Ended found = bisect("first culprit");
    EXPECT_EQ(found.code, 0) << found.err;
    EXPECT_THAT(found.out, HasSubstr(" culprit\n"));
    EXPECT_THAT(found.err, HasSubstr("left out: progress"));
}

TEST_F(BisectTest, RunsTheLibraryOfEachCommit) {
    write("short.textproto", "story: \"x\" duration: \"5s\"");
    commit("first", "cp " WAVETANK_STUDENT " raft.so");
    commit("culprit", "cp " WAVETANK_STUDENT_THAT_CRASHES " raft.so");
    commit("last", "cp " WAVETANK_STUDENT_THAT_CRASHES " raft.so");
    const Ended found =
        in_folder(WAVETANK_PROGRAM,
                  "bisect first last 3 short.textproto --build 'sh build.sh' --system raft.so");
    EXPECT_EQ(found.code, 0) << found.err;
    EXPECT_THAT(found.out, HasSubstr(" culprit\n"));
}

}  // namespace
}  // namespace wavetank
