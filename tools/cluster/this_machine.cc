// System calls, and /proc.
#include "tools/cluster/this_machine.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstring>
#include <filesystem>
#include <sstream>

#include "core/base/text.h"
#include "core/process/descriptor.h"
#include "core/process/durable_file.h"
#include "core/process/private_files.h"
#include "core/process/subprocess.h"
#include "core/tcp/sockets/listener.h"
#include "tools/relay/control.h"

namespace wavetank {
namespace {

// How long to wait for a killed process to end.
constexpr Duration kEndPatience = seconds(20);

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
    uint64_t started = 0;  // in ticks since the boot
};
Stat stat_of(const std::string& folder) {
    const std::string text = content_of(folder + "/stat");
    Stat stat;
    // The name in brackets may contain any characters, so search for the last bracket.
    std::istringstream rest(text.substr(std::min(text.rfind(')'), text.size() - 1) + 1));
    int64_t other = 0;
    rest >> stat.state >> other >> other >> other >> other >> other >> stat.flags;
    for (int field = 10; field < 22; ++field) rest >> other;
    rest >> stat.started;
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

// Names a process for good, together with the file that has its id. Unlike a path on the command
// line, this follows a folder that is renamed, but not one that is copied.
std::string birth_of(pid_t process, const std::string& pid_file) {
    struct stat file {};
    ::stat(pid_file.c_str(), &file);
    return fmt::format("{} {} {} {}", process, stat_of(fmt::format("/proc/{}", process)).started,
                       file.st_ino, content_of("/proc/sys/kernel/random/boot_id"));
}

std::string birth_file_of(const KeptProcess& process) {
    return std::filesystem::path(process.pid_file).replace_extension(".born");
}

}  // namespace

std::shared_ptr<ServerHost> this_machine() {
    return std::make_shared<ThisMachine>(".");
}

HostPaths ThisMachine::paths() {
    if (!program_.empty()) return {.folder = folder_, .program = program_};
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
    if (words.find(process.mark + '\0') != std::string::npos ||
        (!words.empty() &&
         content_of(birth_file_of(process)) == birth_of(noted, process.pid_file))) {
        const ProcessUsage usage = usage_of(noted);
        state = {.id = noted,
                 .gone = false,
                 .paused = all_threads_stopped(folder),
                 .cpu = usage.cpu,
                 .memory_peak_bytes = usage.memory_peak_bytes};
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
    const OwnedDescriptor log(open_private_file(process.log, O_WRONLY | O_APPEND));
    if (log.number() < 0) return file_failure("write", process.log);
    Result<Subprocess> started = Subprocess::start({.words = words,
                                                    .input = nothing.number(),
                                                    .output = log.number(),
                                                    .errors = log.number(),
                                                    .detached = true,
                                                    .tied = tied});
    if (!started.ok()) return started.error();
    // Without this file nobody could find the process again, so it is then killed.
    const auto problem =
        write_private_file(process.pid_file, std::to_string(started.value().id()) + "\n");
    if (problem) return Error{*problem};
    started.value().await_word(process.mark);
    (void)write_private_file(birth_file_of(process),
                             birth_of(started.value().id(), process.pid_file));
    started.value().release();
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
    const OwnedDescriptor file(piece.offset == 0 ? open_private_file(part, O_WRONLY | O_TRUNC)
                                                 : ::open(part.c_str(), O_WRONLY | O_CLOEXEC));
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
    std::optional<Error> error = publish_draft({.path = path, .draft = part});
    if (error) ::unlink(part.c_str());
    return error;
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
