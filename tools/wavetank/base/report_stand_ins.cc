// A report and a stand-in are recognized by their first and last bytes, also those of earlier
// releases.
#include "tools/wavetank/base/report_stand_ins.h"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <ctime>
#include <filesystem>
#include <fstream>

#include "core/base/output_file.h"
#include "core/base/text.h"
#include "tools/wavetank/base/json_output.h"
#include "tools/wavetank/base/output_options.h"

namespace wavetank {
namespace {

constexpr const char* kJsonStandIn = R"({"version": 1, "verdict": "unknown", "no_result": ")";

// The beginning and the end of a file.
std::string head_of(const std::string& path) {
    constexpr std::streamoff kBytes = 1024;
    std::ifstream file(path, std::ios::binary | std::ios::ate);
    const std::streamoff size = std::max<std::streamoff>(file.tellg(), 0);
    const std::streamoff first = std::min(size, kBytes);
    const std::streamoff last = std::min(size - first, kBytes);
    std::string head(static_cast<std::size_t>(first + last), '\0');
    file.seekg(0).read(head.data(), first);
    file.seekg(size - last).read(head.data() + first, last);
    return head;
}

bool begins_with_any(std::string_view head, std::initializer_list<std::string_view> beginnings) {
    return std::ranges::any_of(beginnings, [&](auto each) { return head.starts_with(each); });
}

// The JSON of `measure` or `bench`.
bool is_table(std::string_view head) {
    return head.starts_with("{\n \"version\": 1,\n \"title\": ") ||
           (head.starts_with("{\n  \"verdict\": ") &&
            head.find("\n  \"conditions\": {") != head.npos);
}

bool is_our_json(std::string_view head) {
    const auto has = [&](std::string_view part) { return head.find(part) != head.npos; };
    std::string compact(head);  // a tool such as jq may have reformatted the report
    std::erase_if(compact, [](char c) { return c == ' ' || c == '\t' || c == '\n' || c == '\r'; });
    return (compact.starts_with("{\"build\":{") && has("\"compiler\":")) ||
           (compact.starts_with("{\"causes\":[") && has("\"unknown_runs\":")) ||
           (head.starts_with("{\"number\":") && has("\"at_nanos\":")) || is_table(head) ||
           begins_with_any(head,
                           {"{\"version\": 1, \"exit_code\": ", "{\n \"causes\": [",
                            "{\n \"histories\": [", "{\n \"scenarios\": [\n  {\n   \"file\": "}) ||
           (head.starts_with("{\n \"") && has("\n \"version\": 1") &&
            (has("\n \"warnings\": [") || has("\n \"mistakes\": [") || has("\n \"leader\": ") ||
             has("\n \"damage\": [")));
}

struct ReportKind {
    std::vector<const Option*> options;
    bool (*is_report)(std::string_view head);
    const char* beginning;  // of a stand-in, and of no report
    const char* rest;       // with {message}, and perhaps {time}
};

const std::vector<ReportKind>& report_kinds() {
    static const std::vector<ReportKind> kKinds = {
        {{&option::kJunit},
         [](std::string_view head) {
             return head.starts_with("<?xml") && head.find(" package=\"wavetank\"") != head.npos;
         },
         "<?xml version=\"1.0\"?>\n<!-- No result. -->\n",
         R"(<testsuites><testsuite name="wavetank" package="wavetank" id="0" timestamp="{time}" )"
         R"(hostname="localhost" tests="1" failures="0" errors="1" skipped="0" time="0">)"
         R"(<properties/><testcase name="unfinished" classname="wavetank" time="0">)"
         R"(<error message="{message}" type="unknown"/></testcase><system-out/><system-err/>)"
         "</testsuite></testsuites>\n"},
        {{&option::kHtml},
         [](std::string_view head) {
             return head.find("\n<title>Wavetank</title>\n") != head.npos ||
                    head.find("\n<title>Wavetank: two runs</title>\n") != head.npos ||
                    head.find(";--pass:light-dark(") != head.npos;
         },
         "<!DOCTYPE html>\n<!-- No result. -->\n",
         R"(<html lang="en"><meta charset="utf-8"><title>UNKNOWN</title>)"
         "<h1>UNKNOWN: {message}</h1></html>\n"},
        {{&option::kJson, &option::kTrace}, is_our_json, kJsonStandIn, "{message}\"}}\n"},
        {{&option::kDigests},
         [](std::string_view head) {
             const std::size_t end = head.find('\n');
             if (end == head.npos || end < 20 || head[end - 17] != ' ') return false;
             const std::size_t name_end = head.find_last_not_of("0123456789", end - 18);
             return name_end < end - 18 && head[name_end] == ' ' &&
                    head.find_first_not_of("0123456789abcdef", end - 16) == end;
         },
         "no result: ",
         "{message}\n"}};
    return kKinds;
}

// A pipe or a device cannot take a report back.
bool can_be_replaced(const std::string& path) {
    const Result<FileDestination> place = follow_links(path);
    return place.ok() && !place.value().is_stream && !check_writable(path);
}

void write_stand_in(const ReportKind& kind, const std::string& path, const std::string& message) {
    const std::string time = fmt::format("{:%Y-%m-%dT%H:%M:%S}", fmt::gmtime(std::time(nullptr)));
    const std::string rest =
        fmt::format(fmt::runtime(kind.rest), fmt::arg("message", message), fmt::arg("time", time));
    // No file is better than an earlier report.
    if (!write_whole(path, kind.beginning + rest) || !kind.is_report(head_of(path))) return;
    if (const Result<FileDestination> place = follow_links(path); place.ok())
        std::remove(place.value().path.c_str());
}

// Reads words that may have mistakes. The value of an unknown option may be any kind of input.
Arguments guessed_arguments(const Subcommand& command, const std::vector<std::string>& words) {
    const std::string known = fmt::format(" {} ", command.options);
    Arguments given;
    for (std::size_t i = 0; i < words.size(); ++i) {
        if (!words[i].starts_with("--")) {
            given.words.push_back(words[i]);
            continue;
        }
        const std::size_t sign = words[i].find('=');
        const std::string name = words[i].substr(0, sign).substr(2);
        const bool takes_value = known.find(" " + name + "=") != known.npos;
        const bool has_next = i + 1 < words.size() && !words[i + 1].starts_with("--");
        if (known.find(" " + name + " ") != known.npos || (sign == words[i].npos && !has_next))
            continue;
        const std::string value = sign != words[i].npos ? words[i].substr(sign + 1) : words[++i];
        given.options[takes_value ? name : option::kMerge.name].push_back(value);
        if (!takes_value) given.words.push_back(value);
    }
    return given;
}

// Replaces the stand-ins that the words name as reports, and perhaps the results.
void replace_reports(const Subcommand& command, const std::vector<std::string>& words,
                     const std::string& message, bool with_results) {
    const Arguments given = guessed_arguments(command, words);
    for (const ReportKind& kind : report_kinds()) {
        for (const Option* option : kind.options) {
            const std::string path = option->text(given);
            if (path.empty() || path == "-" || !can_be_replaced(path)) continue;
            const std::string head = head_of(path);
            std::error_code missing;
            const bool is_empty = std::filesystem::is_empty(path, missing);
            if (head.starts_with(kind.beginning) ||
                (with_results && (is_empty || kind.is_report(head)) && !is_table(head) &&
                 !is_input(*command.table, given, path)))
                write_stand_in(kind, path, message);
        }
    }
}

}  // namespace

