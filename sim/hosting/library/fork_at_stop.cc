// The child is limited by its CPU time, so that a busy machine changes nothing; and by real time,
// in case that it sleeps.
#include "sim/hosting/library/fork_at_stop.h"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <new>
#include <utility>

#include "sim/hosting/library/plain_library.h"
#include "sim/hosting/loader/system_call_trap.h"

namespace wavetank {
namespace {

constexpr int kChildReturned = 117;  // an exit status that a library is unlikely to have
constexpr unsigned kSecondsOfChild = 10;

void limit_child() {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    ::prctl(PR_SET_DUMPABLE, 0);
    const int nowhere = ::open("/dev/null", O_WRONLY);
    for (const int output : {STDOUT_FILENO, STDERR_FILENO}) ::dup2(nowhere, output);
    const rlimit one_second{1, 1};
    ::setrlimit(RLIMIT_CPU, &one_second);
    for (const int signal : {SIGALRM, SIGABRT, SIGSEGV, SIGBUS, SIGFPE, SIGILL})
        std::signal(signal, SIG_DFL);
    std::set_new_handler(nullptr);
    ::alarm(kSecondsOfChild);
}

// They end the process if a call without a fork exceeds the limits of a child.
void set_alarms(bool are_on) {
    const SystemCallTrap trap(false);
    const itimerval computing{.it_interval = {}, .it_value = {are_on ? 1 : 0, 0}};
    ::setitimer(ITIMER_PROF, &computing, nullptr);
    ::alarm(are_on ? kSecondsOfChild : 0);
}

}  // namespace

void ForkAtStop::end_call() {
    in_call_ = false;
    if (std::exchange(has_alarms_, false)) set_alarms(false);
}

bool ForkAtStop::call(const std::function<void()>& what, const std::function<void()>& destroy) {
    if (setjmp(exit_) != 0) return false;
    in_call_ = true;
    what();
    end_call();
    if (!is_child_) return true;
    destroy();
    ::_exit(kChildReturned);
}

// A runtime with threads of its own can be neither forked nor left by longjmp. The kit for Go does
// not return.
void ForkAtStop::on_stop() {
    if (!in_call_ || has_other_threads()) return;
    if (stops != nullptr && stops->may_skip_fork) {
        stops->has_skipped_fork = has_alarms_ = true;
        return set_alarms(true);
    }
    if (!a_child_has_hung_) {
        std::fflush(stdout);  // the streams of servers have simulated descriptors
        const pid_t child = ::fork();
        is_child_ = child == 0;
        if (is_child_) return limit_child();
        int status = 0;
        while (child > 0 && ::waitpid(child, &status, 0) < 0 && errno == EINTR) {
        }
        if (WIFEXITED(status) && WEXITSTATUS(status) == kChildReturned) return;
        a_child_has_hung_ =
            WIFSIGNALED(status) && (WTERMSIG(status) == SIGKILL || WTERMSIG(status) == SIGALRM);
    }
    if (stops != nullptr) stops->has_done_harm = true;
    leave();
}

void ForkAtStop::leave() {
    if (is_child_) ::_exit(EXIT_FAILURE);
    end_call();
    std::longjmp(exit_, 1);
}

}  // namespace wavetank
