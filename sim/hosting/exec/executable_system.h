// An executable for one run, as the library of a whole key-value store that passes system calls.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "sim/hosting/exec/executable.h"
#include "sim/hosting/exec/executable_facts.h"
#include "sim/hosting/library/system_library.h"

namespace wavetank {

struct ExecutableRun;

class ExecutableSystem {
 public:
    // Requires that plan_of accepts `executable`, also with the command `upgrade` unless that is
    // empty. `exports` are those of the trial run. `facts` may be null, and is complete when this
    // object ends, which must be after all servers.
    ExecutableSystem(const Executable& executable, const std::string& upgrade,
                     const LibraryExports& exports, ExecutableFacts* facts);
    ~ExecutableSystem();

    Libraries libraries() const { return {&first_, &later_, habits_}; }
    // As wavetank_checks.
    std::vector<wt_check> checks();

 private:
    void add_checks_of_patterns(std::vector<wt_check>* all) const;

    std::unique_ptr<ExecutableRun> run_;
    SystemLibrary first_;
    SystemLibrary later_;
    LibraryHabits habits_;
    bool has_cas_;
    ExecutableFacts* facts_;
    std::string about_answers_;                // for `checks`
    std::vector<std::string> about_patterns_;  // likewise
};

// What every executable has, before its trial run.
LibraryExports exports_of_executable();

}  // namespace wavetank
