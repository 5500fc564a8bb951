// The text that `wavetank check` prints.
#include "scenarios/language/explain.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "scenarios/language/parse.h"

namespace wavetank {
namespace {

using testing::HasSubstr;
using testing::Not;

std::string explanation_of(const std::string& text) {
    const auto setup = parse_scenario("story: \"It holds.\"\n" + text, "a/name.textproto");
    return setup.ok() ? explain(setup.value()) : setup.error().message;
}

TEST(Explain, AWholeScenario) {
    EXPECT_EQ(
        explanation_of("servers: 5\n"
                       "step { when { leader_exists: true } crash { target { leader: true } "
                       "restart_after: \"2s\" } }\n"
                       "step { after: \"1s\" label: \"later\" mark {} }\n"
                       "network { loss: \"1%\" } nemesis { pause: 2 }"),
        "name\n"
        "It holds.\n"
        "\n"
        "5 servers; 2 can fail without losing the majority.\n"
        "\n"
        "Timeline\n"
        "    1. As soon as there is a leader: crash the leader (restart_after: "
        "\"2s\").\n"
        "    2. 1s later: set the mark. (later)\n"
        "Then the faults stop, and there must be a leader within 5s, an answer within 10s, and the "
        "same state on all members within 20s.\n"
        "\n"
        "Settings (all others have their defaults)\n"
        "  network { loss: \"1%\" }\n"
        "  nemesis { pause: 2 }\n");
}

TEST(Explain, Steps) {
    const struct {
        const char* step;
        const char* words;
    } steps[] = {
        {"at: \"5s\" partition { shape: SPLIT target { minority_with_leader: true } }",
         "At 5s: partition the network (shape: SPLIT target { minority_with_leader: true })."},
        {"clog { from { servers: [1, 2] } to { followers: true } }",
         "Clog the links from servers 1 and 2 to all followers."},
        {"set_quality { from { all: true } to { servers: 3 } quality { loss: \"5%\" } }",
         "Change the links from all servers to server 3 (quality { loss: \"5%\" })."},
        {"invoke { count: 3 concurrent: false }",
         "Invoke extra operations (count: 3 concurrent: false)."},
        {"crash { target { random: 2 may_be_nobody: true } }",
         "Crash 2 random servers, if possible."},
        {"slow_disk { target { servers: 3 may_be_nobody: true } write { constant: \"1s\" } }",
         "Slow the disk of server 3 down, if possible (write { constant: \"1s\" })."},
        {"cut { from { leader: true may_be_nobody: true } to { servers: 3 may_be_nobody: true } }",
         "Cut the links from the leader to server 3, if possible."},
        {"expect { metric: TERM max: 0 since_mark: true }",
         "Expect that the highest term has not grown since the mark."},
        {"expect { metric: MESSAGES min: 2 max: 5 }",
         "Expect that the number of messages between servers is 2 to 5."},
        {"expect { leader_is: 2 }", "Expect that server 2 leads."},
        {"when { committed: 10 }", "As soon as the highest commit index is at least 10: go on."},
        {"clone_disk { target { servers: 1 } from { leader: true } }",
         "Give server 1 a copy of the disk of the leader."},
        {"transfer { to { servers: [2] } }",
         "Ask the leader to transfer the leadership (to { servers: [2] })."},
    };
    for (const auto& [step, words] : steps) {
        EXPECT_THAT(explanation_of("disk { storage: SQLITE } step { mark {} }\nstep { " +
                                   std::string(step) + " }"),
                    HasSubstr(std::string("  2. ") + words + "\n"));
    }
}

TEST(Explain, Members) {
    EXPECT_THAT(
        explanation_of("servers: 7 members { voters: [1, 2, 3] learners: [4] }"),
        HasSubstr("7 servers (voters: servers 1, 2 and 3; learners: server 4; waiting to be "
                  "added: servers 5, 6 and 7); 1 can fail without losing the majority.\n"));
}

TEST(Explain, WhatIsOwedInTheEnd) {
    EXPECT_THAT(explanation_of("liveness { owed: false }"), HasSubstr("only safety is judged.\n"));
    EXPECT_THAT(explanation_of("beyond_limit: true"), HasSubstr("The cluster may stop"));
}

// Leases depend on clocks. The text says whether the clocks in the file are good enough.
TEST(Explain, WhetherClocksBearTheLease) {
    const std::string lease = "options { lease_duration: \"100ms\" } ";
    EXPECT_THAT(explanation_of(lease), HasSubstr("has no effect: no clock has an error_bound.\n"));
    const std::string bound = lease + "clock { server: 1 drift_ppm: 1000 error_bound: \"46ms\" } ";
    EXPECT_THAT(explanation_of(bound), Not(HasSubstr("The clock of server")));
    EXPECT_THAT(explanation_of(bound + "duration: \"1m\""),
                HasSubstr("The clock of server 1 may be more wrong than its error_bound of 46ms "
                          "says: up to 61ms.\n"));
    EXPECT_THAT(explanation_of(bound + "nemesis { clock_freeze: 1 }"),
                HasSubstr("of 46ms says, because of faults.\n"));
}

}  // namespace
}  // namespace wavetank
