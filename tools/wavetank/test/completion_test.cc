// What the shell is offered for the commands of `wavetank`.
#include "tools/wavetank/base/completion.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

#include "tools/wavetank/application_main.h"
#include "tools/wavetank/base/dispatch.h"

namespace wavetank {
namespace {

std::vector<std::string> offered_for(const std::vector<std::string>& words) {
    return completions(all_commands(), words);
}

TEST(Completion, OffersEveryCommandAndOnlyOptionsThatItAccepts) {
    EXPECT_EQ(offered_for({""}).size(), all_commands().size());
    for (const Subcommand* command : all_commands()) {
        SCOPED_TRACE(command->name);
        EXPECT_THAT(offered_for({"help", ""}), testing::Contains(command->name));
        const std::vector<std::string> options = offered_for({command->name, "--"});
        EXPECT_THAT(options, testing::Contains("--help"));
        for (const std::string& option : options) {
            if (option == "--help") continue;
            EXPECT_TRUE(read_arguments(command->options, {option, "1"}).ok()) << option;
        }
    }
}

TEST(Completion, OffersOperations) {
    using testing::ElementsAre;
    EXPECT_THAT(offered_for({"cluster", ""}),
                testing::IsSupersetOf({"start", "stop", "kill", "pause", "resume", "ping"}));
    EXPECT_THAT(offered_for({"cluster", "--dir", "here", "he"}), ElementsAre("heal"));
    EXPECT_THAT(offered_for({"client", "member", ""}), ElementsAre("add", "list", "remove"));
    EXPECT_THAT(offered_for({"bench", ""}), testing::IsSupersetOf({"cluster", "show"}));
    EXPECT_THAT(offered_for({"new", ""}), ElementsAre("scenario", "system"));
    EXPECT_THAT(offered_for({"run", "--kn"}), ElementsAre("--known-failure"));
    EXPECT_THAT(offered_for({"client", "w"}), testing::Not(testing::Contains("wavetank")));
}

TEST(Completion, LeavesFilesAndValuesToTheShell) {
    EXPECT_THAT(offered_for({"run", ""}), testing::IsEmpty());
    EXPECT_THAT(offered_for({"cluster", "--dir", "st"}), testing::IsEmpty());
    EXPECT_THAT(offered_for({"client", "put", ""}), testing::IsEmpty());
    EXPECT_THAT(offered_for({"client", "--", "-"}), testing::IsEmpty());
    EXPECT_THAT(offered_for({"nothing", "-"}), testing::IsEmpty());
    EXPECT_THAT(offered_for({}), testing::IsEmpty());
}

TEST(Completion, RefusesAnUnknownShell) {
    std::ostringstream out;
    std::ostringstream err;
    const Program program{.name = "wavetank", .out = out, .err = err, .commands = all_commands()};
    EXPECT_EQ(dispatch(program, {"--completion", "csh"}), kExitUsage);
    EXPECT_EQ(dispatch(program, {"--completion"}), kExitUsage);
    EXPECT_EQ(out.str(), "");
    EXPECT_THAT(err.str(), testing::HasSubstr("bash"));
}

}  // namespace
}  // namespace wavetank
