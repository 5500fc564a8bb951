// One run, as a worker makes it: optionally with a trace, with the digest after each event, or
// repeated to check that it is deterministic.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/result.h"
#include "scenarios/run/engine.h"
#include "scenarios/run/worker_process.h"

namespace wavetank {

struct OneRun {
    const Engine& engine;
    const Setup& setup;
    uint64_t seed = 0;
};

struct OneRunOptions {
    std::string trace_file;          // empty: no trace
    std::string event_digests_file;  // written if the run does not pass; empty: never
    bool check_determinism = false;  // run twice
    LiveReport report;               // of the first run only
};

// If the trace cannot be written, the record has a finding of this name that passes: a worker has
// no other way to tell its parent.
inline constexpr const char* kTraceNotWritten = "trace not written";

// If another report cannot be written, this prints an error to standard error. The run is still
// valid.
RunRecord make_run(const OneRun& run, const OneRunOptions& options);

// Tells how the failure of this run came about.
void add_story(const OneRun& run, RunRecord* record);

// Describes the events with this number, one on each line; "no such event" if the run ends earlier.
std::string event_in_words(const OneRun& run, uint64_t event);

}  // namespace wavetank
