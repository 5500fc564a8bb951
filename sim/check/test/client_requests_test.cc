// Tests of the answers to clients' requests, and of the rules of their sessions.
#include "sim/check/conformance/client_requests.h"

#include <gtest/gtest.h>

#include "core/env/administration.h"
#include "core/server/session_command.h"
#include "sim/check/safety/session_rules.h"

namespace wavetank {
namespace {

// Server 1 of three, which leads term 1.
struct Requests {
    explicit Requests(bool queries_see_time = false)
        : shadow({.servers = {ServerId(1), ServerId(2), ServerId(3)},
                  .initial = Configuration::of_voters({ServerId(1), ServerId(2), ServerId(3)}),
                  .queries_see_time = queries_see_time}),
          oracle(shadow, findings, executed) {
        server.memory.role = Role::Leader;
        server.memory.term = Term(1);
    }
    void ask(uint64_t request, RequestKind kind, uint64_t sequence = 0,
             uint64_t unacknowledged = 0) {
        oracle.on_request(ServerId(1), {.client = ClientId(1),
                                        .request = request,
                                        .kind = kind,
                                        .session = SessionId(1),
                                        .sequence = sequence,
                                        .unacknowledged = unacknowledged,
                                        .body = {}});
    }
    void step(const Input& input, const Output& output = {}) {
        Observation now;
        now.server = ServerId(1);
        now.input = &input;
        now.role = server.memory.role;
        now.output = &output;
        now.clock.local = shadow.now;
        oracle.on_step(shadow.server(now.server), now);
    }
    void read(uint64_t ticket) {
        Output output;
        output.reads.push_back({ticket, true, LogIndex(1), false});
        step(Read{ticket}, output);
    }
    void reply(uint64_t request, ReplyStatus status, uint64_t session = 0) {
        oracle.on_reply(ServerId(1), {.client = ClientId(1),
                                      .request = request,
                                      .status = status,
                                      .leader = {},
                                      .session = SessionId(session),
                                      .body = {}});
    }
    // A write that is committed and applied at index 3.
    void write(uint64_t request, RequestKind kind) {
        server.memory.applied = LogIndex(3);
        shadow.applied_at(LogIndex(3)) = Applied{EntryId(), ServerId(1)};
        const Payload command = Payload::copy_of("x");
        Output output;
        output.proposed.push_back({request, ProposeStatus::Accepted, LogIndex(3)});
        output.outcomes.push_back({request, OutcomeKind::Committed, LogIndex(3)});
        ask(request, kind, 1, 1);
        step(Propose{request, std::span(&command, 1)}, output);
    }
    // An operator's request, and the input that the server gives to its core.
    void administer(RequestKind kind, const std::string& body, const Input& input,
                    const Output& output = {}) {
        oracle.on_request(ServerId(1), {.client = ClientId(1),
                                        .request = 1,
                                        .kind = kind,
                                        .session = {},
                                        .body = Payload::copy_of(body)});
        step(input, output);
    }
    std::string words() const { return findings.empty() ? "" : findings.kept().front().message; }

