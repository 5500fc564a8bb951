// Makes the runs of every command, so that a run has the same verdict in all of them. The runner
// owns the timeout, the number of processes, the isolation of libraries, the contract check of the
// application, and the sample of runs that are repeated. No run is made in the calling process.
//
// After SIGINT or SIGTERM it makes no more runs; callers ask signal() before they use a result.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "core/application/machine.h"
#include "core/base/build_info.h"
#include "reports/session.h"
#include "tools/runner/engine.h"
#include "tools/runner/one_run.h"
#include "tools/runner/simulation_engine.h"
#include "tools/runner/workers/isolated.h"
#include "tools/runner/workers/worker_pool.h"

namespace wavetank {

struct RunnerOptions {
    std::string program = "wavetank";  // its name in commands
    BuildInfo build = {};
    MakeMachine machine = nullptr;  // the application; null: the key-value store
    uint32_t jobs = 1;
    Duration timeout = kRunTimeout;
    bool waits_for_slow_runs = false;  // the timeout ends only a run that hangs
    std::optional<Duration> timeout_of_executables = std::nullopt;  // in place of `timeout`
    bool check_determinism = false;  // all runs are repeated, also in a new process
    bool conformance = true;         // see Engine; for use_system
    // If set, it is called once when a single run has taken some seconds.
    std::function<void(Duration timeout)> on_long_run = {};

    Duration timeout_for(const SystemSetup& system) const {
        return system.is_executable() ? timeout_of_executables.value_or(timeout) : timeout;
    }
};

// What a worker is to do for a task.
struct RunJob {
    Setup setup;
    OneRunOptions options = {};
};

// If the worker has ended without a result, the record has only seed, verdict and findings.
struct RunOutcome : MadeRun {
    RunTask task;
    Duration wall;
    std::string output;  // what the worker printed, printable; usually empty
};

// Many runs. `job` is called in a worker, and may be called here, too; all others only here.
struct RunBatch {
    std::function<std::optional<RunTask>()> next;  // nothing: no more runs
    std::function<RunJob(const RunTask&)> job;
    std::function<void(RunOutcome)> done;  // in the order in which runs end
    std::function<void()> tick = [] {};
    std::optional<Duration> timeout = {};       // a shorter one than the runner's
    std::optional<Duration> time_for_all = {};  // runs that have not ended then have no outcome
    LineSink told = {};                         // see OneRunOptions::tells_from
    bool confirms_failures = true;  // false: a failure counts although it may not repeat
};

// What a single run shows while it is made. Each may be empty.
struct RunDisplay {
    NarrationSink narrated = {};
    std::function<void(std::string_view)> printed = {};  // by the system under test
    LineSink told = {};
    std::optional<Duration> time = {};  // after which the run is abandoned
};

class Runner {
 public:
    // `engine` must outlive the runner.
    Runner(const Engine& engine, RunnerOptions options)
        : engine_(engine), options_(std::move(options)) {}

    const Engine& engine() const { return own_engine_ ? *own_engine_ : engine_; }
    // From now on, engine() is a simulator with these servers: for the scenario in this file, or
    // for all others if `file` is empty.
    void use_system(const SystemSetup& system, const std::string& file = "");
    // The libraries that only single files use.
    const std::set<std::string>& libraries_of_files() const { return libraries_; }
    void check_determinism() { options_.check_determinism = true; }
    bool has_application() const;
    const RunnerOptions& options() const { return options_; }
    int signal() const { return signal_; }  // that has ended the runs; or zero

    // Whether the application keeps the rules for replication. If it does not, it would fail in
    // many ways, so commands ask before their first run. Nothing if it does; otherwise the verdict
    // is Fail, or Unknown if the check did not finish.
    std::optional<Finding> check_application();

    // An error if no worker could be started.
    std::optional<Error> run_all(const RunBatch& batch);
    RunOutcome run(const OneRun& run, const OneRunOptions& options = {},
                   const RunDisplay& display = {});

    // Other work that makes runs, such as writing a page. It gets the time of several runs, or
    // `time`.
    template <class Message>
    Isolated<Message> isolated(const std::function<Message()>& work,
                               std::optional<Duration> time = std::nullopt) {
        const auto run = [&](const RunTask&, const LiveReport&) {
            return work().SerializeAsString();
        };
        return message_in<Message>(in_one_worker(options_of_other_work(time), {.run = run}).result);
    }

    // A session without runs, which says who makes them: program, build, system and limits.
    Session new_session() const;
    // A digest of the application and of the libraries. It reads their files.
    uint64_t digest_of_tested() const;

 private:
    PoolOptions pool_options() const;
    std::optional<Error> run_in_pool(const RunBatch& batch);
    std::optional<Error> run_and_confirm(const RunBatch& batch);
    using DeadRuns = std::multimap<std::pair<uint32_t, uint64_t>, RunOutcome>;  // by file and seed
    std::optional<Error> judge_before_death(const RunBatch& batch, const DeadRuns& dead);
    PoolOptions options_of_other_work(std::optional<Duration> time) const;
    TaskResult in_one_worker(const PoolOptions& options, const PoolHooks& hooks);
    std::string make_in_worker(const OneRun& run, const OneRunOptions& options,
                               const LiveReport& report) const;
    RunRecord make_again(const OneRun& run, const OneRunOptions& options);
    RunOutcome outcome_of(TaskResult result) const;
    bool has_libraries() const { return !engine().system().empty() || !libraries_.empty(); }

    const Engine& engine_;
    std::unique_ptr<SimulationEngine> own_engine_;
    std::set<std::string> libraries_;
    RunnerOptions options_;
    int signal_ = 0;
    bool has_had_pool_ = false;
};

// The options that give this library or executable, each with its value.
std::vector<std::pair<std::string, std::string>> options_of(const SystemSetup& system);
// The options that give this system, for a shell; empty for our own core.
std::string words_of(const SystemSetup& system);

}  // namespace wavetank