std::optional<std::string> begin_reports(const Arguments& given, const std::string& folder) {
    std::string message = "the command has not finished";
    if (!folder.empty()) message += "; any failures so far are below " + printable(folder);
    // No format needs to escape what is left.
    std::ranges::replace_if(
        message, [](char c) { return std::string_view("<>&\"\\\n\t").contains(c); }, '?');
    std::vector<std::pair<const ReportKind*, std::string>> reports;
    for (const ReportKind& kind : report_kinds()) {
        for (const Option* option : kind.options) {
            const std::string path = option->text(given);
            if (path.empty() || (option == &option::kJson && prints_only_json(given))) continue;
            std::optional<std::string> problem = make_folder_of(path);
            if (!problem) problem = check_writable(path);
            if (problem) return problem;
            if (can_be_replaced(path)) reports.emplace_back(&kind, path);
        }
    }
    for (const auto& [kind, path] : reports) write_stand_in(*kind, path, message);
    return std::nullopt;
}

bool has_no_result(const std::string& path) {
    const std::string head = can_be_replaced(path) ? head_of(path) : "";
    return head.empty() || head.starts_with(kJsonStandIn);
}

bool has_own_runs(const std::string& path) {
    return !has_no_result(path) && head_of(path).find("\n \"merged\": true") == std::string::npos;
}

void replace_earlier_reports(const Subcommand& command, const std::vector<std::string>& words) {
    replace_reports(command, words, "the command has not finished", true);
}

void end_stand_ins(const Subcommand& command, const std::vector<std::string>& words, int code) {
    replace_reports(command, words,
                    fmt::format("the command ended with exit code {}, without this report", code),
                    false);
}

}  // namespace wavetank
