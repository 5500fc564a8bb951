// Uses fork(2) without exec, so that the worker has the parsed scenarios. It ends with _exit, so
// that nothing of the parent (buffers, destructors, test frameworks) runs twice.
#include "tools/runner/workers/worker_process.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <malloc.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <new>
#include <utility>

#include "core/base/bytes.h"
#include "core/base/failed_check.h"
#include "core/base/text.h"
#include "sim/hosting/crash_place.h"
#include "sim/hosting/host_process.h"
#include "tools/runner/workers/process_end.h"

namespace wavetank {
namespace {

constexpr std::size_t kHeadBytes = 2048;
constexpr std::size_t kTailBytes = 4096;
constexpr std::size_t kTaskBytes = 12;

struct Pipe {
    int read = -1;
    int write = -1;
};

bool open_pipe(Pipe& out) {
    int ends[2];
    if (::pipe2(ends, O_CLOEXEC) != 0) return false;
    out = {.read = ends[0], .write = ends[1]};
    return true;
}

void close_pipe(int& descriptor) {
    if (descriptor >= 0) ::close(descriptor);
    descriptor = -1;
}

bool write_all(int descriptor, std::string_view bytes) {
    while (!bytes.empty()) {
        const ssize_t written = ::write(descriptor, bytes.data(), bytes.size());
        if (written < 0 && errno == EINTR) continue;
        if (written <= 0) return false;
        bytes.remove_prefix(static_cast<std::size_t>(written));
    }
    return true;
}

// False at the end of the pipe.
bool read_all(int descriptor, char* bytes, std::size_t size) {
    while (size > 0) {
        const ssize_t got = ::read(descriptor, bytes, size);
        if (got < 0 && errno == EINTR) continue;
        if (got <= 0) return false;
        bytes += got;
        size -= static_cast<std::size_t>(got);
    }
    return true;
}

// In the worker: detaches it from the parent's signals and terminal. The kernel kills it if the
// parent dies.
void prepare_worker(pid_t parent, const Pipe& output) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (::getppid() != parent) ::_exit(EXIT_FAILURE);  // the parent died before prctl
    // These may be sent to the whole process group; only the parent handles them.
    std::signal(SIGINT, SIG_IGN);
    std::signal(SIGTERM, SIG_IGN);
    std::signal(SIGPIPE, SIG_DFL);
    ::dup2(output.write, STDOUT_FILENO);
    ::dup2(output.write, STDERR_FILENO);
}

struct WorkerPipes {
    Pipe task;
    Pipe result;
    Pipe output;
};

bool write_frame(int descriptor, std::string_view bytes, uint32_t flags) {
    CHECK(bytes.size() <= kResultBytesMax);
    Encoder header;
    header.u32(static_cast<uint32_t>(bytes.size()) | flags);
    return write_all(descriptor, std::string(header.view()).append(bytes));
}

// A handler of `new` has no argument, so it needs a global.
RunProgress* progress_of_worker = nullptr;

[[noreturn]] void note_lack_of_memory() {
    progress_of_worker->out_of_memory = true;
    throw std::bad_alloc();
}

// A child of the worker shares its progress, but its death does not end the run (fork_at_stop.h).
pid_t process_of_worker = 0;

void note_failed_check(CheckedCode code, const char* words) {
    end_simulated_calls();
    RunProgress& progress = *progress_of_worker;
    const bool is_own =
        code == CheckedCode::Simulator || (code == CheckedCode::Core && !progress.tests_core);
    if (is_own && ::getpid() == process_of_worker)
        std::snprintf(progress.own_defect, sizeof(progress.own_defect), "%s", words);
}

// Otherwise malloc gives the memory of each run back to the kernel, which clears it for the next.
void keep_freed_memory() {
    ::mallopt(M_MMAP_THRESHOLD, 32 << 20);  // its maximum
    ::mallopt(M_TRIM_THRESHOLD, 256 << 20);
}

// The worker's main loop. An exception must not unwind into the parent's frames, of which this
// process has a copy. With noexcept it leads to an abort, which prints its message.
[[noreturn]] void live(const WorkerRun& run, const WorkerPipes& pipes,
                       RunProgress* progress) noexcept {
    progress_of_worker = progress;
    keep_freed_memory();
    std::set_new_handler(note_lack_of_memory);
    process_of_worker = ::getpid();
    listen_to_failed_checks(note_failed_check);
    note_place_of_crash(progress->place_of_crash);
    // If a note cannot be sent, the result cannot either.
    const auto note = [&](std::string_view bytes) {
        write_frame(pipes.result.write, bytes, kNoteBit);
    };
    char bytes[kTaskBytes];
    while (read_all(pipes.task.read, bytes, sizeof(bytes))) {
        Decoder decoder(std::string_view(bytes, sizeof(bytes)));
        RunTask task;
        task.file = decoder.u32();
        task.seed = decoder.u64();
        const std::string result = run(task, {note, progress});
        std::fflush(stdout);
        std::fflush(stderr);
        if (!write_frame(pipes.result.write, result, 0)) break;
    }
    ::_exit(EXIT_SUCCESS);
}

void close_all(WorkerPipes& pipes) {
    for (Pipe* each : {&pipes.task, &pipes.result, &pipes.output}) {
        close_pipe(each->read);
        close_pipe(each->write);
    }
}

void do_not_block(int descriptor) {
    ::fcntl(descriptor, F_SETFL, ::fcntl(descriptor, F_GETFL) | O_NONBLOCK);
}

}  // namespace

