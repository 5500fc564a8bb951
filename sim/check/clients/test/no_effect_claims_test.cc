#include "sim/check/clients/no_effect_claims.h"

#include <gtest/gtest.h>

namespace wavetank {
namespace {

constexpr Instant kInvoked = Instant() + seconds(1);

// Command number `sequence` of session 5 is executed. Returns true if that refutes a claim.
bool executes(NoEffectClaims& claims, uint64_t sequence) {
    SessionCommand command;
    command.kind = SessionCommandKind::Command;
    command.session = SessionId(5);
    command.sequence = sequence;
    const Entry entry{Term(1), EntryKind::Command, encode_session_command(command)};
    return claims.on_executed(LogIndex(10 + sequence), entry, kInvoked).has_value();
}

TEST(NoEffectClaims, AnEarlierExecutionRefutesAClaim) {
    NoEffectClaims claims;
    EXPECT_FALSE(executes(claims, 1));
    EXPECT_FALSE(executes(claims, 3));
    EXPECT_TRUE(claims.on_claim(ClientId(1), {SessionId(5), 1}, kInvoked));
    EXPECT_FALSE(claims.on_claim(ClientId(1), {SessionId(5), 2}, kInvoked));
}

TEST(NoEffectClaims, ALaterExecutionRefutesAClaim) {
    NoEffectClaims claims;
    EXPECT_FALSE(claims.on_claim(ClientId(1), {SessionId(5), 2}, kInvoked));
    EXPECT_FALSE(executes(claims, 1));
    EXPECT_TRUE(executes(claims, 2));
}

}  // namespace
}  // namespace wavetank
