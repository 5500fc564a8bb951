// If a run differs when repeated, this is a failure, whatever its verdict: no seed could be
// reproduced.
#include "tools/runner/one_run.h"

#include <fmt/format.h>

#include <filesystem>
#include <sstream>

#include "core/base/sometimes.h"
#include "core/base/text.h"
#include "reports/causes.h"
#include "reports/narration.h"
#include "reports/stored/event_digests.h"
#include "reports/stored/record_format.h"
#include "sim/explain/story.h"
#include "sim/record/oracles.h"
#include "sim/record/run_end.h"
#include "tools/runner/new_process.h"

namespace wavetank {
namespace {

// Passes the narration on with the number of its event.
class NumberedNarrator : public TraceSink {
 public:
    NumberedNarrator(TraceFilter filter, NarrationSink sink, std::size_t width)
        : narrator_(
              std::move(filter),
              [this, sink = std::move(sink)](const std::string& text) { sink(event_, text); },
              width) {}
    void on_event(const TraceEvent& event) override {
        event_ = event.number;
        narrator_.on_event(event);
    }

 private:
    uint64_t event_ = 0;
    Narrator narrator_;
};

// Passes on all that happens from one event on. An input that has waited counts when it is handled.
class LineTeller : public TraceSink {
 public:
    LineTeller(uint64_t from, const uint64_t* finished, LineSink sink)
        : from_(from), finished_(finished), sink_(std::move(sink)) {}
    void on_event(const TraceEvent& event) override {
        if (event.number >= from_) sink_({event, false});
    }
    void on_input(const TraceEvent& input) override {
        if (*finished_ + 1 >= from_) sink_({input, true});
    }

