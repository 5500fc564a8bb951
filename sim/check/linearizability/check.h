// The linearizability oracle. Can the results that the clients saw be explained if the operations
// took effect one at a time, each at some instant between its invocation and its completion?
// (Herlihy & Wing 1990; Raft promises this, thesis 6.3.)
//
// The oracle uses only the clients' history, and its own sequential model of the key-value machine
// (semantics: core/applications/key_value/kv.h). An absent key is a state of its own. A failed
// compare-and-set is an observation. A failed operation had no effect. An operation with an unknown
// outcome may take effect at any time after its invocation, or never.
//
// Keys are checked separately, the smallest history first, in rounds with growing budgets over all
// undecided keys. The check ends at the first illegal key. The work is counted and not timed, so
// the report depends only on the history and the budget.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/fields.h"
#include "sim/record/history.h"

namespace wavetank {

enum class Linearizability : uint8_t { Ok, Illegal, Unknown };
const char* name_of(Linearizability verdict);  // "ok", "illegal", "unknown"

struct LinearizabilityBudget {
    // The number of configurations and steps that may be tried, over all keys. Finding the evidence
    // may take at most the same number again, but never more than kEvidenceExpansionsMax.
    uint64_t expansions_max = 20'000'000;
    // For one algorithm on one key, in addition to the history itself.
    uint64_t bytes_max = uint64_t{1} << 30;
};
WAVETANK_FIELDS(LinearizabilityBudget, expansions_max, bytes_max);

constexpr uint64_t kEvidenceExpansionsMax = 1'000'000;

// Shows why a history is illegal: no order of these few operations explains all their results.
struct Counterexample {
    // What the value could be when the illegal operation completed; empty if that is not known.
    std::string possible_values;
    std::string value_before;             // the value before these operations
    bool from_start = true;               // nothing was done to the key before these operations
    std::vector<std::size_t> operations;  // by position in the history, with the illegal one
};

struct LinearizabilityReport {
    Linearizability verdict = Linearizability::Ok;
    std::string key;                       // the illegal key, or the smallest undecided one
    std::optional<std::size_t> operation;  // Illegal: the first completion that cannot be explained
    Counterexample counterexample;         // Illegal: for callers that write their own text
    std::string evidence;                  // text for the reader; empty if Ok
    uint64_t expansions = 0;               // used for the verdict
};

// Requires that all positions (`invoked`, `completed`) are different, and that no completion is
// before its invocation. If the budget is too small, the verdict is Unknown, never a wrong Ok or
// Illegal.
LinearizabilityReport check_linearizability(const std::vector<KvOperation>& operations,
                                            const LinearizabilityBudget& budget);

}  // namespace wavetank
