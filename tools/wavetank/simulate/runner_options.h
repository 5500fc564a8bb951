// The options that all commands with runs have in common, and the Runner that they make: --jobs,
// --timeout, --check-determinism, and --system, --exec and --upgrade for the servers of a shared
// library (core/system/wavetank_system.h) or an executable.
#pragma once

#include <functional>
#include <string>

#include "tools/runner/runner.h"
#include "tools/runner/shrink/trials.h"
#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

// Runs a command with its runner. It must use the runner's engine, which has the servers of
// --system. If the application breaks its contract, this prints the verdict instead.
using CommandFunction =
    std::function<Result<int>(const Program& program, const Arguments& arguments, Runner& runner)>;
Result<int> run_with_runner(const Program& program, const Arguments& arguments,
                            const CommandFunction& command);
// The same with --json (run_with_json). The file is also written if the command does not start.
using CommandWithJson = Result<int> (*)(const Program& program, const Arguments& arguments,
                                        Runner& runner, std::string* json);
Result<int> run_with_runner_and_json(const Program& program, const Arguments& arguments,
                                     CommandWithJson command);
// Like run_with_runner, for commands that only show a run, also one of an application that breaks
// its contract. Without --timeout they wait for as long as its events advance.
Result<int> show_with_runner(const Program& program, const Arguments& arguments,
                             const CommandFunction& command);

// The limits of a search whose progress is shown, with what Ctrl-C does.
TrialLimits shown_trials(const Program& program, Duration budget = TrialLimits().budget,
                         const char* interruption = "keeps the best result");

}  // namespace wavetank
