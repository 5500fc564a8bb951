// Names of verdicts and of the states of steps.
#include "sim/record/run_record.h"

namespace wavetank {

const char* name_of(Verdict verdict) {
    switch (verdict) {
        case Verdict::Pass:
            return "pass";
        case Verdict::Fail:
            return "fail";
        case Verdict::Unknown:
            return "unknown";
    }
    return "?";
}

const char* name_of(RequirementKind kind) {
    constexpr const char* kNames[] = {"file",    "seed",  "step",  "fault", "operation", "setting",
                                      "upgrade", "limit", "check", "runs",  "advice"};
    return kNames[static_cast<std::size_t>(kind)];
}

const char* name_of(StepState state) {
    switch (state) {
        case StepState::NotReached:
            return "not reached";
        case StepState::Waiting:
            return "waiting";
        case StepState::Done:
            return "done";
        case StepState::Failed:
            return "failed";
    }
    return "?";
}

}  // namespace wavetank
