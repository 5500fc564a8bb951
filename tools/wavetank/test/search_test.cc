// `shrink`, `explain` and `hunt` with the real simulator.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/storage/sqlite/sqlite.h"
#include "tools/wavetank/test/program_folder.h"

namespace wavetank {
namespace {

using testing::HasSubstr;
using testing::Not;

// Expects that clients are served within 1 ms. The crash and the pause do not matter.
constexpr const char* kImpatient = R"(
story: "Nobody notices a crash."
servers: 5
options { follower_reads: true }
step { at: "500ms" pause { target { servers: 1 } resume_after: "10ms" } }
step { when { operations_ok: 20 } }
step { mark {} }
step { crash { target { leader: true } } }
step { when { operations_ok: 1 since_mark: true } within: "1ms" }
)";

class SearchTest : public ProgramFolder {
 protected:
    SearchTest() {
        write("impatient.textproto", kImpatient);
        write("calm.textproto", "story: \"Nothing happens.\" duration: \"1s\"");
    }
    // The number in "2 causes in 17 runs".
    static uint64_t runs_in(const std::string& out) {
        return std::stoull(out.substr(out.find(" in ") + 4));
    }
    Ended search(const std::string& arguments) const {
        return run("cd " + folder_ + " && " + WAVETANK_PROGRAM, arguments);
    }
};

TEST_F(SearchTest, ShrinkLeavesWhatTheFailureNeeds) {
    const Ended shrunk = search("shrink 1 impatient.textproto --to small.textproto");
    EXPECT_EQ(shrunk.code, 0) << shrunk.err;
    const std::string small = read("small.textproto");
    EXPECT_THAT(small, Not(HasSubstr("servers: 5")));
    EXPECT_THAT(small, Not(HasSubstr("pause")));
    EXPECT_THAT(small, Not(HasSubstr("duration"))) << "it has its default";
    EXPECT_EQ(search("run small.textproto --seed 1").code, 1);
}

// Another server takes over in about half of the runs, and in some there is another reason.
TEST_F(SearchTest, ShrinkKeepsThePremiseAndCountsAsRunDoes) {
    write("a.textproto", R"(story: "Server 1 takes over when server 2 crashes." duration: "0s"
        step { campaign { target { servers: 2 } } }
        step { when { operations_ok: 2 } crash { target { servers: 2 } } }
        step { when { leader_is: 1 } within: "200ms" } liveness { owed: false })");
    ASSERT_EQ(search("shrink 1 a.textproto --to small.textproto").code, 0);
    const std::string small = read("small.textproto");
    EXPECT_THAT(small, HasSubstr("crash { target { servers: [2] } }"));
    const std::string failed = std::to_string(std::stoi(small.substr(small.find("with ") + 5)));
    const std::string runs = std::to_string(std::stoi(small.substr(small.find(" of ") + 4)));
    EXPECT_THAT(search("run small.textproto --set sample= --quiet --seeds 1.." + runs).out,
                HasSubstr(" " + failed + " failed"));
}

// A client neither repeats its request in time, nor asks for the status of its server.
TEST_F(SearchTest, ShrinkNamesTheMessagesThatWereLost) {
    write("lossy.textproto", R"(story: "Nothing is lost." servers: 1
        client_network { loss: "60%" }
        clients { count: 1 request_timeout: "9s" }
        step { when { operations_ok: 1 } within: "2s" })");
    const Ended shrunk = search("shrink 1 lossy.textproto");
    EXPECT_THAT(shrunk.out, HasSubstr("message_fault {")) << shrunk.err;
    EXPECT_THAT(shrunk.out, Not(HasSubstr("loss:")));
}

TEST_F(SearchTest, ExplainNamesWhatTheFailureNeeds) {
    write("second_term.textproto",
          "story: \"There is no second term.\"\n"
          "step { at: \"1s\" crash { target { leader: true } } }\n"
          "step { at: \"2s\" change_clock { target { servers: 1 } step: \"1ms\" } }\n"
          "step { at: \"5s\" expect { metric: TERM max: 1 } }");
    const Ended explained = search("explain 1 second_term.textproto");
    EXPECT_EQ(explained.code, 0) << explained.err;
    EXPECT_THAT(explained.out,
                HasSubstr("it needs 1 of 2 faults:\n  - crash the leader, at 1 s\n"));
    EXPECT_THAT(explained.out, testing::ContainsRegex("server . +needed fault: crashes"));
    EXPECT_THAT(explained.out, Not(HasSubstr("the clock")));
    EXPECT_TRUE(std::filesystem::exists(folder_ + "/failure.html"));
    const std::string failure = read("failure.html");
    EXPECT_THAT(search("explain 1 calm.textproto").out, Not(HasSubstr("it needs")));
    EXPECT_TRUE(std::filesystem::exists(folder_ + "/run.html"));
    EXPECT_TRUE(read("failure.html") == failure) << "a run that passes has replaced it";
}

// Either crash is enough for a second term, so neither of them alone is needed.
TEST_F(SearchTest, ExplainNamesFaultsThatCanReplaceEachOther) {
    write("second_term.textproto",
          "story: \"There is no second term.\"\n"
          "step { at: \"1s\" crash { target { leader: true } } }\n"
          "step { at: \"2s\" change_clock { target { servers: 1 } step: \"1ms\" } }\n"
          "step { at: \"3s\" restart { target { all: true may_be_nobody: true } } }\n"
          "step { at: \"4s\" crash { target { leader: true } } }\n"
          "step { at: \"7s\" expect { metric: TERM max: 1 } }");
    const Ended explained = search("explain 1 second_term.textproto");
    EXPECT_EQ(explained.code, 0) << explained.err;
    EXPECT_THAT(explained.out, HasSubstr("it needs 1 of 4 faults:\n  - crash the leader, at 4 s; "
                                         "or else crash the leader, at 1 s\n"));
}

// The signal mostly comes after the first run, which takes about half a second.
TEST_F(SearchTest, ASignalEndsShrink) {
    write("slow.textproto",
          "story: \"Too many operations are expected.\"\n"
          "step { when { operations_ok: 1000000 } within: \"100s\" }");
    const Ended stopped =
        run("cd " + folder_ + " && timeout --preserve-status -s INT 1.5 " + WAVETANK_PROGRAM,
            "shrink 1 slow.textproto");
    EXPECT_EQ(stopped.code, 130) << stopped.err;
    EXPECT_THAT(stopped.err, Not(HasSubstr("does not fail")));
}

TEST_F(SearchTest, ShrinkChecksFirstWhetherItCanWrite) {
    const Ended shrunk =
        search("shrink 1 impatient.textproto --to impatient.textproto/small.textproto");
    EXPECT_EQ(shrunk.code, 74);
    EXPECT_THAT(shrunk.err, HasSubstr("cannot create the folder"));
    EXPECT_THAT(shrunk.err, Not(HasSubstr("runs in"))) << "nothing was searched";
}

TEST_F(SearchTest, ShrinkNeedsAFailure) {
    const Ended shrunk = search("shrink 1 calm.textproto");
    EXPECT_EQ(shrunk.code, 1);
    EXPECT_THAT(shrunk.err, HasSubstr("seed 1 does not fail"));
}

TEST_F(SearchTest, HuntsInAFolderContinueAndCanBeMerged) {
    const Ended first = search("hunt impatient.textproto --causes 1 --duration 60s --out one");
    EXPECT_EQ(first.code, 1) << first.err;
    EXPECT_THAT(first.out, HasSubstr("1 cause in "));
    EXPECT_THAT(first.out, HasSubstr("run one/timeline.textproto\n"));
    const Ended calm = search("hunt calm.textproto --duration 1s --out two");
    EXPECT_EQ(calm.code, 0) << calm.err;
    const Ended merged = search("hunt --out two --merge one");
    EXPECT_EQ(merged.code, 1);
    EXPECT_EQ(runs_in(merged.out), runs_in(first.out) + runs_in(calm.out));
    EXPECT_THAT(merged.out, HasSubstr("two/timeline.html shows it"));
    std::filesystem::rename(folder_ + "/two", folder_ + "/three");
    const Ended moved = search("hunt calm.textproto --duration 1s --out three");
    EXPECT_THAT(moved.out, HasSubstr("run three/timeline.textproto\n"));
    EXPECT_EQ(search("run three/timeline.textproto").code, 1);
}

TEST_F(SearchTest, ACauseThatComesAgainIsNotFixed) {
    const std::string hunt = "hunt impatient.textproto --causes 1 --duration 10s --out one";
    ASSERT_EQ(search(hunt).code, 1);
    {
        // As after a fix that only helps the small scenario.
        auto results = SqliteDatabase::open({folder_ + "/one/hunt.db", ""}, SQLITE_OPEN_READWRITE);
        ASSERT_FALSE(results.value().execute("UPDATE scenarios SET text = 'story: \"Passes.\"'"));
    }
    std::filesystem::copy(folder_ + "/one", folder_ + "/two");
    EXPECT_EQ(search("hunt calm.textproto --duration 1s --out one").code, 0);
    const Ended again = search(hunt);
    EXPECT_EQ(again.code, 1);
    EXPECT_THAT(again.out, HasSubstr("run one/timeline_2.textproto\n"));
    EXPECT_EQ(search("hunt --out two --merge one").code, 1);
}

TEST_F(SearchTest, DamagedResultsAreNotTakenForNoCauses) {
    ASSERT_EQ(search("hunt impatient.textproto --causes 1 --duration 60s --out one").code, 1);
    int64_t page = 0;
    int64_t page_bytes = 0;
    {
        auto results = SqliteDatabase::open({folder_ + "/one/hunt.db", ""}, SQLITE_OPEN_READWRITE);
        page = results.value()
                   .integer("SELECT rootpage FROM sqlite_schema WHERE name = 'failures'")
                   .value();
        page_bytes = results.value().integer("PRAGMA page_size").value();
    }
    std::string bytes = read("one/hunt.db");
    bytes.at(static_cast<std::size_t>((page - 1) * page_bytes)) = 'x';
    write("one/hunt.db", bytes);
    const Ended damaged = search("hunt calm.textproto --duration 1s --out one");
    EXPECT_EQ(damaged.code, 74);
    EXPECT_THAT(damaged.err, HasSubstr("one/hunt.db"));
    EXPECT_NE(search("hunt --out two --merge one").code, 0);
}

TEST_F(SearchTest, AGuidedHuntIsForTheSwarm) {
    EXPECT_EQ(search("hunt --guided --duration 1s").code, 0);
    EXPECT_EQ(search("hunt --guided calm.textproto").code, 64);
}

TEST_F(SearchTest, ExplainNamesTheOnlyFault) {
    write("short.textproto",
          "story: \"There is no time for an election.\" duration: \"1s\"\n"
          "liveness { leader_within: \"1ms\" }\n"
          "step { at: \"1.234567s\" crash { target { all: true } } }");
    EXPECT_THAT(search("explain 1 short.textproto").out,
                testing::AllOf(testing::ContainsRegex("servers 1, 2, 3 +needed fault: crash"),
                               testing::HasSubstr("- crash all servers")));
}

TEST_F(SearchTest, HuntTellsWhatIsWrong) {
    write("unjudged.textproto", "story: \"Nothing is checked.\" oracles: false");
    EXPECT_EQ(search("hunt unjudged.textproto --duration 1s").code, 2);
    EXPECT_THAT(search("hunt --merge nowhere").err, HasSubstr("no hunt has been there"));
    EXPECT_EQ(search("hunt --out impatient.textproto --duration 1s").code, 74);
}

TEST_F(SearchTest, DiffComparesTwoPrograms) {
    const Ended same = search("diff " WAVETANK_PROGRAM " 1 calm.textproto");
    EXPECT_EQ(same.code, 0) << same.err;
    EXPECT_THAT(same.out, HasSubstr("the same run"));
    const Ended drawn = search("diff " WAVETANK_PROGRAM " 1 --swarm --html none.html");
    EXPECT_EQ(drawn.code, 0) << drawn.out << drawn.err;
    EXPECT_THAT(drawn.out, HasSubstr("so there is no page"));
    // The stub has another simulator.
    const Ended other = search("diff " WAVETANK_STUB " 1 calm.textproto --html diff.html");
    EXPECT_EQ(other.code, 1) << other.err;
    EXPECT_THAT(other.out, HasSubstr("event 1 is the first one that differs"));
    EXPECT_THAT(other.out, HasSubstr("deliver 2<-1  value 1\n"));
    EXPECT_THAT(other.out, HasSubstr("\nold: PASS  calm, seed 1"));
    EXPECT_THAT(read("diff.html"), HasSubstr("#event=1'"));
    EXPECT_EQ(search("diff nowhere 1 calm.textproto").code, 74);
}

TEST_F(SearchTest, AProgramThatCannotReadOurScenarioDrawsItsOwn) {
    write("older", R"(#!/bin/sh
case "$1" in
check) exit 64 ;;
run) echo 'story: "Drawn by the older program." duration: "1s"'; exit ;;
esac
grep -q "by the older" "$3" && exec )" WAVETANK_PROGRAM R"( "$@"
exit 64
)");
    std::filesystem::permissions(folder_ + "/older", std::filesystem::perms::owner_all);
    const Ended same = search("diff ./older 1 --swarm");
    EXPECT_EQ(same.code, 0) << same.err;
    EXPECT_THAT(same.out, HasSubstr("so both run its own"));
    write("newer.textproto", R"(story: "x" duration: "1s")");
    const Ended refused = search("diff ./older 1 newer.textproto");
    EXPECT_EQ(refused.code, 74);
    EXPECT_THAT(refused.err, HasSubstr("may be too old"));
}

TEST_F(SearchTest, AFolderMayHoldTextFormatOfOtherPrograms) {
    std::filesystem::create_directory(folder_ + "/mine");
    write("mine/model.pbtxt", "name: \"a model\"");
    EXPECT_EQ(search("run mine").code, 64);
    write("mine/calm.txtpb", read("calm.textproto"));
    const Ended ended = search("run mine");
    EXPECT_EQ(ended.code, 0) << ended.err;
    EXPECT_THAT(ended.err, HasSubstr("mine/model.pbtxt is left out"));
    write("mine/typo.txtpb", "story: \"x\" srevers: 3");
    EXPECT_EQ(search("run mine").code, 64);
}

}  // namespace
}  // namespace wavetank
