// mkdtemp makes the name.
#include "core/process/temporary_folder.h"

#include <fmt/format.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>

namespace wavetank {

Result<TemporaryFolder> TemporaryFolder::make(const std::string& purpose,
                                              const std::string& parent) {
    namespace fs = std::filesystem;
    std::error_code failure;
    const fs::path place = parent.empty() ? fs::temp_directory_path(failure) : fs::path(parent);
    if (failure) return Error{"cannot make a temporary folder; is TMPDIR right?"};
    std::string path = fs::absolute(place, failure) / fmt::format("wavetank-{}-XXXXXX", purpose);
    if (!failure && ::mkdtemp(path.data()) != nullptr) {
        fs::permissions(path, fs::perms::owner_all, failure);  // whatever the umask
        return TemporaryFolder(std::move(path));
    }
    return Error{fmt::format("cannot make a folder in '{}': {}", place.string(),
                             failure ? failure.message() : std::strerror(errno))};
}

TemporaryFolder::~TemporaryFolder() {
    std::error_code ignored;  // files that cannot be removed stay
    if (!path_.empty()) std::filesystem::remove_all(path_, ignored);
}

}  // namespace wavetank
