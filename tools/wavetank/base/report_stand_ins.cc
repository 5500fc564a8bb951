// A report and a stand-in are recognized by their first bytes.
#include "tools/wavetank/base/report_stand_ins.h"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <ctime>
#include <filesystem>
#include <fstream>

#include "core/base/text.h"
#include "tools/wavetank/base/option_names.h"

namespace wavetank {
namespace {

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
             return head.starts_with("<?xml") && head.find("<testsuite") != head.npos;
         },
         "<?xml version=\"1.0\"?>\n<!-- No result. -->\n",
         R"(<testsuites><testsuite name="wavetank" package="wavetank" id="0" timestamp="{time}" )"
         R"(hostname="localhost" tests="1" failures="0" errors="1" skipped="0" time="0">)"
         R"(<properties/><testcase name="unfinished" classname="wavetank" time="0">)"
         R"(<error message="{message}" type="unknown"/></testcase><system-out/><system-err/>)"
         "</testsuite></testsuites>\n"},
        {{&option::kHtml, &option::kPlot},
         [](std::string_view head) {
             return head.starts_with("<!DOCTYPE html>") || head.starts_with("<!doctype html>");
         },
         "<!DOCTYPE html>\n<!-- No result. -->\n",
         R"(<html lang="en"><meta charset="utf-8"><title>UNKNOWN</title>)"
         "<h1>UNKNOWN: {message}</h1></html>\n"},
        // A history may begin like this, too. Its first event has the type `invoke`.
        {{&option::kJson, &option::kTrace},
         [](std::string_view head) {
             return (head.starts_with("{\n ") || head.starts_with("{\"version\":") ||
                     head.starts_with("{\"number\":")) &&
                    head.find("invoke\"") == head.npos;
         },
         R"({"version": 1, "verdict": "unknown", "no_result": ")",
         "{message}\"}}\n"},
        {{&option::kDigests},
         [](std::string_view head) {
             const std::size_t end = head.find('\n');
             return end != head.npos && end > 17 && head[end - 17] == ' ' &&
                    head.find_first_not_of("0123456789abcdef", end - 16) == end;
         },
         "no result: ",
         "{message}\n"}};
    return kKinds;
}

// Standard output may be a file, too.
bool can_be_replaced(const std::string& path) {
    std::error_code missing;
    return std::filesystem::is_regular_file(path, missing) && path != "-" &&
           !path.starts_with("/dev/std") && !path.starts_with("/dev/fd/") &&
           !path.starts_with("/proc/");
}

void write_stand_in(const ReportKind& kind, const std::string& path, const std::string& message) {
    const std::string time = fmt::format("{:%Y-%m-%dT%H:%M:%S}", fmt::gmtime(std::time(nullptr)));
    const std::string rest =
        fmt::format(fmt::runtime(kind.rest), fmt::arg("message", message), fmt::arg("time", time));
    // No file is better than a part of one, or than an earlier report.
    if (write_file(path, kind.beginning + rest)) std::remove(path.c_str());
}

// Replaces the stand-ins and empty files that the words name as reports.
void replace_reports(const Subcommand& command, const std::vector<std::string>& words,
                     const std::string& message, bool with_results) {
    const std::string known = fmt::format(" {}", command.options);
    for (std::size_t i = 0; i < words.size() && words[i] != "--"; ++i) {
        const std::size_t sign = words[i].find('=');
        const bool has_value = sign != std::string::npos;
        if (!words[i].starts_with("--") || (!has_value && i + 1 == words.size())) continue;
        const std::string name = words[i].substr(0, sign).substr(2);
        const std::string path = has_value ? words[i].substr(sign + 1) : words[i + 1];
        if (known.find(" " + name + "=") == known.npos || !can_be_replaced(path)) continue;
        for (const ReportKind& kind : report_kinds()) {
            const auto is_named = [&](const Option* option) { return name == option->name; };
            if (std::ranges::none_of(kind.options, is_named)) continue;
            std::string head(1024, '\0');
            std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
            if (!file) continue;  // it is protected
            head.resize(
                static_cast<std::size_t>(file.read(head.data(), std::ssize(head)).gcount()));
            const bool has_no_result = head.empty() || head.starts_with(kind.beginning);
            if (has_no_result || (with_results && kind.is_report(head)))
                write_stand_in(kind, path, message);
        }
    }
}

}  // namespace

void write_unfinished_report(const Option& option, const std::string& path,
                             const std::string& folder) {
    std::string message = "the command has not finished";
    if (!folder.empty()) message += "; any failures so far are below " + printable(folder);
    // No format needs to escape what is left.
    std::ranges::replace_if(
        message,
        [](char c) { return std::string_view("<>&\"\\\n\t").find(c) != std::string::npos; }, '?');
    for (const ReportKind& kind : report_kinds()) {
        if (std::ranges::count(kind.options, &option) > 0 && can_be_replaced(path))
            write_stand_in(kind, path, message);
    }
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
