// Takes the figures of one run (sim/figures/figures.h). It only looks, so a run is the same with
// and without it.
//
// The measured time begins after the warm-up, with the first leader or the first fault, and ends
// with the faults. As in `wavetank bench`, the throughput counts the answers that arrive in this
// time. The latencies are those of the operations that were due in it, also if they end later or
// get no answer. Rates leave out the time in which the clients are idle.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/figures/figure_histogram.h"
#include "sim/setup/setup.h"
#include "sim/workload/clients.h"
#include "sim/world/world.h"

namespace wavetank {

class Meter final : public OperationTimer {
 public:
    struct Moment {
        uint64_t event = 0;
        Instant at;
    };

    // All must outlive the meter. Without `takes_all` it only finds the outage, which costs little.
    Meter(const Setup& setup, const World& world, Clients& clients, bool takes_all);

    // To be called after each event while looks() is true.
    void look();
    bool looks() const { return looks_; }
    // To be called before the action of each step.
    void on_step(const Step& step);
    void on_random_fault() { is_disturbed_ = true; }
    // A step has measured this value, in millionths of its unit.
    void record(const std::string& figure, uint64_t value);
    void record(const std::string& figure, Duration time);
    // To be called when the faults end. `cut_short`: a step whose fault keeps the cluster from
    // working, and was to last longer; or null.
    void stop(const Step* cut_short);
    Outages::Span outage() const;
    // Which fault the figures do not cover, and what to do; empty if they cover all.
    const std::string& gap() const { return gap_; }
    // When the figure got its largest value, if that is known; otherwise the end of the faults.
    Moment peak_of(const std::string& figure) const;
    // To be called once, at the end of the run. Empty if the run has ended before its faults did.
    FigureValues take();

    // OperationTimer
    void on_begin(uint32_t client, bool is_read, Instant due) override;
    void on_end(uint32_t client, bool answered) override;

 private:
    struct Totals {
        uint64_t nanos = 0;
        uint64_t messages = 0;
        uint64_t bytes = 0;
        uint64_t syncs = 0;
        uint64_t commits = 0;
    };
    struct OpenOperation {
        bool is_read = false;
        Instant due;
    };

    Moment moment() const { return {world_.counts().events, world_.now()}; }
    bool is_measured(Instant due) const;
    bool leads(uint32_t server);
    bool has_leader();
    bool is_last_fault_fresh() const;
    Totals totals() const;
    // Adds what has happened since `busy_since_` to `busy_`.
    void end_busy_time();
    uint64_t elections() const;
    bool was_calm() const;
    void begin();
    void note_peak(const std::string& figure, uint64_t value);
    void record_backlog(Duration backlog);
    void record_costs();
    void record_latencies(const std::string& kind, const FigureHistogram& latencies);

    const Setup& setup_;
    const World& world_;
    Clients& clients_;
    const bool takes_all_;
    bool looks_ = true;
    FigureValues values_;
    std::map<std::string, std::pair<uint64_t, Moment>> peaks_;

    bool is_disturbed_ = false;  // a fault has happened
    const Step* last_fault_ = nullptr;
    Instant last_fault_at_;
    uint64_t elections_at_fault_ = 0;
    const Step* first_in_warm_up_ = nullptr;  // of the faults after time 0
    uint64_t elections_before_it_ = 0;
    std::string gap_;

    std::optional<Instant> began_;
    std::optional<Instant> ended_;
    uint64_t last_event_ = 0;  // of the measured time
    bool is_warm_ = false;     // the clients have found the leader
    uint64_t answers_at_begin_ = 0;
    uint64_t elections_at_begin_ = 0;
    std::optional<Totals> busy_since_;  // nothing while the clients are idle
    Totals busy_;                       // of the measured time until then, without idle time
    bool has_answer_ = false;
    uint32_t leader_ = 0;  // position of the last one
    uint64_t commit_ = 0;  // the highest of any leader
    bool had_leader_ = false;
    Instant looked_at_;
    Duration leaderless_;

    std::vector<std::optional<OpenOperation>> open_;  // by the position of the client
    std::optional<Outages::Span> final_outage_;
    uint64_t unanswered_ = 0;
    FigureHistogram reads_;
    FigureHistogram writes_;
};

}  // namespace wavetank
