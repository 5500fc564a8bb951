// What is reported of servers whose inside is unknown.
#include "sim/check/library/library_oracles.h"

#include <gtest/gtest.h>

#include "core/server/session_command.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

class LibraryOraclesTest : public testing::Test {
 protected:
    void apply(uint32_t server, uint64_t index, uint64_t sequence, uint64_t state = 7) {
        SessionCommand command;
        command.session = SessionId(1);
        command.sequence = sequence;
        Entry entry;
        entry.kind = EntryKind::Command;
        entry.payload = encode_session_command(command);
        AppliedEntry application{LogIndex(index), entry, true, state};
        application.request = index;
        oracles_.on_apply(ServerId(server), application);
    }
    void acknowledge(uint64_t sequence) {
        Operation operation;
        operation.session = SessionId(1);
        operation.sequence = sequence;
        oracles_.on_acknowledged(operation);
    }
    std::string found() const {
        return findings_.kept().empty() ? "" : findings_.kept().front().oracle;
    }

    Findings findings_;
    LibraryOracles oracles_{findings_};
};

TEST_F(LibraryOraclesTest, TermHasOneLeader) {
    oracles_.on_leads(ServerId(1), Term(1));
    oracles_.on_leads(ServerId(2), Term(2));
    oracles_.on_leads(ServerId(1), Term(1));
    EXPECT_EQ(found(), "");
    oracles_.on_leads(ServerId(1), Term(2));
    EXPECT_EQ(found(), kElectionSafety);
}

TEST_F(LibraryOraclesTest, ServersApplyTheSameCommands) {
    apply(1, 2, 1);
    apply(2, 2, 1);
    apply(1, 2, 1);  // after a restart
    EXPECT_EQ(found(), "");
    apply(3, 2, 5);
    EXPECT_EQ(found(), kStateMachineSafety);
}

TEST_F(LibraryOraclesTest, ServersComeToTheSameState) {
    apply(1, 2, 1, 7);
    apply(2, 2, 1, 8);
    EXPECT_EQ(found(), kStateMachineSafety);
}

TEST_F(LibraryOraclesTest, RefusedRequestIsNotCarriedOut) {
    oracles_.on_request(ServerId(1), {LibraryRequest::Stage::Refused, 3});
    apply(1, 2, 1);
    EXPECT_EQ(found(), "");
    apply(2, 3, 2);
    EXPECT_EQ(found(), kOutcomeTruth);
}

TEST_F(LibraryOraclesTest, RequestIsNotRefusedAfterIt) {
    apply(1, 2, 1);
    oracles_.on_request(ServerId(2), {LibraryRequest::Stage::Refused, 2});
    EXPECT_EQ(found(), kOutcomeTruth);
}

TEST_F(LibraryOraclesTest, AcknowledgedWriteWasApplied) {
    apply(1, 2, 1);
    acknowledge(1);
    EXPECT_EQ(found(), "");
    acknowledge(2);
    EXPECT_EQ(found(), kAcknowledgedWrites);
}

TEST_F(LibraryOraclesTest, AcknowledgedWriteIsThereAtTheEnd) {
    apply(1, 2, 1);
    apply(1, 3, 2);
    acknowledge(1);
    oracles_.finish(ServerId(1), LogIndex(3));
    oracles_.finish(ServerId(2), LogIndex(2));
    EXPECT_EQ(found(), "");
    oracles_.finish(ServerId(3), LogIndex(1));
    EXPECT_EQ(found(), kAcknowledgedWrites);
}

}  // namespace
}  // namespace wavetank
