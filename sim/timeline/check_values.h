// What the evidence of a check says of its condition: its words, its value as one number, and how
// near that is to its bound.
#pragma once

#include <cstdint>
#include <string>

#include "sim/record/evidence.h"
#include "sim/timeline/conditions.h"

namespace wavetank {

inline uint64_t nanos_of(Duration span) {
    return static_cast<uint64_t>(span.nanos);
}

// True if the step has a `when`, and a time for it.
bool is_bounded(const Step& step);

// Sets what all rounds have in common. `question` is null for a step that measures a time.
void describe_check(const Step& step, const Expect* question, CheckForm form, CheckEvidence* check);
// "a new leader", "term at least 2".
std::string brief_words(const Expect& question);

// In the unit of describe_check(). Of several servers, the value that is nearest to the bound.
uint64_t value_of(const Expect& question, const Questions& cluster, const ServerQuestions& servers);
bool has_bound(const Expect& question);
// How far a value with which `question` holds is from one with which it does not.
uint64_t margin_of(const Expect& question, uint64_t value);

}  // namespace wavetank
