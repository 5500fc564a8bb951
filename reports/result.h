// The first screen of a session: the verdict, and then only what the reader can act on. A PASS has
// a table of what was not tested. A failure has the violated rule, its story and two commands.
// Failures with the same cause are shown together. summary.h has all the details.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "core/base/text.h"
#include "reports/checks.h"
#include "reports/session.h"

namespace wavetank {

struct ResultStyle {
    bool colour = false;        // for the first word
    bool brief = false;         // only one line, and more lines for each cause of failures
    bool names_files = false;   // of many runs: a line FAILED for each failing file
    bool is_explained = false;  // this is the output of `wavetank explain`
    bool is_log = false;        // it has all causes and failing files, and wide tables
    bool is_outlined = false;   // `replay` also tells the run
    bool names_build = false;   // as a log does, too
    std::size_t columns = kScreenColumns;
    std::set<std::string> libraries = {};  // that only some of the scenarios have used
    // What the caller knows besides the runs.
    std::size_t left_out = 0;             // scenarios that this system cannot run
    std::string meaning = {};             // of a PASS; a sentence
    std::vector<Untested> untested = {};  // for a PASS
    std::string notes = {};               // lines
};
// "PASS", "FAIL" or "UNKNOWN": the first word of every result.
std::string verdict_word(Verdict verdict, bool colour);

// What follows the verdict in the first line. Requires complete(session).
std::string headline_of(const Session& session);

// Requires complete(session).
std::string result_text(const Session& session, const ResultStyle& style);

}  // namespace wavetank
