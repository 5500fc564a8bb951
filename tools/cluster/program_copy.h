// How this program gets to another host: its bytes, and the script that the host's `sh` reads from
// its standard input. The script installs the program unless the host has it, and becomes its agent
// (host_agent.h). Otherwise it ends, with the reason on its standard error.
//
// Copies are kept in DATA/wavetank-programs-UID/HASH. A new one removes those that were not used
// for a week.
#pragma once

#include <string>

#include "core/base/result.h"

namespace wavetank {

// The lines of the script: it runs; it reads ProgramCopy::bytes next.
inline constexpr const char* kShellLine = "wavetank: shell";
inline constexpr const char* kWantsProgramLine = "wavetank: send the program";

struct ProgramCopy {
    std::string name;
    std::string bytes;  // without symbols and debug information, which are most of the file
    std::string hash;
    std::string sha256 = {};  // as `sha256sum` prints it

    static Result<ProgramCopy> of_this_process();
    // `cluster` is the cluster's folder on the host; it may be relative to the home folder.
    std::string script(const std::string& cluster) const;
};

}  // namespace wavetank
