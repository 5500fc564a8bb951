// One round of a check as a plain struct, and the rules that give it a note if it has tested
// nothing. They ask what a control run would show: would the check also have passed if all servers
// had been paused at its cause? In doubt there is no note, because the result shows the evidence.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/timeline/step_causes.h"

namespace wavetank {

struct Round {
    const Step* step = nullptr;
    CheckForm form = CheckForm::When;
    // False for a `when` that only waits for the right moment, and for most measuring steps.
    bool is_claim = false;
    Expect question = {};  // the part of the condition that has decided

    // What the result shows (sim/record/evidence.h).
    Duration time = {};
    Duration age = {};
    uint64_t first = 0;
    uint64_t last = 0;
    uint64_t nearest = 0;
    uint64_t down = 0;
    Activity activity = {};
    FaultsOfPeriod in_force = {};
    std::string remark = {};

    // What the rules need besides.
    const char* nobody = nullptr;  // what it names was not there (vacuous_conditions.h)
    const Step* cause = nullptr;   // the last one that it is about; null: the start of the run
    const Step* fault = nullptr;   // the one after which it needed an operation
    // Its cause cannot have come too late for it: the condition was false at its cause or later, or
    // it is of a kind that need not become false, such as a wait that only prepares a request.
    bool is_conclusive = false;
    bool was_late = false;  // still false when its `within` had passed since its cause
    Duration covered = {};  // the time after its cause or mark until its end
    bool has_operations = true;
    bool is_calm = false;  // no fault or request has come before its end, except for random ones
                           // that were over
};

// Why the round has tested nothing, with its evidence and an advice. Empty if it has.
std::string note_on(const Round& round);

// These three are known only later. The condition was true until the check ended, but false when
// the servers had reacted to its cause; they need about `notice` for that.
std::string note_on_early_end(const Round& round, Duration notice);
// The run had faults or requests, but not in the time of this round.
std::string note_on_calm_time(const Round& round);
std::string note_on_unwritten(const ServerQuestion& key);

}  // namespace wavetank