    Findings findings;
    Shadow shadow;
    ExactlyOnce executed{findings};
    RequestOracle oracle;
    ServerShadow& server = shadow.server(ServerId(1));
};

TEST(ClientRequests, AQueryThatSeesAnOldTimeIsAFalseReply) {  // planted bug K04
    for (const bool waits_for_an_entry : {true, false}) {
        Requests idle(true);
        idle.server.memory.applied = LogIndex(1);
        idle.step(Wake{});
        idle.shadow.now = idle.shadow.now + idle.server.options.election_timeout_min;
        idle.step(Wake{});
        idle.ask(1, RequestKind::Query);
        idle.read(7);
        if (waits_for_an_entry) idle.server.memory.applied = LogIndex(2);
        idle.reply(1, ReplyStatus::Ok);
        EXPECT_EQ(idle.findings.empty() ? "" : idle.findings.kept().front().oracle,
                  waits_for_an_entry ? "" : "reply truth");
    }
}

TEST(ClientRequests, AreAnsweredWhenTheIndexIsApplied) {
    Requests good;
    good.ask(1, RequestKind::Query);
    good.read(7);
    good.step(Wake{});  // the index is not applied yet
    good.server.memory.applied = LogIndex(1);
    good.reply(1, ReplyStatus::Ok);
    good.step(Wake{});
    EXPECT_EQ(good.words(), "");

    Requests silent;
    silent.ask(1, RequestKind::Query);
    silent.read(7);
    silent.server.memory.applied = LogIndex(1);
    silent.step(Wake{});
    EXPECT_NE(silent.words().find("does not answer request 1 of client 1 ("), std::string::npos);
    EXPECT_NE(silent.words().find("although it has applied entry 1"), std::string::npos);
}

TEST(ClientRequests, NeedNoAnswerIfAnyServerHasHeardThatTheClientGaveUp) {
    for (const bool gives_up : {true, false}) {
        Requests story;
        story.oracle.on_dying(ServerId(2));
        story.oracle.on_request(ServerId(2), {.client = ClientId(1),
                                              .request = 2,
                                              .kind = RequestKind::Command,
                                              .session = SessionId(1),
                                              .sequence = 2,
                                              .unacknowledged = gives_up ? 2U : 1U,
                                              .body = {}});
        story.write(1, RequestKind::Command);
        story.step(Wake{});
        EXPECT_EQ(story.words().find("does not answer") == std::string::npos, gives_up);
    }
}

TEST(ClientRequests, AreAnsweredOnce) {
    Requests twice;
    twice.server.memory.applied = LogIndex(1);
    twice.ask(1, RequestKind::Query);
    twice.read(7);
    twice.reply(1, ReplyStatus::Ok);
    EXPECT_EQ(twice.words(), "");
    twice.reply(1, ReplyStatus::Ok);
    EXPECT_NE(twice.words().find("that request is not open there"), std::string::npos);
}

TEST(ClientRequests, OnlySoManyWait) {
    Requests story;
    story.server.options.pending_reads_max = 1;
    for (uint64_t request = 1; request <= 3; ++request) {
        EXPECT_EQ(story.words(), "");
        story.ask(request, RequestKind::Query);
        story.step(Read{request});
    }
    EXPECT_EQ(story.words(), "3 clients wait at server 1 for their reads; the limit is 2");
}

TEST(ClientRequests, AreNotForgottenAtTheDoor) {
    Requests story;
    story.ask(1, RequestKind::Command, 1, 1);
    story.reply(1, ReplyStatus::Ok);  // a repeated request
    story.ask(2, RequestKind::Command, 2, 3);
    story.step(Wake{});  // the client no longer waits for it
    EXPECT_EQ(story.words(), "");
    story.ask(3, RequestKind::Command, 3, 3);
    story.shadow.now = story.shadow.now + milliseconds(1);
    story.step(Wake{});
    EXPECT_NE(story.words().find("does not answer request 3"), std::string::npos);
}

TEST(ClientRequests, AnEntryForTheTimeIsNotThatOfAnIgnoredRequest) {
    Requests requests;
    requests.server.options.open_proposals_max = 1;
    const Payload command = Payload::copy_of("x");
    const Payload time = encode_session_command({.kind = SessionCommandKind::KeepAlive});
    requests.ask(2, RequestKind::Command, 2, 2);
    requests.step(Propose{1, std::span(&command, 1)});
    requests.ask(1, RequestKind::Command, 1, 1);
    requests.step(Propose{2, std::span(&time, 1)});
    EXPECT_EQ(requests.words(), "");
    requests.ask(3, RequestKind::Command, 3, 2);
    requests.step(Propose{3, std::span(&command, 1)});
    EXPECT_NE(requests.words().find("2 clients wait"), std::string::npos);
}

TEST(ClientRequests, HaveTheStatusThatFits) {
    Requests busy;
    busy.ask(1, RequestKind::Query);
    busy.reply(1, ReplyStatus::Busy);
    EXPECT_NE(busy.words().find("at once with \"busy\" without a reason"), std::string::npos);

    Requests wrong;
    wrong.server.memory.applied = LogIndex(1);
    wrong.shadow.applied_at(LogIndex(1)) = Applied{EntryId(), ServerId(1), true, 0};
    const Payload command = Payload::copy_of("x");
    Output output;
    output.proposed.push_back({7, ProposeStatus::Accepted, LogIndex(1)});
    output.outcomes.push_back({7, OutcomeKind::Committed, LogIndex(1)});
    wrong.ask(1, RequestKind::Command, 1, 1);
    wrong.step(Propose{7, std::span(&command, 1)}, output);
    wrong.reply(1, ReplyStatus::SessionExpired);
    EXPECT_NE(wrong.words().find("with \"the session has expired\"; it should be \"ok\""),
              std::string::npos);
}

TEST(ClientRequests, TellTheTruthAboutSessions) {
    Requests open;
    open.write(1, RequestKind::OpenSession);
    open.reply(1, ReplyStatus::Ok, 3);
    EXPECT_EQ(open.words(), "");
    open.write(2, RequestKind::OpenSession);
    open.reply(2, ReplyStatus::Ok, 2);
    EXPECT_NE(open.words().find("that its new session is 2; it is 3"), std::string::npos);

    Requests keep;
    keep.write(1, RequestKind::KeepAlive);
    keep.shadow.applied_at(LogIndex(3)).in_session = true;
    keep.reply(1, ReplyStatus::Ok);
    EXPECT_EQ(keep.words(), "");
    keep.write(2, RequestKind::KeepAlive);
    keep.shadow.applied_at(LogIndex(3)).in_session = false;
    keep.reply(2, ReplyStatus::Ok);
    EXPECT_NE(keep.words().find("with \"ok\"; it should be \"the session has expired\""),
              std::string::npos);
}

TEST(OperatorRequests, ReachTheCoreAsTheyWereMade) {
    const std::string to_2 = encode(TransferRequest{ServerId(2)});
    Requests good;
    good.administer(RequestKind::Transfer, to_2, Transfer{7, ServerId(2)});
    EXPECT_EQ(good.words(), "");
    Requests other;
    other.administer(RequestKind::Transfer, to_2, Transfer{7, ServerId()});
    EXPECT_NE(other.words().find("passes something else to its core than"), std::string::npos);
}

TEST(OperatorRequests, AreRefusedIfTheMembersHaveChanged) {
    const Configuration::Members two{.voters = {ServerId(1), ServerId(2)}};
    for (const uint64_t seen : {0U, 1U}) {
        Requests story;
        const Configuration now = Configuration::of_voters({ServerId(1), ServerId(3)});
        const Entry entry{Term(1), EntryKind::Configuration, Payload::copy_of(encode(now))};
        story.server.memory.log.push(story.shadow.tree.find_or_add(EntryId(), entry).id);
        story.administer(RequestKind::ChangeMembers, encode(MembersRequest{LogIndex(seen), two}),
                         ChangeMembers{7, two});
        const bool objects =
            story.words().find("since index 1 there are others") != std::string::npos;
        EXPECT_EQ(objects, seen == 0) << story.words();
    }
}

TEST(OperatorRequests, AreAnsweredWithWhatTheCoreSays) {
    Output late;
    late.transfers.push_back({7, TransferStatus::TimedOut});
    Requests story;
    story.administer(RequestKind::Transfer, encode(TransferRequest{}), Transfer{7, ServerId()},
                     late);
    story.reply(1, ReplyStatus::Ok);
    EXPECT_NE(story.words().find("with \"ok\"; it should be \"refused\""), std::string::npos);

    Requests forgotten;
    forgotten.server.memory.running = true;
    forgotten.administer(RequestKind::Transfer, encode(TransferRequest{}), Transfer{7, ServerId()});
    forgotten.oracle.finish();
    EXPECT_EQ(forgotten.words(), "");
    forgotten.shadow.now = forgotten.shadow.now + seconds(60);
    forgotten.oracle.finish();
    EXPECT_NE(forgotten.words().find("has not answered request 1"), std::string::npos);
}

TEST(OperatorRequests, DoNotAgeWhileTheClockOfTheServerStandsStill) {
    Requests frozen;
    frozen.server.memory.running = true;
    frozen.server.memory.local_time = Instant{} + seconds(5);
    frozen.server.memory.clock_read_at = frozen.shadow.now;
    frozen.administer(RequestKind::Transfer, encode(TransferRequest{}), Transfer{7, ServerId()});
    frozen.server.memory.clock_read_at = frozen.shadow.now = frozen.shadow.now + seconds(60);
    frozen.oracle.finish();
    EXPECT_EQ(frozen.words(), "");
    frozen.shadow.now = frozen.shadow.now + seconds(60);
    frozen.oracle.finish();
    EXPECT_NE(frozen.words().find("has not answered request 1"), std::string::npos);
}

TEST(OperatorRequests, ASnapshotIsPromisedOnlyIfItBegins) {
    for (const bool begins : {false, true}) {
        for (const ReplyStatus status : {ReplyStatus::Ok, ReplyStatus::Refused}) {
            Requests requests;
            requests.ask(1, RequestKind::TakeSnapshot);
            if (begins) requests.step(BeginSnapshot{});
            requests.reply(1, status);
            EXPECT_EQ(requests.findings.empty(), begins == (status == ReplyStatus::Ok));
        }
    }
}

TEST(ClientRequests, AreSentToTheLeaderThatIsHeard) {
    Requests story;
    story.server.memory.role = Role::Follower;
    story.server.memory.heard_leader = {Term(1), story.server.memory.local_time};
    story.shadow.leaderships.of(Term(1)) = {ServerId(2), EntryId(), EntryId()};
    story.ask(1, RequestKind::Query);
    Output output;
    output.reads.push_back({7, false, LogIndex(), false});
    story.step(Read{7}, output);
    story.reply(1, ReplyStatus::NotLeader);
    EXPECT_NE(story.words().find("to no server, but it hears server 2"), std::string::npos);
}

// Applies commands to a session table. Each function returns whether the command must be executed.
struct Rules {
    explicit Rules(const SessionLimits& limits) { set(limits); }
    // Each reply has ten bytes.
    bool apply(const SessionCommand& command, Duration at = {}) {
        Entry entry;
        entry.time = Instant{} + at;
        return rules.apply(LogIndex(last++), entry, command, 10);
    }
    void set(const SessionLimits& limits) {
        const std::string body = encode_session_limits(limits);
        apply({.kind = SessionCommandKind::SetLimits, .body = body});
    }
    bool open(Duration at = {}) { return apply({.kind = SessionCommandKind::Open}, at); }
    bool command(uint64_t session, uint64_t sequence, uint64_t unacknowledged = 1,
                 Duration at = {}) {
        return apply(
            {.session = SessionId(session), .sequence = sequence, .unacknowledged = unacknowledged},
            at);
    }
    SessionRules rules;
    uint64_t last = 0;  // the first entry sets the limits
};

TEST(SessionRules, EachCommandOnceAndNotTooFarAhead) {
    Rules story({.replies_max = 2});
    story.open();
    EXPECT_TRUE(story.command(1, 2));
    EXPECT_FALSE(story.command(1, 2));
    EXPECT_FALSE(story.command(1, 3));
    EXPECT_TRUE(story.command(1, 3, 2));
    EXPECT_FALSE(story.command(1, 1, 2));  // its client no longer waits for it
    EXPECT_FALSE(story.command(9, 1));     // no such session
}

TEST(SessionRules, UnusedSessionsEnd) {
    Rules story({.expire_after = seconds(10)});
    story.open();
    story.open();
    EXPECT_TRUE(story.command(1, 1, 1, seconds(4)));
    EXPECT_TRUE(story.command(1, 2, 1, seconds(8)));
    EXPECT_EQ(story.rules.open_sessions(), 2U);
    EXPECT_FALSE(story.command(2, 1, 1, seconds(10)));
    EXPECT_EQ(story.rules.open_sessions(), 1U);
    EXPECT_TRUE(story.command(1, 3, 1, seconds(18)));
}

TEST(SessionRules, TheOneNotUsedForTheLongestTimeGivesWay) {
    Rules story({.sessions_max = 2});
    story.open();
    story.open();
    EXPECT_TRUE(story.command(1, 1));
    story.open();
    EXPECT_FALSE(story.command(2, 1));
    EXPECT_TRUE(story.command(1, 2));
}

TEST(SessionRules, TooManyBytesOfRepliesEndSessions) {
    Rules story({.reply_bytes_max = 25});
    story.open();
    story.open();
    EXPECT_TRUE(story.command(1, 1));
    EXPECT_TRUE(story.command(2, 2));
    EXPECT_TRUE(story.command(2, 3));
    EXPECT_EQ(story.rules.open_sessions(), 1U);
    EXPECT_TRUE(story.command(2, 4)) << "not too many yet";
    EXPECT_FALSE(story.command(2, 5));
    EXPECT_TRUE(story.command(2, 1)) << "always, because it is the lowest one";
}

TEST(SessionRules, AnEntryChangesTheLimits) {
    Rules story({});
    for (int i = 0; i < 3; ++i) story.open();
    story.set({.sessions_max = 2});
    EXPECT_EQ(story.rules.open_sessions(), 2U);
    story.set({.sessions_max = 0});
    story.open();
    EXPECT_EQ(story.rules.open_sessions(), 2U) << "no limits were set";
}

TEST(ClientRequests, FalseStatementsBreakSafety) {
    using enum RequestKind;
    using enum ReplyStatus;
    const Payload opens = encode_session_command({.kind = SessionCommandKind::Open});
    const Entry entry{Term(1), EntryKind::Command, opens};
    for (const bool is_open : {false, true}) {
        for (const auto& [kind, status, is_false] : {std::tuple(KeepAlive, SessionExpired, is_open),
                                                     {Command, SessionExpired, is_open},
                                                     {CloseSession, Ok, is_open},
                                                     {KeepAlive, Ok, true},
                                                     {OpenSession, Ok, true},
                                                     {Command, Busy, false}}) {
            Requests story;
            story.findings.ignore_conformance();
            if (is_open) story.executed.on_apply({LogIndex(1), entry, false, 0, 1});
            story.ask(1, kind, 1, 1);
            story.reply(1, status);
            EXPECT_EQ(story.findings.unsafe(), is_false) << story.words();
        }
    }
    for (const bool executed : {false, true}) {
        Requests story;
        story.findings.ignore_conformance();
        story.write(1, Command);
        story.shadow.applied_at(LogIndex(3)).executed = executed;
        story.reply(1, NotLeader);  // says that it had no effect
        EXPECT_EQ(story.findings.unsafe(), executed);
    }
}

TEST(ClientRequests, ConcernOnlyTheSessionThatTheyName) {
    for (const uint64_t session : {1U, 2U}) {
        Requests story;
        const Payload closes = encode_session_command(
            {.kind = SessionCommandKind::Close, .session = SessionId(session)});
        story.ask(1, RequestKind::CloseSession);
        story.step(Propose{7, std::span(&closes, 1)});
        EXPECT_EQ(story.findings.unsafe(), session == 2);
    }
}

// Another policy may call a transfer to the leader itself done.
TEST(ClientRequests, OnlyAFalseReplyFailsWithoutConformance) {
    for (const ServerId target : {ServerId(1), ServerId(2)}) {
        Requests story;
        story.findings.ignore_conformance();
        Output output;
        output.transfers.push_back({7, TransferStatus::Invalid});
        story.administer(RequestKind::Transfer, encode(TransferRequest{target}),
                         Transfer{7, target}, output);
        story.reply(1, ReplyStatus::Ok);
        EXPECT_EQ(story.findings.unsafe(), target == ServerId(2));
    }
}

}  // namespace
}  // namespace wavetank
