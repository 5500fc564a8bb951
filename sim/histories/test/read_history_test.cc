// Tests how each kind of event is read, and that invalid input does no harm.
#include "sim/histories/read_history.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/base/hash.h"
#include "sim/check/linearizability/check.h"
#include "sim/histories/write_history.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

constexpr const char* kLostUpdate = R"({:process 0, :type :invoke, :f :write, :value 1}
{:process 0, :type :ok, :f :write, :value 1}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value 0}
)";

RecordedHistory read(std::string_view text, const HistoryReading& reading = {}) {
    auto history = read_history(text, reading);
    EXPECT_TRUE(history.ok()) << history.error().message;
    return history.ok() ? std::move(history.value()) : RecordedHistory();
}

std::string error_of(std::string_view text, const HistoryReading& reading = {}) {
    const auto history = read_history(text, reading);
    return history.ok() ? "no error" : history.error().message;
}

std::string verdict_of(const RecordedHistory& history) {
    return name_of(check_linearizability(history.operations, {}).verdict);
}

TEST(ReadHistory, ARegister) {
    const RecordedHistory history = read(kLostUpdate);
    EXPECT_EQ(history.model, HistoryModel::Register);
    EXPECT_EQ(history.processes, 2U);
    ASSERT_EQ(history.operations.size(), 2U);
    const KvOperation& write = history.operations[0];
    EXPECT_EQ(write.command, (KvCommand{KvFunction::Put, "register", "1", ""}));
    EXPECT_EQ(write.outcome, OperationOutcome::Ok);
    EXPECT_EQ(write.number, 1U) << "its line";
    EXPECT_EQ(history.operations[1].result, (KvResult{true, "0"}));
    EXPECT_EQ(history.operations[1].invoked, 2U);
    EXPECT_EQ(verdict_of(history), "illegal");
}

TEST(ReadHistory, AllFormsOfTheSameHistory) {
    const std::string events = kLostUpdate;
    for (const std::string& text :
         {"; by hand\n[" + events + "]", "(" + events + ") ; the end",
          std::string("INFO  jepsen.util - 0\t:invoke\t:write\t1\n"
                      "a line of something else\n"
                      "INFO  jepsen.util - 0\t:ok\t:write\t1\n"
                      "INFO  jepsen.util - 1  :invoke  :read  nil\n"
                      "INFO  jepsen.util - 1  :ok  :read  0\n"),
          std::string(
              "#jepsen.history.Op{:index 0, :process 0, :type :invoke, :f :write, :value 1}"
              "#jepsen.history.Op{:process 0, :type :ok, :f :write, :value 1}"
              "{:process :nemesis, :type :info, :f :kill}"
              "{:process 1, :type :invoke, :f :read}{:process 1, :type :ok, :f :read, :value "
              "0}")}) {
        const RecordedHistory history = read(text);
        EXPECT_EQ(history.operations.size(), 2U) << text;
        EXPECT_EQ(verdict_of(history), "illegal") << text;
    }
}

TEST(ReadHistory, TheInitialValueMayBeGiven) {
    const char* const text =
        "{:process 1 :type :invoke :f :read} {:process 1 :type :ok :f :read :value 0}";
    EXPECT_EQ(verdict_of(read(text)), "illegal");
    const RecordedHistory history = read(text, {.model = {}, .initial = "0"});
    EXPECT_EQ(history.initial, 1U);
    EXPECT_EQ(verdict_of(history), "ok");
}

TEST(ReadHistory, IndependentKeysAreJudgedApart) {
    const RecordedHistory history = read(R"(
        {:process 0, :type :invoke, :f :write, :value [7 1]}
        {:process 0, :type :ok, :f :write, :value [7 1]}
        {:process 0, :type :invoke, :f :cas, :value [8 [1 2]]}
        {:process 0, :type :fail, :f :cas, :value [8 [1 2]]}
        {:process 1, :type :invoke, :f :read, :value [7 nil]}
        {:process 1, :type :ok, :f :read, :value [7 1]})");
    ASSERT_EQ(history.operations.size(), 3U);
    EXPECT_EQ(history.operations[0].command.key, "7");
    EXPECT_EQ(history.operations[1].command.expected, "1");
    EXPECT_EQ(history.operations[1].outcome, OperationOutcome::Fail);
    EXPECT_EQ(verdict_of(history), "ok");
}

