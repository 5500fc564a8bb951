// KeptProcess: a program that continues when this one ends. A file stores its process id. To check
// whether the process is still running, /proc is read as well: the file may be old, and another
// process may have the same id now.
//
// On a host that cannot be reached, no process is found, and all are gone. Only `look` tells the
// difference.
#pragma once

#include <sys/types.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/base/time.h"
#include "core/process/deadline.h"

namespace wavetank {

class ServerHost;  // server_host.h
std::shared_ptr<ServerHost> this_machine();

struct ProcessState {
    pid_t id = 0;         // zero: it is not running
    bool gone = true;     // see KeptProcess::gone
    bool paused = false;  // all its threads, by SIGSTOP
    Duration cpu = {};    // user and system time so far
    uint64_t memory_peak_bytes = 0;
};

struct KeptProcess {
    std::string pid_file;
    std::string log;   // its output is appended to this file
    std::string mark;  // a word on its command line that no other process has
    std::shared_ptr<ServerHost> host = this_machine();  // has the process and these files

    Result<ProcessState> look() const;
    // The process id, if the process is running.
    std::optional<pid_t> find() const;
    // Starts `words[0]` in a new session, so that Ctrl-C in our terminal does not reach it.
    // Requires that the process is not running, and that `mark` is among the words. A `tied`
    // process, which must be no shell, is killed with the calling thread or, on another host, with
    // the connection.
    std::optional<Error> start(const std::vector<std::string>& words, bool tied = false) const;
    // Sends the signal. False if the process is not running.
    bool signal(int signal) const;
    // False while the process still holds any resource: ports, locks, files. It may hold them after
    // `find` has stopped finding it, because a process loses its command line first.
    bool gone() const;
    bool await_end(Duration patience) const;  // false: it still exists after this time
    // After a SIGSTOP: waits until all threads have stopped. False if they have not after this
    // time.
    bool await_stop(Duration patience) const;
    bool paused() const;  // by SIGSTOP
    std::string end_of_log() const;
};

}  // namespace wavetank
