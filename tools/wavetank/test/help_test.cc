// The help of every command: its first screen fits on the smallest terminal.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

#include "core/base/text.h"
#include "scenarios/generate/matrix.h"
#include "tools/wavetank/application_main.h"
#include "tools/wavetank/base/dispatch.h"
#include "tools/wavetank/cluster/commands.h"

namespace wavetank {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

constexpr std::size_t kColumns = 80;
constexpr std::size_t kLines = 23;  // and one for the prompt

std::string help_with(const std::vector<std::string>& arguments) {
    std::ostringstream out, err;
    const Program program{.name = "wavetank", .out = out, .err = err, .commands = all_commands()};
    EXPECT_EQ(dispatch(program, arguments), kExitPassed);
    EXPECT_EQ(err.str(), "");
    return out.str();
}

void expect_narrow(const std::string& text) {
    for (const std::string_view line : lines_of(text)) EXPECT_LE(line.size(), kColumns) << line;
}

TEST(Help, FirstScreensFit) {
    const std::string general = help_with({"--help"});
    expect_narrow(general);
    EXPECT_LE(lines_of(general).size(), kLines);
    for (const Subcommand* command : all_commands()) {
        SCOPED_TRACE(command->name);
        EXPECT_THAT(general, testing::ContainsRegex(std::string("\n  ([a-z]+, )*") + command->name +
                                                    "[ ,]"));
        const std::string first = help_with({command->name, "-h"});
        EXPECT_EQ(first, help_with({command->name, "--help"}));
        EXPECT_EQ(first, help_with({"help", command->name}));
        EXPECT_THAT(first, StartsWith(std::string("usage: wavetank ") + command->name + " "));
        EXPECT_THAT(first, HasSubstr("\nexample"));
        EXPECT_LE(lines_of(first).size(), kLines);
        expect_narrow(first);
    }
}

TEST(Help, MainCommandsComeFirst) {
    std::string pattern = ":\n";
    for (auto name :
         {"new", "run", "check", "hunt", "replay", "shrink", "explain", "measure", "bench"})
        pattern += std::string("  ") + name + " [^\n]*\n";
    EXPECT_THAT(help_with({"--help"}), testing::ContainsRegex(pattern + "More .*\n  cluster "));
}

TEST(Help, AllHasTheRest) {
    for (const Subcommand* command : all_commands()) {
        SCOPED_TRACE(command->name);
        const std::string all = help_with({command->name, "--help=all"});
        EXPECT_THAT(all, StartsWith(command->help));
        EXPECT_THAT(all, HasSubstr("\nexit code: "));
        expect_narrow(all);
    }
    for (const MatrixFactor& factor : matrix_factors()) {
        EXPECT_THAT(help_with({"run", "--help=all"}),
                    HasSubstr(std::string("\n  ") + factor.name + " "));
    }
}

// Also those that have no line of their own.
TEST(Help, NamesEveryOption) {
    for (const Subcommand* command : all_commands()) {
        const std::string all = help_with({command->name, "--help=all"});
        std::istringstream options(command->options);
        for (std::string each; options >> each && each != "|";) {
            const std::string name = each.substr(0, each.find('='));
            EXPECT_THAT(all, testing::ContainsRegex("--" + name + "[^a-z-]")) << command->name;
        }
    }
}

TEST(Help, ServerProgramSaysItsOwnName) {
    std::ostringstream out, err;
    const Program program{
        .name = "bin/wavetank_server", .out = out, .err = err, .commands = cluster_commands()};
    EXPECT_EQ(dispatch(program, {"--help"}), kExitPassed);
    EXPECT_THAT(out.str(), StartsWith("usage: wavetank_server COMMAND"));
    EXPECT_THAT(out.str(), HasSubstr("example: wavetank_server cluster start"));
    EXPECT_EQ(dispatch(program, {"run"}), kExitUsage);
    EXPECT_THAT(err.str(), StartsWith("wavetank_server: there is no command 'run'"));
}

}  // namespace
}  // namespace wavetank
