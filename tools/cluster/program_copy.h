// How this program gets to another host: its files, and the script that the host's `sh` reads from
// its standard input. The script installs the files that the host lacks, and becomes the program's
// agent (host_agent.h). Otherwise it ends, with the reason on its standard error.
//
// Copies are kept in DATA/wavetank-programs-UID/HASH. A new one removes those that were not used
// for a week.
#pragma once

#include <string>
#include <vector>

#include "core/base/result.h"

namespace wavetank {

// The first line of the script.
inline constexpr const char* kShellLine = "wavetank: shell";

struct ProgramFile {
    std::string name;
    std::string bytes;   // without symbols and debug information, which are most of the file
    std::string sha256;  // as `sha256sum` prints it

    // The script prints this line, and reads `bytes` next.
    std::string wanted_line() const { return "wavetank: send " + sha256; }
};

struct ProgramCopy {
    // The program, and then GCC's libraries, because those of a host may be too old for it.
    std::vector<ProgramFile> files;

    static Result<ProgramCopy> of_this_process();
    // `cluster` is the cluster's folder on the host; it may be relative to the home folder.
    std::string script(const std::string& cluster) const;
};

}  // namespace wavetank
