// The options of `check-history` reach the judge, and its remarks reach the user.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <sstream>

#include "core/base/text.h"
#include "tools/wavetank/simulate/commands.h"

namespace wavetank {
namespace {

// The exit code, a space, and the output.
std::string check_history_with(const std::string& history, std::vector<std::string> words) {
    const std::string path = testing::TempDir() + "/history_" + std::to_string(::getpid());
    EXPECT_FALSE(write_file(path, history));
    words.push_back(path);
    std::ostringstream out;
    const int code = run_command(*subcommand_of<kCheckHistoryCommand>(),
                                 {.name = "wavetank", .out = out, .err = out}, words);
    std::filesystem::remove(path);
    return std::to_string(code) + " " + out.str();
}

auto history_result(const std::string& beginning, const std::string& part) {
    return testing::AllOf(testing::StartsWith(beginning), testing::HasSubstr(part));
}

TEST(CheckHistoryCommand, OrdersJoinedFilesOnRequest) {
    const std::string joined = R"({:process 1 :type :invoke :f :write :value 1 :time 10}
        {:process 1 :type :ok :f :write :value 1 :time 20}
        {:process 1 :type :invoke :f :read :time 50}
        {:process 1 :type :ok :f :read :value 1 :time 60}
        {:process 2 :type :invoke :f :write :value 2 :time 30}
        {:process 2 :type :ok :f :write :value 2 :time 40})";
    EXPECT_THAT(check_history_with(joined, {}), history_result("2 UNKNOWN", "line 6"));
    EXPECT_THAT(check_history_with(joined, {"--order", "time"}),
                history_result("1 FAIL", "line 3: read by process 1"));
    EXPECT_THAT(check_history_with(joined, {"--order", "lines"}), testing::StartsWith("0 PASS"));
    EXPECT_THAT(check_history_with(joined, {"--order", "index"}),
                history_result("2 UNKNOWN", "no :index"));
    EXPECT_THAT(check_history_with(joined, {"--order", "size"}),
                history_result("64 ", "lines, time or index"));
}

TEST(CheckHistoryCommand, TheMeaningsOfNilAndOfAFailedCasCanBeChosen) {
    const std::string log =
        "0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :read nil\n0 :ok :read 1\n";
    const std::string nil = log + "0 :invoke :read nil\n0 :ok :read nil\n";
    EXPECT_THAT(check_history_with(nil, {"--nil-reads", "check"}), testing::StartsWith("1 FAIL"));
    EXPECT_THAT(check_history_with(nil, {"--nil-reads", "ignore"}),
                history_result("0 PASS", "1 read of nil"));
    const std::string cas = log + "0 :invoke :cas [1 2]\n0 :fail :cas [1 2]\n";
    EXPECT_THAT(check_history_with(cas, {}), history_result("0 PASS", "Porcupine"));
    EXPECT_THAT(check_history_with(cas, {"--failed-cas", "mismatch"}),
                history_result("1 FAIL", "did not match"));
}

TEST(CheckHistoryCommand, SeveralFilesAreJudgedAloneAndReported) {
    const std::string folder = testing::TempDir() + "/histories_" + std::to_string(::getpid());
    std::filesystem::create_directories(folder);
    const std::string good =
        "0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :read nil\n0 :ok :read 1\n";
    const std::string bad = folder + "/bad<1>.log";
    const std::string json = folder + "/new/all.json";
    const std::string junit = folder + "/all.xml";
    ASSERT_FALSE(write_file(bad, "0 :invoke :read nil\n0 :ok :read 2\n"));
    EXPECT_THAT(check_history_with(good, {bad, "--json", json, "--junit", junit}),
                history_result("1 FAIL", "1 passed, 1 failed"));
    EXPECT_THAT(read_file(json).value_or(""), history_result("{", "\n \"verdict\": \"fail\""));
    EXPECT_THAT(read_file(junit).value_or(""), history_result("<?xml", "bad&lt;1"));
    EXPECT_THAT(
        check_history_with(good, {folder + "/gone", folder, "--json", json, "--junit", junit}),
        testing::AllOf(history_result("64 ", "no such file"), testing::HasSubstr("a folder")));
    EXPECT_THAT(read_file(junit).value_or(""),
                testing::HasSubstr(R"(tests="3" failures="0" errors="2")"));
    EXPECT_THAT(check_history_with(good, {"--json", bad}), history_result("64 ", "would replace"));
    EXPECT_THAT(check_history_with(good, {"--json", "/dev/full"}), testing::StartsWith("74 PASS"));
    std::filesystem::remove_all(folder);
}

TEST(CheckHistoryCommand, HintsAtTheInitialValueIfNoWriteOfItCameBefore) {
    const std::string read = "0 :invoke :read nil\n0 :ok :read 0\n";
    const std::string write = "1 :invoke :write 0\n1 :ok :write 0\n";
    const std::string failed = "1 :invoke :write 0\n1 :fail :write 0\n";
    const std::string open_cas = "1 :invoke :cas [3 0]\n";
    for (const std::string& history :
         {read + write, read + failed, failed + read, open_cas + read}) {
        EXPECT_THAT(check_history_with(history, {}), history_result("1 FAIL", "--initial"));
        EXPECT_THAT(check_history_with(history, {"--initial", "0"}), testing::StartsWith("0 PASS"));
    }
    const std::string stale =
        check_history_with(write + "1 :invoke :write 1\n1 :ok :write 1\n" + read, {});
    EXPECT_THAT(stale, testing::AllOf(testing::StartsWith("1 FAIL"),
                                      testing::Not(testing::HasSubstr("--initial"))));
}

TEST(CheckHistoryCommand, ShowsFailedAndUnknownWritesOfTheValue) {
    const std::string rest =
        "0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :read nil\n0 :ok :read 2\n";
    EXPECT_THAT(check_history_with("1 :invoke :write 2\n1 :fail :write 2\n" + rest, {}),
                history_result("1 FAIL", "write \"2\": failed"));
    EXPECT_THAT(check_history_with("1 :invoke :cas [7 2]\n1 :info :cas [7 2]\n" + rest, {}),
                history_result("1 FAIL", "-> \"2\": unknown"));
}

}  // namespace
}  // namespace wavetank
