// The commands that only the program of the file store has, and what they share.
#pragma once

#include <wavetank/commands.h>

#include <functional>
#include <optional>
#include <string>

#include "tools/applications/files/chunks/transfer.h"

namespace wavetank {

extern const CommandTable kPutCommand;
extern const CommandTable kGetCommand;
extern const CommandTable kListCommand;
extern const CommandTable kRemoveCommand;
extern const CommandTable kStatusCommand;
extern const CommandTable kServeFilesCommand;   // `serve`, with the chunk service
extern const CommandTable kBackupFilesCommand;  // these three know of the chunks
extern const CommandTable kRestoreFilesCommand;
extern const CommandTable kRecoverFilesCommand;

// A command that runs as a client of the cluster.
struct FilesClient {
    const Program& program;
    const Deployed& cluster;
    ClientLoop& loop;
    ClientLoop::Lane& lane;
    ClientSession& session;

    // The present members. Nothing if no server answers. Suspends.
    std::optional<Configuration> members() const;
    // Call it after a call that may have blocked the thread: the lane's time has stood still.
    void update_time() const { lane.rest(nanoseconds(1)); }
};
// Runs the task, which returns the exit code, or nothing if the catalogue did not reply. Then this
// says why.
int run_client(const Program& program, const Deployed& cluster,
               const std::function<std::optional<int>(FilesClient& client)>& task);

// The cluster whose file is the value of --cluster. An error if there are fewer or more words than
// these.
struct WordCount {
    std::size_t min = 0;
    std::size_t max = 0;
};
Result<Deployed> read_cluster(const Arguments& given, WordCount words);

// "12 bytes", "40 MiB"
std::string size_text(uint64_t bytes);
// "1.2 s"
std::string time_text(Duration time);

// Shows the progress of a command that takes longer than two seconds.
class ProgressText {
 public:
    ProgressText(const FilesClient& client, std::string what, uint64_t total);
    ~ProgressText();
    ProgressText(const ProgressText&) = delete;
    ProgressText& operator=(const ProgressText&) = delete;
    void show(uint64_t done);

 private:
    const FilesClient& client_;
    const std::string what_;
    const uint64_t total_;
    const Instant start_;
    Instant next_;
};

}  // namespace wavetank
