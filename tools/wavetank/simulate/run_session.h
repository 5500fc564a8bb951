// One call of `wavetank run`: makes the runs in workers, writes the reports, and prints the
// verdict.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "reports/result.h"
#include "reports/session.h"
#include "reports/stored/failure_folder.h"
#include "tools/runner/explain.h"
#include "tools/runner/one_run.h"
#include "tools/runner/run_plan.h"
#include "tools/runner/runner.h"
#include "tools/runner/selection.h"
#include "tools/wavetank/base/subcommand.h"
#include "tools/wavetank/simulate/kept_failures.h"
#include "tools/wavetank/simulate/progress_line.h"
#include "tools/wavetank/simulate/run_request.h"

namespace wavetank {

class RunSession {
 public:
    RunSession(const Program& program, Runner& runner, RunRequest request,
               SelectedScenarios selected);
    int run();

 private:
    bool is_single() const { return session_.planned == 1; }
    std::string seeds_line() const;
    void print_head();
    ResultStyle style_of_result() const;
    void print_result();
    bool time_is_up() const;
    // False on real servers: nothing is learned from making a run again.
    bool repeats() const { return session_.real_runs.empty(); }
    void show_progress();
    std::optional<Error> make_runs();
    std::optional<Error> merge_runs();
    RunJob job_of(const RunTask& task, bool writes_files) const;
    bool writes_files_at_once(const RunName& run) const;
    const Selected& scenario_of(const RunRecord& record) const;
    std::string saved_text_of(const RunRecord& record) const;
    const std::string& command_words(uint32_t file);
    void take(RunOutcome result);
    void save_unfinished(const RunEntry& entry);
    void tell_problem(const RunEntry& entry);
    void tell_drawn(const RunRecord& record);
    void print_next_drawn();
    std::optional<Error> judge_requirements();
    void explain_limit(const Selected& scenario, LimitTally::Judged* limit);
    void prepare_folders();
    void explain_the_rest();
    std::optional<std::string> write_reports();
    std::optional<std::string> write_failures();

    const Program& program_;
    Runner& runner_;
    const RunRequest request_;
    const std::string head_;
    const std::size_t unfit_;  // see SelectedScenarios
    const std::string unfit_words_;
    const std::vector<Selected> scenarios_;
    std::map<std::string, uint32_t> numbers_;  // of the scenarios, by their printable names
    RunPlan plan_;
    Tally tally_;
    Session session_;
    ProgressLine progress_;
    const std::chrono::steady_clock::time_point started_ = std::chrono::steady_clock::now();
    VerdictCounts counts_;
    UnfinishedFailures unfinished_;
    std::string notes_;                              // about the files written
    std::optional<std::string> file_problem_;        // the first one with the files of a run
    std::map<uint32_t, std::string> command_words_;  // see short_words_of
    // For a swarm: the lines of finished runs, by the position of their seeds, that cannot be
    // printed yet, because an earlier run has not finished.
    std::map<uint64_t, std::string> drawn_;
    uint64_t next_drawn_ = 0;
};

}  // namespace wavetank
