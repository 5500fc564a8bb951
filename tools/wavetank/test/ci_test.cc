// What a CI job needs: the lines of its log, the page of all runs, the folders that are kept, known
// failures, and the recipes in tools/examples/ci.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <set>

#include "tools/wavetank/test/program_folder.h"

namespace wavetank {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

class CiTest : public ProgramFolder {
 protected:
    Ended stub(const std::string& arguments) const {
        return run("cd " + folder_ + " && " + WAVETANK_STUB, arguments);
    }
    Ended real(const std::string& arguments) const {
        return run("cd " + folder_ + " && " + WAVETANK_PROGRAM, arguments);
    }
    // Programs in bin/ come first.
    Ended shell(const std::string& script) const {
        return run("cd " + folder_ + " && PATH=" + folder_ + "/bin:$PATH sh -c",
                   shell_quoted(script));
    }
    void write_program(const std::string& name, const std::string& script) const {
        const std::filesystem::path path = folder_ + "/" + name;
        std::filesystem::create_directories(path.parent_path());
        write(name, "#!/bin/sh\n" + script + "\n");
        std::filesystem::permissions(path, std::filesystem::perms::owner_all);
    }
    std::set<std::string> names_in(const std::string& folder) const {
        std::set<std::string> names;
        for (const auto& entry : std::filesystem::directory_iterator(folder_ + "/" + folder)) {
            names.insert(entry.path().filename());
        }
        return names;
    }
    static std::string recipe(const std::string& name) {
        return read_file(WAVETANK_SOURCE_DIR "/tools/examples/ci/" + name).value();
    }
    static std::string recipe_with_two_seeds(const std::string& name) {
        std::string script = recipe(name);
        for (std::size_t at = 0; (at = script.find("1..10", at)) != std::string::npos;) {
            script.replace(at, script.find(' ', at) - at, "1..2");
        }
        return script;
    }
};

constexpr std::array kTestScripts = {"test_scenarios.sh", "test_application.sh", "test_raft.sh",
                                     "test_executable.sh"};

// Two expectations that fail at different times.
constexpr const char* kTwoWrongSteps = R"(story: "x" duration: "1s"
step { at: "500ms" expect { voters: 9 } }
step { at: "700ms" expect { voters: 8 } }
)";

TEST_F(CiTest, TheLogHasALineForEachFileAndCause) {
    for (const char* name : {"a", "b", "c", "d", "e"}) {
        write(std::string(name) + ".textproto", "fail 1\nfail 2\nfail 3\nfail 7\n");
    }
    write("f.textproto", "fail 2\nunknown 4\n");
    for (const char* options : {"", "--quiet"}) {
        EXPECT_THAT(
            stub(std::string("run . --seeds 1..8 ") + options).out,
            AllOf(HasSubstr("\nFAILED ./a.textproto, seeds 1..3,7: election safety: two leaders\n"),
                  HasSubstr("\nFAILED ./f.textproto, seed 2: election safety: two leaders\n"),
                  HasSubstr("\nUNKNOWN ./f.textproto, seed 4: linearizability: the budget")));
    }
}

TEST_F(CiTest, QuietHasOneLineAndTwoMoreForEachCause) {
    write("bad.textproto", "fail 1\nfail 2\nunknown 4\n");
    const std::string out = stub("run bad.textproto --seeds 1..8 --quiet").out;
    EXPECT_THAT(
        lines_of(out),
        ElementsAre(StartsWith("FAIL "), StartsWith("FAILED bad.textproto, seeds 1..2"),
                    HasSubstr(" bad.textproto"), StartsWith("UNKNOWN bad.textproto, seed 4"),
                    HasSubstr(" bad.textproto")));
}

TEST_F(CiTest, ScenariosAndSeedsAreChosen) {
    std::filesystem::create_directories(folder_ + "/tests/slow");
    write("tests/Lease.textproto", "");
    write("tests/slow/lease_clock.textproto", "");
    write("tests/broken.textproto", "mistake");
    const Ended chosen =
        stub("run tests -k lease --exclude slow --seeds 25,3..4,4 -j1 --digests d");
    EXPECT_THAT(chosen.out, AllOf(HasSubstr("2 scenarios are left out"), Not(HasSubstr("other"))));
    EXPECT_THAT(lines_of(read("d")), ElementsAre(StartsWith("Lease 3 "), StartsWith("Lease 4 "),
                                                 StartsWith("Lease 25 ")));
    EXPECT_EQ(stub("run tests -k test").code, 64) << "all files share that folder";
    ASSERT_EQ(stub("run tests -k clock --seeds 1,5,9..10 --shard 2/3 --digests d").code, 0);
    EXPECT_THAT(lines_of(read("d")), ElementsAre(StartsWith("lease_clock 9 ")));
    EXPECT_THAT(shell("echo fail 1 | " WAVETANK_STUB " run -").out, StartsWith("FAIL  stdin, "));
    EXPECT_THAT(real("list -k guide/crash --exclude crash_").out,
                StartsWith("guide/crash  The leader crashes, and another server takes over.\n"));
    EXPECT_EQ(stub("version").out, stub("--version").out);
    EXPECT_THAT(stub("--help=all").out, AllOf(HasSubstr("--keep N"), HasSubstr("--guided")));
}

