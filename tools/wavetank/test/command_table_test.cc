// What a command gets from its table: parsing, checks, help and verbs.
#include "tools/wavetank/base/command_table.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

namespace wavetank {
namespace {

Result<int> print_servers(const Program& program, const Arguments& given) {
    uint32_t servers = 1;
    option::kServers.read(given, &servers);
    program.out << servers << option::kOut.text(given);
    return kExitPassed;
}

constexpr CommandRow kSampleRows[] = {
    row::text("usage\n"),
    row::option(option::kServers, "N", "how many", NumberRange{1, 60}),
    row::option(option::kJobs, "N", "processes"),
    row::verb({"member add"}, "ID", "adds one"),
    row::more(),
    row::option(option::kOut, "DIR", "a folder"),
    row::as_for_run(option::kTimeout),
    row::as_for_run(option::kKeep),
    row::unlisted(option::kQuiet),
    row::required(option::kServers),
    row::conflict(option::kQuiet, option::kOut),
    row::needs(option::kKeep, option::kOut),
};
constexpr CommandTable kSampleCommand{"sample", "a sample", kSampleRows, print_servers};

std::string output_with(const Subcommand& command, const std::vector<std::string>& words) {
    std::ostringstream out;
    run_command(command, {.name = "wavetank", .out = out, .err = out}, words);
    return out.str();
}

TEST(CommandTable, IsTheHelp) {
    const Subcommand& command = *subcommand_of<kSampleCommand>();
    EXPECT_STREQ(command.help,
                 "usage\n"
                 "  --servers N    how many\n"
                 "  -j, --jobs N   processes\n"
                 "  member add ID  adds one\n");
    EXPECT_EQ(command.more_help(), "  --out DIR  a folder\n  as for 'run': --timeout, --keep\n");
    EXPECT_THAT(verbs_of(kSampleCommand),
                testing::ElementsAre(testing::ElementsAre("member", "add")));
}

TEST(CommandTable, ChecksValuesAndRulesBeforeTheCommandRuns) {
    const Subcommand& command = *subcommand_of<kSampleCommand>();
    EXPECT_EQ(output_with(command, {"--servers", "60"}), "60");
    const std::vector<std::pair<std::vector<std::string>, const char*>> wrong = {
        {{}, "--servers is missing"},
        {{"--servers", "61"}, "--servers must be a whole number from 1 to 60"},
        {{"--servers", "1", "--jobs", "0"}, "--jobs must be a whole number from 1 to 1024"},
        {{"--servers", "1", "--timeout", "soon"}, "--timeout must be a time"},
        {{"--servers", "1", "--quiet", "--out", "o"}, "--quiet and --out exclude each other"},
        {{"--servers", "1", "--keep", "3"}, "--keep needs --out"},
        {{"--servers", "1", "--out", "--quiet"}, "--out needs a value"}};
    for (const auto& [words, message] : wrong)
        EXPECT_THAT(output_with(command, words), testing::HasSubstr(message));
}

TEST(CommandTable, AnApplicationsOwnCommandTakesAnOptionAsAValue) {
    const Subcommand own{"own", "", "out= quiet", print_servers, ""};
    EXPECT_EQ(output_with(own, {"--out", "--quiet"}), "1--quiet");
}

}  // namespace
}  // namespace wavetank
