// The copy is limited by its CPU time, so that a busy machine changes nothing; and by real time, in
// case that it sleeps.
#include "sim/library/stop_exit.h"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <new>

#include "sim/library/plain_library.h"

namespace wavetank {
namespace {

constexpr int kCopyCameBack = 117;  // an exit status that a library is unlikely to have
constexpr unsigned kSecondsOfCopy = 10;

void limit_copy() {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    ::prctl(PR_SET_DUMPABLE, 0);
    const int nowhere = ::open("/dev/null", O_WRONLY);
    for (const int output : {STDOUT_FILENO, STDERR_FILENO}) ::dup2(nowhere, output);
    const rlimit one_second{1, 1};
    ::setrlimit(RLIMIT_CPU, &one_second);
    for (const int signal : {SIGALRM, SIGABRT, SIGSEGV, SIGBUS, SIGFPE, SIGILL})
        std::signal(signal, SIG_DFL);
    std::set_new_handler(nullptr);
    ::alarm(kSecondsOfCopy);
}

}  // namespace

bool StopExit::call(const std::function<void()>& what, const std::function<void()>& destroy) {
    if (setjmp(exit_) != 0) return false;
    in_call_ = true;
    what();
    in_call_ = false;
    if (!is_copy_) return true;
    destroy();
    ::_exit(kCopyCameBack);
}

// A runtime with threads of its own can be neither copied nor left. The kit for Go does not return.
void StopExit::on_stop() {
    if (!in_call_ || has_other_threads()) return;
    if (!a_copy_has_hung_) {
        std::fflush(nullptr);
        const pid_t copy = ::fork();
        is_copy_ = copy == 0;
        if (is_copy_) return limit_copy();
        int status = 0;
        while (copy > 0 && ::waitpid(copy, &status, 0) < 0 && errno == EINTR) {
        }
        if (WIFEXITED(status) && WEXITSTATUS(status) == kCopyCameBack) return;
        a_copy_has_hung_ =
            WIFSIGNALED(status) && (WTERMSIG(status) == SIGKILL || WTERMSIG(status) == SIGALRM);
    }
    in_call_ = false;
    std::longjmp(exit_, 1);
}

}  // namespace wavetank
