// Replay: runs real servers again from their recordings, in this process, and returns a record as a
// simulation does. Like that, it ends with its first finding, and gives the same events each time.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "core/application/machine.h"
#include "sim/record/run_record.h"
#include "sim/record/trace.h"

namespace wavetank {

class Observer;
struct Recordings;

class Replay {
 public:
    struct Setup {
        MakeMachine machine = nullptr;
        // Of this program, as in RecordedStart. A recording of another build may differ, so that is
        // no failure. Empty: all recordings count as those of this build.
        std::string build = {};
        // As in RunOptions.
        TraceSink* trace = nullptr;
        Observer* observer = nullptr;
        std::function<void(const Finding&)> on_finding = nullptr;
    };
    // `recordings` must outlive the replay.
    Replay(const Recordings& recordings, Setup setup);
    ~Replay();
    Replay(const Replay&) = delete;
    Replay& operator=(const Replay&) = delete;

    bool over() const;
    // Handles one event. Requires that the run is not over.
    void step();
    uint64_t events() const;
    uint64_t digest() const;  // of the events so far
    // Call this once. If the run is not over, the checks at its end are left out.
    RunRecord finish();

    // These are as in Simulation.
    std::string describe(ServerId server) const;
    ServerId server_of_next_event() const;
    Instant time_of_next_event() const;

 private:
    class Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace wavetank
