// Takes the figures of one run (sim/figures/figures.h). It only looks, so a run is the same with
// and without it.
//
// The measured time begins when the warm-up is over and there is a leader, and ends with the
// faults. As in `wavetank bench`, the throughput counts the answers that arrive in this time. The
// latencies are those of the operations that were due in it, also if they end later or get no
// answer.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/figures/figure_histogram.h"
#include "sim/setup/setup.h"
#include "sim/workload/clients.h"
#include "sim/world/world.h"

namespace wavetank {

class Meter final : public OperationTimer {
 public:
    // All must outlive the meter.
    Meter(const Setup& setup, const World& world, const Clients& clients);

    // To be called after each event.
    void look();
    // A step has measured this time.
    void record(const std::string& figure, Duration time);
    // To be called when the faults end.
    void stop();
    // To be called once, at the end of the run. Empty if the run has ended before its faults did.
    FigureValues take();

    // OperationTimer
    void on_begin(uint32_t client, bool is_read, Instant due) override;
    void on_end(uint32_t client, bool answered) override;

 private:
    // Since the start of the run.
    struct Totals {
        uint64_t answers = 0;
        uint64_t elections = 0;
        uint64_t messages = 0;
        uint64_t bytes = 0;
        uint64_t syncs = 0;
        uint64_t commits = 0;
    };
    struct OpenOperation {
        bool is_read = false;
        Instant due;
    };

    bool measures() const { return began_ && !ended_; }
    bool is_measured(Instant due) const;
    bool leads(uint32_t server);
    bool has_leader();
    Totals totals() const;
    void begin();
    void end_outage();
    void record_backlog(Duration backlog);
    void record_costs(const Totals& now);
    void record_latencies(const std::string& kind, const FigureHistogram& latencies);

    const Setup& setup_;
    const World& world_;
    const Clients& clients_;
    FigureValues values_;

    std::optional<Instant> began_;
    std::optional<Instant> ended_;
    bool is_warm_ = false;  // the clients have found the leader
    Totals at_begin_;
    uint32_t leader_ = 0;  // position of the last one
    uint64_t commit_ = 0;  // the highest of any leader
    bool had_leader_ = false;
    Instant looked_at_;
    Duration leaderless_;

    std::vector<std::optional<OpenOperation>> open_;  // by the position of the client
    uint64_t waiting_ = 0;                            // the number of these
    Instant waiting_since_;                           // without any answer
    bool gave_up_ = false;                            // the last operation has got no answer
    bool outage_goes_on_ = false;                     // after the measured time
    Duration outage_;
    uint64_t unanswered_ = 0;
    FigureHistogram reads_;
    FigureHistogram writes_;
};

}  // namespace wavetank
