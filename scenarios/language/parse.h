// Converts a scenario file to a Setup. The file is in Protobuf text format with the schema of
// scenario.proto.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/result.h"
#include "sim/setup/setup.h"

namespace wavetank {

// An error has a line for each mistake, with its line and column and a correction. `file_name` is
// used in messages. Without folder and extension, it is also the scenario's name if the file gives
// none.
Result<Setup> parse_scenario(std::string_view text, std::string_view file_name);

// The plain text (core/text/text_file.h) of a scenario file; "-" is standard input.
Result<std::string> read_scenario_file(const std::string& path);

// The same scenario in the form that Protobuf's own parser reads. Requires that the fields of the
// text fit the schema.
std::string standard_scenario_text(std::string_view text);

// What a plain text in Protobuf's text format is meant to be, also if it has mistakes.
enum class FileKind : uint8_t { Scenario, Cluster, Plan, Unknown };
FileKind kind_of_file(std::string_view text);

}  // namespace wavetank
