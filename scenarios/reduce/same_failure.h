// Whether a run of a changed scenario fails in the same way as the original run. For an oracle or a
// crash, that is the same cause (reports/causes.h). The site of a failed step is its place in the
// file, which edits change. So there the signatures are compared (FailedTimeline), which have
// the fact and the kinds of its reasons: equal for an exact expectation, and otherwise equal except
// for numbers that are not zero.
#pragma once

#include <string>

#include "sim/record/run_record.h"
#include "sim/setup/setup.h"

namespace wavetank {

class SameFailure {
 public:
    // `failure` is a record of `original` with the verdict Fail.
    SameFailure(const Setup& original, const RunRecord& failure);

    // `record` is of a run of `setup`.
    bool matches(const Setup& setup, const RunRecord& record) const;

 private:
    std::string key_of(const Setup& setup, const RunRecord& record) const;

    bool is_exact_ = false;
    std::string key_;
};

}  // namespace wavetank
