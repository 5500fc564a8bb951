// Run records in binary form (between a worker process and the command line), and sessions, records
// and trace events as JSON (for other programs). The messages are defined in run_record.proto. Only
// the .cc file includes the generated code.
#pragma once

#include <functional>
#include <iosfwd>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/result.h"
#include "reports/session.h"
#include "sim/record/run_record.h"
#include "sim/record/trace.h"

namespace wavetank {

// Text that is not valid UTF-8 is made printable.
std::string encode_record(const RunRecord& record);
Result<RunRecord> decode_record(std::string_view bytes);
std::string encode_finding(const Finding& finding);
Result<Finding> decode_finding(std::string_view bytes);

// Indented, with fields in snake_case. Fields with the value zero are included. Ends with a
// newline.
void write_json(std::ostream& out, const Session& session);
std::string session_to_json(const Session& session);
// `system`: as in Session.
std::string record_to_json(const RunRecord& record, const BuildInfo& build,
                           std::string_view system = "");
// These ignore unknown fields, because a newer version of the program may have written them. They
// refuse a newer format_version.
Result<RunRecord> record_from_json(std::string_view json);
// The build that made a record. Nothing if it names none, as those before release 0.2.0.
Result<std::optional<BuildInfo>> build_from_json(std::string_view json);
// The system that made a record. Nothing if it does not say, as those before release 0.2.0.
Result<std::optional<std::string>> system_from_json(std::string_view json);
// Only the runs, what they are results of, their real time, and the coverage probes that were
// reached, each counted once.
Result<Session> session_from_json(std::string_view json);
// The same for a session of any size: its runs go to `take`, one by one, and are not in the result.
// `only_failed` leaves out the others, which is much faster.
Result<Session> read_json(std::istream& in, bool only_failed,
                          const std::function<void(RunEntry)>& take);

// One line, without a newline at its end.
std::string trace_event_to_json(const TraceEvent& event);

}  // namespace wavetank
