// A trace file: newline-delimited JSON with one TraceEvent (run_record.proto) per line. Each line
// is written when its event arrives. So a run that crashes leaves a trace up to its last events.
#pragma once

#include <fstream>
#include <optional>
#include <string>

#include "sim/record/trace.h"

namespace wavetank {

class TraceFile {
 public:
    // Creates the file, or empties it. A stream is appended to.
    explicit TraceFile(std::string path);

    void write(const TraceEvent& event);
    // Why the trace is not complete. A reader that has closed its pipe, as `head` does, is no
    // problem. Requires that SIGPIPE is ignored.
    std::optional<std::string> problem() const;

 private:
    const std::string path_;
    std::ofstream out_;
    int error_ = 0;  // the value of errno after the first failed call
};

}  // namespace wavetank
