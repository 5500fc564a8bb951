// Finds out what happened in a run: where its process died, and a file that shows the run, as a
// page for a browser or in a format of another tool.
#pragma once

#include <optional>
#include <string>
#include <variant>

#include "reports/export/formats.h"
#include "reports/session.h"
#include "scenarios/run/one_run.h"
#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

// `entry` has the record of this run. Makes the run again to record it, up to its main finding.
// Returns an error message, or nothing on success.
std::optional<std::string> write_run(const std::string& path, const Format& format,
                                     const OneRun& run, const Session& session,
                                     const RunEntry& entry);
// The same, but a library under test runs in a process of its own. `signal`: see in_own_process.
std::optional<std::string> write_run_apart(const std::string& path, const Format& format,
                                           const OneRun& run, const Session& session,
                                           const RunEntry& entry, int* signal = nullptr);

// The record of this run with its story. The run is made in worker processes, because it may end
// its process; see with_place_of_death. The error is a signal that ended this.
struct Interrupted {
    int signal = 0;
};
std::variant<RunRecord, Interrupted> explained_run(const Program& program, const OneRun& run);

// Adds to the record of a run that has ended its process, or that took too long: when this was,
// which server was next, and the story. Changes nothing if the last event is not known.
RunRecord with_place_of_death(const OneRun& run, RunRecord record);

// The servers of a library may end any process in which they run. So commands that make such a run
// in this process first ask where it must stop. Returns the record of a run that ends its process
// before it has made `last_event`; nothing if it does not, or if the servers are our own.
std::variant<std::optional<RunRecord>, Interrupted> death_of(const Program& program,
                                                             const OneRun& run,
                                                             uint64_t last_event = UINT64_MAX);

}  // namespace wavetank
