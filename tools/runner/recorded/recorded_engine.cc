// Of a Setup, only the application counts.
#include "tools/runner/recorded/recorded_engine.h"

#include <sys/stat.h>

#include <algorithm>
#include <utility>

#include "sim/explain/story.h"
#include "sim/replay/replay.h"
#include "tools/runner/explain.h"

namespace wavetank {
namespace {

// Returns false if the time is over before the replay is.
bool run_until(Replay& replay, const RunOptions& options, const StopAt& stop) {
    while (!replay.over() && replay.events() < stop.event &&
           replay.time_of_next_event() <= stop.time) {
        replay.step();
        if (options.events != nullptr) *options.events = replay.events();
        if (options.event_digests != nullptr) options.event_digests->push_back(replay.digest());
        if (stop.progress != nullptr && stop.progress->stop) return false;
    }
    return true;
}

}  // namespace

Result<RecordedEngine> RecordedEngine::open(const std::vector<std::string>& folders,
                                            const RunnerOptions& options) {
    const MakeMachine machine =
        options.machine != nullptr ? options.machine : make_machine<KvMachine>;
    Result<Recordings> recordings = find_recordings(folders, machine()->application_name());
    if (!recordings.ok()) return recordings.error();
    return RecordedEngine(std::move(recordings.value()), machine,
                          options.build.version.empty() ? "" : build_in_recordings(options.build));
}

RecordedEngine::RecordedEngine(Recordings recordings, MakeMachine machine, std::string build)
    : SimulationEngine(machine), recordings_(std::move(recordings)), build_(std::move(build)) {
    setup_.machine = machine;
    setup_.judged_by_log = !machine()->examples().empty();
}

StoppedRun RecordedEngine::run(const Setup& setup, uint64_t /*seed*/, const RunOptions& options,
                               const StopAt& stop) const {
    Replay replay(recordings_, {.machine = setup.machine,
                                .build = build_,
                                .trace = options.trace,
                                .observer = options.observer,
                                .on_finding = options.on_finding});
    StoppedRun out;
    out.out_of_time = !run_until(replay, options, stop);
    out.reached_time = !replay.over() && replay.time_of_next_event() > stop.time;
    if (stop.progress != nullptr) {
        stop.progress->events_made = replay.events();
        stop.progress->stage = out.out_of_time ? RunStage::Reports : RunStage::Checks;
    }
    for (const ServerId server : stop.describe) out.states.push_back(replay.describe(server));
    out.next = replay.server_of_next_event();
    out.record = replay.finish();
    return out;
}

std::vector<Fact> RecordedEngine::story(const Setup& setup, uint64_t seed,
                                        const Finding& finding) const {
    if (finding.event == 0) return {};
    Moments moments;
    run(setup, seed, {.trace = &moments, .observer = &moments},
        {.event = finding.event, .describe = {}});
    return rows_of(steps_of(moments.all(), &finding, runs_application(setup)));
}

std::optional<std::string> RecordedEngine::write_page(Runner& runner, const std::string& path,
                                                      const Session& session) const {
    const mode_t before = ::umask(S_IRWXG | S_IRWXO);
    auto problem = write_run(runner, path, formats().front(), the_run(), session, session.runs[0]);
    ::umask(before);
    return problem;
}

}  // namespace wavetank
