// One run, as a worker makes it: optionally with a trace, with the digest after each event, or
// repeated to check that it is deterministic.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "reports/narration.h"
#include "tools/runner/engine.h"

namespace wavetank {

struct OneRun {
    const Engine& engine;
    const Setup& setup;
    uint64_t seed = 0;
};

// What the caller wants of a run besides its record.
struct OneRunOptions {
    bool lists_checks = true;  // also if the run passes
    uint64_t last_event = UINT64_MAX;
    bool tells_story = false;             // of a failure
    std::string event_digests_file = {};  // written if the run does not pass; empty: never
    bool keeps_event_digests = false;
    std::vector<ServerId> describe = {};  // the servers whose states are wanted at the end
    // At most one of these three. Narration and outline go to `narrated`.
    std::optional<TraceFilter> narrate = {};
    bool outlines = false;
    uint64_t tells_from = UINT64_MAX;  // the lines and inputs from this event on go to `told`
    std::size_t narration_width = 0;   // see Narrator
    // Called for a run that does not pass, in the process that has made it. Returns an error
    // message, or nothing on success.
    std::function<std::optional<std::string>(const OneRun&, const RunRecord&)> write_page = {};
    bool takes_figures = false;
    bool judges_history_so_far = false;  // see RunOptions; there is no story or repetition then
    // If set, a run that was the same twice is repeated in a new process, within this time.
    std::optional<Duration> time_of_new_process = {};
    std::optional<uint64_t> marked_event = {};  // see RunProgress
};

struct MadeRun {
    RunRecord record;
    std::vector<std::string> problems = {};  // with files; the record is still valid
    std::vector<std::string> states = {};
    std::vector<uint64_t> event_digests = {};
    FigureValues figures = {};
};

// Gets the text of an event, with a newline at its end.
using NarrationSink = std::function<void(uint64_t event, const std::string& text)>;

struct ToldLine {
    TraceEvent line;
    bool is_input = false;  // see TraceSink::on_input
};
using LineSink = std::function<void(const ToldLine&)>;

// What a run tells at once, because it may end its process. Each may be empty.
struct RunListener {
    std::function<void(const Finding&)> found = {};
    std::function<void(const RunRecord&)> judged = {};  // only story and files are missing
    NarrationSink narrated = {};
    RunProgress* progress = nullptr;
    LineSink told = {};
};

// Makes the run in this process, which it may end; commands use a Runner. `twice`: the run is
// repeated, and fails if it differs.
MadeRun make_run(const OneRun& run, const OneRunOptions& options, const RunListener& listener,
                 bool twice);

// False if Wavetank may fail to repeat a correct program: something can get past the seal of an
// executable, and a runtime that all servers share, as that of Go, keeps its globals between runs.
bool owes_repetition(const SystemSetup& system);

// Makes the verdict of a failed run unknown, because the same seed has ended as `again`. Its
// finding says what was seen. No story or page could be of this very run, so it has no digest.
void doubt_failure(const Setup& setup, const RunRecord& again, RunRecord* record);

// Tells how the failure of this run came about.
void add_story(const OneRun& run, RunRecord* record);

// The narration of one event, without its last newline, or the words that it has none.
std::string words_of_event(uint64_t event, std::string narration);

}  // namespace wavetank
