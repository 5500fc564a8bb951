// FileDirectory: the files of one directory, as far as a log needs them. There is an implementation
// for the operating system (system_directory.h) and one for the simulated disk (sim/world).
//
// Written data is durable only after `sync` of its file. A new or removed name is durable only
// after `sync` of the directory.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"

namespace wavetank {

class FileDirectory {
 public:
    // One thread may read while another one writes.
    class File {
     public:
        virtual ~File() = default;
        // Fills `out` from `offset` on. Returns the number of bytes: fewer only at the file's end.
        virtual Result<std::size_t> read(uint64_t offset, std::span<char> out) = 0;
        virtual std::optional<Error> write(uint64_t offset, std::string_view bytes) = 0;
        virtual std::optional<Error> sync() = 0;
        virtual Result<uint64_t> size() = 0;
        // Why the next `open` would not find what was written. For the thread that writes.
        virtual std::optional<Error> loss() { return std::nullopt; }
        // From now on, it is also a loss if the header at this place changes by itself.
        virtual void watch(uint64_t /*offset*/) {}
    };
    using FileRef = std::shared_ptr<File>;

    virtual ~FileDirectory() = default;
    // Opens a file that exists.
    virtual Result<FileRef> open(const std::string& name) = 0;
    // Begins to make a new file full of zeros. This may go on in another thread; `open` waits for
    // its end. Does nothing if the file exists. An error has no effect, except that the file may be
    // shorter.
    enum class Zeros {
        Written,   // later writes do not change the file's metadata, so each sync is shorter
        Reserved,  // only space is reserved, so nothing is written twice
    };
    virtual void fill(const std::string& name, uint64_t bytes, Zeros zeros) = 0;
    virtual Result<std::vector<std::string>> list() = 0;
    virtual std::optional<Error> remove(const std::string& name) = 0;
    virtual std::optional<Error> sync() = 0;
};

}  // namespace wavetank
