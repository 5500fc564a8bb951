// A result that belongs to a scenario, but to none of its runs: that it was left out, a note
// under --strict-notes, or the verdict of a limit over many seeds. All reports show these beside
// the runs.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/record/run_record.h"

namespace wavetank {

struct FileResult {
    enum class Kind : uint8_t { LeftOut, Limit, Runs, Note };
    Kind kind = Kind::LeftOut;
    std::string scenario;
    std::string file;
    std::string name;
    std::optional<Verdict> verdict;  // nothing: it is skipped
    std::string message;
    // Of a broken limit; each may be empty.
    std::string explanation = {};  // lines
    std::string command = {};
    std::string page = {};
};

// "pass", "fail", "unknown" or "skipped".
inline const char* outcome_of(const FileResult& result) {
    return result.verdict ? name_of(*result.verdict) : "skipped";
}

}  // namespace wavetank
