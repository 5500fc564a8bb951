// Tests of the state that oracles keep for each server since its start.
#include "sim/check/shadow/since_start.h"

#include <gtest/gtest.h>

namespace wavetank {
namespace {

TEST(SinceStart, AServerThatStartsAgainHasANewState) {
    const std::vector<ServerId> ids = {ServerId(1), ServerId(2)};
    Shadow shadow({ids, Configuration::of_voters(ids)});
    SinceStart<int> counts(shadow);
    for (const ServerShadow& server : shadow.servers()) counts[server] = 7;
    shadow.start(shadow.server(ServerId(2)));
    EXPECT_EQ(counts[shadow.server(ServerId(1))], 7);
    EXPECT_EQ(counts[shadow.server(ServerId(2))], 0);
}

}  // namespace
}  // namespace wavetank