TEST_F(CiTest, WrongOptionsAreRefused) {
    write("good.textproto", "");
    const std::vector<std::pair<const char*, const char*>> cases = {
        {"run good.textproto --seeds 1..10,000", "a comma separates seeds"},
        {"run good.textproto --seeds 1,,3", "must be a range"},
        {"run good.textproto --seeds 1..1000000000,2000000000", "too many"},
        {"run good.textproto --keep 2", "--keep needs --out"},
        {"run good.textproto --out o --keep 0", "--keep must be a number from 1 on"},
        {"run . -k good -k god", "--filter 'god' fits no scenario"},
        {"run . --exclude d", "--exclude leaves no scenario"},
        {"run . --exclude ''", "is empty"},
        {"run --swarm -k good", "exclude each other"},
        {"run ./good", "did you mean ./good.textproto?"},
        {"run --swarm --known-failure comit_rule", "did you mean \"commit rule\"?"},
        {"run --swarm --known-failure crash", "would hide every other failure"},
        {"hunt --known-failure 'timeline: '", "would hide every other failure"},
        {"run --swarm --known-failure liveness:", "after the colon is missing"},
        {"run --swarm --known-failure judgement", "cannot be a known failure"},
        {"shrink good.textproto 3", "write --seed 3"},
        {"shrink 3 good.textproto --seed 4", "two seeds"},
    };
    for (const auto& [arguments, part] : cases) {
        const Ended ended = stub(arguments);
        EXPECT_EQ(ended.code, 64) << arguments;
        EXPECT_THAT(ended.err, HasSubstr(part)) << arguments;
    }
}

TEST_F(CiTest, ASeedIsGivenAsForRun) {
    write("bad.textproto", "fail 3\n");
    for (const char* run : {"bad.textproto --seed 3", "3 bad.textproto", "--swarm --seed 3"}) {
        EXPECT_THAT(stub(std::string("explain --format perfetto ") + run).out,
                    AllOf(StartsWith("FAIL  "), HasSubstr(", seed 3")));
        EXPECT_EQ(stub(std::string("diff " WAVETANK_STUB " ") + run).code, 0) << run;
    }
    EXPECT_THAT(stub("shrink bad.textproto --seed 2").err, HasSubstr("seed 2 does not fail"));
    EXPECT_THAT(stub("bisect a b --swarm --seed 2").err, Not(HasSubstr("give a good commit")));
}

TEST_F(CiTest, APrintedPathIsNoOption) {
    write("-dash.textproto", "fail 1\n");
    EXPECT_THAT(stub("run --out=-o -- -dash.textproto").out,
                AllOf(HasSubstr(" ./-dash.textproto"), Not(HasSubstr(" -dash.textproto"))));
    EXPECT_THAT(read("-o/-dash-seed-1/reproduce.txt"), Not(HasSubstr(" -o/")));
}

TEST_F(CiTest, WithoutKeepEachFailureHasAFolderAndNoneMoves) {
    write("bad.textproto", "fail 1\nfail 2\nfail 3\nfail 4\nfail 5\nfail 6\n");
    stub("run bad.textproto --seeds 1..5 --out out");
    stub("run bad.textproto --seeds 6..7 --out out");
    EXPECT_THAT(names_in("out"), ElementsAre("bad-seed-1", "bad-seed-2", "bad-seed-3", "bad-seed-4",
                                             "bad-seed-5", "bad-seed-6"));
    EXPECT_EQ(names_in("out/bad-seed-5").size(), 5U);
}

TEST_F(CiTest, AFewFoldersOfEachCauseAreKept) {
    write("bad.textproto", "fail 1\nfail 2\nfail 3\nfail 4\nfail 5\nunknown 6\n");
    ASSERT_EQ(stub("run bad.textproto --seeds 1..6 --out out --keep 3 --junit j.xml").code, 1);
    EXPECT_THAT(names_in("out"),
                ElementsAre("bad-seed-1", "bad-seed-2", "bad-seed-3", "bad-seed-6"));
    EXPECT_EQ(names_in("out/bad-seed-3").size(), 5U);
    EXPECT_THAT(read("j.xml"), AllOf(HasSubstr("bad-seed-3/"), Not(HasSubstr("bad-seed-4/"))));
    stub("run bad.textproto --seeds 1..6 --out all --keep all");
    EXPECT_EQ(names_in("all").size(), 6U);
}

TEST_F(CiTest, AKilledJobLeavesItsFailures) {
    write("bad.textproto", "fail 1\nfail 2\nfail 3\nunknown 4\nhang 5\n");
    const auto end_by = [&](const std::string& signal) {
        return shell(": >log; " WAVETANK_STUB
                     " run bad.textproto --seeds 1..5 -j1 --details --out out --keep 2"
                     " --junit j.xml --html all.html >log 2>&1 & "
                     "while kill -0 $! && ! grep -q 'UNKNOWN bad seed 4' log; do sleep 0.02; done; "
                     "kill -" +
                     signal + " $!; wait $!");
    };
    ASSERT_EQ(end_by("KILL").code, 137);
    ASSERT_THAT(names_in("out"), ElementsAre("unfinished"));
    const auto says_so = HasSubstr("has not finished; any failures so far are below out");
    EXPECT_THAT(read("j.xml"), AllOf(HasSubstr("<error "), says_so));
    EXPECT_THAT(read("all.html"), AllOf(HasSubstr("UNKNOWN"), says_so));
    EXPECT_EQ(end_by("TERM").code, 143);
    EXPECT_THAT(names_in("out"),
                ElementsAre("bad-seed-1", "bad-seed-2", "bad-seed-4", "unfinished"));
    EXPECT_THAT(names_in("out/unfinished"), ElementsAre("bad-seed-1", "bad-seed-2", "bad-seed-4"));
    EXPECT_EQ(stub("run out/unfinished/bad-seed-4").code, 2);
    EXPECT_THAT(read("j.xml"), Not(says_so));
}

