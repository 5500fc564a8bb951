// Entries and snapshots of release 82b04be give the state that they gave in that release.
#include "core/server/version_1_state.h"

#include <gtest/gtest.h>

#include "core/applications/key_value/kv.h"
#include "core/raft/version_1_entry.h"
#include "core/server/replicated_state.h"

namespace wavetank {
namespace {

constexpr Instant kSomeDay{1'800'000'000'000'000'000};

class Version1StateTest : public testing::Test {
 protected:
    // True if the command was carried out.
    bool apply(ReplicatedState& state, uint64_t index, const SessionCommand& command,
               Duration after) const {
        return state.apply(LogIndex(index),
                           {Term(1), EntryKind::Command, encode_session_command(command),
                            kSomeDay + after, error_});
    }
    void open(ReplicatedState& state) const {
        apply(state, 1, {.kind = SessionCommandKind::Open}, {});
    }
    SessionCommand put(uint64_t sequence) const {
        return {.session = SessionId(1), .sequence = sequence, .unacknowledged = 1, .body = put_};
    }
    static ReplicatedState with(const SessionLimits& options) {
        return ReplicatedState(std::make_unique<KvMachine>(), options);
    }

    Duration error_ = kClockErrorOfVersion1;
    const std::string put_ = encode(KvCommand{.function = KvFunction::Put, .key = "k"});
};

// Its client was told so, and has sent the command again in a new session.
TEST_F(Version1StateTest, ASessionThatHadExpiredStaysExpired) {
    ReplicatedState old = with({});
    open(old);
    EXPECT_FALSE(apply(old, 2, put(1), seconds(7200)));

    error_ = ClockReading::kUnknown;
    ReplicatedState today = with({});
    open(today);
    EXPECT_TRUE(apply(today, 2, put(1), seconds(7200))) << "one entry counts for half an hour";
}

TEST_F(Version1StateTest, WhatTheOptionsHadAllowedIsCarriedOut) {
    const SessionLimits options{.replies_max = 1000, .reply_bytes_max = 1};
    ReplicatedState old = with(options);
    open(old);
    EXPECT_TRUE(apply(old, 2, put(1), {}));
    EXPECT_TRUE(apply(old, 3, put(500), {}));

    error_ = ClockReading::kUnknown;
    ReplicatedState today = with(options);
    open(today);
    EXPECT_FALSE(apply(today, 2, put(500), {})) << "only an entry changes the limits";
}

TEST_F(Version1StateTest, ServersWithAndWithoutASnapshotReachTheSameState) {
    const SessionLimits options{.sessions_max = 7};
    ReplicatedState from_log = with(options);
    open(from_log);
    // Time, one session: id, index and time of its last use, unacknowledged, no replies.
    const auto time = static_cast<uint64_t>(kSomeDay.nanos);
    Encoder old;
    old.u64(time).u32(1).u64(1).u64(1).u64(time).u64(1).u32(0);
    KvMachine empty;
    std::string keys;
    empty.freeze();
    ASSERT_TRUE(empty.save_some(keys, 1000));
    const auto converted = convert_snapshot_of_version_1(old.rest(keys).view(), options);
    ReplicatedState from_snapshot = with(options);
    ASSERT_TRUE(from_snapshot.load(converted.value_or("")));

    for (ReplicatedState* state : {&from_log, &from_snapshot}) {
        error_ = kClockErrorOfVersion1;
        EXPECT_TRUE(apply(*state, 2, put(1), seconds(3000)));
        EXPECT_TRUE(apply(*state, 3, put(2), seconds(-50)));  // another leader's clock
        error_ = ClockReading::kUnknown;
        EXPECT_TRUE(apply(*state, 4, put(3), seconds(3010)));
        EXPECT_EQ(state->sessions().time(), kSomeDay + seconds(3010));
    }
    EXPECT_EQ(from_log.digest(), from_snapshot.digest());
}

TEST_F(Version1StateTest, ASnapshotWithoutValidSessionsIsNotConverted) {
    EXPECT_EQ(convert_snapshot_of_version_1("short", {}), std::nullopt);
    EXPECT_EQ(convert_snapshot_of_version_1(Encoder().u64(5).u32(1).view(), {}), std::nullopt);
}

}  // namespace
}  // namespace wavetank
