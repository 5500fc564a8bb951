// One unchanged executable, as a real process that reaches nothing but its node's simulated Linux
// and some real files that it may read. Its threads, signals, clocks and chance come from the seed.
//
// The process runs only inside `run`. Several processes can share one simulated Linux: each has its
// own descriptors and working folder. README.md describes the parts.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"
#include "core/base/time.h"
#include "sim/hosting/sealed/machine_settings.h"
#include "sim/hosting/sealed/real_files.h"

namespace wavetank {

// The node of a process. None of these functions may call the process.
class ProcessHost {
 public:
    virtual ~ProcessHost() = default;

    // CLOCK_MONOTONIC of the simulated Linux, and CLOCK_REALTIME minus that.
    virtual Instant now() = 0;
    virtual Duration wall_ahead() = 0;

    // As `system_call` of wt_host, without `blocks`.
    struct Call {
        long number = 0;
        std::array<long, 6> arguments = {};
        uint64_t token = 0;
        std::string deed = {};  // the host sets it with kCallNotSimulated
    };
    virtual long call(Call& call) = 0;

    // A line of its standard output or error, without the newline. `at` is on the clock of `now`,
    // and at most a millisecond ahead of it.
    virtual void on_line(std::string_view line, bool is_error, Instant at) = 0;
    // It was told that Linux lacks this feature, and has gone on with its work.
    virtual void on_doing_without(const std::string& /*feature*/) {}
};

struct ProcessSetup {
    // The first word is the program or script. Without a slash, it is searched in the PATH of
    // `environment`. All paths are those that the process sees.
    std::vector<std::string> words;
    std::vector<std::string> environment = {};  // NAME=value; it gets no others
    std::string working_folder = "/data";
    uint64_t seed = 0;
    // Differs between the processes of a node, and is not zero. The tokens of the process are those
    // whose upper 32 bits are this number.
    uint32_t number = 1;
    int id = 1000;           // what getpid returns; its threads have the next numbers
    bool has_input = false;  // otherwise its standard input is /dev/null
    // So much real CPU time without any system call is a busy loop.
    Duration busy_limit = seconds(5);
    MachineSettings machine = {};  // only its limits are used
    Duration start_delay = {};     // before its first instruction
};

struct SealedEnd {
    enum class Kind : uint8_t {
        Exit,          // `code` is its status
        Signal,        // `code` is the signal that ended it
        NotSimulated,  // this and the following ones are no fault of the program
        BusyLoop,
        OverLimit,  // of memory, disk or output
        Lost,       // the real machine has killed it, or lacks a resource
    };
    Kind kind = Kind::Exit;
    int code = 0;
    // A sentence without its subject and full stop: "exits with status 1", "is ended by SIGSEGV",
    // "makes the system call ptrace, which is not simulated".
    std::string deed = {};
    // If it has failed soon after it was told that Linux lacks a feature: that one, as "io_uring".
    std::string refused = {};
    // The end of its log, with newlines. Only `last_lines` can tell why it has ended.
    std::string survived_lines = {};
    std::string last_lines = {};
};

class SealedProcess {
 public:
    // `host` and `files` outlive the process. It first runs in `run`. The error says why the
    // program cannot be loaded.
    static Result<std::unique_ptr<SealedProcess>> start(ProcessHost& host, RealFiles& files,
                                                        const ProcessSetup& setup);
    // Kills the real process. It does not call the host, whose simulated Linux may be gone.
    virtual ~SealedProcess() = default;

    // Continues the calls that wait, and runs until all threads wait again. Call it when one of its
    // tokens is woken, at next_timer(), and after anything else on the node has made calls. A
    // needless call is cheap. Returns true if the process has run, which may have woken others.
    virtual bool run() = 0;
    // After `run`, it is later than now.
    virtual Instant next_timer() const = 0;

    // Requires `has_input`. The bytes wait without a limit, and reach the process in `run`.
    virtual void write_input(std::string_view bytes) = 0;

    // Ends it as SIGKILL does, while its node goes on: its descriptors are closed.
    virtual void kill() = 0;
    // Nothing while it lives. Afterwards its descriptors are closed, and its last line is reported.
    virtual const std::optional<SealedEnd>& end() const = 0;
};

// What this machine lacks for sealed processes, as a sentence. It starts one process to find out.
std::optional<Error> missing_for_sealed_processes();

// False if this processor cannot trap cpuid. A program then sees that it has rdrand, and its runs
// do not repeat if it uses that, as std::random_device of libstdc++ does.
bool can_hide_rdrand();

// Of the processor's features as a process sees them.
uint64_t digest_of_processor();

}  // namespace wavetank