 private:
    const uint64_t from_;
    const uint64_t* const finished_;
    const LineSink sink_;
};

// The run up to `stop`, as the parent of a worker can watch it.
StoppedRun run_watched(const OneRun& run, RunOptions options, const StopAt& stop) {
    reset_sometimes();
    if (stop.progress == nullptr) return run.engine.run(run.setup, run.seed, options, stop);
    options.events = &stop.progress->events;
    stop.progress->stage = RunStage::Events;
    StoppedRun stopped = run.engine.run(run.setup, run.seed, options, stop);
    stop.progress->stage = RunStage::Reports;
    return stopped;
}

// `partial`: the record of the run that was stopped. Another machine stops it elsewhere, so there
// is no digest.
void add_time_out(const Setup& setup, const RunRecord& partial, std::string_view which,
                  const StoppedRun& stopped, RunRecord* record) {
    std::string message = fmt::format(
        "the real time was over while events still advanced: {} reached {} (event {}), and its "
        "duration is {}; {}",
        which, rounded(partial.ended - Instant()), partial.events, to_string(setup.duration),
        stopped.awaited.empty()
            ? "give a larger --timeout"
            : "unless a larger --timeout helps, the recovery waits for ever, and would end with: " +
                  stopped.awaited);
    // Heartbeats and a few messages for each operation explain a usual run.
    const auto beats =
        static_cast<uint64_t>(partial.ended.nanos / setup.options.heartbeat_interval.nanos);
    const uint64_t causes = beats + partial.operations_ok + partial.operations_info + 1;
    if (partial.messages_sent / causes > uint64_t{10} * setup.servers) {
        message += ". But first look for a message that is repeated without a pause: " +
                   stopped.busiest_link;
    }
    record->findings.insert(record->findings.begin(),
                            limit_finding(RunEnd::Timeout, std::move(message)));
    record->digest = 0;
}

std::string event_in_words(const OneRun& run, uint64_t event) {
    std::string words;
    Narrator narrator({.events = {event, event}}, [&](const std::string& line) { words += line; });
    run.engine.run(run.setup, run.seed, {.trace = &narrator}, {.event = event, .describe = {}});
    return words_of_event(event, std::move(words));
}

// Begins with a semicolon, or is empty.
const char* question_about_difference(const Setup& setup) {
    if (setup.system.is_executable())
        return "; does the server execute rdrand, or read real files or folders that change?";
    if (!owes_repetition(setup.system))
        return "; does the library use addresses, or fill a global cache outside init()?";
    if (!setup.system.empty())
        return "; does the library use addresses, memory that it has not set, real threads, or "
               "files?";
    return runs_application(setup) ? "; the application is not deterministic" : "";
}

std::string first_difference(const RunRecord& first, const RunRecord& second) {
    std::istringstream once(record_to_json(first, {}));
    std::istringstream again(record_to_json(second, {}));
    for (std::string one, other; std::getline(once, one) && std::getline(again, other);) {
        if (one != other) return fmt::format("\nonce:  {}\nagain: {}", one, other);
    }
    return "";
}

Finding not_the_same(const OneRun& run, const RunRecord& first, const RunRecord& second,
                     std::optional<uint64_t> event) {
    Finding finding{.oracle = std::string(kDeterminismRule)};
    finding.message = fmt::format("two runs of seed {} differ: digests {} and {}, {} and {} events",
                                  run.seed, digest_text(first.digest), digest_text(second.digest),
                                  first.events, second.events);
    finding.message += question_about_difference(run.setup);
    if (!event) {
        finding.message += "; no event differs, but what was counted or found does" +
                           first_difference(first, second);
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
void compare_with_second(const OneRun& run, const StopAt& stop, RunRecord& record,
                         const std::vector<uint64_t>& digests,
                         std::optional<Duration> time_of_new_process) {
    std::vector<uint64_t> again;
    const StoppedRun second = run_watched(run, {.event_digests = &again}, stop);
    if (second.out_of_time) {
        if (record.verdict() == Verdict::Fail) return;
        return add_time_out(run.setup, second.record, "the repetition of the run", second, &record);
    }
    const std::optional<uint64_t> event = first_different_event(digests, again);
    const bool has_failed = record.verdict() == Verdict::Fail;
    if (has_failed && run.setup.system.is_executable() &&
        (event || second.record.verdict() != Verdict::Fail))
        return doubt_failure(run.setup, second.record, &record);
    std::optional<Finding> finding;
    if (event || encode_record(record) != encode_record(second.record)) {
        finding = not_the_same(run, record, second.record, event);
    } else if (time_of_new_process) {
        finding = compare_with_new_process(run, stop.event, digests, *time_of_new_process);
    }
    if (finding && !owes_repetition(run.setup.system)) finding->kind = Finding::Kind::Doubt;
    if (!finding || (finding->verdict() != Verdict::Fail && has_failed)) return;
    record.findings.insert(record.findings.begin(), *std::move(finding));
}

// A library may keep globals from run to run, and so repeat its failure only in a new process.
bool repeats_in_this_process(const OneRun& run, const OneRunOptions& options,
                             const RunRecord& record) {
    if (run.setup.system.empty() || run.setup.system.is_executable() ||
        record.verdict() != Verdict::Fail)
        return true;
    const StopAt stop{.event = options.last_event, .describe = {}};
    return run.engine.run(run.setup, run.seed, {}, stop).record.digest == record.digest;
}

// For a run that has come to its end, and has not passed.
void explain_and_write(const OneRun& run, const OneRunOptions& options, MadeRun* made) {
    const auto keep = [made](std::optional<std::string> problem) {
        if (problem) made->problems.push_back(*std::move(problem));
    };
    if (!options.event_digests_file.empty()) {
        std::error_code
            error;  // if the folder cannot be created, writing the file reports an error
        std::filesystem::create_directories(
            std::filesystem::path(options.event_digests_file).parent_path(), error);
        keep(write_event_digests(options.event_digests_file,
                                 {.seed = run.seed, .digests = made->event_digests}));
    }
    if (options.tells_story && !repeats_in_this_process(run, options, made->record)) return;
    if (options.tells_story) add_story(run, &made->record);
    if (options.write_page) keep(options.write_page(run, made->record));
}

}  // namespace

MadeRun make_run(const OneRun& run, const OneRunOptions& options, const RunListener& listener,
                 bool twice) {
    MadeRun made;
    NumberedNarrator narrator(options.narrate.value_or(TraceFilter()), listener.narrated,
                              options.narration_width);
    Outline outline;
    std::optional<LineTeller> teller;
    TraceSink* sink = nullptr;
    if (options.narrate) {
        sink = &narrator;
    } else if (options.outlines) {
        sink = &outline;
    } else if (options.tells_from != UINT64_MAX && listener.progress != nullptr) {
        sink = &teller.emplace(options.tells_from, &listener.progress->events, listener.told);
    }
    // The story comes from another run, which must be the same.
    const bool repeats_failure =
        options.tells_story && (runs_application(run.setup) || run.setup.system.is_executable());
    const bool keeps_digests = options.keeps_event_digests || !options.event_digests_file.empty() ||
                               twice || repeats_failure;
    const StopAt stop{
        .event = options.last_event, .describe = options.describe, .progress = listener.progress};
    StoppedRun first = run_watched(run,
                                   {.trace = sink,
                                    .event_digests = keeps_digests ? &made.event_digests : nullptr,
                                    .on_finding = listener.found,
                                    .figures = options.takes_figures ? &made.figures : nullptr,
                                    .judges_history_so_far = options.judges_history_so_far},
                                   stop);
    if (sink == &outline)
        listener.narrated(first.record.events, outline.text(options.narration_width));
    made.record = std::move(first.record);
    made.states = std::move(first.states);
    if (first.out_of_time) {
        add_time_out(run.setup, made.record, "the run", first, &made.record);
    } else if (options.judges_history_so_far) {
        return made;
    } else if (twice || (repeats_failure && made.record.verdict() == Verdict::Fail)) {
        compare_with_second(run, stop, made.record, made.event_digests,
                            options.time_of_new_process);
    }
    if (made.record.verdict() != Verdict::Pass && has_digest(made.record)) {
        if (listener.judged) listener.judged(made.record);
        explain_and_write(run, options, &made);
    }
    if (!options.keeps_event_digests) made.event_digests.clear();
    return made;
}

bool owes_repetition(const SystemSetup& system) {
    return !system.is_executable() && system.exports.own_clocks;
}

void doubt_failure(const Setup& setup, const RunRecord& again, RunRecord* record) {
    const auto end_of_run = [](const RunRecord& run) {
        const Finding* finding = main_finding(run);
        if (finding == nullptr) return fmt::format("it passed, with {} events", run.events);
        return fmt::format("{} at event {}: {}", finding->oracle, finding->event,
                           first_line_of(finding->message));
    };
    record->findings = {limit_finding(
        RunEnd::Stopped,
        fmt::format(
            "the run has failed, but the same seed does not repeat it{}\nonce:  {}\nagain: {}",
            question_about_difference(setup), end_of_run(*record), end_of_run(again)))};
    record->story.clear();
    record->timeline.reset();
    record->digest = 0;
}

void add_story(const OneRun& run, RunRecord* record) {
    const Finding* finding = main_finding(*record);
    if (finding == nullptr || finding->verdict() != Verdict::Fail) return;
    record->story = run.engine.story(run.setup, run.seed, *finding);
}

std::string words_of_event(uint64_t event, std::string narration) {
    if (narration.empty()) return fmt::format("event {} does not exist or has no words", event);
    narration.pop_back();
    return narration;
}

}  // namespace wavetank
