// Keeps the C code of a library in Go from changing the real machine. That code runs on threads of
// Go's runtime, which the trap of system calls does not cover. So a filter of seccomp(2) catches
// each call of the C library that opens a socket, opens a file for writing, or changes a name.
//
// The filter stays for the life of the process. It works on x86-64 only.
#pragma once

#include <csignal>

namespace wavetank {

// `judge` gets the number of each such call, and its path or null. The call is made if it returns.
// False if Linux refuses. Later calls only repeat the result.
bool guard_c_library(void (*judge)(long number, const char* path));

// For another handler of SIGSYS.
bool is_of_guard(const siginfo_t& info);
void on_guarded_call(const siginfo_t& info, void* context);

}  // namespace wavetank
