// A file that is damaged, or that can be understood in two ways, never gets a wrong verdict.
#include "sim/histories/judge_history.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <filesystem>

#include "core/base/hash.h"
#include "core/base/text.h"
#include "core/text/test/saved_forms.h"

namespace wavetank {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::StartsWith;

// "ok", "illegal", "unknown" or "error", and then all that the user is told.
std::string judged(std::string_view text, const HistoryJudging& judging = {}) {
    std::string plain(text);
    if (const auto problem = make_plain(plain, kHistoryFile))
        return fmt::format("error line {}: {}", problem->line, problem->what);
    const Result<HistoryJudgement> result = judge_history(plain, judging);
    if (!result.ok()) return "error " + result.error().message;
    std::string all = name_of(result.value().verdict);
    if (!result.value().reason.empty()) all += " " + result.value().reason;
    for (const std::string& remark : result.value().remarks) all += "\n" + remark;
    return all;
}

auto refused(const std::string& why) {
    return AllOf(StartsWith("error line "), HasSubstr(why));
}
auto no_verdict(const std::string& why) {
    return AllOf(StartsWith("unknown"), HasSubstr(why));
}

// The two lines of an operation that is :ok.
std::string done(int process, std::string_view function, std::string_view value,
                 std::string_view at_invocation = "", std::string_view at_answer = "") {
    return fmt::format(
        "{{:process {0} :type :invoke :f :{1} :value {2} {4}}}\n"
        "{{:process {0} :type :ok :f :{1} :value {3} {5}}}\n",
        process, function, function == "read" ? "nil" : value, value, at_invocation, at_answer);
}

std::string timed(int process, std::string_view function, int value, int from, int to,
                  std::string_view field = ":time") {
    return done(process, function, std::to_string(value), fmt::format("{} {}", field, from),
                fmt::format("{} {}", field, to));
}

std::string write_then_read(std::string_view written, std::string_view seen) {
    return done(0, "write", written) + done(1, "read", seen);
}

// Writes 1, reads it, writes 12, and invokes a read. The answer would be line 8.
std::string log_ending_with(std::string_view end) {
    std::string log;
    for (const char* event :
         {"0\t:invoke\t:write\t1", "0\t:ok\t:write\t1", "1\t:invoke\t:read\tnil",
          "1\t:ok\t:read\t1", "0\t:invoke\t:write\t12", "0\t:ok\t:write\t12",
          "1\t:invoke\t:read\tnil"}) {
        log += fmt::format("INFO  jepsen.util - {}\n", event);
    }
    return log.append(end);
}

TEST(JudgeHistory, JoinedFilesNeedAnOrder) {
    for (const auto& [field, order] :
         {std::pair(":time", HistoryOrder::Time), std::pair(":index", HistoryOrder::Index)}) {
        for (const int seen : {1, 2}) {
            const std::string text = timed(0, "write", 1, 10, 20, field) +
                                     timed(0, "read", seen, 50, 60, field) +
                                     timed(1, "write", 2, 30, 40, field);
            EXPECT_THAT(judged(text),
                        AllOf(no_verdict(field), HasSubstr("line 6"), HasSubstr("--order")));
            EXPECT_THAT(judged(text, {.order = order}), StartsWith(seen == 1 ? "illegal" : "ok"));
            EXPECT_EQ(judged(text, {.order = HistoryOrder::Lines}), seen == 1 ? "ok" : "illegal");
        }
    }
}

TEST(JudgeHistory, ASmallInversionCountsOnlyIfItChangesTheVerdict) {
    const auto history = [](int seen) {
        return timed(0, "write", 1, 1, 2) + timed(0, "write", 2, 10, 20) +
               timed(1, "read", seen, 19, 30);
    };
    EXPECT_THAT(judged(history(2)),
                AllOf(StartsWith("ok"), HasSubstr("line 5 has a smaller time than line 4")));
    EXPECT_THAT(judged(history(3)), StartsWith("illegal"));
    EXPECT_THAT(judged(history(1)), no_verdict("not linearizable by its lines"));
    const char* const overlap = R"({:process 0 :type :invoke :f :write :value 1 :time 1}
        {:process 1 :type :invoke :f :read :time 3} {:process 0 :type :ok :f :write :time 2}
        {:process 1 :type :ok :f :read :value 0 :time 4})";
    EXPECT_THAT(judged(overlap, {.reading = {.model = {}, .initial = "0"}}),
                no_verdict("not linearizable by :time"));
}

