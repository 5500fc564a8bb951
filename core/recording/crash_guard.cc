// A signal handler has no argument, so its file is a global variable.
#include "core/recording/crash_guard.h"

#include <array>
#include <atomic>
#include <csignal>

#include "core/base/check.h"
#include "core/recording/recording_file.h"

namespace wavetank {
namespace {

constexpr std::array kDeadlySignals = {SIGABRT, SIGSEGV, SIGBUS, SIGFPE, SIGILL};

std::atomic<RecordingFile*> guarded_file = nullptr;
std::array<struct sigaction, kDeadlySignals.size()> actions_before;

void restore_actions() {
    for (std::size_t i = 0; i < kDeadlySignals.size(); ++i) {
        ::sigaction(kDeadlySignals[i], &actions_before[i], nullptr);
    }
}

void save_and_die(int signal, siginfo_t* cause, void* /*context*/) {
    RecordingFile* const mapped = signal == SIGBUS ? guarded_file.load() : nullptr;
    if (mapped != nullptr && cause->si_code > 0 && mapped->rescue(cause->si_addr)) return;
    restore_actions();
    if (RecordingFile* file = guarded_file.exchange(nullptr)) file->flush_before_death();
    std::raise(signal);
}

}  // namespace

CrashGuard::CrashGuard(RecordingFile& file) {
    const RecordingFile* const other = guarded_file.exchange(&file);
    CHECK(other == nullptr);
    struct sigaction action = {};
    action.sa_sigaction = save_and_die;
    action.sa_flags = SA_ONSTACK | SA_SIGINFO;
    for (std::size_t i = 0; i < kDeadlySignals.size(); ++i) {
        ::sigaction(kDeadlySignals[i], &action, &actions_before[i]);
    }
}

CrashGuard::~CrashGuard() {
    restore_actions();
    guarded_file = nullptr;
}

}  // namespace wavetank
