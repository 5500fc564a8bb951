// Copies and syncs the files, and renames their folder.
#include "core/service/backups/data_copy.h"

#include <fmt/format.h>

#include <filesystem>

#include "core/process/durable_file.h"
#include "core/process/private_files.h"

namespace wavetank {
namespace {

template <class Work>
std::optional<Error> copying_to(const std::string& path, const Work& work) {
    try {
        return work();
    } catch (const std::filesystem::filesystem_error& failure) {
        return Error{fmt::format("cannot make the copy {}: {}", path, failure.code().message())};
    }
}

// libstdc++ reports a full disk as an input/output error.
void copy_whole(const std::filesystem::directory_entry& file, const std::filesystem::path& copy) {
    std::error_code error;
    if (std::filesystem::copy_file(file, copy, error)) return;
    if (error == std::errc::io_error && std::filesystem::space(copy).available < file.file_size()) {
        error = std::make_error_code(std::errc::no_space_on_device);
    }
    throw std::filesystem::filesystem_error("copy", error);
}

}  // namespace

DataCopy::~DataCopy() {
    std::error_code ignored;
    std::filesystem::remove_all(draft_, ignored);
}

std::optional<Error> DataCopy::make() const {
    return copying_to(path_, [this]() -> std::optional<Error> {
        std::filesystem::remove_all(draft_);
        if (auto error = create_durable_folders(draft_)) return error;
        for (const auto& file : std::filesystem::directory_iterator(data_)) {
            if (!file.is_regular_file()) continue;
            const std::filesystem::path copy = draft_ / file.path().filename();
            copy_whole(file, copy);
            if (auto error = sync_path(copy)) return error;
        }
        make_data_private(draft_);
        return std::nullopt;
    });
}

std::optional<Error> DataCopy::keep() const {
    return copying_to(path_, [this] {
        std::filesystem::remove_all(path_);
        return publish_draft({.path = path_, .draft = draft_});
    });
}

}  // namespace wavetank
