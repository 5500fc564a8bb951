// Enters a requirement for each action of a file's steps, and meets each when it has acted, also
// without success or only in the recovery. A campaign that loses has acted. A cut link on which
// nothing is sent has not, and neither has a request that is refused at once. Most kinds have a
// count that grows with their effect. This only reads, so a run is the same without it.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/fault/faults.h"
#include "sim/timeline/questions.h"
#include "sim/timeline/server_questions.h"

namespace wavetank {

// "line 7", with the label if it has one. It is the same for all rounds of a repeat.
std::string place_in_file(const Step& step);

// True if a check near this step says that its request comes to nothing.
bool is_request_denied(const std::vector<Step>& steps, std::size_t position,
                       const Questions& cluster, const ServerQuestions& servers);

class StepEffects {
 public:
    // Both must outlive this object, and so must all steps.
    StepEffects(World& world, Faults& faults)
        : world_(world),
          ongoing_(faults.ongoing()),
          probes_(faults.probes()),
          requests_(faults.requests()) {}

    // To be called just before and after the action of a step. `servers` are those of its target.
    // `is_denied`: the file expects that it has no effect.
    void before_action(const Step& step, bool is_denied);
    // That of the present action; null if it has none.
    Requirements::Entry* entry() const { return entry_; }
    // The present action makes a client write this.
    void on_invoke(const std::string& command);
    // `missed`: see Faults::allowed_problem.
    void after_action(const Step& step, const std::vector<uint32_t>& servers,
                      const std::string& missed);
    // To be called after each event in which a fault may have ended, or while is_watching().
    void look();
    bool is_watching() const { return world_.now() < watch_until_; }
    // To be called before the recovery ends the faults.
    void end_of_faults();
    // To be called before the recovery makes requests of its own. Nothing counts afterwards.
    void stop();

    // When the last fault that a step has given a time ends or has ended; zero if there is none.
    Instant end_of_timed_faults() const {
        Instant last;
        for (const auto& [number, timed] : timed_) last = std::max(last, timed.end);
        return last;
    }
    // The same for those that must have their whole time, go on now, and end no later than `limit`.
    Instant end_of_required_faults(Instant limit) const;
    // A step whose fault goes on, and has not had the time that it names; null if there is none.
    const Step* unfinished() const;

 private:
    enum class Sign : uint8_t {
        None,  // the action takes effect at once, or its step fails
        Uptime,
        Messages,
        Released,  // may come long after the fault has ended
        Writes,
        DiskErrors,
        // Those of requests.
        Elections,
        Commands,
        Changes,
        Transfers,
        Snapshots,
        Replacements
    };
    struct Asked {
        std::size_t position;  // in the RequestLog
        bool is_refused_at_once = false;
    };
    struct Campaign {
        Term term;  // before it
        bool has_asked = false;
    };
    struct Watched {
        const Step* step = nullptr;
        Sign sign = Sign::Uptime;
        Requirements::Entry* entry = nullptr;
        std::vector<Asked> requests = {};
        std::map<OngoingFaults::Place, uint64_t> counts = {};  // before the action
        std::set<std::string, std::less<>> commands = {};
        std::map<uint32_t, Campaign> campaigns = {};  // by position
        Instant until = {};                           // so long, it must see each event
    };
    struct Timed {
        const Step* step;
        Instant end;
        std::vector<OngoingFaults::Fault> faults;
    };
    struct SignOf;
    void look_at(Watched& watched) const;
    bool has_acted(Asked& request) const;
    bool has_campaigned(Watched& watched) const;
    bool has_appended(Watched& watched) const;
    bool goes_on(const Timed& timed) const;
    static const char* words_without(Sign sign);
    uint64_t count(Sign sign, const OngoingFaults::Place& place, const RunCounts& counts) const;

    World& world_;
    const OngoingFaults& ongoing_;
    FaultProbes& probes_;
    const RequestLog& requests_;
    uint64_t last_fault_ = 0;  // these three: before the action
    std::size_t requests_before_ = 0;
    RunCounts counts_;
    Requirements::Entry* entry_ = nullptr;
    std::set<std::string, std::less<>> commands_;  // of the present action
    Instant watch_until_;
    std::map<uint32_t, Watched> open_;  // these two: by WrittenStep::number
    std::map<uint32_t, Timed> timed_;
};

}  // namespace wavetank
