// The properties of the machine that explain the results: processor, memory, kernel, and above all
// the time that the disk needs to make something durable. That time is measured, because it
// determines the throughput of one message at a time.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/result.h"
#include "core/base/time.h"

namespace wavetank::bench {

// Name and text: processor with its cores, memory, kernel, and load average of the last minute.
std::vector<std::pair<std::string, std::string>> machine_conditions();

// Times of all processors together, since the machine was started.
struct ProcessorTimes {
    Duration busy;    // they have worked for processes
    Duration stolen;  // they had work, but the host of this virtual machine did not let them run
};
// Nothing if the kernel does not tell them.
std::optional<ProcessorTimes> processor_times();
// The stolen part of the time in which processors had work, rounded down. `during` has the times of
// `span`. At least one processor counts as having work, so an idle machine does not magnify a tick.
uint64_t steal_percent(const ProcessorTimes& during, Duration span);

// The processor time of the kernel's threads for disks and networks, by their ids. Empty where they
// cannot be seen, as in a container.
using KernelWork = std::map<std::string, Duration>;
KernelWork kernel_work(const std::string& processes = "/proc");
// Such threads come and go. One ends only after minutes without work.
std::optional<Duration> work_between(const KernelWork& before, const KernelWork& after);

struct SyncLatency {
    Duration append_p50, append_p99;        // write 4 KiB at the end of a file, then fdatasync
    Duration overwrite_p50, overwrite_p99;  // overwrite 4 KiB, then fdatasync
};
// Measures each of them 100 times with a file in `directory`, and removes the file. Takes some tens
// of milliseconds.
Result<SyncLatency> measure_syncs(const std::string& directory);
// For example "fdatasync after 4 KiB appended 120 us (p99 300 us), in place 73 us (p99 200 us), on
// ext4".
Result<std::string> disk_condition(const std::string& directory);

}  // namespace wavetank::bench
