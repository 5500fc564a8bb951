// Each stand-in is valid in the format of its report.
#include "tools/wavetank/base/report_stand_ins.h"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <ctime>
#include <filesystem>

#include "core/base/output_file.h"
#include "core/base/text.h"
#include "tools/wavetank/base/json_output.h"
#include "tools/wavetank/base/output_kinds.h"
#include "tools/wavetank/base/output_options.h"

namespace wavetank {
namespace {

struct ReportKind {
    const Option* option;
    OutputKind kind;
    std::string_view beginning;  // of a stand-in, and of no report
    const char* rest;            // with {message}, and perhaps {time}
};

constexpr ReportKind kReportKinds[] = {
    {&option::kJunit, OutputKind::Junit, kJunitStandIn,
     R"(<testsuites><testsuite name="wavetank" package="wavetank" id="0" timestamp="{time}" )"
     R"(hostname="localhost" tests="1" failures="0" errors="1" skipped="0" time="0">)"
     R"(<properties/><testcase name="unfinished" classname="wavetank" time="0">)"
     R"(<error message="{message}" type="unknown"/></testcase><system-out/><system-err/>)"
     "</testsuite></testsuites>\n"},
    {&option::kHtml, OutputKind::Page, kPageStandIn,
     R"(<html lang="en"><meta charset="utf-8"><title>UNKNOWN</title>)"
     "<h1>UNKNOWN: {message}</h1></html>\n"},
    {&option::kJson, OutputKind::Json, kJsonStandIn, "{message}\"}}\n"},
    {&option::kTrace, OutputKind::Trace, kJsonStandIn, "{message}\"}}\n"},
    {&option::kDigests, OutputKind::Digests, kDigestsStandIn, "{message}\n"}};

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
    if (!write_whole(path, std::string(kind.beginning) + rest)) return;
    if (!is_output(path, kind.kind) && !is_table(path)) return;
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
    for (const ReportKind& kind : kReportKinds) {
        const std::string path = kind.option->text(given);
        if (path.empty() || path == "-" || !can_be_replaced(path)) continue;
        std::error_code missing;
        const bool is_empty = std::filesystem::is_empty(path, missing);
        if (ends_of_file(path).starts_with(kind.beginning) ||
            (with_results && (is_empty || is_output(path, kind.kind)) &&
             !is_input(*command.table, given, path)))
            write_stand_in(kind, path, message);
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
    for (const ReportKind& kind : kReportKinds) {
        const std::string path = kind.option->text(given);
        if (path.empty() || (kind.option == &option::kJson && prints_only_json(given))) continue;
        std::optional<std::string> problem = make_folder_of(path);
        if (!problem) problem = check_writable(path);
        if (problem) return problem;
        if (can_be_replaced(path)) reports.emplace_back(&kind, path);
    }
    for (const auto& [kind, path] : reports) {
        const char* const note = is_table(path + kKeptTableEnding)
                                     ? "; the earlier table is in a file beside this one"
                                     : "";
        write_stand_in(*kind, path, message + note);
    }
    return std::nullopt;
}

bool has_no_result(const std::string& path) {
    const std::string head = can_be_replaced(path) ? ends_of_file(path) : "";
    return head.empty() || head.starts_with(kJsonStandIn);
}

bool has_own_runs(const std::string& path) {
    return !has_no_result(path) &&
           ends_of_file(path).find("\n \"merged\": true") == std::string::npos;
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
