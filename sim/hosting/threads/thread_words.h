// Threads in words: their names, what they wait for, and in which functions of the library.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/hosting/threads/scheduler.h"

namespace wavetank {

// `thread 3 "applier"`, `thread 57 (wavetank_receive)` or `thread 4`.
std::string name_of(const SimThread& thread);
// " in Raft::append", for the present thread; empty if unknown.
std::string in_function(ThreadScheduler& threads);
// Two indented lines for each thread, first for those in `first`.
std::string list_of_threads(ThreadScheduler& threads, const std::vector<int>& first = {});
// A line for each thread that may keep its server from working: it waits for long with a lock that
// others need, has not returned from wavetank_create, or wakes up thousands of times a second.
std::string list_of_stuck_threads(ThreadScheduler& threads);

// Prints the reason and the list, in the form that the runner takes as the headline of a crash.
void print_fatal_error(ThreadScheduler& threads, std::string_view why,
                       const std::vector<int>& first = {});
[[noreturn]] void end_process(ThreadScheduler& threads, std::string_view why);
// Ends the process in the way that the runner takes as no failure of the library.
[[noreturn]] void end_as_unknown(std::string_view why);
// Each thread of `cycle` waits for the next one.
[[noreturn]] void end_by_deadlock(ThreadScheduler& threads, const std::vector<int>& cycle);

}  // namespace wavetank
