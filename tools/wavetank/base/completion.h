// Completion in the shell. The shell's script has no list of words: at each Tab it asks the
// program, which answers from its table of commands. So it also works for the program of an
// application.
#pragma once

#include <string>
#include <vector>

#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

// The bash script that makes the shell ask the program with this name, by `NAME --complete
// WORD...`.
std::string bash_completion(const std::string& name);

// What the last of `words` can become: commands, operations or options, sorted. `words` are those
// after the program's name, up to the cursor. If there is no answer, the shell offers files.
std::vector<std::string> completions(const std::vector<const Subcommand*>& commands,
                                     const std::vector<std::string>& words);

}  // namespace wavetank
