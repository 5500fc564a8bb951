// A crash by a signal prints nothing. Only its place tells it from another one.
#pragma once

#include <span>

namespace wavetank {

// From now on, a fatal signal writes its place into `text`, with a zero at the end: the innermost
// function outside the system's libraries. Handlers that exist, as those of sanitizers, stay.
void note_place_of_crash(std::span<char> text);

}  // namespace wavetank
