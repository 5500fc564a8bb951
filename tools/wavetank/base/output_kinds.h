// An output replaces only an earlier output of its kind. A file is recognized by its content, also
// one of an earlier release, because its name says nothing about who has written it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/result.h"

namespace wavetank {

enum class OutputKind : uint8_t {
    Junit,
    Page,
    Json,  // the result of a command, but no table
    TableOfMeasure,
    TableOfBench,
    Trace,
    Digests,
    EventDigests,
    Calibration,
    ShrunkScenario,
    Perfetto,
    Shiviz,
    Jepsen,
    Mermaid,
};

// How the stand-ins of reports begin (report_stand_ins.h). No report begins so.
inline constexpr std::string_view kJunitStandIn = "<?xml version=\"1.0\"?>\n<!-- No result. -->\n";
inline constexpr std::string_view kPageStandIn = "<!DOCTYPE html>\n<!-- No result. -->\n";
inline constexpr std::string_view kJsonStandIn =
    R"({"version": 1, "verdict": "unknown", "no_result": ")";
inline constexpr std::string_view kDigestsStandIn = "no result: ";
inline constexpr std::string_view kCalibrationTitle = "# The times of a machine, for --set @FILE";

// The beginning and the end of a file. Requires a regular file.
std::string ends_of_file(const std::string& path);

// Whether this is a regular file with such an output, or with its stand-in.
bool is_output(const std::string& path, OutputKind kind);
bool is_table(const std::string& path);

// Whether writing there would lose something: it is a regular file, and is not empty.
bool has_content(const std::string& path);

// An error if `writer`, such as "--json", would lose something other than an output of its kind.
std::optional<Error> refuse_other_kind(const std::string& writer, const std::string& path,
                                       OutputKind kind);
// The words of such errors. `why` is for example "is a scenario".
Error replacement_error(const std::string& writer, const std::string& path, std::string_view why);

}  // namespace wavetank
