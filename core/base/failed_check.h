// Whose defect a failed CHECK shows. The folder of its source file says that, unless it is a
// CHECK_CORE. A program that tests a server listens here, so that it blames the right code.
#pragma once

#include <cstdint>

#include "core/base/check.h"

namespace wavetank {

enum class CheckedCode : uint8_t {
    Other,      // an application, a tool or a test
    Core,       // the server, its client, and the base that the simulator also uses
    Simulator,  // with the code that reads its scenarios, runs it, and reports its results
};

// Called before the process aborts. `words`: "a < b at sim/world/node.cc:12".
using CheckListener = void (*)(CheckedCode code, const char* words);
// Replaces the listener of this process.
void listen_to_failed_checks(CheckListener listener);

// For CHECK_CORE.
void blame_core_for_next_check();

}  // namespace wavetank

// A CHECK in the simulator of what the core has given to it, such as a write that leaves a gap in
// the log. It counts as a CHECK of the core. A condition that is false is evaluated again.
#define CHECK_CORE(condition)                            \
    (static_cast<bool>(condition) ? static_cast<void>(0) \
                                  : (::wavetank::blame_core_for_next_check(), CHECK(condition)))
