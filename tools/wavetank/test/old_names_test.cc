// The names that options had in earlier releases still work, but nothing offers them.
#include "tools/wavetank/base/old_names.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

#include "tools/wavetank/application_main.h"
#include "tools/wavetank/base/command_table.h"
#include "tools/wavetank/base/completion.h"

namespace wavetank {
namespace {

// The arguments that this command of `wavetank` would get, or the error. It does not run.
std::string arguments_seen_by(const std::string& name, const std::vector<std::string>& words) {
    const std::vector<const Subcommand*> commands = all_commands();
    const Subcommand& command = **std::ranges::find(commands, name, &Subcommand::name);
    Result<Arguments> given = read_arguments(command.options, words);
    if (!given.ok()) return given.error().message;
    std::vector<CommandRow> rows;
    const CommandTable* source = command.table;
    if (source->rows.front().table != nullptr) source = source->rows.front().table;
    for (const CommandRow& row : source->rows) {
        if (row.kind == row::Kind::Option || row.kind == row::Kind::Unlisted) rows.push_back(row);
    }
    const auto print = [](const Program& program, const Arguments& arguments) -> Result<int> {
        for (const auto& [option, values] : arguments.options)
            program.out << "--" << option << "=" << values.front() << " ";
        return kExitPassed;
    };
    std::ostringstream out;
    const Result<int> code = run_table({command.name, "", rows, print},
                                       {.name = "wavetank", .out = out, .err = out}, given.value());
    return code.ok() ? out.str() : code.error().message;
}

TEST(OldNames, EachGivesItsValueToThePresentName) {
    for (const OldName& old : old_names()) {
        const std::string command = old.command;
        // These are commands of applications.
        if (command == "measure" || command == "talk" || command == "test") continue;
        SCOPED_TRACE(command + " --" + old.name);
        const std::string earlier = std::string("--") + old.name;
        const std::string present = std::string("--") + old.option->name;
        EXPECT_THAT(arguments_seen_by(command, {earlier, "7"}),
                    testing::HasSubstr(present + "=7" + old.unit + " "));
        EXPECT_THAT(arguments_seen_by(command, {earlier, "7", present, "7"}),
                    testing::EndsWith("two names of one option; give only " + present));
        EXPECT_THAT(arguments_seen_by(command, {earlier + "x"}),
                    testing::Not(testing::HasSubstr("'" + earlier + "'")));
        const std::vector<std::string> offered = completions(all_commands(), {command, "--"});
        EXPECT_THAT(offered, testing::Contains(present));
        EXPECT_THAT(offered, testing::Not(testing::Contains(earlier)));
    }
}

TEST(OldNames, MinutesKeepTheirUnit) {
    using testing::HasSubstr;
    EXPECT_THAT(arguments_seen_by("torture", {"--minutes", "0.5"}), HasSubstr("--duration=0.5m "));
    EXPECT_THAT(arguments_seen_by("torture", {"--minutes", "9s"}), HasSubstr("--duration=9s "));
    EXPECT_THAT(arguments_seen_by("torture", {"--minutes", "1", "--seconds", "1"}),
                HasSubstr("--seconds and --minutes are two names"));
}

TEST(OldNames, ACommandOfTheSameNameWithoutTheOptionLacksThem) {
    EXPECT_THAT(arguments_seen_by("measure", {"--clients", "3"}),
                testing::HasSubstr("there is no option '--clients'"));
}

}  // namespace
}  // namespace wavetank
