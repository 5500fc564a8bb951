// For commands that start other programs: a shell command with its output, and a folder for the
// files that such programs read and write.
#pragma once

#include <string>

namespace wavetank {

struct ShellResult {
    int code = 0;  // as a shell reports it: 128 and more for a signal; 127 if it could not start
    std::string output;  // its standard output
};
ShellResult run_in_shell(const std::string& command);

// Removed with all its files at the end.
class TemporaryFolder {
 public:
    TemporaryFolder();
    ~TemporaryFolder();
    TemporaryFolder(const TemporaryFolder&) = delete;
    TemporaryFolder& operator=(const TemporaryFolder&) = delete;

    // Empty if the folder could not be made.
    std::string path_of(const std::string& name) const;

 private:
    std::string path_;
};

}  // namespace wavetank
