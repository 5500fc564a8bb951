// Converts the blocks of a scenario file to a Setup.
#include "scenarios/language/parse.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "core/base/letters.h"
#include "core/config/deployment.h"
#include "core/config/text_format.h"
#include "scenario.pb.h"
#include "scenarios/language/fields/measure_fields.h"
#include "scenarios/language/fields/setup_fields.h"
#include "scenarios/language/fields/timeline.h"
#include "scenarios/language/sizes.h"
#include "scenarios/language/step_texts.h"
#include "sim/setup/start.h"
#include "sim/workload/clients.h"

namespace wavetank {
namespace {

constexpr uint32_t kServersMax = 1001;
constexpr std::size_t kStoryBytesMax = 1000;
constexpr TextKind kScenarioText{.name = "a scenario", .bytes_max = 8 << 20};

TextFile scenario_file(std::string_view text, std::string_view file_name) {
    return {text, file_name, *scenario::Scenario::descriptor(), "the scenario", kScenarioText};
}

// The file's name without folder and extension.
std::string stem_of(std::string_view file_name) {
    if (file_name == kStandardInput) return "stdin";
    if (file_name.ends_with(".gz") && file_name.size() > 3) file_name.remove_suffix(3);
    const std::size_t slash = file_name.find_last_of('/');
    if (slash != std::string_view::npos) file_name.remove_prefix(slash + 1);
    const std::size_t dot = file_name.find_last_of('.');
    if (dot != std::string_view::npos && dot > 0) file_name = file_name.substr(0, dot);
    return std::string(file_name);
}

void read_story(const Block& file, Setup* setup) {
    if (!file.read("story", &setup->story)) {
        file.missing(
            "the scenario has no story; add one line that says what it shows: story: \"...\"");
        return;
    }
    if (setup->story.empty()) file.error("story", "story is empty; say in one line what is shown");
    if (setup->story.find('\n') != std::string::npos) {
        file.error("story", "story has several lines; say it in one, and the rest in comments");
    }
    if (setup->story.size() <= kStoryBytesMax) return;
    setup->story = cut_to(setup->story, kStoryBytesMax);
    file.notice("story", fmt::format("story is cut after {} bytes; put the rest in comments",
                                     kStoryBytesMax));
}

void read_name(const Block& file, std::string_view file_name, Setup* setup) {
    setup->name = stem_of(file_name);
    if (!file.read("name", &setup->name)) return;
    const auto blank = [](char c) { return static_cast<unsigned char>(c) < ' '; };
    if (setup->name.empty() || std::any_of(setup->name.begin(), setup->name.end(), blank)) {
        file.error("name", "name must be one line and not empty; leave it out to take the file's");
    }
}

// Read the number of servers first, because all server numbers are checked against it.
void read_servers(const Block& file, Setup* setup) {
    file.notes().servers = setup->servers;
    const bool good = file.read("servers", &setup->servers);
    file.notes().servers = setup->servers;
    // If the number is unreadable, do not report every server as unknown.
    if (!good && (file.has("servers") || file.damaged())) file.notes().servers = kServersMax;
}

// Steps may add clients, so their number is only known at the end.
void check_clients_of_messages(const Block& file, const Setup& setup) {
    const uint64_t clients = Clients::positions(setup.workload, extra_clients_for(setup.timeline));
    for (const Block& fault : file.children("message_fault")) {
        for (const char* field : {"from_client", "to_client"}) {
            uint64_t client = 0;
            if (!fault.read(field, &client) || client <= clients) continue;
            fault.error(field,
                        fmt::format("there is no client {}; clients are numbered from 1", client));
        }
    }
}

Setup read_setup(const Block& file, std::string_view file_name) {
    Setup setup;
    setup.is_from_file = true;
    read_servers(file, &setup);
    read_name(file, file_name, &setup);
    read_story(file, &setup);
    file.read("seed", &setup.seeds);
    read_setup_fields(file, &setup);
    read_timeline(file, &setup);
    if (file.has("measure")) read_measure(file.child("measure"), &setup);
    if (file.notes().mistakes.empty()) check_clients_of_messages(file, setup);
    if (file.notes().mistakes.empty()) check_sizes(file, setup);
    setup.notices = notices_of(file, file_name);
    return setup;
}

}  // namespace

Result<Setup> parse_scenario(std::string_view text, std::string_view file_name) {
    Result<Setup> setup =
        read_text_format<Setup>(scenario_file(text, file_name),
                                [&](const Block& file) { return read_setup(file, file_name); });
    if (setup.ok()) {
        std::string plain(text);
        if (!make_plain(plain, kScenarioText)) quote_steps(plain, setup.value().timeline);
    }
    if (setup.ok() || !parse_deployment(text, file_name).ok()) return setup;
    return Error{
        fmt::format("{}:1:1: error: this is not a scenario: it describes a real cluster, "
                    "for wavetank serve and client",
                    file_name)};
}

Result<std::string> read_scenario_file(const std::string& path) {
    return read_text_file(path, kScenarioText);
}

std::string standard_scenario_text(std::string_view text) {
    return standard_text_format(scenario_file(text, ""));
}

FileKind kind_of_file(std::string_view text) {
    const std::vector<Token> tokens = tokenize(text);
    FileKind kind = FileKind::Unknown;
    for (std::size_t i = 0; i + 1 < tokens.size(); ++i) {
        if (!tokens[i + 1].is(':') && !tokens[i + 1].is('=')) continue;
        const std::string_view name = tokens[i].text;
        if (name == "story") return FileKind::Scenario;
        if (name == "cluster" || name == "host") kind = FileKind::Cluster;
        if (name == "payload_bytes" || name == "concurrency") kind = FileKind::Plan;
    }
    return kind;
}

}  // namespace wavetank
