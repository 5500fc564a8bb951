// Gives the verdict on a recorded history. It is Ok or Illegal only if the whole file was read, and
// if it does not depend on a guess. If the file can be understood in two ways (by its lines or by
// :time, with or without its reads of nil, with 1 equal to "1" or not), both are checked. If they
// disagree, the verdict is Unknown, and a remark says how to choose.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/linearizability/check.h"
#include "sim/histories/read_history.h"

namespace wavetank {

enum class HistoryOrder : uint8_t { Lines, Time, Index };

struct HistoryJudging {
    HistoryReading reading = {};
    // The order of real time. If not set, it is that of the lines, unless the stamps contradict it.
    std::optional<HistoryOrder> order = {};
    LinearizabilityBudget budget = {};  // for each way to understand the file
};

struct HistoryJudgement {
    Linearizability verdict = Linearizability::Unknown;
    std::string reason;                // for Unknown, in a few words
    std::vector<std::string> remarks;  // the details of the reason, and what was left out
    RecordedHistory history;           // in the order in which it was checked
    LinearizabilityReport report;      // only for Illegal; refers to `history`
};

// The errors are those of read_history.
Result<HistoryJudgement> judge_history(std::string_view text, const HistoryJudging& judging = {});

}  // namespace wavetank