TEST(JudgeHistory, TimesThatGiveNoOrder) {
    const HistoryJudging by_time{.order = HistoryOrder::Time};
    const std::string backwards = timed(0, "write", 1, 20, 10) + timed(1, "read", 1, 30, 40);
    EXPECT_THAT(judged(backwards), no_verdict("of the same process"));
    EXPECT_THAT(judged(backwards, by_time), no_verdict("of the same process"));
    const std::string partly = timed(0, "write", 1, 10, 20) + done(1, "read", "1");
    EXPECT_EQ(judged(partly), "ok");
    EXPECT_THAT(judged(partly, by_time), no_verdict("line 3 has no :time"));
    const std::string words = done(0, "write", "1", ":time \"noon\"") + done(1, "read", "1");
    EXPECT_THAT(judged(words), no_verdict("line 1: :time is no number"));
    EXPECT_EQ(judged(words, {.order = HistoryOrder::Lines}), "ok");
}

TEST(JudgeHistory, TimesHaveManyForms) {
    using Times = std::array<const char*, 4>;
    for (const Times& times :
         {Times{"0.5", "0.75", "1", "1.25e0"}, Times{"-2.5", "-2.25", "-0.5", "0.1"},
          Times{"9N", "10", "\"11\"", "0xc"},
          Times{"1700000000000000001", "1700000000000000002", "1700000000000000003",
                "1700000000000000004"},
          Times{"#inst \"2024-02-29T23:59:59.5Z\"", "\"2024-03-01T02:00:00+02:00\"",
                "\"2024-03-01 00:00:00,1\"", "\"2025-01-01T00:00:00Z\""}}) {
        const auto at = [&](std::size_t i) { return fmt::format(":time {}", times.at(i)); };
        const std::string text =
            done(1, "read", "1", at(2), at(3)) + done(0, "write", "1", at(0), at(1));
        EXPECT_THAT(judged(text), no_verdict("an operation ended before")) << text;
        EXPECT_THAT(judged(text, {.order = HistoryOrder::Time}), StartsWith("ok")) << text;
    }
    const char* const log =
        "[2024-05-17 09:30:03,1] 1 :invoke :read nil\n[2024-05-17 09:30:04,1] 1 :ok :read 1\n"
        "[2024-05-17 09:30:01,1] 0 :invoke :write 1\n[2024-05-17 09:30:02,1] 0 :ok :write 1\n";
    EXPECT_THAT(judged(log), no_verdict("--order time"));
    EXPECT_THAT(judged(log, {.order = HistoryOrder::Time}), StartsWith("ok"));
}

TEST(JudgeHistory, EqualTimesOverlapButAProcessKeepsItsOrder) {
    const HistoryJudging by_time{.order = HistoryOrder::Time};
    const std::string first = timed(0, "write", 1, 1, 2) + timed(0, "write", 2, 3, 5);
    EXPECT_THAT(judged(first + timed(1, "read", 1, 5, 6), by_time), StartsWith("ok"));
    EXPECT_THAT(judged(first + timed(0, "read", 1, 5, 6), by_time), StartsWith("illegal"));
    EXPECT_THAT(judged(first + timed(0, "read", 2, 5, 6) + timed(1, "read", 1, 4, 5) +
                           timed(1, "read", 1, 5, 6),
                       by_time),
                no_verdict("equal times"));
}

