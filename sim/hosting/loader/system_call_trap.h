// Catches the system calls that pass no table of imports: those inside the C library, and those of
// assembly code. It uses the Syscall User Dispatch of Linux 5.11, which turns each system call of
// this thread into the signal SIGSYS while one byte is set. It works on x86-64 only.
#pragma once

#include <sys/prctl.h>

#include <array>

namespace wavetank {

class SystemCallTrap {
 public:
    // Returns the result, or a negative errno. It may change to another fiber. The calls of the
    // loader and of this program do not come here, unless the C library makes them.
    using Handler = long (*)(long number, const std::array<long, 6>& arguments, bool of_c_library);
    // Nothing is trapped before this. False if Linux refuses. Later calls only repeat the result.
    static bool install(Handler handler);
    // Makes the call on the real machine, and returns as a Handler does.
    static long pass(long number, const std::array<long, 6>& arguments);
    // For code that ends the process.
    static void end() { selector_ = SYSCALL_DISPATCH_FILTER_ALLOW; }
    static bool is_on() { return selector_ == SYSCALL_DISPATCH_FILTER_BLOCK; }

    // Calls are trapped or not while this exists. It must not live across a change of fibers,
    // unless it is the outermost one.
    explicit SystemCallTrap(bool traps) : before_(selector_) {
        selector_ = traps ? SYSCALL_DISPATCH_FILTER_BLOCK : SYSCALL_DISPATCH_FILTER_ALLOW;
    }
    ~SystemCallTrap() { selector_ = before_; }
    SystemCallTrap(const SystemCallTrap&) = delete;
    SystemCallTrap& operator=(const SystemCallTrap&) = delete;

 private:
    static inline volatile char selector_ = SYSCALL_DISPATCH_FILTER_ALLOW;  // Linux reads it
    const char before_;
};

}  // namespace wavetank
