// The limits and the date of a simulated machine. Words such as WAVETANK_DATE=2030-01-31 at the
// beginning of a command set them (docs/executables.md), so they are saved with that command.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/result.h"
#include "core/base/time.h"

namespace wavetank {

struct MachineSettings {
    // What a process has written to, and not what it has reserved. Runtimes reserve terabytes.
    uint64_t memory_mib_max = 1024;
    // All files of its node, without their holes.
    uint64_t disk_mib_max = 512;
    std::optional<Duration> date = {};  // when the run begins, since 1970

    // False if the word is about something else.
    Result<bool> read(std::string_view word);

    // The ends of sentences about a process that has passed a limit.
    std::string words_of_memory_limit() const;
    std::string words_of_disk_limit() const;
};

// The word that sets this date, which is in seconds since 1970. Nothing if no word can.
std::optional<std::string> word_of_date(int64_t date);

}  // namespace wavetank
