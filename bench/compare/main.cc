// wavetank_compare: measures several systems in turns with one plan. --help shows the options.
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <iostream>
#include <memory>
#include <sstream>

#include "bench/compare/etcd_system.h"
#include "bench/compare/libraft_system.h"
#include "bench/compare/pipelined_wavetank.h"
#include "core/base/output_file.h"
#include "core/base/text.h"
#include "core/process/temporary_folder.h"
#include "reports/throughput/throughput_comparison.h"
#include "reports/throughput/throughput_table.h"
#include "tools/throughput/sitting.h"
#include "tools/wavetank/base/build_info.h"
#include "tools/wavetank/base/end_by_signal.h"
#include "tools/wavetank/base/subcommand.h"

namespace wavetank::bench {
namespace {

constexpr const char* kUsage = R"(usage: wavetank_compare --plan FILE [OPTIONS]

Measures several systems in one sitting: at each cell of the plan (tools/throughput/bench.proto) they
take turns. The first system is compared with each of the others.

  --plan FILE      the plan
  --systems LIST   of wavetank, etcd, libraft, libraft-counter, skeleton; default all, in this order.
                   NAME=PROGRAM is another build of Wavetank
  --page-bytes N   the page size of Wavetank's databases; default 8192
  --dir DIR        the servers' data go into a folder there; default .
  --results FILE   the results, a SQLite file; must not exist; default compare.sqlite
  --markdown FILE  also writes the tables as Markdown
  --help           this text

exit code: 0 all bars of the plan are met, 1 one is missed, 2 a measurement was
disturbed, 64 wrong usage or file
)";

struct Request {
    Plan plan;
    std::vector<std::string> systems;
    std::string data = ".";
    uint32_t page_bytes = Deployment().page_bytes;
    std::string out = "compare.sqlite";
    std::string markdown;
};

std::vector<std::string> split(const std::string& list) {
    std::vector<std::string> words;
    std::istringstream stream(list);
    for (std::string word; std::getline(stream, word, ',');) words.push_back(word);
    return words;
}

Result<Request> read_request(const Arguments& arguments) {
    Request request;
    if (!arguments.has("plan")) return Error{"--plan is missing"};
    if (!arguments.words.empty()) {
        return Error{"'" + arguments.words.front() + "' belongs to no option"};
    }
    Result<Plan> plan = load_plan(arguments.text("plan"));
    if (!plan.ok()) return plan.error();
    request.plan = std::move(plan.value());
    request.systems =
        split(arguments.has("systems") ? arguments.text("systems")
                                       : "wavetank,etcd,libraft,libraft-counter,skeleton");
    if (arguments.has("dir")) request.data = arguments.text("dir");
    if (arguments.has("results")) request.out = arguments.text("results");
    if (auto error =
            read_option(arguments, "page-bytes", &request.page_bytes, {.min = 512, .max = 65'536}))
        return *error;
    request.markdown = arguments.text("markdown");
    return request;
}

std::string program_beside(const std::string& name) {
    return std::filesystem::read_symlink("/proc/self/exe").replace_filename(name).string();
}

Result<std::unique_ptr<SystemUnderLoad>> make_system(const std::string& name,
                                                     const std::string& directory,
                                                     uint32_t page_bytes) {
    if (name == "wavetank") {
        return std::unique_ptr<SystemUnderLoad>(
            new PipelinedWavetank({.program = program_beside("wavetank"),
                                   .directory = directory,
                                   .page_bytes = page_bytes}));
    }
    if (const auto equals = std::ranges::find(name, '='); equals != name.end()) {
        return std::unique_ptr<SystemUnderLoad>(new PipelinedWavetank(
            {.program = std::filesystem::absolute(std::string(equals + 1, name.end())),
             .directory = directory,
             .page_bytes = page_bytes},
            std::string(name.begin(), equals)));
    }
    if (name == "etcd") return std::unique_ptr<SystemUnderLoad>(new EtcdSystem(directory));
    using Kind = LibraftSystem::Kind;
    for (const Kind kind : {Kind::EqualWork, Kind::Counter, Kind::Skeleton}) {
        const char* program =
            kind == Kind::Skeleton ? "wavetank_skeleton_server" : "wavetank_libraft_server";
        std::unique_ptr<SystemUnderLoad> system(new LibraftSystem(
            {.program = program_beside(program), .directory = directory, .kind = kind}));
        if (system->name() == name) return system;
    }
    return Error{"there is no system '" + name +
                 "'; there are wavetank, etcd, libraft, libraft-counter and skeleton"};
}

int compare(const Request& request) {
    const Result<TemporaryFolder> folder = TemporaryFolder::make("bench", request.data);
    if (!folder.ok()) {
        std::cerr << folder.error().message << "\n";
        return kExitUsage;
    }
    std::vector<std::unique_ptr<SystemUnderLoad>> owned;
    SittingSetup setup{.plan = request.plan,
                       .build = build_info(),
                       .directory = folder.value().path(),
                       .result_file = request.out,
                       .progress = std::cerr,
                       .progress_is_terminal = ::isatty(STDERR_FILENO) == 1};
    for (const std::string& name : request.systems) {
        Result<std::unique_ptr<SystemUnderLoad>> system =
            make_system(name, folder.value().path(), request.page_bytes);
        if (!system.ok()) {
            std::cerr << system.error().message << "\n";
            return kExitUsage;
        }
        setup.systems.push_back(system.value().get());
        owned.push_back(std::move(system.value()));
    }
    std::optional<EndBySignal> signals;
    signals.emplace(std::cerr, folder.value().path(),
                    "`wavetank bench show " + request.out + "` prints what was measured");
    const Result<ThroughputSession> session = hold_sitting(setup);
    signals.reset();
    if (!session.ok()) {
        std::cerr << session.error().message << "\n";
        return kExitUsage;
    }
    std::cout << throughput_text(session.value());
    if (!request.markdown.empty()) {
        const auto error = write_whole(request.markdown, throughput_markdown(session.value()));
        if (error) {
            std::cerr << *error << "\n";
            return kExitUsage;
        }
    }
    const Goals goals = judge_bars(session.value());
    return goals == Goals::Met ? kExitPassed : goals == Goals::Missed ? kExitFailed : kExitUnknown;
}

int run(const std::vector<std::string>& words) {
    const Result<Arguments> arguments =
        read_arguments("help plan= systems= page-bytes= dir= results= markdown=", words);
    if (arguments.ok() && arguments.value().has("help")) {
        std::cout << kUsage;
        return kExitPassed;
    }
    const Result<Request> request =
        arguments.ok() ? read_request(arguments.value()) : arguments.error();
    if (request.ok()) return compare(request.value());
    std::cerr << request.error().message << "\n'wavetank_compare --help' tells how it is used.\n";
    return kExitUsage;
}

}  // namespace
}  // namespace wavetank::bench

int main(int count, char** words) {
    return wavetank::bench::run({words + (count > 0 ? 1 : 0), words + count});
}