TEST(ReadHistory, IndependentKeysAreKnownByTheirSwaps) {
    const RecordedHistory history = read(R"(
        {:process 0, :type :invoke, :f :write, :value [1 5]}
        {:process 0, :type :ok, :f :write, :value [1 5]}
        {:process 0, :type :invoke, :f :cas, :value [1 [5 6]]}
        {:process 0, :type :ok, :f :cas, :value [1 [5 6]]})");
    EXPECT_EQ(verdict_of(history), "ok");
}

TEST(ReadHistory, UnknownOutcomesAndReadsOfNil) {
    const RecordedHistory history = read(R"([
        {:process 0, :type :invoke, :f :write, :value 1} {:process 0, :type :info, :f :write, :value 1}
        {:process 1, :type :invoke, :f :read} {:process 1, :type :ok, :f :read, :value nil}
        {:process 2, :type :invoke, :f :write, :value "1"}])");
    EXPECT_EQ(history.operations[0].outcome, OperationOutcome::Info);
    EXPECT_EQ(history.operations[1].outcome, OperationOutcome::Info) << "it says nothing";
    EXPECT_EQ(history.operations[2].outcome, OperationOutcome::Info) << "never answered";
    EXPECT_NE(history.operations[0].command.value, history.operations[2].command.value)
        << "a number is no string";
}

// Invokes the operations one after the other. Each of them, for example ":write 1", gets the answer
// ok.
std::string one_after_the_other(const std::vector<std::string>& operations) {
    std::string text;
    for (const std::string& operation : operations) {
        const std::string function = operation.substr(0, operation.find(' '));
        const std::size_t answer = operation.find(" -> ");
        const std::string about = operation.substr(function.size(), answer - function.size());
        text += "{:process 1 :type :invoke :f " + function + about + "}\n";
        text += "{:process 1 :type :ok :f " + function + about +
                (answer == std::string::npos ? "" : " :value " + operation.substr(answer + 4)) +
                "}\n";
    }
    return text;
}

TEST(ReadHistory, AnAcknowledgedDeleteHasHappened) {
    const std::string deleted = one_after_the_other(
        {":put :key \"k\" :value \"1\"", ":delete :key \"k\"", ":get :key \"k\" -> \"1\""});
    EXPECT_EQ(verdict_of(read(deleted)), "illegal");
    for (const char* before : {":put :key \"k\" :value \"1\"", ":get :key \"k\" -> nil"}) {
        const std::string gone =
            one_after_the_other({before, ":delete :key \"k\"", ":get :key \"k\" -> nil",
                                 ":append :key \"k\" :value \"2\"", ":get :key \"k\" -> \"2\""});
        EXPECT_EQ(verdict_of(read(gone)), "ok") << "whether there was a key is not known";
    }
}

TEST(ReadHistory, ARegisterBeginsWithNil) {
    const std::string text = one_after_the_other({":cas :value [nil 1]", ":read -> 1"});
    EXPECT_EQ(verdict_of(read(text)), "ok");
    EXPECT_EQ(verdict_of(read(text, {.model = {}, .initial = "nil"})), "ok");
    EXPECT_EQ(verdict_of(read(text, {.model = {}, .initial = "0"})), "illegal");
    const char* const log =
        "INFO  jepsen.util - 1  :invoke  :read  nil\nINFO  jepsen.util - 1  :ok  :read  nil\n";
    EXPECT_EQ(verdict_of(read(log)), "ok");
    EXPECT_EQ(verdict_of(read(log, {.model = {}, .initial = "nil"})), "ok");
    EXPECT_EQ(verdict_of(read(log, {.model = {}, .initial = "0"})), "illegal");
    const std::string absent = one_after_the_other({":get :key 1 -> nil"});
    EXPECT_EQ(verdict_of(read(absent, {.model = {}, .initial = "nil"})), "ok");
}

