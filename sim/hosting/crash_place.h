// A crash by a signal prints nothing. Only its place tells it from another one.
#pragma once

#include <span>

namespace wavetank {

// In a place, it stands between the function and the offset. It is a stored format: the results of
// hunts have places in the keys of their causes.
inline constexpr const char* kCrashOffsetMark = "(offset ";

// From now on, a fatal signal writes its place into `text`, with a zero at the end: the innermost
// function outside the system's libraries. Handlers that exist, as those of sanitizers, stay.
void note_place_of_crash(std::span<char> text);

}  // namespace wavetank
