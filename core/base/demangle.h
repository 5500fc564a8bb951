// The names of functions in C++ and Rust, as their authors have written them.
#pragma once

#include <string>
#include <string_view>

namespace wavetank {

// "Raft::append": without result, parameters and template arguments. The symbol may be cut off.
std::string short_name(std::string_view mangled);
// Replaces each word that is a mangled name by its short name.
std::string demangled(std::string_view text);

}  // namespace wavetank
