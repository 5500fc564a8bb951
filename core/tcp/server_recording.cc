// Adds what only a real process has: chance, and signals.
#include "core/tcp/server_recording.h"

#include "core/process/entropy.h"
#include "core/recording/crash_guard.h"
#include "core/recording/recording_file.h"

namespace wavetank {

std::optional<Error> ServerRecording::prepare(const std::string& folder) {
    return folder.empty() ? std::nullopt : RecordingFile::prepare(folder);
}

std::unique_ptr<ServerRecording> ServerRecording::begin(const Setup& setup,
                                                        const Recovered& recovered) {
    // An operator may have removed only the database from the directory.
    const bool is_new = setup.data_may_be_new && !recovered.hard_state.current_term;
    if (setup.folder.empty() || is_new) RecordingFile::forget_last_start(setup.data);
    if (setup.folder.empty()) return nullptr;
    return std::unique_ptr<ServerRecording>(new ServerRecording(setup));
}

ServerRecording::ServerRecording(const Setup& setup) {
    file_ = std::make_unique<RecordingFile>(
        RecordingFile::Setup{.folder = setup.folder,
                             .data = setup.data,
                             .bytes_max = setup.bytes_max,
                             .id = random_word() | 1,
                             .build = build_in_recordings(setup.build),
                             .log = setup.log});
    guard_ = std::make_unique<CrashGuard>(*file_);
}

ServerRecording::~ServerRecording() = default;

}  // namespace wavetank
