// The variable arguments of `syscall` are passed like fixed ones on Linux.
#include "sim/hosting/library/machine_calls.h"

#include <sched.h>
#include <sys/auxv.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/hosting/library/library_libc.h"
#include "sim/hosting/loader/relocations.h"
#include "sim/hosting/threads/threaded_process.h"

namespace wavetank {
namespace {

constexpr int kSimulatedProcessors = 4;

std::array<unsigned short, 3> rand48_of_run;

int process_id() {
    return kIdsOfLinux + static_cast<int>(running_server());
}
// A library may end itself in this way. With threads, a signal reaches nobody.
int signal_process(int process, int signal) {
    return process >= kIdsOfLinux && ThreadedProcess::running == nullptr ? std::raise(signal)
                                                                         : ::kill(process, signal);
}

int get_processors(uintptr_t, std::size_t bytes, cpu_set_t* set) {
    CPU_ZERO_S(bytes, set);
    for (std::size_t i = 0; i < kSimulatedProcessors; ++i) CPU_SET_S(i, bytes, set);
    return 0;
}
long get_setting(int name) {
    const bool counts = name == _SC_NPROCESSORS_ONLN || name == _SC_NPROCESSORS_CONF;
    return counts ? kSimulatedProcessors : ::sysconf(name);
}

unsigned short* rand48() {
    ThreadedProcess* process = ThreadedProcess::running;
    return process != nullptr ? process->rand48 : rand48_of_run.data();
}
void seed_rand48(long seed) {
    rand48()[0] = 0x330e;  // POSIX says so
    rand48()[1] = static_cast<unsigned short>(seed);
    rand48()[2] = static_cast<unsigned short>(seed >> 16);
}

unsigned short* seed_whole_rand48(const unsigned short* seed) {
    static std::array<unsigned short, 3> before;
    const std::array<unsigned short, 3> next = {seed[0], seed[1], seed[2]};
    std::copy_n(rand48(), before.size(), before.begin());
    std::ranges::copy(next, rand48());
    return before.data();
}

unsigned long auxiliary_value(unsigned long type) {
    static std::array<char, 16> bytes;
    if (type != AT_RANDOM) return ::getauxval(type);
    fill_at_random(bytes.data(), bytes.size());
    return address_of(bytes.data());
}

// The environment before the run's first change. The C library never frees its texts.
std::optional<std::vector<char*>> first_variables;
void keep_variables() {
    if (first_variables) return;
    first_variables.emplace();
    for (char** each = environ; each != nullptr && *each != nullptr; ++each)
        first_variables->push_back(*each);
}
int set_variable(const char* name, const char* value, int replaces) {
    keep_variables();
    return ::setenv(name, value, replaces);
}
int unset_variable(const char* name) {
    keep_variables();
    return ::unsetenv(name);
}
int put_variable(const char* text) {
    const char* sign = std::strchr(text, '=');
    return sign == nullptr ? unset_variable(text)
                           : set_variable(std::string(text, sign).c_str(), sign + 1, 1);
}

long call_by_number(long number, long a, long b, long c, long d, long e, long f) {
    const auto call = [&]<class Result>(Result, const char* name) -> long {
        // NOLINTNEXTLINE(performance-no-int-to-ptr): the tables have numbers.
        return reinterpret_cast<Result (*)(long, long, long)>(libc_replacement(name))(a, b, c);
    };
    if (number == SYS_getpid || number == SYS_gettid) return process_id();
#ifdef SYS_time
    if (number == SYS_time) return call(time_t(), "time");
#endif
    if (number == SYS_getrandom) return call(ssize_t(), "getrandom");
    if (number == SYS_clock_gettime) return call(int(), "clock_gettime");
    if (number == SYS_gettimeofday) return call(int(), "gettimeofday");
    if (number == SYS_sched_getaffinity) return call(int(), "sched_getaffinity") + b;
    return ::syscall(number, a, b, c, d, e, f);
}

void* look_up(void* handle, const char* name) {
    return look_up_for(__builtin_return_address(0), handle, name, libc_replacement(name));
}

}  // namespace

uintptr_t machine_replacement(std::string_view name) {
    static const std::map<std::string_view, uintptr_t> kTable = {
        {"getpid", address_of(process_id)},
        {"gettid", address_of(process_id)},
        {"getppid", address_of(+[] { return kIdsOfLinux; })},
        {"kill", address_of(signal_process)},
        {"get_nprocs", address_of(+[] { return kSimulatedProcessors; })},
        {"get_nprocs_conf", address_of(+[] { return kSimulatedProcessors; })},
        {"sched_getcpu", address_of(succeed)},
        {"sysconf", address_of(get_setting)},
        {"sched_getaffinity", address_of(get_processors)},
        {"pthread_getaffinity_np", address_of(get_processors)},
        {"getauxval", address_of(auxiliary_value)},
        {"setenv", address_of(set_variable)},
        {"unsetenv", address_of(unset_variable)},
        {"putenv", address_of(put_variable)},
        {"seed48", address_of(seed_whole_rand48)},
        {"srand48", address_of(seed_rand48)},
        {"lrand48", address_of(+[] { return ::nrand48(rand48()); })},
        {"mrand48", address_of(+[] { return ::jrand48(rand48()); })},
        {"drand48", address_of(+[] { return ::erand48(rand48()); })},
        {"syscall", address_of(call_by_number)},
        {"dlsym", address_of(look_up)},
    };
    const auto found = kTable.find(name);
    return found != kTable.end() ? found->second : 0;
}

void hide_real_variables() {
    constexpr std::string_view kHidden[] = {
        "TMPDIR",      "TMP",    "TEMP",           "TEMPDIR",
        "TEST_TMPDIR", "OLDPWD", "RUST_BACKTRACE", "RUST_LIB_BACKTRACE"};
    keep_variables();
    for (const std::string_view variable : *first_variables) {
        const std::string_view name = variable.substr(0, variable.find('='));
        if (std::ranges::count(kHidden, name) > 0 || name.starts_with("XDG_") ||
            name.ends_with("_proxy") || name.ends_with("_PROXY"))
            ::unsetenv(std::string(name).c_str());
    }
    for (const char* name : {"HOME", "PWD"}) ::setenv(name, "/data", 1);
}

void reset_machine_calls() {
    rand48_of_run = {};
    if (!first_variables) return;
    // It is never destroyed, because the environment is read until the process ends.
    static auto* const restored = new std::vector<char*>();
    *restored = *std::exchange(first_variables, std::nullopt);
    restored->push_back(nullptr);
    environ = restored->data();
}

}  // namespace wavetank