// Three processes use a correct register, with a coarse clock. Then their files are joined.
TEST(JudgeHistory, JoinedFilesOfACorrectRegisterNeverFail) {
    int passed = 0;
    for (uint64_t seed = 0; seed < 300; ++seed) {
        std::array<std::string, 3> files;
        std::array<int, 3> free_from{};
        const int tick = 1 + static_cast<int>(seed % 12);
        int value = 0;
        for (int step = 1; step <= 20; ++step) {
            const uint64_t chance = mix(seed, static_cast<uint64_t>(step));
            const std::size_t process = below(chance, 3);
            const int now = 4 * step;
            const int from =
                std::max(free_from[process], now - static_cast<int>(below(mix(chance, 1), 9)));
            free_from[process] = now + static_cast<int>(below(mix(chance, 2), 4));
            const bool writes = step == 1 || (step < 20 && below(mix(chance, 3), 2) == 0);
            if (writes) value = step;
            files[process] += timed(static_cast<int>(process), writes ? "write" : "read", value,
                                    from / tick, free_from[process] / tick);
        }
        const std::string text = files[0] + files[1] + files[2];
        const std::string by_time = judged(text, {.order = HistoryOrder::Time});
        EXPECT_THAT(by_time, testing::AnyOf(StartsWith("ok"), no_verdict("equal times"))) << seed;
        EXPECT_THAT(judged(text), testing::Not(StartsWith("illegal"))) << seed;
        passed += by_time.starts_with("ok") ? 1 : 0;
    }
    EXPECT_GT(passed, 150);
}

TEST(JudgeHistory, ALogLineThatLooksLikeAnEventIsNamed) {
    for (const char* end :
         {"INFO  jepsen.util - 1\t:ok\n:read\t1\n", "1 :OK :read 1\n", "1 ok read 1\n",
          "1 :okay :read 1\n", "1 done :read 1\n", "1\u00a0:ok\u00a0:read 1\n", "1,:ok,:read,1\n",
          "b1 :ok :read 1\n", ":ok :read 1\n", "INFO  jepsen.util - 1\t:o",
          "{:process 1, :type :ok, :f :read, :value 1}\n", "1 :ok :read 12 13\n",
          "1 :ok :read 12INFO - 2 :invoke :read nil\n",
          "INFO - :nemesis :info :start nil INFO - 1 :ok :read 1\n", "1 :ok :read 1"}) {
        EXPECT_THAT(judged(log_ending_with(end)), no_verdict("line 8: ")) << end;
    }
    EXPECT_THAT(judged(log_ending_with("1 :OK :read 12\n1 :invoke :read nil\n")),
                refused("see line 8"));
    EXPECT_THAT(judged(log_ending_with("1 :ok :read\n1\n")), refused("has no :value"));
    EXPECT_THAT(judged("My test\n" + write_then_read("1", "1")),
                refused("line 2: this looks like an event"));
}

TEST(JudgeHistory, OtherLinesOfALogChangeNothing) {
    EXPECT_EQ(judged(log_ending_with("1\t\x1b[32m:ok\x1b[0m\t:read\t\x1b[1;31m1\x1b[m\n")),
              "illegal");
    EXPECT_EQ(judged(log_ending_with("a message\r1 :ok :read 1\r")), "illegal");
    EXPECT_EQ(judged(log_ending_with("1 :ok :read 12")), "ok");
    EXPECT_EQ(
        judged(log_ending_with(
            "1 :ok :read 12\tfrom a cache\nINFO  jepsen.util - :nemesis\t:info\t:start\t\"Cut "
            "off\"\n"
            "12:00:01 4711 INFO read the configuration\nINFO  jepsen.core - Analysis complete\n"
            "{:stats {:count 4, :ok 3, :fail 1},\n :last-op\n {:process 1, :type :ok, :f :read, "
            ":value 12}}\n")),
        "ok");
    EXPECT_THAT(judged(log_ending_with("")),
                AllOf(StartsWith("ok"), HasSubstr("no answer: 1 operation")));
}

