// One server with a fake environment: when clients get replies and which ones, and that a command
// is carried out once (thesis 6.3). Tests with several servers are in replica_cluster_test.cc.
#include "core/server/replica.h"

#include <gtest/gtest.h>

#include "core/application/application.h"
#include "core/application/refuse.h"
#include "core/raft/payload_budget.h"
#include "core/server/test/fake_environment.h"

namespace wavetank {
namespace {

class ReplicaTest : public testing::Test {
 protected:
    static Replica::Setup setup(uint32_t servers = 3) {
        std::vector<ServerId> ids;
        for (uint32_t id = 1; id <= servers; ++id) ids.push_back(ServerId(id));
        Options options;
        options.id = ServerId(1);
        options.uncommitted_bytes_max = 200;
        Recovered recovered;
        recovered.configuration = Configuration::of_voters(ids);
        return {options, std::move(recovered), 0, {}};
    }
    void use(Replica::Setup with) {
        replica_.emplace(environment_, std::move(with), std::make_unique<KvMachine>());
        replica_->start();
    }
    void SetUp() override { use(setup()); }

    void recv(uint32_t from, const Message& message) {
        replica_->handle(Recv{ServerId(from), message});
    }
    // The disk completes all writes.
    void sync() {
        while (const WriteId upto = environment_.sync()) replica_->handle(Written{upto});
    }
    Term term() const { return replica_->raft().current_term(); }
    uint64_t last() const { return replica_->raft().log().last_index().value(); }
    // Makes the server the leader.
    void win() {
        environment_.clock = environment_.deadline;
        replica_->handle(Wake{});
        recv(2, PreVoteReply{term(), term().next(), true});
        sync();
        recv(2, RequestVoteReply{term(), true});
        ASSERT_EQ(replica_->raft().role(), Role::Leader);
    }
    // The same, and opens a session.
    void lead() {
        win();
        commit();
        ASSERT_TRUE(replica_->raft().commit_index());
        session_ = open();
        ASSERT_TRUE(session_);
        environment_.replies.clear();
        environment_.sends.clear();
    }
    SessionId open() {
        environment_.replies.clear();
        request(1, RequestKind::OpenSession, {});
        commit();
        return reply().session;
    }
    // Server 2 acknowledges the newest round, and all entries up to `match`, or simply all.
    void acknowledge(LogIndex match = {}) {
        AppendEntriesReply reply;
        reply.term = term();
        reply.success = true;
        reply.match_index = match ? match : replica_->raft().log().last_index();
        for (const Send& send : environment_.sends) {
            const auto* append_entries = std::get_if<AppendEntries>(&send.message);
            if (append_entries == nullptr || send.to != ServerId(2)) continue;
            reply.round = append_entries->round;
            reply.epoch = append_entries->epoch;
        }
        recv(2, reply);
    }
    // The disks of this server and of server 2 have all entries.
    void commit() {
        sync();
        acknowledge();
    }
    void request(uint64_t client, RequestKind kind, SessionId session, uint64_t sequence = 0,
                 uint64_t unacknowledged = 0, Payload body = {}) {
        replica_->request({.client = ClientId(client),
                           .request = ++requests_,
                           .kind = kind,
                           .session = session,
                           .sequence = sequence,
                           .unacknowledged = unacknowledged,
                           .body = std::move(body)});
    }
    // These writes acknowledge no replies.
    void write(uint64_t client, uint64_t sequence, Payload body) {
        request(client, RequestKind::Command, session_, sequence, 1, std::move(body));
    }
    void read(uint64_t client, Payload body) {
        request(client, RequestKind::Query, {}, 0, 0, std::move(body));
    }
    // The log entry for a command, as this server would create it.
    static Entry entry(Term term, const SessionCommand& command) {
        return Entry{term, EntryKind::Command, encode_session_command(command)};
    }
    static SessionCommand opening() { return {.kind = SessionCommandKind::Open}; }
    static SessionCommand command(uint64_t session, uint64_t sequence, const Payload& body) {
        return {SessionCommandKind::Command,
                ClientId(9),
                SessionId(session),
                sequence,
                1,
                body.bytes()};
    }
    // Server 3 leads the next term, and sends the entries after `prev`, with the commit index
    // `commit`.
    void another_leads(uint64_t prev, const std::vector<Entry>& entries, uint64_t commit) {
        AppendEntries message;
        message.term = term() ? term().next() : Term(1);
        for (const Entry& each : entries) message.term = std::max(message.term, each.term);
        message.prev_log_index = LogIndex(prev);
        message.prev_log_term = replica_->raft().log().term_at(LogIndex(prev));
        message.leader_commit = LogIndex(commit);
        if (!entries.empty()) {
            message.entries = EntryRange::of(LogIndex(prev).next(), entries);
        }
        recv(3, message);
    }
    // The only new reply.
    ClientReply reply() {
        EXPECT_EQ(environment_.replies.size(), 1U);
        if (environment_.replies.empty()) return {};
        ClientReply only = environment_.replies.back();
        environment_.replies.clear();
        return only;
    }
    FakeEnvironment environment_;
    std::optional<Replica> replica_;
    SessionId session_;
    uint64_t requests_ = 0;
};

TEST_F(ReplicaTest, StartAsksForADeadline) {
    EXPECT_GT(environment_.deadline, environment_.clock);
    EXPECT_EQ(environment_.steps, 1U);
    EXPECT_TRUE(environment_.sends.empty());
}

TEST_F(ReplicaTest, AFollowerNamesTheLeader) {
    write(1, 1, put("k", "v"));
    EXPECT_EQ(reply().status, ReplyStatus::SessionExpired) << "no session has the id zero";
    session_ = SessionId(7);
    write(1, 1, put("k", "v"));
    const ClientReply nobody = reply();
    EXPECT_EQ(nobody.status, ReplyStatus::NotLeader);
    EXPECT_FALSE(nobody.leader);
    another_leads(0, {}, 0);
    for (const RequestKind kind :
         {RequestKind::Query, RequestKind::Command, RequestKind::OpenSession,
          RequestKind::KeepAlive, RequestKind::CloseSession}) {
        request(1, kind, SessionId(7), 2, 1, get("k"));
        const ClientReply hint = reply();
        EXPECT_EQ(hint.client, ClientId(1));
        EXPECT_EQ(hint.request, requests_);
        EXPECT_EQ(hint.status, ReplyStatus::NotLeader);
        EXPECT_EQ(hint.leader, ServerId(3));
    }
    EXPECT_EQ(last(), 0U);
}

TEST_F(ReplicaTest, AnAnswerThatNoReplyCanCarryIsRefusedWithTheLimit) {
    lead();
    write(1, 1, put("k", std::string(kClientPayloadBytesMax, 'x')));
    commit();
    environment_.replies.clear();
    read(1, get("k"));
    acknowledge();
    const std::string why = refusal_in(reply().body).value_or("it is not refused");
    EXPECT_NE(why.find("16777216"), std::string::npos) << why;
}

TEST_F(ReplicaTest, ASessionIsTheIndexOfItsEntry) {
    lead();
    request(8, RequestKind::OpenSession, {});
    EXPECT_TRUE(environment_.replies.empty());
    commit();
    const ClientReply opened = reply();
    EXPECT_EQ(opened.status, ReplyStatus::Ok);
    EXPECT_EQ(opened.client, ClientId(8));
    EXPECT_EQ(opened.session, SessionId(3));
    EXPECT_EQ(last(), 3U);
}

TEST_F(ReplicaTest, SessionsAreKeptAndClosed) {
    lead();
    request(1, RequestKind::KeepAlive, session_);
    commit();
    EXPECT_EQ(reply().status, ReplyStatus::Ok);
    request(1, RequestKind::CloseSession, session_);
    commit();
    EXPECT_EQ(reply().status, ReplyStatus::Ok);
    request(1, RequestKind::KeepAlive, session_);
    commit();
    EXPECT_EQ(reply().status, ReplyStatus::SessionExpired);
    write(1, 1, put("k", "v"));
    commit();
    EXPECT_EQ(reply().status, ReplyStatus::SessionExpired);
    EXPECT_FALSE(environment_.applications.back().executed);
    read(1, get("k"));
    acknowledge();
    EXPECT_EQ(value_in(reply()), "nothing");
}

// If this server does not know a session, it may just be behind.
TEST_F(ReplicaTest, TheLogDecidesWhetherASessionIsThere) {
    lead();
    request(8, RequestKind::OpenSession, {});
    request(8, RequestKind::Command, SessionId(3), 1, 1, put("k", "v"));
    EXPECT_TRUE(environment_.replies.empty());
    commit();
    ASSERT_EQ(environment_.replies.size(), 2U);
    EXPECT_EQ(environment_.replies[1].status, ReplyStatus::Ok);
}

// Paper 5.3: the leader applies the entry to its state machine "and returns the result of that
// execution to the client", when it has been safely replicated.
TEST_F(ReplicaTest, AWriteIsAnsweredAfterItIsApplied) {
    lead();
    write(1, 1, put("k", "v"));
    EXPECT_TRUE(environment_.replies.empty());
    acknowledge();
    EXPECT_TRUE(environment_.replies.empty()) << "its own disk is not done: no majority yet";
    sync();
    const ClientReply done = reply();
    EXPECT_EQ(done.status, ReplyStatus::Ok);
    EXPECT_EQ(done.client, ClientId(1));
    EXPECT_EQ(done.request, requests_);
    EXPECT_EQ(done.leader, ServerId(1));
    ASSERT_TRUE(decode_kv_result(done.body).has_value());
    EXPECT_EQ(environment_.applications.back().index, 3U);
    EXPECT_TRUE(environment_.applications.back().executed);
}

TEST_F(ReplicaTest, WritesAreAnsweredInTheirOrderEachWithItsResult) {
    lead();
    for (uint64_t client = 1; client <= 3; ++client) {
        write(client, client, append("k", std::to_string(client)));
    }
    commit();
    ASSERT_EQ(environment_.replies.size(), 3U);
    for (uint64_t i = 0; i < 3; ++i) EXPECT_EQ(environment_.replies[i].client, ClientId(i + 1));
    environment_.replies.clear();
    environment_.sends.clear();
    read(4, get("k"));
    acknowledge();
    EXPECT_EQ(value_in(reply()), "123");
}

TEST_F(ReplicaTest, SeveralWritesOfASessionInAnyOrder) {
    lead();
    for (const uint64_t sequence : {3U, 1U, 2U}) {
        write(sequence, sequence, append("k", std::to_string(sequence)));
    }
    commit();
    ASSERT_EQ(environment_.replies.size(), 3U);
    for (const ClientReply& each : environment_.replies) EXPECT_EQ(each.status, ReplyStatus::Ok);
    environment_.replies.clear();
    environment_.sends.clear();
    read(4, get("k"));
    acknowledge();
    EXPECT_EQ(value_in(reply()), "312");
}

TEST_F(ReplicaTest, ARepeatedRequestIsAnsweredFromTheSession) {
    lead();
    write(1, 1, append("k", "x"));
    commit();
    const ClientReply first = reply();
    const uint64_t last_before = last();
    write(1, 1, append("k", "x"));
    const ClientReply again = reply();
    EXPECT_EQ(again.status, ReplyStatus::Ok);
    EXPECT_EQ(again.body, first.body);
    EXPECT_EQ(last(), last_before) << "no new entry";
}

// Thesis 6.3: both copies are in the log; "the state machine ... if it receives a command whose
// serial number has already been executed, it responds immediately without re-executing".
TEST_F(ReplicaTest, TwoCopiesInTheLogAreCarriedOutOnce) {
    const Entry copy = entry(Term(1), command(1, 1, append("k", "x")));
    another_leads(0, {entry(Term(1), opening()), copy, copy}, 3);
    sync();
    ASSERT_EQ(environment_.applications.size(), 3U);
    EXPECT_TRUE(environment_.applications[1].executed);
    EXPECT_FALSE(environment_.applications[2].executed);
    win();
    commit();
    environment_.sends.clear();
    read(2, get("k"));
    acknowledge();
    EXPECT_EQ(value_in(reply()), "x");
}

TEST_F(ReplicaTest, ACopyWaitsForTheEntryOfTheFirstRequest) {
    lead();
    for (uint64_t sequence = 1; sequence <= 3; ++sequence) write(1, sequence, append("k", "x"));
    write(2, 1, append("k", "x"));
    EXPECT_EQ(last(), 5U);
    sync();
    acknowledge(LogIndex(3));
    ASSERT_EQ(environment_.replies.size(), 2U);
    EXPECT_EQ(environment_.replies[1].client, ClientId(2));
    EXPECT_EQ(environment_.replies[1].status, ReplyStatus::Ok);
    EXPECT_EQ(environment_.replies[1].body, environment_.replies[0].body);
}

TEST_F(ReplicaTest, ACopyWaitsForTheEntryOfAnEarlierLeader) {
    const Entry first = entry(Term(1), command(1, 1, put("k", "v")));
    another_leads(0, {entry(Term(1), opening()), first}, 1);
    sync();
    win();
    session_ = SessionId(1);
    write(1, 1, put("k", "v"));
    EXPECT_EQ(last(), 3U);
    EXPECT_TRUE(environment_.replies.empty());
    commit();
    EXPECT_EQ(reply().status, ReplyStatus::Ok);
}

TEST_F(ReplicaTest, ACopyIsSentOnWhenTheLeadershipEnds) {
    lead();
    write(1, 1, put("k", "v"));
    write(2, 1, put("k", "v"));
    another_leads(2, {}, 2);
    const ClientReply hint = reply();
    EXPECT_EQ(hint.client, ClientId(2));
    EXPECT_EQ(hint.status, ReplyStatus::NotLeader);
    // Its entry is replaced, so the same server must append the command again in a later term.
    another_leads(2, {entry(term().next(), opening())}, 2);
    sync();
    win();
    write(2, 1, put("k", "v"));
    EXPECT_EQ(last(), 5U);
}

TEST_F(ReplicaTest, AForwardedCopyIsRefused) {
    lead();
    const Entry forwarded = entry(term(), command(session_.value(), 1, put("k", "v")));
    for (const bool is_first : {true, false}) {
        recv(2, ForwardProposal{term(), 1, EntryRange::of(LogIndex(1), std::vector{forwarded})});
        const auto answer = std::ranges::find_if(environment_.sends, [](const Send& send) {
            return std::holds_alternative<ForwardProposalReply>(send.message);
        });
        ASSERT_NE(answer, environment_.sends.end());
        EXPECT_EQ(std::get<ForwardProposalReply>(answer->message).accepted, is_first);
        EXPECT_EQ(last(), 3U);
        environment_.sends.clear();
    }
}

TEST_F(ReplicaTest, EachOfManyPendingCommandsIsFound) {
    Replica::Setup roomy = setup();
    roomy.options.uncommitted_bytes_max = 1 << 20;
    use(std::move(roomy));
    lead();
    const uint64_t before = last();
    const auto send = [&](uint64_t number) {
        const CommandName name = name_by_request_id(std::to_string(number), "");
        request(number, RequestKind::Command, name.session, name.sequence, 0, put("k", "v"));
    };
    for (uint64_t number = 1; number <= 600; ++number) {
        send(number);
        send(number / 2 + 1);
        sync();
        if (number % 7 == 0) acknowledge(LogIndex(before + number / 3));
    }
    EXPECT_EQ(last(), before + 600);
    commit();
    EXPECT_EQ(environment_.replies.size(), 1200U);
}

TEST_F(ReplicaTest, AFollowerThatHasAppliedItKnowsTheReplyToo) {
    another_leads(0, {entry(Term(1), opening()), entry(Term(1), command(1, 1, put("k", "v")))}, 2);
    sync();
    session_ = SessionId(1);
    write(1, 1, put("k", "v"));
    EXPECT_EQ(reply().status, ReplyStatus::Ok);
}

// The next leader decides whether these are committed. Until that is known, clients get no reply.
TEST_F(ReplicaTest, StepDownAloneSaysNothing) {
    lead();
    write(1, 1, put("k", "v"));
    write(2, 2, put("k", "w"));
    const std::vector<Entry> ours = {replica_->raft().log().entry_at(LogIndex(3)),
                                     replica_->raft().log().entry_at(LogIndex(4))};
    another_leads(2, {}, 2);
    sync();
    EXPECT_TRUE(environment_.replies.empty());
    // The next leader has the first of them, and commits it with an entry of its own.
    const Entry own{term(), EntryKind::Empty, Payload()};
    AppendEntries message;
    message.term = term();
    message.prev_log_index = LogIndex(2);
    message.prev_log_term = ours[0].term;
    message.leader_commit = LogIndex(4);
    message.entries = EntryRange::of(LogIndex(3), std::vector{ours[0], own});
    recv(3, message);
    sync();
    ASSERT_EQ(environment_.replies.size(), 2U);
    EXPECT_EQ(environment_.replies[0].client, ClientId(2));
    EXPECT_EQ(environment_.replies[0].status, ReplyStatus::NotLeader) << "it had no effect";
    EXPECT_EQ(environment_.replies[0].leader, ServerId(3));
    EXPECT_EQ(environment_.replies[1].client, ClientId(1));
    EXPECT_EQ(environment_.replies[1].status, ReplyStatus::Ok);
}

// By then there is another entry at the index of the write.
TEST_F(ReplicaTest, AWriteThatWasOverwrittenIsNeverAnsweredOk) {
    lead();
    write(1, 1, put("k", "mine"));
    ASSERT_EQ(last(), 3U);
    another_leads(2, {entry(term().next(), command(2, 9, put("k", "theirs")))}, 3);
    sync();
    EXPECT_EQ(environment_.applications.back().index, 3U);
    EXPECT_EQ(reply().status, ReplyStatus::NotLeader);
}

TEST_F(ReplicaTest, BusyIsSaidWhenTooMuchIsUncommitted) {
    lead();
    write(1, 1, put("k", std::string(100, 'v')));
    write(2, 2, put("k", std::string(100, 'v')));
    const ClientReply busy = reply();
    EXPECT_EQ(busy.client, ClientId(2));
    EXPECT_EQ(busy.status, ReplyStatus::Busy);
    commit();
    EXPECT_EQ(reply().client, ClientId(1));
    write(2, 2, put("k", "v"));
    commit();
    EXPECT_EQ(reply().status, ReplyStatus::Ok);
}

TEST_F(ReplicaTest, BusyIsSaidWhenTooManyProposalsAreOpen) {
    Replica::Setup small = setup();
    small.options.open_proposals_max = 2;
    use(std::move(small));
    lead();
    write(1, 1, put("k", "1"));
    write(2, 2, put("k", "2"));
    write(3, 3, put("k", "3"));
    const ClientReply busy = reply();
    EXPECT_EQ(busy.client, ClientId(3));
    EXPECT_EQ(busy.status, ReplyStatus::Busy);
    // Committed by the others, but not applied here: these still wait, and still count.
    acknowledge();
    AppendEntriesReply third;
    third.term = term();
    third.success = true;
    third.match_index = LogIndex(last());
    third.epoch = replica_->raft().progress(ServerId(3))->epoch;
    recv(3, third);
    ASSERT_EQ(replica_->raft().commit_index().value(), last());
    ASSERT_LT(replica_->raft().last_applied().value(), last());
    write(3, 3, put("k", "3"));
    EXPECT_EQ(reply().status, ReplyStatus::Busy);
    sync();
    EXPECT_EQ(environment_.replies.size(), 2U);
    environment_.replies.clear();
    write(3, 3, put("k", "3"));
    commit();
    EXPECT_EQ(reply().status, ReplyStatus::Ok);
}

// The core refuses the limits while too much is uncommitted.
TEST_F(ReplicaTest, ALeaderTriesAgainToSetTheLimitsOfSessions) {
    Replica::Setup with = setup();
    with.sessions.sessions_max = 9;
    use(std::move(with));
    win();
    request(1, RequestKind::Command, SessionId(77), 1, 1, put("k", std::string(300, 'v')));
    sync();
    acknowledge(LogIndex(1));
    EXPECT_EQ(replica_->raft().last_applied(), LogIndex(1));
    EXPECT_EQ(last(), 2U);
    commit();
    EXPECT_EQ(last(), 3U);
    commit();
    EXPECT_EQ(replica_->sessions().limits().sessions_max, 9U);
}

// The refusal depends only on the log, so it is the same on all servers. The same command is
// carried out when the client has acknowledged some replies.
TEST_F(ReplicaTest, BusyIsSaidWhenTooManyRepliesAreKept) {
    Replica::Setup small = setup();
    small.sessions.replies_max = 2;
    use(std::move(small));
    lead();
    for (uint64_t sequence = 1; sequence <= 3; ++sequence) {
        write(sequence, sequence, append("k", std::to_string(sequence)));
    }
    commit();
    ASSERT_EQ(environment_.replies.size(), 3U);
    EXPECT_EQ(environment_.replies[1].status, ReplyStatus::Ok);
    EXPECT_EQ(environment_.replies[2].status, ReplyStatus::Busy);
    EXPECT_FALSE(environment_.applications.back().executed);
    environment_.replies.clear();
    request(3, RequestKind::Command, session_, 3, 2, append("k", "3"));
    commit();
    EXPECT_EQ(reply().status, ReplyStatus::Ok);
    EXPECT_TRUE(environment_.applications.back().executed);
}

// Thesis 6.4: a read needs a round that confirms the leadership, and no log entry.
TEST_F(ReplicaTest, AReadIsAnsweredAfterItsRound) {
    lead();
    const uint64_t last_before = last();
    read(1, get("k"));
    EXPECT_TRUE(environment_.replies.empty());
    acknowledge();
    const ClientReply done = reply();
    EXPECT_EQ(done.status, ReplyStatus::Ok);
    EXPECT_EQ(value_in(done), "nothing");
    EXPECT_EQ(last(), last_before);
}

// Thesis 6.4, step 4: "The leader waits for its state machine to advance at least as far as the
// readIndex". Here the followers have committed what the leader's own disk still writes.
TEST_F(ReplicaTest, AReadWaitsUntilItsIndexIsApplied) {
    lead();
    write(1, 1, put("k", "v"));
    acknowledge();
    AppendEntriesReply other;
    other.term = term();
    other.success = true;
    other.match_index = LogIndex(3);
    other.epoch = replica_->raft().progress(ServerId(3))->epoch;
    recv(3, other);
    ASSERT_EQ(replica_->raft().commit_index(), LogIndex(3));
    ASSERT_EQ(replica_->raft().last_applied(), LogIndex(2));
    read(2, get("k"));
    acknowledge();
    EXPECT_TRUE(environment_.replies.empty()) << "confirmed, but entry 3 is not applied here";
    sync();
    ASSERT_EQ(environment_.replies.size(), 2U);
    EXPECT_EQ(environment_.replies[0].client, ClientId(1));
    EXPECT_EQ(environment_.replies[1].client, ClientId(2));
    EXPECT_EQ(value_in(environment_.replies[1]), "v");
}

// A follower may be removed before it learns that the index given by its leader is committed.
TEST_F(ReplicaTest, AReadDoesNotOutliveTheLeaderThatKnowsItsIndex) {
    Replica::Setup with = setup();
    with.options.follower_reads = true;
    use(std::move(with));
    another_leads(0, {entry(Term(1), opening())}, 1);
    sync();
    for (const uint64_t index : {2U, 1U}) {
        environment_.sends.clear();
        read(index, get("k"));
        ASSERT_EQ(environment_.sends.size(), 1U);
        const auto& asked = std::get<ReadIndex>(environment_.sends[0].message);
        recv(3, ReadIndexReply{term(), asked.context, true, LogIndex(index), false});
    }
    EXPECT_EQ(reply().client, ClientId(1)) << "the other index is not committed here";
    environment_.clock = environment_.deadline;
    replica_->handle(Wake{});
    const ClientReply late = reply();
    EXPECT_EQ(late.client, ClientId(2));
    EXPECT_EQ(late.status, ReplyStatus::NotLeader);
}

TEST_F(ReplicaTest, AReadIsRefusedWhenTheLeadershipIsLostBeforeItsRound) {
    lead();
    read(1, get("k"));
    another_leads(2, {}, 2);
    EXPECT_EQ(reply().status, ReplyStatus::NotLeader);
}

TEST_F(ReplicaTest, AFailedDiskEndsTheService) {
    lead();
    write(1, 1, put("k", "v"));
    replica_->handle(WriteFailed{environment_.writes.back().id});
    EXPECT_EQ(reply().status, ReplyStatus::Unknown) << "others may have it";
    EXPECT_EQ(environment_.deadline, Instant::never());
    write(2, 2, put("k", "v"));
    EXPECT_EQ(reply().status, ReplyStatus::NotLeader);
    read(3, get("k"));
    EXPECT_EQ(reply().status, ReplyStatus::NotLeader);
}

TEST_F(ReplicaTest, ASingleServerAnswersAlone) {
    use(setup(1));
    environment_.clock = environment_.deadline;
    replica_->handle(Wake{});
    sync();
    request(1, RequestKind::OpenSession, {});
    sync();
    session_ = reply().session;
    write(1, 1, put("k", "v"));
    EXPECT_TRUE(environment_.replies.empty());
    sync();
    EXPECT_EQ(reply().status, ReplyStatus::Ok);
    read(1, get("k"));
    EXPECT_EQ(value_in(reply()), "v");
}

// The digest covers the state machine and the sessions. Equal logs give equal digests, whoever
// leads.
TEST_F(ReplicaTest, EqualLogsGiveEqualDigests) {
    const auto run = [](bool also_garbage) {
        FakeEnvironment environment;
        Replica replica(environment, setup(1), std::make_unique<KvMachine>());
        replica.start();
        environment.clock = environment.deadline;
        replica.handle(Wake{});
        uint64_t requests = 0;
        const auto request = [&](const ClientRequest& what) {
            ClientRequest numbered = what;
            numbered.client = ClientId(1);
            numbered.request = ++requests;
            replica.request(numbered);
            while (const WriteId upto = environment.sync()) replica.handle(Written{upto});
        };
        while (const WriteId upto = environment.sync()) replica.handle(Written{upto});
        for (int i = 0; i < 3; ++i) request({.kind = RequestKind::OpenSession});
        for (uint64_t i = 1; i <= 20; ++i) {
            request({.kind = RequestKind::Command,
                     .session = SessionId(2 + i % 3),
                     .sequence = i,
                     .body = append("k", std::to_string(i))});
        }
        if (also_garbage) {
            request({.kind = RequestKind::Command,
                     .session = SessionId(2),
                     .sequence = 99,
                     .body = Payload::copy_of("?")});
        }
        EXPECT_EQ(environment.replies.size(), requests);
        return replica.machine_digest();
    };
    EXPECT_EQ(run(false), run(false));
    EXPECT_NE(run(false), run(true)) << "the session remembers the answer to the garbage";
}

// An entry that was not written by our code changes nothing, on any server.
TEST_F(ReplicaTest, ACommandThatCannotBeDecodedIsSkipped) {
    const uint64_t before = replica_->machine_digest();
    another_leads(0, {Entry{Term(1), EntryKind::Command, Payload::copy_of("short")}}, 1);
    sync();
    ASSERT_EQ(environment_.applications.size(), 1U);
    EXPECT_FALSE(environment_.applications[0].executed);
    EXPECT_EQ(replica_->machine_digest(), before);
}

// The bytes were verified when they arrived. If they have changed since, our own memory is damaged.
TEST_F(ReplicaTest, ACommandThatHasChangedStopsTheServer) {
    lead();
    write(1, 1, put("k", "v"));
    const Payload& payload = replica_->raft().log().entry_at(LogIndex(3)).payload;
    const_cast<char*>(payload.bytes().data())[payload.size() - 1] ^= 1;
    acknowledge();
    EXPECT_DEATH(sync(), "CHECK failed");
}

TEST_F(ReplicaTest, AnAcknowledgedRequestCostsNothingAndGetsNoAnswer) {
    lead();
    request(7, RequestKind::Command, session_, 5, 5, put("k", "v"));
    commit();
    EXPECT_EQ(reply().status, ReplyStatus::Ok);
    const uint64_t before = last();
    request(7, RequestKind::Command, session_, 4, 1, put("k", "old"));
    EXPECT_EQ(last(), before);
    EXPECT_TRUE(environment_.replies.empty());
}

TEST_F(ReplicaTest, NumberZeroIsIgnored) {
    lead();
    const uint64_t before = last();
    write(7, 0, put("k", "v"));
    replica_->request({.client = ClientId(7), .request = 0, .kind = RequestKind::OpenSession});
    EXPECT_EQ(last(), before);
    EXPECT_TRUE(environment_.replies.empty());
}

TEST_F(ReplicaTest, ALeaderWithTooManyReadsIsBusy) {
    Replica::Setup small = setup();
    small.options.pending_reads_max = 0;
    use(std::move(small));
    lead();
    read(7, get("k"));
    EXPECT_EQ(reply().status, ReplyStatus::Busy);
}

// The core limits the reads that wait for their round. Those that wait for our disk are limited as
// well.
TEST_F(ReplicaTest, ReadsThatWaitToBeAppliedAreBounded) {
    Replica::Setup small = setup();
    small.options.pending_reads_max = 1;
    use(std::move(small));
    lead();
    write(1, 1, put("k", "v"));
    acknowledge();
    AppendEntriesReply other;
    other.term = term();
    other.success = true;
    other.match_index = LogIndex(last());
    other.epoch = replica_->raft().progress(ServerId(3))->epoch;
    recv(3, other);
    for (int i = 0; i < 2; ++i) {
        read(2, get("k"));
        acknowledge();
        EXPECT_TRUE(environment_.replies.empty());
    }
    read(2, get("k"));
    EXPECT_EQ(reply().status, ReplyStatus::Busy);
    sync();
    EXPECT_EQ(environment_.replies.size(), 3U);
}

// The others have committed a write that waits for our disk. Then a snapshot of a later state
// arrives, in which the write's session is closed. So it is not visible whether the command was
// carried out.
TEST_F(ReplicaTest, AWriteThatALaterSnapshotContainsMayBeUnknown) {
    lead();
    write(1, 1, put("k", "v"));
    write(2, 2, put("k", "w"));
    acknowledge();
    AppendEntriesReply other;
    other.term = term();
    other.success = true;
    other.match_index = LogIndex(last());
    other.epoch = replica_->raft().progress(ServerId(3))->epoch;
    recv(3, other);
    ASSERT_EQ(replica_->raft().commit_index(), LogIndex(4));
    ASSERT_EQ(replica_->raft().last_applied(), LogIndex(2));

    ReplicatedState later(std::make_unique<KvMachine>());
    later.apply(LogIndex(9), Entry{Term(1), EntryKind::Empty, Payload()});
    std::string data;
    later.freeze();
    ASSERT_TRUE(later.save_some(data, SIZE_MAX));
    InstallSnapshot message;
    message.term = term().next();
    message.meta.last = {LogIndex(9), message.term, 77, Instant{}};
    message.meta.configuration = replica_->raft().configuration();
    message.meta.bytes = data.size();
    message.data = Payload::copy_of(data);
    message.meta.digest = message.data.digest();
    recv(3, message);
    EXPECT_TRUE(environment_.replies.empty());
    sync();
    ASSERT_EQ(environment_.restorations.size(), 1U);
    ASSERT_EQ(environment_.replies.size(), 2U);
    for (const ClientReply& each : environment_.replies) {
        EXPECT_EQ(each.status, ReplyStatus::Unknown);
    }
}

// Code that calls `handle` itself uses its own tickets, and no client gets a reply for them.
TEST_F(ReplicaTest, TicketsOfOthersAreTheirs) {
    lead();
    const Payload theirs = encode_session_command(command(2, 1, put("k", "v")));
    replica_->handle(Propose{Replica::kTicketsOfOthers, {&theirs, 1}});
    replica_->handle(Read{Replica::kTicketsOfOthers + 1});
    commit();
    EXPECT_TRUE(environment_.applications.back().executed);
    EXPECT_TRUE(environment_.replies.empty());
}

// Committed entries are applied in pages, one after the other without a pause.
TEST_F(ReplicaTest, AppliesPageByPage) {
    Replica::Setup small = setup();
    small.options.apply_entries_max = 2;
    use(std::move(small));
    std::vector<Entry> entries = {entry(Term(1), opening())};
    for (uint64_t i = 1; i <= 6; ++i) {
        entries.push_back(entry(Term(1), command(1, i, append("k", std::to_string(i)))));
    }
    another_leads(0, entries, entries.size());
    const uint64_t steps = environment_.steps;
    sync();
    EXPECT_EQ(environment_.pages, 3U);
    EXPECT_EQ(environment_.steps, steps + 4) << "the tracer sees every page";
    ASSERT_EQ(environment_.applications.size(), 7U);
    for (uint64_t i = 0; i < 7; ++i) EXPECT_EQ(environment_.applications[i].index, i + 1);
}

class ReplicaWithLongLogTest : public ReplicaTest {
 protected:
    // The log opens session 1, and appends to a key four times. Only the first command is in
    // memory.
    void SetUp() override {
        Replica::Setup with = setup();
        with.recovered.hard_state.current_term = Term(1);
        with.recovered.entries = {entry(Term(1), opening())};
        for (uint64_t i = 1; i <= 4; ++i) {
            with.recovered.entries.push_back(entry(Term(1), command(1, i, append("k", "value"))));
        }
        environment_.disk.recovered = with.recovered;
        PayloadBudget budget(1);
        for (Entry& each : with.recovered.entries) budget.charge(each);
        ASSERT_TRUE(with.recovered.entries.back().payload.is_absent());
        use(std::move(with));
    }
};

TEST_F(ReplicaWithLongLogTest, AppliesAndSendsFromTheDisk) {
    win();
    const auto& probe = std::get<AppendEntries>(environment_.sends.back().message);
    const uint32_t peer = environment_.sends.back().to.value();
    recv(peer,
         AppendEntriesReply{.term = term(), .rejected_index = LogIndex(5), .epoch = probe.epoch});
    // The leader's own first entry is not on its disk yet.
    const EntryRange sent = std::get<AppendEntries>(environment_.sends.back().message).entries;
    ASSERT_EQ(sent.size(), 6U);
    for (uint32_t i = 0; i < 5; ++i) EXPECT_EQ(sent[i], environment_.disk.recovered.entries[i]);
    commit();
    const auto value = decode_kv_result(replica_->machine().query(get("k").bytes()));
    EXPECT_EQ(value->value, "valuevaluevaluevalue");
}

TEST_F(ReplicaWithLongLogTest, StopsIfTheDiskHasAnotherCommand) {
    environment_.disk.recovered.entries[3] = entry(Term(1), command(1, 3, append("k", "other")));
    another_leads(5, {}, 5);
    sync();
    EXPECT_TRUE(replica_->stuck());
}

TEST_F(ReplicaWithLongLogTest, StopsIfTheDiskCannotBeRead) {
    environment_.reads_fail = true;
    another_leads(5, {}, 5);
    sync();
    EXPECT_TRUE(replica_->stuck());
    EXPECT_EQ(environment_.applications.size(), 2U);
}

TEST_F(ReplicaTest, AQueryThatThrowsIsRefused) {
    struct Numbers : Application {
        std::string apply(const Command&) override { return ""; }
        std::string query(std::string_view text) const override {
            return std::to_string(std::stoi(std::string(text)));
        }
        void state(Archive&) override {}
        std::vector<std::string> examples() const override { return {"1 ?1"}; }
    };
    replica_.emplace(environment_, setup(), make_machine<Numbers>());
    replica_->start();
    lead();
    read(1, Payload::copy_of("no number"));
    acknowledge();
    EXPECT_TRUE(refusal_in(reply().body));
}

TEST_F(ReplicaTest, TheLastCopyHasEntriesThatAreNotKnownToBeCommitted) {
    another_leads(0, {entry(Term(1), opening()), entry(Term(1), opening())}, 1);
    sync();
    std::string saved;
    EXPECT_EQ(replica_->save_all(saved).value().index, LogIndex(2));
    ReplicatedState state(std::make_unique<KvMachine>());
    ASSERT_TRUE(state.load(saved));
    EXPECT_EQ(state.sessions().size(), 2U);
}

}  // namespace
}  // namespace wavetank
