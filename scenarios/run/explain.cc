// The recorder takes the place of the oracles. Clients keep a history only for the oracles, so it
// comes from another run.
#include "scenarios/run/explain.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "core/base/text.h"
#include "reports/causes.h"
#include "reports/record_format.h"
#include "reports/reproduction.h"
#include "sim/explain/recording.h"
#include "sim/explain/shown_steps.h"
#include "sim/explain/story.h"
#include "worker.pb.h"

namespace wavetank {
namespace {

// The last events of a long run, and those of its story; a page then has about a megabyte.
constexpr uint64_t kEventsKept = 50'000;

// The event of the main finding. If the process dies in that event, it is the one before.
uint64_t last_event_to_show(const RunRecord& record) {
    const Finding* finding = main_finding(record);
    const uint64_t end = finding != nullptr && finding->event > 0 ? finding->event : record.events;
    const Finding* death = death_in(record);
    return death != nullptr && death->event > 0 ? std::min(end, death->event) : end;
}

// The record after a worker has changed it; the same record if that worker dies.
RunRecord amended(Runner& runner, RunRecord record, const std::function<void(RunRecord*)>& change) {
    const auto sent = runner.isolated<worker::RunResult>([&] {
        change(&record);
        worker::RunResult result;
        result.set_record(encode_record(record));
        return result;
    });
    const auto* result = std::get_if<worker::RunResult>(&sent);
    if (result == nullptr) return record;
    Result<RunRecord> changed = decode_record(result->record());
    return changed.ok() ? std::move(changed.value()) : std::move(record);
}

void locate_death(const OneRun& run, Finding* death) {
    const StoppedRun before =
        run.engine.run(run.setup, run.seed, RunOptions(), {.event = death->event, .describe = {}});
    death->at = before.record.ended;
    if (!before.next) return;
    const bool hangs = death->oracle == kHangOracle;
    death->subject.add(before.next);
    death->facts.push_back(
        {.who = fmt::format("server {}", before.next.value()),
         .what = hangs ? "was busy with the next event" : "crashes in the next event",
         .event = death->event});
}

}  // namespace

std::optional<std::string> write_run(Runner& runner, const std::string& path, const Format& format,
                                     const OneRun& run, const Session& session,
                                     const RunEntry& entry) {
    const auto written = runner.isolated<worker::WrittenFile>([&] {
        worker::WrittenFile file;
        file.set_problem(write_run_here(path, format, run, session, entry).value_or(""));
        return file;
    });
    if (const auto* end = std::get_if<ProcessEnd>(&written)) {
        return fmt::format("cannot write '{}': {}", path, finding_of(*end).message);
    }
    const std::string& problem = std::get<worker::WrittenFile>(written).problem();
    return problem.empty() ? std::nullopt : std::optional(problem);
}

std::optional<std::string> write_run_here(const std::string& path, const Format& format,
                                          const OneRun& run, const Session& session,
                                          const RunEntry& entry) {
    const Finding* finding = main_finding(entry.record);
    const uint64_t end = last_event_to_show(entry.record);
    std::set<uint64_t> story;
    for (const Fact& fact : entry.record.story) story.insert(fact.event);
    // A step may fail before the first event.
    if (finding != nullptr && finding->oracle == kTimelineOracle) story.insert(finding->event);
    Recorder recorder(end > kEventsKept ? end - kEventsKept : 1, std::move(story));
    Setup unjudged = run.setup;
    unjudged.oracles = false;
    run.engine.run(unjudged, run.seed, {.trace = &recorder, .observer = &recorder},
                   {.event = end, .describe = {}});
    if (finding != nullptr) {
        const StoryStep last = step_of(*finding);
        recorder.mark_finding(finding->event, last.places[0].server, last.fact.what);
    }
    const std::vector<StoryStep> steps = steps_of(recorder.all(), finding);
    std::vector<Operation> history;
    if (format.shows_clients) {
        history = run.engine
                      .run(run.setup, run.seed, {},
                           {.event = has_digest(entry.record) ? UINT64_MAX : end,
                            .describe = {},
                            .keep_history = true})
                      .history;
    }
    return write_file(path, format.write({session, entry, recorder.take(), steps, history}));
}

MadeRun run_to_death(Runner& runner, const OneRun& run, const OneRunOptions& options,
                     const RunDisplay& display) {
    MadeRun made = runner.run(run, options, display);
    made.record = with_place_of_death(runner, run, std::move(made.record));
    const Finding* death = death_in(made.record);
    const bool wants_more = options.keeps_event_digests || !options.describe.empty();
    if (death == nullptr || death->event == 0 || !wants_more) return made;
    MadeRun before = runner.run(run, {.last_event = death->event,
                                      .keeps_event_digests = options.keeps_event_digests,
                                      .describe = options.describe});
    made.states = std::move(before.states);
    made.event_digests = std::move(before.event_digests);
    return made;
}

RunRecord explained_run(Runner& runner, const OneRun& run) {
    return run_to_death(runner, run, {.tells_story = true}).record;
}

RunRecord with_place_of_death(Runner& runner, const OneRun& run, RunRecord record) {
    const Finding* death = death_in(record);
    if (death == nullptr || death->event == 0 || !death->facts.empty()) return record;
    const auto place = static_cast<std::size_t>(death - record.findings.data());
    // The story of a finding in the deadly event would end its process, too.
    const Finding* first = main_finding(record);
    const bool has_story = first != nullptr && first->event <= death->event;
    record = amended(runner, std::move(record),
                     [&](RunRecord* changed) { locate_death(run, &changed->findings[place]); });
    if (!has_story) return record;
    return amended(runner, std::move(record), [&](RunRecord* changed) { add_story(run, changed); });
}

}  // namespace wavetank
