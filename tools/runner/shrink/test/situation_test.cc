// How many seeds a shrunk file asks for.
#include "tools/runner/shrink/situation.h"

#include <gtest/gtest.h>

namespace wavetank {
namespace {

TEST(Sample, ARareFailureGetsSeedsForSixteen) {
    const Sample sample{.plain = {.runs = 800, .failed = 8}, .varied = {.runs = 800, .failed = 8}};
    EXPECT_EQ(sample.setup().seeds, 1600U);
}

TEST(Sample, AFewRunsAreNoReasonForThousands) {
    const Sample sample{.plain = {.runs = 50, .failed = 1}, .varied = {.runs = 50, .failed = 0}};
    EXPECT_EQ(sample.setup().seeds, 200U);
}

TEST(Sample, AnInterruptedOneIsShort) {
    Sample sample{.plain = {.runs = 1200, .failed = 1}};
    sample.is_interrupted = true;
    EXPECT_EQ(sample.setup().seeds, 100U);
    sample.plain.runs = 7;
    EXPECT_EQ(sample.setup().seeds, 7U);
}

}  // namespace
}  // namespace wavetank
