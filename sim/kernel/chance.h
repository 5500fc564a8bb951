// Chance: the source of every random decision in the simulation. A decision has a name, (kind,
// place, ordinal), for example the n-th loss decision on the link 1->2. Its value is a hash of the
// seed and this name. So a file can refer to a single decision, and removing one decision does not
// change any other.
#pragma once

#include <cstdint>

#include "core/base/hash.h"

namespace wavetank {

enum class ChanceKind : uint32_t {
    LinkLatency = 1,
    LinkLoss,
    LinkDuplicate,
    LinkReorder,
    LinkReorderDelay,
    DiskLatency,
    CrashSurvivors,
    CrashParts,
    CrashPoint,
    ServerSeed,
    ClientThink,
    ClientChoice,
    ClientBackoff,
    NemesisInterval,
    NemesisKind,
    NemesisDuration,
    NemesisDetail,
    TargetDraw,
    PartitionDraw,
    LinkCorrupt,
    LinkCorruptByte,
    MembersDraw,
    SqliteDisk,
    SqliteCrash,
    SealLatency,
    CrashAtWrite,
    ProcessOnly,
    StatusRequest,
    LibraryDisk,
    LibraryRandom,
    SwapWithCopies,
    TurnTime,
    TurnPlace,
    StepJitter,
    Ambush,
    LinkHold,
    HeldFor,
    CutConnection,
    MajorityRound,
};

class Chance {
 public:
    explicit Chance(uint64_t seed) : seed_(mix(seed, 0x6368616e6365)) {}

    // Returns 64 random bits. `place` must fit into 32 bits. The ordinal is mixed in twice. With
    // only one mix, the decisions of one kind and place would be an arithmetic sequence (a product
    // with a counter). Then, at a loss rate of one in five, two messages in a row would either
    // never be lost, or always.
    uint64_t draw(ChanceKind kind, uint64_t place, uint64_t ordinal) const {
        const uint64_t key = mix(seed_, static_cast<uint64_t>(kind) << 32 | place);
        return mix(mix(key, ordinal), ordinal);
    }

 private:
    uint64_t seed_;
};

}  // namespace wavetank
