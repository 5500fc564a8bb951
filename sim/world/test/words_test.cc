// The text for messages, steps and servers: every kind has its own text with the important numbers.
#include "sim/observe/words.h"

#include <gtest/gtest.h>

#include <set>

#include "core/env/administration.h"
#include "sim/world/test/small_world.h"

namespace wavetank {
namespace {

SnapshotMeta snapshot() {
    SnapshotMeta meta;
    meta.last.index = LogIndex(40);
    meta.last.term = Term(3);
    meta.configuration = Configuration::of_voters({ServerId(1), ServerId(2)});
    meta.bytes = 900;
    return meta;
}

// Every alternative of a variant, with default values.
template <class Variant, std::size_t... Kinds>
std::vector<Variant> each_kind(std::index_sequence<Kinds...>) {
    return {Variant(std::in_place_index<Kinds>)...};
}
template <class Variant>
std::vector<Variant> each_kind() {
    return each_kind<Variant>(std::make_index_sequence<std::variant_size_v<Variant>>());
}

TEST(Words, EveryMessageHasItsOwn) {
    std::set<std::string> seen;
    for (const Message& message : each_kind<Message>()) {
        const std::string words = words_of(message);
        EXPECT_EQ(words.find(name_of(message)), 0U) << words;
        EXPECT_TRUE(seen.insert(words).second) << words;
    }
}

TEST(Words, EveryEventHasItsOwn) {
    std::set<std::string> seen;
    for (const Event& event : each_kind<Event>()) {
        EXPECT_TRUE(seen.insert(words_of(event)).second) << words_of(event);
    }
    for (int reason = 0; reason <= static_cast<int>(RefuseReason::BadConfiguration); ++reason) {
        const Event refused = Refused{ServerId(2), static_cast<RefuseReason>(reason)};
        EXPECT_TRUE(seen.insert(words_of(refused)).second || reason == 0) << words_of(refused);
        EXPECT_EQ(words_of(refused).find('?'), std::string::npos) << words_of(refused);
    }
    for (int reason = 0; reason <= static_cast<int>(StepDownReason::Removed); ++reason) {
        const Event down = SteppedDown{Term(2), static_cast<StepDownReason>(reason)};
        EXPECT_TRUE(seen.insert(words_of(down)).second) << words_of(down);
        EXPECT_EQ(words_of(down).find('?'), std::string::npos) << words_of(down);
    }
}

TEST(Words, SnapshotsAndConfigurationsAreTold) {
    InstallSnapshot install;
    install.term = Term(4);
    install.meta = snapshot();
    install.offset = 100;
    install.data = Payload::copy_of("abc");
    EXPECT_EQ(words_of(Message(install)),
              "InstallSnapshot term 4: snapshot (40, t3), bytes 100..103 of 900");
    AppendEntries append;
    append.term = Term(4);
    append.prev_log_index = LogIndex(6);
    Entry entry;
    entry.term = Term(4);
    entry.kind = EntryKind::Configuration;
    Configuration::Members members;
    members.voters = {ServerId(1), ServerId(2), ServerId(4)};
    members.outgoing = {ServerId(1), ServerId(2), ServerId(3)};
    entry.payload = Payload::copy_of(encode(Configuration(members)));
    append.entries = EntryRange::of(LogIndex(7), std::vector{entry});
    EXPECT_NE(words_of(Message(append)).find("7 is the configuration {1,2,4}&&{1,2,3}"),
              std::string::npos)
        << words_of(Message(append));
}

TEST(Words, RequestsAndRepliesAreTold) {
    ClientRequest request;
    request.client = ClientId(3);
    request.request = 9;
    request.session = SessionId(12);
    request.sequence = 4;
    KvCommand put;
    put.function = KvFunction::Put;
    put.key = "k";
    put.value = "v";
    request.body = Payload::copy_of(encode(put));
    const auto words = [&](RequestKind kind) {
        request.kind = kind;
        return words_of(request);
    };
    EXPECT_EQ(words(RequestKind::Query), "client 3 request 9: put k v");
    EXPECT_EQ(words(RequestKind::Command), "client 3 request 9: put k v (session 12, command 4)");
    put.function = KvFunction::CompareAndSet;
    put.value = std::string(99, 'v');
    request.body = Payload::copy_of(encode(put));
    EXPECT_EQ(words(RequestKind::Command),
              "client 3 request 9: cas k from \"\" to vvvvvvvvvvvvvvvvvvvv... (99 bytes) "
              "(session 12, command 4)");
    EXPECT_EQ(words(RequestKind::OpenSession), "client 3 request 9: open a session");
    EXPECT_EQ(words(RequestKind::KeepAlive), "client 3 request 9: keep session 12 alive");
    EXPECT_EQ(words(RequestKind::CloseSession), "client 3 request 9: close session 12");
    ClientReply reply;
    reply.client = ClientId(3);
    reply.request = 9;
    reply.status = ReplyStatus::SessionExpired;
    EXPECT_EQ(words_of(reply), "reply to client 3 request 9: the session has expired");
    reply.status = ReplyStatus::Ok;
    reply.body = encode(KvResult{.ok = true, .value = "v"});
    EXPECT_EQ(words_of(reply), "reply to client 3 request 9: ok, v");
    reply.body = encode(KvResult{});
    EXPECT_EQ(words_of(reply), "reply to client 3 request 9: ok, no such value");
}

TEST(Words, AServersStateIsTold) {
    SmallWorld small({.servers = 4, .members = 3});
    small.world.start_all();
    ASSERT_TRUE(small.run_until_holds([&] { return small.has_leader(); }));
    small.run_for(milliseconds(20));
    const auto words = [&](uint32_t position) { return small.world.node(position).describe(); };
    const auto has = [&](uint32_t position, const std::string& part) {
        EXPECT_NE(words(position).find(part), std::string::npos) << part << "\n" << words(position);
    };
    const uint32_t leader = small.leader();
    has(leader, "disk: term 1, voted for " + std::to_string(leader + 1) + ", entries 1; writes");
    has(leader, "leader in term 1");
    has(leader, "members: {1,2,3}\n");
    has(leader, "log: entries 1 (t1)\n  up to: durable 1, committed 1, applied 1\n");
    has(leader, "match 1, next 2, replicating, messages in flight: 0");
    has(3, "members: {}\n");
    ASSERT_TRUE(small.world.take_snapshot(leader));
    small.run_for(milliseconds(20));
    has(leader, "snapshot (1, t1) of ");
    has(leader, " bytes, members {1,2,3}");
    small.world.stall_disk(leader);
    has(leader, "writes not durable yet: 0; it hangs");
    small.world.crash(leader);
    has(leader, "  down\n");
    has(leader, "snapshot (1, t1)");
}

// A run with all features gives a text without a question mark.
TEST(Words, AStepTellsWhatCameOfIt) {
    class Told final : public TraceSink {
     public:
        void on_event(const TraceEvent& event) override { all += event.words + "\n"; }
        std::string all;
    };
    Told told;
    Options options;
    options.snapshot_entries = 4;
    options.snapshot_trailing_entries = 0;
    SmallWorld small({.servers = 4, .members = 3, .options = options}, nullptr, &told);
    small.world.start_all();
    ASSERT_TRUE(small.run_until_holds([&] { return small.has_leader(); }));
    ASSERT_TRUE(small.open_session(small.leader()));
    for (int i = 0; i < 10; ++i) {
        small.put(small.leader());
        small.run_for(milliseconds(5));
    }
    Configuration::Members members = small.raft(small.leader()).configuration().members();
    members.voters.push_back(ServerId(4));
    small.world.ask(
        small.leader(), RequestKind::ChangeMembers,
        encode(MembersRequest{small.raft(small.leader()).configuration_index(), members}));
    small.run_for(seconds(1));
    small.world.ask(small.leader(), RequestKind::Transfer, encode(TransferRequest{}));
    small.run_for(seconds(1));
    EXPECT_EQ(told.all.find('?'), std::string::npos);
    const auto has = [&](const char* part) { return told.all.find(part) != std::string::npos; };
    EXPECT_TRUE(has("to 1 2: PreVote") || has("to 1 3: PreVote") || has("to 2 3: PreVote"))
        << "the same message to several servers is written once";
    for (const char* part :
         {"begins a snapshot", "are ready, the last ones", "compacts its log up to",
          ", log begins after (", "request to change the members to {1,2,3,4}",
          "uses the configuration at", "{1,2,3,4}&&{1,2,3}", "membership change: done",
          "InstallSnapshot", "installs snapshot", "loads snapshot", "new log begins after",
          " from the disk", "request to transfer the leadership to any server", "TimeoutNow",
          "for a leadership transfer", "leadership transfer: done"}) {
        EXPECT_NE(told.all.find(part), std::string::npos) << part;
    }
}

}  // namespace
}  // namespace wavetank
