// One condition for each kind of check, in the order in which a run makes them.
#include "sim/checks.h"

#include <algorithm>
#include <string_view>

namespace wavetank {
namespace {

bool has(const JudgedRun& run, std::string_view oracle, Verdict verdict) {
    return std::any_of(run.findings.begin(), run.findings.end(), [&](const Finding& finding) {
        return finding.oracle == oracle && finding.verdict == verdict;
    });
}

// Empty if the check was made.
std::string why_not_at_the_end(const JudgedRun& run) {
    if (run.to_its_end) return "";
    return run.findings.empty() ? "the run was ended early"
                                : "the run ended with the first failure";
}

std::string why_not_inside(const JudgedRun& run) {
    return run.disk_restored ? "a disk was restored from an older copy" : "";
}

std::string why_no_waits(const JudgedRun& run) {
    if (run.waits_are_judged) return "";
    return run.setup.system.empty() ? "this scenario allows long waits"
                                    : "the timeouts of the library are not known";
}

std::string why_no_recovery(const JudgedRun& run) {
    if (!run.setup.liveness.owed) return "the scenario does not ask for it";
    if (run.setup.beyond_limit) return "more disks may fail than a cluster survives";
    return has(run, "liveness", Verdict::Fail) ? "" : why_not_at_the_end(run);
}

std::string why_no_comparison(const JudgedRun& run) {
    if (!run.to_its_end || run.states_compared) return why_not_at_the_end(run);
    return "the servers have not caught up";
}

}  // namespace

std::vector<Check> checks_of(const JudgedRun& run) {
    if (!run.setup.oracles) return {{"anything", "the scenario has oracles: false"}};
    std::vector<Check> checks;
    if (run.setup.system.empty()) {
        checks = {{"elections, logs and commits", why_not_inside(run)},
                  {"disks", why_not_inside(run)},
                  {"messages and timers", why_not_inside(run)},
                  {"sessions and replies", why_not_inside(run)}};
    } else {
        checks = {{"leaders, and what servers apply", ""},
                  {"terms, votes and logs that the library shows", ""},
                  {"disks, messages and timers", "a library does not show them"}};
    }
    checks.push_back({"waiting clients", why_no_waits(run)});
    checks.push_back({"recovery after the faults", why_no_recovery(run)});
    const bool undecided = has(run, "linearizability", Verdict::Unknown);
    checks.push_back({"the order of operations that clients see (linearizability)",
                      undecided ? "the history is too long" : why_not_at_the_end(run)});
    checks.push_back({"equal states at the end", why_no_comparison(run)});
    return checks;
}

}  // namespace wavetank
