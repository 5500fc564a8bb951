// Runs a scenario that is given as text, for tests.
#pragma once

#include <gtest/gtest.h>

#include <string>

#include "reports/unmet_in_runs.h"
#include "scenarios/language/parse.h"
#include "sim/run/simulation.h"

namespace wavetank {

// The steps after which server 1 leads, and has committed an entry.
inline constexpr const char* kFirstServerLeads = R"(
    step { change_clock { target { servers: 1 } step: "1s" } }
    step { when { leader_is: 1 } within: "1s" }
    step { when { committed: 1 } within: "1s" }
)";

// The faults end with the timeline.
inline Setup setup_of_text(const std::string& text) {
    const auto setup = parse_scenario(R"(story: "s" duration: "0s" )" + text, "f");
    EXPECT_TRUE(setup.ok()) << (setup.ok() ? "" : setup.error().message);
    return setup.ok() ? setup.value() : Setup();
}

// "pass", or the message of the first finding.
inline std::string outcome_of(const RunRecord& record) {
    return record.verdict() == Verdict::Pass ? "pass" : record.findings.at(0).message;
}
inline std::string outcome_of_text(const std::string& text) {
    return outcome_of(run_simulation(setup_of_text(text), 1));
}

// The words of what it has not done: of its random faults, or of everything else.
inline std::vector<std::string> unmet_in(const RunRecord& record, bool of_faults = false) {
    std::vector<std::string> words;
    for (const Unmet& unmet : record.unmet) {
        if ((unmet.kind == RequirementKind::OfFault) == of_faults) words.push_back(unmet.why);
    }
    return words;
}

// The same for the seeds from 1 on. If all pass, but have notes: a line "NOTE ..." for each.
inline std::string result_of_seeds(const Setup& setup, uint64_t seeds) {
    UnmetInRuns of_all;
    for (uint64_t seed = 1; seed <= seeds; ++seed) {
        const RunRecord record = run_simulation(setup, seed);
        if (record.verdict() != Verdict::Pass) return outcome_of(record);
        of_all.add(record);
    }
    std::string notes;
    for (const Unmet& unmet : of_all.all()) notes += "NOTE " + unmet.why + "\n";
    return notes.empty() ? "pass" : notes;
}

}  // namespace wavetank
