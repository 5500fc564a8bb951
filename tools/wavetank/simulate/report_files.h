// The report files that `run` and `hunt` write for a CI system.
#pragma once

#include <functional>
#include <iosfwd>
#include <optional>
#include <string>

#include "reports/ci/junit.h"
#include "tools/runner/runner.h"
#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

// An empty path: that file is not wanted.
struct CiReports {
    std::string junit_file;
    JunitFlavor junit_flavor = JunitFlavor::Strict;
    std::string html_file;
};
std::optional<Error> read_ci_reports(const Arguments& given, CiReports* reports);

// A session without runs, which begins now on this host.
Session session_from_now(const Runner& runner);

// A FileGuard (command_table.h).
const char* unless_scenario(const std::string& path);
// Does nothing for an empty path. Adds a line to `problem` if it fails.
void write_report(const std::string& path, std::optional<std::string>* problem,
                  const std::function<void(std::ostream&)>& content);

}  // namespace wavetank
