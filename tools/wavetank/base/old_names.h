// The names that options had in earlier releases. A command still takes them, with their old
// meaning, but its help and the shell's completion have only the present names.
#pragma once

#include <span>

#include "tools/wavetank/base/option.h"

namespace wavetank {

struct OldName {
    const char* command;
    const char* name;       // without "--"
    const Option* option;   // that has replaced it
    const char* unit = "";  // of a time that is only a number, if that is not seconds
};

// A command that lacks the option of an entry does not take its old name either.
std::span<const OldName> old_names();

// An old name that `bench` also looks for, because its value may count messages.
inline constexpr TextOption kOldWarmup{"warmup"};

}  // namespace wavetank
