// What the commands with runs have in common: deaths, limits, the contract, and the seeds of a
// file.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/storage/sqlite/sqlite.h"
#include "tools/wavetank/test/program_folder.h"

namespace wavetank {
namespace {

using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

class RunnerTest : public ProgramFolder {
 protected:
    Ended stub(const std::string& arguments, const std::string& environment = "") const {
        return run("cd " + folder_ + " && " + environment + " " + WAVETANK_STUB, arguments);
    }
    Ended real(const std::string& arguments) const {
        return run("cd " + folder_ + " && " + WAVETANK_PROGRAM, arguments);
    }
    bool exists(const std::string& name) const {
        return std::filesystem::exists(folder_ + "/" + name);
    }
};

TEST_F(RunnerTest, AFindingInADeadlyEventEndsNoCommand) {
    write("bad.textproto", "fatal 8\n");
    for (const auto& [command, code] : {std::pair{"run bad.textproto --seed 8 --out out", 1},
                                        {"replay 8 bad.textproto --server 1", 1},
                                        {"replay out/bad-seed-8", 1},
                                        {"explain 8 bad.textproto --format perfetto", 0},
                                        {"diff " WAVETANK_STUB " 8 bad.textproto", 0}}) {
        const Ended ended = stub(command);
        EXPECT_EQ(ended.code, code) << command << ended.err;
        EXPECT_THAT(ended.out, HasSubstr("FAIL  bad, seed 8")) << command;
    }
    EXPECT_TRUE(exists("out/bad-seed-8/failure.html"));
    EXPECT_THAT(read("out/bad-seed-8/record.json"), HasSubstr("no answer"));
    EXPECT_EQ(stub("replay 8 bad.textproto --debugger").code, 128 + SIGABRT);
}

TEST_F(RunnerTest, EveryCommandThatJudgesChecksTheContract) {
    write("good.textproto", "");
    for (const char* command : {"run good.textproto", "hunt good.textproto --duration 1ms",
                                "shrink 1 good.textproto", "explain 1 good.textproto"}) {
        const Ended ended = stub(command, "STUB_FORGETFUL=1");
        EXPECT_EQ(ended.code, 1) << command;
        EXPECT_THAT(ended.out, StartsWith("FAIL  the application breaks")) << command;
    }
}

TEST_F(RunnerTest, ABrokenContractLeavesNoReportOfEarlierPasses) {
    write("good.textproto", "");
    const std::string command = "run good.textproto --junit a --html b --json c --digests d";
    ASSERT_EQ(stub(command).code, 0);
    for (const char* report : {"a", "b", "c", "d"}) EXPECT_THAT(read(report), HasSubstr("good"));
    ASSERT_EQ(stub(command, "STUB_FORGETFUL=1").code, 1);
    for (const char* report : {"a", "b", "c", "d"})
        EXPECT_THAT(read(report), HasSubstr("with exit code 1")) << report;
}

TEST_F(RunnerTest, AHuntRepeatsASampleOfTheRunsOfALibrary) {
    write("short.textproto", R"(story: "x" duration: "1s" seed: 16)");
    const Ended ended = real(
        "hunt short.textproto --causes 1 --duration 1ms --system " WAVETANK_STUDENT_WITH_COUNTER);
    EXPECT_EQ(ended.code, 1) << ended.err;
    EXPECT_THAT(ended.out, HasSubstr("determinism: "));
}

TEST_F(RunnerTest, ASlowRunIsUnknownInEveryCommand) {
    write("long.textproto", R"(story: "Healthy." duration: "1000h")");
    for (const char* command :
         {"run long.textproto --out out", "replay 1 long.textproto", "explain 1 long.textproto",
          "hunt long.textproto --duration 1ms --jobs 1"}) {
        const Ended ended = real(std::string(command) + " --timeout 300ms");
        EXPECT_EQ(ended.code, 2) << command << ended.err;
        EXPECT_THAT(ended.out, StartsWith("UNKNOWN")) << command;
    }
    EXPECT_THAT(read("out/long-seed-1/record.json"), HasSubstr("\"site\": \"timeout\""));
    EXPECT_THAT(read("out/long-seed-1/reproduce.txt"), HasSubstr(" --timeout 3\n"));
    EXPECT_THAT(real("shrink 1 long.textproto --timeout 300ms").err, HasSubstr("is unknown"));
}

TEST_F(RunnerTest, TheSeedOfAFileAlwaysRuns) {
    write("own.textproto", R"(story: "x" duration: "1s" seed: 18 seed: 7000)");
    for (const char* options : {"", "--seeds 1..2", "--seeds 1..4 --shard 2/2", "--duration 1ms",
                                "--matrix --row 1 --seeds 1..2"}) {
        ASSERT_EQ(real(std::string("run own.textproto --digests d ") + options).code, 0) << options;
        EXPECT_THAT(read("d"), testing::AllOf(HasSubstr(" 18 "), HasSubstr(" 7000 "))) << options;
    }
    EXPECT_THAT(real("run own.textproto --seed 3").out, StartsWith("PASS  own, seed 3: "));
    EXPECT_THAT(real("replay own.textproto").out, StartsWith("PASS  own, seed 18: "));
    const std::string all = "run own.textproto --seeds 1..4 ";
    ASSERT_EQ(real(all + "--shard 1/2 --json parts/1.json").code, 0);
    ASSERT_EQ(real(all + "--shard 2/2 --json parts/2.json").code, 0);
    EXPECT_THAT(real(all + "--merge parts").out,
                StartsWith("PASS  own, 4 seeds (1..4) and 2 from its file, 6 runs"));
}

TEST_F(RunnerTest, TheCommentWithASeedCountsWhereverItStands) {
    for (const char* before :
         {"", "\xef\xbb\xbf", "# Licence 2.0\r\n\r\n  ", "# Licence\r", "pass 1 "}) {
        write("old.textproto",
              std::string("fail 18\n") + before + "# Fails with seed 18, and more.\r\n");
        EXPECT_EQ(stub("run old.textproto").code, 1) << before;
        EXPECT_EQ(stub("run old.textproto --seeds 1..10").code, 1) << before;
    }
    write("old.textproto", "fail 18\nstory: \"# Fails with seed 18\"\n");
    EXPECT_EQ(stub("run old.textproto").code, 0) << "it is no comment";
}

TEST_F(RunnerTest, OtherFilesOfAFolderAreCounted) {
    std::filesystem::create_directories(folder_ + "/mine/more");
    write("mine/good.textproto", "");
    EXPECT_THAT(stub("run mine").out, Not(HasSubstr("left out")));
    write("mine/bad.txt", "fail 1\n");
    write("mine/more/bad.textproto.bak", "fail 1\n");
    std::filesystem::create_directory_symlink("..", folder_ + "/mine/more/up");
    for (const char* command : {"run mine", "run mine --matrix", "hunt mine --duration 1ms"}) {
        EXPECT_THAT(stub(command).out, HasSubstr("2 other files are left out")) << command;
    }
}

TEST_F(RunnerTest, TheResultNamesTheKindOfTheRuleAndWhatWasNotChecked) {
    write("late.textproto", R"(story: "x" duration: "1ms" liveness { leader_within: "1ms" })");
    const Ended late = real("run late.textproto --json late.json");
    EXPECT_THAT(late.out, HasSubstr("liveness: After the faults have ended"));
    EXPECT_THAT(read("late.json"), testing::ContainsRegex(R"("kind": ?"liveness")"));

    const Ended off = real("run --swarm --seeds 1..3 --no-conformance --json parts/1.json");
    EXPECT_EQ(off.code, 0);
    EXPECT_THAT(off.out, HasSubstr("did not check messages and timers (conformance)"));
    EXPECT_THAT(real("run --swarm --seeds 1..3 --merge parts").err,
                HasSubstr("with --no-conformance"));
    EXPECT_THAT(real("run late.textproto --no-conformance").out,
                HasSubstr("late.textproto --no-conformance"));
}

TEST_F(RunnerTest, PartsThatCheckedLessOrSomethingElseAreNotMerged) {
    write("good.textproto", "");
    ASSERT_EQ(stub("run good.textproto --json parts/1.json").code, 0);
    const Ended more = stub("run good.textproto --merge parts --check-determinism");
    EXPECT_EQ(more.code, 64);
    EXPECT_THAT(more.err, HasSubstr("without --check-determinism"));

    std::filesystem::copy_file(WAVETANK_STUDENT, folder_ + "/raft.so");
    const std::string swarm = "run --swarm --system ./raft.so ";
    ASSERT_EQ(real(swarm + "--json parts/1.json").code, 0);
    std::filesystem::copy_file(WAVETANK_STUDENT_WITH_BUG, folder_ + "/raft.so",
                               std::filesystem::copy_options::overwrite_existing);
    EXPECT_EQ(real(swarm + "--merge parts").code, 64) << "it was built again";
}

TEST_F(RunnerTest, AFailureInOneOfTwoPartsCounts) {
    write("odd.textproto", "waver 1\n");
    for (const auto& [plain, twice] : {std::pair{"a", "b"}, {"b", "a"}}) {
        const std::string run = "run odd.textproto --json parts/";
        ASSERT_EQ(stub(run + plain + ".json").code, 0);
        ASSERT_EQ(stub(run + twice + ".json --check-determinism").code, 1);
        EXPECT_EQ(stub("run odd.textproto --merge parts").code, 1) << plain;
    }
    EXPECT_THAT(stub("run odd.textproto --seeds 1..3 --merge parts").out,
                HasSubstr("'parts' lacks 2 runs"));
}

TEST_F(RunnerTest, MergedHuntsWithoutAVerdictHaveNone) {
    write("blind.textproto", R"(story: "x" duration: "100ms" oracles: false)");
    ASSERT_EQ(real("hunt blind.textproto --duration 100ms --out one").code, 2);
    EXPECT_EQ(real("hunt --out all --merge one").code, 2);
}

TEST_F(RunnerTest, APassSaysWhatAScenarioNeverTested) {
    std::filesystem::create_directory(folder_ + "/some");
    write("some/all.textproto", R"(story: "x" duration: "1s")");
    write("some/less.textproto", R"(story: "x" duration: "1s" conformance: false)");
    EXPECT_THAT(real("run some").out, HasSubstr("did not check messages and timers"));
    // One of these seeds loses checks. What other seeds only do not reach is not named.
    const std::string swarm = real("run --swarm --seeds 1..60").out;
    EXPECT_THAT(swarm, HasSubstr("because a disk was restored"));
    EXPECT_EQ(swarm.find("did not check"), swarm.rfind("did not check"));
    write("lost.textproto", R"(story: "x" network { loss: "100%" } nemesis { crash: 1 })");
    EXPECT_THAT(real("run lost.textproto").out, HasSubstr("did not check the service to clients"));
    // The first election often takes longer than this.
    write("short.textproto", R"(story: "x" duration: "180ms" nemesis { crash: 1 })");
    const std::string seeds = "run short.textproto --seeds 1..20";
    EXPECT_THAT(real(seeds).out, HasSubstr("service to clients during the faults (in 1"));
    EXPECT_EQ(real(seeds + " --set duration=250ms").out.find("service to"), std::string::npos);
}

TEST_F(RunnerTest, ShrinkKeepsTheExpectationAndTheStory) {
    write("nine.textproto", R"(story: "Nine voters." step { at: "500ms" expect { voters: 9 } })");
    ASSERT_EQ(real("shrink 1 nine.textproto --to small.textproto").code, 0);
    EXPECT_THAT(read("small.textproto"), HasSubstr("story: \"Nine voters.\"\nseed: "));
    EXPECT_THAT(real("run small.textproto").out, HasSubstr("to be 9; it is 3"));
}

TEST_F(RunnerTest, AHuntKnowsACauseUnderAnEarlierKey) {
    write("slow.textproto", R"(story: "x" duration: "1ms" liveness { leader_within: "1ms" })");
    const std::string hunt = "hunt slow.textproto --duration 200ms --jobs 1";
    ASSERT_EQ(real(hunt).code, 1);
    {
        auto results = SqliteDatabase::open({folder_ + "/hunt/hunt.db", ""}, SQLITE_OPEN_READWRITE);
        ASSERT_FALSE(results.value().execute(
            "UPDATE scenarios SET cause = CAST('liveness: no leader' AS BLOB);"
            "UPDATE failures SET cause = CAST('liveness: no leader' AS BLOB)"));
    }
    EXPECT_THAT(real(hunt).out, StartsWith("FAIL  1 cause in "));
    EXPECT_FALSE(exists("hunt/liveness_2.textproto"));
    {
        auto results = SqliteDatabase::open({folder_ + "/hunt/hunt.db", ""}, SQLITE_OPEN_READWRITE);
        ASSERT_FALSE(results.value().execute(
            "UPDATE scenarios SET cause = CAST('store (offset 0x4f)' AS BLOB);"
            "UPDATE failures SET cause = CAST('store (offset 0x4f)' AS BLOB)"));
    }
    EXPECT_THAT(real(hunt).out, StartsWith("FAIL  2 causes in ")) << "a function is no earlier key";
}

}  // namespace
}  // namespace wavetank