TEST(JudgeHistory, SaysIfMostOutcomesAreUnknown) {
    const auto write = [](const std::string& process, const std::string& outcome) {
        return "{:process " + process + ", :type :invoke, :f :write, :value 1}\n{:process " +
               process + ", :type " + outcome + ", :f :write, :value 1}\n";
    };
    const std::string few = write("0", ":ok") + write("1", ":info") +
                            "{:process 0, :type :invoke, :f :read, :value nil}\n"
                            "{:process 0, :type :ok, :f :read, :value 1}\n";
    EXPECT_THAT(judged(few), testing::Not(HasSubstr(":info")));
    EXPECT_THAT(judged(few + write("2", ":info") + write("3", ":info")),
                HasSubstr("3 of 5 operations have no known outcome (:info)"));
}

TEST(JudgeHistory, EventsThatAreNotUnderstoodAreRefused) {
    const std::string invoked = "{:process 0 :type :invoke :f ";
    const std::string ok = "}{:process 0 :type :ok :f ";
    const std::vector<std::pair<std::string, std::string>> cases = {
        {write_then_read("a b", "a c"), "odd number of parts"},
        {write_then_read("\u201ca\u201d", "\"a\""), "a curly quote"},
        {invoked + ":write :value\u00a01}", "a no-break space"},
        {invoked + ":write :val 1}", ":write is invoked without a :value"},
        {invoked + ":read" + ok + ":read :val 1}", "has no :value"},
        {invoked + ":write :value 1 :value 2}", ":value twice"},
        {invoked + ":write :value 1 :Key 2}", "write :key instead of :Key"},
        {invoked + ":write :value 1 \"time\" 2}", "write :time instead"},
        {invoked + ":write :value #_1}", "odd number of parts"},
        {invoked + ":write :value \"a\\", "a string has no end"},
        {done(0, "put", "1", ":key 1") + done(0, "put", "1"), "has no :key"},
        {done(0, "write", "1") + done(0, "write", "1", ":key 1"), "has a :key"},
        {invoked + ":cas :value [1 2]" + ok + ":cas :value false}", "answers :cas false"},
        {invoked + ":put :key 1 :value 1" + ok + ":put :value 2}", "answers :put 2"},
        {invoked + ":write :value 1}{:process 0 :type :fail :f :write :value 2}",
         "answers :write 2"},
        {invoked + ":delete :key 1" + ok + ":delete :value 0}", "whether the key existed"},
        {invoked + ":read :value [1 nil]}{:process 1 :type :invoke :f :cas :value [1 2 3]}",
         "[key [old new]]"}};
    for (const auto& [text, why] : cases) {
        EXPECT_THAT(judged(text), refused(why)) << text;
    }
}

TEST(JudgeHistory, EqualValuesMayHaveSeveralSpellings) {
    for (const auto& [one, other] : std::vector<std::pair<std::string, std::string>>{
             {"2", "2N"},
             {"2", "+2"},
             {"-255", "-0xFF"},
             {"5", "2r101"},
             {"0", "-0"},
             {"1.5", "15e-1"},
             {"0.05", "0.0500"},
             {"100.0", "1E2"},
             {"123456789012345678901234567890", "123456789012345678901234567890N"},
             {"#{1 2 3}", "#{3 1 2N}"},
             {"{:a 1 :b 2}", "{:b 2, :a 1}"},
             {"[1 2 3]", "(1 2 #_4 3)"},
             {"1", "#_ #_ 2 [3] 1"},
             {"##NaN", "##NaN"},
             {R"("\ud83d\ude00\b")", "\"\U0001f600\\u0008\""}}) {
        EXPECT_EQ(judged(write_then_read(one, other)), "ok") << other;
    }
    EXPECT_EQ(judged(done(1, "read", "16"), {.reading = {.model = {}, .initial = "0x10"}}), "ok");
    EXPECT_EQ(judged("#_{:process 7} {:process :nemesis :type :info :value ##-Inf}" +
                     write_then_read("1", "1") + "#_{}"),
              "ok");
}

