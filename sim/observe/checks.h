// What the oracles have looked at in a run, and why they have not looked at the rest. Without this,
// a reader could take a failure for the only one, or a run for more than it was. The code that
// makes a check records it; nothing is concluded from the setup.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "sim/record/run_record.h"

namespace wavetank {

// What the oracles of our own core check.
constexpr std::string_view kChecksOfLogs = "elections, logs and commits";
constexpr std::string_view kChecksOfDisks = "disks";
constexpr std::string_view kChecksOfSessions = "sessions and replies";
constexpr std::string_view kChecksOfConformance = "messages and timers (conformance)";

class Checks {
 public:
    void made(std::string_view what) { all_.push_back({std::string(what), ""}); }
    void skipped(std::string_view what, std::string_view because,
                 CheckReason reason = CheckReason::Other) {
        all_.push_back({std::string(what), std::string(because), false, reason});
        CHECK(!all_.back().is_made());
    }
    void skipped(std::string_view what, CheckReason reason) { skipped(what, "", reason); }
    // See Check::is_lost.
    void lost(std::string_view what, std::string_view because) {
        skipped(what, because);
        all_.back().is_lost = true;
    }
    // For a check of each event: it was made if there was any evidence for it.
    void made_if(bool evidence, std::string_view what, std::string_view because) {
        evidence ? made(what) : skipped(what, because);
    }
    void made_if(bool evidence, std::string_view what, CheckReason reason) {
        evidence ? made(what) : skipped(what, reason);
    }
    std::vector<Check> take() { return std::move(all_); }

 private:
    std::vector<Check> all_;
};

}  // namespace wavetank
