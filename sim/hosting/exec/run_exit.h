// Ends the process of a run in the middle of an event. Its parent reads the verdict from the last
// lines (tools/runner/workers/process_end.h). `output` is what the server has printed before.
#pragma once

#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>

#include "core/base/text.h"

namespace wavetank {

[[noreturn]] inline void exit_run(const std::string& last_words) {
    std::fflush(stdout);
    std::fputs(printable(last_words).c_str(), stderr);
    std::_Exit(1);
}

[[noreturn]] inline void exit_as_unknown(const std::string& why, const std::string& output = "") {
    exit_run(output + "wavetank cannot go on: " + why + "\n");
}

[[noreturn]] inline void exit_as_failure(std::string_view rule, const std::string& deed,
                                         const std::string& output = "") {
    exit_run(output + "broken rule: " + std::string(rule) + "\n" + deed + "\n");
}

}  // namespace wavetank
