// A requirement is something that the user has written or named, and that no single run can judge:
// a file, a seed, a step, a limit over many seeds. It is open until it is shown to be met. The
// tally (tally.h) makes these rows, and all reports show them beside the runs.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/record/run_record.h"

namespace wavetank {

struct Requirement {
    enum class State : uint8_t {
        Open,
        Met,
        Broken,
        Waived,  // by the user, or because another command judges it
    };
    RequirementKind kind = RequirementKind::OfFile;
    std::string scenario;
    std::string file;
    std::string name;
    State state = State::Open;
    std::string message;
    // If it is broken; each may be empty.
    std::string explanation = {};  // lines
    std::string command = {};
    std::string page = {};
};

// Pass if it is met or waived.
Verdict verdict_of(Requirement::State state);

// "pass", "fail", "unknown" or "skipped".
inline const char* outcome_of(const Requirement& row) {
    return row.state == Requirement::State::Waived ? "skipped" : name_of(verdict_of(row.state));
}

}  // namespace wavetank