TEST_F(CiTest, NoReportKeepsTheResultOfAnEarlierCommand) {
    write("good.textproto", "");
    write("broken.textproto", "mistake");
    write("slow.textproto", "hang 1\n");
    const std::string reports = " --junit a --html=b --json c --digests d --trace e";
    const auto all_say = [&](const std::string& words) {
        for (const char* report : {"a", "b", "c", "d", "e"})
            EXPECT_THAT(read(report), HasSubstr(words)) << report;
    };
    for (const char* wrong :
         {"broken.textproto", "good.textproto --sed 1", "good.textproto -j 0"}) {
        ASSERT_EQ(stub("run good.textproto" + reports).code, 0);
        ASSERT_EQ(stub(std::string("run ") + wrong + reports).code, 64);
        all_say("ended with exit code 64");
    }
    shell("rm a b c d e; " WAVETANK_STUB " run slow.textproto" + reports +
          " & while kill -0 $! && ! test -s d; do sleep 0.02; done; kill -9 $!; wait");
    for (const char* report : {"a", "b", "c", "d"})
        EXPECT_THAT(read(report), HasSubstr("has not finished")) << report;
    for (const char* command : {"hunt", "measure", "check-history"}) {
        ASSERT_EQ(stub("run good.textproto" + reports).code, 0);
        ASSERT_EQ(stub(std::string(command) + " --junit a --json c --sed").code, 64);
        EXPECT_THAT(read("a") + read("c"), Not(HasSubstr("good"))) << command;
    }
}

TEST_F(CiTest, WrongUsageReplacesOnlyReports) {
    const std::string history = R"({"process": 0, "type": "invoke", "f": "read"})";
    write("history.json", history);
    write("notes", "mine");
    ASSERT_EQ(stub("check-history --json history.json --junit notes --sed").code, 64);
    EXPECT_EQ(read("history.json"), history);
    EXPECT_EQ(read("notes"), "mine");
}

TEST_F(CiTest, TheRecipesPassASignalOn) {
    write_program("bin/wavetank",
                  "trap 'echo ended; exit 143' TERM; : >started; while sleep 0.02; do :; done");
    write_program("bin/cmake", "mkdir -p build && cp bin/wavetank build/jobs");
    write_program("bin/make", "");
    for (const char* name : kTestScripts) {
        write("test.sh", recipe(name));
        const Ended ended = shell(
            "rm -f started; sh test.sh & while kill -0 $! && ! test -e started; do sleep 0.02; "
            "done; "
            "kill $!; wait $!");
        EXPECT_EQ(ended.code, 143) << name;
        EXPECT_EQ(ended.out, "ended\n") << name;
    }
}

TEST_F(CiTest, TheEarlyFoldersStayIfTheFinalOnesCannotBeWritten) {
    write("bad.textproto", "fail 1\n");
    std::filesystem::create_directory(folder_ + "/out");
    write("out/bad-seed-1", "a file in the place of the folder");
    EXPECT_THAT(stub("run bad.textproto --seeds 1..2 --out out").err, HasSubstr("cannot create"));
    EXPECT_EQ(stub("run out/unfinished/bad-seed-1").code, 1);
}

TEST_F(CiTest, AFolderHasNoPartOfALargeFile) {
    write("bad.textproto",
          "story: 'x' servers: 3 clients { count: 3 } step { at: '5s' expect { voters: 2 } }");
    const Ended cut =
        shell("ulimit -f 32; trap '' XFSZ; " WAVETANK_PROGRAM " run bad.textproto --out out");
    EXPECT_THAT(cut.err, HasSubstr("File too large"));
    EXPECT_THAT(names_in("out/bad-seed-1"),
                ElementsAre("record.json", "reproduce.txt", "scenario.textproto"));
    EXPECT_EQ(shell(WAVETANK_PROGRAM " replay out/bad-seed-1").code, 1);
}

TEST_F(CiTest, AFullDiskLeavesOldFilesWhole) {
    write("bad.textproto", "story: 'x' servers: 3 step { at: '1s' expect { voters: 2 } }");
    ASSERT_EQ(real("run bad.textproto --out out").code, 1);
    const std::string explain = "explain out/bad-seed-1 --to small.html";
    const std::string shrink = "shrink out/bad-seed-1 --to small.textproto";
    ASSERT_EQ(real(explain).code + real(shrink).code, 0);
    const auto sums = [&] {
        return shell("cksum out/bad-seed-1/[rs]* small.*; find . -name '.?*'").out;
    };
    const std::string before = sums();
    for (const std::string& command :
         {std::string("run bad.textproto --out out"), explain, shrink}) {
        const Ended cut =
            shell("(ulimit -f 0; trap '' XFSZ; " WAVETANK_PROGRAM " " + command + " 2>&1) | cat");
        EXPECT_THAT(cut.out, HasSubstr("File too large")) << command;
        EXPECT_EQ(sums(), before) << command;
    }
    EXPECT_EQ(real("replay out/bad-seed-1").code, 1);
}

