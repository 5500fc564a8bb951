// Reports are written as streams, because they may be larger than the memory.
#include "tools/wavetank/simulate/report_files.h"

#include <fmt/format.h>
#include <unistd.h>

#include <ctime>

#include "core/base/output_file.h"
#include "core/base/text.h"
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

const char* unless_scenario(const std::string& path) {
    return names_a_scenario(path) ? "is a scenario" : nullptr;
}

void write_report(const std::string& path, std::optional<std::string>* problem,
                  const std::function<void(std::ostream&)>& content) {
    const std::optional<std::string> words =
        path.empty() ? std::nullopt : write_whole(path, content);
    if (words) *problem = *problem ? **problem + "\n" + *words : words;
}

}  // namespace wavetank
