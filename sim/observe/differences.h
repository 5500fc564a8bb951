// The fields in which a value differs from the expected one, each with both values. The result
// continues a finding, for example "; joined is false instead of true". It is empty for equal
// values.
#pragma once

#include <fmt/format.h>

#include <string>

#include "core/raft/durable.h"

namespace wavetank {

template <class Value>
std::string field_difference(const char* field, const Value& found, const Value& expected) {
    return found == expected ? "" : fmt::format("; {} is {} instead of {}", field, found, expected);
}

std::string differences(const HardState& found, const HardState& expected);
std::string differences(const Entry& found, const Entry& expected);
std::string differences(const SnapshotMeta& found, const SnapshotMeta& expected);
// Of the entries, only the first that differs. Leaves out parts that only one of the states has.
std::string differences(const Recovered& found, const Recovered& expected);

}  // namespace wavetank
