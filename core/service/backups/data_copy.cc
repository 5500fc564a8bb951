// Copies and syncs the files, and renames their folder.
#include "core/service/backups/data_copy.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>

namespace wavetank {
namespace {

// Throws, like the functions of std::filesystem around it.
void sync_path(const std::filesystem::path& path) {
    const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
    const int failure = file >= 0 && ::fsync(file) == 0 ? 0 : errno;
    if (file >= 0) ::close(file);
    if (failure == 0) return;
    throw std::filesystem::filesystem_error("sync", path, {failure, std::generic_category()});
}

template <class Work>
std::optional<Error> copying_to(const std::string& path, const Work& work) {
    try {
        work();
        return std::nullopt;
    } catch (const std::filesystem::filesystem_error& failure) {
        return Error{fmt::format("cannot make the copy {}: {}", path, failure.code().message())};
    }
}

}  // namespace

DataCopy::~DataCopy() {
    std::error_code ignored;
    std::filesystem::remove_all(draft_, ignored);
}

std::optional<Error> DataCopy::make() const {
    return copying_to(path_, [this] {
        std::filesystem::remove_all(draft_);
        std::filesystem::create_directory(draft_, data_);
        for (const auto& file : std::filesystem::directory_iterator(data_)) {
            if (!file.is_regular_file()) continue;
            const std::filesystem::path copy = draft_ / file.path().filename();
            std::filesystem::copy_file(file.path(), copy);
            sync_path(copy);
        }
        sync_path(draft_);
    });
}

std::optional<Error> DataCopy::keep() const {
    return copying_to(path_, [this] {
        std::filesystem::remove_all(path_);
        std::filesystem::rename(draft_, path_);
        sync_path(data_);
    });
}

}  // namespace wavetank
