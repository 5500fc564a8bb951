// The formats in which one run can be written: a page of our own, and files for tools that many
// engineers know. All of them show the same recording, so a new format is a function and a row in
// the table of formats.cc.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "reports/session.h"
#include "sim/explain/recording.h"
#include "sim/explain/story.h"
#include "sim/record/history.h"

namespace wavetank {

// One run, up to its main finding.
struct RecordedRun {
    const Session& session;
    const RunEntry& entry;
    const Recording& recording;
    const std::vector<StoryStep>& story;
    const std::vector<Operation>& history;  // what the clients saw; empty without oracles
};

struct Format {
    const char* name;  // as given on the command line
    const char* file;  // the default name
    const char* use;   // what to do with the file; the sentence begins with its name
    std::string (*write)(const RecordedRun& run);
    bool shows_clients = false;  // `history` is needed
    // Needs a run of the key-value store with oracles; others have no such history.
    bool is_history = false;
};

// The first one is the page.
std::span<const Format> formats();
// Null if there is no such format.
const Format* find_format(std::string_view name);

// The Trace Event Format of Chromium, which Perfetto reads, too: a track for each server with its
// roles, terms, pauses and events, an arrow for each message that arrived, and a track for each
// client with its operations.
std::string perfetto_of(const RecordedRun& run);

// A log with vector clocks. Its first line is the regular expression that ShiViz needs, and the
// second, which is empty, would separate several runs. A long run is shortened to its deciding
// events and the last ones. The vector clocks count only events in the log.
std::string shiviz_of(const RecordedRun& run);

// Markdown for an issue: the result, a sequence diagram of the deciding events, and the command
// that repeats the run.
std::string mermaid_of(const RecordedRun& run);

}  // namespace wavetank
