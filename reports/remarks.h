// What the runs of one scenario have tested less than its file seems to say.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/record/run_record.h"

namespace wavetank {

class Remarks {
 public:
    void add(const RunRecord& record);
    // "line 7: ... (3 of 20 runs)", in the order of the file. A random fault is named only if it
    // has happened in no run, because some seeds of any scenario miss it.
    std::vector<std::string> lines() const;

 private:
    uint64_t runs_ = 0;
    std::map<std::string, uint64_t> on_steps_;  // both with the number of their runs
    std::map<std::string, uint64_t> idle_random_faults_;
};

}  // namespace wavetank
