// The random faults of a run, written as steps, give the same run.
#include "sim/fault/fault_log.h"

#include <gtest/gtest.h>

namespace wavetank {
namespace {

TEST(FaultLog, TellsHowLongAFaultLasted) {
    FaultLog log;
    log.begin(Instant{1000}, Crash{target_of({2}), CrashMoment::Now, {}}, 7);
    log.begin(Instant{2000}, Pause{target_of({0}), {}}, 8);
    log.end(Instant{5000}, 7);
    log.end(Instant{6000}, 9);
    const std::vector<Step> steps = log.steps();
    ASSERT_EQ(steps.size(), 2U);
    EXPECT_EQ(steps[0].at, Duration{1000});
    EXPECT_EQ(std::get<Crash>(*steps[0].action).restart_after, Duration{4000});
    EXPECT_EQ(std::get<Crash>(*steps[0].action).target.servers, std::vector{ServerId(3)});
    EXPECT_EQ(std::get<Pause>(*steps[1].action).resume_after, std::nullopt);
}

TEST(FaultLog, PutsLinksTogether) {
    FaultLog log;
    uint64_t number = 0;
    const auto cut = [&](uint32_t from, uint32_t to) {
        const OngoingFaults::Place place{OngoingFaults::Kind::LinkCut, from, to};
        log.begin(Instant{1000}, place, {}, ++number);
    };
    for (uint32_t from = 0; from < 3; ++from) {
        for (uint32_t to = 0; to < 3; ++to) {
            if (from != to) cut(from, to);
        }
    }
    ASSERT_EQ(log.steps().size(), 1U);
    cut(0, 3);
    ASSERT_EQ(log.steps().size(), 3U) << "one for each server that sends";
    const auto first = std::get<ChangeLinks>(*log.steps()[0].action);
    EXPECT_EQ(first.from.servers.size(), 1U);
    EXPECT_EQ(first.to.servers.size(), 3U);
}

}  // namespace
}  // namespace wavetank