TEST(JudgeHistory, DifferentValuesFailUnlessOnlyTheirTypesDiffer) {
    using Pairs = std::vector<std::pair<std::string, std::string>>;
    for (const auto& [one, other] : Pairs{{"1", "-1"},
                                          {"1.5", "15.0"},
                                          {"10.0", "1.0"},
                                          {"\"1\"", "\"01\""},
                                          {"#{1 2}", "{1 2}"},
                                          {"9007199254740993", "9007199254740992"},
                                          {R"("\f")", "\"f\""},
                                          {"{1 2 3 4}", "{1 4 3 2}"}}) {
        EXPECT_EQ(judged(write_then_read(one, other)), "illegal") << other;
    }
    for (const auto& [one, other] : Pairs{{"1", "1.0"},
                                          {"1", "\"1\""},
                                          {":a", "\"a\""},
                                          {"7", "007"},
                                          {"1.5", "1.50M"},
                                          {"0.1", "0.10000000000000001"},
                                          {"#a 1", "#b 1"},
                                          {"[1]", "[1.0]"}}) {
        EXPECT_THAT(judged(write_then_read(one, other)), no_verdict("types of values")) << other;
    }
    EXPECT_EQ(judged(write_then_read("1", "1.0") + done(1, "read", "2")), "illegal");
}

TEST(JudgeHistory, KeysThatMayBeTheSame) {
    const auto with_keys = [](const std::string& one, const std::string& other) {
        return done(0, "write", "1", ":key " + one) + done(0, "write", "2", ":key " + other) +
               done(0, "read", "1", ":key " + one);
    };
    EXPECT_THAT(judged(with_keys(":a", "\"a\"")), no_verdict("line 3: the keys"));
    EXPECT_THAT(judged(with_keys("1", "1.0")), no_verdict("line 3: the keys"));
    EXPECT_EQ(judged(with_keys("1", "1N")), "illegal");
    EXPECT_EQ(judged(with_keys("\"1\"", "\"01\"")), "ok");
}

TEST(JudgeHistory, KeysWithinValues) {
    const std::string writes = done(0, "write", "[1 5]") + done(0, "write", "[2 6]");
    EXPECT_THAT(judged(writes + done(1, "read", "[1 5]")), no_verdict("[key nil]"));
    EXPECT_THAT(
        judged(writes + "{:process 1 :type :invoke :f :get :value [1 nil]}{:process 1 :type "
                        ":ok :f :get :value [1 5]}"
                        "{:process 1 :type :invoke :f :write :value [1 7]}{:process 1 :type "
                        ":info :f :write :value :timed-out}"),
        StartsWith("ok"));
    EXPECT_EQ(judged(writes + done(1, "cas", "[[2 6] [3 7]]")), "ok");
    EXPECT_EQ(judged(done(1, "cas", "[1 2]")), "illegal");
}

TEST(JudgeHistory, StoresWithOtherConventions) {
    const auto on_key = [](const char* function, const char* value) {
        return done(0, function, value, ":key 1");
    };
    const std::string put = on_key("put", "\"a\"");
    EXPECT_THAT(judged(put + on_key("delete", "nil") + on_key("read", "\"\"")),
                no_verdict("an absent key"));
    EXPECT_THAT(judged(on_key("cas", R"(["" "a"])")), no_verdict("an absent key"));
    EXPECT_EQ(judged(put + on_key("read", "\"\"")), "illegal");
    const std::string appends = on_key("append", "1") + on_key("append", "2");
    EXPECT_THAT(judged(appends + on_key("read", "[1 2]")), no_verdict("lists"));
    EXPECT_EQ(judged(appends + on_key("read", "21")), "illegal");
}

TEST(JudgeHistory, AReadOfNilHidesNoLostWrite) {
    const std::string lost = write_then_read("1", "1") + done(1, "read", "nil");
    EXPECT_THAT(judged(lost),
                AllOf(no_verdict("reads of nil are ignored"), HasSubstr("--model kv")));
    HistoryJudging judging;
    judging.reading.checks_nil_reads = true;
    EXPECT_EQ(judged(lost, judging), "illegal");
    judging.reading.checks_nil_reads = false;
    EXPECT_THAT(judged(lost, judging),
                AllOf(StartsWith("ok"), HasSubstr("ignored: 1 read of nil")));
    EXPECT_THAT(judged(done(1, "read", "nil") + write_then_read("1", "1")), StartsWith("ok"));
}

