// Changes single settings in the text of a scenario, for --set and --vary. A setting is PATH=VALUE:
//
//   servers=5                            a field; texts need no quotes
//   options.heartbeat_interval=20ms      a field in a block; missing blocks are added
//   network.latency=2ms                  a duration instead of a Latency is a constant one
//   disk.write={ uniform { max: "1ms" } }   a whole block
//   step[3].after=1s                     the third of several blocks
//   step[crash].after=1s                 the one with this label or name
//   link[+]={ ... }                      one more
//   nemesis=                             none
//
// The other lines of the text keep their numbers. Paths and values are not compared with the schema
// here: the parser reports their mistakes as it does those of a file.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"

namespace wavetank {

// Requires a plain text (core/text/text_file.h) that parse_scenario accepts, or that this function
// has made from one.
Result<std::string> with_setting(const std::string& text, std::string_view setting);

// The settings in a file, such as one of `wavetank calibrate`: one on each line that is neither
// empty nor a comment.
Result<std::vector<std::string>> read_settings_file(const std::string& path);
// Such a file may state its version in a comment; the default is 1.
inline constexpr std::string_view kSettingsVersionMark = "# format_version: ";
inline constexpr uint64_t kSettingsVersion = 1;

// The argument of --vary: PATH=VALUE,VALUE,... Paths that change together are joined by colons, and
// so are their values: A:B=1:2,3:4.
struct Variation {
    struct Value {
        std::string name;  // as it was written
        std::vector<std::string> settings;
    };
    std::string name;  // the paths, as they were written
    std::vector<Value> values;
};
Result<Variation> parse_variation(std::string_view text);

}  // namespace wavetank
