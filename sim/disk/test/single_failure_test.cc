// One call of the disk fails, and the next ones succeed. This is tried at every call of a short
// run, as the tests of SQLite do. Whatever the storage has reported as done must stay.
#include <gtest/gtest.h>

#include "sim/disk/test/storage_host.h"

namespace wavetank {
namespace {

TEST(FailingCalls, OnlyTheChosenOneFailsEvenIfTheFaultIsSetAgain) {
    const DiskErrors third{.write = true, .sync = true, .only_call = 3, .fault = 7};
    FailingCalls calls;
    calls.set(third);
    EXPECT_FALSE(calls.write_fails() || calls.read_fails() || calls.sync_fails());
    calls.set({});
    calls.set(third);
    EXPECT_TRUE(calls.armed());
    EXPECT_TRUE(calls.write_fails());
    calls.set(third);
    EXPECT_FALSE(calls.armed() || calls.write_fails() || calls.sync_fails());
}

TEST(FailingCalls, NoFaultHidesAnother) {
    FailingCalls calls;
    calls.set({.write = true, .only_call = 1, .fault = 1});
    calls.set({.read = true, .fault = 2});
    calls.set({.write = true, .only_call = 3, .fault = 3});
    for (const bool fails : {true, false, true, false}) {
        EXPECT_EQ(calls.write_fails(), fails);
        EXPECT_TRUE(calls.read_fails());
    }
}

template <class Kind>
class SingleFailure : public testing::Test {
 protected:
    // A new storage with some commits and a seal, and the same after a restart. Returns false if
    // the run has fewer calls.
    static bool run(uint64_t seed, uint64_t call, bool process_ends_first) {
        StorageHost<Kind> host(seed);
        host.disk().fail({.read = true, .write = true, .sync = true, .only_call = call});
        for (int life = 0; life < 2; ++life) {
            const uint64_t failures = host.disk().failures();
            bool works = host.start().empty();
            if (works) host.expect_nothing_lost();
            for (int i = 0; i < 6 && works; ++i) works = i == 3 ? host.seal() : host.commit();
            EXPECT_TRUE(works || host.disk().failures() > failures);
            process_ends_first&& life == 0 ? host.end_process() : host.crash();
        }
        host.disk().fail({});
        EXPECT_EQ(host.start(), "");
        host.expect_nothing_lost();
        EXPECT_LE(host.disk().failures(), 1U);
        return host.disk().failures() == 1;
    }
    static void try_every_call(uint64_t seed, bool process_ends_first) {
        uint64_t call = 1;
        while (run(seed, call, process_ends_first) && !HasFailure()) ++call;
        EXPECT_FALSE(HasFailure()) << "seed " << seed << ", call " << call;
        EXPECT_GT(call, 40U);
    }
};
using BothLogs = testing::Types<SimulatedSqlite, SimulatedLogFiles>;
TYPED_TEST_SUITE(SingleFailure, BothLogs);

TYPED_TEST(SingleFailure, AtEveryCallBeforeAPowerCut) {
    this->try_every_call(1, false);
}

TYPED_TEST(SingleFailure, AtEveryCallBeforeTheProcessEnds) {
    this->try_every_call(3, true);
}

// Labelled "slow": run by the test storage_single_failures.
TYPED_TEST(SingleFailure, DISABLED_OfManyRuns) {
    for (uint64_t seed = 4; seed < 24; ++seed) this->try_every_call(seed, seed % 4 < 2);
}

}  // namespace
}  // namespace wavetank
