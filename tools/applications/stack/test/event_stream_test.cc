// Answers as Server-Sent Events: none is missed or repeated after a new connection, and streams
// have a limit.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <thread>

#include "core/http/event_stream.h"
#include "core/http/test/gateway_cluster.h"
#include "tools/applications/stack/stack.h"

namespace wavetank {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

class EventStreamTest : public testing::Test {
 protected:
    explicit EventStreamTest(MakeMachine machine = make_machine<Stack>) : cluster_(1, 1, machine) {
        cluster_.setup.text = true;
        cluster_.setup.lanes.request_timeout = milliseconds(500);
        cluster_.setup.lanes.operation_timeout = seconds(1);
    }
    void open() {
        cluster_.open();
        while (command("create a") != "created\n") {
        }
    }
    std::string command(const std::string& text) {
        return cluster_.caller().call("POST", "/v1/command", text).body;
    }
    static void ask(HttpCaller& caller, const std::string& fields = "") {
        caller.send("GET /v1/query/top%20a HTTP/1.1\r\nHost: localhost\r\n" + fields +
                    "Accept: text/event-stream\r\n\r\n");
    }
    static std::string event(const std::string& answer) {
        return "id: " + EventStream::id_of(answer) + "\ndata: " + answer + "\n\n";
    }
    // The next event, the first one with the head of the answer. Comments may come before it.
    static std::string next(HttpCaller& caller) {
        std::string text;
        while ((text = caller.hear_until("\n\n")) == ":\n\n") {
        }
        return text;
    }