TEST_F(CiTest, OlderFoldersAreMovedAndNothingIsLost) {
    write("bad.textproto", "fail 1\nfail 2\nfail 9\n");
    write("other.textproto", "fail 1\n");
    stub("run bad.textproto other.textproto --seeds 1..9 --out out --keep all");
    std::filesystem::create_directory(folder_ + "/out/bad-seed-4");
    write("out/bad-seed-1/notes.txt", "mine");
    write("bad.textproto", "fail 2\n");
    stub("run bad.textproto --seeds 3..6 --shard 1/2 --out out --keep 3");
    stub("run out/bad-seed-9 --seeds 1..2 --out out --keep 3");
    EXPECT_EQ(names_in("out").size(), 5U) << "neither has taken the place of these runs";
    EXPECT_THAT(stub("run bad.textproto --seeds 1..4 --out out --keep 3").out,
                HasSubstr("2 older folders were moved to out/earlier\n"));
    EXPECT_THAT(names_in("out"),
                ElementsAre("bad-seed-2", "bad-seed-4", "earlier", "other-seed-1"));
    EXPECT_EQ(read("out/earlier/bad-seed-1/notes.txt"), "mine");
    EXPECT_THAT(read("out/earlier/bad-seed-9/reproduce.txt"), HasSubstr(" out/earlier/bad-seed-9"));
    EXPECT_EQ(stub("run out/earlier/bad-seed-9").code, 1);
}

