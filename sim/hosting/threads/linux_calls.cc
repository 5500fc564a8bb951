// On x86-64, `long` serves for each argument and result, and variable arguments are passed like
// fixed ones.
#include "sim/hosting/threads/linux_calls.h"

#include <err.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <netdb.h>
#include <stdio_ext.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <cstdarg>
#include <cstdlib>
#include <cstring>

#include "core/base/text.h"
#include "sim/hosting/linux/sim_linux.h"
#include "sim/hosting/linux/socket.h"
#include "sim/hosting/loader/adapter_call.h"
#include "sim/hosting/loader/kept_copies.h"
#include "sim/hosting/loader/system_call_trap.h"
#include "sim/hosting/threads/interpreter_files.h"
#include "sim/hosting/threads/signal_calls.h"
#include "sim/hosting/threads/thread_words.h"
#include "sim/hosting/threads/threaded_process.h"

// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-redundant-declaration): NDEBUG hides it.
extern "C" void __assert_fail(const char*, const char*, unsigned, const char*) noexcept;

namespace wavetank {
namespace {

using CallArguments = std::array<long, 6>;

// Shorter than any real call, but a clock with microseconds shows it.
constexpr Duration kTimeOfCall = microseconds(1);
constexpr long kFirstHiddenDescriptor = 1000;
#ifdef SYS_dup2
constexpr long kDup2 = SYS_dup2;
#else
constexpr long kDup2 = SYS_dup3;
#endif
constexpr const char* kNeedsThreads =
    ". That is simulated only if the library exports wavetank_threads, in C++ as extern \"C\" "
    "(docs/threads.md)";

std::array<uintptr_t (*)(std::string_view), 2> other_replacements = {};  // without and with threads
bool has_loaded_code = false;                                            // with dlopen, in this run
struct OpenStream {
    FILE* stream;
    const LinuxProcess* owner;  // null: it has crashed
};
std::vector<OpenStream> open_streams;

bool runs_threads() {
    return ThreadedProcess::running != nullptr;
}

template <class Function>
Function* replaced(const char* name) {
    // NOLINTNEXTLINE(performance-no-int-to-ptr): the tables have numbers.
    return reinterpret_cast<Function*>(other_replacements[runs_threads() ? 1 : 0](name));
}

LinuxProcess& own_process() {
    return *LinuxProcess::running;
}

[[noreturn]] void end_without_threads(const std::string& deed) {
    SystemCallTrap::end();
    end_as_unknown("a server " + deed + kNeedsThreads);
}

// What a library prints often depends on the environment, which must not change the run.
bool prints(long number, const CallArguments& arguments) {
    return (number == SYS_write || number == SYS_writev) &&
           static_cast<uint32_t>(arguments[0]) <= STDERR_FILENO;
}

long perform(long number, const CallArguments& arguments);

// All servers share the standard streams of the C library. So once a server has led one elsewhere,
// it has no buffer. The runner still gets the output, because that has the reason of a crash.
void follow_standard_streams(long number, const CallArguments& arguments) {
    std::array<long, 3>& originals = own_process().replaced_streams;
    const bool duplicates = number == kDup2 || number == SYS_dup3;
    const auto descriptor = static_cast<uint32_t>(arguments[duplicates ? 1 : 0]);
    if (descriptor > STDERR_FILENO) return;
    if (duplicates && originals[descriptor] == 0) {
        FILE* const stream = std::array{stdin, stdout, stderr}[descriptor];
        std::fflush(stream);
        std::setvbuf(stream, nullptr, _IONBF, 0);
        originals[descriptor] = perform(SYS_fcntl, {descriptor, F_DUPFD, kFirstHiddenDescriptor});
    } else if (prints(number, arguments) && originals[descriptor] != 0) {
        perform(number, {originals[descriptor], arguments[1], arguments[2]});
    }
}

// Returns the result, or a negative errno.
long perform(long number, const CallArguments& arguments) {
    follow_standard_streams(number, arguments);
    SystemCall call{number, arguments};
    const auto attempt = [&, &port = own_process().port] {
        const SystemCallTrap trap(false);
        const int error_number = errno;
        const long result = port.call(call);
        if (result != kCallNotSimulated && !call.deed.empty() && AdapterCall::refusal.empty())
            AdapterCall::refusal = fmt::format(
                "a server has asked for {}, which is not simulated, and has got an error",
                call.deed);
        errno = error_number;
        return result;
    };
    long result = attempt();
    for (; result == kCallWaits; result = attempt()) {
        if (!runs_threads()) end_without_threads("waits in " + name_of_system_call(number));
        if (call.sync == 0 && scheduler().self().must_cancel()) {
            call.number = SYS_getuid;  // a call that does nothing ends the one that has waited
            attempt();
            end_if_cancelled();
        }
        scheduler().wait({call.sync != 0 ? ThreadWait::Disk : ThreadWait::Descriptor, call.awaited,
                          call.deadline});
    }
    if (raises_sigpipe(call, result)) raise_sigpipe(name_of_system_call(number));
    if (result != kCallNotSimulated) return result;
    end_as_not_simulated(call.deed.empty() ? "makes the system call " + name_of_system_call(number)
                                           : call.deed);
}

// Servers without threads share their globals, and so the memory that is in no file.
long perform_without_threads(long number, const CallArguments& arguments) {
    if (number == SYS_clone || number == SYS_clone3) end_without_threads("starts a thread");
    if (number == SYS_nanosleep || number == SYS_clock_nanosleep) end_without_threads("sleeps");
    const bool maps = number == SYS_mmap;
    if (!maps && number != SYS_munmap && number != SYS_mremap && number != SYS_mprotect)
        return perform(number, arguments);
    const bool maps_file = maps && (arguments[3] & MAP_ANONYMOUS) == 0;
    own_process().has_mapped_file |= maps_file;
    if (maps_file) return perform(number, arguments);
    const long result =
        !maps && own_process().has_mapped_file ? perform(number, arguments) : -EFAULT;
    return result == -EFAULT ? SystemCallTrap::pass(number, arguments) : result;
}

long as_in_c(long result) {
    return result < 0 ? with_errno(static_cast<int>(-result)) : result;
}

// The calls that the threads simulate, and those that end the process.
bool is_of_threads(long number) {
    constexpr long kCalls[] = {
        SYS_futex,     SYS_gettid,        SYS_getpid,       SYS_sched_yield, SYS_sched_getaffinity,
        SYS_getrandom, SYS_clock_gettime, SYS_gettimeofday, SYS_exit_group};
    return std::ranges::count(kCalls, number) > 0;
}

void before_system_call() {
    if (runs_threads()) scheduler().switch_point("before a system call");
    own_process().spend(kTimeOfCall);
}

// A call that the server's own code makes.
long perform_for_server(long number, CallArguments arguments) {
    const auto [a, b, c, d, e, f] = arguments;
    if (const auto result = call_for_signals(number, arguments)) return *result;
    // Whoever starts the server may have led its output to a file.
    if (number == SYS_fsync && static_cast<uint32_t>(a) <= STDERR_FILENO &&
        own_process().replaced_streams[static_cast<uint32_t>(a)] == 0)
        return 0;
    if (number == SYS_clock_nanosleep && runs_threads())
        return -replaced<int(long, long, long)>("clock_nanosleep")(a, b, c);
    if (is_of_threads(number)) {
        const long result = replaced<long(long, long, long, long, long, long, long)>("syscall")(
            number, a, b, c, d, e, f);
        return result == -1 ? -errno : result;
    }
    if (number == SYS_mmap && a == 0 && runs_threads()) {
        arguments[0] =
            static_cast<long>(own_process().mappings.suggest(static_cast<std::size_t>(b)));
    }
    // An allocator that all servers share maps its memory at times that no seed decides.
    const bool is_shared = !runs_threads() && (number == SYS_mmap || number == SYS_munmap);
    if (!prints(number, arguments) && !is_shared) before_system_call();
    return runs_threads() ? perform(number, arguments) : perform_without_threads(number, arguments);
}

// The C library is shared with this program and all servers, so its memory, locks and signals are
// real. Some of its calls happen only once in a process, so none of them is a switch point.
long on_trap(long number, const CallArguments& arguments, bool of_c_library) {
    constexpr long kReal[] = {SYS_brk,    SYS_mmap,         SYS_munmap,
                              SYS_mremap, SYS_mprotect,     SYS_madvise,
                              SYS_tgkill, SYS_rt_sigaction, SYS_rt_sigprocmask};
    if (!of_c_library) return perform_for_server(number, arguments);
    if (number == SYS_mmap && (arguments[3] & MAP_ANONYMOUS) == 0) return -ENOSYS;  // it then reads
    // It asks the system's log and the cache of names, and does without them.
    if (number == SYS_socket && static_cast<int>(arguments[0]) == AF_UNIX) return -EAFNOSUPPORT;
    if (number == SYS_rt_sigaction && arguments[0] == SIGPIPE)
        return call_for_signals(number, arguments).value_or(0);
    if (is_of_threads(number) || std::ranges::count(kReal, number) > 0)
        return SystemCallTrap::pass(number, arguments);
    if (number == SYS_write && !prints(number, arguments)) own_process().spend(kTimeOfCall);
    if (runs_threads()) return perform(number, arguments);
    const auto simulate = [&] { return perform_without_threads(number, arguments); };
    return has_loaded_code ? call_of_interpreter(number, arguments, simulate) : simulate();
}

long any_system_call(long number, long a, long b, long c, long d, long e, long f) {
    return as_in_c(perform_for_server(number, {a, b, c, d, e, f}));
}

// A function whose arguments are the first ones of its system call.
template <long Number, std::size_t Count = 6>
long as_system_call(long a, long b, long c, long d, long e, long f) {
    CallArguments arguments{a, b, c, d, e, f};
    std::fill(arguments.begin() + Count, arguments.end(), 0);
    return as_in_c(perform_for_server(Number, arguments));
}

long open_by_path(long path, long flags, long mode) {
    return as_in_c(perform_for_server(SYS_openat, {AT_FDCWD, path, flags, mode}));
}

void* look_up_with_linux(void* handle, const char* name) {
    return look_up_for(
        __builtin_return_address(0), handle, name,
        linux_replacement(name, other_replacements[runs_threads() ? 1 : 0], runs_threads()));
}

void* load_code(const char* name, int flags) {
    void* handle = open_for(__builtin_return_address(0), name, flags);
    has_loaded_code |= handle != nullptr && name != nullptr;
    return handle;
}

// --- Streams ---

FILE* kept_stream(FILE* stream) {
    if (stream != nullptr) open_streams.push_back({stream, &own_process()});
    return stream;
}
FILE* open_own_stream(const char* path, const char* mode) {
    before_system_call();
    return kept_stream(std::fopen(path, mode));
}
// All servers share these, so only their descriptors change.
bool is_standard(const FILE* stream) {
    return stream == stdin || stream == stdout || stream == stderr;
}
// If the file cannot be opened, its folder may exist on the real machine, so the stream stays.
FILE* reopen_own_stream(const char* path, const char* mode, FILE* stream) {
    if (!is_standard(stream)) return std::freopen(path, mode, stream);
    FILE* const file = path == nullptr ? nullptr : std::fopen(path, mode);
    if (file == nullptr) return stream;
    perform(SYS_dup3, {::fileno(file), ::fileno(stream)});
    std::fclose(file);
    std::clearerr(stream);
    return stream;
}
// The C library's lock of a stream excludes no simulated thread. It is needed if a write waits.
int on_stream_lock(const char* function, FILE* stream) {
    constexpr pthread_mutex_t kUnlocked = PTHREAD_RECURSIVE_MUTEX_INITIALIZER_NP;
    if (is_standard(stream) || !runs_threads()) return 0;
    pthread_mutex_t& lock = own_process().stream_locks.try_emplace(stream, kUnlocked).first->second;
    return replaced<int(pthread_mutex_t*)>(function)(&lock);
}
template <class Work>
auto with_stream_lock(FILE* stream, const Work& work) {
    on_stream_lock("pthread_mutex_lock", stream);
    const auto result = work();
    on_stream_lock("pthread_mutex_unlock", stream);
    return result;
}
int print_to_stream(FILE* stream, const char* format, ...) {
    va_list arguments;
    va_start(arguments, format);
    const int result =
        with_stream_lock(stream, [&] { return std::vfprintf(stream, format, arguments); });
    va_end(arguments);
    return result;
}
int close_own_stream(FILE* stream) {
    if (is_standard(stream)) return 0;
    before_system_call();
    std::erase_if(open_streams, [=](const OpenStream& each) { return each.stream == stream; });
    return std::fclose(stream);
}
// Null stands for all streams, but the C library also knows those of other servers.
int flush_own_streams(FILE* stream) {
    if (stream != nullptr) return with_stream_lock(stream, [=] { return std::fflush(stream); });
    int result = 0;
    for (const OpenStream& each : std::vector(open_streams)) {
        if (each.owner == &own_process()) result |= std::fflush(each.stream);
    }
    return result;
}

// --- Temporary files. The C library would draw their names from the real machine. ---

int make_unique(char* pattern, int suffix_bytes, const std::function<int()>& make) {
    const std::string_view text = pattern;
    const std::size_t end = text.size() - static_cast<std::size_t>(suffix_bytes);
    if (!text.substr(0, end).ends_with("XXXXXX")) return with_errno(EINVAL);
    while (true) {
        fmt::format_to(pattern + end - 6, "{:06x}", replaced<uint32_t()>("arc4random")() >> 8);
        const int result = make();
        if (result >= 0 || errno != EEXIST) return result;
    }
}
int make_temporary_file(char* pattern, int suffix_bytes, int flags) {
    return make_unique(pattern, suffix_bytes, [=] {
        return ::open(pattern, (flags & ~O_ACCMODE) | O_RDWR | O_CREAT | O_EXCL, 0600);
    });
}
char* make_temporary_folder(char* pattern) {
    return make_unique(pattern, 0, [=] { return ::mkdir(pattern, 0700); }) == 0 ? pattern : nullptr;
}

// --- Host names. The C library only gets numbers, so it asks nobody. ---

std::string numeric_host(std::string_view name, bool wants_six) {
    constexpr std::string_view kPrefix = "server";
    if (name == "localhost") return wants_six ? "::1" : "127.0.0.1";
    if (name.find(':') != name.npos || name.find_first_not_of("0123456789.") == name.npos)
        return std::string(name);
    const char* const end = name.data() + name.size();
    uint16_t id = 0;
    if (name.starts_with(kPrefix) &&
        std::from_chars(name.data() + kPrefix.size(), end, id).ptr == end && id != 0) {
        return fmt::format("10.0.{}.{}", id >> 8, id & 0xff);
    }
    end_as_not_simulated(
        fmt::format("looks up the name '{}'{}", printable(name), kAddressesOfServers));
}
int resolve(const char* name, const char* service, const addrinfo* given, addrinfo** found) {
    addrinfo hints = given != nullptr ? *given : addrinfo{};
    hints.ai_flags = (hints.ai_flags & ~AI_ADDRCONFIG) | AI_NUMERICHOST;
    if (hints.ai_socktype == 0) hints.ai_socktype = SOCK_STREAM;
    const bool wants_six = hints.ai_family == AF_INET6;
    if (name == nullptr)
        name = (hints.ai_flags & AI_PASSIVE) == 0 ? "localhost" : wants_six ? "::" : "0.0.0.0";
    return ::getaddrinfo(numeric_host(name, wants_six).c_str(), service, &hints, found);
}
hostent* resolve_to_static(const char* name) {
    return ::gethostbyname(numeric_host(name, false).c_str());
}
int resolve_to_buffer(const char* name, hostent* entry, char* buffer, std::size_t size,
                      hostent** found, int* error) {
    return ::gethostbyname_r(numeric_host(name, false).c_str(), entry, buffer, size, found, error);
}
int name_of_address(const sockaddr* address, socklen_t size, char* host, socklen_t host_size,
                    char* service, socklen_t service_size, int flags) {
    return ::getnameinfo(address, size, host, host_size, service, service_size,
                         flags | NI_NUMERICHOST | NI_NUMERICSERV);
}

// --- The end of the process ---

void stop_if_allowed(bool exits) {
    if (own_process().port.may_stop(exits)) own_process().port.stop();
    SystemCallTrap::end();
}
// With a call that may return, this leaves no frame of ours as the place of the crash.
void abort_or_stop() {
    static void (*volatile const end)() = std::abort;
    stop_if_allowed(false);
    end();
}
void fail_assertion(const char* condition, const char* file, unsigned line, const char* function) {
    static void (*volatile const end)(const char*, const char*, unsigned, const char*) =
        __assert_fail;
    if (own_process().port.may_stop(false))
        fmt::print(stderr, "{}:{}: `{}' failed\n", file, line, condition);
    stop_if_allowed(false);
    end(condition, file, line, function);
}
void exit_or_stop(int status) {
    stop_if_allowed(true);
    AdapterCall::on_crash();
    std::fflush(stdout);
    ::_exit(status);
}
// err(3) and errx(3).
template <void (*Warn)(const char*, va_list)>
void complain_and_exit(int status, const char* format, ...) {
    va_list arguments;
    va_start(arguments, format);
    Warn(format, arguments);
    va_end(arguments);
    exit_or_stop(status);
}

struct Adder {
    CallTable& table;
    template <class Function>
    void operator()(Function* function, std::initializer_list<const char*> names) const {
        for (const char* name : names) table[name] = address_of(function);
    }
};

void add_system_calls(const Adder& add) {
    add(any_system_call, {"syscall"});
    add(look_up_with_linux, {"dlsym"});
    add(open_by_path, {"open", "open64", "__open_2", "__open64_2"});
    add(as_system_call<SYS_openat>, {"openat", "openat64"});
    add(as_system_call<SYS_close>, {"close"});
    add(as_system_call<SYS_dup3>, {"dup3"});
    add(as_system_call<SYS_read>, {"read", "__read_chk"});
    add(as_system_call<SYS_write>, {"write"});
    add(as_system_call<SYS_readv>, {"readv"});
    add(as_system_call<SYS_writev>, {"writev"});
    add(as_system_call<SYS_pread64>, {"pread", "pread64"});
    add(as_system_call<SYS_pwrite64>, {"pwrite", "pwrite64"});
    add(as_system_call<SYS_lseek>, {"lseek", "lseek64"});
    add(as_system_call<SYS_fstat>, {"fstat", "fstat64"});
    add(as_system_call<SYS_fcntl>, {"fcntl", "fcntl64"});
    add(as_system_call<SYS_fsync>, {"fsync", "fdatasync"});
    add(as_system_call<SYS_accept4, 3>, {"accept"});
    add(as_system_call<SYS_accept4>, {"accept4"});
    add(as_system_call<SYS_connect>, {"connect"});
    add(as_system_call<SYS_recvfrom, 4>, {"recv"});
    add(as_system_call<SYS_sendto, 4>, {"send"});
    add(as_system_call<SYS_recvfrom>, {"recvfrom"});
    add(as_system_call<SYS_sendto>, {"sendto"});
    add(as_system_call<SYS_socket>, {"socket"});
    add(as_system_call<SYS_shutdown>, {"shutdown"});
    add(as_system_call<SYS_getsockopt>, {"getsockopt"});
    add(as_system_call<SYS_ioctl>, {"ioctl"});
    add(as_system_call<SYS_ftruncate>, {"ftruncate", "ftruncate64"});
    add(as_system_call<SYS_renameat>, {"renameat"});
    add(as_system_call<SYS_unlinkat>, {"unlinkat"});
    add(as_system_call<SYS_msync>, {"msync"});
    add(as_system_call<SYS_flock>, {"flock"});
    add(as_system_call<SYS_recvmsg>, {"recvmsg"});
    add(as_system_call<SYS_sendmsg>, {"sendmsg"});
    add(as_system_call<SYS_epoll_ctl>, {"epoll_ctl"});
    add(as_system_call<SYS_epoll_pwait>, {"epoll_wait", "epoll_pwait"});
    add(as_system_call<SYS_timerfd_settime>, {"timerfd_settime"});
    add(as_system_call<SYS_ppoll>, {"ppoll"});
    add(as_system_call<SYS_pselect6>, {"pselect"});
#ifdef SYS_poll
    add(as_system_call<SYS_dup2>, {"dup2"});
    add(as_system_call<SYS_poll>, {"poll", "__poll_chk"});
    add(as_system_call<SYS_select>, {"select"});
    add(as_system_call<SYS_rename>, {"rename"});
    add(as_system_call<SYS_link>, {"link"});
    add(as_system_call<SYS_unlink>, {"unlink"});
    add(as_system_call<SYS_mkdir>, {"mkdir"});
    add(as_system_call<SYS_rmdir>, {"rmdir"});
    add(as_system_call<SYS_access>, {"access"});
    add(as_system_call<SYS_stat>, {"stat", "stat64"});
    add(as_system_call<SYS_lstat>, {"lstat", "lstat64"});
#endif
    add(as_system_call<SYS_mmap>, {"mmap", "mmap64"});
    add(as_system_call<SYS_munmap>, {"munmap"});
    add(as_system_call<SYS_mremap>, {"mremap"});
    add(as_system_call<SYS_mprotect>, {"mprotect"});
}

void add_other_functions(const Adder& add) {
    add(+[](const char* path) { return before_system_call(), std::remove(path); }, {"remove"});
    add(+[](int it, eventfd_t* count) { return before_system_call(), ::eventfd_read(it, count); },
        {"eventfd_read"});
    add(+[](int it, eventfd_t count) { return before_system_call(), ::eventfd_write(it, count); },
        {"eventfd_write"});
    add(load_code, {"dlopen"});
    add(describe_address, {"dladdr"});
    add(reopen_own_stream, {"freopen", "freopen64"});
    add(+[](FILE* it) { return on_stream_lock("pthread_mutex_lock", it); }, {"flockfile"});
    add(+[](FILE* it) { return on_stream_lock("pthread_mutex_trylock", it); }, {"ftrylockfile"});
    add(+[](FILE* it) { return on_stream_lock("pthread_mutex_unlock", it); }, {"funlockfile"});
    add(
        +[](const void* data, std::size_t each, std::size_t count, FILE* it) {
            return with_stream_lock(it, [=] { return std::fwrite(data, each, count, it); });
        },
        {"fwrite"});
    add(+[](const char* text,
            FILE* it) { return with_stream_lock(it, [=] { return std::fputs(text, it); }); },
        {"fputs"});
    add(print_to_stream, {"fprintf"});
    add(succeed, {"openlog", "syslog", "__syslog_chk", "vsyslog", "__vsyslog_chk", "closelog"});
    add(resolve_to_buffer, {"gethostbyname_r"});
    add(fail_assertion, {"__assert_fail"});
    add(complain_and_exit<::vwarn>, {"err"});
    add(complain_and_exit<::vwarnx>, {"errx"});
    add(open_own_stream, {"fopen", "fopen64"});
    add(+[](int descriptor, const char* mode) { return kept_stream(::fdopen(descriptor, mode)); },
        {"fdopen"});
    add(+[] { return kept_stream(std::tmpfile()); }, {"tmpfile", "tmpfile64"});
    add(close_own_stream, {"fclose"});
    add(flush_own_streams, {"fflush"});
    add(+[](char* pattern) { return make_temporary_file(pattern, 0, 0); },
        {"mkstemp", "mkstemp64"});
    add(+[](char* pattern, int flags) { return make_temporary_file(pattern, 0, flags); },
        {"mkostemp", "mkostemp64"});
    add(+[](char* pattern, int suffix) { return make_temporary_file(pattern, suffix, 0); },
        {"mkstemps", "mkstemps64"});
    add(make_temporary_folder, {"mkdtemp"});
    add(resolve, {"getaddrinfo"});
    add(resolve_to_static, {"gethostbyname"});
    add(name_of_address, {"getnameinfo"});
    // The trap would catch these where no caller can be found.
    add(+[] { end_as_not_simulated("starts a program"); },
        {"system", "popen", "vfork", "posix_spawn", "posix_spawnp"});
    add(+[] { end_as_not_simulated("calls fork"); }, {"fork", "daemon"});
    add(+[] { end_as_not_simulated("calls sem_open"); }, {"sem_open"});
    add(abort_or_stop, {"abort"});
    add(exit_or_stop, {"exit", "_exit", "_Exit", "quick_exit"});
}

// Without the trap, most calls for a file or a socket would reach the real machine.
void refuse_files_and_sockets(const Adder& add) {
    add(
        +[] {
            end_as_unknown(
                "a server uses files or sockets. For that, Wavetank needs seccomp and the Syscall "
                "User Dispatch of Linux 5.11 on x86-64, which this machine refuses");
        },
        // clang-format off
        {"open", "open64", "__open_2", "__open64_2", "openat", "openat64", "__openat_2",
         "__openat64_2", "creat", "creat64", "fopen", "fopen64", "freopen", "freopen64", "opendir",
         "scandir", "scandir64", "tmpfile", "tmpfile64", "mkstemp", "mkstemp64", "mkostemp",
         "mkostemp64", "mkstemps", "mkstemps64", "mkdtemp", "mkdir", "mkdirat", "mkfifo", "remove",
         "renameat2", "linkat", "symlink", "symlinkat", "truncate", "truncate64", "chdir", "chmod",
         "fchmodat", "chown", "utimensat", "shm_open", "memfd_create", "socket", "getifaddrs", "socketpair", "pipe",
         "pipe2", "eventfd", "epoll_create", "epoll_create1", "timerfd_create", "signalfd",
         "_ZNSt13basic_filebufIcSt11char_traitsIcEE4openEPKcSt13_Ios_Openmode"});
    // clang-format on
}

}  // namespace

void end_as_not_simulated(const std::string& deed) {
    SystemCallTrap::end();
    const std::string place = runs_threads() ? in_function(scheduler()) : "";
    end_as_unknown(fmt::format("a server{}{} {}. Wavetank cannot simulate that",
                               place.empty() ? "" : ",", place.empty() ? "" : place + ",", deed));
}

void LinuxProcess::drop_streams(bool frees) {
    std::erase_if(open_streams, [&](OpenStream& each) {
        if (each.owner != this) return false;
        ::__fpurge(each.stream);
        each.stream->_fileno = -1;
        each.owner = nullptr;
        if (frees) std::fclose(each.stream);
        return frees;
    });
}

void LinuxProcess::spend(Duration span) {
    if (runs_threads() && !scheduler().in_thread()) return;
    const Instant now = port.spend(span);
    if (runs_threads()) scheduler().pass_time(now);
}

uintptr_t refusal_of_machine(std::string_view name) {
    CallTable table;
    refuse_files_and_sockets({table});
    const auto found = table.find(name);
    return found != table.end() ? found->second : 0;
}

void reset_linux_calls() {
    std::erase_if(open_streams, [](const OpenStream& each) {
        if (each.owner != nullptr) return false;
        ::__fpurge(each.stream);
        std::fclose(each.stream);
        return true;
    });
    for (FILE* stream : {stdin, stdout, stderr}) std::clearerr(stream);
    has_loaded_code = false;
    AdapterCall::refusal.clear();
    reset_signals();
}

uintptr_t linux_replacement(std::string_view name, uintptr_t (*others)(std::string_view),
                            bool has_threads) {
    static const CallTable kTable = [] {
        CallTable table;
        add_system_calls({table});
        add_other_functions({table});
        add_signal_calls(table);
        if (!SystemCallTrap::install(on_trap)) refuse_files_and_sockets({table});
        return table;
    }();
    other_replacements[has_threads ? 1 : 0] = others;
    const auto found = kTable.find(name);
    return found != kTable.end() ? found->second : others(name);
}

}  // namespace wavetank
