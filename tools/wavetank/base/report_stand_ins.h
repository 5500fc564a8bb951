// A report always describes the last command that named it. Until that command has a result, a
// stand-in with the verdict UNKNOWN takes the report's place. So after wrong usage or SIGKILL, no
// CI system finds an earlier PASS, or an empty file.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tools/wavetank/base/option.h"

namespace wavetank {

// For a command that now begins its work: checks that it can write all reports that the arguments
// name, creates their folders, and says in each that the command has not finished. `folder` has its
// failures so far, or is empty. Returns an error message, or nothing on success.
std::optional<std::string> begin_reports(const Arguments& given, const std::string& folder);

// These two take the words of the command, because those may not be valid arguments. Then a word
// may name a file by mistake, so they replace only reports of Wavetank, and no input.
// Before the command: replaces the reports of earlier commands. A table of `measure` or `bench`
// stays until begin_reports, because it may be a baseline. By then run_with_json has a copy.
void replace_earlier_reports(const Subcommand& command, const std::vector<std::string>& words);
// After the command: adds its exit code to the stand-ins that are left.
void end_stand_ins(const Subcommand& command, const std::vector<std::string>& words, int code);

// Whether this JSON file is missing, empty or a stand-in.
bool has_no_result(const std::string& path);
// Whether it has runs that its command has made. That is not so for the result of --merge.
bool has_own_runs(const std::string& path);

}  // namespace wavetank
