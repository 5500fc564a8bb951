// Flushes each line, so a line is not lost if this process is killed directly afterwards.
#include "reports/stored/trace_file.h"

#include <fmt/format.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "core/base/output_file.h"
#include "core/base/streams/inert_output.h"
#include "reports/stored/record_format.h"

namespace wavetank {

TraceFile::TraceFile(std::string path) : path_(std::move(path)) {
    const Result<FileDestination> place = follow_links(path_);
    out_.open(path_, place.ok() && is_appended_to(place.value()) ? std::ios::app : std::ios::trunc);
    if (!out_) error_ = errno;
}

void TraceFile::write(const TraceEvent& event) {
    const InertOutput filter(out_);  // the file may be the standard output
    if (out_ && !(out_ << trace_event_to_json(event) << std::endl)) error_ = errno;
}

std::optional<std::string> TraceFile::problem() const {
    if (out_ || error_ == EPIPE) return std::nullopt;
    return fmt::format("cannot write '{}': {}; the trace is not complete", path_,
                       std::strerror(error_));
}

}  // namespace wavetank
