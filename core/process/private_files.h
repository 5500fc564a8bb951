// Data, logs and keys are private: folders get the mode 700 and files 600, whatever the umask. The
// umask itself stays as it is, for reports and for the commands that a server starts.
#pragma once

#include <fcntl.h>

#include <optional>
#include <string>
#include <string_view>

namespace wavetank {

// Like openat(2) with O_CREAT and O_CLOEXEC.
int open_private_file(const std::string& path, int flags, int folder = AT_FDCWD);
// Like mkdir(2), but true if it succeeds.
bool create_private_folder(const std::string& path);
// Like write_file.
std::optional<std::string> write_private_file(const std::string& path, std::string_view content);
// False, with errno set, if not all bytes were written.
bool write_all(int file, std::string_view bytes);

// Takes all rights from group and others: for the server's files in a data directory, and for the
// directory if it has nothing else. What belongs to another user stays as it is.
void make_data_private(const std::string& folder);

}  // namespace wavetank