TEST_F(CiTest, ThePageLinksFailuresAndEscapesText) {
    write("<b>.textproto", "fail 3\n");
    write("good.textproto", "");
    ASSERT_EQ(stub("run . --seeds 1..1500 --out 'o #' --html pages/all.html").code, 1);
    const std::string page = read("pages/all.html");
    EXPECT_THAT(page, HasSubstr("1. election safety: two leaders"));
    EXPECT_THAT(page,
                testing::ContainsRegex("href=\"../o%20%23/-b--[0-9a-f]+-seed-3/failure.html"));
    EXPECT_THAT(page, HasSubstr("title=\"seeds 1..15: 14 passed, 1 failed\""));
    EXPECT_THAT(page, AllOf(HasSubstr("&lt;b&gt;.textproto"), Not(HasSubstr("<b>"))));
    EXPECT_LT(page.size(), 20'000U);
}

TEST_F(CiTest, AKnownFailureHidesNoLaterOneOfItsRun) {
    write("two.textproto", kTwoWrongSteps);
    const std::string first = " --known-failure 'timeline: line 2'";
    const Ended one = real("run two.textproto --seeds 1..2 --out out" + first);
    EXPECT_EQ(one.code, 1);
    EXPECT_THAT(one.out, HasSubstr("seeds 1..2, after a known failure: timeline: line 3: "));
    EXPECT_THAT(one.out, HasSubstr("two.textproto" + first));
    EXPECT_THAT(real("run out/two-seed-1 --quiet").out, HasSubstr("failure: timeline: line 3: "));
    EXPECT_EQ(real("run two.textproto --end-at-known" + first).code, 0);
    const Ended both =
        real("run two.textproto --junit j.xml --known-failure 'timeline: be 8'" + first);
    EXPECT_EQ(both.code, 0);
    EXPECT_THAT(both.out, HasSubstr("\nKNOWN 'timeline: be 8' in two.textproto, seed 1: line 3"));
    EXPECT_THAT(read("j.xml"), AllOf(HasSubstr("skipped=\"1\""), HasSubstr("<skipped message")));
}

TEST_F(CiTest, AKnownAlwaysHidesNoOtherStep) {
    write("a.textproto", R"(story: "x"
        step { always { holds { server { target { servers: 1 } is: UP } } } }
        step { always { holds { server { target { servers: 2 } is: UP } } } }
        step { crash { target { servers: 1 } } }
        step { after: "1s" crash { target { servers: 2 } } })");
    const Ended ended = real("run a.textproto --known-failure 'timeline: line 2'");
    EXPECT_EQ(ended.code, 1);
    EXPECT_THAT(ended.out, HasSubstr("server 2 is down"));
}

TEST_F(CiTest, ALabelMayBeginWithLine) {
    write("a.textproto", R"(story: "x"
        step { always { holds { server { target { servers: 1 } is: UP } } until: "line 3" } }
        step { after: "1s" crash { target { servers: 1 } } }
        step { after: "1s" label: "line 3" mark {} })");
    EXPECT_THAT(real("run a.textproto --print-scenario").out, HasSubstr("label: \"line 3\""));
    EXPECT_EQ(real("run a.textproto").code, 1) << "the step in line 3 does not end the check";
}

TEST_F(CiTest, AReferenceToAKnownStepIsNotItsFailure) {
    write("a.textproto", R"(story: "x"
        step { at: "1s" change_members { remove { servers: [1, 2, 3] } } }
        step { when { changes_done: 1 } within: "1s" })");
    const Ended ended = real("run a.textproto --quiet --known-failure 'timeline: line 2'");
    EXPECT_EQ(ended.code, 1);
    EXPECT_THAT(ended.out, testing::ContainsRegex("line 3: .*line 2"));
}

TEST_F(CiTest, AKnownFailureDoesNotLetARunWithoutAnswersPass) {
    write("a.textproto", R"(story: "x" known_failure { rule: "timeline" message: "no server" }
        step { crash { target { all: true } } } step { crash { target { leader: true } } })");
    EXPECT_THAT(real("run a.textproto --known-failure 'timeline: line 2'").out,
                StartsWith("UNKNOWN"));
}

TEST_F(CiTest, ShrinkKeepsAKnownLineAtItsStep) {
    write("two.textproto", kTwoWrongSteps);
    const Ended small = real("shrink two.textproto --seed 1 --known-failure 'timeline: line 2'");
    EXPECT_THAT(small.out, AllOf(HasSubstr("voters: 8"), Not(HasSubstr("voters: 9"))));
}

TEST_F(CiTest, AKnownCrashHidesNoWrongHistory) {
    write("bad.textproto", "lose 1\n");
    EXPECT_THAT(stub("run bad.textproto --quiet --known-failure 'crash: CHECK failed'").out,
                AllOf(StartsWith("FAIL"), HasSubstr("linearizability: a write is lost")));
}

TEST_F(CiTest, AFolderOfAnotherCauseIsNotReplaced) {
    write("bad.textproto", "fail 1\n");
    stub("run bad.textproto --out out");
    const std::string page = read("out/bad-seed-1/failure.html");
    stub("run bad.textproto --out out");
    EXPECT_THAT(names_in("out"), ElementsAre("bad-seed-1"));
    EXPECT_EQ(names_in("out/bad-seed-1").size(), 5U);
    write("bad.textproto", "unknown 1\n");
    stub("run bad.textproto --out out");
    EXPECT_THAT(read("out/earlier/bad-seed-1/record.json"), HasSubstr("two leaders"));
    EXPECT_EQ(read("out/earlier/bad-seed-1/failure.html"), page);
    EXPECT_EQ(names_in("out/bad-seed-1").size(), 5U);
}

TEST_F(CiTest, AFolderOfAnotherScenarioWithTheSameNameIsNotReplaced) {
    const std::string failing = " step { after: '1s' expect { voters: 2 } }\n";
    const std::string first = "story: 'a' network { loss: '1%' }" + failing;
    const std::string second = "story: 'b'" + failing;
    write("bad.textproto", first);
    EXPECT_EQ(real("run bad.textproto --out out").code, 1);
    write("bad.textproto", second);
    EXPECT_THAT(real("run bad.textproto --out out").out, HasSubstr("1 older folder was moved"));
    EXPECT_EQ(read("out/earlier/bad-seed-1/scenario.textproto"), first);
    EXPECT_EQ(read("out/bad-seed-1/scenario.textproto"), second);
}

TEST_F(CiTest, AReportNeverReplacesAScenario) {
    write("a.textproto", "fail 1\n");
    write("b.textproto", "");
    EXPECT_THAT(stub("run --junit a.textproto b.textproto").err, HasSubstr("is a scenario"));
    EXPECT_EQ(read("a.textproto"), "fail 1\n");
    EXPECT_THAT(stub("run b.textproto --junit /dev/full --json /dev/full").err,
                testing::ContainsRegex("cannot write.*\n.*cannot write"));
}

TEST_F(CiTest, APatternDoesNotFitTheEndingOfAPackedFile) {
    write("a.textproto", R"(story: "x" duration: "1s")");
    write("b.textproto", kTwoWrongSteps);
    ASSERT_EQ(shell("gzip b.textproto").code, 0);
    EXPECT_EQ(real("run . --exclude proto").code, 1);
}

TEST_F(CiTest, AHuntForgetsAStepThatWasCorrected) {
    const std::string hunt = "hunt a.textproto --duration 50ms -j1";
    write("a.textproto", R"(story: "x" duration: "0s" step { at: "2s" expect { voters: 9 } })");
    EXPECT_EQ(real(hunt).code, 1);
    write("a.textproto", R"(story: "x" duration: "0s" step { at: "2s" expect { voters: 3 } })");
    EXPECT_EQ(real(hunt).code, 0);
}

// The library votes without comparing logs. With any seed, "behind" lacks committed entries and
// wins the election, because the clock of the only other running server is frozen.
TEST_F(CiTest, ARunGoesOnAfterABrokenSafetyRuleUnlessItIsToEnd) {
    write("a.textproto", R"(story: "x" duration: "0s"
        step { when { operations_ok: 20 } crash { target { random_followers: 1 name: "behind" } } }
        step { after: "500ms" crash { target { followers: true name: "voter" } } }
        step { crash { target { leader: true } } }
        step { restart { target { named: "behind" } } }
        step { when { server { target { named: "behind" } is: CANDIDATE } }
               change_clock { target { named: "voter" } freeze_for: "1s" } }
        step { restart { target { named: "voter" } } }
        step { after: "2s" wait {} })");
    const std::string known =
        "run a.textproto --quiet --known-failure 'leader completeness' "
        "--system " WAVETANK_STUDENT_WITH_BUG;
    EXPECT_THAT(real(known).out, HasSubstr("after a known failure: truncation: "));
    EXPECT_THAT(real(known + " --end-at-known").out,
                AllOf(StartsWith("PASS"), HasSubstr("\nKNOWN ")));
}

TEST_F(CiTest, AKnownFailureOfAFileHoldsOnlyThere) {
    const std::string late = R"(story: "x" duration: "1ms" liveness { leader_within: "1ms" })";
    write("known.textproto", late + R"( known_failure { rule: "liveness" reason: "bug 7" })");
    write("plain.textproto", late);
    EXPECT_THAT(real("run known.textproto").out,
                AllOf(StartsWith("PASS"), HasSubstr("KNOWN 'liveness' (bug 7) in known.text")));
    EXPECT_THAT(real("run . --quiet").out,
                AllOf(HasSubstr("FAILED ./plain"), Not(HasSubstr("FAILED ./known"))));
    EXPECT_EQ(real("run known.textproto --set known_failure=").code, 1);
    EXPECT_EQ(real("run known.textproto --matrix --row 1").code, 0);
    EXPECT_THAT(real("measure known.textproto").out, HasSubstr("KNOWN 'liveness' (bug 7)"));
    write("plain.textproto", late + R"( known_failure { rule: "livenes" })");
    EXPECT_THAT(real("run plain.textproto").err, HasSubstr("did you mean \"liveness\"?"));
}

TEST_F(CiTest, KnownCrashesAreToldApart) {
    write("bad.textproto", "abort 1\nfatal 2\nfail 4\n");
    const std::string known = " --known-failure 'crash: CHECK failed: word'";
    EXPECT_EQ(stub("run bad.textproto --seed 1" + known).code, 0);
    EXPECT_EQ(stub("run bad.textproto --seed 1 --known-failure 'crash: signal 11'").code, 1);
    EXPECT_THAT(stub("run bad.textproto --seed 2 --quiet --known-failure 'crash: signal 6'").out,
                HasSubstr("FAILED bad.textproto, seed 2: answers: no answer\n"));
    EXPECT_THAT(stub("run bad.textproto --seeds 1,3..9 -j 1 --stop-on-failure" + known).out,
                HasSubstr("stopped by a failure after 3 of 8 runs"));
}

TEST_F(CiTest, AFailureIsGoneOnlyIfNoPartHasIt) {
    write("bad.textproto", "abort 1\n");
    const std::string known = " --known-failure 'crash: CHECK failed' ";
    const Ended gone = stub("run bad.textproto --seeds 2..4" + known);
    EXPECT_EQ(gone.code, 0);
    EXPECT_THAT(gone.out, HasSubstr("GONE 'crash: CHECK failed' did not occur in 3 runs"));
    EXPECT_EQ(stub("run bad.textproto --seeds 2..4 --strict-known --junit j.xml" + known).code, 1);
    EXPECT_THAT(read("j.xml"), HasSubstr("type=\"gone\""));

    const std::string all = "run bad.textproto --seeds 1..4 --strict-known" + known;
    EXPECT_EQ(stub(all + "--shard 2/2 --json parts/2.json").code, 0);
    EXPECT_EQ(stub(all + "--merge parts").code, 2);
    EXPECT_EQ(stub(all + "--shard 1/2 --json parts/1.json").code, 0);
    EXPECT_THAT(stub(all + "--merge parts").out,
                AllOf(StartsWith("PASS"), HasSubstr("1 with a known failure")));
    EXPECT_THAT(stub("run bad.textproto --seeds 1..4 --merge parts").err,
                HasSubstr("other known failures"));
    EXPECT_THAT(stub(all + "--merge parts --end-at-known").err, HasSubstr("other known failures"));
}

TEST_F(CiTest, AHuntNamesTheFileAndLeavesOutWhatIsKnown) {
    write("late.textproto", R"(story: "x" duration: "1ms" liveness { leader_within: "1ms" })");
    const std::string hunt = "hunt late.textproto --duration 50ms -j1 --junit j.xml --html h.html";
    const Ended found = real(hunt);
    EXPECT_EQ(found.code, 1);
    EXPECT_THAT(found.out, testing::ContainsRegex("\nFAILED late.textproto, seed.*: no leader"));
    EXPECT_THAT(read("j.xml"), AllOf(HasSubstr("failures=\"1\""), HasSubstr("hunt/liveness.t")));
    EXPECT_THAT(read("h.html"), HasSubstr("href=\"hunt/liveness.html\""));
    const Ended known = real(hunt + " --known-failure 'liveness: no leader'");
    EXPECT_EQ(known.code, 0) << known.out;
    EXPECT_THAT(known.out, HasSubstr("\nKNOWN 'liveness: no leader' in "));
    EXPECT_THAT(read("j.xml"), HasSubstr("<skipped"));
    EXPECT_EQ(real(hunt + " --known-failure 'liveness: still joint'").code, 1);
}

TEST_F(CiTest, ANewRepositoryGetsToARedBuild) {
    write_program("bin/wavetank", "exec " WAVETANK_PROGRAM " \"$@\"");
    ASSERT_EQ(shell("wavetank new scenario scenarios/first.textproto").code, 0);
    EXPECT_EQ(shell("wavetank new scenario scenarios/first").code, 74) << "it exists";
    EXPECT_EQ(
        shell("test -f " WAVETANK_SOURCE_DIR "/$(sed -n 's/^# proto-file: //p' scenarios/*)").code,
        0)
        << "the path is relative";
    write("test.sh", recipe_with_two_seeds("test_scenarios.sh"));
    EXPECT_EQ(shell("sh test.sh").code, 0);
    EXPECT_EQ(shell("NIGHT=true TIME=10ms sh test.sh").code, 0);
    const Ended red = shell(
        R"(sed -i 's/within: "5s"/within: "100ms"/' scenarios/* && FLAVOR=gitlab sh test.sh)");
    EXPECT_EQ(red.code, 1);
    EXPECT_THAT(red.out, HasSubstr("FAILED scenarios/first.textproto, seeds 1..2: timeline: "));
    EXPECT_THAT(names_in("out"), ElementsAre("failures", "hunt", "hunt.html", "hunt.xml",
                                             "scenarios.html", "scenarios.xml"));
}

TEST_F(CiTest, TheRecipesUploadAFewFailuresAlsoAtTheTimeLimit) {
    EXPECT_THAT(recipe("github.yml"), HasSubstr("|| cancelled()"));
    EXPECT_THAT(recipe("github.yml"), Not(HasSubstr("@v4"))) << "these actions need Node 20";
    EXPECT_THAT(recipe("gitlab.yml"), HasSubstr("RUNNER_SCRIPT_TIMEOUT"));
    for (const char* name : kTestScripts) {
        const std::string script = recipe(name);
        EXPECT_THAT(script, HasSubstr("--out out/failures")) << name;
        for (const std::string_view line : lines_of(script)) {
            if (line.find("--out out/failures") == std::string_view::npos) continue;
            EXPECT_THAT(std::string(line), HasSubstr(" --keep ")) << name;
        }
    }
}

// Their builds are replaced by programs that exist.
TEST_F(CiTest, TheRecipesForAnApplicationAndARaftKeepAnEarlyFailure) {
    write_program("bin/wavetank", "exec " WAVETANK_PROGRAM " \"$@\"");
    write_program("bin/cmake", "mkdir -p build && cp bin/wavetank build/jobs");
    write_program("bin/make", "cp " WAVETANK_STUDENT " \"$1\"");
    ASSERT_EQ(shell("wavetank new scenario scenarios/").code, 0);
    for (const char* name : {"test_application.sh", "test_raft.sh"}) {
        write("test.sh", recipe_with_two_seeds(name));
        EXPECT_EQ(shell("sh test.sh && NIGHT=true TIME=10ms sh test.sh").code, 0) << name;
        write("scenarios/two.textproto", kTwoWrongSteps);
        const Ended red = shell("sh test.sh");
        EXPECT_EQ(red.code, 1) << name;
        EXPECT_THAT(red.out, HasSubstr("\nPASS  swarm")) << name;
        std::filesystem::remove(folder_ + "/scenarios/two.textproto");
    }
}

TEST_F(CiTest, AStepThatTestsNothingIsRed) {
    write("idle.textproto",
          R"(story: "x" duration: "1s" step { at: "1s" expect { metric: TERM min: 0 } })");
    const auto has_note = HasSubstr("UNKNOWN idle.textproto, line 1: ");
    const std::string run = "run idle.textproto --seeds 1..4";
    EXPECT_EQ(real(run + " --shard 1/2 --json parts/1.json").code, 2);
    EXPECT_EQ(real(run + " --shard 2/2 --json parts/2.json").code, 2);
    for (const std::string& command :
         {run + " --quiet", run + " --merge parts",
          std::string("hunt idle.textproto --duration 1s"),
          std::string("hunt idle.textproto --out merged --merge hunt")}) {
        const Ended red = real(command + " --junit a.xml");
        EXPECT_EQ(red.code, 2) << command;
        EXPECT_THAT(red.out, AllOf(StartsWith("UNKNOWN"), has_note));
        EXPECT_THAT(read("a.xml"), HasSubstr("<error message=\"line 1: "));
    }
}

TEST_F(CiTest, AllReportsHaveTheEvidenceAlsoOfShards) {
    std::filesystem::create_directory(folder_ + "/two");
    write("two/a.textproto", R"(story: "x" duration: "0s"
step { when { operations_ok: 20 } mark {} }
step { crash { target { leader: true } } }
step { when { new_leader: true } within: "2s" })");
    write("two/b.textproto", R"(story: "y" duration: "1s")");
    const auto has_it = testing::ContainsRegex(
        "a new leader within 2s[ \n</td>]+waited [0-9]+ to [0-9]+ ms, after 1 crash");
    EXPECT_THAT(real("run two/a.textproto --seeds 1..6").out, has_it);
    EXPECT_THAT(real("run two --seeds 1..6").out, Not(HasSubstr("waited")));
    EXPECT_THAT(real("run two --seeds 1..6 --details").out, has_it);
    const auto evidence_of = [&](const std::string& more) {
        EXPECT_EQ(
            real("run two --seeds 1..6 --junit a.xml --html a.html --json a.json" + more).code, 0);
        for (const char* file : {"a.xml", "a.html"})
            EXPECT_THAT(read(file), AllOf(has_it, testing::ContainsRegex("bound:[ \n]+seed")));
        EXPECT_THAT(read("a.html"), HasSubstr("<td>line 4</td>"));
        const std::string json = read("a.json");
        return json.substr(0, json.rfind(']')).substr(json.rfind("\"evidence\""));
    };
    const std::string whole = evidence_of("");
    EXPECT_THAT(whole, AllOf(HasSubstr("\"nearest_seed\""), HasSubstr("after 1 crash")));
    real("run two --seeds 1..6 --shard 1/2 --json parts/1.json");
    real("run two --seeds 1..6 --shard 2/2 --json parts/2.json");
    EXPECT_EQ(evidence_of(" --merge parts"), whole);
}

TEST_F(CiTest, MeasureRefusesAWaitThatNeverWaited) {
    write("zero.textproto", R"(story: "x" duration: "2s"
step { when { operations_ok: 20 } mark {} }
step { partition { shape: ISOLATE target { leader: true } } }
step { when { leader_exists: true } measure { name: "failover" } })");
    const Ended plain = real("measure zero.textproto --seeds 1..3");
    EXPECT_EQ(plain.code, 2);
    EXPECT_THAT(plain.out, HasSubstr("line 4: it measured 0 ms"));
}

TEST_F(CiTest, FurtherSeedsGiveAStepItsEffect) {
    write("some.textproto",
          R"(story: "x" duration: "0s" step { at: "1s" transfer { to { servers: 3 } } })");
    std::set<bool> is_idle;
    for (int seed = 1; seed <= 8; ++seed) {
        const std::string words = " some.textproto --seed " + std::to_string(seed);
        is_idle.insert(real("replay" + words).out.find("had no effect") != std::string::npos);
        EXPECT_EQ(real("run" + words).code, 0) << seed;
    }
    EXPECT_THAT(is_idle, ElementsAre(false, true));
}

TEST_F(CiTest, UnservedRunsAreRedOnlyIfTheyAlsoElectNobody) {
    write("down.textproto", R"(story: "x" duration: "5s" nemesis { crash: 1 active_max: 3
        interval { constant: "10ms" } duration { constant: "30s" } })");
    write("electing.textproto", R"(story: "x" duration: "20s" clients { mix { put: 1 } }
        nemesis { crash_leader: 1 interval { constant: "80ms" } duration { constant: "1ms" } }
        step { at: "1s" slow_disk { target { all: true } write { constant: "100ms" } } })");
    for (const auto& [name, code] : {std::pair("down", 2), {"electing", 0}}) {
        const Ended ended =
            real(std::string("run --seeds 1..4 --strict-notes ") + name + ".textproto");
        EXPECT_EQ(ended.code, code) << name;
        EXPECT_THAT(ended.out, HasSubstr("no client was served")) << name;
    }
}

