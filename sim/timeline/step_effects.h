// Finds the steps of a file whose fault or request had no effect: a cut link on which nothing was
// sent, or a disk that fails calls which nobody makes. Each kind has a count that grows when a
// server meets it. This only reads these counts, so a run is the same with and without it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/fault/ongoing_faults.h"

namespace wavetank {

// "line 7", with the label if it has one. It is the same for all rounds of a repeat.
std::string place_in_file(const Step& step);

class StepEffects {
 public:
    // Both must outlive this object, and so must all steps.
    StepEffects(const World& world, const OngoingFaults& ongoing)
        : world_(world), ongoing_(ongoing) {}

    // To be called just before and after the action of a step. `servers` are those of its target.
    void before_action();
    void after_action(const Step& step, const std::vector<uint32_t>& servers);
    // To be called after each event in which a fault may have ended.
    void look();
    // To be called before the recovery ends the faults.
    void end_of_faults();
    // To be called before the recovery makes requests of its own. Nothing counts afterwards.
    void stop();

    // A step whose fault was ended before the time that it names; null if there is none.
    const Step* cut_short() const { return timed_.empty() ? nullptr : timed_.begin()->second.step; }
    // Requires stop(). A step in a repeat is named only if no round had an effect.
    std::vector<std::string> remarks() const;

 private:
    enum class Sign : uint8_t {
        Uptime,
        Hindered,
        Sent,
        StalledWrites,
        Writes,
        DiskErrors,
        // Those of requests, which belong to the whole cluster.
        Changes,
        Transfers,
        Snapshots,
        Replacements
    };
    struct Probe {
        uint64_t before = 0;
        std::optional<OngoingFaults::Fault> only_during = {};
    };
    struct Watched {
        const Step* step = nullptr;
        Sign sign = Sign::Uptime;
        bool had_effect = false;
        std::map<OngoingFaults::Place, Probe> probes = {};
    };
    struct Timed {
        const Step* step;
        Instant end;
        std::vector<OngoingFaults::Fault> faults;
    };
    static std::optional<Sign> sign_of(const Action& action);
    static const char* words_without(Sign sign);
    uint64_t count(Sign sign, const OngoingFaults::Place& place, const RunCounts& counts) const;

    const World& world_;
    const OngoingFaults& ongoing_;
    uint64_t last_fault_ = 0;  // these two: before the action
    RunCounts counts_;
    std::map<uint32_t, Watched> watched_;  // these two: by WrittenStep::number
    std::map<uint32_t, Timed> timed_;
    std::vector<Watched*> open_;  // those that have probes
};

}  // namespace wavetank
