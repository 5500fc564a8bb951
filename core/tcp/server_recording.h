// ServerRecording: the recording of a server process (core/recording), from its start until it
// ends or crashes. A process has at most one.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "core/base/build_info.h"
#include "core/base/result.h"
#include "core/raft/durable.h"
#include "core/tcp/operator_log.h"

namespace wavetank {

class CrashGuard;
class RecordingFile;

class ServerRecording {
 public:
    struct Setup {
        std::string folder;      // empty: nothing is recorded
        uint64_t bytes_max = 0;  // of all recordings there
        std::string data;        // the data directory, whose store is open
        bool data_may_be_new = false;
        BuildInfo build;
        OperatorLog log;
    };
    // Makes the folder, if it is not empty. The error says why nothing can be recorded there.
    static std::optional<Error> prepare(const std::string& folder);
    // Call this at each start, also without a folder; it then returns null.
    static std::unique_ptr<ServerRecording> begin(const Setup& setup, const Recovered& recovered);
    ~ServerRecording();

    // For TcpServer::Setup.
    RecordingFile* file() const { return file_.get(); }

 private:
    explicit ServerRecording(const Setup& setup);

    std::unique_ptr<RecordingFile> file_;
    std::unique_ptr<CrashGuard> guard_;
};

}  // namespace wavetank
