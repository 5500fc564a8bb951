// Enters the conditions of a timeline into the account, and closes each as done if it could have
// failed. The test is that of a control run: would it also have held if all servers had been paused
// at its cause, which is the last fault, repair or request? No second run is needed:
// - A condition that was false at its cause, and is true now, has needed the servers.
// - One that was true all the time says that the cause does no harm. If the cause has not had the
//   time to act, the condition is asked once more when it has.
// - A lower limit of a counter cannot become false again, so it says nothing of a later cause.
// A `when` that only waits for the right moment is no claim. It must merely not be vacuous.
#pragma once

#include <list>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/timeline/conditions.h"

namespace wavetank {

class Claims {
 public:
    struct Times {
        Duration heartbeat;
        Duration notice;    // until all servers have noticed a fault
        Duration election;  // until they have a leader, in the worst case
    };
    // All must outlive this object.
    struct Parts {
        World& world;
        const Clients& clients;
        const Questions& cluster;
        const ServerQuestions& servers;
        const std::vector<Step>& steps;
        Times times;
    };
    // Steps are given by their positions.
    explicit Claims(const Parts& parts);

    void start() { look_ahead(0); }
    void before_action(std::size_t step);
    void after_action(std::size_t step);
    // The step begins to wait for its `when`.
    void on_waiting(std::size_t step);
    void on_failed(std::size_t step);
    // This condition of a `when`, `expect` or `measure` holds.
    void on_held(std::size_t step, const Expect& question);
    // One of required_by() of an `always`, with the mark and the names of its beginning.
    struct Span {
        std::size_t step;
        const Expect& question;
        Questions cluster;
        ServerQuestions servers;
        Instant began;
        const char* vacuous = nullptr;  // why it has been so at every moment
    };
    // It has held until its end. `is_awaited`: a step has waited for that end.
    void on_held(const Span& span, bool is_awaited);

    // To be called after each event while has_pending() is true.
    void look();
    bool has_pending() const { return !pending_.empty(); }
    // The last cause gets no more time.
    void end_of_cause();

    // True if a fault or an operator's request came at this time, and may still make `question`
    // false.
    bool may_still_break(const Expect& question, Instant cause) const;
    // True if a claim says that the request of this step comes to nothing.
    bool denies(std::size_t step) const;

 private:
    enum class Form : uint8_t { Wait, Becomes, Holds, Stays };
    struct Claim {
        std::size_t step;
        const Expect* question;
        Form form;
        Account::Entry* entry;
        uint64_t false_after = 0;   // the number of the last cause at or after which it was false
        uint64_t false_before = 0;  // and of the last fault just before which it was
        bool has_waited = false;
    };
    // The first one is the start of the run.
    struct Cause {
        uint64_t number = 1;
        const Step* step = nullptr;
        std::size_t position = 0;
        Instant at = {};
        uint64_t elections = 0;
        uint64_t commit = 0;
        std::optional<Instant> first_round = {};  // of its step, if servers have noticed that one
    };
    struct Pending {
        const Claim& claim;
        Expect question;
        Questions cluster;
        ServerQuestions servers;
        Instant until = Instant::never();
    };

    void enter(std::size_t step, const Expect& question, Form form);
    std::span<Claim> claims_of(std::size_t step);
    void begin_cause(std::size_t step);
    void look_ahead(std::size_t first);
    void judge(const Claim& claim);
    void judge_counter(const Claim& claim, const Expect& question);
    void judge_unchanged(Pending pending, Instant since);
    bool is_precondition(const Claim& claim, const Expect& question) const;
    const char* why_untested(const Claim& claim, const Expect& question) const;
    bool is_old_work(const Expect& question) const;
    bool is_unsettled(const Expect& question) const;
    bool has_had_time(const Expect& question) const;
    bool still_holds(const Pending& pending) const;
    void note(const Claim& claim, const std::string& why) const;

    const Parts parts_;
    World& world_ = parts_.world;
    std::vector<Claim> claims_;  // in the order of their steps
    Cause cause_;
    Cause fault_;  // the last cause that began a fault
    std::optional<Instant> first_cause_at_;
    std::map<uint32_t, Instant> first_rounds_;  // by WrittenStep::number
    std::list<Pending> pending_;
};

}  // namespace wavetank
