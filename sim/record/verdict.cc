// The verdict of a run follows from its findings. That of a command is made in reports/tally.cc.
#include "sim/record/run_record.h"

namespace wavetank {

Verdict Finding::verdict() const {
    if (kind == Kind::Violation) return Verdict::Fail;
    return kind == Kind::Doubt ? Verdict::Unknown : Verdict::Pass;
}

Verdict RunRecord::verdict() const {
    VerdictCounts counts;
    for (const Finding& finding : findings) add(counts, finding.verdict());
    return verdict_of(counts);
}

void add(VerdictCounts& counts, Verdict verdict) {
    ++(verdict == Verdict::Pass   ? counts.passed
       : verdict == Verdict::Fail ? counts.failed
                                  : counts.unknown);
}

Verdict verdict_of(const VerdictCounts& counts) {
    if (counts.failed > 0) return Verdict::Fail;
    return counts.unknown > 0 ? Verdict::Unknown : Verdict::Pass;
}

}  // namespace wavetank
