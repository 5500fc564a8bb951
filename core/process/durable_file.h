// Files that survive a power cut. A file is replaced by writing a draft beside it, syncing that,
// renaming it, and syncing the folder. So a crash leaves the old content or the new one.
// New files and folders are private (private_files.h).
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/base/result.h"

namespace wavetank {

// Makes the content of a file durable, or the names in a folder.
std::optional<Error> sync_path(const std::string& path);

// Creates a folder and those above it that are missing.
std::optional<Error> create_durable_folders(const std::string& path);

// A file or folder, and the name under which it is written until it is complete.
struct Draft {
    std::string path;
    std::string draft = path + ".new";
};
// Gives the complete draft its name. Requires that the files in a draft of a folder are durable.
std::optional<Error> publish_draft(const Draft& file);
// Writes the draft and publishes it. No draft is left after an error.
std::optional<Error> replace_durably(const Draft& file, std::string_view content);

}  // namespace wavetank
