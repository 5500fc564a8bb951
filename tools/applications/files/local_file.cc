// System calls, repeated until all bytes are moved.
#include "tools/applications/files/local_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <system_error>
#include <utility>

namespace wavetank {
namespace {

// True if the call should be repeated. An inherited descriptor may be non-blocking.
bool may_repeat(pollfd awaited) {
    if (errno != EAGAIN) return errno == EINTR;
    ::poll(&awaited, 1, -1);
    return true;
}

}  // namespace

Error system_failure(std::string_view what, const std::string& path, int reason) {
    return Error{
        fmt::format("cannot {} {}: {}", what, path, std::generic_category().message(reason))};
}

Result<LocalFile> LocalFile::open(const std::string& path, int flags) {
    const int descriptor = ::open(path.c_str(), flags | O_CLOEXEC | O_NOCTTY, 0666);
    if (descriptor >= 0) return LocalFile(descriptor, path);
    return system_failure((flags & O_ACCMODE) == O_RDONLY ? "read" : "write", path, errno);
}

Result<LocalFile> LocalFile::temporary() {
    const char* chosen = ::secure_getenv("TMPDIR");
    const std::string folder = chosen != nullptr && *chosen != '\0' ? chosen : "/var/tmp";
    const std::string name = "a temporary file in " + folder + " ($TMPDIR)";
    std::string path = folder + "/files-XXXXXX";
    const int descriptor = ::mkostemp(path.data(), O_CLOEXEC);
    if (descriptor < 0) return system_failure("create", name, errno);
    ::unlink(path.c_str());
    return LocalFile(descriptor, name);
}

LocalFile::LocalFile(LocalFile&& other) noexcept
    : descriptor_(std::exchange(other.descriptor_, -1)), path_(std::move(other.path_)) {}

LocalFile& LocalFile::operator=(LocalFile&& other) noexcept {
    std::swap(descriptor_, other.descriptor_);
    std::swap(path_, other.path_);
    return *this;
}

LocalFile::~LocalFile() {
    if (descriptor_ >= 0) ::close(descriptor_);
}

struct stat LocalFile::status() const {
    struct stat status {};
    ::fstat(descriptor_, &status);
    return status;
}

Result<std::string> LocalFile::read(uint64_t count, std::optional<uint64_t> offset) const {
    // Files of /proc/sys refuse very large reads.
    constexpr uint64_t kAtOnce = 1 << 20;
    std::string bytes(count, '\0');
    uint64_t done = 0;
    while (done < count) {
        const uint64_t wanted = std::min(count - done, kAtOnce);
        const ssize_t got =
            offset ? ::pread(descriptor_, &bytes[done], wanted, static_cast<off_t>(*offset + done))
                   : ::read(descriptor_, &bytes[done], wanted);
        if (got == 0) break;
        if (got > 0) {
            done += static_cast<uint64_t>(got);
        } else if (!may_repeat({.fd = descriptor_, .events = POLLIN, .revents = 0})) {
            return system_failure("read", path_, errno);
        }
    }
    bytes.resize(done);
    return bytes;
}

std::optional<Error> LocalFile::write(std::string_view bytes,
                                      std::optional<uint64_t> offset) const {
    for (uint64_t done = 0; done < bytes.size();) {
        const std::string_view rest = bytes.substr(done);
        const ssize_t put = offset ? ::pwrite(descriptor_, rest.data(), rest.size(),
                                              static_cast<off_t>(*offset + done))
                                   : ::write(descriptor_, rest.data(), rest.size());
        if (put >= 0) {
            done += static_cast<uint64_t>(put);
        } else if (!may_repeat({.fd = descriptor_, .events = POLLOUT, .revents = 0})) {
            return system_failure("write", path_, errno);
        }
    }
    return std::nullopt;
}

}  // namespace wavetank
