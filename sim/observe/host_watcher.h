// What the explanation of a run may look at on the host of a library's server or an executable.
// A TraceSink that is also a HostWatcher gets it. Other runs do no work for it.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/base/time.h"

namespace wavetank {

// A key, and a value that begins at most `gap_max` bytes after it.
struct WantedPair {
    std::string key;
    std::string value;
    std::size_t gap_max = 0;
};
// Where such a value is.
struct CopyInFile {
    uint64_t inode = 0;
    uint64_t offset = 0;
    std::string path;
};
struct FoundCopies {
    std::vector<CopyInFile> copies;
    uint64_t bytes = 0;  // that were searched
};
// Searches the files of a server's disk as they are now, and changes nothing. It finds nothing if
// they are too large. Valid until the run ends.
using FileSearch = std::function<std::optional<FoundCopies>(const WantedPair&)>;

class HostWatcher {
 public:
    virtual ~HostWatcher() = default;
    // The server has handled an event. Its wall clock is `clock_ahead` of the true time.
    virtual void on_host(ServerId server, Duration clock_ahead, FileSearch search) = 0;
};

}  // namespace wavetank
