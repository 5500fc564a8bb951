// Asks the process's host, and waits for it.
#include "tools/cluster/kept_process.h"

#include <thread>

#include "tools/cluster/server_host.h"

namespace wavetank {
namespace {

ProcessState state_or_gone(const KeptProcess& process) {
    const Result<ProcessState> state = process.look();
    return state.ok() ? state.value() : ProcessState();
}

}  // namespace

Result<ProcessState> KeptProcess::look() const {
    return host->look(*this);
}

std::optional<pid_t> KeptProcess::find() const {
    const pid_t process = state_or_gone(*this).id;
    return process == 0 ? std::nullopt : std::optional(process);
}

std::optional<Error> KeptProcess::start(const std::vector<std::string>& words, bool tied) const {
    return host->start(*this, words, tied);
}

bool KeptProcess::signal(int signal) const {
    const Result<bool> sent = host->signal(*this, signal);
    return sent.ok() && sent.value();
}

bool KeptProcess::gone() const {
    return state_or_gone(*this).gone;
}

bool KeptProcess::await_end(Duration patience) const {
    for (const Deadline deadline(patience); !gone();) {
        if (deadline.passed()) return false;
        std::this_thread::sleep_for(kLook);
    }
    return true;
}

bool KeptProcess::await_stop(Duration patience) const {
    for (const Deadline deadline(patience);;) {
        const ProcessState state = state_or_gone(*this);
        if (state.id == 0 || state.paused) return true;
        if (deadline.passed()) return false;
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
}

bool KeptProcess::paused() const {
    return state_or_gone(*this).paused;
}

std::string KeptProcess::end_of_log() const {
    constexpr uint64_t kBytes = 2000;
    const Result<std::vector<ListedFile>> files = host->list(log);
    if (!files.ok()) return files.error().message + "\n";
    if (files.value().empty()) return "";
    const uint64_t skipped = std::max(files.value().front().bytes, kBytes) - kBytes;
    const Result<std::string> text = host->read(log, skipped);
    if (!text.ok()) return text.error().message + "\n";
    return (skipped > 0 ? "..." : "") + text.value();
}

}  // namespace wavetank
