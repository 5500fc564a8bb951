// Makes a small failing scenario a regression test that does not depend on its seed.
//
// Its steps wait for the elections after which they came, instead of for fixed times. These waits
// are assumptions, so the file is UNKNOWN if its situation no longer arises. And it runs with so
// many seeds that some fail, also if the timing changes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/runner/shrink/trials.h"

namespace wavetank {

// Whether all assumptions have held.
bool has_situation(const RunRecord& record);

// How the runs of a scenario end with the seeds from 1 on.
struct Sample {
    struct Counts {
        uint64_t runs = 0;
        uint64_t failed = 0;  // in the same way
        uint64_t failed_in_any_way = 0;
    };
    Counts plain;
    Duration time;  // of the plain runs together
    bool is_interrupted = false;
    Counts varied;  // with longer latencies, or longer timeouts
    // The plain runs in which all assumptions have held; nothing if there are no assumptions.
    std::optional<uint64_t> situations;
    // Fewer if Wavetank's own Raft meets them less often, because a fix may have that effect.
    uint64_t situations_after_fix = 0;
    uint64_t first_failing_seed = UINT64_MAX;
    uint64_t fewest_answers = UINT64_MAX;  // to clients, in one run
    // What each failing run has reached.
    uint64_t term = UINT64_MAX;
    uint64_t answers = UINT64_MAX;

    // So many seeds have about 16 failures, with either timing. Nothing if it has seen none,
    // or if only the bug leads to the situation.
    std::optional<uint64_t> seeds_needed() const;
    // For the file; without seeds_needed, it has the seeds that were tried. It has at most four
    // times as many, and at most 100 if the user did not wait for them. Requires a plain run.
    // A quarter of the expected situations is enough, and still has 4 failures.
    SampleSetup setup() const;
    // "Fails with 22 of 100 seeds, and with 17 of 100 under varied timing"
    std::string words() const;
};

// Takes more seeds until enough of them fail, or until only `time_left` is left.
Sample sample_of(Trials& trials, const Setup& setup, Duration time_left);

// These two give the same scenario with assumptions, the strongest first. They give none if it has
// conditions of its own.
//
// Its steps wait for the elections that came before them in the failing run.
std::vector<Setup> with_elections(Trials& trials, const Setup& setup, uint64_t seed);
// A last step waits for what all failing runs have reached.
std::vector<Setup> with_progress(const Setup& setup, const Sample& sample);

}  // namespace wavetank
