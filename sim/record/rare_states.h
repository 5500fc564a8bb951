// The rare states (pairs.h) that have a fault of their own.
#pragma once

namespace wavetank {

// A rename is one step of a change to several files, so a crash soon after it is the hardest.
inline constexpr const char* kRenamesFile = "a server renames a file";

}  // namespace wavetank
