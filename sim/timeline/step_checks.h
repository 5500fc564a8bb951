// Records what each check of a scenario's file sees, round by round: the evidence of a PASS
// (sim/record/evidence.h). step_notes.h judges each round by it. This only reads, so a run is the
// same without it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/fault/ongoing_faults.h"
#include "sim/timeline/conditions.h"
#include "sim/timeline/step_notes.h"

namespace wavetank {

class StepChecks {
 public:
    // All must outlive this object.
    struct Parts {
        World& world;
        const Clients& clients;
        const Questions& cluster;
        const ServerQuestions& servers;
        const OngoingFaults& ongoing;
        const std::vector<Step>& steps;
        StepCauses& causes;
    };
    // Where the time of a check begins.
    struct Start {
        Instant at = {};
        Activity before = {};
        bool is_in_fault = false;
        std::optional<Instant> first_fault_at = {};  // of those that have begun since
        const Step* first_fault = nullptr;           // null for a random one
        std::optional<Activity> before_fault = {};   // if that came after `at`
    };
    // One of required_by() of an `always`, with the mark and the names of its beginning.
    struct Span {
        std::size_t step;
        const Expect& question;
        Questions cluster;
        ServerQuestions servers;
        Start start = {};
        Round round = {};
        bool has_held = false;
    };

    // Steps are given by their positions.
    explicit StepChecks(const Parts& parts);

    void start() { look_ahead(0, begins_fault); }
    void before_action(std::size_t step);
    void after_action(std::size_t step);
    // The step begins to wait for its `when`.
    void on_waiting(std::size_t step);
    // Its `when` or `expect` holds, or it has measured `value`.
    void on_held(std::size_t step, CheckForm form, uint64_t value = 0);
    void on_failed(std::size_t step);

    // The result is valid as long as this object.
    Span& begin_span(std::size_t step, const Expect& question, const Questions& cluster);
    // Whether its condition is true now.
    bool holds(Span& span) const;
    // It has held until its end. `is_awaited`: a step has waited for that end.
    void on_held(Span& span, bool is_awaited);

    // To be called after each event while looks() is true.
    void look();
    bool looks() const { return notes_.looks() || deadline_.has_value(); }
    // To be called after each event in which a fault may have begun or ended.
    void on_conditions();
    // The last cause gets no more time.
    void end_of_cause() { notes_.end_of_cause(); }
    // Adds the evidence, and if `record->has_account`, the notes. `has_limits`: limits of figures
    // check the whole run.
    void finish(bool has_limits, RunRecord* record);

 private:
    void enter(std::size_t step, const Expect* whole, CheckForm form, bool is_claim);
    std::span<PlannedRound> rounds_from(std::size_t step);
    std::span<PlannedRound> rounds_of(std::size_t step);
    void look_ahead(std::size_t first, bool (*ends)(const Step&), bool is_named_later = false);
    void on_fault(const Step* step);
    Start start_now() const;
    Start start_of(const Expect& question) const;
    void fill(const PlannedRound& planned, const Start& start, Round* round);
    void fill_cause(const PlannedRound& planned, const Start& start, Round* round) const;
    void fill_operations(const Start& start, Round* round) const;
    bool are_crashes_final(std::size_t step) const;
    void add_evidence(const PlannedRound& planned, const Round& round);

    const Parts parts_;
    World& world_ = parts_.world;
    StepCauses& causes_ = parts_.causes;
    std::vector<PlannedRound> rounds_;  // in the order of their steps
    TimelineEvidence evidence_;
    std::list<Span> spans_;
    FaultsInForce in_force_{world_, parts_.ongoing};
    StepNotes notes_{world_, causes_};

    Start run_;
    Start mark_;
    const Step* marked_by_ = nullptr;
    std::optional<uint32_t> last_leader_;         // that a step has seen
    std::optional<uint32_t> leader_before_mark_;  // if there was none at the mark
    uint64_t random_faults_ = 0;
    Instant last_restart_;            // the latest that a crash has planned
    std::size_t after_restarts_ = 0;  // these two: the position after the last such step
    std::size_t after_causes_ = 0;
    Instant waits_since_;
    std::optional<Duration> waited_;  // by all `when` since the last cause, mark or measured time
    // The next `when` with a `within`, and when that will have passed since its cause.
    std::size_t bounded_step_ = 0;
    std::optional<Instant> deadline_;
};

}  // namespace wavetank
