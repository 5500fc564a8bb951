// ChunkStore: the chunks on the disk of one server, each in a file of a folder. A chunk is complete
// and durable before its file has its name.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "core/base/result.h"

namespace wavetank {

// A folder of chunks has version 1, unless the file FOLDER.version holds another number. That file
// is beside the folder, because a store removes all files in it that are no chunks. An error if the
// version is newer or cannot be read. Then no store may be made for the folder.
std::optional<Error> check_version_of_chunks(const std::string& folder);
// Call this before a store is made: after a crash of the process, the last name may not be durable.
std::optional<Error> sync_chunks(const std::string& folder);

class ChunkStore {
 public:
    // The folder is created with the first chunk. Removes what a crash has left half written.
    explicit ChunkStore(std::string folder);

    bool has(const std::string& chunk) const;
    // Requires that this is the name of these bytes. Afterwards the chunk is durable.
    std::optional<Error> put(const std::string& chunk, std::string_view bytes);
    // Nothing if the chunk is not there or cannot be read.
    std::optional<std::string> get(const std::string& chunk) const;
    void remove(const std::string& chunk);
    std::set<std::string> all() const;
    uint64_t bytes_free() const;

 private:
    std::string path(const std::string& chunk) const { return folder_ + "/" + chunk; }

    const std::string folder_;
    uint64_t drafts_ = 0;  // each file has another name until it is complete
};

}  // namespace wavetank
