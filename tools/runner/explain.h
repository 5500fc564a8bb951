// Finds out what happened in a run: where its process died, and a file that shows the run, as a
// page for a browser or in a format of another tool.
#pragma once

#include <optional>
#include <string>

#include "reports/export/formats.h"
#include "reports/session.h"
#include "tools/runner/one_run.h"
#include "tools/runner/runner.h"

namespace wavetank {

// `entry` has the record of this run. Makes the run again in a worker to record it, up to its main
// finding. Returns an error message, or nothing on success.
std::optional<std::string> write_run(Runner& runner, const std::string& path, const Format& format,
                                     const OneRun& run, const Session& session,
                                     const RunEntry& entry);
// The same in this process, which must be a worker (OneRunOptions::write_page).
std::optional<std::string> write_run_here(const std::string& path, const Format& format,
                                          const OneRun& run, const Session& session,
                                          const RunEntry& entry);

// Like Runner::run, with the place of death. The states and the event digests of a run that dies
// are those after its last whole event.
MadeRun run_to_death(Runner& runner, const OneRun& run, const OneRunOptions& options,
                     const RunDisplay& display = {});
// The record of this run with its story, or with the place of its death.
RunRecord explained_run(Runner& runner, const OneRun& run);

// The same record, with a story that has these faults.
RunRecord with_proved_faults(Runner& runner, const OneRun& run, RunRecord record,
                             const ProvedFaults& proved);

// The last event at this time or before it; UINT64_MAX if the run ends earlier.
uint64_t last_event_until(Runner& runner, const OneRun& run, Instant time);

// Adds to the record of a run that crashed or hung: when this was, which server was next, its input
// and its last log lines, and the story. Changes nothing in other records, or if the last event is
// not known.
RunRecord with_place_of_death(Runner& runner, const OneRun& run, RunRecord record);

}  // namespace wavetank
