// The report files that `run` and `hunt` write for a CI system.
#pragma once

#include <functional>
#include <iosfwd>
#include <optional>
#include <string>

#include "reports/ci/junit.h"
#include "scenarios/run/runner.h"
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

// An error if a report at this path would replace a scenario.
std::optional<Error> refuse_scenario_as_report(const std::string& path);
// Makes the file empty, and creates its folder. Commands do this first, so that an error does not
// appear only after the last run. Returns an error message, or nothing on success.
std::optional<std::string> try_report(const std::string& path);
// Fills the reports with the verdict UNKNOWN, which stays if the command is killed. `folder` has
// the failures, or is empty.
void report_unfinished(const CiReports& reports, const std::string& folder);
// Sets `problem` if it fails.
void write_report(const std::string& path, std::optional<std::string>* problem,
                  const std::function<void(std::ostream&)>& content);

}  // namespace wavetank
