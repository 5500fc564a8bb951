// Subprocess: the one way to start another program. It uses posix_spawn, which does not copy the
// memory of this process, and so is quick and safe beside other threads.
#pragma once

#include <sys/types.h>
#include <unistd.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/result.h"
#include "core/base/time.h"

namespace wavetank {

class Subprocess {
 public:
    struct Setup {
        std::vector<std::string> words;  // the first one is the program; it is searched in PATH
        // Our descriptors that become its standard streams.
        int input = STDIN_FILENO;
        int output = STDOUT_FILENO;
        int errors = STDERR_FILENO;
        // It gets a session of its own, so Ctrl-C does not reach it, and none of our other files.
        bool detached = false;
        // The kernel kills it when the calling thread ends. A missing program then ends with 127.
        bool tied = false;
        std::string without_variable = {};  // is removed from its environment
    };
    static Result<Subprocess> start(const Setup& setup);
    Subprocess(Subprocess&& other) noexcept
        : id_(std::exchange(other.id_, 0)), code_(other.code_) {}
    Subprocess& operator=(Subprocess&& other) noexcept {
        std::swap(id_, other.id_);
        std::swap(code_, other.code_);
        return *this;
    }
    ~Subprocess();  // kills it

    pid_t id() const { return id_; }
    // Its exit code as a shell reports it: 128 and more for a signal. Nothing while it runs.
    std::optional<int> code();
    // Waits for that code.
    int wait();
    // Waits until its command line has this word. Each exec hides the line for a moment, and a tied
    // process is two other programs first. Also returns if it ends.
    void await_word(const std::string& word);
    // Lets it run on after this object.
    void release() { id_ = 0; }

 private:
    explicit Subprocess(pid_t id) : id_(id) {}
    void reap(int options);

    pid_t id_;  // zero: it was released
    std::optional<int> code_;
};

struct ProgramResult {
    int code = 0;        // see Subprocess::code
    std::string output;  // its standard output
};
struct ProgramCall {
    Subprocess::Setup setup;                // its `output` is not used
    std::optional<std::string> input = {};  // nothing: that of the setup
    bool with_errors = false;               // the result also has its standard error
};
// Runs a program to its end.
Result<ProgramResult> run_to_end(ProgramCall call);
// The same for a command of /bin/sh. The code is 127 if it could not start.
ProgramResult run_in_shell(const std::string& command);

// What a running process has used so far; zeros if it has ended.
struct ProcessUsage {
    Duration cpu = {};  // user and system time of all its threads
    uint64_t memory_peak_bytes = 0;
};
ProcessUsage usage_of(pid_t process);

}  // namespace wavetank
