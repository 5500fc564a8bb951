#include "sim/hosting/exec/printed_log.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace wavetank {
namespace {

// Such as "snapshot 2, 1:a 3:b", with the term and the data of each entry.
std::string log_after(std::initializer_list<const char*> lines) {
    PrintedLog log;
    for (const char* line : lines) {
        if (const std::optional<Error> error = log.on_line(line)) return error->message;
    }
    log.on_report();
    std::string words = "snapshot " + std::to_string(log.snapshot()) + ",";
    for (uint64_t index = log.snapshot() + 1; index <= log.last_index(); ++index)
        words += " " + std::to_string(log.at(index).term) + ":" + log.at(index).data;
    return words;
}

TEST(PrintedLogTest, AnEntryReplacesAllFromItsIndexOn) {
    EXPECT_EQ(log_after({"entry=1 term=1 data=a b\r", "entry=2  term=1", "entry=3 term=1 data=c"}),
              "snapshot 0, 1:a b 1: 1:c");
    EXPECT_EQ(log_after({"entry=1 term=1", "entry=2 term=1", "entry=3 term=1", "entry=2 term=4"}),
              "snapshot 0, 1: 4:");
}

TEST(PrintedLogTest, ASnapshotKeepsLaterEntriesOnlyBehindItsOwnLastOne) {
    const auto after = [](const char* snapshot) {
        return log_after({"entry=1 term=1", "entry=2 term=1", "entry=3 term=2 data=c", snapshot});
    };
    EXPECT_EQ(after("snapshot=2 term=1"), "snapshot 2, 2:c");
    EXPECT_EQ(after("snapshot=2 term=2"), "snapshot 2,");
    EXPECT_EQ(after("snapshot=9 term=2"), "snapshot 9,");
    EXPECT_EQ(log_after({"snapshot=9 term=2", "entry=10 term=3 data=d"}), "snapshot 9, 3:d");
}

TEST(PrintedLogTest, LinesCountFromTheNextReportOn) {
    PrintedLog log;
    EXPECT_FALSE(log.on_line("entry=1 term=1"));
    EXPECT_EQ(log.last_index(), 0U);
    EXPECT_TRUE(log.has_more());
    log.on_report();
    EXPECT_EQ(log.last_index(), 1U);
    EXPECT_FALSE(log.has_more());
}

TEST(PrintedLogTest, LongDataThatDiffersAtItsEndStaysDifferent) {
    const std::string line = "entry=1 term=1 data=" + std::string(5000, 'x');
    const std::string first = log_after({(line + "a").c_str()});
    EXPECT_LT(first.size(), 200U);
    EXPECT_NE(first, log_after({(line + "b").c_str()}));
}

TEST(PrintedLogTest, AWrongLineIsNamed) {
    for (const char* line :
         {"entry=1", "entry=x term=1", "entry=1 term=-1", "entry=1 term=1 text=a", "entry=0 term=0",
          "entry=2 term=1", "snapshot=1 term=1 data=a", "snapshot=99999999999 term=1"})
        EXPECT_THAT(log_after({line}), testing::HasSubstr(line));
}

}  // namespace
}  // namespace wavetank
