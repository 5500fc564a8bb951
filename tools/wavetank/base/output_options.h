// The files that the options of a command name for its results. No such file may be an input of the
// same command, be anything but an earlier output of its kind (output_kinds.h), or be named twice.
// core/base/output_file.h writes them.
#pragma once

#include <optional>
#include <string>

#include "tools/wavetank/base/command_table.h"

namespace wavetank {

// Whether the command reads this file: a word or an option names it, or the folder that it is in.
bool is_input(const CommandTable& table, const Arguments& given, const std::string& path);

// Changes no file.
std::optional<Error> check_outputs(const CommandTable& table, const Arguments& given);

}  // namespace wavetank
