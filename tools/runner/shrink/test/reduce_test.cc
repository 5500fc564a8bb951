// Simpler scenarios are tried in the right places, and what is left still fails.
#include "tools/runner/shrink/reduce.h"

#include <gtest/gtest.h>

#include "scenarios/language/schema.h"
#include "tools/runner/shrink/edits.h"

namespace wavetank {
namespace {

std::string same(const std::string& text) {
    return text_of_file(*message_of(text));
}

TEST(Edits, SeveralElementsOfAListAreLeftOutAtOnce) {
    const auto file =
        message_of("servers: 3 step { at: '1s' } step { at: '2s' } step { at: '3s' }");
    const std::vector<Edit> edits = omissions(*file, 1);
    ASSERT_EQ(edits.size(), 5U) << "servers, the steps together, and each step";
    make_edits({edits[2], edits[4]}, file.get());
    EXPECT_EQ(text_of_file(*file), same("servers: 3 step { at: '2s' }"));
}

TEST(Edits, DeeperPlacesAreFoundOneLevelAfterTheOther) {
    const auto file = message_of("disk { write { constant: '5ms' } }");
    EXPECT_EQ(omissions(*file, 1).size(), 1U);
    make_edits(omissions(*file, 2), file.get());
    EXPECT_EQ(text_of_file(*file), same("disk {}"));
}

TEST(Edits, AServerIsTakenOutEverywhere) {
    const auto file = message_of(
        "servers: 4 members { voters: [1, 2, 4] } server_priority { server: 2 priority: 1 }"
        "server_priority { server: 3 priority: 0 }"
        "step { crash { target { servers: [2, 3] } } } step { crash { target { servers: 2 } } }"
        "step { when { voters: 3 } }");
    take_out_server(2, file.get());
    EXPECT_EQ(text_of_file(*file),
              same("servers: 3 members { voters: [1, 3] } server_priority { server: 2 priority: 0 }"
                   "step { crash { target { servers: 2 } } } step { when { voters: 3 } }"));
}

// Fails if server 2 of at least two is paused for some time.
std::vector<std::optional<uint64_t>> try_all(const std::vector<Attempt>& attempts) {
    std::vector<std::optional<uint64_t>> failed;
    for (const Attempt& attempt : attempts) {
        const bool fails =
            !attempt.text.starts_with("servers: 1\n") &&
            attempt.text.find("servers: 2\n    }\n    resume_after") != std::string::npos;
        failed.push_back(fails ? std::optional(attempt.seeds.front()) : std::nullopt);
    }
    return failed;
}

TEST(Reduce, LeavesWhatTheFailureNeeds) {
    const FailingScenario start{
        "servers: 5 options { follower_reads: true } clients { count: 7 }"
        "step { at: '1s' crash { target { servers: 1 } } }"
        "step { at: '2s' pause { target { servers: 2 } resume_after: '412.5ms' } }"
        "step { at: '3s' crash { target { servers: 4 } } }",
        17};
    const FailingScenario smallest = reduce(start, try_all, [] { return false; });
    EXPECT_EQ(smallest.seed, 17U);
    EXPECT_EQ(smallest.text,
              same("servers: 2 step { pause { target { servers: 2 } resume_after: '400ms' } }"));
}

TEST(Reduce, ManyStepsNeedFewRuns) {
    std::string text = "servers: 5 ";
    for (int i = 0; i < 500; ++i) {
        const bool needed = i == 123;
        text += needed ? "step { pause { target { servers: 2 } resume_after: '1s' } }"
                       : "step { crash { target { servers: 1 } } }";
    }
    std::size_t runs = 0;
    const Trial counting = [&](const std::vector<Attempt>& attempts) {
        runs += attempts.size();
        return try_all(attempts);
    };
    const FailingScenario smallest = reduce({text, 1}, counting, [] { return false; });
    EXPECT_EQ(smallest.text,
              same("servers: 2 step { pause { target { servers: 2 } resume_after: '1s' } }"));
    EXPECT_LT(runs, 100U);
}

// The first seed needs the scenario as it is. Another one only needs the pause.
TEST(Reduce, AnotherSeedMayNeedLess) {
    std::string text = "servers: 1 step { pause {} }";
    for (int i = 0; i < 12; ++i) text += " step { mark {} }";
    const Trial trial = [&](const std::vector<Attempt>& attempts) {
        std::vector<std::optional<uint64_t>> failed;
        for (const Attempt& attempt : attempts) {
            const bool fails = std::count(attempt.seeds.begin(), attempt.seeds.end(), 7) > 0 &&
                               attempt.text.starts_with(same("servers: 1 step { pause {} }"));
            failed.push_back(fails ? std::optional<uint64_t>(7) : std::nullopt);
        }
        return failed;
    };
    const FailingScenario smallest = reduce({text, 99}, trial, [] { return false; });
    EXPECT_EQ(smallest.seed, 7U);
    EXPECT_EQ(smallest.text, same("servers: 1 step { pause {} }"));
}

TEST(Reduce, EndsInTime) {
    const FailingScenario start{"servers: 5 step { pause { target { servers: 2 } } }", 1};
    EXPECT_EQ(reduce(start, try_all, [] { return true; }).text, start.text);
}

}  // namespace
}  // namespace wavetank
