// The program as used from a shell: exit codes, output, files, replays, Ctrl-C. It uses the stub of
// stub_main.cc, whose scenario files say what happens with each seed.
#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "core/base/check.h"
#include "core/base/text.h"
#include "reports/stored/failure_folder.h"
#include "tools/wavetank/simulate/progress_line.h"

namespace wavetank {
namespace {

using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

std::string text_of_file(const std::string& path) {
    std::ifstream file(path, std::ios::binary);
    return {std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()};
}

struct Ended {
    int code = 0;
    std::string out;
    std::string err;
};

class ProgramTest : public testing::Test {
 protected:
    ProgramTest() {
        std::string pattern = testing::TempDir() + "/program_test_XXXXXX";
        CHECK(::mkdtemp(pattern.data()) != nullptr);
        folder_ = pattern;
        write("good.textproto", "");
        write("bad.textproto", "fail 3\nunknown 4\nabort 5\nhang 6\nwaver 7\n");
    }
    ~ProgramTest() override { std::filesystem::remove_all(folder_); }

    void write(const std::string& name, const std::string& content) const {
        ASSERT_FALSE(write_file(folder_ + "/" + name, content));
    }
    std::string read(const std::string& name) const { return text_of_file(folder_ + "/" + name); }

    // Runs the program in the test's folder, through a shell.
    Ended wavetank(const std::string& arguments) const {
        const std::string command = "cd " + shell_quoted(folder_) + " && " + WAVETANK_STUB + " " +
                                    arguments + " >stdout 2>stderr </dev/null";
        const int status = std::system(command.c_str());
        return {.code = WIFEXITED(status) ? WEXITSTATUS(status) : -1,
                .out = read("stdout"),
                .err = read("stderr")};
    }

