// A question that fails gets advice where it applies (sim/timeline/timeline_advice.h). The advice
// works.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "scenarios/language/test/run_text.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

TEST(Advice, PiecesOfASnapshotAreSentTogether) {
    const auto outcome = [](const std::string& window) {
        return outcome_of_text("options { snapshot_trailing_entries: 0 snapshot_piece_bytes: 100 " +
                               window + R"( }
            network { latency { constant: "2ms" } }
            clients { mix { put: 1 } value_bytes: 2000 })" +
                               kFirstServerLeads + R"(
            step { partition { shape: ISOLATE target { servers: 3 } } }
            step { after: "2s" take_snapshot { target { servers: 1 } } }
            step { after: "200ms" heal_network {} }
            step { after: "200ms" expect { metric: SNAPSHOTS_INSTALLED max: 0 } })");
    };
    const std::string too_soon = outcome("");
    EXPECT_THAT(too_soon, HasSubstr("write options { window_messages_max: 1 }"));
    EXPECT_THAT(too_soon, HasSubstr("takes no new snapshot while it sends one"));
    EXPECT_EQ(outcome("window_messages_max: 1"), "pass");
}

TEST(Advice, ALeaderKeepsEntriesForAFollower) {
    const auto outcome = [](const std::string& away, const std::string& question) {
        return outcome_of_text(std::string(R"(
            options { snapshot_entries: 10 snapshot_trailing_entries: 0 }
            clients { think { constant: "1ms" } })") +
                               kFirstServerLeads + R"(
            step { partition { shape: ISOLATE target { servers: 3 } } }
            step { after: "1s" heal_network {} }
            step { when { snapshots_installed: 1 } mark {} }
            step { after: "1ms" partition { shape: ISOLATE target { servers: 3 } } }
            step { after: ")" + away +
                               "\" wait {} }" + question);
    };
    for (const char* question : {"step { expect { log_entries_max: 100 } }",
                                 R"(step { heal_network {} }
             step { when { snapshots_installed: 1 since_mark: true } within: "1s" })"}) {
        EXPECT_THAT(outcome("1s", question), HasSubstr("keep the follower away for longer"));
        EXPECT_EQ(outcome("4s", question), "pass");
    }
}

TEST(Advice, ALeaderThatSendsASnapshotTakesNoNewOne) {
    const auto outcome = [](const std::string& away) {
        return outcome_of_text(std::string(R"(
            options { snapshot_entries: 10 snapshot_trailing_entries: 0 }
            clients { think { constant: "1ms" } })") +
                               kFirstServerLeads + R"(
            server_options { server: 1 options { window_messages_max: 1 } }
            step { after: "500ms" partition { shape: ISOLATE target { servers: 3 } } }
            step { after: ")" + away +
                               R"(" expect { log_entries_max: 100 } })");
    };
    EXPECT_THAT(outcome("1s"), HasSubstr("takes no new snapshot while it sends one"));
    EXPECT_EQ(outcome("4s"), "pass");
}

TEST(Advice, AWitnessReceivesPayloads) {
    const std::string steps = R"(step { at: "2s" expect { metric: BYTES max: 1 } })";
    EXPECT_THAT(outcome_of_text("members { voters: [1, 2] witnesses: 3 }" + steps),
                HasSubstr("witness 3 receives all payloads"));
    EXPECT_THAT(outcome_of_text(steps), testing::ContainsRegex("it is [0-9]+$"));
}

}  // namespace
}  // namespace wavetank
