// Tests that commands are executed exactly once, and that no acknowledged write is lost. The known
// bugs named here are in scenarios/bugs.
#include "sim/check/safety/exactly_once.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "sim/check/clients/acknowledged_writes.h"

namespace wavetank {
namespace {

Entry entry_of(const SessionCommand& command) {
    return Entry{Term(1), EntryKind::Command, encode_session_command(command)};
}
Entry open() {
    return entry_of({.kind = SessionCommandKind::Open});
}
Entry command(uint64_t session, uint64_t sequence) {
    return entry_of({.session = SessionId(session), .sequence = sequence, .body = "x"});
}

// A log that is applied entry by entry.
struct Applications {
    Applications& apply(const Entry& entry, bool executed) {
        once.on_apply({LogIndex(++last), entry, executed, 0});
        log.append(entry);
        return *this;
    }
    // The first finding with its facts.
    std::string words() const {
        if (findings.empty()) return "";
        std::string text = findings.kept().front().message;
        for (const Fact& fact : findings.kept().front().facts) {
            text += "; " + fact.who + " " + fact.what;
        }
        return text;
    }
    Findings findings;
    ExactlyOnce once{findings};
    Log log;
    uint64_t last = 0;
};

TEST(ExactlyOnce, AnyOrderAndRepetitionsAreAccepted) {
    Applications history;
    history.apply(open(), false).apply(open(), false);
    history.apply(command(1, 2), true).apply(command(1, 1), true).apply(command(2, 1), true);
    history.apply(command(1, 2), false).apply(command(9, 1), false);
    EXPECT_EQ(history.words(), "");
    EXPECT_EQ(history.once.place_of(SessionId(1), 2), LogIndex(3));
    EXPECT_EQ(history.once.place_of(SessionId(1), 1), LogIndex(4));
    EXPECT_EQ(history.once.place_of(SessionId(1), 3), LogIndex());
    EXPECT_EQ(history.once.place_of(SessionId(9), 1), LogIndex());
}

TEST(ExactlyOnce, NotTwice) {  // known bugs X04, X08
    Applications history;
    history.apply(open(), false).apply(command(1, 1), true).apply(command(1, 2), true);
    history.apply(command(1, 1), true);
    EXPECT_EQ(history.words(),
              "command 1 of session 1 is executed twice; cluster executes it at index 2; cluster "
              "executes it again at index 4");
}

TEST(ExactlyOnce, ARequestIdStandsForOneCommandAndIsCarriedOutOnce) {
    const uint64_t id = uint64_t{1} << 63 | 5;
    Applications twice;
    Applications two;
    for (Applications* history : {&twice, &two}) {
        history->apply(open(), false).apply(command(id, 7), true).apply(open(), false);
        history->apply(command(3, 1), true).apply(command(id, 7), false);
        EXPECT_EQ(history->words(), "");
        EXPECT_EQ(history->once.place_of(SessionId(id), 7), LogIndex(2));
    }
    twice.apply(command(id, 7), true);
    EXPECT_THAT(twice.words(), testing::HasSubstr("is executed twice"));
    two.apply(command(id, 8), true);
    EXPECT_THAT(two.words(), testing::HasSubstr("two commands with the same request id"));
}

TEST(ExactlyOnce, AForgottenRequestIdStandsForANewCommand) {
    SessionLimits limits;
    limits.request_ids_max = 1;
    const std::string body = encode_session_limits(limits);
    const uint64_t one = uint64_t{1} << 63 | 5;
    const uint64_t two = uint64_t{1} << 63 | 6;
    Applications history;
    history.apply(entry_of({.kind = SessionCommandKind::SetLimits, .body = body}), false);
    history.apply(command(one, 1), true).apply(command(two, 1), true).apply(command(one, 1), true);
    EXPECT_EQ(history.words(), "");
    EXPECT_EQ(history.once.place_of(SessionId(one), 1), LogIndex(4));
    history.apply(command(one, 1), true);
    EXPECT_NE(history.words(), "");
}

TEST(ExactlyOnce, NotWithoutASession) {
    Applications history;
    history.apply(command(1, 1), true);
    EXPECT_EQ(history.words(),
              "command 1 at index 1 was executed in session 1, which no client has opened");
}

TEST(ExactlyOnce, NotAfterTheSessionWasClosed) {
    Applications history;
    history.apply(open(), false);
    history.apply(entry_of({.kind = SessionCommandKind::Close, .session = SessionId(1)}), false);
    history.apply(command(1, 1), true);
    EXPECT_EQ(history.words(),
              "command 1 of session 1 was executed at index 3, but its client had closed the "
              "session at index 2");
}

TEST(ExactlyOnce, NothingElseIsCarriedOut) {
    Applications history;
    history.apply(open(), true);
    EXPECT_EQ(history.words(), "the machine executed the entry at index 1, which is not a command");
}

Operation put(uint64_t session, uint64_t sequence) {
    Operation operation;
    operation.client = ClientId(4);
    operation.session = SessionId(session);
    operation.sequence = sequence;
    operation.command.body = "put k";
    return operation;
}

TEST(AcknowledgedWrites, AreWhereTheyWereCarriedOut) {
    Applications history;
    history.apply(open(), false).apply(command(1, 1), true);
    AcknowledgedWrites writes(history.once, history.findings);
    writes.on_acknowledged(put(1, 1));
    writes.check_log(ServerId(2), history.log, LogIndex(2));
    EXPECT_EQ(history.words(), "");
    writes.on_acknowledged(put(1, 2));
    EXPECT_EQ(history.words(),
              "client 4 hears ok for a write that was never executed; client 4 hears ok for "
              "'put k'; cluster has not executed that command (2 of session 1)");
}

TEST(AcknowledgedWrites, AreNotLost) {
    Applications history;
    history.apply(open(), false).apply(command(1, 1), true);
    AcknowledgedWrites writes(history.once, history.findings);
    writes.on_acknowledged(put(1, 1));
    Log other;
    other.append(open());
    other.append(command(1, 2));
    writes.check_log(ServerId(2), other, LogIndex(1));  // it has not applied index 2 yet
    EXPECT_EQ(history.words(), "");
    writes.check_log(ServerId(2), other, LogIndex(2));
    EXPECT_EQ(history.words(),
              "an acknowledged write is missing on server 2; client 4 hears ok for its write "
              "(command 1 of session 1, at index 2); server 2 has another entry at index 2");
}

TEST(AcknowledgedWrites, AreComparedIfTheirBytesStayOnTheDisk) {
    for (const uint64_t sequence : {1U, 2U}) {
        Applications history;
        history.apply(open(), false).apply(command(1, 1), true);
        AcknowledgedWrites writes(history.once, history.findings);
        writes.on_acknowledged(put(1, 1));
        Entry on_disk = command(1, sequence);
        on_disk.payload = Payload::absent(on_disk.payload);
        Log started;
        started.append(open());
        started.append(on_disk);
        writes.check_log(ServerId(2), started, LogIndex(2));
        EXPECT_EQ(history.findings.empty(), sequence == 1) << history.words();
    }
}

}  // namespace
}  // namespace wavetank
