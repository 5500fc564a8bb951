// A libFuzzer target for --set, --vary and files of settings. Each line of the input changes the
// same scenario. The result must keep the properties of any other scenario file.
#include <filesystem>
#include <sstream>

#include "core/base/text.h"
#include "core/process/temporary_folder.h"
#include "scenarios/language/settings.h"
#include "scenarios/language/test/scenario_properties.h"

namespace {

void try_as_file(std::string_view bytes) {
    static const auto folder = wavetank::TemporaryFolder::make("fuzz");
    CHECK(folder.ok());
    const std::string path = folder.value().path_of("settings");
    CHECK(!wavetank::write_file(path, bytes));
    const auto settings = wavetank::read_settings_file(path);
    if (settings.ok()) CHECK(!settings.value().empty());
    std::filesystem::remove(path);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
    std::string text = R"(story: "The leader crashes."  # a comment
servers: 3
options { heartbeat_interval: "20ms" }
link: [{ from: 1 to: 2 }]
step { label: "crash" when { leader_exists: true } crash { target { leader: true } } }
step < after: "1s" restart { target { all: true } } >
)";
    std::istringstream lines(std::string(reinterpret_cast<const char*>(data), size));
    try_as_file(lines.str());
    for (std::string line; std::getline(lines, line);) {
        (void)wavetank::parse_variation(line);
        wavetank::Result<std::string> changed = wavetank::with_setting(text, line);
        if (changed.ok()) text = std::move(changed.value());
    }
    wavetank::try_as_scenario(text);
    return 0;
}
