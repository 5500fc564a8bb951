// Converts the blocks of a scenario file to a Setup.
#include "scenarios/language/parse.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "core/base/hash.h"
#include "core/base/letters.h"
#include "core/base/text.h"
#include "core/config/deployment.h"
#include "core/config/text_format.h"
#include "core/text/characters.h"
#include "scenario.pb.h"
#include "scenarios/language/fields/measure_fields.h"
#include "scenarios/language/fields/setup_fields.h"
#include "scenarios/language/fields/timeline.h"
#include "scenarios/language/schema.h"
#include "scenarios/language/settings.h"
#include "scenarios/language/sizes.h"
#include "scenarios/language/step_texts.h"
#include "sim/record/oracles.h"
#include "sim/setup/start.h"
#include "sim/workload/clients.h"

namespace wavetank {
namespace {

constexpr uint32_t kServersMax = 1001;
constexpr std::size_t kStoryBytesMax = 1000;
constexpr TextKind kScenarioText{.name = "a scenario", .bytes_max = 8 << 20};
constexpr std::string_view kDrawnStory = "Drawn by the swarm";
constexpr std::string_view kOldOriginComment = "# Needs --system ";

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
    if (!is_utf8(setup->story)) {
        file.notice("story", "story has an escape that is not UTF-8; write \\u00e9, not \\xe9");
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
    const uint64_t clients = Clients::positions(setup.workload, extra_clients_for(setup));
    for (const Block& fault : file.children("message_fault")) {
        for (const char* field : {"from_client", "to_client"}) {
            uint64_t client = 0;
            if (!fault.read(field, &client) || client <= clients) continue;
            fault.error(field,
                        fmt::format("there is no client {}; clients are numbered from 1", client));
        }
    }
}

template <class Visit>
void for_each_field(ScenarioOrigin* origin, const Visit& visit) {
    visit("system", &origin->system);
    visit("upgrade", &origin->upgrade);
    visit("directory", &origin->directory);
    visit("application", &origin->application);
    visit("real", &origin->real);
    visit("check_determinism", &origin->check_determinism);
    visit("swarm", &origin->swarm);
    visit("files_digest", &origin->inputs.files);
    visit("processor_digest", &origin->inputs.processor);
    visit("start_time", &origin->times.start);
    visit("failover_time", &origin->times.failover);
    visit("needs", &origin->needs);
}

template <class Visit>
void for_each_field(Executable* executable, const Visit& visit) {
    visit("command", &executable->command);
    visit("client", &executable->client);
    visit("client_command", &executable->client_command);
    visit("http", &executable->http);
    visit("status", &executable->status);
    visit("read", &executable->folders);
    for (const auto& [name, commands] : kOwnCommands) visit(name, &(executable->*commands));
}

// Adds a block with the fields that do not have their defaults, if there are any.
template <class Fields>
void add_block(const char* name, Fields fields, TextTree* tree,
               std::optional<uint64_t> checksum = {}) {
    TextTree block;
    for_each_field(&fields, [&]<class Value>(const char* field, const Value* value) {
        if constexpr (std::same_as<Value, std::vector<std::string>>) {
            for (const std::string& each : *value) block.add(field, each);
        } else if constexpr (std::same_as<Value, Duration>) {
            if (*value != Duration()) block.add(field, to_string(*value));
        } else if (*value != Value()) {
            block.add(field, *value);
        }
    });
    if (checksum) block.add("checksum", *checksum);
    if (!block.fields.empty()) tree->add(name, block);
}

// The line in which `shrink` of release 0.6.0 named the library; empty if there is none.
std::string_view old_origin_in(std::string_view text) {
    for (const std::string_view line : lines_of(text)) {
        if (line.starts_with(kOldOriginComment) && line.find("; without it") != line.npos)
            return line;
    }
    return {};
}

ScenarioOrigin read_origin(const Block& file, std::string_view text) {
    std::string story;
    file.read("story", &story);
    ScenarioOrigin origin{.swarm = story.starts_with(kDrawnStory)};
    if (file.has("executable")) {
        const Block block = file.child("executable");
        for_each_field(&origin.executable,
                       [&](const char* name, auto* value) { block.read(name, value); });
        if (block.given("command") && origin.executable.command.empty())
            block.error("command", "the command is empty");
    }
    if (file.has("origin")) {
        const Block block = file.child("origin");
        for_each_field(&origin, [&](const char* name, auto* value) { block.read(name, value); });
        if (origin.system.empty() && !file.has("executable") && !origin.upgrade.empty())
            block.error("upgrade", "upgrade needs system, with which the servers begin");
        if (!origin.system.empty() && file.has("executable"))
            block.error("system", "the servers are either a library or an executable, not both");
    } else if (const std::string_view comment = old_origin_in(text); !comment.empty()) {
        origin.system = comment.substr(0, comment.rfind(';')).substr(kOldOriginComment.size());
        // That is the story which `shrink` gives to a scenario of the swarm.
        origin.swarm |= std::ranges::count(kOracleRules, story, &OracleRule::rule) > 0;
    }
    return origin;
}

// Of all that decides which faults a run has.
uint64_t checksum_of(std::string_view text) {
    const auto file = message_of(std::string(text));
    for (const char* name :
         {"name", "story", "seed", "known_failure", "origin", "executable", "conformance"})
        file->GetReflection()->ClearField(file.get(), file->GetDescriptor()->FindFieldByName(name));
    return hash_bytes(file->SerializeAsString());
}

// Requires a text without mistakes.
bool is_edited(std::string_view text) {
    if (text.find("checksum") == text.npos) return false;
    const auto file = message_of(std::string(text));
    const scenario::Origin& origin = dynamic_cast<const scenario::Scenario&>(*file).origin();
    return origin.has_checksum() && origin.checksum() != checksum_of(text);
}

void read_sample(const Block& block, SampleSetup* sample) {
    const bool has_seeds = block.given("seeds") && block.read("seeds", &sample->seeds);
    if (block.read("situations_min", &sample->situations_min) && has_seeds &&
        sample->situations_min > sample->seeds) {
        block.error("situations_min", "situations_min is more than seeds, so no test could pass");
    }
}

Setup read_setup(const Block& file, std::string_view text, std::string_view file_name) {
    Setup setup;
    setup.is_from_file = !read_origin(file, text).swarm;
    read_servers(file, &setup);
    read_name(file, file_name, &setup);
    read_story(file, &setup);
    file.read("seed", &setup.seeds);
    if (file.has("sample")) read_sample(file.child("sample"), &setup.sample);
    read_setup_fields(file, &setup);
    for (const char* name : {"options", "server_options", "server_priority", "sessions",
                             "server_sessions", "network", "link", "disk", "server_disk",
                             "processor", "clock", "clients", "nemesis", "hold_ups", "liveness"}) {
        for (const Block& block : file.children(name))
            setup.lines[name].push_back(static_cast<uint32_t>(block.place().line));
    }
    read_timeline(file, &setup);
    if (file.has("measure")) read_measure(file.child("measure"), &setup);
    if (file.notes().mistakes.empty()) check_clients_of_messages(file, setup);
    if (file.notes().mistakes.empty()) check_sizes(file, setup);
    setup.notices = notices_of(file, file_name);
    return setup;
}

}  // namespace

Result<Setup> parse_scenario(std::string_view text, std::string_view file_name) {
    Result<Setup> setup = read_text_format<Setup>(
        scenario_file(text, file_name),
        [&](const Block& file) { return read_setup(file, text, file_name); });
    if (setup.ok()) {
        setup.value().is_edited = !setup.value().is_from_file && is_edited(text);
        std::string plain(text);
        if (!make_plain(plain, kScenarioText)) quote_steps(plain, setup.value().timeline);
    }
    if (setup.ok() || !parse_deployment(text, file_name).ok()) return setup;
    return Error{
        fmt::format("{}:1:1: error: this is not a scenario: it describes a real cluster, "
                    "for wavetank serve and client",
                    file_name)};
}

ScenarioOrigin origin_of(std::string_view text) {
    const auto has = [&](std::string_view part) { return text.find(part) != text.npos; };
    if (!has("origin") && !has("executable") && !has(kDrawnStory) && !has(kOldOriginComment))
        return {};
    const Result<ScenarioOrigin> origin = read_text_format<ScenarioOrigin>(
        scenario_file(text, ""), [&](const Block& file) { return read_origin(file, text); });
    return origin.ok() ? origin.value() : ScenarioOrigin();
}

std::string with_origin(std::string text, const ScenarioOrigin& origin, bool was_edited) {
    std::optional<uint64_t> checksum;
    if (origin.swarm && parse_scenario(text, "").ok())
        checksum = was_edited || is_edited(text) ? 0 : checksum_of(text);
    if (const std::string_view comment = old_origin_in(text); !comment.empty())
        text.erase(static_cast<std::size_t>(comment.data() - text.data()), comment.size());
    for (const std::string name : {"origin", "executable"}) {
        if (text.find(name) != text.npos) text = with_setting(text, name + "=").value();
    }
    TextTree tree;
    add_block("executable", origin.executable, &tree);
    add_block("origin", origin, &tree, checksum);
    if (tree.fields.empty()) return text;
    return text.substr(0, text.find_last_not_of(" \n") + 1) + "\n" + tree.layout();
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
