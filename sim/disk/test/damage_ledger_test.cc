// Each excuse for a storage ends where the damage ends.
#include "sim/disk/damage_ledger.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "sim/disk/sqlite_places.h"

namespace wavetank {
namespace {

// Commit n begins term n, and writes the bytes from 100 * n on.
class Ledger : public testing::Test {
 protected:
    Ledger() {
        ledger_.on_start(kServer, {});
        for (uint64_t n = 1; n <= 5; ++n) {
            begin(n);
            ledger_.end_commit();
        }
    }
    void begin(uint64_t n, const std::string& file = "log") {
        Write write;
        write.hard_state = after(n).hard_state;
        ledger_.begin_commit({&write, 1});
        ledger_.on_write(file, {100 * n, 100});
    }
    static Recovered after(uint64_t n) { return {.hard_state = {.current_term = Term(n)}}; }
    // The fewest commits with which a storage may start.
    uint64_t fewest() const {
        uint64_t n = 0;
        while (n < 9 && !ledger_.unexplained(kServer, after(n)).empty()) ++n;
        return n;
    }

    static constexpr ServerId kServer{1};
    DamageLedger ledger_;
};

TEST_F(Ledger, OnlyDamagedCommitsAtTheEndMayBeLost) {
    EXPECT_EQ(fewest(), 5U);
    ledger_.on_damage("log", {399, 1});
    ledger_.on_damage("database", {500, 1});
    EXPECT_EQ(fewest(), 5U);
    ledger_.on_damage("log", {500, 1});
    EXPECT_EQ(fewest(), 4U);
    EXPECT_EQ(ledger_.unexplained(kServer, after(2)),
              "its last 3 commits are missing, and no fault has touched 1 of them");
    ledger_.on_damage("log", {490, 20});
    EXPECT_EQ(fewest(), 2U);
}

TEST_F(Ledger, DamageDoesNotHitACommitWhoseBytesWereOverwritten) {
    begin(6, "other");
    ledger_.on_write("log", {500, 100});
    ledger_.end_commit();
    ledger_.on_damage("log", {550, 1});
    EXPECT_EQ(fewest(), 5U);
}

TEST_F(Ledger, InSqliteDamageHidesOneFurtherTransaction) {
    for (uint64_t n = 6; n <= 8; ++n) {
        begin(n, kWalFile);
        ledger_.end_commit();
    }
    ledger_.on_damage(kWalFile, {600, 1});
    EXPECT_EQ(fewest(), 8U);
    ledger_.on_damage(kWalFile, {700, 1});
    EXPECT_EQ(fewest(), 5U);
}

TEST_F(Ledger, ACommitIsInDoubtUntilAStartFindsIt) {
    begin(6);
    EXPECT_EQ(fewest(), 5U);
    ledger_.on_start(kServer, after(6));
    EXPECT_EQ(fewest(), 6U);
    begin(7);
    ledger_.on_start(kServer, after(6));
    EXPECT_THAT(ledger_.unexplained(kServer, after(7)), testing::StartsWith("none of"));
}

TEST_F(Ledger, ARefusalNeedsDamageOrTheFilesOfAnotherServer) {
    EXPECT_FALSE(ledger_.explains_refusal(kServer));
    EXPECT_TRUE(ledger_.explains_refusal(ServerId(2)));
    EXPECT_EQ(ledger_.unexplained(ServerId(2), after(5)), "these are the files of server 1");
    ledger_.on_damage("log", {0, 1});
    EXPECT_TRUE(ledger_.explains_refusal(kServer));
}

}  // namespace
}  // namespace wavetank
