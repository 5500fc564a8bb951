// Finds the date of an executable's runs: one at which the certificates that its servers open are
// valid. It depends only on the content of these files, so a seed gives the same run on each day.
//
// A server may refuse a certificate at once. So a trial run that opens one which needs another date
// ends, and a new one begins with that date in its command.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/hosting/executable.h"
#include "tools/runner/workers/worker_process.h"

namespace wavetank {

class TrialDate {
 public:
    // A date in the command always stays. With `keeps_usual_date`, so does the lack of one.
    TrialDate(const Executable& executable, bool keeps_usual_date);

    // For the next trial run, and for all runs after the last one.
    Executable executable() const;
    // In the worker of a trial run, for each real file that is opened. It may end the process.
    void on_opened(const std::string& path, const LiveReport& report);
    // True if these notes of that worker ask for another trial run.
    bool moves_by(const std::vector<std::string>& notes);

 private:
    using Validity = std::pair<int64_t, int64_t>;  // from and until, in seconds since 1970
    int64_t best_date() const;

    Executable given_;
    bool is_fixed_;
    std::set<Validity> seen_;
    std::optional<int64_t> date_;
};

}  // namespace wavetank