TEST(ReadHistory, KeysBeginEmptyOnlyIfNothingSaysThatOneWasAbsent) {
    EXPECT_EQ(verdict_of(read(one_after_the_other({":get :key \"k\" -> \"\""}))), "ok");
    EXPECT_EQ(verdict_of(read(
                  one_after_the_other({":delete :key \"k\" -> false", ":put :key \"k\" :value \"\"",
                                       ":get :key \"k\" -> \"\""}))),
              "ok");
}

TEST(ReadHistory, ClientsMayHaveNames) {
    for (const char* name : {"\"b1\"", ":b1", "-1"}) {
        const std::string process = std::string("{:process ") + name;
        const RecordedHistory history = read(
            "{:process 0 :type :invoke :f :write :value 1}"
            "{:process 0 :type :ok :f :write :value 1}"
            "{:process :clock :type :info :f :jump :value 4}"
            "{:process 0 :type :invoke :f :write :value 2}"
            "{:process 0 :type :ok :f :write :value 2}" +
            process + " :type :invoke :f :read}" + process + " :type :ok :f :read :value 1}");
        EXPECT_EQ(history.processes, 2U);
        ASSERT_EQ(history.names.size(), 1U);
        EXPECT_EQ(history.names[0], std::pair(ClientId(1), std::string(name)));
        EXPECT_EQ(history.operations.back().client, ClientId(1));
        EXPECT_EQ(verdict_of(history), "illegal");
    }
}

