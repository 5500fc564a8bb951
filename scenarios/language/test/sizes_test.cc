// Sizes that cannot run are refused with their line, or end a run as unknown. They never fail it.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "scenarios/language/test/run_text.h"

namespace wavetank {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::StartsWith;

// The text begins in line 2.
std::string error_of(const std::string& text) {
    const auto setup = parse_scenario("story: \"s\"\n" + text, "f");
    return setup.ok() ? "" : setup.error().message;
}
auto names(const char* limit) {
    return AllOf(StartsWith("f:2:"), HasSubstr(limit));
}

TEST(Sizes, OperationsThatAreOpenAtOnce) {
    const std::string most = "clients { count: 320 lanes: 100 ";
    EXPECT_EQ(error_of(most + "}"), "");
    EXPECT_THAT(error_of("clients { count: 700 lanes: 100 }"), names("the limit is 32000"));
    EXPECT_THAT(error_of(most + "readers: 1 }"), names("32001 operations"));
    EXPECT_THAT(error_of(most + "} step { invoke { count: 2 } }"), names("32002 operations"));
    EXPECT_THAT(error_of(most + R"(watches: "1%" })"), names("64000 operations"));
}

TEST(Sizes, Products) {
    EXPECT_EQ(error_of("servers: 1001 clients { count: 1000 readers: 1000 }"), "");
    EXPECT_THAT(error_of("servers: 1001 clients { count: 100 lanes: 100 }"),
                names("links; the limit is 8000000"));
    EXPECT_THAT(error_of("servers: 9 clients { count: 1000 keys: 1000 value_bytes: 1048576 }"),
                names("the limit is 4096 MiB"));
    std::string log = "1";
    for (int i = 0; i < 10'000; ++i) log += ",1";
    std::string terms;
    for (int i = 2; i <= 1000; ++i)
        terms += "initial { term: 1 server: " + std::to_string(i) + " }";
    EXPECT_THAT(error_of("servers: 1000 initial { server: 1 log: [" + log + "] }" + terms),
                names("entries; the limit is 10000000"));
    EXPECT_THAT(error_of(R"(processor { input: "1000h" })"), names("the limit is 10s"));
}

TEST(Sizes, StepsThatAddUp) {
    const auto repeated = [](const std::string& step) {
        return error_of("step { repeat { times: 9000 step { " + step + " } } }");
    };
    EXPECT_THAT(repeated(R"(after: "1000h" wait {})"), names("round 501 take more than"));
    EXPECT_THAT(repeated(R"(change_clock { target { servers: 1 } step: "-1000h" })"),
                names("round 501 move clocks"));
    EXPECT_THAT(repeated("invoke { count: 1000000 concurrent: false }"),
                names("round 11 invoke more than"));
}

TEST(Sizes, RepeatsAreRefusedBeforeTheyAreWrittenOut) {
    const auto repeated = [](const char* times, const std::string& step) {
        return std::string("step { repeat { times: ") + times + " " + step + " } }";
    };
    EXPECT_THAT(error_of(repeated("4294967295", repeated("4294967295", "step { mark {} }"))),
                AllOf(names("at most 100000"), testing::Not(HasSubstr("has no step"))));
    std::string parts;
    for (int i = 0; i < 500; ++i) parts += "all_of { leader_exists: true } ";
    const std::string text = "'" + std::string(100'000, 'x') + "'";
    for (const std::string& step : {"when { " + parts + "}", "mark {} label: " + text,
                                    "when { key { name: 'x' value: " + text + " } }"}) {
        EXPECT_THAT(error_of(repeated("90000", "step { " + step + " }")), names("400 MiB"));
        EXPECT_THAT(error_of(repeated("9000", repeated("10", "step { " + step + " }"))),
                    names("400 MiB"));
    }
}

TEST(Sizes, FaultsWithoutAPauseAreNoFailureOfTheServers) {
    const RunRecord record =
        run_simulation(setup_of_text(R"(nemesis { interval { constant: "0s" } crash_leader: 1 }
                         step { at: "1s" wait {} })"),
                       1);
    EXPECT_EQ(record.verdict(), Verdict::Unknown);
    EXPECT_THAT(outcome_of(record), HasSubstr("the time stands still"));
}

}  // namespace
}  // namespace wavetank
