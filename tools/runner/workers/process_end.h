// How a worker ended without a result, and what that means for its run. A crash and a hang are
// failures of the system under test. A limit of time or memory is not, nor is a failed CHECK of the
// simulator, nor any end of a worker whose servers are other processes: then the verdict is
// unknown.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "core/base/time.h"
#include "sim/record/run_record.h"
#include "tools/runner/workers/run_progress.h"

namespace wavetank {

struct ProcessEnd {
    enum class Kind : uint8_t {
        Crashed,        // by a signal of its own, or by exit()
        InvalidResult,  // it sent something that cannot be read
        Stuck,          // in one event, at the timeout
        TimedOut,       // but not stuck
        OutOfMemory,
        Killed,     // from outside, for example by the kernel because memory ran out
        Abandoned,  // by the parent: a signal came, the time was over, or no worker could start
    };
    Kind kind = Kind::Crashed;
    int status = 0;  // of waitpid(2)
    RunStage stage = RunStage::Other;
    uint64_t events = 0;              // that it had finished
    bool computed = false;            // Stuck: it used the CPU, and did not sleep
    Duration timeout = {};            // that it had
    int signal = 0;                   // Abandoned: that the parent got; or zero
    std::string output = {};          // what it printed; Abandoned: why no worker could start
    std::string place = {};           // Crashed: see RunProgress::place_of_crash
    std::string own_defect = {};      // see RunProgress::own_defect
    bool has_no_server_code = false;  // see RunProgress
    // What it printed in its last event; nothing if it has not marked that (kLastEventMark).
    std::optional<std::string> last_output = {};
};

// What a worker returns.
template <class T>
using Isolated = std::variant<T, ProcessEnd>;

// The finding of a run that ended in this way. Its verdict is Fail or Unknown.
Finding finding_of(const ProcessEnd& end);
// The output from the line of the first panic, exception or assertion on; empty if there is none.
std::string_view from_panic(std::string_view output);
// Removes the lines that an adapter prints for finding_of, in case its process ends.
std::string without_reasons_of_adapter(std::string output);

}  // namespace wavetank
