// The part of SystemLibrary for a library that exports wavetank_threads. Each running server has a
// copy of it.
#pragma once

#include <string>

#include "core/base/result.h"
#include "sim/hosting/library/system_library.h"
#include "sim/hosting/threads/threaded_server.h"

namespace wavetank {

// Runs none of the library's code. Here and below, `file` is an absolute path.
bool asks_for_threads(const std::string& file);
// To see what the library exports.
Result<const LibraryCopy*> any_copy_of(const std::string& file);

// Gives `start` functions that pass each call to a thread of a new server. It gets the optional
// ones that `library` has.
void pass_to_threads(const SystemLibrary& library, const std::string& file, World& world,
                     LinuxPort& port, SystemLibrary* start);
// `server` is what the `create` of such a start has returned.
ThreadedServer& threaded_server_of(void* server);

}  // namespace wavetank
