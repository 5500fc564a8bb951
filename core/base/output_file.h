// The writer of all files that a user has named. It writes a draft beside the file, gives it the
// file's owner and mode, and renames it. So after an error or a kill, the old file is unchanged.
// A link is followed, and stays. A pipe or a device is written as it is.
//
// The functions return an error message, or nothing on success.
#pragma once

#include <functional>
#include <iosfwd>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/result.h"

namespace wavetank {

struct FileDestination {
    std::string path;        // it is no link, and may be missing
    bool is_stream = false;  // a pipe, a device, or an open file of a process, such as /dev/stdout
};
Result<FileDestination> follow_links(const std::string& path);
// True for a stream, which keeps what it has. If it is this process's standard output or error,
// that appends from now on, too.
bool is_appended_to(const FileDestination& place);

// Changes nothing. Commands ask this first, so that the error does not come after their work.
std::optional<std::string> check_writable(const std::string& path);

// `content` is called once at most. A file that a rename would change in more than its content is
// overwritten from the complete draft: one with several names or an access list, a mount point, or
// that of another user. Only in a folder that takes no new file is there no draft.
std::optional<std::string> write_whole(const std::string& path,
                                       const std::function<void(std::ostream&)>& content);
std::optional<std::string> write_whole(const std::string& path, std::string_view content);

// Creates the folder and those above it.
std::optional<std::string> make_folder(const std::string& path);
std::optional<std::string> make_folder_of(const std::string& file);

}  // namespace wavetank
