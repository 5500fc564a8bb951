// A new folder that is removed with all its files when its owner ends.
#pragma once

#include <string>
#include <utility>

#include "core/base/result.h"

namespace wavetank {

class TemporaryFolder {
 public:
    // Creates "PARENT/wavetank-PURPOSE-XXXXXX". An empty parent is the system's folder for
    // temporary files.
    static Result<TemporaryFolder> make(const std::string& purpose, const std::string& parent = "");
    TemporaryFolder(TemporaryFolder&& other) noexcept : path_(other.release()) {}
    TemporaryFolder& operator=(TemporaryFolder&& other) noexcept {
        std::swap(path_, other.path_);
        return *this;
    }
    ~TemporaryFolder();

    const std::string& path() const { return path_; }  // absolute
    std::string path_of(const std::string& name) const { return path_ + "/" + name; }
    // Returns the path, and lets the folder stay.
    std::string release() { return std::exchange(path_, {}); }

 private:
    explicit TemporaryFolder(std::string path) : path_(std::move(path)) {}
    std::string path_;
};

}  // namespace wavetank
