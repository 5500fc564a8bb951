// The new process is the command `replay`. Its files are in memory, so a killed worker leaves none.
#include "tools/runner/new_process.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>

#include <cstring>
#include <utility>

#include "core/base/text.h"
#include "core/process/descriptor.h"
#include "core/process/subprocess.h"
#include "reports/session.h"
#include "reports/stored/event_digests.h"
#include "sim/record/oracles.h"
#include "tools/runner/runner.h"

namespace wavetank {

std::optional<Finding> compare_with_new_process(const OneRun& run, uint64_t last_event,
                                                const std::vector<uint64_t>& digests,
                                                Duration timeout) {
    // Both are inherited. The program's path may lead to another build by now.
    const OwnedDescriptor program(::open("/proc/self/exe", O_PATH));
    const OwnedDescriptor output(::memfd_create("digests", 0));
    const std::string file = fmt::format("/proc/self/fd/{}", output.number());
    std::vector<std::string> words = {fmt::format("/proc/self/fd/{}", program.number()),
                                      "replay",
                                      "-",
                                      "--quiet",
                                      fmt::format("--seed={}", run.seed),
                                      "--timeout=" + to_string(timeout),
                                      "--write-event-digests=" + file};
    const SystemSetup& system = run.setup.system;
    for (const auto& [name, value] : options_of(system))
        words.push_back(fmt::format("{}={}", name, value));
    if (last_event != UINT64_MAX) words.push_back(fmt::format("--until={}", last_event));
    // It gets the environment with which this program began, and not what a library has set since.
    std::string variables = read_file("/proc/self/environ").value_or("");
    std::vector<char*> first;
    for (std::size_t at = 0; at < variables.size(); at += std::strlen(&variables[at]) + 1)
        first.push_back(&variables[at]);
    first.push_back(nullptr);
    char** const present = std::exchange(environ, first.data());
    const Result<ProgramResult> ended =
        run_to_end({.setup = {.words = words, .tied = ::access("/usr/bin/setpriv", X_OK) == 0},
                    .input = run.engine.print(run.setup),
                    .with_errors = true});
    environ = present;
    const Result<EventDigests> again = read_event_digests(file);
    const auto event = again.ok() ? first_different_event(digests, again.value().digests) : 0;
    if (!event) return std::nullopt;
    if (!ended.ok() || !again.ok() ||
        (ended.value().code == kExitCodeOfUnknown && *event > again.value().digests.size())) {
        return Finding{.oracle = std::string(kDeterminismRule),
                       .kind = Finding::Kind::Doubt,
                       .message = "the run could not be repeated in a new process: " +
                                  (ended.ok() ? ended.value().output : ended.error().message)};
    }
    return Finding{
        .oracle = std::string(kDeterminismRule),
        .message = fmt::format(
            "seed {} repeats in one process, but in a new process it differs from event {} on; "
            "does the code use addresses, or does its initialization read the process id, the "
            "real time or random numbers?",
            run.seed, *event),
        .event = *event};
}

}  // namespace wavetank
