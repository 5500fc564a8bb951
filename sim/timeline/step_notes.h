// The notes on the checks of one run. A round of a check has the note that it was not checked until
// it has ended, and no rule of note_rules.h objects. Some rules can decide only later.
#pragma once

#include <cstdint>
#include <list>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "sim/timeline/note_rules.h"
#include "sim/timeline/server_questions.h"

namespace wavetank {

// One round of a check, from the start of the run on.
struct PlannedRound {
    const Step* step;
    const Expect* question;  // null: it measures a time
    CheckForm form;
    bool is_claim;  // see Round
    bool may_be_idle;
    uint64_t number;        // CheckEvidence::number
    uint64_t false_at = 0;  // the number of the last cause at or after which it was false
    bool was_late = false;  // see Round
    bool was_true = false;  // these two: when its wait began
    uint64_t first = 0;
    // It counts from a mark in its own repeat. Such rounds differ only by chance, as seeds do.
    bool starts_afresh = false;
    std::string note = "the condition was not checked";
};

class StepNotes {
 public:
    // Both must outlive this object, and so must all planned rounds.
    StepNotes(const World& world, const StepCauses& causes) : world_(world), causes_(causes) {}

    // With the mark and the names that the round has used.
    struct Ended {
        PlannedRound& planned;
        Questions cluster;
        ServerQuestions servers;
        Instant until = Instant::never();
    };
    void judge(const Round& round, Ended ended);
    // To be called after each event while looks() is true.
    void look();
    bool looks() const { return !early_.empty(); }
    // The last cause gets no more time.
    void end_of_cause();

    // These two are for the end of the run. `has_limits`: limits of figures check all of it.
    void judge_run(const std::vector<Step>& steps, const History& history, bool has_limits,
                   TimelineEvidence* evidence);
    static void add_remarks(std::span<const PlannedRound> rounds, TimelineEvidence* evidence,
                            RunRecord* record);

 private:
    bool still_holds(const Ended& ended) const;

    const World& world_;
    const StepCauses& causes_;
    // Their notes are withdrawn if their conditions still hold when the cause has taken effect.
    std::list<Ended> early_;
    bool has_seen_cause_ = false;  // some round has ended after a fault or a request
    std::vector<std::pair<PlannedRound*, std::string>> calm_;  // with the notes that they may get
    std::vector<std::pair<PlannedRound*, ServerQuestion>> absent_keys_;
};

}  // namespace wavetank
