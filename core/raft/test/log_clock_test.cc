// What a new leader counts as time since its last entry.
#include "core/raft/log_clock.h"

#include <gtest/gtest.h>

namespace wavetank {
namespace {

Instant second(int64_t count) {
    return Instant{} + seconds(count);
}

TEST(LogClock, GoesOnFromTheLastMessageOfTheOldLeader) {
    LogClock clock;
    clock.hear(Term(1), second(100));
    clock.hear(Term(1), second(90));  // a message that was overtaken
    clock.pass(seconds(2));
    clock.lead(Term(2), Term(1), second(10));
    EXPECT_EQ(clock.now(), second(102));
}

TEST(LogClock, AnOldEntryDoesNotReplaceATimeThatWasTold) {
    for (const auto& [entry, expected] : {std::pair(100, 109), {101, 109}, {120, 120}}) {
        LogClock clock;
        clock.hear(Term(1), second(100));
        clock.pass(seconds(9));
        clock.hear_entry(Term(1), second(entry));
        clock.lead(Term(2), Term(1), second(10));
        EXPECT_EQ(clock.now(), second(expected));
    }
}

// So the drift of our clock does not add up under a leader that never tells its time.
TEST(LogClock, WithoutAToldTimeCountsFromTheArrivalOfTheNewestEntry) {
    LogClock clock;
    clock.hear_entry(Term(1), second(100));
    clock.pass(seconds(9));
    clock.hear_entry(Term(1), second(108));
    clock.pass(seconds(2));
    clock.hear_entry(Term(1), second(108));  // a heartbeat
    clock.lead(Term(2), Term(1), second(108));
    EXPECT_EQ(clock.now(), second(110));
}

TEST(LogClock, StandsStillWithTheClockOfItsLeader) {
    LogClock clock;
    clock.hear(Term(1), second(100));
    clock.pass(seconds(2));
    clock.hear(Term(1), second(100));
    clock.lead(Term(2), Term(1), second(10));
    EXPECT_EQ(clock.now(), second(100));
}

TEST(LogClock, RemembersTheOldLeaderIfItsOwnEntriesAreReplaced) {
    LogClock clock;
    clock.hear(Term(1), second(100));
    clock.lead(Term(2), Term(1), second(10));
    clock.pass(seconds(2));
    clock.lead(Term(4), Term(1), second(20));
    EXPECT_EQ(clock.now(), second(102));
}

TEST(LogClock, CountsNothingAfterARestart) {
    LogClock clock;
    clock.pass(seconds(5000));
    clock.lead(Term(2), Term(1), second(10));
    EXPECT_EQ(clock.now(), second(10));
}

TEST(LogClock, IgnoresALeaderWhoseEntriesAreGone) {
    LogClock clock;
    clock.hear(Term(2), second(100));
    clock.lead(Term(4), Term(3), second(10));
    EXPECT_EQ(clock.now(), second(10));
}

TEST(LogClock, AShiftedReadingStillContainsTheTrueTime) {
    const ClockReading own(second(100), seconds(1));
    for (const Duration ahead : {seconds(-30), Duration{}, seconds(30)}) {
        const ClockReading moved = shifted(own, ahead);
        EXPECT_EQ(moved.local, own.local + ahead);
        EXPECT_LE(moved.earliest(), own.earliest());
        EXPECT_GE(moved.latest(), own.latest());
        EXPECT_EQ(unshifted(moved, ahead).earliest(), own.earliest());
    }
}

}  // namespace
}  // namespace wavetank
