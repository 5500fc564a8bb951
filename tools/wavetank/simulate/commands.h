// The commands of this folder.
#pragma once

#include <vector>

#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

extern const Subcommand kRunCommand;  // runs scenarios with many seeds, in several processes
extern const Subcommand kMeasureRunsCommand;  // the figures of runs, over a grid of settings
extern const Subcommand kReplayCommand;       // repeats one run in this process
extern const Subcommand kShrinkCommand;   // finds the smallest scenario that fails in the same way
extern const Subcommand kExplainCommand;  // writes the page of a run, for a browser
extern const Subcommand kHuntCommand;     // searches for a time, and keeps what it finds
extern const Subcommand kNewCommand;      // writes a first scenario, or a small Raft
extern const Subcommand kListScenariosCommand;  // scenarios with their stories
extern const Subcommand kDiffCommand;           // the first event at which two builds differ
extern const Subcommand kBisectCommand;         // the first commit with which a run fails
extern const Subcommand kCheckCommand;          // parses scenarios and explains them
extern const Subcommand
    kCheckHistoryCommand;  // checks a history that clients of any system recorded

inline std::vector<const Subcommand*> simulation_commands() {
    return {&kRunCommand,   &kReplayCommand,        &kExplainCommand,      &kShrinkCommand,
            &kHuntCommand,  &kMeasureRunsCommand,   &kDiffCommand,         &kBisectCommand,
            &kCheckCommand, &kListScenariosCommand, &kCheckHistoryCommand, &kNewCommand};
}

}  // namespace wavetank
