// The engine of `run --real`: it reads scenarios as the simulator does, and plays them on real
// servers. After a run their recordings are replayed under the safety oracles.
#pragma once

#include <string>
#include <vector>

#include "core/base/build_info.h"
#include "tools/runner/simulation_engine.h"

namespace wavetank {

class RealEngine final : public SimulationEngine {
 public:
    struct Places {
        std::vector<std::string> hosts;  // empty: this machine
        std::string work;                // an existing folder for the clusters
        std::string kept;                // see Engine::real_runs
    };
    // No scenario may plan more time than `timeout`.
    RealEngine(MakeMachine machine, const Places& places, Duration timeout, bool conformance,
               BuildInfo build);

    std::string real_runs() const override { return places_.kept; }
    Result<Setup> parse(std::string_view text, const std::string& file) const override;
    std::string need_of(const Setup& setup) const override;
    StoppedRun run(const Setup& setup, uint64_t seed, const RunOptions& options,
                   const StopAt& stop) const override;
    std::vector<Fact> story(const Setup&, uint64_t, const Finding&) const override { return {}; }

 private:
    const Places places_;
    const Duration timeout_;
    const BuildInfo build_;
};

}  // namespace wavetank
