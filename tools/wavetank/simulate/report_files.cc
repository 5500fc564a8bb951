// Reports are written as streams, because they may be larger than the memory.
#include "tools/wavetank/simulate/report_files.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <ctime>
#include <filesystem>
#include <fstream>

#include "core/base/text.h"
#include "reports/ci/overview_page.h"
#include "reports/stored/failure_folder.h"
#include "scenarios/language/files.h"
#include "tools/wavetank/base/option_names.h"

namespace wavetank {
namespace {

std::string utc_now() {
    const std::time_t now = std::time(nullptr);
    std::tm parts = {};
    ::gmtime_r(&now, &parts);
    char text[32];
    return {text, std::strftime(text, sizeof(text), "%Y-%m-%dT%H:%M:%S", &parts)};
}

std::string host_name() {
    char name[256] = {};
    return ::gethostname(name, sizeof(name) - 1) == 0 ? printable(name) : "localhost";
}

}  // namespace

std::optional<Error> read_ci_reports(const Arguments& given, CiReports* reports) {
    reports->junit_file = option::kJunit.text(given);
    reports->html_file = option::kHtml.text(given);
    if (!option::kJunitFlavor.in(given)) return std::nullopt;
    const std::string flavor = option::kJunitFlavor.text(given);
    const auto parsed = parse_junit_flavor(flavor);
    if (!parsed) {
        return Error{
            fmt::format("--junit-flavor must be strict or gitlab, but it is '{}'", flavor)};
    }
    reports->junit_flavor = *parsed;
    return std::nullopt;
}

Session session_from_now(const Runner& runner) {
    Session session = runner.new_session();
    session.started = utc_now();
    session.host = host_name();
    return session;
}

std::optional<Error> refuse_scenario_as_report(const std::string& path) {
    std::error_code none;
    if (!names_a_scenario(path) || !std::filesystem::exists(path, none)) return std::nullopt;
    return Error{
        fmt::format("'{}' is a scenario, so no report is written to it; does the option "
                    "before it lack its file?",
                    printable(path))};
}

std::optional<std::string> try_report(const std::string& path) {
    if (path.empty()) return std::nullopt;
    if (const auto error = refuse_scenario_as_report(path)) return error->message;
    const std::string folder = std::filesystem::path(path).parent_path().string();
    const std::optional<std::string> problem = folder.empty() ? std::nullopt : make_folder(folder);
    return problem ? problem : write_file(path, "");
}

void report_unfinished(const CiReports& reports, const Runner& runner, const std::string& folder) {
    Session session = session_from_now(runner);
    session.file_results.push_back(
        {.kind = FileResult::Kind::Runs,
         .scenario = "wavetank",
         .file = "",
         .name = "unfinished",
         .verdict = Verdict::Unknown,
         .message =
             "the command has not finished" +
             (folder.empty() ? "" : "; any failures so far are below " + printable(folder))});
    std::optional<std::string> told_at_the_end;
    std::error_code none;
    // A pipe or a terminal cannot take a report back.
    if (std::filesystem::is_regular_file(
            std::filesystem::symlink_status(reports.junit_file, none))) {
        write_report(reports.junit_file, &told_at_the_end,
                     [&](std::ostream& out) { write_junit(out, session, reports.junit_flavor); });
    }
    if (std::filesystem::is_regular_file(
            std::filesystem::symlink_status(reports.html_file, none))) {
        write_report(reports.html_file, &told_at_the_end, [&](std::ostream& out) {
            Overview overview = overview_of(session);
            overview.headline = session.file_results.front().message;
            write_overview_page(out, overview, reports.html_file, {});
        });
    }
}

void write_report(const std::string& path, std::optional<std::string>* problem,
                  const std::function<void(std::ostream&)>& content) {
    if (path.empty()) return;
    std::ofstream out(path, std::ios::binary);
    if (out) content(out);
    out.close();
    if (out) return;
    const std::string words = fmt::format("cannot write '{}': {}", path, std::strerror(errno));
    *problem = *problem ? **problem + "\n" + words : words;
}

}  // namespace wavetank
