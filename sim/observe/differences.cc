// The structured bindings do not compile if a struct gets a field that is not compared here.
#include "sim/observe/differences.h"

#include <algorithm>

namespace wavetank {
namespace {

std::string in_part(const std::string& part, const std::string& fields) {
    return fields.empty() ? "" : "; in " + part + "," + fields.substr(1);
}

std::string clock_differences(const ClockReading& found, const ClockReading& expected) {
    return field_difference("the time in ns", found.local.nanos, expected.local.nanos) +
           field_difference("the clock error in ns", found.error.nanos, expected.error.nanos);
}

std::string base_differences(const LogBase& found, const LogBase& expected) {
    const auto& [index, term, chain, clock] = found;
    return field_difference("index", index.value(), expected.index.value()) +
           field_difference("term", term.value(), expected.term.value()) +
           field_difference("chain", chain, expected.chain) +
           clock_differences(clock, expected.clock);
}

}  // namespace

std::string differences(const HardState& found, const HardState& expected) {
    const auto& [term, vote, joined, put_back, unproven] = found;
    return field_difference("current_term", term.value(), expected.current_term.value()) +
           field_difference("voted_for", vote.value(), expected.voted_for.value()) +
           field_difference("joined", joined, expected.joined) +
           field_difference("put_back", put_back, expected.put_back) +
           field_difference("unproven", unproven, expected.unproven);
}

std::string differences(const Entry& found, const Entry& expected) {
    const auto& [term, kind, payload, time, error] = found;
    return field_difference("term", term.value(), expected.term.value()) +
           field_difference("kind", static_cast<int>(kind), static_cast<int>(expected.kind)) +
           field_difference("the payload's size", payload.size(), expected.payload.size()) +
           field_difference("the payload's digest", payload.digest(), expected.payload.digest()) +
           clock_differences({time, error}, expected.clock());
}

std::string differences(const SnapshotMeta& found, const SnapshotMeta& expected) {
    const auto& [last, members, bytes, digest] = found;
    return in_part(fmt::format("the snapshot at {}", last.index.value()),
                   base_differences(last, expected.last) +
                       field_difference("configuration", members.to_string(),
                                        expected.configuration.to_string()) +
                       field_difference("bytes", bytes, expected.bytes) +
                       field_difference("digest", digest, expected.digest));
}

std::string differences(const Recovered& found, const Recovered& expected) {
    const auto& [members, hard_state, entries, base, snapshot, partial] = found;
    std::string words =
        field_difference("configuration", members.to_string(), expected.configuration.to_string()) +
        differences(hard_state, expected.hard_state) +
        in_part("the log's base", base_differences(base, expected.base));
    const auto [own, other] = std::ranges::mismatch(entries, expected.entries);
    if (base.index == expected.base.index && own != entries.end() &&
        other != expected.entries.end()) {
        const LogIndex index = base.index.plus(static_cast<uint64_t>(own - entries.begin()) + 1);
        words += in_part(fmt::format("entry {}", index.value()), differences(*own, *other));
    }
    if (snapshot && expected.snapshot) words += differences(*snapshot, *expected.snapshot);
    if (partial && expected.partial) words += differences(partial->meta, expected.partial->meta);
    return words;
}

}  // namespace wavetank
