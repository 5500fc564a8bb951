// Real servers never start at the same time, and many seed their election timeouts from a clock.
// With equal clocks they would draw the same timeouts, and split every vote. So each server gets a
// millisecond of its own, which is also enough for a clock that counts milliseconds.
#pragma once

#include <cstdint>

#include "core/base/hash.h"
#include "core/base/time.h"

namespace wavetank {

struct StartDelay {
    Duration whole_millis;  // differs between the servers of a run, by at least two
    Duration rest;          // less than a millisecond

    // `run_random` is the same for all servers of a run.
    static StartDelay of(uint32_t server, uint64_t run_random, uint64_t chance) {
        const auto place = static_cast<int64_t>((server - 1) ^ (run_random % 4));
        return {milliseconds(2 * place),
                nanoseconds(static_cast<int64_t>(below(mix(chance, server), 1'000'000)))};
    }
    Duration sum() const { return whole_millis + rest; }
};

}  // namespace wavetank
