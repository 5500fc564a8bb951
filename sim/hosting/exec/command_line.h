// Turns the command of --exec into the words of one server's process. No shell takes part.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/result.h"
#include "core/system/wavetank_system.h"
#include "sim/hosting/sealed/machine_settings.h"

namespace wavetank {

// Where a process sees the real directory in which Wavetank was started.
inline constexpr std::string_view kProjectFolder = "/app";

// Splits at blanks, with the quotes and backslashes of a POSIX shell. An operator such as `|` is
// an error.
Result<std::vector<std::string>> split_command(std::string_view command);

// Replaces {id} and the other placeholders of docs/executables.md. It uses only the numbers of
// `host`, and none of its functions.
Result<std::string> with_placeholders(std::string_view text, const wt_host& host);

// Where one of the user's own commands runs: its leading word WAVETANK_ON.
enum class CommandPlace : uint8_t { Apart, Server, Disk };

struct CommandLine {
    std::vector<std::string> words;        // not empty
    std::vector<std::string> environment;  // NAME=value
    bool relies_on_ext4 = false;           // it begins with WAVETANK_FILE_SYSTEM=ext4
    MachineSettings machine = {};
    CommandPlace place = CommandPlace::Apart;
    // WAVETANK_SERVERS: the least and the most. 3 lies between them.
    std::optional<std::pair<uint32_t, uint32_t>> servers = {};
};
// Other leading words NAME=value go to the environment, and ./ becomes the project's folder.
Result<CommandLine> command_line_of(std::string_view command, const wt_host& host);
// These two: nothing if it sets none, or has a mistake.
std::optional<Duration> date_of_command(std::string_view command);
std::optional<std::pair<uint32_t, uint32_t>> servers_of_command(std::string_view command);

}  // namespace wavetank
