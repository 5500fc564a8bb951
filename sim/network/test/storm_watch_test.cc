// Only a growth that timers and clients cannot explain is a storm.
#include "sim/network/storm_watch.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <optional>

namespace wavetank {
namespace {

using testing::HasSubstr;

class Watched {
 public:
    explicit Watched(uint32_t servers)
        : network_({servers, 1}, {}, chance_), watch_(network_, {servers, milliseconds(50)}) {}

    void send(Network::Direction direction, uint64_t count) {
        for (; count > 0; --count) network_.transit(direction, moment_.now, [] { return 1U; });
    }
    std::optional<StormWatch::Alarm> look(Duration later, MessageLoad under_way,
                                          uint64_t answers = 0) {
        moment_ = {moment_.now + later, moment_.events + StormWatch::kEvery, under_way,
                   moment_.operations + answers};
        return watch_.look(moment_);
    }

 private:
    Chance chance_{1};
    Network network_;
    StormWatch watch_;
    StormWatch::Moment moment_;
};

TEST(StormWatch, MessagesThatMultiplyAreAStormAlsoIfTheyAreLarge) {
    for (const uint64_t size : {10U, 30'000U}) {
        Watched cluster(3);
        cluster.send({0, 1}, 500'000);  // before the storm
        std::optional<StormWatch::Alarm> alarm;
        for (uint64_t messages = 1; !alarm && messages < 200'000; messages *= 2) {
            cluster.send({1, 2}, messages);
            alarm = cluster.look(milliseconds(1), {messages * 3 / 2, messages * size});
        }
        ASSERT_TRUE(alarm);
        EXPECT_TRUE(alarm->is_storm) << alarm->words;
        EXPECT_EQ(alarm->busiest, ServerId(2));
    }
}

TEST(StormWatch, HeartbeatsInACloggedLinkAreNoStorm) {
    Watched cluster(3);
    for (uint64_t messages = 0; messages < 4'000'000; messages += 200) {
        ASSERT_FALSE(cluster.look(seconds(5), {messages, 0})) << messages;
    }
    const auto alarm = cluster.look(seconds(5), {4'000'200, 0});
    ASSERT_TRUE(alarm);
    EXPECT_FALSE(alarm->is_storm);
    EXPECT_THAT(alarm->words, HasSubstr("more than the simulator holds"));
}

TEST(StormWatch, AllServersOfALargeClusterMayCampaignAtOnce) {
    Watched cluster(1001);
    for (uint64_t messages = 0; messages < 5'000'000; messages += 100'000) {
        ASSERT_FALSE(cluster.look({}, {messages, 0})) << messages;
    }
}

TEST(StormWatch, AFollowerMayGetAllEntriesAtOnce) {
    Watched cluster(3);
    cluster.send({3, 0}, 300'000);
    EXPECT_FALSE(cluster.look(seconds(100), {2'000, 0}));
    EXPECT_FALSE(cluster.look({}, {302'000, 0}));
}

TEST(StormWatch, TimeMayStandStillOnlyWhileClientsGetAnswers) {
    Watched cluster(3);
    for (int i = 0; i < 10'000; ++i) ASSERT_FALSE(cluster.look({}, {1, 0}, 1));
    std::optional<StormWatch::Alarm> alarm;
    for (int i = 0; i < 10'000 && !alarm; ++i) {
        cluster.send({2, 0}, 1);
        alarm = cluster.look({}, {1, 0});
    }
    ASSERT_TRUE(alarm);
    EXPECT_THAT(alarm->words, HasSubstr("the time stands still"));
    EXPECT_EQ(alarm->busiest, ServerId(3));
}

}  // namespace
}  // namespace wavetank
