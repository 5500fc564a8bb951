// The log of a server: lines with the time and the server's id. The server never waits for the
// log's reader. Lines that cannot be written are dropped, and a later line says how many.
#pragma once

#include <ostream>
#include <string_view>

#include "core/base/ids.h"
#include "core/tcp/operator_log.h"

namespace wavetank {

// The result can be called from any thread. `err` must outlive it. SIGPIPE must be ignored.
OperatorLog log_to(std::ostream& err, ServerId id);

// A server that must end waits for the log's reader for about a second.
void write_before_exit(std::ostream& err, std::string_view text);
// The same for the report of an uncaught exception, from now on.
void terminate_despite_stalled_log();

}  // namespace wavetank
