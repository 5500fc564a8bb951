// JSON is recognized by the fields of its outermost object, so a tool may have reformatted it.
#include "tools/wavetank/base/output_kinds.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <set>

#include "core/base/output_file.h"
#include "core/base/text.h"

namespace wavetank {
namespace output_kinds {
namespace {

struct File {
    std::string path;
    std::string ends;

    bool begins(std::string_view with) const { return ends.starts_with(with); }
    bool has(std::string_view part) const { return ends.contains(part); }
    std::string_view first_line() const {
        return std::string_view(ends).substr(0, ends.find('\n'));
    }
};

// The JSON of `run` may be larger than the memory, so it is not parsed.
bool is_json_of_run(const File& file) {
    std::string compact = file.ends;
    std::erase_if(compact, [](char c) { return std::string_view(" \t\n\r").contains(c); });
    return compact.starts_with(R"({"build":{)") && file.has("\"compiler\":") &&
           file.has("\"build_type\":");
}

// Whether the JSON has all fields of one of these sets.
bool has_fields(const File& file, std::initializer_list<std::set<std::string>> sets) {
    using Json = nlohmann::json;
    if (is_json_of_run(file)) return false;
    std::set<std::string> fields;
    const auto note = [&](int depth, Json::parse_event_t event, Json& value) {
        if (depth == 1 && event == Json::parse_event_t::key)
            fields.insert(value.get<std::string>());
        return depth == 0;
    };
    if (!Json::parse(std::ifstream(file.path), note, false).is_object()) return false;
    return std::ranges::any_of(sets,
                               [&](const auto& all) { return std::ranges::includes(fields, all); });
}

bool is_result(const File& file) {
    return file.begins(kJsonStandIn) || is_json_of_run(file) ||
           has_fields(file, {{"version", "exit_code"},
                             {"version", "verdict", "no_result"},
                             {"version", "causes", "unknown_runs"},
                             {"version", "files", "mistakes"},
                             {"version", "histories", "verdict"},
                             {"version", "leader", "servers"},
                             {"version", "leader", "is_changing"},
                             {"version", "damage", "verdict"}}) ||
           (file.has("\"known_failures\":") && has_fields(file, {{"version", "scenarios"}}));
}

// Each line has a scenario, a seed and 16 hexadecimal digits.
bool is_digest_list(const File& file) {
    const std::string_view line = file.first_line();
    if (line.size() < 20 || line[line.size() - 17] != ' ') return false;
    const std::size_t name_end = line.find_last_not_of("0123456789", line.size() - 18);
    return name_end < line.size() - 18 && line[name_end] == ' ' &&
           line.find_first_not_of("0123456789abcdef", line.size() - 16) == line.npos;
}

bool is_shrunk(const File& file) {
    const std::string_view line = file.first_line();
    return line.starts_with("# Fails with ") &&
           (line.contains(" seeds, and with ") || line.ends_with("; no other seed was tried."));
}

// Jepsen itself writes the type before the process.
bool is_our_history(const File& file) {
    const std::string_view line = file.first_line();
    return line.starts_with("{:index 0, :time ") &&
           line.find(", :process ") < line.find(", :type :invoke, :f :") &&
           line.contains(", :key ");
}

struct Known {
    OutputKind kind;
    const char* words;
    bool (*fits)(const File& file);
};
constexpr Known kKnown[] = {
    {OutputKind::Junit, "JUnit report",
     [](const File& file) { return file.begins("<?xml") && file.has(" package=\"wavetank\""); }},
    {OutputKind::Page, "page",
     [](const File& file) {
         return file.begins(kPageStandIn) || file.has(";--pass:light-dark(") ||
                file.has("<meta charset=\"utf-8\">\n<title>Wavetank</title>\n") ||
                file.has("\n<title>Wavetank: two runs</title>\n");
     }},
    {OutputKind::Json, "result in JSON", is_result},
    {OutputKind::TableOfMeasure, "table of 'measure'",
     [](const File& file) {
         return has_fields(file, {{"version", "title", "verdict", "cells"}});
     }},
    {OutputKind::TableOfBench, "table of 'bench'",
     [](const File& file) {
         return has_fields(file, {{"started", "conditions", "samples"}});
     }},
    {OutputKind::Trace, "trace",
     [](const File& file) {
         return file.begins(kJsonStandIn) ||
                (file.begins("{\"number\":") && file.has("\"at_nanos\":"));
     }},
    {OutputKind::Digests, "list of digests",
     [](const File& file) { return file.begins(kDigestsStandIn) || is_digest_list(file); }},
    {OutputKind::EventDigests, "file of event digests",
     [](const File& file) { return file.begins("WTDIGEST"); }},
    {OutputKind::Calibration, "result of 'calibrate'",
     [](const File& file) { return file.begins(kCalibrationTitle); }},
    {OutputKind::ShrunkScenario, "result of 'shrink'", is_shrunk},
    {OutputKind::Perfetto, "export for Perfetto",
     [](const File& file) {
         return file.begins("{\"displayTimeUnit\":\"ns\",\"traceEvents\":[\n");
     }},
    {OutputKind::Shiviz, "export for ShiViz",
     [](const File& file) { return file.first_line().contains("(?<number>\\d+) (?<time>\\S+)"); }},
    {OutputKind::Jepsen, "exported history", is_our_history},
    {OutputKind::Mermaid, "diagram", [](const File& file) {
         return file.first_line().contains(", seed ") && file.has("```\n\nTo repeat this run:\n\n");
     }}};

const Known& known_as(OutputKind kind) {
    return *std::ranges::find(kKnown, kind, &Known::kind);
}

}  // namespace
}  // namespace output_kinds

std::string ends_of_file(const std::string& path) {
    constexpr std::streamoff kBytes = 16 << 10;
    std::ifstream file(path, std::ios::binary | std::ios::ate);
    const std::streamoff size = std::max<std::streamoff>(file.tellg(), 0);
    const std::streamoff first = std::min(size, kBytes);
    const std::streamoff last = std::min(size - first, kBytes);
    std::string ends(static_cast<std::size_t>(first + last), '\0');
    file.seekg(0).read(ends.data(), first);
    file.seekg(size - last).read(ends.data() + first, last);
    return ends;
}

bool has_content(const std::string& path) {
    const Result<FileDestination> place = follow_links(path);
    if (!place.ok() || place.value().is_stream) return false;
    std::error_code missing;
    return std::filesystem::file_size(path, missing) > 0 && !missing;
}

bool is_output(const std::string& path, OutputKind kind) {
    return has_content(path) && output_kinds::known_as(kind).fits({path, ends_of_file(path)});
}

bool is_table(const std::string& path) {
    return is_output(path, OutputKind::TableOfMeasure) || is_output(path, OutputKind::TableOfBench);
}

std::optional<Error> refuse_other_kind(const std::string& writer, const std::string& path,
                                       OutputKind kind) {
    if (!has_content(path) || is_output(path, kind)) return std::nullopt;
    // A command without a table leaves only its exit code there.
    const bool writes_table =
        kind == OutputKind::TableOfMeasure || kind == OutputKind::TableOfBench;
    if (writes_table && is_output(path, OutputKind::Json)) return std::nullopt;
    return replacement_error(writer, path,
                             fmt::format("is no earlier {}", output_kinds::known_as(kind).words));
}

Error replacement_error(const std::string& writer, const std::string& path, std::string_view why) {
    return Error{fmt::format("{} would replace '{}', which {}, so name another file", writer,
                             printable(path), why)};
}

}  // namespace wavetank
