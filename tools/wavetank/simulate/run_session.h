// One call of `wavetank run`: makes the runs in workers, writes the reports, and prints the
// verdict.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "reports/session.h"
#include "scenarios/run/explain.h"
#include "scenarios/run/one_run.h"
#include "scenarios/run/selection.h"
#include "scenarios/run/worker_pool.h"
#include "tools/wavetank/base/subcommand.h"
#include "tools/wavetank/simulate/progress_line.h"
#include "tools/wavetank/simulate/run_request.h"

namespace wavetank {

class RunSession {
 public:
    RunSession(const Program& program, RunRequest request, SelectedScenarios selected);
    int run();

 private:
    uint64_t seeds() const { return request_.seeds.last - request_.seeds.first + 1; }
    bool is_single() const { return session_.planned == 1; }
    // A recorded failure is run with its own seed, unless seeds were given.
    uint64_t seed_of(const Selected& scenario, uint64_t number) const {
        const bool recorded = scenario.seed && !request_.has_seeds;
        return recorded ? *scenario.seed : request_.seeds.first + number;
    }
    bool has_recorded() const {
        return !request_.has_seeds &&
               std::any_of(scenarios_.begin(), scenarios_.end(),
                           [](const Selected& scenario) { return scenario.seed.has_value(); });
    }
    void print_head();
    void print_result();
    bool time_is_up() const;
    void show_progress();
    Result<int> make_runs();
    Result<int> merge_runs();
    std::optional<RunTask> next_task();
    RunRecord make_in_worker(const RunTask& task, const LiveReport& report) const;
    const std::string& command_words(uint32_t file);
    void take(TaskResult result);
    void tell_problem(const RunEntry& entry);
    void tell_drawn(const RunRecord& record);
    void print_next_drawn();
    int explain_the_rest();
    // `apart`: in a process of its own.
    void write_page(const OneRun& run, const RunEntry& entry, bool apart) const;
    std::optional<std::string> write_reports();
    std::optional<std::string> write_failures();

    const Program& program_;
    const RunRequest request_;
    const std::string head_;
    const std::vector<Selected> scenarios_;
    Session session_;
    ProgressLine progress_;
    const std::chrono::steady_clock::time_point started_ = std::chrono::steady_clock::now();
    VerdictCounts counts_;
    std::string notes_;  // about the files written
    std::optional<std::string> trace_problem_;
    std::map<uint32_t, std::string> command_words_;  // see short_words_of
    uint64_t handed_out_ = 0;
    // For a swarm: the lines of finished runs, by seed, that cannot be printed yet, because an
    // earlier run has not finished.
    std::map<uint64_t, std::string> drawn_;
    uint64_t next_drawn_;
};

}  // namespace wavetank
