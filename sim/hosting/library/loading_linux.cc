#include "sim/hosting/library/loading_linux.h"

#include <fcntl.h>
#include <sys/syscall.h>

#include <cerrno>
#include <optional>

#include "sim/hosting/library/library_libc.h"
#include "sim/hosting/library/library_linux.h"

namespace wavetank {
namespace {

// A server that uses such a descriptor must not reach one of its own files.
constexpr long kFirstDescriptorOfLoading = 4096;

class LoadingLinux final : public LinuxHost, public LinuxPort {
 public:
    void begin() {
        process_.drop_streams(false);
        process_.replaced_streams = {};
        process_.salt_of_rand.reset();
        calls_.reset();
        files_.reset();
        LinuxProcess::running = &process_;
    }

    // LinuxPort
    long call(SystemCall& call) override {
        if (!calls_) {
            files_.emplace(*this, LinuxOptions{.wall_ahead = kLibraryWallAhead,
                                               .heartbeat_interval = seconds(1),
                                               .election_timeout_min = seconds(1),
                                               .election_timeout_max = seconds(1),
                                               .keeps_addresses = true});
            calls_.emplace(*this, *files_, directory_);
        }
        if (call.number == SYS_bind || call.number == SYS_connect)
            return call.not_simulated("uses the network in the constructor of a global");
        const long result = calls_->call(call);
        if (result == kCallWaits && call.sync != 0) return call.done;
        if (call.number != SYS_openat || result < 0) return result;
        SystemCall moves{SYS_fcntl, {result, F_DUPFD, kFirstDescriptorOfLoading}};
        SystemCall closes{SYS_close, {result}};
        const long moved = calls_->call(moves);
        calls_->call(closes);
        return moved;
    }
    Instant spend(Duration) override { return now(); }
    Duration wall_ahead() override { return kLibraryWallAhead; }
    bool may_stop(bool) override { return false; }
    void stop() override {}
    bool ignores_sigpipe() override { return true; }

    // LinuxHost
    Instant now() override { return Instant{} + kLibraryClockMin; }
    uint64_t draw() override {
        uint64_t bits = 0;
        fill_at_random(&bits, sizeof bits);
        return bits;
    }
    void send(uint32_t, std::string_view) override {}
    void wake(const void*) override {}
    void print(std::string_view text, bool is_error) override { print_for_server(text, is_error); }
    int disk_error(DiskAccess, uint64_t) override { return 0; }
    bool is_disk_full() override { return false; }
    void begin_sync() override {}

 private:
    LinuxProcess process_{0, *this};
    TcpDirectory directory_;
    std::optional<FileSystem> files_;
    std::optional<SimLinux> calls_;
};

}  // namespace

// It is never destroyed, because a library may be unloaded at the end of the process.
void begin_loading_linux() {
    static auto* const machine = new LoadingLinux();
    machine->begin();
}

}  // namespace wavetank