TEST(JudgeHistory, NothingPassesWithoutARead) {
    for (const char* empty : {"", "[]", "{:process :nemesis :type :info :f :kill}"}) {
        EXPECT_THAT(judged(empty), no_verdict("nothing to judge")) << empty;
    }
    EXPECT_THAT(judged(done(0, "write", "1")), no_verdict("no read was judged"));
    EXPECT_THAT(judged(write_then_read("1", "nil")), no_verdict("no read was judged"));
    EXPECT_THAT(judged(done(0, "delete", "nil", ":key 1")), no_verdict("no read was judged"));
}

TEST(JudgeHistory, WhatIsLeftOutIsSaid) {
    const std::string text =
        write_then_read("1", "1") +
        "{:process 1 :type :invoke :f :cas :value [1 2] :node 3}{:process 1 :f :cas ";
    const HistoryJudging porcupine{
        .reading = {.model = {}, .initial = {}, .failed_cas_is_mismatch = true}};
    EXPECT_THAT(judged(text + ":type :fail}"),
                AllOf(StartsWith("ok"), HasSubstr("Porcupine"), HasSubstr(":node")));
    EXPECT_THAT(judged(text + ":type :fail}", porcupine), StartsWith("illegal"));
    EXPECT_THAT(judged(text + ":type :fail :error :no-leader}", porcupine), StartsWith("ok"));
    EXPECT_THAT(judged(text + ":type :fail :error [:down 3]}", porcupine), StartsWith("ok"));
    EXPECT_THAT(judged(text + ":type :fail :error nil}", porcupine), StartsWith("illegal"));
    EXPECT_EQ(
        judged(log_ending_with(
                   "1 :ok :read 12\n1 :invoke :cas [12 2]\n1 :fail :cas [12 2]\t:no-leader\n"),
               porcupine),
        "ok");
    EXPECT_THAT(judged(text + ":type :info :error :did-not-match}"), StartsWith("ok"));
    EXPECT_THAT(
        judged(write_then_read("1", "1") + "{:process :nemesis :type :ok :f :read :value 2}"),
        no_verdict("line 5"));
}

TEST(JudgeHistory, Encodings) {
    for (const std::string& stale : {"; a comment\r" + write_then_read("1", "2"),
                                     std::string("0 :invoke :read nil\n0 :ok :read 2\n")}) {
        EXPECT_EQ(judged(fmt::format("{0}{1}{0}{1}", "\xef\xbb\xbf", stale)), "illegal");
        std::string little;
        std::string big;
        for (const char c : stale) {
            little += {c, '\0'};
            big += {'\0', c};
        }
        for (const std::string& text : {little, big, "\xff\xfe" + little, "\xfe\xff" + big}) {
            EXPECT_EQ(judged(text), "illegal");
            EXPECT_THAT(judged(text + "1 :ok\n"), refused("another encoding"));
        }
        EXPECT_THAT(judged(stale + little), refused("a zero byte"));
    }
    EXPECT_THAT(judged("\x1f\x8b\x08"), refused("gzip"));
    EXPECT_THAT(judged(std::string("\xff\xfe\0\0{\0\0\0", 8)), refused("a '}' is missing"));
}

TEST(JudgeHistory, ACorrectHistoryNeverFailsWhereverItIsCut) {
    for (const std::string& whole : {log_ending_with("INFO  jepsen.util - 1\t:ok\t:read\t12\n"),
                                     write_then_read("12", "12")}) {
        ASSERT_EQ(judged(whole), "ok");
        for (std::size_t size = 0; size < whole.size(); ++size) {
            EXPECT_THAT(judged(whole.substr(0, size)), testing::Not(StartsWith("illegal"))) << size;
        }
    }
}

std::string json_event(int process, const char* type, const char* function,
                       std::string_view value) {
    return fmt::format(R"({{"process":{},"type":"{}", "f" : "{}","value":{}}})", process, type,
                       function, value);
}

