// What a library learns about its process and its machine, and the indirect ways to the machine's
// time and chance: system calls by number, and functions by name.
#pragma once

#include <cstdint>
#include <string_view>

namespace wavetank {

// As libc_replacement, which includes these.
uintptr_t machine_replacement(std::string_view name);
// Changes the variables of the environment that name real folders or proxies. A backtrace of Rust
// would be empty, but its work would change the run, so its variables are removed, too.
void hide_real_variables();
// Gives them the state of a new process.
void reset_machine_calls();

}  // namespace wavetank
