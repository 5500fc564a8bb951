// Saves the unfinished turn of a recording if the process crashes, so that a replay repeats the
// crash. It also keeps the mapping of the recording from ending the process.
#pragma once

namespace wavetank {

class RecordingFile;

// Only one may exist at a time. The signal then has the effect that it had before.
class CrashGuard {
 public:
    // `file` must outlive the guard.
    explicit CrashGuard(RecordingFile& file);
    ~CrashGuard();
    CrashGuard(const CrashGuard&) = delete;
    CrashGuard& operator=(const CrashGuard&) = delete;
};

}  // namespace wavetank
