// A file, folder or device of a simulated server, apart from its names.
#pragma once

#include <sys/stat.h>

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/disk/sim_file.h"
#include "sim/hosting/linux/event_files.h"

namespace wavetank {

// The share of one inode in a sum of bytes, while it exists. Holes are not counted.
class RoomOfInode {
 public:
    RoomOfInode() = default;
    RoomOfInode(const RoomOfInode&) = delete;
    RoomOfInode& operator=(const RoomOfInode&) = delete;
    ~RoomOfInode() { set_bytes(0); }

    void count_in(std::shared_ptr<uint64_t> sum);
    // `size` and `unsynced_bytes` are those after the change.
    void on_change(const SimDisk::File::Change& change, uint64_t size, uint64_t unsynced_bytes);

 private:
    void set_bytes(uint64_t bytes);

    std::shared_ptr<uint64_t> sum_;  // null: it is not counted
    uint64_t bytes_ = 0;
    std::set<uint64_t> blocks_;  // of FileContent, that were written
};

struct Inode;
using InodeRef = std::shared_ptr<Inode>;

struct Inode : std::enable_shared_from_this<Inode> {
    uint64_t number = 0;
    mode_t mode = 0;  // with its type
    Instant changed_at;
    std::optional<Instant> accessed_at;  // only utimensat sets it; until then, it is `changed_at`
    uint32_t links = 0;
    bool is_in_memory = false;  // as in tmpfs: it never fails, and a crash removes it
    Device device = Device::None;
    bool is_folder() const { return S_ISDIR(mode); }
    bool is_link() const { return S_ISLNK(mode); }
    // Where a folder's other entries come from, or a file's text (machine_files.cc).
    enum class Source : uint8_t { Server, RealMachine, Kernel };
    Source source = Source::Server;

    // Of a symbolic link.
    std::string target;
    int descriptor = -1;  // in /proc/self/fd, it leads to this open file whatever its name is

    std::weak_ptr<SimPipe> pipe;  // of a FIFO, while it is open

    // Of a folder.
    std::map<std::string, InodeRef, std::less<>> entries;
    std::map<std::string, InodeRef, std::less<>> durable_entries;
    Inode* parent = nullptr;  // null once it is removed; the root is its own
    std::string name;
    bool is_within(const Inode& outer) const {
        return this == &outer || (parent != nullptr && parent != this && parent->is_within(outer));
    }

    // Of a file.
    SimDisk::File data;
    RoomOfInode room;
    bool awaits_name = false;     // O_TMPFILE
    uint64_t unsynced_bytes = 0;  // in `data.changes`
    bool is_stale = false;        // it shows bytes that no sync will store
    // Where the data of each sync begins that is still in the file, in ascending order.
    std::vector<uint64_t> synced_from;
    // While it is mapped into memory: a real file with the same bytes, which the mappings share.
    int mirror = -1;
    bool mirror_may_differ = false;  // it was mapped for writing
};

}  // namespace wavetank
