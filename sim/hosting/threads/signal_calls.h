// A library's handlers and masks of signals are only stored, because the real ones belong to this
// program. The only signal that a server can get is SIGPIPE.
#pragma once

#include <array>
#include <optional>
#include <string>

#include "sim/hosting/threads/threaded_process.h"

namespace wavetank {

void add_signal_calls(CallTable& table);
// The result of a system call that sets a handler or a mask; nothing for other calls.
std::optional<long> call_for_signals(long number, const std::array<long, 6>& arguments);
// Ends the process unless the server ignores, blocks or handles the signal. `call` has raised it.
void raise_sigpipe(const std::string& call);
// The servers of a library without threads share one handler, as they share their globals.
void reset_signals();

}  // namespace wavetank