    GatewayCluster cluster_;
};

TEST_F(EventStreamTest, EachNewAnswerIsAnEvent) {
    open();
    command("push a one");
    HttpCaller caller = cluster_.caller();
    ask(caller);
    const std::string head = caller.hear_until("\r\n\r\n");
    EXPECT_THAT(head, StartsWith("HTTP/1.1 200 OK"));
    EXPECT_THAT(head, HasSubstr("Content-Type: text/event-stream"));
    EXPECT_THAT(head, HasSubstr("X-Accel-Buffering: no"));
    EXPECT_EQ(next(caller), event("one"));
    command("push a two\r\nlines");
    EXPECT_EQ(next(caller),
              "id: " + EventStream::id_of("two\r\nlines") + "\ndata: two\ndata: lines\n\n");
    command("pop a");
    EXPECT_EQ(next(caller), event("one"));
}

TEST_F(EventStreamTest, AClientThatComesBackMissesAndRepeatsNothing) {
    open();
    command("push a one");
    const std::string last = "Last-Event-ID: " + EventStream::id_of("one") + "\r\n";
    for (int again = 0; again < 2; ++again) {
        HttpCaller caller = cluster_.caller();
        ask(caller, last);
        caller.hear_until("\r\n\r\n");
        EXPECT_EQ(caller.hear_until("\n\n"), ":\n\n") << "the answer is the same";
    }
    command("push a two");
    for (const std::string& fields :
         {last, std::string(), std::string("Last-Event-ID: \xff damaged\r\n")}) {
        HttpCaller caller = cluster_.caller();
        ask(caller, fields);
        caller.hear_until("\r\n\r\n");
        EXPECT_EQ(caller.hear_until("\n\n"), event("two"));
    }
    HttpCaller twice = cluster_.caller();
    ask(twice, last + last);
    EXPECT_THAT(twice.hear().error(), HasSubstr("Last-Event-ID twice"));
}

TEST_F(EventStreamTest, TheOldestStreamGivesWay) {
    cluster_.setup.limits.streams_max = 4;
    open();
    HttpCaller other = cluster_.caller(2);
    ask(other);
    other.hear_until("\n\n");
    std::deque<HttpCaller> streams;
    for (int i = 0; i < 4; ++i) {
        streams.emplace_back(cluster_.gateway->port());
        ask(streams.back());
        EXPECT_THAT(streams.back().hear_until("\r\n\r\n"), StartsWith("HTTP/1.1 200 OK"));
        next(streams.back());
    }
    EXPECT_EQ(next(streams.front()), "") << "one address may have three of them";
    command("push a one");
    EXPECT_EQ(next(streams.back()), event("one"));
    EXPECT_EQ(next(other), event("one"));
}

// Other requests do not need the places of queries that wait.
TEST_F(EventStreamTest, TheQueryThatHasWaitedForLongestGivesWay) {
    cluster_.setup.limits.streams_max = 4;
    cluster_.setup.limits.patience = Duration{};
    cluster_.setup.lanes.operation_timeout = seconds(600);
    cluster_.setup.drain_timeout = Duration{};
    open();
    command("push a one");
    const auto wait = [](HttpCaller& caller) {
        caller.send("GET /v1/query/top%20a?unless=one HTTP/1.1\r\nHost: localhost\r\n\r\n");
    };
    std::deque<HttpCaller> waiting;
    for (std::size_t i = 0; i < 60; ++i) {
        waiting.emplace_back(cluster_.gateway->port());
        EXPECT_EQ(waiting.back().call("GET", "/livez").status, 200U);
        wait(waiting.back());
        if (i < 3) continue;  // one address may have three
        EXPECT_EQ(waiting[i - 3].hear().status, 304U);
    }
    wait(waiting.front());
    EXPECT_EQ(waiting[57].hear().status, 304U) << "its connection can be used again";
    EXPECT_EQ(command("push a two"), "2\n");
    for (HttpCaller* caller : {&waiting.front(), &waiting.back()}) {
        EXPECT_EQ(caller->hear().body, "two\n");
    }
}

// The client reads nothing. Its connection ends, and the others go on.
TEST_F(EventStreamTest, ASlowReaderIsEnded) {
    cluster_.setup.limits.request_timeout = milliseconds(200);
    open();
    HttpCaller slow = cluster_.caller();
    ask(slow);
    HttpCaller caller = cluster_.caller();
    ask(caller);
    next(caller);
    for (char each = 'a'; each < 'z'; ++each) {
        const std::string text(900'000, each);
        command("push a " + text);
        EXPECT_EQ(next(caller), event(text));
    }
    std::string rest;
    while (!(rest = slow.hear_until("\n\n")).empty() && rest.ends_with("\n\n")) {
    }
    EXPECT_THAT(rest, testing::Not(testing::EndsWith("\n\n"))) << "it ends within an event";
}

TEST_F(EventStreamTest, RefusalsAreErrors) {
    open();
    EXPECT_THAT(command("pop b"), testing::HasSubstr("there is no such stack"));
    const auto refused = cluster_.caller().call("POST", "/v1/command", "pop b");
    EXPECT_EQ(refused.status, 409);
    EXPECT_EQ(cluster_.caller().call("GET", "/v1/query/top%20b", "").status, 409);
}

// After a long outage, the client should try another server. A browser does so only after 200.
TEST_F(EventStreamTest, AStreamWithoutAClusterEnds) {
    cluster_.setup.limits.outage_timeout = seconds(2);
    open();
    HttpCaller caller = cluster_.caller();
    ask(caller);
    next(caller);
    EXPECT_TRUE(cluster_.cluster.stop(1).ok());
    EXPECT_THAT(caller.hear_until("retry: "), testing::EndsWith("retry: "));
    EXPECT_THAT(next(caller), HasSubstr("try another server"));
    EXPECT_EQ(next(caller), "");
    HttpCaller late = cluster_.caller();
    ask(late);
    EXPECT_THAT(late.hear_until("\r\n\r\n"), StartsWith("HTTP/1.1 200 OK"));
    EXPECT_THAT(late.hear_until("retry: "), testing::EndsWith("retry: "));
    next(late);
    EXPECT_EQ(next(late), "");
}

// Without any watch, what the gateway remembers is outdated after each command.
TEST_F(EventStreamTest, ANewClientNeverGetsAnOutdatedAnswer) {
    cluster_.setup.lanes.events = 0;
    open();
    HttpCaller first = cluster_.caller();
    ask(first);
    next(first);
    for (int i = 0; i < 20; ++i) {
        const std::string text = std::to_string(i);
        command("push a " + text);
        HttpCaller caller = cluster_.caller();
        ask(caller);
        caller.hear_until("\r\n\r\n");
        EXPECT_EQ(caller.hear_until("id: "), "id: ");
        EXPECT_THAT(caller.hear_until("\n\n"), testing::EndsWith("data: " + text + "\n\n"));
    }
}

// Each answer shows the time, and takes so long that this time is old for the next query.
struct SlowStack : Stack {
    Instant time;

    void pass(Instant now) override { time = now; }
    std::string query(std::string_view question) const override {
        std::this_thread::sleep_for(std::chrono::milliseconds(250));
        return Stack::query(question) + " at " + std::to_string(time.nanos);
    }
};

class EventStreamTestWithTime : public EventStreamTest {
 protected:
    EventStreamTestWithTime() : EventStreamTest(make_machine<SlowStack>) {}
};

TEST_F(EventStreamTestWithTime, PollingAppendsNoEntryThatWouldStartItAgain) {
    cluster_.setup.lanes.events = 0;
    cluster_.setup.lanes.refresh = 1;
    cluster_.setup.lanes.request_timeout = cluster_.setup.lanes.operation_timeout = seconds(600);
    open();
    HttpCaller top = cluster_.caller();
    HttpCaller size = cluster_.caller();
    command("push a 1");
    ask(top);
    size.send(
        "GET /v1/query/size%20a HTTP/1.1\r\nHost: localhost\r\n"
        "Accept: text/event-stream\r\n\r\n");
    for (HttpCaller* caller : {&top, &size}) caller->hear_until("data: 1 at ");
    command("push a 2");
    for (HttpCaller* caller : {&top, &size}) caller->hear_until("data: 2 at ");
    const std::string time = top.hear_until("\n\n");
    EXPECT_THAT(time, testing::MatchesRegex("[0-9]+\n\n"));
    EXPECT_EQ(size.hear_until("\n\n"), time);
}

TEST_F(EventStreamTest, APlusSignInUnlessIsABlank) {
    open();
    command("push a x+y");
    EXPECT_EQ(cluster_.caller().call("GET", "/v1/query/top%20a?unless=x+y").body, "x+y\n");
    command("push a x y");
    EXPECT_EQ(cluster_.caller().call("GET", "/v1/query/top%20a?unless=x+y").status, 304U);
    HttpCaller caller = cluster_.caller();
    caller.send(
        "GET /v1/query/top%20a?unless=x+y HTTP/1.1\r\nHost: localhost\r\n"
        "Accept: text/event-stream\r\n\r\n");
    caller.hear_until("\r\n\r\n");
    EXPECT_EQ(caller.hear_until("\n\n"), ":\n\n");
    command("push a x+y");
    EXPECT_EQ(next(caller), event("x+y"));
}

TEST_F(EventStreamTest, AGatewayForKeysSaysThatTheClusterHasAnotherApplication) {
    cluster_.setup.text = false;
    cluster_.setup.lanes.operation_timeout = seconds(30);
    cluster_.open();
    for (const char* method : {"GET", "PUT"}) {
        const auto said = cluster_.caller().call(method, "/v1/kv/k");
        EXPECT_EQ(said.status, 502U);
        EXPECT_THAT(said.error(), HasSubstr("another application"));
    }
}

}  // namespace
}  // namespace wavetank