    std::string folder_;
};

TEST_F(ProgramTest, TheResultComesFirst) {
    const Ended passed = wavetank("run good.textproto --seed 9");
    EXPECT_EQ(passed.code, 0);
    EXPECT_THAT(passed.out, StartsWith("PASS  good, seed 9: "));
    EXPECT_THAT(passed.out, HasSubstr("  wavetank replay 9 good.textproto\n"));
    EXPECT_THAT(passed.out, Not(HasSubstr("nobody asks for this")));
    EXPECT_EQ(passed.err, "");
    const Ended failed = wavetank("run bad.textproto --seeds 1..4");
    EXPECT_THAT(failed.out, StartsWith("FAIL  bad, 4 seeds (1..4), 4 runs in "));
    EXPECT_THAT(failed.out, HasSubstr("At most one server wins an election in a term."));
    EXPECT_THAT(failed.out, HasSubstr("  wavetank explain 3 bad.textproto\n"));
    EXPECT_THAT(wavetank("run bad.textproto --seeds 1..4 --details").out,
                HasSubstr(" wavetank replay 3 bad.textproto --narrate 1..7\n"));
    EXPECT_EQ(failed.err, "") << "a failure is told once";
    EXPECT_THAT(wavetank("replay 3 bad.textproto").out, StartsWith("FAIL  bad, seed 3"));
}

TEST_F(ProgramTest, CoverageAndQuietAreAskedFor) {
    EXPECT_THAT(wavetank("run good.textproto --coverage").out,
                HasSubstr("  nobody asks for this\n"));
    const Ended quiet = wavetank("run good.textproto --seeds 1..20 --quiet");
    EXPECT_THAT(quiet.out, testing::MatchesRegex("PASS  [^\n]*\n"));
    EXPECT_EQ(quiet.err, "");
    EXPECT_THAT(wavetank("replay 1 good.textproto --quiet").out,
                testing::MatchesRegex("PASS  [^\n]*\n"));
    EXPECT_EQ(wavetank("run good.textproto --quiet --details").code, 64);
    EXPECT_EQ(wavetank("replay 1 good.textproto --quiet --details").code, 64);
}

TEST_F(ProgramTest, ColoursAreForTerminalsOnly) {
    const auto on_terminal = [this](const std::string& environment) {
        const std::string command = "cd " + shell_quoted(folder_) + " && " + environment +
                                    " script -qec '" + WAVETANK_STUB +
                                    " run good.textproto' /dev/null >stdout </dev/null";
        EXPECT_EQ(std::system(command.c_str()), 0);
        return read("stdout");
    };
    EXPECT_THAT(on_terminal("env -u NO_COLOR"), HasSubstr("\x1b[1;32mPASS\x1b[0m  good"));
    EXPECT_THAT(on_terminal("NO_COLOR=1"), StartsWith("PASS  good"));
}

TEST_F(ProgramTest, ATimeBudgetHasATrueExitCode) {
    const Ended passed = wavetank("run good.textproto --duration 100ms");
    EXPECT_EQ(passed.code, 0);
    EXPECT_THAT(passed.out,
                testing::ContainsRegex("^PASS  good, [0-9]+ seeds \\(1\\.\\.[0-9]+\\)"));
    EXPECT_THAT(passed.out, Not(HasSubstr(" after ")));
    EXPECT_EQ(wavetank("run bad.textproto --duration 100ms --seeds 1..3").code, 1);
    EXPECT_THAT(read("stdout"), HasSubstr("3 seeds (1..3)")) << "a range is not exceeded";
}

TEST_F(ProgramTest, ShardsDivideTheSeeds) {
    const auto part = [&](const std::string& shard) {
        return wavetank("run good.textproto --seeds 1..10 --shard " + shard).out;
    };
    EXPECT_THAT(part("1/3"), HasSubstr("4 seeds (1..4)"));
    EXPECT_THAT(part("2/3"), HasSubstr("3 seeds (5..7)"));
    EXPECT_THAT(part("3/3"), HasSubstr("3 seeds (8..10)"));
}

TEST_F(ProgramTest, MergedShardsAreTheResultOfOneProcess) {
    const std::string all = "run good.textproto bad.textproto --seeds 1..4 --digests ";
    const auto make_part = [&](const std::string& part) {
        return wavetank(all + "part --shard " + part + "/2 --json parts/" + part + ".json").code;
    };
    EXPECT_EQ(wavetank(all + "one").code, 1);
    EXPECT_EQ(make_part("1"), 0);
    EXPECT_THAT(wavetank(all + "merged --merge parts").out, HasSubstr("after 4 of 8 runs"));
    EXPECT_EQ(make_part("2"), 1);
    EXPECT_EQ(wavetank(all + "merged --merge parts").code, 1);
    EXPECT_EQ(read("merged"), read("one"));
    EXPECT_EQ(wavetank("run good.textproto --seeds 1..4 --merge parts").code, 64)
        << "the folder has the results of another command";
}

TEST_F(ProgramTest, MissingShardsMakeTheResultUnknown) {
    const std::string all = "run good.textproto --seeds 1..10";
    wavetank(all + " --shard 2/2 --json parts/2.json");
    const Ended half = wavetank(all + " --merge parts");
    EXPECT_EQ(half.code, 2);
    EXPECT_THAT(half.out, StartsWith("UNKNOWN  good, 5 seeds (6..10)"));
    wavetank(all + " --shard 2/2 --json parts/2_again.json");
    EXPECT_EQ(wavetank(all + " --merge parts").code, 2) << "the same runs count once";
    wavetank(all + " --shard 1/2 --json parts/1.json");
    EXPECT_EQ(wavetank(all + " --merge parts").code, 0);
    std::filesystem::resize_file(folder_ + "/parts/1.json", 100);
    EXPECT_EQ(wavetank(all + " --merge parts").code, 64);
    EXPECT_EQ(wavetank(all + " --merge nowhere").code, 64);
}

TEST_F(ProgramTest, FreshSeedsAreNamed) {
    const Ended ended = wavetank("run good.textproto --seeds fresh");
    EXPECT_EQ(ended.code, 0);
    EXPECT_THAT(ended.out, testing::ContainsRegex("1000 seeds \\([0-9]+000\\.\\.[0-9]+999\\)"));
    EXPECT_THAT(ended.err, StartsWith("seeds from "));
}

TEST_F(ProgramTest, ScenariosAreFoundByName) {
    const Ended named = wavetank("run leader_crash --details");
    EXPECT_EQ(named.code, 0) << named.err;
    EXPECT_THAT(named.out, HasSubstr("/scenarios/library/elections/leader_crash.textproto)\n"));
    EXPECT_THAT(wavetank("replay 1 leader_crahs").err, HasSubstr("did you mean leader_crash?"));
}

TEST_F(ProgramTest, DetailsBeginWithTheSeedAndEndWithTheDigest) {
    const Ended ended = wavetank("run good.textproto --seed 9 --details");
    EXPECT_EQ(ended.code, 0);
    EXPECT_THAT(ended.out, StartsWith("scenario good (good.textproto)\nseed 9\nbuild wavetank "));
    EXPECT_THAT(ended.out, testing::ContainsRegex("verdict pass\ndigest [0-9a-f]{16}\n$"));
    EXPECT_EQ(ended.err, "");
}

TEST_F(ProgramTest, ExitCodesTellTheVerdict) {
    EXPECT_EQ(wavetank("run bad.textproto --seed 1").code, 0);
    EXPECT_EQ(wavetank("run bad.textproto --seed 3").code, 1);
    EXPECT_EQ(wavetank("run bad.textproto --seed 4").code, 2);
    EXPECT_EQ(wavetank("run bad.textproto --seed 5").code, 1);
    EXPECT_EQ(wavetank("run bad.textproto --seed 6 --timeout 1").code, 1);
    EXPECT_EQ(wavetank("run bad.textproto --seeds 1..4").code, 1);
}

TEST_F(ProgramTest, WrongUsageIs64AndSaysWhatIsRight) {
    const struct {
        const char* arguments;
        const char* part;
    } cases[] = {
        {"run", "which scenario?"},
        {"rnu", "did you mean 'run'?"},
        {"run good.textproto --sedes 1..2", "did you mean '--seeds'?"},
        {"run good.textproto --seed x",
         "--seed must be a whole number from 0 to 18446744073709551615"},
        {"run good.textproto --seed 1 --seeds 1..2", "exclude each other"},
        {"run good.textproto --seeds 5..3", "smaller number"},
        {"run good.textproto --seeds five", "1..100"},
        {"run good.textproto --duration long", "--duration must be a time such as"},
        {"run good.textproto --seeds 1..9 --shard 4/3", "--shard must be a part and"},
        {"run good.textproto --shard 1/3", "--shard divides the seeds of --seeds"},
        {"run good.textproto --timeout 0", "--timeout must be a time such as"},
        {"run good.textproto --duration 1s --seed 3", "--duration needs many seeds"},
        {"run good.textproto --seeds 0..18446744073709551615", "too many"},
        {"run good.textproto --jobs 0", "--jobs must be a whole number from 1"},
        {"run good.textproto --trace t --seeds 1..2", "single run"},
        {"run good.textproto --junit-flavor ant", "strict or gitlab"},
        {"run good.textproto --json good.textproto/x", "cannot create the folder"},
        {"run nowhere.textproto", "nowhere.textproto"},
        {"run --swarm good.textproto", "leave 'good.textproto' out"},
        {"run --swarm --matrix", "exclude each other"},
        {"run --matrix", "which scenario?"},
        {"run good.textproto --row 1", "--row needs --matrix"},
        {"run good.textproto --matrix --row 0", "--row must be a whole number from 1"},
        {"run good.textproto --matrix --row 3", "the matrix of good has rows 1 to 2"},
        {"run . --matrix --row 1", "--row is for one scenario, but there are 2"},
        {"run . --print-scenario", "there are 2; choose one file"},
        {"run good.textproto --matrix --print-scenario", "there are 2; choose one --row"},
        {"run --swarm --seeds 1..9 --print-scenario", "there are 9; choose one --seed"},
        {"replay 3 --matrix good.textproto", "name one file and one --row"},
        {"replay --swarm", "give a seed; there are 0 words"},
        {"replay 3 --swarm --server 9", "servers 1 to 3"},
        {"replay 3", "seed 3 of which scenario?"},
        {"replay 3 4 5", "give a seed and a scenario file, or a folder that 'run --out' wrote"},
        {"replay good.textproto", "which seed? 'good.textproto' is in no folder"},
        {"check-history", "Give a file, or - for standard input"},
        {"check-history good.textproto --model list", "--model must be register or kv"},
        {"check-history nowhere.edn", "'nowhere.edn': there is no such file"},
        {"check-history bad.textproto", "bad.textproto: line 1: this is neither a history"},
        {"replay x good.textproto", "the seed must be"},
        {"replay 3 good.textproto --digest xyz", "hexadecimal"},
        {"replay 3 good.textproto --server 9", "servers 1 to 3"},
        {"replay 3 good.textproto --compare nowhere", "nowhere"},
        {"explain 1 good.textproto --format jepsen --html a", "--html writes a page"},
        {"explain 1 good.textproto --format svg", "--format must be one of page, perfetto"},
        {"check", "which scenario?"},
        {"inspect", "give the directory or the database of one server"},
        {"inspect nowhere", "unable to open database file"},
        {"inspect good.textproto", "is not the disk of a server"},
        {"inspect . --entries five", "--entries must be a range"},
    };
    for (const auto& each : cases) {
        const Ended ended = wavetank(each.arguments);
        EXPECT_EQ(ended.code, 64) << each.arguments;
        EXPECT_THAT(ended.err, HasSubstr(each.part)) << each.arguments;
    }
}

TEST_F(ProgramTest, MistakesOfAllFilesAreListed) {
    write("wrong1.textproto", "mistake");
    write("wrong2.textproto", "mistake");
    for (const char* command : {"run . --seeds 1..2", "check ."}) {
        const Ended ended = wavetank(command);
        EXPECT_EQ(ended.code, 64);
        EXPECT_EQ(ended.out, "");
        EXPECT_THAT(ended.err, HasSubstr("wrong1.textproto:1:1: error:"));
        EXPECT_THAT(ended.err, HasSubstr("wrong2.textproto:1:1: error:"));
    }
}

TEST_F(ProgramTest, HelpIsEverywhereAndCheckExplains) {
    for (const char* command : {"--help", "-h", "help", "help run", "run x -h"}) {
        const Ended ended = wavetank(command);
        EXPECT_EQ(ended.code, 0) << command;
        EXPECT_THAT(ended.out, StartsWith("usage: wavetank ")) << command;
    }
    EXPECT_EQ(wavetank("").code, 64);
    EXPECT_THAT(wavetank("--version").out, StartsWith("wavetank 0."));
    EXPECT_EQ(wavetank("check good.textproto").out, "good.textproto\nthree servers, named good\n");
}

TEST_F(ProgramTest, SweepSurvivesDeathsAndTellsHowToReproduce) {
    const Ended ended = wavetank(
        "run . --seeds 1..8 --timeout 1s --jobs 2 --out out --junit new/j.xml --json s.json "
        "--details");
    EXPECT_EQ(ended.code, 1);
    EXPECT_THAT(ended.out, HasSubstr("bad   4 passed, 3 failed, 1 unknown, 60 events\n"
                                     "good  8 passed, 80 events\n"));
    EXPECT_THAT(ended.out, HasSubstr("CHECK failed: word"));
    EXPECT_THAT(ended.out, HasSubstr("killed by signal 6 (Aborted)"));
    // The last event before the crash is found, and the page ends with it.
    EXPECT_THAT(read("out/bad-seed-5/record.json"), HasSubstr("\"event\": 4"));
    EXPECT_TRUE(std::filesystem::exists(folder_ + "/out/bad-seed-5/failure.html"));
    EXPECT_THAT(ended.out, HasSubstr("  reproduce: wavetank run ./bad.textproto --seed 3\n"));
    EXPECT_THAT(ended.err, HasSubstr("FAILED bad seed 6: hang: no result after 1s"));
    EXPECT_THAT(read("new/j.xml"), HasSubstr("tests=\"8\" failures=\"3\" errors=\"1\""));
    EXPECT_THAT(read("s.json"), HasSubstr("\"failed\": 3"));
    EXPECT_EQ(read("out/bad-seed-3/scenario.textproto"), read("bad.textproto"));
    EXPECT_TRUE(std::filesystem::exists(folder_ + "/out/bad-seed-3/events.digests"));
    EXPECT_FALSE(std::filesystem::exists(folder_ + "/out/bad-seed-1"));
    EXPECT_EQ(wavetank("replay 3 bad.textproto --compare out/bad-seed-3").code, 0);
}

// The folder of a failure contains the failed seed, so running it does not use seed 1.
TEST_F(ProgramTest, AFailureFolderHasItsSeed) {
    ASSERT_EQ(wavetank("run bad.textproto --seeds 3..4 --out out").code, 1);
    for (const char* path : {"out/bad-seed-3", "out/bad-seed-3/scenario.textproto"}) {
        const Ended again = wavetank(std::string("run --details ") + path);
        EXPECT_EQ(again.code, 1) << path;
        EXPECT_THAT(again.out,
                    StartsWith("scenario bad (out/bad-seed-3/scenario.textproto)\nseed 3\n"));
        const Ended replayed = wavetank(std::string("replay ") + path);
        EXPECT_EQ(replayed.code, 1) << path;
        EXPECT_THAT(replayed.out, HasSubstr("the same run: every digest is as recorded\n"));
    }
    EXPECT_EQ(wavetank("run out/bad-seed-3 --seed 1").code, 0) << "another one was asked for";
    const Ended both = wavetank("run out");
    EXPECT_EQ(both.code, 1);
    EXPECT_THAT(both.out, HasSubstr("1 failed, 1 unknown"));
    write("out/bad-seed-3/record.json", "{");
    EXPECT_EQ(wavetank("run out/bad-seed-3").code, 64) << "better nothing than another run";
}

TEST_F(ProgramTest, AReportThatCannotBeWrittenIsNoSuccess) {
    for (const char* report : {"--junit", "--json", "--digests", "--trace"}) {
        const Ended full = wavetank(std::string("run good.textproto ") + report + " /dev/full");
        EXPECT_EQ(full.code, 74) << report;
        EXPECT_THAT(full.err, HasSubstr("cannot write '/dev/full'"));
        EXPECT_EQ(wavetank(std::string("run bad.textproto --seed 3 ") + report + " /dev/full").code,
                  1)
            << "a failure says more";
    }
    EXPECT_EQ(wavetank("replay 1 good.textproto --write-event-digests /dev/full").code, 74);
}

TEST_F(ProgramTest, HistoriesOfOthersAreJudged) {
    write("lost.edn",
          "{:process 0, :type :invoke, :f :write, :value 1}\n{:process 0, :type :ok, :f :write}\n"
          "{:process 1, :type :invoke, :f :read}\n{:process 1, :type :ok, :f :read, :value 0}\n");
    const Ended lost = wavetank("check-history lost.edn");
    EXPECT_EQ(lost.code, 1);
    EXPECT_THAT(lost.out, StartsWith("FAIL  lost.edn: not linearizable\n"
                                     "      2 operations by 2 processes on 1 register\n\n"
                                     "      line 3: read by process 1 returned \"0\""));
    EXPECT_THAT(lost.out, HasSubstr("could only be \"1\"\n"));
    EXPECT_THAT(lost.out, HasSubstr("read: returned \"0\"   <--\n"));
    EXPECT_THAT(lost.out, HasSubstr("add --initial 0"));
    // The lines are those of the file, also with an initial value.
    const Ended still_lost = wavetank("check-history lost.edn --initial 0");
    EXPECT_THAT(still_lost.out, HasSubstr("line 3: read by process 1"));
    EXPECT_THAT(still_lost.out, HasSubstr("the value was \"0\""));
    EXPECT_THAT(still_lost.out, Not(HasSubstr("add --initial")));
    write("fine.edn",
          "{:process 1 :type :invoke :f :read}{:process 1 :type :ok :f :read :value 0}");
    EXPECT_EQ(wavetank("check-history fine.edn --initial 0").code, 0);
    EXPECT_EQ(wavetank("check-history fine.edn").code, 1);
    write("open.edn", "{:process 1 :type :invoke :f :read}");
    EXPECT_EQ(wavetank("check-history open.edn").code, 2);
    EXPECT_EQ(wavetank("check-history - --initial 0").code, 2) << "standard input is empty";
}

TEST_F(ProgramTest, SwarmTellsWhatItDrewInTheOrderOfSeeds) {
    const Ended ended = wavetank(
        "run --swarm --seeds 1..5 --jobs 4 --out out --junit j.xml --junit-flavor gitlab "
        "--details");
    EXPECT_EQ(ended.code, 1);
    EXPECT_THAT(ended.out, StartsWith("scenarios drawn by the swarm\nseeds 1..5\nbuild wavetank "));
    EXPECT_THAT(ended.out, HasSubstr("\nseed 1 pass\n"
                                     "seed 2 pass\n"
                                     "seed 3 fail\n"
                                     "seed 4 unknown\n"
                                     "seed 5 fail\n"));
    EXPECT_THAT(ended.out, HasSubstr("swarm  2 passed, 2 failed, 1 unknown, "));
    EXPECT_THAT(ended.out, HasSubstr("  reproduce: wavetank run --swarm --seed 3\n"));
    EXPECT_THAT(read("j.xml"), HasSubstr("classname=\"swarm\""));
    EXPECT_THAT(read("j.xml"), Not(HasSubstr("file=")));
    EXPECT_EQ(read("out/swarm-seed-3/scenario.textproto"),
              wavetank("run --swarm --seed 3 --print-scenario").out + "origin { swarm: true }\n");
    EXPECT_THAT(read("out/swarm-seed-3/reproduce.txt"),
                HasSubstr("wavetank replay 3 out/swarm-seed-3 --"));
    EXPECT_THAT(read("out/swarm-seed-5/scenario.textproto"), StartsWith("# swarm_5\nfail 3\n"));
    EXPECT_FALSE(std::filesystem::exists(folder_ + "/out/swarm-seed-1"));

    const Ended replayed = wavetank("replay 3 --swarm --compare out/swarm-seed-3 --details");
    EXPECT_EQ(replayed.code, 0);
    EXPECT_THAT(replayed.out, HasSubstr("the same run: every digest is as recorded\n"));
}

TEST_F(ProgramTest, SwarmOfOneSeedTellsAll) {
    const Ended ended = wavetank("run --swarm --seed 2 --details");
    EXPECT_EQ(ended.code, 0);
    EXPECT_THAT(ended.out, HasSubstr("\nseed 2 pass\n10 events, "));
}

TEST_F(ProgramTest, MatrixRunsEveryRowAndTellsTheTable) {
    const Ended ended = wavetank("run --matrix good.textproto --seeds 8..9 --out out --details");
    EXPECT_EQ(ended.code, 1);
    EXPECT_THAT(ended.out, StartsWith("scenario good (good.textproto), option matrix:\n"
                                      " row  window\n"
                                      "   1  wide\n"
                                      "   2  narrow\n"
                                      "seeds 8..9\n"));
    EXPECT_THAT(ended.out, HasSubstr("good[1]  2 passed, 20 events\n"
                                     "good[2]  1 passed, 1 failed, 20 events\n"));
    EXPECT_THAT(ended.out, HasSubstr("  reproduce: wavetank run good.textproto --matrix --row 2 "
                                     "--seed 9\n"));
    const std::string folder = failure_folder("out", {.scenario = "good[2]", .seed = 9});
    EXPECT_EQ(read(folder + "/scenario.textproto"), "# good[2]\nfail 9\n");
    EXPECT_THAT(wavetank("run good.textproto --matrix --row 2 --seed 9 --details").out,
                StartsWith("scenario good (good.textproto), option matrix:\n"
                           " row  window\n"
                           "   2  narrow\n"
                           "seed 9\n"));
    EXPECT_EQ(wavetank("replay 9 good.textproto --matrix --row 2 --compare " + folder).code, 0);
    EXPECT_EQ(wavetank("run good.textproto --matrix --row 2 --print-scenario").out,
              "# good[2]\nfail 9\n");
}

TEST_F(ProgramTest, FilesDoNotDependOnTheNumberOfWorkers) {
    ASSERT_EQ(
        wavetank("run good.textproto bad.textproto --seeds 10..60 --jobs 1 --digests one.txt").code,
        0);
    const std::string digest_of_one = read("stdout").substr(read("stdout").rfind("digest"));
    ASSERT_EQ(
        wavetank("run good.textproto bad.textproto --seeds 10..60 --jobs 4 --digests four.txt")
            .code,
        0);
    EXPECT_EQ(read("one.txt"), read("four.txt"));
    EXPECT_THAT(read("one.txt"), StartsWith("bad 10 "));
    EXPECT_THAT(read("stdout"), EndsWith(digest_of_one));
}

TEST_F(ProgramTest, StopOnFailureStops) {
    const Ended ended = wavetank("run bad.textproto --seeds 1..1000 --jobs 1 --stop-on-failure");
    EXPECT_EQ(ended.code, 1);
    EXPECT_THAT(ended.out, HasSubstr("stopped by a failure after 3 of 1000 runs"));
}

TEST_F(ProgramTest, DeterminismCheckNamesTheFirstEventThatDiffers) {
    EXPECT_EQ(wavetank("run good.textproto --seeds 1..5 --check-determinism").code, 0);
    EXPECT_EQ(wavetank("run bad.textproto --seed 7").code, 0);
    const Ended ended = wavetank("run bad.textproto --seed 7 --check-determinism --details");
    EXPECT_EQ(ended.code, 1);
    EXPECT_THAT(ended.out, HasSubstr("the first event that differs is 6\n"));
    EXPECT_THAT(ended.out, HasSubstr("once:        6    0.006000 deliver 2<-1  value "));
}

TEST_F(ProgramTest, TraceKeepsTheEventsBeforeACrash) {
    EXPECT_EQ(wavetank("run bad.textproto --seed 5 --trace t.ndjson").code, 1);
    EXPECT_THAT(read("t.ndjson"), EndsWith("\"words\":\"value 4\"}\n"));
}

TEST_F(ProgramTest, ReplayComparesNarratesAndStops) {
    const Ended plain = wavetank("replay 3 bad.textproto --details");
    EXPECT_EQ(plain.code, 1);
    const std::string digest = plain.out.substr(plain.out.rfind("digest ") + 7, 16);
    EXPECT_EQ(wavetank("replay 3 bad.textproto --digest " + digest).code, 0);
    const Ended different = wavetank("replay 3 bad.textproto --digest 12");
    EXPECT_EQ(different.code, 1);
    EXPECT_THAT(different.out, HasSubstr("NOT the same run"));

    const Ended narrated = wavetank("replay 3 bad.textproto --narrate 6..7");
    EXPECT_THAT(narrated.out, HasSubstr("      6    0.006000 deliver 2<-1  value 6\n"
                                        "      7    0.007000 deliver 2<-1  value 7\n"));
    EXPECT_THAT(narrated.out, Not(HasSubstr("value 8")));
    for (const char* same : {"6ms..7ms", "6..7ms", "6.. --until 7", "6..7 --only 1,deliver"}) {
        const Ended ended = wavetank(std::string("replay 3 bad.textproto --narrate ") + same);
        EXPECT_THAT(ended.out, StartsWith("      6    0.006000 deliver 2<-1  value 6\n")) << same;
        EXPECT_THAT(ended.out, Not(HasSubstr("value 8"))) << same;
    }
    EXPECT_THAT(wavetank("replay 3 bad.textproto --narrate all").out, HasSubstr("value 8"));
    EXPECT_THAT(wavetank("replay 3 bad.textproto --only fault").out, HasSubstr("nothing to"));
    EXPECT_THAT(wavetank("replay 3 bad.textproto --only 3").out, HasSubstr("nothing to"));
    for (const char* wrong : {"--only falt", "--only 9", "--narrate 2s..1s", "--until soon"}) {
        EXPECT_EQ(wavetank(std::string("replay 3 bad.textproto ") + wrong).code, 64) << wrong;
    }
    EXPECT_THAT(wavetank("replay 3 bad.textproto --narrate 900..901").out,
                HasSubstr("nothing to narrate: the run has "));

    const Ended stopped = wavetank("replay 3 bad.textproto --until 7 --server 1 --server 2");
    EXPECT_EQ(stopped.code, 0);
    EXPECT_THAT(stopped.out, HasSubstr("server 2 after event 7:\n  role follower of 2\n"));

    EXPECT_EQ(wavetank("replay 7 bad.textproto --write-event-digests e").code, 0);
    const Ended other = wavetank("replay 7 good.textproto --compare-event-digests e");
    EXPECT_EQ(other.code, 1);
    EXPECT_THAT(other.out, HasSubstr("the first event that differs is 6; here it is\n"));
    EXPECT_THAT(other.out, HasSubstr("\n  OTHER_PROGRAM replay 7 good.textproto --narrate 6..6\n"));
}

TEST_F(ProgramTest, CtrlCLeavesASummaryAndNoProcess) {
    write("stuck.textproto", "hang 2\nhang 3\n");
    // The first seed is through when the summary's line for the second one is awaited in vain.
    const Ended ended = [this] {
        const std::string command =
            "cd " + shell_quoted(folder_) + " && (" + WAVETANK_STUB +
            " run stuck.textproto --seeds 1..3 --jobs 2 --details >stdout 2>stderr & "
            "echo $! >pid; wait $!; echo $? >code) & ";
        EXPECT_EQ(std::system(command.c_str()), 0);
        const auto started = [this] { return read("stdout").find("build") != std::string::npos; };
        for (int i = 0; i < 500 && !started(); ++i) ::usleep(10'000);
        ::usleep(100'000);
        ::kill(std::atoi(read("pid").c_str()), SIGINT);
        for (int i = 0; i < 500 && read("code").empty(); ++i) ::usleep(10'000);
        return Ended{.code = std::atoi(read("code").c_str()), .out = read("stdout"), .err = ""};
    }();
    EXPECT_EQ(ended.code, 130);
    EXPECT_THAT(ended.out, HasSubstr("interrupted after 1 of 3 runs\nverdict unknown\n"));
}

TEST(ProgressLine, TellsRateAndTimeToGo) {
    EXPECT_EQ(progress_text(1000, {.passed = 99, .failed = 1}, seconds(4)),
              "100 of 1000 runs, 25.0 per second, 0:36 to go, 1 failed");
    EXPECT_EQ(progress_text(100'000, {.passed = 10}, seconds(10)),
              "10 of 100000 runs, 1.0 per second, 27:46:30 to go");
    EXPECT_EQ(progress_text(10, {.passed = 90}, seconds(9), seconds(60)),
              "90 runs, 10.0 per second, 0:51 to go");
    EXPECT_EQ(progress_text(10, {}, seconds(0)), "0 of 10 runs, 0.0 per second");
}

TEST_F(ProgramTest, APassSaysIfLessWasDoneThanTheUserMayThink) {
    const Ended one = wavetank("run good.textproto --seeds 1000");
    EXPECT_EQ(one.code, 0);
    EXPECT_THAT(
        one.out,
        StartsWith("PASS  good, seed 1000: only 1 run; for 1000 seeds write --seeds 1..1000\n"));
    EXPECT_THAT(wavetank("run good.textproto --seeds 5..5").out, Not(HasSubstr("only")));

    const Ended stopped = wavetank("replay 3 bad.textproto --digest 1 --until 5");
    EXPECT_EQ(stopped.code, 2);
    EXPECT_THAT(stopped.out, HasSubstr("nothing was compared"));
}

TEST_F(ProgramTest, PartsOfAnotherTextOrBuildAreNotMerged) {
    const std::string all = "run good.textproto --seeds 1..2";
    ASSERT_EQ(wavetank(all + " --json parts/1.json").code, 0);
    write("good.textproto", "fail 1\n");
    const Ended edited = wavetank(all + " --merge parts");
    EXPECT_EQ(edited.code, 64);
    EXPECT_THAT(edited.err, HasSubstr("another text of the scenario good"));

    write("good.textproto", "");
    ASSERT_EQ(wavetank(all + " --merge parts").code, 0);
    std::string part = read("parts/1.json");
    const std::string program = R"("program_digest": ")";
    std::string rebuilt = part;
    write("parts/1.json", rebuilt.replace(part.find(program) + program.size(), 8, "12345678"));
    EXPECT_THAT(wavetank(all + " --merge parts").err, HasSubstr("build of the same commit"));
    const std::string compiler = R"("compiler": ")";
    write("parts/1.json", rebuilt.insert(part.find(compiler) + compiler.size(), "x"));
    EXPECT_THAT(wavetank(all + " --merge parts").out, HasSubstr("another compiler"));

    const std::string commit = R"("commit": ")";
    write("parts/1.json", part.insert(part.find(commit) + commit.size(), "0"));
    EXPECT_THAT(wavetank(all + " --merge parts").err, HasSubstr("another build"));
}

}  // namespace
}  // namespace wavetank
