// The functions of the simulator that the command line needs: find, parse, draw, explain, print and
// run scenarios. It is an interface, so that tests can use an engine that crashes and hangs on
// request.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/base/result.h"
#include "scenarios/generate/matrix.h"
#include "sim/record/history.h"
#include "sim/record/run_record.h"
#include "sim/run/simulation.h"
#include "sim/setup/setup.h"
#include "sim/setup/system_setup.h"
#include "tools/runner/workers/run_progress.h"

namespace wavetank {

struct StopAt {
    uint64_t event = UINT64_MAX;     // the run stops after this event
    std::vector<ServerId> describe;  // the servers whose state to describe then
    bool keep_history = false;       // the clients' history
    // If set, the run also stops when `progress->stop` is set, and tells when its checks begin.
    RunProgress* progress = nullptr;
    Instant time = Instant::never();  // the run stops before a later event; not with `progress`
};

struct StoppedRun {
    RunRecord record;
    ServerId next;  // the server to which the next event would happen; zero if there is none
    std::vector<std::string>
        states;  // one for each server in StopAt::describe, with several lines each
    std::vector<Operation> history;  // if keep_history was set
    bool out_of_time = false;        // StopAt::progress has stopped it
    bool reached_time = false;       // StopAt::time has
    std::string busiest_link = {};   // these two: if it is out of time
    std::string awaited = {};
};

class Engine {
 public:
    virtual ~Engine() = default;
    // The servers of a shared library that take part; empty: our own core.
    virtual SystemSetup system() const { return {}; }
    // With real servers: where runs that do not pass leave their logs and recordings.
    virtual std::string real_runs() const { return ""; }
    // False if no run checks the rules of conformance, whatever its scenario says.
    virtual bool conformance() const { return true; }
    // All scenario files at these paths; those of a folder are sorted.
    virtual Result<std::vector<std::string>> find(const std::vector<std::string>& paths) const = 0;
    // The error lists all mistakes in the text.
    virtual Result<Setup> parse(std::string_view text, const std::string& file) const = 0;
    // What this scenario needs and this program does not have, in words; empty if there is nothing.
    virtual std::string need_of(const Setup&) const { return ""; }
    virtual std::string explain(const Setup& setup) const = 0;
    // The text of a scenario file. Parsing it gives the same setup.
    virtual std::string print(const Setup& setup) const = 0;
    // The random scenario that the swarm creates from a seed.
    virtual Setup draw(uint64_t seed) const = 0;
    // The rows of the option matrix, and a table that describes them.
    virtual std::vector<MatrixRow> matrix(const Setup& scenario) const = 0;
    virtual std::string table(const std::vector<MatrixRow>& rows) const = 0;
    // The same setup and seed give the same run.
    virtual StoppedRun run(const Setup& setup, uint64_t seed, const RunOptions& options,
                           const StopAt& stop) const = 0;
    // How this finding of that run came about; empty if nobody can tell.
    virtual std::vector<Fact> story(const Setup& setup, uint64_t seed,
                                    const Finding& finding) const = 0;
};

}  // namespace wavetank
