// `--system`: a Raft of somebody else gets what our own core gets. The example is
// scenarios/systems/student, without and with its bug.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tools/wavetank/test/program_folder.h"

namespace wavetank {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;

class SystemTest : public ProgramFolder {
 protected:
    Ended wavetank(const std::string& arguments, const char* library) const {
        return run("cd " + folder_ + " && " + WAVETANK_PROGRAM, arguments + " --system " + library);
    }
    static std::string digest_in(const std::string& out) {
        const std::size_t at = out.find("digest ");
        return at == std::string::npos ? "" : out.substr(at, out.find('\n', at) - at);
    }
};

TEST_F(SystemTest, SeedsRepeat) {
    const Ended once = wavetank("run --swarm --seeds 1..20 --check-determinism", WAVETANK_STUDENT);
    EXPECT_EQ(once.code, 0) << once.out;
    EXPECT_THAT(once.out, HasSubstr("not tested"));
    EXPECT_THAT(once.out, HasSubstr("export wavetank_order"));
    EXPECT_NE(digest_in(once.out), "");
    const Ended again = wavetank("run --swarm --seeds 1..20 --jobs 1", WAVETANK_STUDENT);
    EXPECT_EQ(digest_in(again.out), digest_in(once.out));
}

// With the real ones, the runs would not repeat, or no timer would fire.
TEST_F(SystemTest, TimeAndChanceOfTheCLibraryAreSimulated) {
    const Ended ended =
        wavetank("run --swarm --seeds 1..20 --check-determinism", WAVETANK_STUDENT_WITH_LIBC);
    EXPECT_EQ(ended.code, 0) << ended.out;
}

TEST_F(SystemTest, TheLogDecidesIfTheSearchDoesNotFitItsBudget) {
    const Ended ended = wavetank(
        "run leader_crash --seeds 1..3 --set linearizability.expansions_max=1", WAVETANK_STUDENT);
    EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
}

TEST_F(SystemTest, RunsThatDoNotRepeatAreReported) {
    const Ended ended = wavetank("run --swarm --seeds 1..16", WAVETANK_STUDENT_WITH_COUNTER);
    EXPECT_EQ(ended.code, 1) << ended.out;
    EXPECT_THAT(ended.out, HasSubstr("two runs of seed 16 differ"));
}

// Finds the bug, and a small scenario for it. That scenario fails with the bug, again and again in
// the same way, and passes without it.
TEST_F(SystemTest, BugIsFoundAndShrunk) {
    const Ended found =
        wavetank("run --swarm --seeds 1..200 --stop-on-failure", WAVETANK_STUDENT_WITH_BUG);
    EXPECT_EQ(found.code, 1);
    const std::size_t at = found.out.find("swarm, seed ");
    ASSERT_NE(at, std::string::npos) << found.out;
    const uint64_t seed = std::stoull(found.out.substr(at + 12));
    const Ended shrunk =
        wavetank("shrink " + std::to_string(seed) + " --swarm --to small.textproto --duration 30s",
                 WAVETANK_STUDENT_WITH_BUG);
    EXPECT_EQ(shrunk.code, 0) << shrunk.err;
    const std::string small = "run small.textproto --details";
    const Ended with_bug = wavetank(small, WAVETANK_STUDENT_WITH_BUG);
    EXPECT_EQ(with_bug.code, 1) << with_bug.out;
    EXPECT_NE(digest_in(with_bug.out), "");
    EXPECT_EQ(digest_in(wavetank(small, WAVETANK_STUDENT_WITH_BUG).out), digest_in(with_bug.out));
    EXPECT_EQ(wavetank(small, WAVETANK_STUDENT).code, 0);
}

TEST_F(SystemTest, FailuresRunAgainWithTheirOptions) {
    const std::string upgrade = std::string(" --upgrade ") + WAVETANK_STUDENT_WITH_BUG;
    ASSERT_EQ(
        wavetank("run --swarm --seeds 1..50 --keep 1 --out failures" + upgrade, WAVETANK_STUDENT)
            .code,
        1);
    for (const char* words : {"failures", "failures/*/scenario.textproto", "."}) {
        const Ended own =
            run("cd " + folder_ + " && " + WAVETANK_PROGRAM, std::string("run ") + words);
        EXPECT_EQ(own.code, 1) << words;
        EXPECT_THAT(own.out, HasSubstr(upgrade));
    }
    EXPECT_EQ(wavetank("run failures", WAVETANK_STUDENT).code, 1);
    EXPECT_EQ(wavetank("run failures" + upgrade, WAVETANK_STUDENT).code, 1);
    EXPECT_EQ(wavetank("run failures --upgrade " WAVETANK_STUDENT, WAVETANK_STUDENT).code, 0);
}

// A server that starts again runs the other version, which has the bug.
TEST_F(SystemTest, RollingUpgrade) {
    const std::string upgrade = "run --swarm --seeds 1..50 --upgrade ";
    EXPECT_EQ(wavetank(upgrade + WAVETANK_STUDENT_WITH_LIBC, WAVETANK_STUDENT).code, 0);
    const Ended bad = wavetank(upgrade + WAVETANK_STUDENT_WITH_BUG, WAVETANK_STUDENT);
    EXPECT_EQ(bad.code, 1);
    EXPECT_THAT(bad.out, HasSubstr(std::string(" --upgrade ") + WAVETANK_STUDENT_WITH_BUG));
}

// All commands that make a run say that the library ends the process, and where.
TEST_F(SystemTest, CrashIsReportedByEveryCommand) {
    write("short.textproto", "story: \"x\" duration: \"5s\"");
    const std::string crash = "server 2  crashes in the next event";
    const char* library = WAVETANK_STUDENT_THAT_CRASHES;
    const Ended run_once = wavetank("run short.textproto --seed 3", library);
    EXPECT_EQ(run_once.code, 1);
    EXPECT_THAT(run_once.out, HasSubstr(crash));
    EXPECT_THAT(run_once.out,
                ContainsRegex("crashes in the next event.*\n *server 2  (receives|its timer)"));
    EXPECT_THAT(run_once.out,
                HasSubstr("gdb -ex 'handle SIGSYS nostop noprint' -batch -ex run -ex bt --args "));
    const Ended replayed = wavetank("replay 3 short.textproto --narrate 1..2 --server 2", library);
    EXPECT_EQ(replayed.code, 1);
    EXPECT_THAT(replayed.out, HasSubstr("server 2 after event "));
    EXPECT_THAT(replayed.out, HasSubstr(crash));
    EXPECT_EQ(wavetank("replay 3 short.textproto --until 20 --server 2", library).code, 0);
    const Ended compared =
        wavetank(std::string("diff ") + WAVETANK_PROGRAM + " 3 short.textproto", library);
    EXPECT_EQ(compared.code, 0) << compared.err;
    EXPECT_THAT(compared.out, HasSubstr(crash));
    EXPECT_THAT(compared.out, HasSubstr("the same run: "));
    const Ended explained = wavetank("explain 3 short.textproto", library);
    EXPECT_THAT(explained.out, HasSubstr(crash));
    EXPECT_EQ(wavetank("replay 3 short.textproto --debugger", library).code, 128 + SIGABRT);
}

TEST_F(SystemTest, ServerThatDoesNotReturnIsNamed) {
    write("short.textproto", "story: \"x\" duration: \"5s\"");
    const Ended ended =
        wavetank("run short.textproto --seed 3 --timeout 2", WAVETANK_STUDENT_THAT_HANGS);
    EXPECT_EQ(ended.code, 1);
    EXPECT_THAT(ended.out, HasSubstr("server 2  was busy with the next event"));
}

TEST_F(SystemTest, HuntFindsTheBug) {
    const Ended hunted = wavetank("hunt --causes 1 --duration 60s", WAVETANK_STUDENT_WITH_BUG);
    EXPECT_EQ(hunted.code, 1) << hunted.out << hunted.err;
    EXPECT_THAT(hunted.out, HasSubstr("--system"));
}

// A new project elects a leader at once, in each language whose compiler is there.
TEST_F(SystemTest, NewProjectsElectALeader) {
    std::string missing;
    for (const char* language : {"c", "cpp", "rust", "go"}) {
        const std::string name = language;
        if ((name == "rust" && run("rustc", "--version").code != 0) ||
            (name == "go" && run("go", "version").code != 0)) {
            missing += " " + name;
            continue;
        }
        const std::string folder = folder_ + "/mine_" + name;
        const Ended made = run(WAVETANK_PROGRAM, "new system --language " + name + " " + folder);
        ASSERT_EQ(made.code, 0) << made.err;
        const Ended tested = run("make", "-s -C " + folder + " test");
        EXPECT_EQ(tested.code, 0) << tested.err;
        EXPECT_THAT(tested.out, HasSubstr("PASS  election, 100 seeds"));
    }
    EXPECT_EQ(run(WAVETANK_PROGRAM, "new system --language c " + folder_).code, 74);
    EXPECT_EQ(run(WAVETANK_PROGRAM, "new system --language perl x").code, 64);
    if (!missing.empty()) GTEST_SKIP() << "only in part; no compiler for:" << missing;
}

// A bug in a new project. What is left of its scenario must still be possible: for the project
// without the bug, which refuses all clients, and for our own core.
TEST_F(SystemTest, ShrunkScenariosArePossible) {
    ASSERT_EQ(run(WAVETANK_PROGRAM, "new system --language c " + folder_ + "/good").code, 0);
    ASSERT_EQ(run("make", "-s -C " + folder_ + "/good").code, 0);
    const std::string good = read("good/raft.c");
    struct Bug {
        const char* name;
        std::string code;
        std::string instead;
    };
    for (const Bug& bug :
         {Bug{"two_votes", " || s->store->vote != 0", ""},
          Bug{"needs_all", "votes * 2 > s->host->servers", "votes == s->host->servers"}}) {
        const std::string name = bug.name;
        std::filesystem::copy(folder_ + "/good", folder_ + "/" + name,
                              std::filesystem::copy_options::recursive);
        std::string code = good;
        ASSERT_NE(code.find(bug.code), std::string::npos);
        write(name + "/raft.c", code.replace(code.find(bug.code), bug.code.size(), bug.instead));
        ASSERT_EQ(run("make", "-s -B -C " + folder_ + "/" + name).code, 0);
        const std::string library = "./" + name + "/libraft.so";
        const Ended shrunk =
            wavetank("shrink 4 good/election.textproto --to small.textproto", library.c_str());
        ASSERT_EQ(shrunk.code, 0) << shrunk.err;
        EXPECT_THAT(shrunk.out, HasSubstr(" --system " + library + "\n"));
        EXPECT_EQ(wavetank("run small.textproto", library.c_str()).code, 1) << name;
        const std::string many = "run small.textproto --seeds 1..20";
        const Ended correct = wavetank(many, "./good/libraft.so");
        EXPECT_EQ(correct.code, 0) << name << read("small.textproto") << correct.out;
        EXPECT_EQ(run("cd " + folder_ + " && " + WAVETANK_PROGRAM, many + " --set origin=").code, 0)
            << name;
    }
}

TEST_F(SystemTest, WhatIsNotPossibleIsSaid) {
    const Ended missing = wavetank("run --swarm", "./missing.so");
    EXPECT_EQ(missing.code, 64);
    EXPECT_THAT(missing.err, HasSubstr("cannot load './missing.so'"));
    write("acks.c", "#include \"good/raft.c\"\nint wavetank_is_from_raft(void) { return 1; }\n");
    ASSERT_EQ(run(WAVETANK_PROGRAM, "new system --language c " + folder_ + "/good").code, 0);
    ASSERT_EQ(run("cd " + folder_ + " && cc", "-shared -fPIC -Igood acks.c -o acks.so").code, 0);
    const Ended unsupported = wavetank("run --swarm", "./acks.so");
    EXPECT_EQ(unsupported.code, 64);
    EXPECT_THAT(unsupported.err, HasSubstr("rebuild it"));
    write("transfer.textproto", "story: \"x\" step { transfer {} }");
    const Ended needs = wavetank("run transfer.textproto", WAVETANK_STUDENT);
    EXPECT_EQ(needs.code, 64);
    EXPECT_THAT(needs.err, HasSubstr("transfer needs leadership transfers"));
}

TEST_F(SystemTest, PartsOfAnotherLibraryAreNotMerged) {
    const std::string all = "run --swarm --seeds 1..2";
    ASSERT_EQ(wavetank(all + " --json parts/1.json", WAVETANK_STUDENT).code, 0);
    EXPECT_EQ(wavetank(all + " --merge parts", WAVETANK_STUDENT).code, 0);
    const Ended other = wavetank(all + " --merge parts", WAVETANK_STUDENT_WITH_BUG);
    EXPECT_EQ(other.code, 64);
    EXPECT_THAT(other.err, HasSubstr("another library"));
}

}  // namespace
}  // namespace wavetank
