// Clients turn to new keys, and all of them are read at the end.
#include <gtest/gtest.h>

#include <map>
#include <string>

#include "sim/run/simulation.h"

namespace wavetank {
namespace {

TEST(NewKeys, EachSetHasItsTimeAndIsReadAfterTheRecovery) {
    wavetank::Setup setup;
    setup.workload.keys = 2;
    setup.workload.new_keys_every = seconds(1);
    setup.workload.first_keys = 7;
    setup.workload.mix = {.get = 0, .put = 1, .append = 0, .cas = 0, .erase = 0};
    setup.duration = milliseconds(2900);
    Simulation simulation(setup, 1);
    simulation.run_until(UINT64_MAX);
    std::map<std::string, int> reads;
    for (const KvOperation& operation : kv_operations(simulation.history().operations())) {
        const std::string& key = operation.command.key;
        if (operation.command.function == KvFunction::Get) {
            ++reads[key];
            EXPECT_EQ(operation.outcome, OperationOutcome::Ok);
        } else if (key != "probe") {
            EXPECT_TRUE(reads.empty());
            EXPECT_EQ(std::stoll(key), 7 + operation.invoked_at.nanos / seconds(1).nanos);
        }
    }
    const std::map<std::string, int> once = {{"7.k0", 1}, {"7.k1", 1}, {"8.k0", 1}, {"8.k1", 1},
                                             {"9.k0", 1}, {"9.k1", 1}, {"probe", 1}};
    EXPECT_EQ(reads, once);
    EXPECT_EQ(simulation.finish().verdict(), Verdict::Pass);
}

}  // namespace
}  // namespace wavetank
