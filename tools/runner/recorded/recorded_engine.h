// An engine whose only run is the replay of some recordings. So they get all that the runner has
// for a seed: workers, narration, the story, the place of a crash, and the page.
#pragma once

#include <string>
#include <vector>

#include "reports/session.h"
#include "sim/replay/recordings.h"
#include "tools/runner/runner.h"
#include "tools/runner/simulation_engine.h"

namespace wavetank {

class RecordedEngine final : public SimulationEngine {
 public:
    // Uses the machine and the build of `options`. An error if the folders cannot be replayed.
    static Result<RecordedEngine> open(const std::vector<std::string>& folders,
                                       const RunnerOptions& options);

    // Its run, for a Runner. It points to this engine.
    OneRun the_run() const { return {*this, setup_, 0}; }
    std::vector<ServerId> servers() const { return recordings_.servers(); }
    // Writes the page of the session's run, for its owner only. Returns an error message.
    std::optional<std::string> write_page(Runner& runner, const std::string& path,
                                          const Session& session) const;

    StoppedRun run(const Setup& setup, uint64_t seed, const RunOptions& options,
                   const StopAt& stop) const override;
    std::vector<Fact> story(const Setup& setup, uint64_t seed,
                            const Finding& finding) const override;

 private:
    RecordedEngine(Recordings recordings, MakeMachine machine, std::string build);

    Recordings recordings_;
    std::string build_;
    Setup setup_;
};

}  // namespace wavetank