TEST_F(CiTest, AHuntDoesNotPassAFileThatItCouldNotJudge) {
    write("a.textproto", R"(story: "x" duration: "1s" oracles: false)");
    write("b.textproto", R"(story: "x" duration: "1s")");
    EXPECT_EQ(real("hunt a.textproto b.textproto --duration 1s").code, 2);
    EXPECT_EQ(real("hunt a.textproto b.textproto --out merged --merge hunt").code, 2);
}

// The programs that would install, download or compile only write down their calls.
TEST_F(CiTest, TheRecipeBuildsThePackageOnce) {
    write_program("bin/apt-get", "echo \"$*\" >>calls");
    write_program("bin/bash", "echo \"$*\" >>calls");
    write_program("bin/cmake", "test \"$1\" = --build || mkdir -p \"$2/build/release\"");
    write_program("bin/cpack", "echo built >wavetank_1_amd64.deb");
    write_program("bin/curl", "echo \"$5\" >\"$4\"");
    write_program(
        "bin/git",
        "test \"$1\" != clone || { mkdir \"$3/tools\"; cp \"$2/tools/packages\" \"$3/tools\"; }");
    write("install.sh", recipe("install.sh"));
    const std::string install = " TMPDIR=$PWD sh install.sh";
    EXPECT_NE(shell("WAVETANK_VERSION=a" + install).code, 0);
    ASSERT_EQ(shell("WAVETANK_VERSION=a WAVETANK_SOURCE=" WAVETANK_SOURCE_DIR + install).code, 0);
    EXPECT_EQ(read(".wavetank/a.deb"), "built\n");
    EXPECT_THAT(read("calls"), AllOf(HasSubstr(" ninja-build "), HasSubstr("/.wavetank/a.deb")));
    EXPECT_THAT(read("calls"), HasSubstr("/toolchain /usr/local g++ cmake"));
    EXPECT_EQ(shell("WAVETANK_VERSION=a" + install).code, 0) << "the cache needs no sources";
    ASSERT_EQ(shell("WAVETANK_VERSION=b WAVETANK_PACKAGE=place" + install).code, 0);
    EXPECT_THAT(names_in(".wavetank"), ElementsAre("b.deb"));
    EXPECT_EQ(read(".wavetank/b.deb"), "place\n");
}

