// The simulated Linux of a library's code that runs in no server: without threads, the constructors
// and destructors of its globals. No server sees its files, and it has no network and no faults.
#pragma once

namespace wavetank {

// Makes a new one, which is LinuxProcess::running whenever no server runs.
void begin_loading_linux();

}  // namespace wavetank
