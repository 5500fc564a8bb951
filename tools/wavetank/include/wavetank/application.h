// For programs outside this project: an application, its test, the whole program for it, and what
// commands of its own need.
#pragma once

#include "core/application/application.h"
#include "core/application/contract.h"
#include "core/service/talk.h"
#include "tools/wavetank/application_main.h"

// The CMake target Wavetank::application defines this macro as the folder of its scenario library.
// With it, `run elections` finds the scenarios wherever the application's program is.
#ifdef WAVETANK_SCENARIOS
namespace wavetank {
[[gnu::used]] inline const char* scenarios_at_build_time() {
    return WAVETANK_SCENARIOS;
}
}  // namespace wavetank
#endif