// Writes, changes the value with a cas, and reads.
std::string json_history(std::string_view seen, std::string_view separator = "\n") {
    const std::array<std::string, 7> events = {
        json_event(0, "invoke", "write", "1"),
        json_event(0, "ok", "write", "1"),
        json_event(0, "invoke", "cas", "[1, 2]"),
        json_event(0, "ok", "cas", "[1,2]"),
        R"({"process": "nemesis", "type": "info", "f": "start", "value": {"n1": ["n2"]}})",
        json_event(1, "invoke", "read", "null"),
        json_event(1, "ok", "read", seen)};
    std::string text;
    for (const std::string& event : events) text.append(event).append(separator);
    return text;
}

TEST(JudgeHistory, EachFormatInEachSavedFormHasTheSameVerdict) {
    for (const auto& [seen, verdict] : {std::pair("2", "ok"), std::pair("1", "illegal")}) {
        const std::string samples[] = {
            json_history(seen), "[\n" + json_history(seen, ",\n") + "]",
            write_then_read("1", "1") + write_then_read("2", seen),
            log_ending_with(fmt::format("1 :ok :read 12\n1 :invoke :write 2\n1 :ok :write 2\n"
                                        "1 :invoke :read nil\n1 :ok :read {}\n",
                                        seen))};
        for (const std::string& sample : samples) {
            for (uint64_t seed = 0; seed < 30; ++seed) {
                EXPECT_EQ(judged(saved_form(sample, seed)), verdict) << "seed " << seed << sample;
            }
        }
    }
}

TEST(JudgeHistory, JsonIsJudgedOnlyIfItIsClear) {
    EXPECT_THAT(judged(json_history("null")), no_verdict("reads of nil"));
    EXPECT_THAT(judged(json_history("\"2\"")), no_verdict("types of values"));
    for (const char* wrong : {"None", "nil", "'2'", "NaN", ":a", "2N", "(2)"}) {
        EXPECT_THAT(judged(json_history(wrong)), refused("line 7")) << wrong;
    }
    EXPECT_THAT(judged(json_history("2,5")), refused("a name in quotes"));
    EXPECT_THAT(judged(json_history("2,\"value\":1")), refused(":value twice"));
    EXPECT_THAT(judged(json_history("2,\"Time\":1")), refused(R"(write "time" instead of "Time")"));
    EXPECT_THAT(judged(json_history("\u201c2\u201d")), refused("a curly quote"));
    EXPECT_THAT(judged("{'process': 0, 'type': 'invoke'}"), refused("in JSON an event is"));
    EXPECT_THAT(judged(json_event(0, "invoke", "cas", "[\"k\", 1, 2]")),
                refused("[key [old new]]"));
    EXPECT_EQ(judged(json_history("2,\"key\":null")), "ok");
    EXPECT_THAT(judged("{\"note\" :slow :process :nemesis}" + write_then_read("1", "1")), "ok");
    const std::string whole = json_history("2");
    for (std::size_t size = 0; size < whole.size(); ++size) {
        EXPECT_THAT(judged(whole.substr(0, size)), testing::Not(StartsWith("illegal"))) << size;
    }
}

TEST(JudgeHistory, ReadsTheCorpusOfTheFuzzer) {
    int files = 0;
    for (const auto& file :
         std::filesystem::directory_iterator(WAVETANK_SOURCE_DIR "/sim/histories/fuzz/corpus")) {
        EXPECT_FALSE(judged(read_file(file.path()).value_or("?")).starts_with("error"))
            << file.path();
        ++files;
    }
    EXPECT_GE(files, 7);
}

