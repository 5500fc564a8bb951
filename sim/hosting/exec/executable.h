// A server as it is shipped, in the words of its user (docs/executables.md). These are the options
// --exec, --client and so on, or the block `executable` of a scenario.
#pragma once

#include <string>
#include <vector>

namespace wavetank {

struct Executable {
    std::string command = {};  // with placeholders; empty: the system is no executable
    std::string client = {};   // "PROTOCOL:PORT"; empty: the default
    std::string client_command = {};
    std::vector<std::string> http = {};     // "NAME=TEMPLATE"
    std::vector<std::string> status = {};   // patterns of log lines
    std::vector<std::string> folders = {};  // real ones, besides the current directory

    friend bool operator==(const Executable&, const Executable&) = default;
};

// Digests of what a run depends on besides its seed. Empty: not known.
struct RealInputs {
    std::string files = {};
    std::string processor = {};

    friend bool operator==(const RealInputs&, const RealInputs&) = default;
};

}  // namespace wavetank