TEST(ReadHistory, WhatIsWrongIsSaidWithItsLine) {
    const struct {
        const char* text;
        const char* error;
    } cases[] = {
        {"{:process 0 :type :invoke :f :read}\n{:process 0 :type :invoke :f :read}",
         "line 2: process 0 invokes an operation, but that of line 1 is not answered"},
        {"\n{:process 0 :type :ok :f :read :value 1}", "line 2: process 0 has no open operation"},
        {"{:process 0 :type :done :f :read}", "line 1: an event has a :type"},
        {"{:process 0 :type :invoke}", "line 1: an event has an :f"},
        {"{:process 0 :type :invoke :f :txn :value []}",
         "line 1: :txn is a transaction; Elle judges"},
        {R"({"process": 0, "type": "invoke", "f": ""})", "line 1: an empty :f is not"},
        {"{:process 0 :type :invoke :f :push}",
         "line 1: :push is not an operation of the register"},
        {"{\"process\": 0, \"type\": \"invoke\"}", "an event has an :f, such as :read; in JSON"},
        {"{:type :invoke :f :read}", "line 1: an event has a :process"},
        {"{:process 0 :type :invoke :f :write :value 1}\n{:process 0 :type :ok :f :read :value 7}",
         "line 2: process 0 answers :read, but it invoked :write in line 1"},
        {"{:process 0 :type :invoke :f :write :value 1}{:process 0 :type :ok :f :write :value 2}",
         "answers :write 2, but it invoked 1"},
        {"{:process 0 :type :invoke :f :cas :value [1 2]}"
         "{:process 0 :type :ok :f :cas :value [1 3]}",
         "answers :cas [1 3], but it invoked [1 2]"},
        {"{:process 0 :type :invoke :f :get :key 1}{:process 0 :type :ok :f :get :key 2 :value 7}",
         "answers for key 2, but it invoked for key 1"},
        {"{:process 0 :type :invoke :f :cas :key 1 :value [nil 1]}", "nil is no value"},
        {"{:process 0 :type :invoke :f :cas :value 4}", "the :value of a :cas is [old new]"},
        {"[1 2]", "line 1: an event of a history is a map"},
        {"[{:process 0", "line 1: a '}' is missing"},
        {"[{:process :nemesis}\n", "the last ']' is missing"},
        {"[{:process :nemesis}] 5", "there is text after the end"},
        {"{:a \"b", "a string has no end"},
        {"{:a ]}", "']' closes nothing"},
        {"story: \"a scenario\"", "neither a history in EDN nor a log of Jepsen"},
    };
    for (const auto& each : cases)
        EXPECT_THAT(error_of(each.text), HasSubstr(each.error)) << each.text;
    EXPECT_THAT(error_of(std::string(100'000, '[')), HasSubstr("brackets deep"));
    EXPECT_THAT(error_of("{:process :nemesis :a [" + std::string(40'000, '1') +
                         std::string(40'000, ' ') + "]} [" +
                         [] {
                             std::string ones;
                             for (int i = 0; i < 20'000; ++i) ones += "1 ";
                             return ones;
                         }() +
                         "]"),
                HasSubstr("more than 10000 parts"));
}

TEST(WriteHistory, IsReadAsTheSame) {
    KvHistory history;
    const auto at = [](int64_t nanos) { return Instant{nanos}; };
    const auto put = history.invoke(ClientId(1), 1, {KvFunction::Put, "a", "x \"1\"\n", ""}, at(5));
    const auto lost = history.invoke(ClientId(2), 1, {KvFunction::Append, "a", "y", ""}, at(6));
    history.complete(put, OperationOutcome::Ok, {true, ""}, at(7));
    history.complete(lost, OperationOutcome::Info, {}, at(8));
    const auto cas =
        history.invoke(ClientId(2), 2, {KvFunction::CompareAndSet, "a", "new", "old"}, at(9));
    history.complete(cas, OperationOutcome::Ok, {false, ""}, at(10));
    const auto gone = history.invoke(ClientId(1), 2, {KvFunction::Get, "b", "", ""}, at(11));
    history.complete(gone, OperationOutcome::Ok, {false, ""}, at(12));
    const auto none = history.invoke(ClientId(1), 3, {KvFunction::Delete, "b", "", ""}, at(13));
    history.complete(none, OperationOutcome::Ok, {false, ""}, at(14));

    const RecordedHistory again = read(history_to_edn(history.operations()));
    EXPECT_EQ(again.model, HistoryModel::KeyValue);
    ASSERT_EQ(again.operations.size(), history.operations().size());
    for (std::size_t i = 0; i < again.operations.size(); ++i) {
        const KvOperation& ours = history.operations()[i];
        const KvOperation& theirs = again.operations[i];
        EXPECT_EQ(theirs.command, ours.command) << i;
        EXPECT_EQ(theirs.outcome, ours.outcome) << i;
        EXPECT_EQ(theirs.invoked_at, ours.invoked_at) << i;
        EXPECT_EQ(theirs.invoked, ours.invoked) << i;
        EXPECT_EQ(theirs.completed, ours.completed) << i;
        if (ours.outcome == OperationOutcome::Ok) {
            EXPECT_EQ(theirs.result, ours.result) << i;
        }
    }
    EXPECT_EQ(again.processes, 3U) << "who has given up goes on as another";
}

// The text is cut, changed and repeated at random. The reader must refuse it, or the checker must
// be able to check it.
TEST(ReadHistory, DamagedTextDoesNoHarm) {
    const std::string whole = std::string("[") + kLostUpdate +
                              "{:process 2 :type :invoke :f :cas :value [1 \"a\\u00e9\"] :time 7}\n"
                              "{:process 2 :type :info :f :cas :error [:x #{1 2} \\( ]}]";
    int understood = 0;
    for (uint64_t n = 0; n < 20'000; ++n) {
        std::string text = whole;
        for (uint64_t change = 0; change < 1 + n % 3; ++change) {
            const std::size_t at = below(mix(n, change), text.size());
            const uint64_t kind = mix(n, change + 10) % 3;
            if (kind == 0) text[at] = "{}[]()\"\\:#; \n019a"[mix(n, change + 20) % 17];
            if (kind == 1) text.erase(at, 1 + mix(n, change + 30) % 20);
            if (kind == 2)
                text.insert(at, text.substr(below(mix(n, change + 40), text.size()), 30));
            if (text.empty()) text = "[";
        }
        const auto history = read_history(text);
        if (!history.ok()) {
            EXPECT_TRUE(history.error().message.starts_with("line ")) << history.error().message;
            continue;
        }
        ++understood;
        check_linearizability(history.value().operations, {1000, 1 << 20});
    }
    EXPECT_GT(understood, 100);
}

}  // namespace
}  // namespace wavetank