void CapturedOutput::append(std::string_view text) {
    const std::size_t into_head =
        std::min(text.size(), kHeadBytes - std::min(head_.size(), kHeadBytes));
    head_.append(text.substr(0, into_head));
    tail_.append(text.substr(into_head));
    if (tail_.size() > 2 * kTailBytes) {
        // After a long log, the stacks of many threads would push out the reason of a crash.
        if (from_panic(head_).empty() && !from_panic(tail_).empty())
            head_.append("\n...\n").append(from_panic(tail_).substr(0, kTailBytes));
        tail_.erase(0, tail_.size() - kTailBytes);
        cut_ = true;
    }
}

void CapturedOutput::clear() {
    head_.clear();
    tail_.clear();
    cut_ = false;
}

std::string CapturedOutput::text() const {
    return printable(without_colours(cut_ ? head_ + "\n...\n" + tail_ : head_ + tail_));
}

Result<WorkerProcess> start_worker(const WorkerRun& run, const std::vector<int>& foreign) {
    WorkerPipes pipes;
    if (!open_pipe(pipes.task) || !open_pipe(pipes.result) || !open_pipe(pipes.output)) {
        const int error = errno;
        close_all(pipes);
        return Error{fmt::format("cannot start a worker: pipe: {}", std::strerror(error))};
    }
    void* shared = ::mmap(nullptr, sizeof(RunProgress), PROT_READ | PROT_WRITE,
                          MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (shared == MAP_FAILED) {
        const int error = errno;
        close_all(pipes);
        return Error{fmt::format("cannot start a worker: mmap: {}", std::strerror(error))};
    }
    auto* progress = new (shared) RunProgress();
    std::fflush(nullptr);  // otherwise the worker could write the buffered output as well
    const pid_t parent = ::getpid();
    const pid_t process = ::fork();
    if (process < 0) {
        const int error = errno;
        close_all(pipes);
        ::munmap(progress, sizeof(RunProgress));
        return Error{fmt::format("cannot start a worker: fork: {}", std::strerror(error))};
    }
    if (process == 0) {
        for (const int descriptor : foreign) ::close(descriptor);
        prepare_worker(parent, pipes.output);
        close_pipe(pipes.task.write);
        close_pipe(pipes.result.read);
        close_pipe(pipes.output.read);
        close_pipe(pipes.output.write);
        live(run, pipes, progress);
    }
    WorkerProcess worker{.process = process,
                         .task_pipe = std::exchange(pipes.task.write, -1),
                         .result_pipe = std::exchange(pipes.result.read, -1),
                         .output_pipe = std::exchange(pipes.output.read, -1),
                         .progress = progress};
    close_all(pipes);
    do_not_block(worker.result_pipe);
    do_not_block(worker.output_pipe);
    return worker;
}

bool send_task(const WorkerProcess& worker, const RunTask& task) {
    Encoder message;
    message.u32(task.file).u64(task.seed);
    CHECK(message.view().size() == kTaskBytes);
    return write_all(worker.task_pipe, message.view());
}

int end_worker(WorkerProcess& worker) {
    CHECK(worker.process > 0);
    // If the worker has died already, this has no effect: its own exit status is still available.
    ::kill(worker.process, SIGKILL);
    int status = 0;
    while (::waitpid(worker.process, &status, 0) < 0 && errno == EINTR) {
    }
    worker.process = -1;
    ::munmap(std::exchange(worker.progress, nullptr), sizeof(RunProgress));
    close_pipe(worker.task_pipe);
    close_pipe(worker.result_pipe);
    close_pipe(worker.output_pipe);
    return status;
}

std::string describe_wait_status(int status) {
    if (WIFSIGNALED(status)) {
        return fmt::format("killed by signal {} ({})", WTERMSIG(status),
                           strsignal(WTERMSIG(status)));
    }
    return fmt::format("exited with status {}", WEXITSTATUS(status));
}

}  // namespace wavetank
