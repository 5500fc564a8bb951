// The recorder takes the place of the oracles. Clients keep a history only for the oracles, so it
// comes from another run.
#include "tools/runner/explain.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <deque>
#include <map>
#include <set>

#include "core/base/output_file.h"
#include "core/base/text.h"
#include "reports/causes.h"
#include "reports/stored/failure_folder.h"
#include "reports/stored/record_format.h"
#include "scenarios/language/warnings.h"
#include "sim/explain/passing_story.h"
#include "sim/explain/shown_steps.h"
#include "sim/explain/story.h"
#include "sim/record/oracles.h"
#include "sim/record/run_end.h"
#include "worker.pb.h"

namespace wavetank {
namespace {

// The last events of a long run, and those of its story; a page then has about a megabyte.
constexpr uint64_t kEventsKept = 50'000;
// A run with a trace takes less than this many times as long.
constexpr int64_t kTraceSlowdown = 20;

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

// A record that came from a worker lacks the input, the clients and the commands that its main
// finding names. The same run finds them again.
Finding with_whole_subject(const OneRun& run, const RunRecord& record) {
    Finding finding = *main_finding(record);
    if (finding.subject.input != 0 || finding.event == 0 || !has_digest(record)) return finding;
    const RunRecord again = run.engine.run(run.setup, run.seed, {}, {.describe = {}}).record;
    const Finding* same = main_finding(again);
    if (same != nullptr && same->event == finding.event) finding.subject = same->subject;
    return finding;
}

void locate_death(const OneRun& run, Finding* death) {
    const StoppedRun before =
        run.engine.run(run.setup, run.seed, RunOptions(), {.event = death->event, .describe = {}});
    death->at = before.record.ended;
    if (!before.next) return;
    const bool hangs = death->oracle == kHangRule;
    death->subject.add(before.next);
    if (death->oracle == kTesterRule) return;  // its words name the server
    death->facts.push_back(
        {.who = fmt::format("server {}", before.next.value()),
         .what = hangs ? "was busy with the next event" : "crashes in the next event",
         .event = death->event});
}

// The last inputs that a server began to handle in the event of the death, and then what it did.
// If it has crashed and started again in that event, what the crash has lost comes first.
std::vector<ToldLine> last_lines(Runner& runner, const OneRun& run, const Finding& death,
                                 Duration time_to_get_there) {
    constexpr std::size_t kEachMax = 3;
    std::deque<ToldLine> inputs;
    std::deque<ToldLine> results;
    std::map<ServerId, ToldLine> losses;
    const auto keep = [&](const ToldLine& told) {
        if (told.line.topic == TraceTopic::CrashLoss) {
            losses.insert_or_assign(told.line.server, told);
            return;
        }
        if (told.is_input) {
            results.clear();
            if (!inputs.empty() && inputs.back().line.server != told.line.server) inputs.clear();
        }
        std::deque<ToldLine>& lines = told.is_input ? inputs : results;
        if (told.line.kind != TraceKind::Lost) lines.push_back(told);
        if (lines.size() > kEachMax) lines.pop_front();
    };
    RunDisplay display{.told = keep};
    if (death.oracle == kHangRule) display.time = time_to_get_there * kTraceSlowdown + seconds(1);
    // The first starts of the servers belong to no event.
    const uint64_t from = death.event == 0 ? 0 : death.event + 1;
    const RunOutcome again =
        runner.run(run, {.last_event = death.event + 1, .tells_from = from}, display);
    if (has_digest(again.record)) return {};  // it died in the checks at the end
    const auto loss = losses.find(inputs.empty() ? ServerId() : inputs.back().line.server);
    if (loss != losses.end()) {
        inputs.push_front(loss->second);
        // A story that is too long would lose its first line.
        while (results.size() > 1) results.pop_front();
    }
    inputs.insert(inputs.end(), results.begin(), results.end());
    return {inputs.begin(), inputs.end()};
}

Fact fact_of(const ToldLine& told, uint64_t event) {
    const TraceEvent& line = told.line;
    Fact fact{.who = line.server ? fmt::format("server {}", line.server.value()) : "cluster",
              .what = line.topic == TraceTopic::Log ? "logs \"" + line.words + "\"" : line.words,
              .event = line.number == 0 ? 0 : event};
    for (const ServerId server : {line.server, line.peer}) {
        if (server) fact.subject.add(server);
    }
    return fact;
}

struct ExplainedDeath {
    RunRecord record;
    std::vector<ToldLine> lines = {};
};

ExplainedDeath explained_death(Runner& runner, const OneRun& run, RunRecord record) {
    const Finding* death = death_in(record);
    if (death == nullptr || !death->facts.empty()) return {std::move(record)};
    const auto place = static_cast<std::size_t>(death - record.findings.data());
    const bool is_main = death == main_finding(record);
    const uint64_t last_whole = death->event;
    const auto began = std::chrono::steady_clock::now();
    if (last_whole > 0) {
        record = amended(runner, std::move(record),
                         [&](RunRecord* changed) { locate_death(run, &changed->findings[place]); });
    }
    const Duration took{std::chrono::nanoseconds(std::chrono::steady_clock::now() - began).count()};
    std::vector<ToldLine> lines = last_lines(runner, run, record.findings[place], took);
    std::vector<Fact> facts;
    for (const ToldLine& told : lines) facts.push_back(fact_of(told, last_whole + 1));
    for (const Fact& fact : is_main ? facts : std::vector<Fact>()) {
        record.findings[place].facts.push_back(fact);
        record.findings[place].subject.add(fact.subject);
    }
    // The story of a finding in the deadly event would end its process, too. So it stops before.
    const auto tell = [&](RunRecord* changed) {
        Finding finding = *main_finding(*changed);
        if (finding.event > last_whole) finding.subject.input = Subject::kLaterInput;
        finding.event = std::min(finding.event, last_whole);
        changed->story = run.engine.story(run.setup, run.seed, finding);
    };
    if (last_whole > 0) record = amended(runner, std::move(record), tell);
    if (!is_main) record.story.insert(record.story.end(), facts.begin(), facts.end());
    return {std::move(record), std::move(lines)};
}

}  // namespace

std::optional<std::string> write_run(Runner& runner, const std::string& path, const Format& format,
                                     const OneRun& run, const Session& session,
                                     const RunEntry& entry) {
    const auto written = runner.isolated<worker::WrittenFile>([&] {
        worker::WrittenFile file;
        RunEntry whole = entry;
        if (const Finding* finding = main_finding(entry.record)) {
            whole.record
                .findings[static_cast<std::size_t>(finding - entry.record.findings.data())] =
                with_whole_subject(run, entry.record);
        }
        file.set_problem(write_run_here(path, format, run, session, whole).value_or(""));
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
    if (finding != nullptr && kind_of(finding->oracle) == RuleKind::Expectation)
        story.insert(finding->event);
    const bool shows_steps = finding == nullptr && &format == &formats().front();
    StepRecorder recorder(shows_steps, end > kEventsKept ? end - kEventsKept : 1, std::move(story));
    if (finding != nullptr) recorder.expect(*finding);
    recorder.expect(ShownFacts::of(run.setup.system.can()));
    Setup unjudged = run.setup;
    unjudged.oracles = false;
    run.engine.run(unjudged, run.seed, {.trace = &recorder, .observer = &recorder},
                   {.event = end, .describe = {}});
    std::vector<StoryStep> steps;
    if (!shows_steps) steps = steps_of(recorder.all(), finding, runs_application(run.setup));
    for (const StoryStep& step : steps)
        recorder.mark_step(step.fact.event, step.places[0].server, step.fact.what);
    if (finding != nullptr) {
        const StoryStep last = step_of(*finding);
        recorder.mark_finding(finding->event, last.places[0].server, last.fact.what);
    }
    Recording recording = recorder.take();
    if (finding != nullptr) recording.warnings = setup_warnings(run.setup);
    if (shows_steps) steps = recorder.passing_story(recording);
    std::vector<Operation> history;
    if (format.shows_clients) {
        history = run.engine
                      .run(run.setup, run.seed, {},
                           {.event = has_digest(entry.record) ? UINT64_MAX : end,
                            .describe = {},
                            .keep_history = true})
                      .history;
    }
    return write_whole(path, format.write({session, entry, recording, steps, history}));
}

MadeRun run_to_death(Runner& runner, const OneRun& run, const OneRunOptions& options,
                     const RunDisplay& display) {
    MadeRun made = runner.run(run, options, display);
    ExplainedDeath explained = explained_death(runner, run, std::move(made.record));
    made.record = std::move(explained.record);
    // A step of our own core is narrated when it is over, which this one never is.
    if (options.narrate && display.narrated && !explained.lines.empty()) {
        const ToldLine& last = explained.lines.back();
        if (last.is_input && options.narrate->passes(last.line)) {
            display.narrated(last.line.number,
                             narration_line(last.line, options.narration_width) + "\n");
        }
    }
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

RunRecord with_proved_faults(Runner& runner, const OneRun& run, RunRecord record,
                             const ProvedFaults& proved) {
    const Finding* finding = main_finding(record);
    if (finding == nullptr || (proved.needed.empty() && !proved.others_are_needless)) return record;
    const auto place = static_cast<std::size_t>(finding - record.findings.data());
    const uint64_t last = last_event_to_show(record);
    record.findings[place].proved = proved;
    record = amended(runner, std::move(record), [&](RunRecord* changed) {
        Finding told = with_whole_subject(run, *changed);
        if (told.event > last) told.subject.input = Subject::kLaterInput;
        told.event = std::min(told.event, last);
        std::vector<Fact> story = run.engine.story(run.setup, run.seed, told);
        // The lines of a deadly event come from another run, unless the finding has them.
        std::erase_if(changed->story, [&](const Fact& fact) {
            return fact.event <= last || ends_process(told.oracle);
        });
        changed->story.insert(changed->story.begin(), story.begin(), story.end());
    });
    record.findings[place].proved = proved;
    return record;
}

uint64_t last_event_until(Runner& runner, const OneRun& run, Instant time) {
    const auto sent = runner.isolated<worker::LastEvent>([&] {
        const StoppedRun stopped =
            run.engine.run(run.setup, run.seed, {}, {.describe = {}, .time = time});
        worker::LastEvent last;
        last.set_event(stopped.reached_time ? stopped.record.events : UINT64_MAX);
        return last;
    });
    const auto* last = std::get_if<worker::LastEvent>(&sent);
    return last != nullptr ? last->event() : UINT64_MAX;
}

RunRecord with_place_of_death(Runner& runner, const OneRun& run, RunRecord record) {
    return explained_death(runner, run, std::move(record)).record;
}

}  // namespace wavetank
