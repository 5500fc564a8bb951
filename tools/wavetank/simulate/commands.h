// The commands of this folder.
#pragma once

#include <vector>

#include "tools/wavetank/base/command_table.h"

namespace wavetank {

extern const CommandTable kRunCommand;  // runs scenarios with many seeds, in several processes
extern const CommandTable kMeasureRunsCommand;  // the figures of runs, over a grid of settings
extern const CommandTable kReplayCommand;       // repeats one run in this process
extern const CommandTable kShrinkCommand;  // finds the smallest scenario that fails in the same way
extern const CommandTable kExplainCommand;        // writes the page of a run, for a browser
extern const CommandTable kHuntCommand;           // searches for a time, and keeps what it finds
extern const CommandTable kNewCommand;            // writes a first scenario, or a small Raft
extern const CommandTable kListScenariosCommand;  // scenarios with their stories
extern const CommandTable kDiffCommand;           // the first event at which two builds differ
extern const CommandTable kBisectCommand;         // the first commit with which a run fails
extern const CommandTable kCheckCommand;          // parses scenarios and explains them
extern const CommandTable
    kCheckHistoryCommand;  // checks a history that clients of any system recorded

inline std::vector<const Subcommand*> simulation_commands() {
    return {subcommand_of<kRunCommand>(),          subcommand_of<kReplayCommand>(),
            subcommand_of<kExplainCommand>(),      subcommand_of<kShrinkCommand>(),
            subcommand_of<kHuntCommand>(),         subcommand_of<kMeasureRunsCommand>(),
            subcommand_of<kDiffCommand>(),         subcommand_of<kBisectCommand>(),
            subcommand_of<kCheckCommand>(),        subcommand_of<kListScenariosCommand>(),
            subcommand_of<kCheckHistoryCommand>(), subcommand_of<kNewCommand>()};
}

}  // namespace wavetank
