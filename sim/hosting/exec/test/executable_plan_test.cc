#include "sim/hosting/exec/executable_plan.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "sim/hosting/exec/command_line.h"
#include "sim/hosting/exec/plain_word.h"
#include "sim/hosting/exec/printed_status.h"
#include "sim/hosting/exec/written_values.h"

namespace wavetank {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using Kind = ServerAnswer::Kind;

CommandLine line_of_second_server(const std::string& command) {
    wt_host host{};
    host.id = 2;
    host.servers = 3;
    host.heartbeat_interval = 50'000'000;
    host.election_timeout_min = 150'000'000;
    return command_line_of(command, host).value();
}

std::string mistake_of(const Executable& executable) {
    const Result<ExecutablePlan> plan = plan_of(executable);
    return plan.ok() ? "" : plan.error().message;
}

TEST(CommandLineTest, FillsPlaceholders) {
    EXPECT_THAT(line_of_second_server("s {id} {ip} {peers} {heartbeat_ms} {election_ms}").words,
                ElementsAre("s", "2", "10.0.0.2", "10.0.0.1,10.0.0.2,10.0.0.3", "30", "150"));
    EXPECT_THAT(line_of_second_server("s {each:n%=%} {others :-p %:{id}}").words,
                ElementsAre("s", "n1=1,n2=2,n3=3", "-p", "1:2", "-p", "3:2"));
}

TEST(CommandLineTest, QuotedTextStaysText) {
    EXPECT_THAT(line_of_second_server(R"(s '{"a": 1} | ${x}' "" a\ b "\"")").words,
                ElementsAre("s", R"({"a": 1} | ${x})", "", "a b", "\""));
}

TEST(CommandLineTest, FindsTheProjectAndTheEnvironment) {
    const CommandLine line = line_of_second_server("TZ=CET bin/s -cp ./a:./b --c=./c ../d X=1");
    EXPECT_THAT(line.words,
                ElementsAre("/app/bin/s", "-cp", "/app/a:/app/b", "--c=/app/c", "../d", "X=1"));
    EXPECT_THAT(line.environment, Contains("TZ=CET"));
    EXPECT_THAT(line.environment, testing::Not(Contains("TZ=UTC")));
}

TEST(CommandLineTest, ADotIsTheProjectOnlyInASearchPath) {
    const CommandLine line = line_of_second_server("PYTHONPATH=.:a.:..:. DATA=. s .");
    EXPECT_THAT(line.environment, testing::IsSupersetOf({"PYTHONPATH=/app:a.:..:/app", "DATA=."}));
    EXPECT_THAT(line.words, ElementsAre("s", "."));
}

TEST(CommandLineTest, OnlyALeadingWordDeclaresExt4) {
    EXPECT_FALSE(line_of_second_server("s WAVETANK_FILE_SYSTEM=ext4").relies_on_ext4);
    const CommandLine line = line_of_second_server("A=1 WAVETANK_FILE_SYSTEM=ext4 s");
    EXPECT_TRUE(line.relies_on_ext4);
    EXPECT_THAT(line.environment, testing::Not(Contains(HasSubstr("ext4"))));
    EXPECT_THAT(mistake_of({.command = "WAVETANK_FILE_SYSTEM=xfs s"}), HasSubstr("ext4"));
}

TEST(EtcdRequestTest, NamesItsContentType) {
    for (const int kind : {WT_READ, WT_WRITE, WT_CAS}) {
        wt_operation operation{};
        operation.kind = kind;
        EXPECT_THAT(etcd_protocol()->request(operation, "a:1"),
                    HasSubstr("\r\nContent-Type: application/json\r\n"));
    }
}

TEST(ExecutablePlanTest, RefusesBadInput) {
    EXPECT_THAT(mistake_of({.command = "s 'a"}), HasSubstr("not closed"));
    EXPECT_THAT(mistake_of({.command = "s {each:a"}), HasSubstr("not closed"));
    EXPECT_THAT(mistake_of({.command = "A=1"}), HasSubstr("no program"));
    EXPECT_THAT(mistake_of({.command = "s 2>&1"}), HasSubstr("no shell"));
    EXPECT_THAT(mistake_of({.command = "s", .client = "line"}), HasSubstr("no port"));
    EXPECT_THAT(mistake_of({.command = "s", .client = "line:70000"}), HasSubstr("no port"));
    EXPECT_THAT(mistake_of({.command = "s", .client = "http:1"}), HasSubstr("read="));
    EXPECT_THAT(mistake_of({.command = "s", .client = "http:1", .http = {"read=GET /k"}}),
                HasSubstr("lacks {key}"));
    EXPECT_THAT(mistake_of({.command = "s", .status = {"is {role}"}}), HasSubstr("needs {term}"));
    EXPECT_THAT(mistake_of({.command = "s", .folders = {"/"}}), HasSubstr("would hide"));
    EXPECT_EQ(mistake_of({.command = "s", .client = "line:700{id}"}), "");
}

TEST(PlainWordTest, KeepsEveryByteAndRefusesOtherWords) {
    for (const std::string& bytes : {std::string(), std::string("a~ 1\n\0\xff", 7)})
        EXPECT_EQ(bytes_of_plain_word(plain_word_of(wt_of(bytes.data(), bytes.size()))), bytes);
    for (const char* word : {"", "a b", "~4", "~41", "~zz", "\"a\""})
        EXPECT_EQ(bytes_of_plain_word(word), std::nullopt) << word;
}

TEST(ClientProtocolTest, ALineMustFitItsOperation) {
    const auto protocol = line_protocol();
    EXPECT_FALSE(protocol->answer(WT_WRITE, "OK", false));
    EXPECT_EQ(protocol->answer(WT_WRITE, "OK\r\n", false)->kind, Kind::Done);
    EXPECT_EQ(protocol->answer(WT_WRITE, "NONE\n", false)->kind, Kind::NotUnderstood);
    EXPECT_EQ(protocol->answer(WT_READ, "OK\n", false)->kind, Kind::NotUnderstood);
    EXPECT_EQ(protocol->answer(WT_READ, "VALUE a~20\n", false)->text, "a ");
    EXPECT_EQ(protocol->answer(WT_CAS, "NOTLEADER 3\n", false)->leader, 3U);
    EXPECT_FALSE(protocol->answer(WT_WRITE, "OK\nOK\n", false)->keeps_connection);
}

std::string response(const std::string& status, const std::string& body) {
    return "HTTP/1.1 " + status + " X\r\nContent-Length: " + std::to_string(body.size()) +
           "\r\n\r\n" + body;
}

TEST(ClientProtocolTest, EtcdMustSendItsHeader) {
    const auto kind_of = [](int kind, const std::string& status, const std::string& body) {
        return etcd_protocol()->answer(kind, response(status, body), false)->kind;
    };
    EXPECT_EQ(kind_of(WT_READ, "200", R"({"header":{}})"), Kind::Absent);
    EXPECT_EQ(kind_of(WT_READ, "200", R"({"header":{},"kvs":[{"value":"YQ=="}]})"), Kind::Done);
    EXPECT_EQ(kind_of(WT_READ, "200", R"({"header":{},"kvs":7})"), Kind::NotUnderstood);
    EXPECT_EQ(kind_of(WT_CAS, "200", R"({"header":{}})"), Kind::Absent);
    EXPECT_EQ(kind_of(WT_WRITE, "200", "{}"), Kind::NotUnderstood);
    EXPECT_EQ(kind_of(WT_WRITE, "503", R"({"code":14})"), Kind::Unknown);
}

TEST(ClientProtocolTest, HttpUnderstandsOnlyItsTemplates) {
    const auto made =
        http_protocol({"read=GET /{key}", R"(write=POST /{key} {"v":"{value}"})", "ok=200 done",
                       R"(value=200 {"v":"{value}"*)", "absent=404", "refused=307 *:{leader}"});
    const ClientProtocol& protocol = *made.value();
    EXPECT_FALSE(protocol.has_cas());
    EXPECT_THAT(protocol.request({WT_WRITE, wt_of("k", 1), wt_of("a b", 3), {}}, "h:1"),
                testing::EndsWith("Content-Length: 13\r\n\r\n{\"v\":\"a~20b\"}"));
    const std::string value = response("200", R"({"v":"x7","n":1})");
    for (std::size_t size = 1; size < value.size(); ++size)
        EXPECT_FALSE(protocol.answer(WT_READ, value.substr(0, size), true)) << size;
    EXPECT_EQ(protocol.answer(WT_READ, value, false)->text, "x7");
    EXPECT_EQ(protocol.answer(WT_WRITE, response("307", "to:12"), false)->leader, 12U);
    EXPECT_EQ(protocol.answer(WT_WRITE, response("200", "no"), false)->kind, Kind::NotUnderstood);
    EXPECT_EQ(protocol.answer(WT_WRITE, response("404", ""), false)->kind, Kind::NotUnderstood);
    EXPECT_FALSE(protocol.answer(WT_WRITE, "HTTP/1.0 200 OK\r\n\r\ndone", false));
    EXPECT_EQ(protocol.answer(WT_WRITE, "HTTP/1.0 200 OK\r\n\r\ndone\n", true)->kind, Kind::Done);
}

// What this answer means with these patterns, in both of their orders.
Kind meaning_of(int operation, const std::string& status, const std::string& body,
                std::vector<std::string> patterns) {
    patterns.insert(patterns.end(), {"read=GET /{key}", "write=PUT /{key} {value}", "absent=404",
                                     "value=200 {value}", "ok=204"});
    const auto meaning = [&] {
        return http_protocol(patterns)
            .value()
            ->answer(operation, response(status, body), false)
            ->kind;
    };
    const Kind first = meaning();
    std::ranges::reverse(patterns);
    EXPECT_EQ(meaning(), first);
    return first;
}

TEST(ClientProtocolTest, TheNarrowestPatternCounts) {
    const std::vector<std::string> errors = {"absent=200 Error: no rows*", "unknown=200 Error: *"};
    EXPECT_EQ(meaning_of(WT_READ, "200", "Error: no rows here", errors), Kind::Absent);
    EXPECT_EQ(meaning_of(WT_READ, "200", "Error: timeout", errors), Kind::Unknown);
    EXPECT_EQ(meaning_of(WT_READ, "200", "null", {"absent=200 null"}), Kind::Absent);
    EXPECT_EQ(meaning_of(WT_READ, "200", "abc", {"absent=200"}), Kind::Done);
    EXPECT_EQ(meaning_of(WT_WRITE, "503", "ask 2", {"unknown=503", "refused=503 ask {leader}"}),
              Kind::Refused);
    EXPECT_EQ(meaning_of(WT_CAS, "200", "", {"absent=200 ", "ok=200 "}), Kind::Done);
}

TEST(ClientProtocolTest, PatternsThatOverlapClaimNothing) {
    EXPECT_EQ(meaning_of(WT_CAS, "200", "true false", {"ok=200 true*", "mismatch=200 *false"}),
              Kind::NotUnderstood);
    EXPECT_EQ(meaning_of(WT_WRITE, "200", "done late", {"ok=200 done*", "unknown=200 *late"}),
              Kind::Unknown);
    EXPECT_THAT(
        mistake_of({.command = "s", .client = "http:1", .http = {"ok=200", "mismatch=200 *"}}),
        HasSubstr("the same answers as --http 'ok=200'"));
}

// The value that a read returns, after one that has returned the written value "abc1".
std::string value_in(const std::string& pattern, const std::string& first,
                     const std::string& body) {
    const auto made = http_protocol({"read=GET /{key}", "write=PUT /{key} {value}", "ok=204",
                                     "absent=404", "value=200 " + pattern});
    WrittenValues written;
    written.add("abc1");
    EXPECT_TRUE(
        written.is_surely_value(*made.value()->answer(WT_READ, response("200", first), false)));
    const ServerAnswer answer = *made.value()->answer(WT_READ, response("200", body), false);
    if (answer.kind != Kind::Done) return "(not understood)";
    return written.is_surely_value(answer) ? answer.text : "(perhaps an error)";
}

TEST(ClientProtocolTest, ADamagedValueIsAValue) {
    for (const std::string& value :
         std::vector<std::string>{"", "ab", "abc1 \xff~", std::string(3, '\0')}) {
        EXPECT_EQ(line_protocol()->answer(WT_READ, "VALUE " + value + "\n", false)->text, value);
        EXPECT_EQ(value_in("{value}", "abc1", value), value);
        EXPECT_EQ(value_in("is {value}", "is abc1", "is " + value), value);
        EXPECT_EQ(value_in("<{value}>*", "<abc1> <7>", "<" + value + "> <8>"), value);
    }
}

TEST(ClientProtocolTest, AnErrorThatFitsThePatternIsNoValue) {
    for (const char* body : {"timeout", "error: no leader", "\"abc1\""})
        EXPECT_EQ(value_in("{value}", "abc1", body), "(perhaps an error)");
    EXPECT_EQ(value_in("<{value}>*", "<abc1> ok", "<> no leader"), "(perhaps an error)");
    EXPECT_EQ(value_in("<{value}>", "<abc1>", "<> no leader"), "(not understood)");
}

TEST(PrintedStatusTest, IgnoresLateLinesAndThoseAboutOthers) {
    const std::vector<TextPattern> patterns = {
        status_pattern("n{id} became {role} at term {term}").value(),
        status_pattern("term {term}: *vote for {vote}").value()};
    PrintedKinds kinds;
    PrintedStatus status(patterns, 2, 3, kinds);
    EXPECT_FALSE(status.has_state());
    for (const char* line :
         {"n2 became \x1b[1mLEADER\x1b[0m at term 12", "n2 became candidate at term 12",
          "n2 became follower at term 11", "n3 became leader at term 13",
          "n2 became sleepy at term 14", "term 12: I vote for 2"})
        EXPECT_FALSE(status.on_line(line));
    EXPECT_EQ(status.state().term, 12U);
    EXPECT_EQ(status.state().role, WT_LEADER);
    EXPECT_EQ(status.state().vote, 2U);
    EXPECT_FALSE(status.is_reported());
}

TEST(PrintedStatusTest, ALeaderWithoutATermHasThatOfItsCandidacy) {
    const std::vector<TextPattern> patterns = {status_pattern("{role} in {term}").value(),
                                               status_pattern("{role=leader}won").value()};
    PrintedKinds kinds;
    PrintedStatus status(patterns, 1, 3, kinds);
    for (const char* line : {"follower in 3", "won"}) EXPECT_FALSE(status.on_line(line));
    EXPECT_EQ(status.state().role, WT_FOLLOWER);
    for (const char* line : {"candidate in 4", "won"}) EXPECT_FALSE(status.on_line(line));
    EXPECT_EQ(status.state().role, WT_LEADER);
    EXPECT_EQ(status.state().term, 4U);
}

TEST(PrintedStatusTest, AReportLineMustBeRight) {
    const std::vector<TextPattern> none;
    PrintedKinds kinds;
    PrintedStatus status(none, 1, 3, kinds);
    EXPECT_FALSE(status.on_line("12:00 wavetank: term=7 role=candidate vote=1 commit=41"));
    EXPECT_EQ(status.state().commit, 41U);
    EXPECT_TRUE(status.is_reported());
    for (const char* rest : {"7", "x role=leader", "7 role=boss", "7 role=leader vote=4",
                             "7 role=leader vote=-1", "7 role=leader comit=1"})
        EXPECT_TRUE(status.on_line(std::string("wavetank: term=") + rest)) << rest;
}

}  // namespace
}  // namespace wavetank
