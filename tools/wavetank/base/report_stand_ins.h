// A report always describes the last command that named it. Until that command has a result, a
// stand-in with the verdict UNKNOWN takes the report's place. So after wrong usage or SIGKILL, no
// CI system finds an earlier PASS, or an empty file.
#pragma once

#include <string>
#include <vector>

#include "tools/wavetank/base/option.h"

namespace wavetank {

// Says in the file of this option that the command has not finished. `folder` has its failures so
// far, or is empty. Does nothing for a pipe or a device, which cannot take a report back.
void write_unfinished_report(const Option& option, const std::string& path,
                             const std::string& folder = "");

// These two take the words of the command, because those may not be valid arguments. Then a word
// may name a file by mistake, so they replace no file that has anything other than a report.
// Before the command: replaces the reports of earlier commands.
void replace_earlier_reports(const Subcommand& command, const std::vector<std::string>& words);
// After the command: adds its exit code to the stand-ins that are left.
void end_stand_ins(const Subcommand& command, const std::vector<std::string>& words, int code);

}  // namespace wavetank
