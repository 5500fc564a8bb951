// A libFuzzer target for --set, --vary and files of settings. Each line of the input changes the
// same scenario. The result must keep the properties of any other scenario file.
#include <sstream>

#include "scenarios/language/settings.h"
#include "scenarios/language/test/scenario_properties.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
    std::string text = R"(story: "The leader crashes."  # a comment
servers: 3
options { heartbeat_interval: "20ms" }
link: [{ from: 1 to: 2 }]
step { label: "crash" when { leader_exists: true } crash { target { leader: true } } }
step < after: "1s" restart { target { all: true } } >
)";
    std::istringstream lines(std::string(reinterpret_cast<const char*>(data), size));
    for (std::string line; std::getline(lines, line);) {
        (void)wavetank::parse_variation(line);
        wavetank::Result<std::string> changed = wavetank::with_setting(text, line);
        if (changed.ok()) text = std::move(changed.value());
    }
    wavetank::try_as_scenario(text);
    return 0;
}
