// A count that was too low and one that is zero have different reasons: in the second case, the
// cluster may not even have a leader yet.
#include "scenarios/reduce/same_failure.h"

#include <algorithm>

#include "reports/causes.h"
#include "scenarios/run/failed_step.h"
#include "sim/fault/targets.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

// "At most 0" is a limit, which any other value exceeds in the same way.
bool asks_for_one_value(const Expect* question) {
    return question->min == question->max && question->max > 0;
}

// Each number becomes "0" or "N".
std::string with_rough_numbers(std::string_view text) {
    std::string out;
    while (!text.empty()) {
        const bool is_number = text.front() >= '0' && text.front() <= '9';
        const std::string_view part =
            text.substr(0, is_number ? text.find_first_not_of("0123456789.") : 1);
        if (is_number) {
            out += part.find_first_of("123456789") == std::string_view::npos ? '0' : 'N';
        } else {
            out += part;
        }
        text.remove_prefix(part.size());
    }
    return out;
}

}  // namespace

SameFailure::SameFailure(const Setup& original, const RunRecord& failure) {
    for (const std::size_t step : failed_steps(original, *main_finding(failure))) {
        is_exact_ |= std::ranges::any_of(questions_of(original.timeline[step]), asks_for_one_value);
    }
    key_ = key_of(original, failure);
}

bool SameFailure::matches(const Setup& setup, const RunRecord& record) const {
    return record.verdict == Verdict::Fail && key_of(setup, record) == key_;
}

std::string SameFailure::key_of(const Setup& setup, const RunRecord& record) const {
    const Finding* finding = main_finding(record);
    if (finding == nullptr || finding->oracle != kTimelineRule) return cause_key(record);
    const std::string message =
        record.timeline ? record.timeline->signature : message_without_label(setup, *finding);
    return is_exact_ ? message : with_rough_numbers(message);
}

}  // namespace wavetank
