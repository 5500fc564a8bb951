// Durations are parsed and printed exactly.
#include "core/base/time.h"

#include <gtest/gtest.h>

#include "core/base/units.h"

namespace wavetank {
namespace {

TEST(Duration, ReadsEveryUnit) {
    EXPECT_EQ(parse_duration("250ms"), milliseconds(250));
    EXPECT_EQ(parse_duration("1.5s"), milliseconds(1500));
    EXPECT_EQ(parse_duration("100us"), microseconds(100));
    EXPECT_EQ(parse_duration("20ns"), nanoseconds(20));
    EXPECT_EQ(parse_duration("2m"), seconds(120));
    EXPECT_EQ(parse_duration("1h"), seconds(3600));
    EXPECT_EQ(parse_duration("0s"), seconds(0));
}

TEST(Duration, RefusesWhatIsNotExact) {
    for (const char* bad : {"", "5", "ms", "-1s", "1s1m", "1m30", "1.5ns", "1e3s", "0x5s", ".s",
                            "5sec", "9999999999999999999s", "300000000000s"}) {
        EXPECT_EQ(parse_duration(bad), std::nullopt) << bad;
    }
}

TEST(Duration, PrintsTheShortestExactForm) {
    for (const char* text : {"250ms", "1.5s", "100us", "20ns", "2m", "1h", "0s", "1.001s", "61s"}) {
        const auto span = parse_duration(text);
        ASSERT_TRUE(span.has_value());
        EXPECT_EQ(to_string(*span), text);
    }
    EXPECT_EQ(to_string(Instant{12'345'678'901}), "12.345678");
}

TEST(Duration, ReadsWhatPeopleWrite) {
    for (const char* text : {"500\u00b5s", "500\u03bcs", "0.5 ms", "500\u00a0us"}) {
        EXPECT_EQ(parse_duration(text), microseconds(500)) << text;
    }
    EXPECT_EQ(parse_duration("1m30s"), seconds(90));
    EXPECT_EQ(parse_duration("1 h 1 m 0.5 s"), milliseconds(3'660'500));
    EXPECT_EQ(nanoseconds_in("99999999999999999999999h1s"), kAmountTooLarge);
}

TEST(Size, HasBinaryAndDecimalUnits) {
    for (const char* text : {"4k", "4K", "4 KiB", "4kib", "4096 B", "4.096kB"}) {
        EXPECT_EQ(bytes_in(text), 4096U) << text;
    }
    EXPECT_EQ(bytes_in("10 MB"), 10'000'000U);
    EXPECT_EQ(bytes_in("1.5GiB"), 3U << 29);
    for (const char* bad : {"", "4", "k", "-4k", "10 Mb", "0.1 KiB", "4k1", "4 KiBs", "1,5k"}) {
        EXPECT_EQ(bytes_in(bad), std::nullopt) << bad;
    }
}

}  // namespace
}  // namespace wavetank
