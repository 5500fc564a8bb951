// Whether a run of a changed scenario fails in the same way as the original run. For an oracle or a
// crash, that is the same cause (reports/causes.h). The cause of a failed step has its place in the
// file, which edits change. So there the signatures are compared (FailedTimeline).
#pragma once

#include <string>

#include "reports/causes.h"

namespace wavetank {

class SameFailure {
 public:
    // Requires the verdict Fail.
    explicit SameFailure(const RunRecord& failure) : key_(key_of(failure)) {}

    bool matches(const RunRecord& record) const {
        return record.verdict() == Verdict::Fail && key_of(record) == key_;
    }

 private:
    static std::string key_of(const RunRecord& record) {
        const Finding* finding = main_finding(record);
        const bool is_of_step = finding != nullptr && finding->step > 0 && record.timeline;
        return is_of_step ? record.timeline->signature : cause_key(record);
    }

    std::string key_;
};

}  // namespace wavetank
