// Between fork and _exit or execve only system calls are allowed, because other threads may have
// held locks.
#include "core/service/command_guard.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstring>
#include <ctime>
#include <utility>

namespace wavetank {
namespace {

constexpr int kExitNotStarted = 127;

// Closes the ports and files of the server: all from `first` on, except one.
void close_all_but(int kept, int first) {
    for (int each = first; each < kept; ++each) ::close(each);
    ::close_range(static_cast<unsigned>(kept) + 1, ~0U, 0);
}

// The new process is the first of a group. It waits for a byte from `gate`.
pid_t start_shell(const std::string& command, std::vector<std::string> environment, int gate) {
    std::vector<char*> variables;
    for (char** each = environ; *each != nullptr; ++each) variables.push_back(*each);
    for (std::string& each : environment) variables.push_back(each.data());
    variables.push_back(nullptr);
    std::string words[] = {"sh", "-c", command};
    char* const arguments[] = {words[0].data(), words[1].data(), words[2].data(), nullptr};
    sigset_t none;
    ::sigemptyset(&none);
    const pid_t process = ::fork();
    if (process != 0) return process;
    ::setpgid(0, 0);
    for (const int ignored : {SIGPIPE, SIGXFSZ}) (void)std::signal(ignored, SIG_DFL);
    ::sigprocmask(SIG_SETMASK, &none, nullptr);
    close_all_but(gate, STDERR_FILENO + 1);
    char go = 0;
    if (::read(gate, &go, 1) == 1) ::execve("/bin/sh", arguments, variables.data());
    ::_exit(kExitNotStarted);
}

// Both ends ask for the signal, because the kernel may close either one first.
bool tie_group_to_this_process(pid_t group) {
    int ends[2] = {-1, -1};
    bool tied = ::pipe(ends) == 0;
    for (const int end : ends) {
        tied = tied && ::fcntl(end, F_SETOWN, -group) == 0 &&
               ::fcntl(end, F_SETSIG, SIGKILL) == 0 && ::fcntl(end, F_SETFL, O_ASYNC) == 0;
    }
    return tied;
}

bool set_deadline(timer_t timer, Instant deadline) {
    constexpr int64_t kSecond = seconds(1).nanos;
    const itimerspec at{
        .it_interval = {},
        .it_value = {.tv_sec = deadline.nanos / kSecond, .tv_nsec = deadline.nanos % kSecond}};
    return ::timer_settime(timer, TIMER_ABSTIME, &at, nullptr) == 0 && time_since_boot() < deadline;
}

// Replaces `deadline` by the next one. False if none comes in time. The timer alone is not enough
// where a library shifts the clocks of this process, as libfaketime does.
bool receive_before(Instant& deadline) {
    for (Instant now = time_since_boot(); now < deadline; now = time_since_boot()) {
        pollfd input{.fd = STDIN_FILENO, .events = POLLIN, .revents = 0};
        const auto left = static_cast<int>((deadline - now).nanos / milliseconds(1).nanos);
        if (::poll(&input, 1, left + 1) != 1) continue;
        return ::read(STDIN_FILENO, &deadline, sizeof deadline) == sizeof deadline;
    }
    return false;
}

struct GuardSetup {
    pid_t group = 0;
    int gate = -1;
    int lifeline = -1;
    Instant deadline;
};

[[noreturn]] void run_guard(const GuardSetup& setup) {
    ::setpgid(0, 0);  // Ctrl-C and Ctrl-Z must not reach it
    ::prctl(PR_SET_NAME, "command-guard");
    ::dup2(setup.lifeline, STDIN_FILENO);
    close_all_but(setup.gate, STDIN_FILENO + 1);
    sigevent event{};
    event.sigev_notify = SIGEV_SIGNAL;
    event.sigev_signo = SIGKILL;
    timer_t timer{};
    bool valid = tie_group_to_this_process(setup.group) &&
                 ::timer_create(CLOCK_BOOTTIME, &event, &timer) == 0 &&
                 set_deadline(timer, setup.deadline) && ::write(setup.gate, "", 1) == 1;
    for (Instant deadline = setup.deadline; valid;) {
        valid = receive_before(deadline) && set_deadline(timer, deadline);
    }
    ::kill(-setup.group, SIGKILL);
    ::_exit(0);
}

}  // namespace

Instant time_since_boot() {
    timespec time{};
    ::clock_gettime(CLOCK_BOOTTIME, &time);
    return Instant{} + seconds(time.tv_sec) + nanoseconds(time.tv_nsec);
}

Result<GuardedCommand> GuardedCommand::start(const std::string& command,
                                             std::vector<std::string> environment,
                                             Instant deadline) {
    int gate[2] = {-1, -1};
    int lifeline[2] = {-1, -1};
    GuardedCommand started;
    if (::pipe2(gate, O_CLOEXEC) == 0 &&
        ::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, lifeline) == 0) {
        started.lifeline_ = lifeline[1];
        started.process_ = start_shell(command, std::move(environment), gate[0]);
    }
    if (started.process_ > 0) {
        ::setpgid(started.process_, started.process_);  // it does so, too, but perhaps later
        started.guard_ = ::fork();
    }
    if (started.guard_ == 0) {
        run_guard({.group = started.process_,
                   .gate = gate[1],
                   .lifeline = lifeline[0],
                   .deadline = deadline});
    }
    const int failure = errno;
    for (const int end : {gate[0], gate[1], lifeline[0]}) {
        if (end >= 0) ::close(end);
    }
    if (started.guard_ > 0) return started;
    return Error{fmt::format("cannot start a process: {}", std::strerror(failure))};
}

GuardedCommand::GuardedCommand(GuardedCommand&& other) noexcept
    : process_(std::exchange(other.process_, -1)),
      guard_(std::exchange(other.guard_, -1)),
      lifeline_(std::exchange(other.lifeline_, -1)) {}

void GuardedCommand::extend(Instant deadline) const {
    // If this fails, the earlier deadline holds.
    ::send(lifeline_, &deadline, sizeof deadline, MSG_DONTWAIT | MSG_NOSIGNAL);
}

bool GuardedCommand::has_ended() const {
    siginfo_t ended{};
    // The process is left as a zombie, so that the number of its group is not used again.
    ::waitid(P_PID, static_cast<id_t>(process_), &ended, WEXITED | WNOHANG | WNOWAIT);
    return ended.si_pid != 0;
}

bool GuardedCommand::guard_has_ended() const {
    pollfd closed{.fd = lifeline_, .events = POLLIN, .revents = 0};
    return ::poll(&closed, 1, 0) == 1;
}

int GuardedCommand::kill() {
    if (process_ > 0) ::kill(-process_, SIGKILL);
    if (guard_ > 0) {
        ::kill(guard_, SIGKILL);
        ::waitpid(std::exchange(guard_, -1), nullptr, 0);
    }
    if (lifeline_ >= 0) ::close(std::exchange(lifeline_, -1));
    int status = 0;
    if (process_ > 0) ::waitpid(std::exchange(process_, -1), &status, 0);
    return status;
}

}  // namespace wavetank
