// The evidence of a PASS: what each check of a scenario saw. A check is a `when`, an `expect`, an
// `always` or a measuring step, or one part of its `all_of`. One round of a check gives single
// values. Rounds, seeds and shards then merge to ranges, in any order. reports/evidence_text.h puts
// them into words.
#pragma once

#include <algorithm>
#include <array>
#include <bitset>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <optional>
#include <string>
#include <vector>

namespace wavetank {

// What a check can be about: a fault, a repair or a request.
enum class CauseKind : uint8_t {
    Crash,
    Pause,
    Partition,
    LinkFault,
    ClockFault,
    DiskFault,
    Restore,
    RandomFault,
    Restart,
    Repair,
    MembershipChange,
    Transfer,
    Campaign,
    Request,
    Invoke,
    Switch,
};
struct CauseWords {
    const char* one;
    const char* many;
};
inline constexpr CauseWords kCauseWords[] = {
    {"crash", "crashes"},
    {"pause", "pauses"},
    {"partition", "partitions"},
    {"link fault", "link faults"},
    {"clock fault", "clock faults"},
    {"disk fault", "disk faults"},
    {"restore", "restores"},
    {"random fault", "random faults"},
    {"restart", "restarts"},
    {"repair", "repairs"},
    {"membership request", "membership requests"},
    {"transfer request", "transfer requests"},
    {"campaign", "campaigns"},
    {"admin request", "admin requests"},
    {"invoke", "invokes"},
    {"switch of clients or nemesis", "switches of clients or nemesis"},
};
inline constexpr std::size_t kCauseKinds = std::size(kCauseWords);
static_assert(kCauseKinds == static_cast<std::size_t>(CauseKind::Switch) + 1);

// What can be in force during a check, whichever step or random fault has brought it about.
enum class InForce : uint8_t {
    Down,
    Pause,
    CutLinks,
    CloggedLinks,
    BadLinks,
    HungDisk,
    SlowDisk,
    FullDisk,
    FailingDisk,
    FrozenClock,
    Drift,
};
inline constexpr const char* kInForceWords[] = {"a server down",  "a pause",       "cut links",
                                                "clogged links",  "changed links", "a hung disk",
                                                "a slow disk",    "a full disk",   "a failing disk",
                                                "a frozen clock", "clock drift"};
inline constexpr std::size_t kInForceKinds = std::size(kInForceWords);
static_assert(kInForceKinds == static_cast<std::size_t>(InForce::Drift) + 1);
using InForceSet = std::bitset<kInForceKinds>;

struct ValueRange {
    uint64_t min = 0;
    uint64_t max = 0;

    static ValueRange of(uint64_t value) { return {value, value}; }
    void add(ValueRange other) { *this = {std::min(min, other.min), std::max(max, other.max)}; }
    friend bool operator==(ValueRange, ValueRange) = default;
};

enum class CheckForm : uint8_t { When, Expect, Always, Measure };
inline constexpr const char* kCheckForms[] = {"when", "expect", "always", "measure"};
// With Servers, the value is the number of servers of which the condition is true.
enum class CheckUnit : uint8_t { None, Count, Nanos, Percent, Servers };
inline constexpr const char* kCheckUnits[] = {"none", "count", "nanos", "percent", "servers"};
// The activity without which the condition says little.
enum class CheckTopic : uint8_t { None, Elections, Operations, Writes };
inline constexpr const char* kCheckTopics[] = {"none", "elections", "operations", "writes"};

struct CheckEvidence {
    // These are the same for all rounds and seeds.
    uint64_t number = 0;  // rises in the order of the file
    uint32_t line = 0;
    std::string asks = {};  // "a new leader within 2s"
    CheckForm form = CheckForm::When;
    CheckUnit unit = CheckUnit::None;
    CheckTopic topic = CheckTopic::None;

    uint64_t rounds = 0;    // that have passed; without any, the members below mean nothing
    ValueRange time = {};   // for which it waited or watched, in nanoseconds
    ValueRange age = {};    // from the last cause to its end
    ValueRange first = {};  // its value at the start and the end, and that nearest to its bound
    ValueRange last = {};
    ValueRange nearest = {};
    ValueRange down = {};  // members that were down at its end
    // In its time: while an `always` watched; for other checks since their mark or last cause.
    std::array<ValueRange, kCauseKinds> causes = {};
    // At some moment while it waited, watched or counted: in all rounds, and in any round.
    InForceSet in_force = {};
    InForceSet ever_in_force = {};
    std::array<ValueRange, kInForceKinds> time_in_force = {};  // in nanoseconds
    ValueRange most_down = {};                                 // servers at the same time
    // In its time, from the first fault on.
    ValueRange elections = {};
    ValueRange operations = {};  // that were answered
    ValueRange writes = {};
    std::string remark = {};  // "never written"; only if all rounds have it
    // The least that was left until its bound: of `within` for a `when`, otherwise of its value.
    std::optional<uint64_t> margin = {};
    uint64_t nearest_seed = 0;  // the lowest seed with that margin
    // In one run, and only in a repeat: the rounds that have tested nothing, from 1.
    std::vector<uint32_t> idle_rounds = {};

    // Requires that `other` is of the same check.
    void add(const CheckEvidence& other);
};

// The ranges that each check has, besides those of its causes and faults.
inline constexpr ValueRange CheckEvidence::*kEvidenceRanges[] = {
    &CheckEvidence::time,      &CheckEvidence::age,        &CheckEvidence::first,
    &CheckEvidence::last,      &CheckEvidence::nearest,    &CheckEvidence::down,
    &CheckEvidence::elections, &CheckEvidence::operations, &CheckEvidence::writes,
    &CheckEvidence::most_down};

struct TimelineEvidence {
    std::vector<CheckEvidence> checks;  // by their numbers

    // Adds it if it is missing.
    CheckEvidence& check(uint64_t number);
    // Adds that of another run of the same scenario.
    void add(const TimelineEvidence& other);
};

// The key of the note on this check in RunRecord::unmet.
std::string remark_key_of(const CheckEvidence& check);

}  // namespace wavetank
