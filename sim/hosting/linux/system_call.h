// One system call of a simulated server, and what the simulated Linux needs from its host.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "core/base/time.h"

namespace wavetank {

class OpenFile;

// A call returns its result, or the negative number of its error, or one of these.
inline constexpr long kCallWaits = -5000;
inline constexpr long kCallNotSimulated = -5001;

// The following are no calls of Linux, and change nothing.
// Returns the real descriptor through which the file of this descriptor is mapped (Inode::mirror),
// or -EBADF.
inline constexpr long kMirrorOfFile = -10;
// Returns how many bytes a write to this connection or pipe would take at once; otherwise zero.
inline constexpr long kRoomForWrite = -11;
// Returns FileSystem::bytes_of_files.
inline constexpr long kBytesOfFiles = -12;
// Returns a key that this descriptor shares with its copies, or -EBADF. It is an address, so its
// value must not change the run.
inline constexpr long kIdentityOfFile = -13;

// A call that waits is made again with the same object, which has its progress. That object owns
// nothing meanwhile, so a crash may abandon it.
struct SystemCall {
    long number = 0;
    std::array<long, 6> arguments = {};
    // Tells the processes of a machine apart; zero if it has only one. It owns the locks of
    // F_SETLK, and F_GETLK shows it as their `l_pid`.
    uint32_t process = 0;

    // After kCallWaits: make the call again when the host is told to wake `awaited`, or at
    // `deadline`. Making it earlier does no harm.
    const void* awaited = nullptr;
    Instant deadline = Instant::never();
    // After kCallNotSimulated: what the server does, such as "makes a symbolic link". After an
    // error: empty, or what was refused although most machines have it, such as "the file /proc/x".
    std::string deed = {};

    bool has_waited = false;
    bool is_of_datagram = false;  // then EPIPE comes without SIGPIPE
    OpenFile* file = nullptr;     // stays open while the call waits, as in Linux
    long done = 0;                // bytes, or messages
    uint64_t sync = 0;            // the sync that ends the call

    int integer(std::size_t i) const { return static_cast<int>(arguments[i]); }
    std::size_t size(std::size_t i) const { return static_cast<std::size_t>(arguments[i]); }
    template <class Thing = char>
    Thing* pointer(std::size_t i) const {
        return reinterpret_cast<Thing*>(arguments[i]);  // NOLINT(performance-no-int-to-ptr)
    }
    std::string_view text(std::size_t i) const { return arguments[i] == 0 ? "" : pointer(i); }

    long wait_for(const void* object) {
        awaited = object;
        return kCallWaits;
    }
    long not_simulated(std::string what = {}) {
        deed = std::move(what);
        return kCallNotSimulated;
    }
    // Requires an error that some Linux gives here. If the server then fails, it may not be at
    // fault.
    long refuse(std::string feature, int error) {
        deed = std::move(feature);
        return -error;
    }
};

// True if Linux also sends SIGPIPE to the thread whose call has ended with this result.
bool raises_sigpipe(const SystemCall& call, long result);

// None of these functions may call the simulated Linux.
class LinuxHost {
 public:
    virtual ~LinuxHost() = default;

    // CLOCK_MONOTONIC. All instants of the simulated Linux are on this clock.
    virtual Instant now() = 0;
    // The sum of the steps of the wall clock: CLOCK_REALTIME is now() + LinuxOptions::wall_ahead +
    // wall_step(). After a step, the host calls SimLinux::on_time.
    virtual Duration wall_step() { return {}; }
    // CLOCK_REALTIME minus `wall_ahead`. The server's runtime may have a clock of its own.
    virtual Instant now_for_files() { return now() + wall_step(); }
    virtual uint64_t draw() = 0;
    // The message may be lost, late, repeated or out of order.
    virtual void send(uint32_t server, std::string_view message) = 0;
    // The calls that wait for `object` may now go on.
    virtual void wake(const void* object) = 0;

    // What the server writes to its standard output, or to that for errors.
    virtual void print(std::string_view text, bool is_error) = 0;

    enum class DiskAccess : uint8_t { Read, Change, Growth };
    // The errno with which the disk refuses this, or zero.
    virtual int disk_error(DiskAccess access, uint64_t bytes) = 0;
    virtual bool is_disk_full() = 0;
    // The host later calls FileSystem::end_sync and SimLinux::on_synced, for each sync in its
    // order.
    virtual void begin_sync() = 0;
};

// No real process or thread has such an id, so a signal to a simulated one reaches nobody.
inline constexpr int kIdsOfLinux = 1 << 22;

// When a run begins, since 1970: 2023-11-14T22:13:20Z.
inline constexpr Duration kUsualDate = seconds(1'700'000'000);

// The machine on which the user's own commands run, at 10.1.0.1. The servers reach it as they reach
// each other, but it is their client, and no peer. All machines share one TcpDirectory.
inline constexpr uint32_t kCommandMachine = 0x10001;

// "server2", "commands"
inline std::string host_name_of(uint32_t server) {
    return server == kCommandMachine ? "commands" : "server" + std::to_string(server);
}

struct LinuxOptions {
    uint32_t server = 0;  // its id, or kCommandMachine
    uint64_t seed = 0;
    Duration wall_ahead;  // CLOCK_REALTIME minus CLOCK_MONOTONIC, before any step
    // TCP's timers follow these, so that a healed network soon works again.
    Duration heartbeat_interval;
    Duration election_timeout_min;
    Duration election_timeout_max;
    // What ext4 promises: any sync also stores all earlier creations, renames and removals; a crash
    // keeps these in their order; and a rename that replaces a file survives only with its data.
    bool syncs_cover_all_names = false;
    // A crash leaves the addresses of mappings reserved, for a runtime that outlives its servers.
    bool keeps_addresses = false;
    // Of a TCP socket, in each direction, unless the server sets SO_SNDBUF or SO_RCVBUF.
    int64_t socket_buffer_bytes = 1 << 20;
    // Real files that a process may read. A runtime that resolves such a path looks at each folder
    // on the way, so the machine provides those that lie in a simulated one, such as /tmp.
    std::span<const std::string> real_paths = {};

    int process() const { return kIdsOfLinux + static_cast<int>(server); }
};

// Of each server and its files. Permissions forbid nothing.
inline constexpr uint32_t kSimulatedUser = 1000;

inline timespec timespec_of(Duration span) {
    return {span.nanos / seconds(1).nanos, span.nanos % seconds(1).nanos};
}
inline bool is_valid(const timespec& span) {
    return span.tv_sec >= 0 && span.tv_nsec >= 0 && span.tv_nsec < seconds(1).nanos;
}
// No run lasts longer than the limit, and sums with it do not overflow.
inline Duration duration_of(const timespec& span) {
    constexpr int64_t kSecondsMax = int64_t{1} << 32;
    return seconds(span.tv_sec < kSecondsMax ? span.tv_sec : kSecondsMax) +
           nanoseconds(span.tv_nsec);
}

}  // namespace wavetank
