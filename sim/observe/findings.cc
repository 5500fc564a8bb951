// Keeps the first findings, and counts all of them. The first finding of a run is always kept,
// because it is the cause or the closest to it. Most later ones are consequences.
#include "sim/observe/findings.h"

#include <algorithm>

namespace wavetank {

bool Findings::keeps(std::string_view oracle) const {
    if (kept_.size() >= kKeptMax) return false;
    const auto of_oracle = std::count_if(kept_.begin(), kept_.end(),
                                         [&](const Finding& f) { return f.oracle == oracle; });
    return static_cast<std::size_t>(of_oracle) < kKeptPerOracleMax;
}

void Findings::report(std::string_view oracle, std::string message, std::vector<Fact> facts,
                      Subject subject) {
    if (keeps(oracle)) {
        for (Fact& fact : facts) {
            if (fact.event == 0) fact.event = event_;
            subject.add(fact.subject);
        }
        kept_.push_back(Finding{std::string(oracle), Verdict::Fail, std::move(message), at_, event_,
                                std::move(facts), std::move(subject)});
        if (listener_) listener_(kept_.back());
    }
    ++count_;
}

void Findings::unknown(std::string_view oracle, std::string message) {
    if (keeps(oracle)) {
        kept_.push_back(
            Finding{std::string(oracle), Verdict::Unknown, std::move(message), at_, event_});
    }
    ++unknown_count_;
}

Verdict Findings::verdict() const {
    if (count_ > 0) return Verdict::Fail;
    return unknown_count_ > 0 ? Verdict::Unknown : Verdict::Pass;
}

}  // namespace wavetank
