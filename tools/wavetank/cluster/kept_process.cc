// Starting, finding and signalling processes.
#include "tools/wavetank/cluster/kept_process.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <spawn.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <sstream>
#include <thread>

#include "core/base/text.h"

namespace wavetank {
namespace {

// How long to wait for a killed process to end.
constexpr Duration kEndPatience = seconds(20);

std::string content_of(const std::string& path) {
    return read_file(path).value_or("");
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

Result<pid_t> spawn(const std::vector<std::string>& words, const std::string& log) {
    posix_spawn_file_actions_t files;
    ::posix_spawn_file_actions_init(&files);
    ::posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
    ::posix_spawn_file_actions_addopen(&files, STDOUT_FILENO, log.c_str(),
                                       O_WRONLY | O_CREAT | O_APPEND, 0644);
    ::posix_spawn_file_actions_adddup2(&files, STDOUT_FILENO, STDERR_FILENO);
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
        ::posix_spawn(&process, words[0].c_str(), &files, &how, arguments.data(), environ);
    ::posix_spawnattr_destroy(&how);
    ::posix_spawn_file_actions_destroy(&files);
    if (failure != 0) {
        return Error{fmt::format("cannot start {}: {}", words[0], std::strerror(failure))};
    }
    return process;
}

// For a short time after its start, a process has no command line by which it could be recognised.
void await_words(pid_t process) {
    while (content_of(fmt::format("/proc/{}/cmdline", process)).empty() &&
           ::waitpid(process, nullptr, WNOHANG) == 0) {
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
}

}  // namespace

pid_t KeptProcess::noted() const {
    return static_cast<pid_t>(std::atoi(content_of(pid_file).c_str()));
}

std::optional<pid_t> KeptProcess::find() const {
    const pid_t process = noted();
    if (process <= 0) return std::nullopt;
    ::waitpid(process, nullptr,
              WNOHANG);  // if it is a child of ours that has ended, this removes the zombie
    // Its command line: each word is followed by a zero byte.
    const std::string words = content_of(fmt::format("/proc/{}/cmdline", process));
    if (words.find(mark + '\0') == std::string::npos) return std::nullopt;
    return process;
}

std::optional<Error> KeptProcess::start(const std::vector<std::string>& words) const {
    if (!await_end(kEndPatience)) {
        return Error{fmt::format("process {} still does not end", noted())};
    }
    const Result<pid_t> process = spawn(words, log);
    if (!process.ok()) return process.error();
    const auto problem = write_file(pid_file, std::to_string(process.value()) + "\n");
    if (problem) {
        // Nobody could find this process again, so end it.
        ::kill(process.value(), SIGKILL);
        ::waitpid(process.value(), nullptr, 0);
        return Error{*problem};
    }
    await_words(process.value());
    return std::nullopt;
}

bool KeptProcess::signal(int signal) const {
    const auto process = find();
    return process && ::kill(*process, signal) == 0;
}

bool KeptProcess::gone() const {
    constexpr uint32_t kKernelThread = 0x00200000;
    const pid_t process = noted();
    // This handle always refers to the same process, even if its number is reused while we check.
    const int handle = process > 0 ? static_cast<int>(::syscall(SYS_pidfd_open, process, 0)) : -1;
    if (handle < 0) return true;
    const std::string folder = fmt::format("/proc/{}", process);
    const std::string words = content_of(folder + "/cmdline");
    const bool ours = words.empty() ? (stat_of(folder).flags & kKernelThread) == 0
                                    : words.find(mark + '\0') != std::string::npos;
    pollfd end{.fd = handle, .events = POLLIN, .revents = 0};
    const bool ended = ::poll(&end, 1, 0) == 1;
    ::close(handle);
    return ended || !ours;
}

bool KeptProcess::await_end(Duration patience) const {
    for (const Deadline deadline(patience); !gone();) {
        if (deadline.passed()) return false;
        std::this_thread::sleep_for(kLook);
    }
    return true;
}

bool KeptProcess::await_stop(Duration patience) const {
    const auto stands_still = [this] {
        const auto process = find();
        if (!process) return true;
        std::error_code gone;
        for (const auto& thread :
             std::filesystem::directory_iterator(fmt::format("/proc/{}/task", *process), gone)) {
            const char state = stat_of(thread.path()).state;
            if (state != 'T' && state != 0) return false;
        }
        return true;
    };
    for (const Deadline deadline(patience); !stands_still();) {
        if (deadline.passed()) return false;
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
    return true;
}

bool KeptProcess::paused() const {
    const auto process = find();
    return process && stat_of(fmt::format("/proc/{}", *process)).state == 'T';
}

std::string KeptProcess::end_of_log() const {
    constexpr std::size_t kBytes = 2000;
    const std::string text = content_of(log);
    return text.size() <= kBytes ? text : "..." + text.substr(text.size() - kBytes);
}

}  // namespace wavetank
