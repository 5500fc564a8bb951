// A long recording takes long, so only a replay that hangs is stopped.
#include "tools/runner/recorded/replay_recordings.h"

#include "reports/recorded_session.h"
#include "tools/runner/explain.h"
#include "tools/runner/recorded/recorded_engine.h"

namespace wavetank {

Result<RunRecord> replay_recordings(const std::vector<std::string>& folders,
                                    const MakeMachine& machine, const RecordingsReplay& how) {
    const RunnerOptions options{.program = how.program,
                                .build = how.build,
                                .machine = machine,
                                .waits_for_slow_runs = true};
    const Result<RecordedEngine> engine = RecordedEngine::open(folders, options);
    if (!engine.ok()) return engine.error();
    Runner runner(engine.value(), options);
    const Session session = recorded_session(runner.new_session(), folders,
                                             explained_run(runner, engine.value().the_run()));
    RunRecord record = session.runs[0].record;
    if (record.verdict() == Verdict::Fail && !how.page.empty()) {
        if (const auto problem = engine.value().write_page(runner, how.page, session)) {
            record.checks.push_back({"the page of the failure", *problem});
        }
    }
    if (how.signal != nullptr) *how.signal = runner.signal();
    return record;
}

}  // namespace wavetank
