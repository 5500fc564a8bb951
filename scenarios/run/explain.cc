// The recorder takes the place of the oracles. Clients keep a history only for the oracles, so it
// comes from another run.
#include "scenarios/run/explain.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "core/base/text.h"
#include "reports/causes.h"
#include "reports/reproduction.h"
#include "scenarios/reduce/trials.h"
#include "scenarios/run/worker_pool.h"
#include "sim/story/recording.h"
#include "sim/story/story.h"

namespace wavetank {
namespace {

// The last events of a long run, and those of its story; a page then has about a megabyte.
constexpr uint64_t kEventsKept = 50'000;

}  // namespace

std::optional<std::string> write_run_apart(const std::string& path, const Format& format,
                                           const OneRun& run, const Session& session,
                                           const RunEntry& entry, int* signal) {
    if (run.setup.system.empty()) return write_run(path, format, run, session, entry);
    const auto write = [&] {
        RunRecord record;
        const auto problem = write_run(path, format, run, session, entry);
        if (problem) record.findings.push_back({.message = *problem});
        return record;
    };
    const auto written = in_own_process(write, std::nullopt, signal);
    if (!written) return fmt::format("cannot write '{}': the library has crashed again", path);
    if (written->findings.empty()) return std::nullopt;
    return written->findings[0].message;
}

std::optional<std::string> write_run(const std::string& path, const Format& format,
                                     const OneRun& run, const Session& session,
                                     const RunEntry& entry) {
    const Finding* finding = main_finding(entry.record);
    const bool ends_early = finding != nullptr && finding->event > 0;
    const uint64_t end = ends_early ? finding->event : entry.record.events;
    std::set<uint64_t> story;
    for (const Fact& fact : entry.record.story) story.insert(fact.event);
    Recorder recorder(end > kEventsKept ? end - kEventsKept : 1, std::move(story));
    Setup unjudged = run.setup;
    unjudged.oracles = false;
    run.engine.run(unjudged, run.seed, {.trace = &recorder, .observer = &recorder},
                   {.event = end, .describe = {}});
    const std::vector<StoryStep> steps = steps_of(recorder.all(), finding);
    std::vector<Operation> history;
    if (format.shows_clients) {
        history = run.engine
                      .run(run.setup, run.seed, {},
                           {.event = died(entry.record) ? end : UINT64_MAX,
                            .describe = {},
                            .keep_history = true})
                      .history;
    }
    return write_file(path, format.write({session, entry, recorder.take(), steps, history}));
}

std::variant<RunRecord, Interrupted> explained_run(const Program& program, const OneRun& run) {
    Trials trials(program, {});
    const RunRecord record = trials.record_of(run.setup, run.seed);
    if (trials.signal() != 0) return Interrupted{trials.signal()};
    if (died(record)) return with_place_of_death(run, record);
    const auto make = [&] { return make_run(run, OneRunOptions()); };
    const bool apart = !run.setup.system.empty();  // the library may crash in another way, too
    return apart ? in_own_process(make).value_or(record) : make();
}

RunRecord with_place_of_death(const OneRun& run, RunRecord record) {
    const Finding* death = death_in(record);
    if (death == nullptr || death->event == 0) return record;
    const auto place = static_cast<std::size_t>(death - record.findings.data());
    const auto locate = [&] {
        Finding& finding = record.findings[place];
        const StoppedRun before = run.engine.run(run.setup, run.seed, RunOptions(),
                                                 {.event = finding.event, .describe = {}});
        finding.at = before.record.ended;
        if (before.next) {
            const bool hangs = finding.oracle == kHangOracle;
            finding.subject.add(before.next);
            finding.facts.push_back(
                {.who = fmt::format("server {}", before.next.value()),
                 .what = hangs ? "was busy with the next event" : "crashes in the next event",
                 .event = finding.event});
        }
        add_story(run, &record);
        return record;
    };
    return in_own_process(locate).value_or(record);
}

std::variant<std::optional<RunRecord>, Interrupted> death_of(const Program& program,
                                                             const OneRun& run,
                                                             uint64_t last_event) {
    if (run.setup.system.empty()) return std::nullopt;
    Trials trials(program, {});
    const RunRecord record = trials.record_of(run.setup, run.seed, last_event);
    if (trials.signal() != 0) return Interrupted{trials.signal()};
    if (!died(record)) return std::nullopt;
    return with_place_of_death(run, record);
}

}  // namespace wavetank
