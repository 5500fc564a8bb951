// What the simulator says about a cell of `wavetank bench`, with the times of a calibration.
#pragma once

#include <string>
#include <vector>

#include "core/base/result.h"
#include "reports/throughput/throughput.h"
#include "sim/setup/setup.h"

namespace wavetank {

class Engine;  // tools/runner/engine.h

class Predictor {
 public:
    struct Load {
        Duration delay;  // of each message between servers
        uint32_t reads_percent = 0;
        int64_t operations = 30'000;  // a run is long enough for about this many
    };
    // `settings`: those of a calibration, as for --set. `engine` must outlive the predictor. With a
    // delay, this measures the relay for a second.
    static Result<Predictor> make(const Engine& engine, const std::vector<std::string>& settings,
                                  const Load& load);

    // One run without oracles, in this process.
    ThroughputSample predict(const ThroughputCell& cell) const;
    // The times that it uses, in a line.
    std::string description() const;

 private:
    Predictor(const Engine& engine, Setup machine, const Load& load)
        : engine_(&engine), machine_(std::move(machine)), load_(load) {}
    Setup setup_for(const ThroughputCell& cell) const;

    const Engine* engine_;
    Setup machine_;
    Load load_;
};

}  // namespace wavetank
