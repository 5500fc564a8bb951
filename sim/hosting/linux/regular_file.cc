#include "sim/hosting/linux/regular_file.h"

#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cstddef>
#include <cstring>
#include <filesystem>

#include "core/base/hash.h"

namespace wavetank {

bool RegularFile::is_misaligned(int64_t offset, std::size_t bytes) const {
    return (flags & O_DIRECT) != 0 &&
           (static_cast<uint64_t>(offset) | bytes) % SimDisk::kSectorBytes != 0;
}

long RegularFile::read(std::span<char> to, Transfer how) {
    if (inode_->is_folder()) return -EISDIR;
    const int64_t at = how.at >= 0 ? how.at : position_;
    if (at < size() && is_misaligned(at, to.size())) return -EINVAL;
    const long count = files_.read(*inode_, static_cast<uint64_t>(at), to);
    if (count > 0 && how.at < 0) position_ += count;
    return count;
}

// With O_APPEND, Linux also appends what pwrite writes.
long RegularFile::write(std::string_view bytes, Transfer how) {
    const int64_t at = (flags & O_APPEND) != 0 ? size() : how.at >= 0 ? how.at : position_;
    if (is_misaligned(at, bytes.size())) return -EINVAL;
    const long count = files_.write(*inode_, static_cast<uint64_t>(at), bytes);
    if (count <= 0) return count;
    if (how.at < 0) position_ = at + count;
    written_end_ = static_cast<uint64_t>(at + count);
    return count;
}

long RegularFile::control(SystemCall& call) {
    switch (call.number) {
        case SYS_lseek:
            return seek(call.arguments[1], call.integer(2));
        case SYS_ftruncate:
            if ((flags & O_ACCMODE) == O_RDONLY || call.arguments[1] < 0) return -EINVAL;
            return files_.resize(*inode_, call.size(1));
        case SYS_fallocate:
            return allocate(call);
        case SYS_fsync:
            if (!inode_->is_in_memory) call.sync = files_.begin_sync(inode_);
            return 0;
        case SYS_getdents64:
            return list({call.pointer(1), static_cast<uint32_t>(call.size(2))});
        case SYS_fadvise64:
        case SYS_readahead:
        case SYS_sync_file_range:  // it promises nothing
            return 0;
        default:
            return OpenFile::control(call);
    }
}

// Linux may report a whole file as data.
long RegularFile::seek(int64_t offset, int from) {
    if (from == SEEK_CUR) offset += position_;
    if (from == SEEK_END) offset += size();
    if ((from == SEEK_DATA || from == SEEK_HOLE) && (offset < 0 || offset >= size())) return -ENXIO;
    if (from == SEEK_HOLE) offset = size();
    if (offset < 0 || from < SEEK_SET || from > SEEK_HOLE) return -EINVAL;
    return position_ = offset;
}

long RegularFile::allocate(SystemCall& call) {
    const int mode = call.integer(1) & ~FALLOC_FL_KEEP_SIZE;
    const int64_t begin = call.arguments[2];
    if (begin < 0 || call.arguments[3] <= 0) return -EINVAL;
    if ((flags & O_ACCMODE) == O_RDONLY) return -EBADF;
    if (call.arguments[3] > INT64_MAX - begin) return -EFBIG;
    if (mode != 0 && mode != FALLOC_FL_PUNCH_HOLE && mode != FALLOC_FL_ZERO_RANGE)
        return call.refuse(fmt::format("the mode {:#x} of fallocate", mode), EOPNOTSUPP);
    const int64_t end = begin + call.arguments[3];
    if (mode != 0 && begin < size()) {
        const std::string zeros(static_cast<std::size_t>(std::min(end, size()) - begin), '\0');
        if (const long result = files_.write(*inode_, call.size(2), zeros); result < 0)
            return result;
    }
    return mode == call.integer(1) && end > size()
               ? files_.resize(*inode_, static_cast<uint64_t>(end))
               : 0;
}

// Linux lists a folder in no particular order, so the seed chooses one.
long RegularFile::list(std::span<char> to) {
    if (!inode_->is_folder()) return -ENOTDIR;
    if (inode_->parent == nullptr) return -ENOENT;
    std::map<int64_t, std::pair<std::string, const Inode*>> ranked{{1, {".", inode_.get()}},
                                                                   {2, {"..", inode_->parent}}};
    const auto add = [&](const std::string& name, const Inode* inode) {
        const auto rank = static_cast<int64_t>(mix(files_.options().seed, hash_bytes(name)) >> 2);
        ranked[rank + 3] = {name, inode};
    };
    const bool is_real = inode_->source == Inode::Source::RealMachine;
    // Its entries depend on which paths were named, so the list tells only their names.
    for (const auto& [name, inode] : inode_->entries) add(name, is_real ? nullptr : inode.get());
    if (is_real) {
        std::error_code unreadable;
        for (const auto& each :
             std::filesystem::directory_iterator(absolute_path(*inode_), unreadable))
            add(each.path().filename(), nullptr);
    }
    std::size_t used = 0;
    for (auto next = ranked.upper_bound(position_); next != ranked.end(); ++next) {
        const auto& [name, inode] = next->second;
        const auto bytes =
            static_cast<uint16_t>((offsetof(dirent64, d_name) + name.size() + 8) / 8 * 8);
        if (used + bytes > to.size()) return used == 0 ? -EINVAL : static_cast<long>(used);
        dirent64 entry{1, next->first, bytes, DT_UNKNOWN, {}};
        if (inode != nullptr) {
            entry.d_ino = inode->number;
            entry.d_type = static_cast<uint8_t>(IFTODT(inode->mode));
        }
        name.copy(entry.d_name, name.size());
        std::memcpy(&to[used], &entry, bytes);
        used += bytes;
        position_ = next->first;
    }
    return static_cast<long>(used);
}

}  // namespace wavetank
