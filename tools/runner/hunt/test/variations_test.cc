// Which seeds a guided hunt tries.
#include "tools/runner/hunt/variations.h"

#include <gtest/gtest.h>

#include <set>

namespace wavetank {
namespace {

TEST(Variations, TheNewestSeedIsVariedFirst) {
    Variations variations;
    EXPECT_FALSE(variations.next());
    variations.add(5);
    variations.add(9);
    EXPECT_EQ(variations.next(), variation_of(9, 1));
    EXPECT_EQ(variations.next(), variation_of(9, 2));
}

TEST(Variations, EndEvenIfEachOneIsNew) {
    Variations variations;
    variations.add(5);
    std::set<uint64_t> seeds;
    while (const auto seed = variations.next()) {
        EXPECT_EQ(*seed % kVariedSeeds, 5U);
        ASSERT_TRUE(seeds.insert(*seed).second);
        variations.add(*seed);
    }
    EXPECT_EQ(seeds.size(), 32U);
}

}  // namespace
}  // namespace wavetank
