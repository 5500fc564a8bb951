// What a command gets from its table: parsing, checks, help and verbs.
#include "tools/wavetank/base/command_table.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

namespace wavetank {
namespace {

Result<int> print_lanes(const Program& program, const Arguments& given) {
    uint32_t lanes = 1;
    option::kLanes.read(given, &lanes);
    program.out << lanes << option::kOut.text(given);
    return kExitPassed;
}

constexpr CommandRow kSampleRows[] = {
    row::text("usage\n"),
    row::option(option::kLanes, "N", "how many", NumberRange{1, 60}),
    row::option(option::kJobs, "N", "processes"),
    row::verb({"member add"}, "ID", "adds one"),
    row::more(),
    row::option(option::kOut, "DIR", "a folder"),
    row::as_for_run(option::kTimeout),
    row::as_for_run(option::kKeep),
    row::unlisted(option::kQuiet),
    row::required(option::kLanes),
    row::conflict(option::kQuiet, option::kOut),
    row::needs(option::kKeep, option::kOut),
};
constexpr CommandTable kSampleCommand{"sample", "a sample", kSampleRows, print_lanes};

std::string output_with(const Subcommand& command, const std::vector<std::string>& words) {
    std::ostringstream out;
    run_command(command, {.name = "wavetank", .out = out, .err = out}, words);
    return out.str();
}

TEST(CommandTable, IsTheHelp) {
    const Subcommand& command = *subcommand_of<kSampleCommand>();
    EXPECT_STREQ(command.help,
                 "usage\n"
                 "  --lanes N      how many\n"
                 "  -j, --jobs N   processes\n"
                 "  member add ID  adds one\n");
    EXPECT_EQ(command.more_help(), "  --out DIR  a folder\n  as for 'run': --timeout, --keep\n");
    EXPECT_THAT(verbs_of(kSampleCommand),
                testing::ElementsAre(testing::ElementsAre("member", "add")));
}

TEST(CommandTable, ChecksValuesAndRulesBeforeTheCommandRuns) {
    const Subcommand& command = *subcommand_of<kSampleCommand>();
    EXPECT_EQ(output_with(command, {"--lanes", "60"}), "60");
    const std::vector<std::pair<std::vector<std::string>, const char*>> wrong = {
        {{}, "--lanes is missing"},
        {{"--lanes", "61"}, "--lanes must be a whole number from 1 to 60"},
        {{"--lanes", "1", "--jobs", "0"}, "--jobs must be a whole number from 1 to 1024"},
        {{"--lanes", "1", "--timeout", "soon"}, "--timeout must be a time"},
        {{"--lanes", "1", "--quiet", "--out", "o"}, "--quiet and --out exclude each other"},
        {{"--lanes", "1", "--keep", "3"}, "--keep needs --out"},
        {{"--lanes", "1", "--out", "--quiet"}, "--out needs a value"}};
    for (const auto& [words, message] : wrong)
        EXPECT_THAT(output_with(command, words), testing::HasSubstr(message));
}

TEST(CommandTable, AnApplicationsOwnCommandTakesAnOptionAsAValue) {
    const Subcommand own{"own", "", "out= quiet", print_lanes, ""};
    EXPECT_EQ(output_with(own, {"--out", "--quiet"}), "1--quiet");
}

}  // namespace
}  // namespace wavetank
