// Finds the scenario files for the files and folders given on a command line.
#pragma once

#include <string>
#include <vector>

#include "core/base/result.h"

namespace wavetank {

// True for the usual endings of Protobuf's text format, in any letter case, also before ".gz".
bool names_a_scenario(const std::string& file);

// Returns the scenario files for `paths`. A file is taken as given, whatever its name. So is
// "-", for standard input. For a folder, all *.textproto, *.txtpb, *.textpb and *.pbtxt files in it
// and in its subfolders are taken, also with .gz and through links, sorted by path. A file that is
// given twice is returned once, at its first position. An error if a path does not exist, if a
// folder contains no scenario, or if a link with the name of a scenario leads nowhere.
//
// A path that does not exist may be the name of a scenario or folder in the first of `libraries`
// that exists: "leader_crash", "elections/leader_crash" or "elections".
Result<std::vector<std::string>> find_scenarios(const std::vector<std::string>& paths,
                                                const std::vector<std::string>& libraries = {});

}  // namespace wavetank
