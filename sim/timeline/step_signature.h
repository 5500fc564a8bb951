// The key by which `shrink` recognises the failure of a step. It is made of values, not of the
// message, and leaves out what changes when a scenario is made smaller: lines, servers and, unless
// the step asks for one value, the size of numbers. Zero stays different from other numbers,
// because it has other reasons: the cluster may not even have a leader yet.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sim/fault/fault.h"

namespace wavetank {

// How a step asks its question.
enum class Demand : uint8_t { Within, Now, FromNowOn, AllTheTime };

class StepSignature {
 public:
    StepSignature(Demand demand, const Expect& question);

    // A number of the answer.
    void add_amount(uint64_t amount);
    // A state, or another value that must stay the same.
    void add_choice(uint64_t choice);
    // The kind of a reason. It counts once, for however many servers it is given.
    void add_kind(std::string_view kind);
    const std::string& key() const { return key_; }

 private:
    bool is_exact_;
    std::string key_;
    std::string last_kind_;
};

}  // namespace wavetank
