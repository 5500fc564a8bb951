// A scenario file can express every random setup, and gives the same run.
#include "scenarios/generate/swarm.h"

#include <gtest/gtest.h>

#include "scenarios/language/parse.h"
#include "scenarios/language/print.h"
#include "sim/run/simulation.h"

namespace wavetank {
namespace {

void print_and_parse_swarm(uint64_t seeds) {
    for (uint64_t seed = 1; seed <= seeds; ++seed) {
        const wavetank::Setup setup = draw_swarm(seed);
        const std::string text = print_scenario(setup);
        const auto again = parse_scenario(text, "printed");
        ASSERT_TRUE(again.ok()) << again.error().message << "\n" << text;
        EXPECT_EQ(print_scenario(again.value()), text);
    }
}

TEST(SwarmFile, EverySeedComesBack) {
    print_and_parse_swarm(100);
}

TEST(SwarmFile, ComesBackWithManySeeds) {
    print_and_parse_swarm(2000);
}

TEST(SwarmFile, TheFileGivesTheSameRun) {
    for (uint64_t seed = 1; seed <= 10; ++seed) {
        const wavetank::Setup setup = draw_swarm(seed);
        const auto again = parse_scenario(print_scenario(setup), "printed");
        ASSERT_TRUE(again.ok()) << again.error().message;
        const RunRecord drawn = run_simulation(setup, seed);
        EXPECT_EQ(run_simulation(again.value(), seed).digest, drawn.digest) << seed;
        EXPECT_EQ(drawn.verdict(), Verdict::Pass) << seed;
    }
}

}  // namespace
}  // namespace wavetank
