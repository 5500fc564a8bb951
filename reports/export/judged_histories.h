// The results of `wavetank check-history` for programs and CI systems: one entry for each file.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/record/run_record.h"

namespace wavetank {

struct JudgedHistory {
    std::string file;
    std::optional<Verdict> verdict = {};  // none: the file was refused
    std::string message = {};             // one line, such as "not linearizable"
    std::string details = {};             // as on the screen
    uint64_t operations = 0;
    uint64_t line = 0;  // of the operation that no order explains; zero if there is none
};

// The worst result of all: "refused", "fail", "unknown" or "pass".
const char* worst_result(const std::vector<JudgedHistory>& histories);

std::string histories_json(const std::vector<JudgedHistory>& histories);

// In the strict form of reports/ci/junit.h. A refused file is an error, like an unknown verdict.
// `started` is UTC, YYYY-MM-DDThh:mm:ss.
std::string histories_junit(const std::vector<JudgedHistory>& histories,
                            const std::string& started);

}  // namespace wavetank
