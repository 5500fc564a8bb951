// Converts a scenario file to a Setup. The file is in Protobuf text format with the schema of
// scenario.proto.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/result.h"
#include "sim/hosting/executable.h"
#include "sim/setup/setup.h"

namespace wavetank {

// An error has a line for each mistake, with its line and column and a correction. `file_name` is
// used in messages. Without folder and extension, it is also the scenario's name if the file gives
// none.
Result<Setup> parse_scenario(std::string_view text, std::string_view file_name);

// The blocks `origin` and `executable`; scenario.proto explains their fields.
struct ScenarioOrigin {
    std::string system = {};
    std::string upgrade = {};
    std::string directory = {};
    std::string application = {};
    bool real = false;
    bool check_determinism = false;
    bool swarm = false;
    Executable executable = {};
    RealInputs inputs = {};
    ServerTimes times = {};
    std::vector<std::string> needs = {};
    friend bool operator==(const ScenarioOrigin&, const ScenarioOrigin&) = default;
};
// Without the block, it is what the story and the comments of release 0.6.0 say.
ScenarioOrigin origin_of(std::string_view text);
// The same scenario with this origin instead of its own. All other lines keep their numbers.
// One of the swarm gets a checksum, which does not fit if it has been edited (Setup::is_edited).
std::string with_origin(std::string text, const ScenarioOrigin& origin, bool was_edited = false);

// The plain text (core/text/text_file.h) of a scenario file; "-" is standard input.
Result<std::string> read_scenario_file(const std::string& path);

// The same scenario in the form that Protobuf's own parser reads. Requires that the fields of the
// text fit the schema.
std::string standard_scenario_text(std::string_view text);

// What a plain text in Protobuf's text format is meant to be, also if it has mistakes.
enum class FileKind : uint8_t { Scenario, Cluster, Plan, Unknown };
FileKind kind_of_file(std::string_view text);

}  // namespace wavetank
