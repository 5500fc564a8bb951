// If a run differs when repeated, this is a failure, whatever its verdict: no seed could be
// reproduced.
#include "scenarios/run/one_run.h"

#include <fmt/format.h>

#include <filesystem>
#include <iostream>
#include <memory>

#include "core/base/sometimes.h"
#include "core/base/text.h"
#include "reports/causes.h"
#include "reports/event_digests.h"
#include "reports/narration.h"
#include "reports/record_format.h"
#include "reports/reproduction.h"
#include "reports/trace_file.h"

namespace wavetank {
namespace {

RunRecord run_to_end(const OneRun& run, const RunOptions& options) {
    reset_sometimes();
    return run.engine.run(run.setup, run.seed, options, {}).record;
}

Finding not_the_same(const OneRun& run, const RunRecord& first, const RunRecord& second,
                     std::optional<uint64_t> event) {
    Finding finding{.oracle = kDeterminismOracle, .verdict = Verdict::Fail};
    finding.message = fmt::format("two runs of seed {} differ: digests {} and {}, {} and {} events",
                                  run.seed, digest_text(first.digest), digest_text(second.digest),
                                  first.events, second.events);
    if (!run.setup.system.empty()) {
        finding.message +=
            "; does the library use addresses, memory that it has not set, threads, files or "
            "globals?";
    }
    if (!event) {
        finding.message += "; no event differs, so the records do (what was counted or found)";
        return finding;
    }
    finding.event = *event;
    // The run is repeated twice to describe the event. Another event may differ then.
    finding.message +=
        fmt::format("; the first event that differs is {}\nonce:  {}\nagain: {}", *event,
                    event_in_words(run, *event), event_in_words(run, *event));
    return finding;
}

// Repeats the run and compares it with the first one.
void compare_with_second(const OneRun& run, RunRecord& record,
                         const std::vector<uint64_t>& digests) {
    std::vector<uint64_t> again;
    const RunRecord second = run_to_end(run, {.trace = nullptr, .event_digests = &again});
    const std::optional<uint64_t> event = first_different_event(digests, again);
    if (!event && encode_record(record) == encode_record(second)) return;
    record.findings.insert(record.findings.begin(), not_the_same(run, record, second, event));
    record.verdict = Verdict::Fail;
}

void warn(const std::optional<std::string>& problem) {
    if (problem) std::cerr << *problem << "\n";
}

}  // namespace

RunRecord make_run(const OneRun& run, const OneRunOptions& options) {
    std::unique_ptr<TraceFile> trace;
    std::string trace_problem;
    if (!options.trace_file.empty()) {
        Result<std::unique_ptr<TraceFile>> file = TraceFile::create(options.trace_file);
        if (file.ok())
            trace = std::move(file.value());
        else
            trace_problem = file.error().message;
    }
    const bool keeps_digests = !options.event_digests_file.empty() || options.check_determinism;
    std::vector<uint64_t> digests;
    RunRecord record = run_to_end(run, {.trace = trace.get(),
                                        .event_digests = keeps_digests ? &digests : nullptr,
                                        .on_finding = options.report.found,
                                        .events = options.report.events});
    if (trace != nullptr && !trace->ok()) {
        trace_problem =
            fmt::format("cannot write '{}': the trace is not complete", options.trace_file);
    }
    if (options.check_determinism) compare_with_second(run, record, digests);
    add_story(run, &record);
    if (record.verdict != Verdict::Pass && !options.event_digests_file.empty()) {
        std::error_code
            error;  // if the folder cannot be created, writing the file reports an error
        std::filesystem::create_directories(
            std::filesystem::path(options.event_digests_file).parent_path(), error);
        warn(write_event_digests(options.event_digests_file,
                                 {.seed = run.seed, .digests = std::move(digests)}));
    }
    if (!trace_problem.empty()) {
        record.findings.push_back(
            {.oracle = kTraceNotWritten, .verdict = Verdict::Pass, .message = trace_problem});
    }
    return record;
}

void add_story(const OneRun& run, RunRecord* record) {
    const Finding* finding = main_finding(*record);
    if (finding == nullptr || finding->verdict != Verdict::Fail) return;
    record->story = run.engine.story(run.setup, run.seed, *finding);
}

std::string event_in_words(const OneRun& run, uint64_t event) {
    std::string words;
    Narrator narrator({.first = event, .last = event},
                      [&](const std::string& line) { words += line; });
    run.engine.run(run.setup, run.seed, {.trace = &narrator}, {.event = event, .describe = {}});
    if (words.empty()) return fmt::format("event {} does not exist or has no words", event);
    words.pop_back();  // the last newline
    return words;
}

}  // namespace wavetank