TEST(JudgeHistory, FilesWithoutTimesMayBeJoined) {
    const std::string writer = done(0, "write", "1") + done(0, "write", "2");
    const auto reader = [](std::string_view first) {
        return done(1, "read", first) + done(1, "read", "2");
    };
    EXPECT_THAT(judged(writer + reader("1")), no_verdict("from line 5 on"));
    EXPECT_THAT(judged(reader("1") + writer), no_verdict("joined"));
    EXPECT_THAT(judged(writer + reader("1"), {.order = HistoryOrder::Lines}),
                StartsWith("illegal"));
    EXPECT_THAT(judged(writer + reader("7")), StartsWith("illegal")) << "no order explains it";
    EXPECT_THAT(judged(writer + reader("1") + done(0, "read", "2")), StartsWith("illegal"));
    EXPECT_THAT(judged(writer + reader("2")), no_verdict("joined")) << "it may have read too early";
    EXPECT_EQ(judged(writer + reader("2"), {.order = HistoryOrder::Lines}), "ok");
}

TEST(JudgeHistory, JoinedPartsMayHaveSeveralProcesses) {
    const std::string writers =
        done(0, "write", "1") + done(1, "write", "2") + done(0, "read", "2");
    const auto readers = [](std::string_view first, std::string_view second) {
        return done(2, "read", first) + done(3, "read", second) + done(2, "read", second);
    };
    EXPECT_THAT(judged(writers + readers("1", "2")), no_verdict("from line 7 on"));
    EXPECT_THAT(judged(writers + readers("2", "2")), no_verdict("from line 7 on"));
    EXPECT_EQ(judged(writers + done(1, "read", "1") + readers("2", "2")), "illegal")
        << "the first part contradicts itself";
    const std::string stamped = timed(0, "write", 1, 1, 2) + timed(0, "write", 2, 3, 4);
    EXPECT_THAT(judged(stamped + readers("1", "2")), no_verdict("from line 5 on"));
    EXPECT_EQ(judged(stamped + timed(1, "read", 2, 5, 6) + timed(1, "read", 2, 7, 8)), "ok");
}

TEST(JudgeHistory, JoinedPartsWithTheirOwnKeysHaveAVerdict) {
    const auto part = [](int process, std::string_view key, std::string_view seen) {
        return done(process, "write", "1", key, key) + done(process, "read", seen, key, key);
    };
    EXPECT_EQ(judged(part(0, ":key :a", "1") + part(1, ":key :b", "1")), "ok");
    EXPECT_EQ(judged(part(0, ":key :a", "1") + part(1, ":key :b", "nil")), "illegal");
    EXPECT_THAT(judged(part(0, ":key :a", "1") + part(1, ":key :a", "1")), no_verdict("joined"));
}

TEST(JudgeHistory, AByteOrderMarkShowsAJointThatProcessesDoNot) {
    const std::string writer = "0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :write 2\n";
    const std::string reader = " :invoke :read nil\n0 :ok :read 1\n";
    EXPECT_EQ(judged("\ufeff" + writer + "0 :ok :write 2\n0" + reader), "illegal");
    EXPECT_THAT(judged(writer + "0 :ok :write 2\n\ufeff0" + reader),
                no_verdict("line 5 has the byte order mark"));
}

TEST(JudgeHistory, ANewProcessAfterInfoIsNoJoint) {
    const std::string first = done(0, "write", "0") + done(0, "write", "1") +
                              "{:process 0 :type :invoke :f :write :value 2}\n";
    const std::string second = done(1, "read", "1") + done(1, "read", "2");
    EXPECT_EQ(judged(first + "{:process 0 :type :info :f :write}\n" + second), "ok");
    EXPECT_THAT(judged(first + second), no_verdict("joined")) << "a killed client's file ends so";
}

TEST(JudgeHistory, OnlyWhatIsJudgedMustBeUtf8) {
    EXPECT_EQ(
        judged("; Z\xfcrich\n" + done(0, "write", "1", ":error \"\xfc\"") + done(0, "read", "1")),
        "ok");
    EXPECT_EQ(judged(log_ending_with("Z\xfcrich\n1 :ok :read 12\n")), "ok");
    for (const char* value : {"\"Z\xfcrich\"", "1\xa0", "[\"\xfc\"]"}) {
        EXPECT_THAT(judged(write_then_read("1", value)),
                    AllOf(refused("line 4"), refused("iconv")));
    }
}

}  // namespace
}  // namespace wavetank
