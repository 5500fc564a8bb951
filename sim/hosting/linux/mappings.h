// The memory that one start of a server has mapped. It is real memory, which a crash frees. A file
// is mapped through its mirror (inode.h), so a read behind its end faults as it really would.
#pragma once

#include <map>

#include "sim/hosting/linux/file_system.h"
#include "sim/hosting/linux/regular_file.h"

namespace wavetank {

class Mappings {
 public:
    explicit Mappings(FileSystem& files) : files_(files) {}
    ~Mappings();
    Mappings(const Mappings&) = delete;
    Mappings& operator=(const Mappings&) = delete;

    // mmap(2). `file` is null for anonymous memory.
    long map(SystemCall& call, const RegularFile* file);
    // munmap, mremap, mprotect and msync.
    long change(SystemCall& call);

 private:
    struct Mapping {
        uint64_t end;
        InodeRef shared_file;  // may be null
        bool may_write;
        uint64_t origin;  // the address at which the file would begin
    };
    long remap(SystemCall& call);
    void forget(uint64_t begin, uint64_t size);

    FileSystem& files_;
    std::map<uint64_t, Mapping> mappings_;  // by their beginning
};

}  // namespace wavetank
