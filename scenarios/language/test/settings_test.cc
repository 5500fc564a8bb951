// --set and --vary change the text of a scenario, and the parser judges the result.
#include "scenarios/language/settings.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "core/base/text.h"
#include "core/text/test/saved_forms.h"
#include "scenarios/language/parse.h"
#include "scenarios/language/print.h"

namespace wavetank {
namespace {

constexpr const char* kToChange = R"(story: "s"
servers: 3;  # servers: 4
network { latency { uniform {
    max: "1ms" } } loss: "1%" }
members { voters: [1, 2] voters: 3 }
step [ { label: "first" after: "1s" wait {} }, { after: "2s" mark {} } ]
step: < after: "3s" wait {} >
nemesis { crash: 1 } # the end)";

// The scenario in its canonical form, or the error.
std::string after_setting(const std::string& setting) {
    const Result<std::string> text = with_setting(kToChange, setting);
    if (!text.ok()) return text.error().message;
    const auto setup = parse_scenario(text.value(), "f");
    return setup.ok() ? print_scenario(setup.value()) : setup.error().message;
}

TEST(Settings, EachFormHasItsEffect) {
    const std::pair<const char*, const char*> cases[] = {
        {"servers=5", "\nservers: 5\n"},
        {" options.heartbeat_interval = 20ms ", R"(options { heartbeat_interval: "20ms" })"},
        {"story=a \"b\" # c", R"(story: "a \"b\" # c")"},
        {"network.latency=2ms", R"(network { latency { constant: "2ms" } loss: "1%" })"},
        {"network.latency=500\u00b5s", R"(latency { constant: "500us" })"},
        {"clients.value_bytes=4 KiB", "clients { value_bytes: 4096 }"},
        {"network.latency.constant=3ms", R"(network { latency { constant: "3ms" } loss: "1%" })"},
        {"network.latency.uniform.min=1us", R"(uniform { min: "1us" max: "1ms" })"},
        {"network={ duplicate: \"2%\" }", R"(network { duplicate: "2%" })"},
        {"members.voters=[2]", "members { voters: [2] }"},
        {"members.voters[1]=", "members { voters: [2, 3] }"},
        {"step[first].after=5s", R"(step { after: "5s" label: "first" wait {} })"},
        {"step[2].heal_network={}", R"(step { after: "2s" heal_network {} })"},
        {"step[3].at=9s", R"(step { at: "9s" after: "3s" wait {} })"},
        {"step[2]=", "wait {} }\nstep { after: \"3s\""},
        {"step[+]={ stop_clients {} }", "wait {} }\nstep { stop_clients {} }"},
        {"clock.drift_ppm=-5", "clock { server: 3 drift_ppm: -5 }"},
        {"disk.storage=SQLITE", "disk { storage: SQLITE }"},
        {"nemesis=", "step { after: \"3s\" wait {} }\n"},
    };
    for (const auto& [setting, part] : cases) {
        EXPECT_THAT(after_setting(setting), testing::HasSubstr(part)) << setting;
    }
    EXPECT_THAT(after_setting("nemesis="), testing::Not(testing::HasSubstr("nemesis")));
}

TEST(Settings, MistakesAreThoseOfTheParser) {
    const std::pair<const char*, const char*> cases[] = {
        {"server=5", "did you mean \"servers\"?"},
        {"options.heartbeat_intervall=1s", "did you mean \"heartbeat_interval\"?"},
        {"optoins.priority=", "did you mean \"options\"?"},
        {"servers=many", "takes a whole number"},
        {"servers=5 oracles: false", "takes a whole number"},
        {"servers=5 }", "takes a whole number"},
        {"servers.count=5", "is not a block"},
        {"duration=5", "which is no duration"},
        {"servers=2", "f:5:26: error: there is no server 3"},
        {"servers", "a setting is PATH=VALUE"},
        {"a..b=1", "'a..b' is no path"},
        {"step.after=1s", "step is given 3 times"},
        {"step[4].after=1s", "there is no step[4]"},
        {"step[last].after=1s", "no step has the label or name \"last\""},
    };
    for (const auto& [setting, part] : cases) {
        EXPECT_THAT(after_setting(setting), testing::HasSubstr(part)) << setting;
    }
}

TEST(Settings, OtherLinesKeepTheirNumbers) {
    const auto setup = parse_scenario(with_setting(kToChange, "network={}").value(), "f");
    EXPECT_EQ(setup.value().timeline.at(2).label, "line 7");
}

TEST(Settings, VariationsSplitOutsideOfBrackets) {
    const Variation lists = parse_variation("members.voters=[1],[1, 2]").value();
    ASSERT_EQ(lists.values.size(), 2);
    EXPECT_THAT(lists.values[1].settings, testing::ElementsAre("members.voters=[1, 2]"));
    const Variation pairs = parse_variation("a:b=1:2,3:{ c: 4 }").value();
    ASSERT_EQ(pairs.values.size(), 2);
    EXPECT_THAT(pairs.values[1].settings, testing::ElementsAre("a=3", "b={ c: 4 }"));
    for (const char* wrong : {"a", "a=", "a=1,,2", "a=1,1", "a:b=1:2,3"}) {
        EXPECT_FALSE(parse_variation(wrong).ok()) << wrong;
    }
}

TEST(Settings, ALineThatIsNoUtf8IsNamed) {
    const std::string path = testing::TempDir() + "/settings_in_latin_1";
    ASSERT_FALSE(write_file(path, "# Z\xfcrich\nstory=Z\xfcrich\n"));
    EXPECT_TRUE(read_settings_file(path).error().message.starts_with("line 2 is not UTF-8"));
}

TEST(Settings, AFileMayHaveAnySavedForm) {
    const std::string path = testing::TempDir() + "/settings_in_saved_forms";
    for (uint64_t seed = 0; seed < 20; ++seed) {
        ASSERT_FALSE(write_file(path, saved_form("# times\n\nservers=5\n  # end\na=b", seed)));
        EXPECT_THAT(read_settings_file(path).value(), testing::ElementsAre("servers=5", "a=b"))
            << "seed " << seed;
    }
    std::filesystem::remove(path);
    EXPECT_THAT(read_settings_file("/dev/zero").error().message, testing::HasSubstr("1 MiB"));
}

}  // namespace
}  // namespace wavetank
