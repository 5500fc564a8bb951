// How the time of a run passes. This class is virtual time, in which the run knows everything at
// once and nothing is late. Real servers (real_servers.h) override it.
#pragma once

#include <optional>
#include <string>

#include "core/base/time.h"
#include "sim/world/agenda.h"

namespace wavetank {

class Timing {
 public:
    virtual ~Timing() = default;

    // To be called before the first server starts. Both must outlive all later calls.
    virtual void attach(World& /*world*/, Agenda& /*agenda*/) {}
    // Returns when the next event of the world is due; what has arrived meanwhile is among the
    // events. `closely`: a question waits, so the servers are asked for their status more often.
    virtual void await_event(bool /*closely*/) {}
    // Brings up to date what the run knows of the servers. False if it always is.
    virtual bool refresh() { return false; }

    // How much longer than `within` a step waits, to tell late from never.
    virtual Duration grace(Duration /*within*/) const { return {}; }
    // Why time may be the reason that an expectation is not met now; empty if it is not.
    // `of_question` is such a reason that the question itself has on real servers, or empty.
    virtual std::string excuse(const std::string& /*of_question*/) const { return ""; }

    // Why the run cannot go on.
    struct Problem {
        std::string words;
        bool is_crash = false;  // of a server; otherwise the machine or the tool is at fault
    };
    virtual std::optional<Problem> problem() const { return std::nullopt; }
};

}  // namespace wavetank
