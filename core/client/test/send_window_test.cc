// A client keeps commands back that its server could not answer in time.
#include "core/client/send_window.h"

#include <gtest/gtest.h>

namespace wavetank {
namespace {

using Window = SendWindow<int>;
constexpr Instant kNow = Instant() + seconds(100);

TEST(SendWindow, HoldsWhatWasCarriedOutLatelyAndABurst) {
    Window window;
    window.expect_answers_within(seconds(3));
    window.take(Window::kBurstBytes);
    EXPECT_FALSE(window.is_open(kNow));
    window.on_success(1, kNow, milliseconds(1));
    EXPECT_TRUE(window.is_open(kNow));
    EXPECT_FALSE(window.is_open(kNow + seconds(2)));
    window.give_back(1);
    EXPECT_TRUE(window.is_open(kNow + seconds(2)));
}

TEST(SendWindow, TheBurstIsSmallerWhileAnswersAreSlow) {
    Window window;
    window.expect_answers_within(seconds(3));
    window.take(Window::kBurstBytes / 4);
    window.on_success(0, kNow, seconds(4));
    EXPECT_FALSE(window.is_open(kNow));
    window.on_success(0, kNow, seconds(3));
    EXPECT_TRUE(window.is_open(kNow));
}

TEST(SendWindow, PrefersTheMostUrgentLaneThatStillHasTime) {
    Window window;
    window.expect_answers_within(seconds(3));
    window.on_success(0, kNow, seconds(1));
    int too_late = 0;
    int urgent = 0;
    int patient = 0;
    window.enter(too_late, kNow + seconds(1));
    const auto last = window.enter(patient, kNow + seconds(9));
    const auto first = window.enter(urgent, kNow + seconds(5));
    EXPECT_FALSE(window.is_open(kNow));
    EXPECT_EQ(window.next(kNow), &urgent);
    window.leave(first);
    EXPECT_EQ(window.next(kNow), &patient);
    window.leave(last);
    EXPECT_EQ(window.next(kNow), &too_late);
}

}  // namespace
}  // namespace wavetank
