// Source: the bytes that `put` stores. They are read twice: to name the chunks, and to send those
// that are missing. A large regular file is read in place. Everything else is read once to its end,
// whatever size it reports, and what exceeds one chunk is kept in a temporary file.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "tools/applications/files/chunks/transfer.h"
#include "tools/applications/files/local_file.h"

namespace wavetank {

class Source {
 public:
    // "-" is the standard input.
    static Result<Source> open(const std::string& path);

    bool is_regular() const { return S_ISREG(opened_.st_mode); }
    // The size that the file reports; it may be wrong.
    uint64_t reported_size() const { return static_cast<uint64_t>(opened_.st_size); }
    // Reads everything; call it once. `progress` gets the number of bytes so far.
    Result<std::vector<ChunkPlace>> scan(const std::function<void(uint64_t)>& progress);
    // The bytes of a chunk that `scan` has returned.
    Result<std::string> read(const ChunkPlace& place) const;
    // An error if the file was written to since it was opened.
    std::optional<Error> check_unchanged() const;

 private:
    explicit Source(LocalFile file);
    std::optional<Error> keep(const std::string& bytes, uint64_t offset);

    LocalFile file_;
    struct stat opened_;
    bool in_place_;
    std::string first_;              // the first chunk, unless in place
    std::optional<LocalFile> copy_;  // the others
};

}  // namespace wavetank
