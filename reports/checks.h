// What was checked in a run, and what was not, in words.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "reports/session.h"
#include "sim/record/run_record.h"

namespace wavetank {

// "the library has not shown them"; empty if the check was made.
std::string why_missing(const Check& check);

// One line for all that was checked, and one for each reason why something was not:
// "Wavetank did not check the recovery after the faults, because the run was stopped early."
std::vector<std::string> checks_in_words(const std::vector<Check>& checks);

// The same for many runs. A check that only some have made is listed with their number.
std::vector<std::string> checks_in_words(const Session& session);

struct Untested {
    std::string what;
    std::string cure;  // what the user can do to test it
};
struct MissingChecks {
    std::vector<Untested> rows;
    std::vector<std::string> sentences;  // on those without a cure
};
// Only the checks that no run has made and some scenario always lacks, or that were turned off.
// `more` are the last rows. Beside rows, it does not say what no library can show.
MissingChecks missing_checks(const Session& session, const std::vector<Untested>& more);
// The same checks, all as sentences.
std::map<std::string, std::vector<std::string>> checks_never_made_by_scenario(
    const Session& session);
// Only those that were lost in some run (Check::is_lost). The functions above include them.
std::vector<std::string> checks_lost(const Session& session);

// "safety: At most one server wins an election in a term." Only a failure has a kind.
std::string words_of_rule(std::string_view oracle, Verdict verdict);

}  // namespace wavetank
