// A trace file: newline-delimited JSON with one TraceEvent (run_record.proto) per line. Each line
// is written when its event happens. So a run that crashes leaves a trace up to its last events.
#pragma once

#include <memory>
#include <string>

#include "core/base/result.h"
#include "sim/record/trace.h"

namespace wavetank {

class TraceFile : public TraceSink {
 public:
    // Creates the file, or empties it.
    static Result<std::unique_ptr<TraceFile>> create(const std::string& path);
    ~TraceFile() override;
    TraceFile(const TraceFile&) = delete;
    TraceFile& operator=(const TraceFile&) = delete;

    void on_event(const TraceEvent& event) override;
    // False after a line could not be written, for example because the disk is full.
    bool ok() const { return ok_; }

 private:
    explicit TraceFile(int descriptor) : descriptor_(descriptor) {}

    int descriptor_;
    bool ok_ = true;
};

}  // namespace wavetank
