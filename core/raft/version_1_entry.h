// Entries that release 82b04be has written, into raft.db of version 1. Its rules for client
// sessions were other ones, and every server must apply these entries by those rules, also one that
// gets them from a leader later. So the entries themselves say where they come from. Kind, time and
// payload cannot say it, because the digest of a log covers them. The clock's error can: the leases
// of that release have ended, so nobody needs it, and every negative error means "unknown".
#pragma once

#include "core/raft/entry.h"

namespace wavetank {

inline constexpr Duration kClockErrorOfVersion1{-2};

inline bool is_of_version_1(const Entry& entry) {
    return entry.error == kClockErrorOfVersion1;
}

}  // namespace wavetank
