// What a scenario asks of one run: operations of clients, actions of steps, random faults and
// settings. Each is entered when it is asked for, and is unmet until somebody has seen it happen.
// So a case that nobody has thought of does not pass in silence.
//
// All rounds of a step, and all operations of a kind, share one entry. Nothing in a run depends on
// them. reports/unmet_in_runs.h joins those of all seeds.
#pragma once

#include <map>
#include <utility>

#include "sim/record/run_record.h"

namespace wavetank {

class Requirements {
 public:
    // With a number that is the same for all seeds.
    using Key = std::pair<RequirementKind, uint64_t>;
    struct Entry {
        const char* block =
            nullptr;           // of the file, which has asked for it; null: `why` names a step
        std::string why = {};  // what the user is told unless it is met
        bool is_met = false;
        uint64_t times_begun = 0;  // of a random fault
        void meet() { is_met = true; }
    };

    // `why` is called only the first time. The result is valid as long as this object.
    Entry& enter(Key key, const char* block, const auto& why) {
        const auto [place, is_new] = entries_.try_emplace(key);
        if (is_new) place->second = {block, why()};
        return place->second;
    }
    const std::map<Key, Entry>& entries() const { return entries_; }

 private:
    std::map<Key, Entry> entries_;
};

}  // namespace wavetank
