// posix_spawn cannot ask the kernel to tie a process to us, so the program setpriv does.
#include "core/process/subprocess.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <ctime>
#include <iostream>
#include <thread>

#include "core/base/text.h"
#include "core/process/descriptor.h"

namespace wavetank {
namespace {

constexpr const char* kSetpriv = "/usr/bin/setpriv";
constexpr const char* kShell = "/bin/sh";
constexpr int kCodeNotStarted = 127;
constexpr int kCodeOfSignal = 128;

// If this process ends before setpriv has asked the kernel to end the new process with it, the
// shell sees another parent process, and exits.
std::vector<std::string> tied_to_us(std::vector<std::string> words) {
    const std::string parent = std::to_string(::getpid());
    words.insert(words.begin(), {kSetpriv, "--pdeathsig", "KILL", kShell, "-c",
                                 "test $PPID = " + parent + " && exec \"$@\"", "sh"});
    return words;
}

std::vector<char*> environment_without(const std::string& name) {
    const std::string prefix = name + "=";
    std::vector<char*> variables;
    for (char** each = environ; *each != nullptr; ++each) {
        if (!std::string_view(*each).starts_with(prefix)) variables.push_back(*each);
    }
    variables.push_back(nullptr);
    return variables;
}

Error cannot_start(const std::string& program, int cause) {
    return Error{fmt::format("cannot start {}: {}", program, std::strerror(cause))};
}

std::string read_until_closed(int pipe) {
    std::string text;
    std::array<char, 4096> piece{};
    for (ssize_t got = 0; (got = ::read(pipe, piece.data(), piece.size())) != 0;) {
        if (got > 0) text.append(piece.data(), static_cast<std::size_t>(got));
        if (got < 0 && errno != EINTR) break;
    }
    return text;
}

}  // namespace

Result<Subprocess> Subprocess::start(const Setup& setup) {
    CHECK(!setup.words.empty());
    posix_spawn_file_actions_t files;
    ::posix_spawn_file_actions_init(&files);
    int standard = STDIN_FILENO;
    for (const int stream : {setup.input, setup.output, setup.errors}) {
        if (stream != standard) ::posix_spawn_file_actions_adddup2(&files, stream, standard);
        ++standard;
    }
    posix_spawnattr_t how;
    ::posix_spawnattr_init(&how);
    if (setup.detached) {
        // Inherited pipes and ports must not stay open while the process runs.
        ::posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
        ::posix_spawnattr_setflags(&how, POSIX_SPAWN_SETSID);
    }
    std::vector<std::string> words = setup.tied ? tied_to_us(setup.words) : setup.words;
    std::vector<char*> arguments;
    arguments.reserve(words.size() + 1);
    for (std::string& word : words) arguments.push_back(word.data());
    arguments.push_back(nullptr);
    pid_t process = 0;
    const int failure = ::posix_spawnp(&process, arguments[0], &files, &how, arguments.data(),
                                       environment_without(setup.without_variable).data());
    ::posix_spawnattr_destroy(&how);
    ::posix_spawn_file_actions_destroy(&files);
    if (failure != 0) return cannot_start(words[0], failure);
    return Subprocess(process);
}

Subprocess::~Subprocess() {
    if (id_ == 0 || code_) return;
    ::kill(id_, SIGKILL);
    wait();
}

void Subprocess::reap(int options) {
    CHECK(id_ != 0);
    if (code_) return;
    int status = 0;
    const pid_t ended = ::waitpid(id_, &status, options);
    if (ended == id_) {
        code_ = WIFEXITED(status) ? WEXITSTATUS(status) : kCodeOfSignal + WTERMSIG(status);
    } else if (ended < 0 && errno != EINTR) {
        code_ = kCodeNotStarted;  // its code is lost, for example because SIGCHLD is ignored
    }
}

std::optional<int> Subprocess::code() {
    reap(WNOHANG);
    return code_;
}

int Subprocess::wait() {
    for (;; reap(0)) {
        if (code_) return *code_;
    }
}

// If this process has several threads, the new one may even still show our command line.
void Subprocess::await_word(const std::string& word) {
    const std::string tying_shell = std::string(kShell) + '\0' + "-c" + '\0' + "test $PPID";
    while (!code()) {
        const std::string words = read_file(fmt::format("/proc/{}/cmdline", id_)).value_or("");
        const bool is_tying = words.starts_with(kSetpriv) || words.starts_with(tying_shell);
        if (words.find(word + '\0') != std::string::npos && !is_tying) return;
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
}

Result<ProgramResult> run_to_end(ProgramCall call) {
    Subprocess::Setup& setup = call.setup;
    // A file, so that nobody has to write and read at the same time.
    const OwnedDescriptor input(call.input ? ::memfd_create("input", MFD_CLOEXEC) : -1);
    if (call.input) {
        const ssize_t written = ::pwrite(input.number(), call.input->data(), call.input->size(), 0);
        if (written != std::ssize(*call.input)) return cannot_start(setup.words.at(0), errno);
        setup.input = input.number();
    }
    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) return cannot_start(setup.words.at(0), errno);
    const OwnedDescriptor reading(ends[0]);
    setup.output = ends[1];
    if (call.with_errors) setup.errors = ends[1];
    // Its errors go through std::cerr, and so through its filter
    // (core/base/streams/inert_output.h).
    const OwnedDescriptor errors(
        setup.errors == STDERR_FILENO ? ::memfd_create("errors", MFD_CLOEXEC) : -1);
    if (errors.number() >= 0) setup.errors = errors.number();
    Result<Subprocess> process = Subprocess::start(setup);
    ::close(ends[1]);
    if (!process.ok()) return process.error();
    std::string output = read_until_closed(reading.number());
    const int code = process.value().wait();
    if (errors.number() >= 0 && ::lseek(errors.number(), 0, SEEK_SET) == 0)
        std::cerr << read_until_closed(errors.number());
    return ProgramResult{.code = code, .output = std::move(output)};
}

ProgramResult run_in_shell(const std::string& command) {
    const Result<ProgramResult> result = run_to_end({.setup = {.words = {kShell, "-c", command}}});
    return result.ok() ? result.value() : ProgramResult{.code = kCodeNotStarted};
}

ProcessUsage usage_of(pid_t process) {
    ProcessUsage usage;
    clockid_t clock{};
    if (timespec used{};
        ::clock_getcpuclockid(process, &clock) == 0 && ::clock_gettime(clock, &used) == 0) {
        usage.cpu = seconds(used.tv_sec) + nanoseconds(used.tv_nsec);
    }
    constexpr std::string_view kPeak = "\nVmHWM:";
    const std::string status = read_file(fmt::format("/proc/{}/status", process)).value_or("");
    if (const std::size_t at = status.find(kPeak); at != std::string::npos) {
        usage.memory_peak_bytes = std::strtoull(&status[at + kPeak.size()], nullptr, 10) * 1024;
    }
    return usage;
}

}  // namespace wavetank
