// --baseline and --loss-max, which `measure` and `bench` have in common.
#pragma once

#include <optional>
#include <string>

#include "core/base/result.h"
#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

struct BaselineOptions {
    std::string path;  // empty: none
    // If the file is another build of this program: its absolute path, and its --version.
    std::string program;
    std::string build;
    std::optional<double> loss_max;  // from 0 to 1
    bool is_command = false;         // `path` is like the value of --exec, and is only simulated
};
Result<BaselineOptions> read_baseline_options(const Arguments& given);

// True for the name of a file of --system: a shared library, or the text that describes a program.
bool is_system_file(const std::string& path);

// Reads "5" or "5%".
Result<uint64_t> read_percent(const std::string& name, std::string text);

}  // namespace wavetank
