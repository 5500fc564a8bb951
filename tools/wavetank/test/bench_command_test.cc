// The parts of `wavetank bench` that need no servers: usage errors, and showing a result file.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "reports/results/result_file.h"
#include "tools/wavetank/load/commands.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

struct Called {
    int code = 0;
    std::string out;
    std::string err;
};

Called bench_with(const std::vector<std::string>& arguments) {
    std::ostringstream out, err;
    const Program program{.name = "wavetank", .out = out, .err = err};
    const int code = run_command(*subcommand_of<kBenchCommand>(), program, arguments);
    return {.code = code, .out = out.str(), .err = err.str()};
}

TEST(BenchCommand, WrongUsageIs64AndSaysWhatIsRight) {
    const struct {
        std::vector<std::string> arguments;
        const char* part;
    } cases[] = {
        {{}, "write bench cluster"},
        {{"clutser"}, "neither cluster nor show"},
        {{"cluster", "more"}, "'more' belongs to no option"},
        {{"cluster", "--rates", "5"}, "did you mean '--rate'?"},
        {{"cluster", "--rate", "5,x"},
         "each number of --rate must be a whole number from 1 to 10000000"},
        {{"cluster", "--payload", "4,4"}, "--payload has 4 twice"},
        {{"cluster", "--payload", ""}, "--payload is empty"},
        {{"cluster", "--repeats", "0"}, "--repeats must be a whole number from 1 to 100"},
        {{"cluster", "--duration", "soon"}, "--duration must be a time such as"},
        {{"cluster", "--plot", "a.doc"}, "it must end in .svg, .pdf, .png or .html"},
        {{"cluster", "--format", "html"}, "text, markdown, csv, json or svg"},
        {{"cluster", "--page-bytes", "5000"}, "must be a power of two"},
        {{"cluster", "--plan", "nowhere.textproto"}, "cannot read a plan from 'nowhere.textproto'"},
        {{"cluster", "--dir", "no/such/folder"}, "cannot make a folder in 'no/such/folder'"},
        {{"cluster", "--cluster", "nowhere.textproto"}, "nowhere.textproto"},
        {{"cluster", "--cluster", "nowhere.textproto", "--servers", "3"},
         "--servers is for servers that are started here"},
        {{"show"}, "which result file?"},
        {{"show", "nowhere.sqlite"}, "there is no file 'nowhere.sqlite'"},
    };
    for (const auto& each : cases) {
        const Called called = bench_with(each.arguments);
        EXPECT_EQ(called.code, kExitUsage) << each.part;
        EXPECT_THAT(called.err, HasSubstr(each.part));
        EXPECT_EQ(called.out, "");
    }
}

TEST(BenchCommand, ShowsAResultFileInEveryFormat) {
    const std::string path = testing::TempDir() + "bench_command_test.sqlite";
    std::filesystem::remove(path);
    ThroughputSession session{.started = "2026-01-02T03:04:05Z"};
    ThroughputSample sample{.system = "wavetank"};
    sample.cell = {.table = "Sizes", .payload_bytes = 4};
    sample.messages = 100;
    sample.elapsed = milliseconds(50);
    session.samples = {sample};
    ASSERT_TRUE(bench::ResultFile::create(path, session).ok());
    const struct {
        const char* format;
        const char* part;
    } cases[] = {{"text", "measured 2026-01-02T03:04:05Z\n"},
                 {"markdown", "### Sizes\n"},
                 {"csv", "Sizes,wavetank,3,4,1,0,1,100,0,0,0,50000000"}};
    for (const auto& each : cases) {
        const Called called = bench_with({"show", path, "--format", each.format});
        EXPECT_EQ(called.code, kExitPassed);
        EXPECT_THAT(called.out, HasSubstr(each.part));
    }
    std::filesystem::remove(path);
}

std::string start_of(const std::string& path, std::size_t size) {
    std::string text(size, ' ');
    std::ifstream(path).read(text.data(), static_cast<std::streamsize>(size));
    return text;
}

TEST(BenchCommand, ComparesAndDrawsResultFiles) {
    const std::string folder = testing::TempDir() + "bench_command_plot";
    std::filesystem::remove_all(folder);
    std::filesystem::create_directories(folder);
    std::vector<std::string> arguments = {"show"};
    for (const char* name : {"monday", "friday"}) {
        ThroughputSession session{.started = "2026-01-02T03:04:05Z"};
        session.conditions = {{"build", name}, {"disk", "the same"}};
        for (const uint32_t concurrency : {1U, 64U}) {
            ThroughputSample sample{.system = "wavetank"};
            sample.cell = {.payload_bytes = 4, .concurrency = concurrency};
            sample.messages = 1'000 * concurrency;
            sample.elapsed = seconds(1);
            sample.p50 = sample.p99 = milliseconds(1);
            session.samples.push_back(sample);
        }
        arguments.push_back(folder + "/" + name + ".sqlite");
        ASSERT_TRUE(bench::ResultFile::create(arguments.back(), session).ok());
    }
    arguments.insert(arguments.end(), {"--plot", folder + "/page.html"});
    const Called called = bench_with(arguments);
    EXPECT_EQ(called.code, kExitPassed) << called.err;
    EXPECT_THAT(called.out, HasSubstr("Compared with the baseline"));
    EXPECT_THAT(called.out, testing::Not(HasSubstr("compared with the others")));
    EXPECT_THAT(
        bench_with({"show", arguments[1], arguments[2], "--loss-max=5", "--format=markdown"}).out,
        HasSubstr("UNKNOWN  2 of 2 cells"));
    EXPECT_THAT(called.out, HasSubstr("friday, build: friday\n"));
    EXPECT_THAT(called.out, HasSubstr("\ndisk: the same\n"));
    EXPECT_THAT(start_of(folder + "/page.html", 100'000), HasSubstr("<svg"));
    arguments.back() = folder + "/figure.pdf";
    EXPECT_EQ(bench_with(arguments).code, kExitPassed);
    EXPECT_EQ(start_of(folder + "/figure.pdf", 4), "%PDF");
    EXPECT_EQ(bench_with(arguments).code, kExitPassed);  // replaces its own script
    std::ofstream(folder + "/figure.gnuplot", std::ios::app) << "set title 'changed'\n";
    const Called refused = bench_with(arguments);
    EXPECT_EQ(refused.code, kExitUsage);
    EXPECT_THAT(refused.err, HasSubstr("figure.gnuplot' was changed"));
    std::filesystem::remove_all(folder);
}

// The exit code lets a script notice the failure without parsing the output.
TEST(BenchCommand, ShowingAFailureIsAFailure) {
    const std::string path = testing::TempDir() + "bench_command_failure.sqlite";
    std::filesystem::remove(path);
    ThroughputSession session{.started = "2026-01-02T03:04:05Z"};
    session.samples = {{.system = "wavetank", .problem = "no leader"}};
    ASSERT_TRUE(bench::ResultFile::create(path, session).ok());
    const Called called = bench_with({"show", path});
    EXPECT_EQ(called.code, kExitFailed);
    EXPECT_THAT(called.out, HasSubstr("no leader"));
    std::filesystem::remove(path);
}

}  // namespace
}  // namespace wavetank
