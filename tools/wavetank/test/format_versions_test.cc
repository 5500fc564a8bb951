// What another build has stored: a newer format is refused, and a replay names the other build.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <regex>

#include "core/storage/sqlite/sqlite.h"
#include "tools/wavetank/test/program_folder.h"

namespace wavetank {
namespace {

using testing::HasSubstr;
using testing::Not;

class FormatVersionsTest : public ProgramFolder {
 protected:
    FormatVersionsTest() {
        write("never.textproto",
              R"(story: "Fails." step { at: "1s" expect { metric: TERM min: 1000 } })");
        EXPECT_EQ(simulate("run never.textproto --seed 7 --out out").code, 1);
    }
    Ended simulate(const std::string& arguments) const {
        return run("cd " + folder_ + " && " + WAVETANK_PROGRAM, arguments);
    }
    void edit(const std::string& name, const std::regex& pattern, const char* replacement) const {
        const std::string before = read(name);
        write(name, std::regex_replace(before, pattern, replacement));
        EXPECT_NE(read(name), before) << name;
    }
    static void expect_refused(const Ended& ended) {
        EXPECT_EQ(ended.code, 64) << ended.out;
        EXPECT_THAT(ended.err, HasSubstr("has version 2, this program knows versions up to 1"));
    }

    const std::string record_ = "out/never-seed-7/record.json";
    const std::string digests_ = "out/never-seed-7/events.digests";
    const std::regex version_{R"("format_version": 1)"};
};

TEST_F(FormatVersionsTest, AReplaySaysThatAnotherBuildMadeTheRecord) {
    const std::string replay = "replay 7 never.textproto --compare out/never-seed-7";
    EXPECT_THAT(simulate(replay).out, Not(HasSubstr("another build")));

    edit(record_, std::regex(R"("commit": "\w+")"), R"("commit": "0123abcd")");
    const Ended same = simulate(replay);
    EXPECT_EQ(same.code, 0);
    EXPECT_THAT(same.out, HasSubstr("another build made the record"));
    EXPECT_THAT(same.out, HasSubstr("commit 0123abcd"));
    EXPECT_THAT(simulate("replay 7 never.textproto --compare-event-digests " + digests_).out,
                HasSubstr("commit 0123abcd"));

    edit(record_, std::regex(R"("digest": "\w+")"), R"("digest": "0000000000000001")");
    const Ended different = simulate(replay);
    EXPECT_EQ(different.code, 1);
    EXPECT_THAT(different.out, HasSubstr("digests may differ between builds"));
}

TEST_F(FormatVersionsTest, ANewerRecordIsRefused) {
    edit(record_, version_, R"("format_version": 2)");
    edit(record_, std::regex(R"("seed": "7")"), R"("seed": [7])");
    expect_refused(simulate("replay out/never-seed-7"));
    expect_refused(simulate("run out/never-seed-7"));
}

TEST_F(FormatVersionsTest, NewerEventDigestsAreRefused) {
    write(digests_, "WTDIGES2" + read(digests_).substr(8));
    expect_refused(simulate("replay out/never-seed-7"));
}

TEST_F(FormatVersionsTest, ANewerSessionIsNotMerged) {
    ASSERT_EQ(simulate("run never.textproto --seed 7 --json parts/1.json").code, 1);
    edit("parts/1.json", version_, R"("format_version": 2)");
    expect_refused(simulate("run never.textproto --seed 7 --merge parts"));
}

TEST_F(FormatVersionsTest, ANewerHuntIsRefusedAndNotChanged) {
    const std::string hunt = "hunt never.textproto --duration 1ms --jobs 1 --out hunt";
    ASSERT_LE(simulate(hunt).code, 2);
    {
        auto database =
            SqliteDatabase::open({folder_ + "/hunt/hunt.db", ""}, SQLITE_OPEN_READWRITE);
        EXPECT_EQ(database.value().integer("PRAGMA user_version").value(), 2);
        ASSERT_FALSE(database.value().execute("PRAGMA user_version=3"));
    }
    const std::string before = read("hunt/hunt.db");
    const Ended ended = simulate(hunt);
    EXPECT_GT(ended.code, 2);
    EXPECT_THAT(ended.err, HasSubstr("hunt.db has version 3"));
    EXPECT_EQ(read("hunt/hunt.db"), before);
}

TEST_F(FormatVersionsTest, ANewerCalibrationIsRefused) {
    write("here.settings", "# format_version: 1\nservers=1\n");
    write("calm.textproto", R"(story: "x" duration: "1s")");
    EXPECT_EQ(simulate("run calm.textproto --set @here.settings").code, 0);
    edit("here.settings", std::regex("version: 1"), "version: 2");
    expect_refused(simulate("run calm.textproto --set @here.settings"));
}

}  // namespace
}  // namespace wavetank
