// A server as a process on this machine. The benchmark program starts, observes and ends it. The
// kernel also ends it when the benchmark program ends, so an interrupted run leaves no servers
// behind.
#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/base/time.h"

namespace wavetank::bench {

class ChildProcess {
 public:
    // Starts `words[0]` with the other words as arguments. If it has no slash, it is searched in
    // PATH. The output goes to `log_file`, which is created or emptied. Requires that this thread
    // lives as long as the process.
    static Result<ChildProcess> start(const std::vector<std::string>& words,
                                      const std::string& log_file);
    ChildProcess(ChildProcess&& other) noexcept;
    ChildProcess& operator=(ChildProcess&& other) noexcept;
    ~ChildProcess();  // kills it

    // Returns an empty text while the process runs. Afterwards says how it ended, with the last
    // line of its log, for example "etcd ended with exit code 1: bind: address already in use".
    std::string end();
    // User and system time of all its threads so far. Zero after its end.
    Duration cpu() const;
    // The peak of its resident memory so far. Zero after its end.
    uint64_t memory_peak_bytes() const;

    // Sends SIGTERM, and kills the process if it still runs after `patience`.
    void stop(Duration patience);

 private:
    ChildProcess(pid_t process, std::string name, std::string log_file)
        : process_(process), name_(std::move(name)), log_file_(std::move(log_file)) {}
    void kill_and_wait();

    pid_t process_ = -1;  // -1 if it has ended
    std::string name_;
    std::string log_file_;
    std::string ended_;
};

// Returns different TCP ports of 127.0.0.1 that were free a moment ago.
Result<std::vector<uint16_t>> free_ports(std::size_t count);

}  // namespace wavetank::bench
