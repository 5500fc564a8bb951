// What this program makes of the causes that earlier hunts have stored. Their keys may be those of
// another build or release. The small scenario of a cause tells which key it has today.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "tools/runner/hunt/hunt_results.h"
#include "tools/runner/runner.h"
#include "tools/runner/selection.h"

namespace wavetank {

struct EarlierCauses {
    // Those whose small scenario passes, or whose step was corrected, so they seem to be fixed. A
    // new failure with such a cause shows that it is not.
    std::set<std::string> passing;
    std::set<std::string> stored;               // all keys
    std::map<std::string, std::string> of_key;  // the stored key, by the key of today

    // The key under which this failure is stored.
    std::string stored_key(const RunRecord& failure) const;
};

// Runs the small scenario of each cause. `scenarios` are those of the present hunt.
EarlierCauses try_earlier_causes(Runner& runner, HuntResults& results,
                                 const std::vector<Selected>& scenarios);

}  // namespace wavetank
