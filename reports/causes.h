// Groups the runs that did not pass by their cause. If 29 seeds violate the same rule, this is
// usually one defect, and the shortest of these runs is the easiest to understand.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "reports/session.h"

namespace wavetank {

// The most important finding of a run: the first one that has the same verdict as the run. Null if
// there is none, or if the run has passed. Points into `record`.
const Finding* main_finding(const RunRecord& record);

// Equal for runs that failed for the same cause, as far as their records tell. Empty for a run
// without a finding.
std::string cause_key(const RunRecord& record);

// The first line of a message, printable.
std::string first_line_of(std::string_view message);
// Where a run is from, in one line: the file, with the scenario's name if that says more.
std::string label_of(const std::string& file, const std::string& scenario);

struct Cause {
    Verdict verdict = Verdict::Fail;
    std::string oracle;                 // "no finding" if there is none
    std::vector<const RunEntry*> runs;  // the shortest first; these point into the session
};
// Failures come before unknown verdicts, then the order is by the shortest run. Failures that came
// after a known one are last, both among the causes and in each of them.
std::vector<Cause> causes_of(const Session& session);

}  // namespace wavetank
