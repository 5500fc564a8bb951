#include "sim/hosting/linux/mappings.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace wavetank {
namespace {

constexpr const char* kNoRoomForMapping =
    "maps a file into memory, and this machine has no memory or descriptor left for it";

long on_real_memory(const SystemCall& call) {
    const auto [a, b, c, d, e, f] = call.arguments;
    const long result = ::syscall(call.number, a, b, c, d, e, f);
    return result < 0 ? -errno : result;
}

uint64_t whole_pages(uint64_t bytes) {
    static const auto kPage = static_cast<uint64_t>(::sysconf(_SC_PAGESIZE));
    return (bytes + kPage - 1) / kPage * kPage;
}

}  // namespace

Mappings::~Mappings() {
    constexpr int kReserves = MAP_FIXED | MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE;
    for (const auto& [begin, mapping] : mappings_) {
        files_.options().keeps_addresses
            ? ::syscall(SYS_mmap, begin, mapping.end - begin, PROT_NONE, kReserves, -1, 0L)
            : ::syscall(SYS_munmap, begin, mapping.end - begin);
    }
}

long Mappings::map(SystemCall& call, const RegularFile* file) {
    SystemCall real{SYS_mmap, call.arguments};
    const bool is_shared = (call.integer(3) & MAP_SHARED) != 0;
    const bool writes = (call.integer(2) & PROT_WRITE) != 0;
    const bool may_write = file == nullptr || !is_shared || (file->flags & O_ACCMODE) == O_RDWR;
    if (file != nullptr) {
        Inode& inode = *file->inode();
        if ((file->flags & O_ACCMODE) == O_WRONLY || (writes && !may_write)) return -EACCES;
        if (inode.is_folder()) return -ENODEV;
        if ((call.integer(3) & MAP_SYNC) != 0) return -EOPNOTSUPP;  // it needs persistent memory
        if (!files_.make_mirror(inode)) return call.not_simulated(kNoRoomForMapping);
        inode.mirror_may_differ |= is_shared && writes;
        real.arguments[4] = inode.mirror;
    }
    const long result = on_real_memory(real);
    if (result == -ENOMEM && file != nullptr) return call.not_simulated(kNoRoomForMapping);
    if (result < 0) return result;
    const auto begin = static_cast<uint64_t>(result);
    forget(begin, call.size(1));
    mappings_[begin] = {begin + whole_pages(call.size(1)),
                        file != nullptr && is_shared ? file->inode() : nullptr, may_write,
                        begin - call.size(5)};
    return result;
}

long Mappings::change(SystemCall& call) {
    if (call.number == SYS_mremap) return remap(call);
    const uint64_t begin = call.size(0);
    std::vector<FileSystem::Range> ranges;
    auto next = mappings_.upper_bound(begin);
    if (next != mappings_.begin() && std::prev(next)->second.end > begin) --next;
    for (; next != mappings_.end() && next->first < begin + call.size(1); ++next) {
        const auto& [end, file, may_write, origin] = next->second;
        if (file == nullptr) continue;
        if (call.number == SYS_mprotect && (call.integer(2) & PROT_WRITE) != 0) {
            if (!may_write) return -EACCES;
            file->mirror_may_differ = true;
        }
        if (call.number == SYS_msync && (call.integer(2) & MS_SYNC) != 0 && !file->is_in_memory) {
            ranges.push_back({file, std::max(begin, next->first) - origin,
                              std::min(begin + call.size(1), end) - origin});
        }
    }
    const long result = on_real_memory(call);
    if (result == 0 && !ranges.empty()) call.sync = files_.begin_sync_of(std::move(ranges));
    if (result == 0 && call.number == SYS_munmap) forget(begin, call.size(1));
    return result;
}

long Mappings::remap(SystemCall& call) {
    const auto behind = mappings_.upper_bound(call.size(0));
    if (behind == mappings_.begin() || std::prev(behind)->second.end <= call.size(0))
        return -EFAULT;
    Mapping mapping = std::prev(behind)->second;
    const long result = on_real_memory(call);
    if (result < 0) return result;
    const auto begin = static_cast<uint64_t>(result);
    forget(call.size(0), call.size(1));
    forget(begin, call.size(2));
    mapping.end = begin + whole_pages(call.size(2));
    mapping.origin += begin - call.size(0);
    mappings_[begin] = mapping;
    return result;
}

void Mappings::forget(uint64_t begin, uint64_t size) {
    const uint64_t end = begin + whole_pages(size);
    for (auto next = mappings_.lower_bound(end); next != mappings_.begin();) {
        auto& [from, mapping] = *--next;
        if (mapping.end <= begin) break;
        if (mapping.end > end) mappings_[end] = mapping;
        mapping.end = begin;
        if (from >= begin) next = mappings_.erase(next);
    }
}

}  // namespace wavetank
