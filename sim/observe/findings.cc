// Keeps the first findings, and counts all of them. The first finding of a run is always kept,
// because it is the cause or the closest to it. Most later ones are consequences.
#include "sim/observe/findings.h"

#include <algorithm>

#include "sim/record/oracles.h"

namespace wavetank {
namespace {

// For example "commits/leader_commits".
std::string site_of(const RuleAt& at) {
    std::string_view file = at.file;
    file.remove_prefix(file.rfind('/') + 1);
    return std::string(file.substr(0, file.find('.'))) + "/" + at.function;
}

}  // namespace

bool Findings::keeps(std::string_view oracle) const {
    if (kept_.size() >= kKeptMax) return false;
    const auto of_oracle = std::count_if(kept_.begin(), kept_.end(),
                                         [&](const Finding& f) { return f.oracle == oracle; });
    return static_cast<std::size_t>(of_oracle) < kKeptPerOracleMax;
}

bool Findings::has_known(std::string_view oracle) const {
    return std::ranges::any_of(known_, [&](const Finding& f) { return f.oracle == oracle; });
}

bool Findings::expects(std::string_view oracle, std::string_view message) const {
    return std::ranges::any_of(expected_,
                               [&](const auto& each) { return each.covers(oracle, message); });
}

bool Findings::take_if_known(const RuleAt& oracle, const std::string& message) {
    bool is_known = false;
    for (const KnownFailure& expected : expected_) {
        if (!expected.covers(oracle.id, message)) continue;
        is_known = true;
        ends_run_ |= expected.ends_run;
        unsafe_ |= expected.ends_run && kind_of(oracle.id) == RuleKind::Safety;
        std::string site = site_of(oracle);
        const auto is_same = [&](const Finding& f) {
            return f.site == site && expected.covers(f.oracle, f.message);
        };
        if (std::ranges::any_of(known_, is_same)) continue;
        known_.push_back({std::string(oracle.id),
                          Finding::Kind::Known,
                          message,
                          at_,
                          event_,
                          {},
                          {},
                          std::move(site),
                          oracle.step});
        if (listener_) listener_(known_.back());
    }
    return is_known;
}

void Findings::report(const RuleAt& oracle, std::string message, std::vector<Fact> facts,
                      Subject subject) {
    const RuleKind kind = kind_of(oracle.id);
    if (kind == RuleKind::Conformance && !conformance_) return;
    if (take_if_known(oracle, message)) return;
    for (Fact& fact : facts) {
        if (fact.event == 0) fact.event = event_;
        subject.add(fact.subject);
    }
    if (inputs_ != nullptr) subject.input = *inputs_;
    Finding finding{
        std::string(oracle.id), Finding::Kind::Violation, std::move(message), at_,        event_,
        std::move(facts),       std::move(subject),       site_of(oracle),    oracle.step};
    ++count_;
    ends_run_ = true;
    const bool of_safety = kind == RuleKind::Safety;
    const bool first_of_safety = of_safety && !std::exchange(unsafe_, true);
    const auto is_same = [&](const Finding& f) {
        return f.event == event_ && f.oracle == finding.oracle && f.message == finding.message &&
               std::ranges::equal(f.facts, finding.facts, {}, &Fact::what, &Fact::what);
    };
    if (std::ranges::any_of(kept_, is_same)) return;
    if (!keeps(finding.oracle) && !first_of_safety && count_ > 1) return;
    const auto is_lesser = [](const Finding& f) { return kind_of(f.oracle) != RuleKind::Safety; };
    const auto place =
        of_safety ? std::find_if(kept_.begin(), kept_.end(), is_lesser) : kept_.end();
    const auto kept = kept_.insert(place, std::move(finding));
    if (listener_) listener_(*kept);
}

void Findings::unknown(std::string_view oracle, std::string message, uint32_t step) {
    if (keeps(oracle)) {
        kept_.push_back(
            Finding{std::string(oracle), Finding::Kind::Doubt, std::move(message), at_, event_});
        kept_.back().step = step;
    }
}

}  // namespace wavetank
