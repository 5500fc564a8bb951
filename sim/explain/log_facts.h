// What a picture of a run says about the logs. It is worked out here, once, so that the page only
// draws it.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/explain/recording.h"

namespace wavetank {

// The same has happened to the entries `first` to `last` of `term` at one server.
struct LogChange {
    enum class Kind : uint8_t { StartsWith, Appends, Gets, Compacts, Removes, Replaces, Commits };
    Kind kind;
    uint32_t mark = 0;
    ServerId server;
    LogIndex first;
    LogIndex last;
    Term term;
};
// In the order of time. Changes in a gap of the recording are missing.
std::vector<LogChange> log_changes(const Recording& recording);

// Where logs differ: the entries `first` to `last` have the term `own` at `server`, and `chosen` at
// others. If one side has committed them before the finding, the first such side is `chosen`.
struct Dispute {
    ServerId server;
    LogIndex index;  // the entry that the story follows
    LogIndex first;
    LogIndex last;
    Term own;     // zero: the finding is not about entries, or all logs agree
    Term chosen;  // then the term that the finding is about
    std::vector<Recording::Chosen> commits;  // the first commits around `first`, if logs differ
    std::vector<Recording::Entry> commands;  // of clients, on both sides
    uint64_t lost = 0;  // of these: acknowledged, but `server` has committed others instead
};
Dispute dispute_of(const Recording& recording, const Finding& finding);

}  // namespace wavetank
