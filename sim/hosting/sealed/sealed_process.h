// One unchanged executable, as a real process that reaches nothing but its node's simulated Linux
// and some real files that it may read. Its threads, signals, clocks and chance come from the seed.
//
// A SealedProcess is a tree: that first process with all its descendants. They run only inside
// `run`. Several trees can share one simulated Linux. README.md describes the parts.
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

// The processes of one machine. Trees with the same table see and can signal each other.
class ProcessTable;
std::shared_ptr<ProcessTable> make_process_table();

struct ProcessSetup {
    // The first word is the program or script. Without a slash, it is searched in the PATH of
    // `environment`. All paths are those that the process sees.
    std::vector<std::string> words;
    std::vector<std::string> environment = {};  // NAME=value; it gets no others
    std::string working_folder = "/data";
    uint64_t seed = 0;
    // Differs between the living trees of a node, and lies between 1 and 65535. The upper 32 bits
    // of a token name one process: they are this number, plus a multiple of 65536 for a descendant.
    uint32_t number = 1;
    // What getpid returns. With a shared table, it is a multiple of 10000 that no living tree has.
    // Threads and children never get such an id.
    int id = 1000;
    bool has_input = false;  // otherwise its standard input is /dev/null
    // So much real CPU time without any system call is a busy loop.
    Duration busy_limit = seconds(5);
    MachineSettings machine = {};  // only its limits are used
    Duration start_delay = {};     // before its first instruction
    // The end of the first process is the end of the tree. Otherwise the first one may be a
    // launcher, which exits with status 0 and leaves a daemon; README.md says when that has ended.
    bool ends_with_first = false;
    std::shared_ptr<ProcessTable> table = {};  // null: one of its own
};

struct SealedEnd {
    enum class Kind : uint8_t {
        Exit,          // `code` is its status
        Signal,        // `code` is the signal that ended it
        NotSimulated,  // this and the following ones are no fault of the program
        BusyLoop,
        OverLimit,  // of memory, disk, output or processes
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
    // Another tree of its table has sent it SIGTERM, SIGINT, SIGQUIT or SIGKILL at some time.
    bool was_signalled_from_outside = false;
};

class SealedProcess {
 public:
    // `host` and `files` outlive the process. It first runs in `run`. The error says why the
    // program cannot be loaded.
    static Result<std::unique_ptr<SealedProcess>> start(ProcessHost& host, RealFiles& files,
                                                        const ProcessSetup& setup);
    // Kills the real processes. It does not call the host, whose simulated Linux may be gone.
    virtual ~SealedProcess() = default;

    // Continues the calls that wait, and runs until all threads wait again. Call it when one of its
    // tokens is woken, at next_timer(), and after anything else on the node has made calls. A
    // needless call is cheap. Returns true if the process has run, which may have woken others.
    virtual bool run() = 0;
    // After `run`, it is later than now, until another tree signals this one.
    virtual Instant next_timer() const = 0;

    // Requires `has_input`. The bytes wait without a limit, and reach the process in `run`.
    virtual void write_input(std::string_view bytes) = 0;

    // Ends all its processes as SIGKILL does, while its node goes on: their descriptors are closed.
    virtual void kill() = 0;
    // Nothing while it lives. Afterwards all its processes are gone, their descriptors are closed,
    // and their last lines are reported.
    virtual const std::optional<SealedEnd>& end() const = 0;
};

// What this machine lacks for sealed processes, as a sentence. It starts one process to find out.
std::optional<Error> missing_for_sealed_processes();

// Of the processor's features as a process sees them.
uint64_t digest_of_processor();

}  // namespace wavetank
