// A host for the simulated Linux whose time, messages and syncs a test controls.
#pragma once

#include <gtest/gtest.h>
#include <sys/syscall.h>

#include <deque>
#include <optional>
#include <string>
#include <type_traits>

#include "core/base/hash.h"
#include "sim/hosting/linux/sim_linux.h"

namespace wavetank {

template <class Value>
long as_argument(Value value) {
    if constexpr (std::is_pointer_v<Value>) {
        return reinterpret_cast<long>(value);
    } else {
        return static_cast<long>(value);
    }
}

class TestHost : public LinuxHost {
 public:
    TestHost(TcpDirectory& directory, uint32_t server, uint64_t seed, bool lenient = false)
        : files(*this, {server, seed, seconds(1'700'000'000), milliseconds(10), milliseconds(100),
                        milliseconds(200), lenient}),
          directory_(directory) {
        calls.emplace(*this, files, directory);
    }
    ~TestHost() override { calls.reset(); }

    // A sync ends at once. Any other wait returns kCallWaits.
    long finish(SystemCall call) { return finish_in_place(call); }
    long finish_in_place(SystemCall& call) {
        long result = calls->call(call);
        if (result == kCallWaits && call.sync != 0) {
            end_sync();
            result = calls->call(call);
        }
        return result;
    }
    template <class... Values>
    long operator()(long number, Values... values) {
        return finish({number, {as_argument(values)...}});
    }
    void end_sync() {
        calls->on_synced(files.end_sync(syncs_fail, CrashRule::LoseAll), syncs_fail);
    }
    std::vector<std::string> restart(CrashRule rule = CrashRule::LoseAll) {
        calls.reset();
        std::vector<std::string> lost = files.crash(rule);
        sent.clear();
        calls.emplace(*this, files, directory_);
        return lost;
    }

    // Only the process dies.
    void kill() {
        const std::vector<Tcp::Message> last = calls->end_process();
        calls.reset();
        files.end_process();
        sent.clear();
        for (const Tcp::Message& each : last) sent.emplace_back(each.server, each.bytes);
        calls.emplace(*this, files, directory_);
    }

    Duration wall_step() override { return step; }
    Instant now() override { return clock; }
    uint64_t draw() override { return mix(++draws_, 1); }
    void send(uint32_t server, std::string_view message) override {
        sent.emplace_back(server, message);
    }
    void wake(const void* object) override { woken.push_back(object); }
    int disk_error(DiskAccess access, uint64_t) override {
        return access == DiskAccess::Growth || (access == DiskAccess::Change && !is_disk_full())
                   ? write_error
                   : 0;
    }
    bool is_disk_full() override { return write_error == ENOSPC; }
    void begin_sync() override {}
    void print(std::string_view, bool) override {}

    Instant clock = Instant{} + seconds(1);
    Duration step;
    int write_error = 0;
    bool syncs_fail = false;
    std::deque<std::pair<uint32_t, std::string>> sent;
    std::vector<const void*> woken;
    FileSystem files;
    std::optional<SimLinux> calls;

 private:
    TcpDirectory& directory_;
    uint64_t draws_ = 0;
};

}  // namespace wavetank
