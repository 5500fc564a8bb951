// Reports are written as streams, because they may be larger than the memory.
#include "tools/wavetank/simulate/report_files.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <ctime>
#include <filesystem>
#include <fstream>

#include "core/base/text.h"
#include "reports/stored/failure_folder.h"
#include "scenarios/language/files.h"
#include "tools/wavetank/base/option_names.h"
#include "tools/wavetank/base/report_stand_ins.h"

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

void report_unfinished(const CiReports& reports, const std::string& folder) {
    write_unfinished_report(option::kJunit, reports.junit_file, folder);
    write_unfinished_report(option::kHtml, reports.html_file, folder);
}

void write_report(const std::string& path, std::optional<std::string>* problem,
                  const std::function<void(std::ostream&)>& content) {
    namespace fs = std::filesystem;
    if (path.empty()) return;
    const auto write_to = [&](const std::string& file) {
        std::ofstream out(file, std::ios::binary);
        if (out) content(out);
        out.close();
        return !out.fail();
    };
    // The stand-in stays until the report is whole. Other files are written in place: links,
    // devices, mount points, and those in a folder that is read-only or full.
    std::error_code failed;
    const fs::file_status old = fs::symlink_status(path, failed);
    if (fs::is_regular_file(old) && fs::hard_link_count(path, failed) == 1) {
        const std::string draft = fmt::format("{}.{}.part", path, ::getpid());
        const bool is_whole = write_to(draft);
        fs::permissions(draft, old.permissions(), failed);
        if (is_whole && std::rename(draft.c_str(), path.c_str()) == 0) return;
        fs::remove(draft, failed);
    }
    if (write_to(path)) return;
    const std::string words = fmt::format("cannot write '{}': {}", path, std::strerror(errno));
    *problem = *problem ? **problem + "\n" + words : words;
    if (fs::is_regular_file(old)) fs::resize_file(path, 0, failed);  // for its stand-in
}

}  // namespace wavetank
