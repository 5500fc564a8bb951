// `check` takes each kind of file for what it is, and prints no control characters.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <sstream>

#include "core/base/text.h"
#include "tools/runner/simulation_engine.h"
#include "tools/wavetank/simulate/commands.h"

namespace wavetank {
namespace {

// The exit code, a space, and the output for a folder with these files.
std::string check_folder_with(const std::vector<std::string>& texts,
                              std::vector<std::string> words = {}) {
    const std::string folder = testing::TempDir() + "/check_" + std::to_string(::getpid());
    std::filesystem::create_directories(folder);
    for (std::size_t i = 0; i < texts.size(); ++i) {
        EXPECT_FALSE(write_file(folder + "/" + std::to_string(i) + ".textproto", texts[i]));
    }
    words.push_back(folder);
    const SimulationEngine engine;
    std::ostringstream out;
    const int code =
        run_command(*subcommand_of<kCheckCommand>(),
                    {.name = "wavetank", .engine = &engine, .out = out, .err = out}, words);
    std::filesystem::remove_all(folder);
    return std::to_string(code) + " " + out.str();
}

TEST(CheckCommand, ChecksScenariosAndClusterFilesTogether) {
    using testing::AllOf;
    using testing::HasSubstr;
    using testing::StartsWith;
    const std::string scenario = R"(story: "s" step { label: "\x1b[31mred" mark {} })";
    const std::string cluster = "cluster: 7 servers { id: 1 host: 'db1' port: 7001 }";
    EXPECT_THAT(check_folder_with({scenario, cluster}),
                AllOf(StartsWith("0 "), HasSubstr("Cluster 7 has 1 voter"), HasSubstr("db1"),
                      HasSubstr("[31mred"), testing::Not(HasSubstr("\x1b"))));
    EXPECT_EQ(check_folder_with({scenario, cluster}, {"--quiet"}), "0 ");
    EXPECT_THAT(check_folder_with({scenario + " servrs: 3", cluster + " tsl: 'a'"}, {"--quiet"}),
                AllOf(StartsWith("64 "), HasSubstr("\"servers\"?"), HasSubstr("\"tls\"?")));
    EXPECT_THAT(check_folder_with({cluster + " allow_user: 'no one' allow_group: 'root'"}),
                AllOf(HasSubstr("no user 'no one'"), testing::Not(HasSubstr("no group"))));
    EXPECT_THAT(check_folder_with({cluster}, {"--set", "servers=3"}), StartsWith("64 "));
    EXPECT_THAT(check_folder_with({"table { payload_bytes: 4 }"}),
                AllOf(StartsWith("64 "), HasSubstr("no command 'bench'")));
    EXPECT_THAT(check_folder_with({scenario}, {"/dev/zero"}),
                AllOf(StartsWith("64 "), HasSubstr("more than 8 MiB")));
}

TEST(CommandLine, TakesTheDurationsAndSizesOfFiles) {
    EXPECT_EQ(read_time("--duration", "1m30s").value(), seconds(90));
    for (const char* text : {"100000000h", "300000h", "99999999999999999999999"}) {
        EXPECT_THAT(read_time("--duration", text).error().message, testing::HasSubstr("too long"));
    }
    for (const char* text : {"4096", "4k", "4 KiB"}) {
        EXPECT_EQ(read_size("--payload", text).value(), 4096U);
    }
    EXPECT_FALSE(read_size("--payload", "4k", {.max = 4000}).ok());
    EXPECT_FALSE(read_size("--payload", "99999999999T").ok());
}

}  // namespace
}  // namespace wavetank
