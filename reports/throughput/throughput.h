// The results of `wavetank bench` as values. A cell describes a measurement: the size of the
// messages, the load, and the number of servers. A sample is one measurement of a cell.
// A row summarizes all samples of a cell. A session has the conditions of a benchmark run and all
// its samples, in the order in which they were taken. Other files in this folder write sessions as
// text, tables and pictures.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/time.h"

namespace wavetank {

struct ThroughputCell {
    std::string table;  // title of its table; may be empty
    uint32_t servers = 3;
    uint64_t payload_bytes = 0;
    uint32_t concurrency = 1;  // messages in flight at the same time, at most
    uint64_t rate = 0;         // messages/s that are sent; zero: the next one after each answer
    uint64_t messages = 0;     // how many are measured; zero: all that are answered in a fixed time
    friend auto operator<=>(const ThroughputCell&, const ThroughputCell&) = default;
};

// The system of the samples that the simulator has predicted.
inline constexpr const char* kSimulatedSystem = "simulated";

inline constexpr const char* kAllRefused = "the application refused all messages";

struct ThroughputSample {
    std::string system;
    ThroughputCell cell;
    uint32_t repeat = 1;    // beginning at 1
    uint64_t messages = 0;  // acknowledged in the measured time
    uint64_t refused = 0;   // how many of `messages` the application refused
    uint64_t failed = 0;    // with an unknown outcome
    uint64_t unsent = 0;    // with a rate: the cluster was too slow for them
    Duration elapsed;       // the measured time
    // Latency from the (intended) time of sending to the answer, or until the client gave up.
    Duration p50, p99, p999, max;
    // Only for the measured messages, without the warm-up. Not every system reports all of these.
    std::optional<uint64_t> syncs;              // fsync and fdatasync calls of all servers
    std::optional<uint64_t> commits;            // durable batches of the leader
    std::optional<Duration> server_cpu;         // of all servers together
    std::optional<uint64_t> memory_peak_bytes;  // resident memory of the largest server
    Duration client_cpu;                        // of the load generator
    // How much of all processors other programs have used. Only for servers on this machine.
    std::optional<uint64_t> others_percent;
    // How much of their working time the host of this virtual machine has stopped the processors.
    std::optional<uint64_t> steal_percent;
    std::string problem;  // why nothing was measured; empty on success
    // Of user data: values that were put or got; for an application, commands and answers.
    std::optional<uint64_t> bytes;
    std::optional<Duration> kernel_cpu;  // of the kernel's worker threads, for local servers
    friend bool operator==(const ThroughputSample&, const ThroughputSample&) = default;
};

// A published result of another system, shown next to the cells with the same payload size.
struct ThroughputReference {
    std::string table;
    std::string system;
    uint64_t payload_bytes = 0;
    std::string figure;     // for example "7.6" or "crash near message 475"
    uint64_t messages = 0;  // if not zero, only for the cells with this number of messages
    friend bool operator==(const ThroughputReference&, const ThroughputReference&) = default;
};

// A goal for the first system, compared with another one. In every cell of this concurrency it must
// reach at least `percent_min` percent of the other's messages/s, and a lower p99.
struct ThroughputBar {
    std::string against;
    uint32_t concurrency = 1;
    uint64_t percent_min = 100;
    friend bool operator==(const ThroughputBar&, const ThroughputBar&) = default;
};

struct ThroughputSession {
    std::string started;  // UTC, YYYY-MM-DDThh:mm:ssZ
    // Name and text, for example build, machine, disk, warm-up and versions.
    std::vector<std::pair<std::string, std::string>> conditions;
    std::vector<ThroughputReference> references;
    std::vector<ThroughputBar> bars;
    std::vector<ThroughputSample> samples;
    friend bool operator==(const ThroughputSession&, const ThroughputSession&) = default;
};

// All repeats of a cell by one system. The values are those of a single repeat, the one with the
// median throughput, or with a rate the median p99. For an even number of repeats it is the worse
// one of the two in the middle.
struct ThroughputRow {
    std::string system;
    ThroughputCell cell;
    uint32_t measured = 0;  // repeats without a problem; if zero, the values below mean nothing
    bool too_slow = false;  // see is_too_slow()
    double messages_per_second = 0;
    double slowest = 0, fastest = 0;  // messages/s of the slowest and the fastest repeat
    // Of main_figure: how far the shown value is from the farther end of the 95 % interval of the
    // repeats' mean. Nothing with only one repeat.
    std::optional<double> uncertainty;
    double megabytes_per_second = 0;  // of user data; 1 MB is 10^6 bytes; zero if unknown
    Duration p50, p99, max;
    std::optional<Duration> p999;  // only if there were enough messages
    struct Range {
        Duration least, most;  // of all repeats
    };
    Range p50_range, p99_range;
    std::optional<double> syncs_per_message;
    std::optional<double> messages_per_commit;
    std::optional<Duration> cpu_per_message;  // of all servers, and of the kernel's workers
    std::optional<uint64_t> memory_peak_bytes;
    std::string remark;  // problems, and messages that failed or were not sent
};

double messages_per_second(const ThroughputSample& sample);
// What the load is meant to show: messages/s, or with a rate the p99 in milliseconds.
double main_figure(const ThroughputSample& sample);

// With a rate: the cluster answered clearly fewer messages/s. So more and more of them waited, and
// their latencies only say how long the measurement was.
bool is_too_slow(const ThroughputSample& sample);

// Why no limit may judge the samples of this row, such as other programs; empty if one may.
std::string disturbance_of(const ThroughputSession& session, const ThroughputRow& row);

// In the order in which the cells were first measured. The rows of a cell are next to each other.
std::vector<ThroughputRow> rows_of(const ThroughputSession& session);

// The conditions of the session, and how many repeats it has. An interrupted run has fewer than
// planned.
std::vector<std::pair<std::string, std::string>> conditions_of(const ThroughputSession& session);

// The text of this condition; empty if the session lacks it.
std::string condition_of(const ThroughputSession& session, const std::string& name);
// The condition "NAME, build" if the system is called NAME or begins with that word; else "build".
std::string build_of(const ThroughputSession& session, const std::string& system);

// What makes the results doubtful, in sentences: other programs were running, for example.
std::vector<std::string> warnings_of(const ThroughputSession& session);

// The systems in the order of their first samples.
std::vector<std::string> systems_of(const ThroughputSession& session);
// The titles of the tables in the order of their first rows.
std::vector<std::string> tables_of(const std::vector<ThroughputRow>& rows);

}  // namespace wavetank
