// Which folders `run --out` has after a session. An older folder may be the only trace of a rare
// failure, so it is never removed. It is moved if its name is needed for another cause, and with
// --keep also so that it does not look like a failure of this session.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "reports/session.h"

namespace wavetank {

// Scenario and seed of the `count` shortest runs of each cause.
std::set<std::pair<std::string, uint64_t>> failures_to_keep(const Session& session, uint64_t count);

// True if an earlier session has written this folder: records are written last.
bool has_record(const std::string& folder);

struct EarlierFolders {
    std::set<std::string> unchanged;  // their runs have ended in the same way again
    std::string notes;                // lines for the user
    std::optional<std::string> problem;
};
// Moves the folders that show no failure of this session. Other commands may use the same `--out`,
// so this is only done if `is_own` says that the session has taken the place of that run.
// `scenario_text` returns what the folder of one of the session's runs will hold as its scenario.
EarlierFolders put_aside_earlier(const Session& session,
                                 const std::function<bool(const RunRecord&)>& is_own,
                                 const std::function<std::string(const RunRecord&)>& scenario_text);

// Removes the page and the event digests, which an earlier run of the same seed may have left.
void remove_files_of_run(const std::string& folder);
// If the disk is full, removes these files of all the session's runs, and returns true. They are
// large, and can be made again from the small ones.
bool make_room(const Session& session);

// The failures so far, for a session that is killed before it can write its folders. They are in
// DIR/unfinished, so they have no effect on which folders this or another session keeps or moves.
class UnfinishedFailures {
 public:
    // Where to write this run. Empty if its cause has `keep` folders, or DIR cannot be written.
    std::string next_folder(const Session& session, const RunRecord& record, uint64_t keep);
    // Removes those of this session only.
    void remove();

 private:
    std::string directory_;  // made at the first failure; it has a number if the name is taken
    std::map<std::pair<Verdict, std::string>, uint64_t> runs_by_cause_;
};

// A line that says where the folders and the first page are; empty if all runs have passed.
std::string note_on_folders(const Session& session);

}  // namespace wavetank
