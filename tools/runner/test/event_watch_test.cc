// Which time counts as time in one event.
#include "tools/runner/workers/event_watch.h"

#include <gtest/gtest.h>
#include <unistd.h>

namespace wavetank {
namespace {

// Ten looks, each 200 ms after the one before.
EventWatch after_two_seconds(Duration cpu_of_each_gap, bool sleeps) {
    EventWatch watch;
    for (int64_t look = 0; look <= 10; ++look) {
        watch.stayed({.cpu = cpu_of_each_gap * look, .sleeps = sleeps}, milliseconds(200));
    }
    return watch;
}

TEST(EventWatch, OnlyTheWorkersOwnTimeCounts) {
    EXPECT_EQ(after_two_seconds(milliseconds(200), false).in_event(), seconds(2));
    EXPECT_EQ(after_two_seconds(milliseconds(10), false).in_event(), milliseconds(100));
    EXPECT_EQ(after_two_seconds(Duration(), true).in_event(), seconds(2));
}

TEST(EventWatch, ASuspendedMachineDoesNotCount) {
    EventWatch watch;
    watch.stayed({}, milliseconds(200));
    watch.stayed({}, seconds(3600));
    EXPECT_LT(watch.in_event(), seconds(1));
}

TEST(EventWatch, EachEventBeginsAtZero) {
    EventWatch watch = after_two_seconds(milliseconds(200), false);
    watch.advanced();
    EXPECT_EQ(watch.in_event(), Duration());
}

TEST(EventWatch, ARunningProcessDoesNotSleep) {
    EXPECT_FALSE(activity_of(::getpid()).sleeps);
}

}  // namespace
}  // namespace wavetank
