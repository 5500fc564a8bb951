// Starts a shell command that cannot outlive a deadline, whatever happens to this process.
//
// A second process, the guard, receives each new deadline and sets a timer of the kernel that kills
// the guard itself. Its death closes a pipe, for which the kernel sends SIGKILL to the command's
// process group (F_SETSIG in fcntl(2)). So no process has to run at the deadline: the command also
// ends if the guard is frozen or killed. The command begins only when all this is in place.
#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/base/time.h"

namespace wavetank {

// The clock of the deadlines. It goes on while the machine is suspended.
Instant time_since_boot();

class GuardedCommand {
 public:
    // `environment` is added to that of this process. If `deadline` has passed, the command does
    // not begin, and its process ends.
    static Result<GuardedCommand> start(const std::string& command,
                                        std::vector<std::string> environment, Instant deadline);
    GuardedCommand(GuardedCommand&& other) noexcept;
    GuardedCommand& operator=(GuardedCommand&&) = delete;
    ~GuardedCommand() { kill(); }

    // The shell, which is the first process of its group.
    pid_t process() const { return process_; }
    // Replaces the deadline, unless it has passed. Never blocks.
    void extend(Instant deadline) const;
    bool has_ended() const;
    // True if the guard has ended, and with it the command.
    bool guard_has_ended() const;
    // Kills the group and the guard, waits for them, and returns the shell's status as waitpid
    // does. After that, only the destructor may be called.
    int kill();

 private:
    GuardedCommand() = default;

    pid_t process_ = -1;
    pid_t guard_ = -1;
    int lifeline_ = -1;  // carries deadlines; the guard ends when it is closed
};

}  // namespace wavetank