TEST_F(CiTest, AnAmbushKeepsTheLimitsOfItsNemesis) {
    write("a.textproto", R"(story: "x" duration: "3s"
        nemesis { pause: 1 active_max: 1 ambush: "100%" }
        step { always { holds { any_of { server { target { servers: 1 } is_not: PAUSED } }
                                any_of { server { target { servers: 2 } is_not: PAUSED } } } } })");
    EXPECT_EQ(real("run a.textproto --seeds 1..40").code, 0);
    write("b.textproto", R"(story: "x" servers: 2 duration: "2s"
        nemesis { crash: 1 keep_majority_running: true ambush: "100%" })");
    EXPECT_THAT(real("run b.textproto --seeds 1..10").out, HasSubstr("ambush")) << "it never acts";
}

TEST_F(CiTest, ExplainNamesAFaultThatWaitsForACondition) {
    write("a.textproto", R"(story: "x"
        step { when { operations_ok: 5 } pause { target { servers: 1 } resume_after: "1ms" } }
        step { when { operations_ok: 9 } crash { target { servers: 2 } } }
        step { after: "1s" expect { server { target { servers: 2 } is: UP } } })");
    EXPECT_THAT(real("explain 1 a.textproto").out, HasSubstr("1 of 2"));
}

TEST_F(CiTest, AShrunkScenarioCanStillPass) {
    write("a.textproto", R"(story: "x" servers: 4
        step { when { operations_ok: 1 } change_members { remove { servers: 1 } } }
        step { when { changes_done: 1 } expect { voters: 3 } })");
    int seed = 1;
    while (real("run a.textproto --seed " + std::to_string(seed)).code != 1) ASSERT_LT(++seed, 40);
    const std::string shrink = "shrink a.textproto --seed " + std::to_string(seed);
    ASSERT_EQ(real(shrink + " --to b.textproto").code, 0);
    EXPECT_THAT(real("run b.textproto --print-scenario").out, HasSubstr("servers: 4"));
    EXPECT_THAT(real(shrink + " --duration 1ms").err, HasSubstr("the time ran out"));
}

}  // namespace
}  // namespace wavetank
