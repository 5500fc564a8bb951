// System calls, and /proc.
#include "tools/cluster/this_machine.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <spawn.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstring>
#include <ctime>
#include <filesystem>
#include <sstream>
#include <thread>

#include "core/base/text.h"
#include "core/storage/files/system_directory.h"
#include "core/tcp/sockets/listener.h"
#include "tools/relay/control.h"

namespace wavetank {
namespace {

// How long to wait for a killed process to end.
constexpr Duration kEndPatience = seconds(20);
// A tied process is these two programs first.
constexpr const char* kSetpriv = "/usr/bin/setpriv";
constexpr const char* kTieShell = "/bin/sh";

std::string content_of(const std::string& path) {
    return read_file(path).value_or("");
}

Error file_failure(const char* verb, const std::string& path) {
    return Error{fmt::format("cannot {} '{}': {}", verb, path, std::strerror(errno))};
}

// State and flags of a process or thread, from its `stat` file in /proc.
struct Stat {
    char state = 0;  // zero: it has ended
    uint32_t flags = 0;
};
Stat stat_of(const std::string& folder) {
    const std::string text = content_of(folder + "/stat");
    Stat stat;
    // The name in brackets may contain any characters, so search for the last bracket.
    std::istringstream rest(text.substr(std::min(text.rfind(')'), text.size() - 1) + 1));
    int64_t other = 0;
    rest >> stat.state >> other >> other >> other >> other >> other >> stat.flags;
    return stat;
}

bool all_threads_stopped(const std::string& folder) {
    if (stat_of(folder).state != 'T') return false;
    std::error_code gone;
    for (std::filesystem::directory_iterator thread(folder + "/task", gone), end; thread != end;
         thread.increment(gone)) {
        const char state = stat_of(thread->path()).state;
        if (state != 'T' && state != 0) return false;
    }
    return true;
}

void read_usage(const std::string& folder, ProcessState* state) {
    clockid_t clock{};
    if (timespec used{};
        ::clock_getcpuclockid(state->id, &clock) == 0 && ::clock_gettime(clock, &used) == 0) {
        state->cpu = seconds(used.tv_sec) + nanoseconds(used.tv_nsec);
    }
    constexpr std::string_view kPeak = "\nVmHWM:";
    const std::string status = content_of(folder + "/status");
    if (const std::size_t at = status.find(kPeak); at != std::string::npos) {
        state->memory_peak_bytes = std::strtoull(&status[at + kPeak.size()], nullptr, 10) * 1024;
    }
}

// If this process ends before setpriv has asked the kernel to end the new process with it, the
// shell sees another parent process, and exits.
std::vector<std::string> tied_to_us(std::vector<std::string> words) {
    const std::string parent = std::to_string(::getpid());
    words.insert(words.begin(), {kSetpriv, "--pdeathsig", "KILL", kTieShell, "-c",
                                 "test $PPID = " + parent + " && exec \"$@\"", "sh"});
    return words;
}

// For a short time after each exec, a process has no command line by which it could be recognised.
// If this process has several threads, the new one may even still show ours.
void await_words(pid_t process, const std::string& mark, bool tied) {
    while (::waitpid(process, nullptr, WNOHANG) == 0) {
        const std::string words = content_of(fmt::format("/proc/{}/cmdline", process));
        const bool tying = tied && (words.starts_with(kSetpriv) || words.starts_with(kTieShell));
        if (words.find(mark + '\0') != std::string::npos && !tying) return;
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
}

}  // namespace

OwnedDescriptor::~OwnedDescriptor() {
    if (number_ >= 0) ::close(number_);
}

Result<pid_t> spawn_in_session(const std::vector<std::string>& words,
                               const std::array<int, 3>& streams) {
    posix_spawn_file_actions_t files;
    ::posix_spawn_file_actions_init(&files);
    int standard = STDIN_FILENO;
    for (const int stream : streams) ::posix_spawn_file_actions_adddup2(&files, stream, standard++);
    // Close inherited pipes and ports: they must not stay open while the process runs.
    ::posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
    posix_spawnattr_t how;
    ::posix_spawnattr_init(&how);
    ::posix_spawnattr_setflags(&how, POSIX_SPAWN_SETSID);
    std::vector<char*> arguments;
    arguments.reserve(words.size() + 1);
    for (const std::string& word : words) arguments.push_back(const_cast<char*>(word.c_str()));
    arguments.push_back(nullptr);
    pid_t process = -1;
    const int failure =
        ::posix_spawnp(&process, words[0].c_str(), &files, &how, arguments.data(), environ);
    ::posix_spawnattr_destroy(&how);
    ::posix_spawn_file_actions_destroy(&files);
    if (failure != 0) {
        return Error{fmt::format("cannot start {}: {}", words[0], std::strerror(failure))};
    }
    return process;
}

std::shared_ptr<ServerHost> this_machine() {
    return std::make_shared<ThisMachine>(".");
}

HostPaths ThisMachine::paths() {
    return {.folder = folder_, .program = std::filesystem::read_symlink("/proc/self/exe").string()};
}

Result<ProcessState> ThisMachine::look(const KeptProcess& process) {
    constexpr uint32_t kKernelThread = 0x00200000;
    ProcessState state;
    const auto noted =
        static_cast<pid_t>(std::strtol(content_of(process.pid_file).c_str(), nullptr, 10));
    if (noted <= 0) return state;
    ::waitpid(noted, nullptr, WNOHANG);  // removes the zombie of a child of ours
    // This handle always refers to the same process, even if its number is reused while we check.
    const OwnedDescriptor handle(static_cast<int>(::syscall(SYS_pidfd_open, noted, 0)));
    const std::string folder = fmt::format("/proc/{}", noted);
    // Each word of its command line is followed by a zero byte.
    const std::string words = content_of(folder + "/cmdline");
    if (words.find(process.mark + '\0') != std::string::npos) {
        state = {.id = noted, .gone = false, .paused = all_threads_stopped(folder)};
        read_usage(folder, &state);
    } else if (words.empty() && handle.number() >= 0) {
        const bool of_kernel = (stat_of(folder).flags & kKernelThread) != 0;
        pollfd end{.fd = handle.number(), .events = POLLIN, .revents = 0};
        state.gone = of_kernel || ::poll(&end, 1, 0) == 1;
    }
    return state;
}

std::optional<Error> ThisMachine::start(const KeptProcess& process,
                                        const std::vector<std::string>& words, bool tied) {
    if (!process.await_end(kEndPatience)) {
        return Error{fmt::format("the process of {} still does not end", process.pid_file)};
    }
    const OwnedDescriptor nothing(::open("/dev/null", O_RDONLY | O_CLOEXEC));
    const OwnedDescriptor log(
        ::open(process.log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644));
    if (log.number() < 0) return file_failure("write", process.log);
    const Result<pid_t> started = spawn_in_session(tied ? tied_to_us(words) : words,
                                                   {nothing.number(), log.number(), log.number()});
    if (!started.ok()) return started.error();
    const auto problem = write_file(process.pid_file, std::to_string(started.value()) + "\n");
    if (problem) {
        // Nobody could find this process again, so end it.
        ::kill(started.value(), SIGKILL);
        ::waitpid(started.value(), nullptr, 0);
        return Error{*problem};
    }
    await_words(started.value(), process.mark, tied);
    return std::nullopt;
}

Result<bool> ThisMachine::signal(const KeptProcess& process, int signal) {
    const pid_t running = look(process).value().id;
    return running != 0 && ::kill(running, signal) == 0;
}

Result<std::vector<ListedFile>> ThisMachine::list(const std::string& path) {
    std::vector<ListedFile> files;
    std::error_code failure;
    const auto add = [&](const std::filesystem::path& file) {
        std::error_code no_file;
        const uint64_t bytes = std::filesystem::file_size(file, no_file);
        if (!no_file) files.push_back({file.string().substr(path.size()), bytes});
    };
    if (!std::filesystem::is_directory(path, failure)) {
        add(path);
        return files;
    }
    for (std::filesystem::recursive_directory_iterator file(path, failure), end; file != end;
         file.increment(failure)) {
        add(file->path());
    }
    if (failure) return Error{fmt::format("cannot list '{}': {}", path, failure.message())};
    return files;
}

Result<std::string> ThisMachine::read(const std::string& path, uint64_t offset) {
    const OwnedDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (file.number() < 0) return file_failure("read", path);
    std::string bytes(FilePiece::kBytesMax, '\0');
    const ssize_t count =
        ::pread(file.number(), bytes.data(), bytes.size(), static_cast<off_t>(offset));
    if (count < 0) return file_failure("read", path);
    bytes.resize(static_cast<std::size_t>(count));
    return bytes;
}

std::optional<Error> ThisMachine::write(const std::string& path, const FilePiece& piece) {
    const std::string parent = std::filesystem::absolute(path).parent_path();
    if (auto error = create_durable_folders(parent)) return error;
    const std::string part = path + ".part";
    const int anew = piece.offset == 0 ? O_CREAT | O_TRUNC : 0;
    const OwnedDescriptor file(::open(part.c_str(), O_WRONLY | O_CLOEXEC | anew, 0600));
    const auto give_up = [&] {
        Error error = file_failure("write", path);
        ::unlink(part.c_str());
        return error;
    };
    if (file.number() < 0) return give_up();
    for (std::size_t done = 0; done < piece.bytes.size();) {
        const ssize_t count = ::pwrite(file.number(), &piece.bytes[done], piece.bytes.size() - done,
                                       static_cast<off_t>(piece.offset + done));
        if (count <= 0) return give_up();
        done += static_cast<std::size_t>(count);
    }
    if (!piece.last) return std::nullopt;
    if (::fsync(file.number()) != 0 || ::rename(part.c_str(), path.c_str()) != 0) return give_up();
    const OwnedDescriptor folder(::open(parent.c_str(), O_RDONLY | O_CLOEXEC));
    if (::fsync(folder.number()) != 0) return give_up();
    return std::nullopt;
}

std::optional<Error> ThisMachine::remove(const std::string& path) {
    std::error_code failure;
    std::vector<std::filesystem::path> paths = {path};
    if (path == folder_) paths.assign(std::filesystem::directory_iterator(path, failure), {});
    for (const std::filesystem::path& each : paths) {
        if (!failure) std::filesystem::remove_all(each, failure);
    }
    if (!failure) return std::nullopt;
    return Error{fmt::format("cannot remove '{}': {}", path, failure.message())};
}

Result<uint64_t> ThisMachine::free_bytes() {
    std::error_code unknown;  // then the result is the largest number
    return uint64_t{std::filesystem::space(folder_, unknown).available};
}

std::optional<Error> ThisMachine::check_port(const Address& address) {
    const Result<Listener> listener = Listener::open(address);
    if (listener.ok()) return std::nullopt;
    return listener.error();
}

Result<Cuts> ThisMachine::tell_relay(const std::string& socket, const std::string& order,
                                     const Cuts& cuts) {
    return wavetank::tell_relay(socket, order, cuts);
}

}  // namespace wavetank
