// Where `get` writes. A regular file appears as a whole, when PATH.part has all chunks. A link is
// followed, and a folder gets the file. Anything else is written in order, and is never replaced.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "core/base/output_file.h"
#include "tools/applications/files/local_file.h"

namespace wavetank {

struct WantedFile {
    std::string path;  // empty: the present folder
    std::string name;  // in the store
};
Result<FileDestination> destination_of(const WantedFile& wanted);

// The file that collects the chunks for a target that is no stream.
class PartFile {
 public:
    static Result<std::unique_ptr<PartFile>> open(const std::string& target);
    PartFile(LocalFile file, std::string target);
    // Removes the file, unless it is kept, or had bytes when it was opened.
    ~PartFile();
    PartFile(const PartFile&) = delete;
    PartFile& operator=(const PartFile&) = delete;

    const LocalFile& file() const { return file_; }
    // Leaves the file for another attempt. False if it is empty; then it is not left.
    bool keep() { return stays_ = file_.status().st_size > 0; }
    // Makes the first `size` bytes the durable content of the target.
    std::optional<Error> finish(uint64_t size);

 private:
    std::optional<Error> copy_to_target(uint64_t size);

    const LocalFile file_;
    const std::string target_;
    bool stays_;
};

}  // namespace wavetank
