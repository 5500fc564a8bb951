// JUnit XML: a testsuite per scenario, a testcase per seed. There is no standard. The strict form
// is valid under the schemas of Ant and of Jenkins, so every reader accepts it. Its failure text
// and suite properties contain file, seed and reproduction command. GitLab also reads
// testcase/@file and testcase/system-out, which both schemas forbid. So there is a second form for
// GitLab.
//
// A failed run becomes <failure type="oracle">, and an unknown one <error type="unknown">. A run
// that could not be checked is never <skipped>, because it must not look harmless. A run that
// passed with a known failure is, as an expected failure is in pytest, and so is a file that was
// left out.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "reports/ci/overview.h"
#include "reports/session.h"

namespace wavetank {

enum class JunitFlavor : uint8_t { Strict, Gitlab };
// Reads "strict" or "gitlab".
std::optional<JunitFlavor> parse_junit_flavor(std::string_view name);

// Requires complete(session).
void write_junit(std::ostream& out, const Session& session, JunitFlavor flavor);
std::string junit_xml(const Session& session, JunitFlavor flavor);

// For a hunt: a test for each scenario, or for each of its causes. `session` says who made the
// runs.
void write_junit(std::ostream& out, const Session& session, const Overview& hunt,
                 JunitFlavor flavor);

}  // namespace wavetank
