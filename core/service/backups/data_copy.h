// A copy of the files of a data directory, in a folder inside of it. A server can start from it.
#pragma once

#include <optional>
#include <string>

#include "core/base/result.h"

namespace wavetank {

// The copy is made under another name, and removed again unless it is kept.
class DataCopy {
 public:
    DataCopy(std::string data, const std::string& name)
        : data_(std::move(data)), path_(data_ + "/" + name), draft_(path_ + ".part") {}
    ~DataCopy();
    DataCopy(const DataCopy&) = delete;
    DataCopy& operator=(const DataCopy&) = delete;

    // Copies the files, but no folders. Requires that this process has none of them open, because
    // closing a file releases its locks.
    std::optional<Error> make() const;
    const std::string& draft() const { return draft_; }
    // Gives the copy its name, durably. It replaces an earlier one.
    std::optional<Error> keep() const;
    const std::string& path() const { return path_; }

 private:
    const std::string data_;
    const std::string path_;
    const std::string draft_;
};

}  // namespace wavetank
