// Reads /proc, uname and statfs, and syncs a file some hundred times.
#include "tools/throughput/machine.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/magic.h>
#include <sys/statfs.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <thread>

#include "reports/throughput/throughput_table.h"
#include "tools/throughput/load/histogram.h"

namespace wavetank::bench {
namespace {

constexpr int kSyncs = 100;
constexpr std::size_t kBlock = 4'096;

std::string line_of(const char* file, const char* start) {
    std::ifstream stream(file);
    for (std::string line; std::getline(stream, line);) {
        const std::size_t colon = line.find(':');
        if (!line.starts_with(start) || colon == std::string::npos) continue;
        const std::size_t word = line.find_first_not_of(" \t", colon + 1);
        return word == std::string::npos ? "" : line.substr(word);
    }
    return "unknown";
}

std::string kernel() {
    utsname name{};
    if (uname(&name) != 0) return "unknown";
    return fmt::format("{} {}", name.sysname, name.release);
}

std::string load_average() {
    std::array<double, 1> load{};
    if (getloadavg(load.data(), 1) != 1) return "unknown";
    return fmt::format("{:.2f}, the average of the last minute", load[0]);
}

std::string memory() {
    const double bytes =
        static_cast<double>(sysconf(_SC_PHYS_PAGES)) * static_cast<double>(sysconf(_SC_PAGESIZE));
    return fmt::format("{:.1f} GB", bytes / 1e9);
}

std::string file_system(const std::string& directory) {
    struct statfs facts {};
    if (statfs(directory.c_str(), &facts) != 0) return "an unknown file system";
    switch (facts.f_type) {
        case EXT4_SUPER_MAGIC:
            return "ext4";
        case XFS_SUPER_MAGIC:
            return "xfs";
        case BTRFS_SUPER_MAGIC:
            return "btrfs";
        case TMPFS_MAGIC:
            return "tmpfs, which is no disk: nothing here is durable";
        case OVERLAYFS_SUPER_MAGIC:
            return "overlayfs";
        default:
            return fmt::format("file system {:#x}", facts.f_type);
    }
}

// Writes blocks and syncs after each one. The blocks are appended from `offset` on, or all written
// at `offset`.
bool sync_blocks(int file, off_t offset, bool append, LatencyHistogram* latencies) {
    const std::array<char, kBlock> block{};
    for (int i = 0; i < kSyncs; ++i) {
        const off_t at = append ? offset + static_cast<off_t>(kBlock) * i : offset;
        const auto began = std::chrono::steady_clock::now();
        if (pwrite(file, block.data(), block.size(), at) != static_cast<ssize_t>(kBlock)) {
            return false;
        }
        if (fdatasync(file) != 0) return false;
        latencies->record(nanoseconds(std::chrono::duration_cast<std::chrono::nanoseconds>(
                                          std::chrono::steady_clock::now() - began)
                                          .count()));
    }
    return true;
}

}  // namespace

std::vector<std::pair<std::string, std::string>> machine_conditions() {
    return {{"processor", fmt::format("{}, {} cores", line_of("/proc/cpuinfo", "model name"),
                                      std::thread::hardware_concurrency())},
            {"memory", memory()},
            {"kernel", kernel()},
            {"load before", load_average()}};
}

// proc(5): "cpu user nice system idle iowait irq softirq steal", in ticks. Interrupts are left out,
// because those of our own messages and disk writes belong to no process.
std::optional<ProcessorTimes> processor_times() {
    std::ifstream file("/proc/stat");
    std::string name;
    std::array<int64_t, 8> ticks{};
    file >> name;
    for (int64_t& each : ticks) file >> each;
    const int64_t per_second = sysconf(_SC_CLK_TCK);
    if (!file || name != "cpu" || per_second <= 0) return std::nullopt;
    return ProcessorTimes{.busy = seconds(ticks[0] + ticks[1] + ticks[2]) / per_second,
                          .stolen = seconds(ticks[7]) / per_second};
}

KernelWork kernel_work(const std::string& processes) {
    KernelWork work;
    std::error_code unreadable;
    for (const auto& process : std::filesystem::directory_iterator(processes, unreadable)) {
        std::string name;
        std::ifstream(process.path() / "comm") >> name;
        const bool works =
            std::ranges::any_of(std::array{"kworker/", "ksoftirqd/", "jbd2/", "xfsaild/"},
                                [&](const char* kind) { return name.starts_with(kind); });
        if (int64_t nanos = 0; works && std::ifstream(process.path() / "schedstat") >> nanos) {
            work[process.path().filename()] = nanoseconds(nanos);
        }
    }
    return work;
}

std::optional<Duration> work_between(const KernelWork& before, const KernelWork& after) {
    if (before.empty()) return std::nullopt;
    Duration sum;
    for (const auto& [thread, time] : after) {
        const auto known = before.find(thread);
        sum = sum + (known == before.end() || known->second > time ? time : time - known->second);
    }
    return sum;
}

uint64_t steal_percent(const ProcessorTimes& during, Duration span) {
    if (during.stolen <= Duration{}) return 0;
    const Duration wanted = std::max(during.busy + during.stolen, span);
    return static_cast<uint64_t>(during.stolen.nanos * 100 / wanted.nanos);
}

Result<SyncLatency> measure_syncs(const std::string& directory) {
    const std::string path = directory + "/sync-latency";
    const int file = open(path.c_str(), O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (file < 0) return Error{fmt::format("cannot write '{}': {}", path, strerror(errno))};
    LatencyHistogram append, overwrite;
    const bool good =
        sync_blocks(file, 0, true, &append) && sync_blocks(file, 0, false, &overwrite);
    const int mistake = errno;
    close(file);
    unlink(path.c_str());
    if (!good) return Error{fmt::format("cannot write '{}': {}", path, strerror(mistake))};
    return SyncLatency{.append_p50 = append.at_most(500'000),
                       .append_p99 = append.at_most(990'000),
                       .overwrite_p50 = overwrite.at_most(500'000),
                       .overwrite_p99 = overwrite.at_most(990'000)};
}

Result<std::string> disk_condition(const std::string& directory) {
    const Result<SyncLatency> syncs = measure_syncs(directory);
    if (!syncs.ok()) return syncs.error();
    const SyncLatency& latency = syncs.value();
    return fmt::format("fdatasync after 4 KiB appended {} (p99 {}), in place {} (p99 {}), on {}",
                       span_text(latency.append_p50), span_text(latency.append_p99),
                       span_text(latency.overwrite_p50), span_text(latency.overwrite_p99),
                       file_system(directory));
}

}  // namespace wavetank::bench
