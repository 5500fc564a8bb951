// `wavetank_first` runs only Wavetank's own Raft, and is linked without the layers for other Rafts,
// recorded histories and pages (tools/cmake/layer.cmake). These definitions take their place.
#include "core/base/check.h"
#include "reports/export/formats.h"
#include "sim/histories/judge_history.h"
#include "sim/hosting/crash_place.h"
#include "sim/hosting/host_process.h"
#include "sim/hosting/hosted_system.h"
#include "sim/hosting/trial.h"

namespace wavetank {
namespace {

constexpr const char* kNeedsWholeProgram =
    "this needs the program `wavetank`, which tools/quickstart builds next";

}  // namespace

// These two refuse each other Raft, so nothing that concerns one is called later.
Result<LibraryExports> exports_of_library(const std::string& /*path*/) {
    return Error{kNeedsWholeProgram};
}
Result<ExecutableTraits> traits_of(const Executable& /*executable*/) {
    return Error{std::string("--exec: ") + kNeedsWholeProgram};
}

std::unique_ptr<HostedSystem> HostedSystem::open(const Source& source, uint64_t /*seed*/) {
    CHECK(source.library.empty() && source.executable.command.empty());
    return nullptr;
}
std::optional<Error> missing_for_executables() {
    return Error{kNeedsWholeProgram};
}
std::vector<std::string> shell_words_of(const std::string& command) {
    return {command};
}
std::optional<std::pair<uint32_t, uint32_t>> cluster_sizes_of(const std::string& /*command*/) {
    return std::nullopt;
}
int64_t usual_date() {
    return 0;
}
bool sets_date(const std::string& /*command*/) {
    return false;
}
std::optional<std::string> with_date(const std::string& /*command*/, int64_t /*date*/) {
    return std::nullopt;
}
void note_place_of_crash(std::span<char> /*text*/) {}
void note_stops_in(StopsOfRun* /*stops*/) {}
void end_simulated_calls() {}
uint64_t libraries_kept() {
    return 0;
}
// The key-value store reads no clock.
int64_t call_with_restless_clock(const std::function<void()>& what) {
    what();
    return 0;
}

Result<HistoryJudgement> judge_history(std::string_view /*text*/,
                                       const HistoryJudging& /*judging*/) {
    return Error{kNeedsWholeProgram};
}

std::span<const Format> formats() {
    static constexpr Format kPage{
        "page", "failure.html", "shows it in a browser",
        [](const RecordedRun&) { return std::string("A page: ") + kNeedsWholeProgram + ".\n"; }};
    return {&kPage, 1};
}

}  // namespace wavetank
