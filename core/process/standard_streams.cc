#include "core/process/standard_streams.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

namespace wavetank {

std::optional<Error> fill_closed_streams() {
    for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
        if (::fcntl(stream, F_GETFD) >= 0) continue;
        const int opened = ::open("/dev/null", stream == STDOUT_FILENO ? O_RDONLY : O_WRONLY);
        if (opened < 0) {
            return Error{"a standard stream is closed, and /dev/null cannot take its place: " +
                         std::generic_category().message(errno)};
        }
        if (opened > STDERR_FILENO) ::close(opened);  // another thread was first
    }
    return std::nullopt;
}

}  // namespace wavetank
